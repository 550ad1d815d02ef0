// The tokens of an account on one ledger. No index has those. So this examines the assets that the
// links contract lists: a token that was never deposited is not found.
#pragma once

#include "app/links/asset_text.h"

namespace holdfast::app {

struct TokenHolding {
    KnownAsset asset;
    U256 amount;
    std::optional<Address> contract = {};  ///< null: it waits in the links contract
};
struct TokenHoldings {
    std::vector<TokenHolding> all;
    uint64_t list_size_max = 0;  ///< of the lists that were examined
};

/// Examines the `newest` assets of each list. `nodes` name the assets that `node` cannot.
Result<TokenHoldings> fetch_token_holdings(LinkedNode& node, const LinkedNodes& nodes,
                                           const Address& account, uint64_t newest);

}  // namespace holdfast::app
