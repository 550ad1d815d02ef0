// Prepares a transaction for the client that signs it: defaults, nonce, and early refusals.
#pragma once

#include "api/methods/rpc.h"
#include "api/wire/params.h"

namespace holdfast::api {

// A transaction as clients describe it, and the defaults for what they leave out: for nodes, where
// the client signs it, and for `holdfast dev`, which signs it itself.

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

// Wallets estimate or fill a transaction before they sign it. What the node would refuse afterwards
// is refused then already, with the same error.

class Service;

/// Only an imported chain has had them.
std::optional<RpcError> refuse_blobs(const CallRequest& request, const ledger::LedgerView& reader);
inline constexpr std::string_view no_blobs = "blobVersionedHashes: this ledger keeps no blobs";
/// Parameter 0 as a call for this ledger: with its chain id, and checked by refuse_blobs.
std::expected<CallRequest, RpcError> read_call_request(Service& service, const Params& params,
                                                       const ledger::LedgerView& reader);

/// Checks the rules that need no state. If the client has named a fee, a node also checks that this
/// is high enough, and that the sender can pay it. Nonces and quotas are not checked.
Status check_sendable(Service& service, const ledger::LedgerView& reader,
                      const CallRequest& request, uint64_t gas);

// The nonces from which clients sign. A node that is a moment behind would return one that is used
// already. The client would then sign the bytes of an equal, earlier payment, and get its receipt.

/// With safe retries, waits until this node has all that any node has acknowledged. Call it on the
/// loop's thread, where `then` comes too. Errors: those of Backend::check_current and
/// Backend::linearizable.
void await_acknowledged(Service& service, const Call& call,
                        const std::function<void(Status)>& then);

/// The same wait before an answer that only the ledger as a whole can give, whatever the client and
/// the settings ask for. A node without a seat refuses it. With proof of work and on private
/// ledgers, a node that cannot offer such reads only checks that it is current.
void await_linearizable(Service& service, const Call& call,
                        const std::function<void(Status)>& then);

/// The next nonce of the account after that wait, with this node's pool. `then` comes on any
/// thread. An error is the reply to `call`.
void read_signing_nonce(Service& service, const Call& call, const Address& account,
                        std::function<void(uint64_t)> then);

}  // namespace holdfast::api
