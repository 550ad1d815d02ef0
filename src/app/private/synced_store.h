// The store of a private ledger. Its node has no journal, and the shared ledger may lose a post. So
// a block with transactions is on the disk before any reader sees it.
#pragma once

#include <memory>

#include "env/state_store.h"

namespace holdfast::app {

/// Empty blocks are not synced one by one: a node that catches up has thousands.
std::unique_ptr<env::StateStore> sync_transactions(std::unique_ptr<env::StateStore> below);

}  // namespace holdfast::app
