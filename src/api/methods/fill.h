// A transaction as clients describe it, and the defaults for what they leave out: for nodes, where
// the client signs it, and for `holdfast dev`, which signs it itself.
#pragma once

#include "api/wire/params.h"

namespace holdfast::api {

/// What the client has chosen. `transaction` has all that needs no default.
struct TransactionArgs {
    std::optional<Address> from;
    chain::Transaction transaction;
    std::optional<uint64_t> nonce, type;
    std::optional<U256> price, cap, tip;
    CallRequest request;  ///< the same as a call, for estimates and checks
};

/// Reads parameter 0.
std::expected<TransactionArgs, RpcError> read_to_fill(const Params& params, uint64_t chain_id);
/// Sets type and fees. Twice the base fee leaves room for several full blocks. [geth
/// internal/ethapi]
void fill_fees(TransactionArgs& fill, const U256& base_fee, const U256& usual_tip);

}  // namespace holdfast::api
