// holdfast transfer, for money that stays on the payer's ledger.
#pragma once

#include "app/client/action.h"

namespace holdfast::app {

struct LocalPayment {
    std::vector<std::string> endpoints;
    std::vector<std::string> ledgers;  ///< NAME=HOST:PORT, to find `asset`
    std::string key;
    std::string asset;  ///< the name of another ledger; empty: this ledger's money
    Address to;
    U256 value;
    uint64_t wait_ms = 0;
    bool is_stamped = false, is_unchecked = false, is_json = false;
};
Result<ExitCode> pay_locally(const LocalPayment& payment, Action& action);

/// Examples name the development accounts, so they are easily copied to other ledgers.
void warn_of_public_key(RpcClient& client, const Address& to);

}  // namespace holdfast::app
