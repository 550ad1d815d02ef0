// What a new ledger takes over from the network that its accounts come from, so that contracts and
// clients work as before. Whatever it cannot take over is named: nothing changes silently.
#pragma once

#include "app/config/history_folder.h"
#include "chain/genesis/json_tree.h"

namespace holdfast::app {

struct FormerNetwork {
    /// A loss that the founders must accept by its name, with --without.
    struct Loss {
        std::string name, what;
        bool operator==(const Loss&) const = default;
    };

    /// Chain id, fees, limits, EVM and time, for the new genesis. Null: they are not known.
    std::optional<chain::Genesis> settings;
    std::vector<std::string> warnings;
    std::vector<Loss> losses;
    bool operator==(const FormerNetwork&) const = default;
};

/// By a file of accounts. `file` is its outermost object, and `accounts` has them.
FormerNetwork former_network(const chain::Json& file, const env::StateView& accounts);
/// Errors: errc::init_invalid, for a Holdfast ledger that cannot move in.
Result<FormerNetwork> former_network(const HistoryFolder& history);

}  // namespace holdfast::app
