// Collects a self-contained proof from nodes. The caller checks it, with chain::check_proof.
#pragma once

#include "app/client/rpc_client.h"
#include "chain/proofs/proof.h"

namespace holdfast::app {

struct ProofQuery {
    Address address;
    Hash32 slot;
    Hash32 transaction;
    std::optional<Height> height;
    std::optional<uint64_t> before_s;  ///< the height is searched by this time
    enum class Kind : uint8_t { account, slot, receipt } kind = Kind::account;
};

/// The result is about the query. Only older changes of members can come from other clients than
/// the first. `wait_ms`: for the block's certificate. Errors: rpc.*, those of chain::parse_proof.
Result<chain::Proof> fetch_proof(const std::vector<RpcClient*>& clients, ProofQuery query,
                                 uint64_t wait_ms);
/// As the node reports it.
Result<Height> newest_provable_block(RpcClient& client);

}  // namespace holdfast::app
