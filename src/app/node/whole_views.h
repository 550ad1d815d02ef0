// A snapshot is installed in many writes. Between them, the store has the old head but not its
// state: balances and rights are missing. No other thread may see that.
#pragma once

#include <memory>

#include "env/state_store.h"

namespace holdfast::app {

/// During an installation, `snapshot()` returns the store as it was before. Other writes of that
/// time appear in views at its end too. `get` and `scan` see every write at once.
/// An installation that a crash has interrupted is finished first.
std::unique_ptr<env::StateStore> keep_views_whole(std::unique_ptr<env::StateStore> below);

}  // namespace holdfast::app
