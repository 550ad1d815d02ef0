// The rules for the execution of a block, from genesis and from later votes.
#pragma once

#include "chain/genesis/terms.h"
#include "chain/members/epochs.h"

namespace holdfast::ledger {

struct Rules {
    chain::EngineKind engine = chain::EngineKind::raft;
    chain::Parameters parameters;
    chain::BftParameters bft;
    Hash32 ledger;       ///< hash of the genesis
    Hash32 genesis;      ///< what signatures name: chain::instance_at
    chain::RuleSet set;  ///< of the current block
    uint64_t transaction_gas_max = UINT64_MAX;
    chain::ChainParams first;  ///< that the ledger started with
    /// For the EVM: the parameter `evm` of a ledger, or the fork of an imported block.
    chain::Revision revision = chain::Revision::osaka;

    void set_terms(const chain::ChainParams& terms) {
        parameters = terms.parameters;
        transaction_gas_max = terms.transaction_gas_max;
        revision = terms.parameters.evm;
    }

    [[nodiscard]] chain::EngineTraits traits() const { return chain::traits_of(engine); }
    /// Members change only at the boundaries of epochs, and can be accused.
    [[nodiscard]] bool has_epochs() const { return traits().has_epochs; }
    /// An approved member gets its seat only when its node has signed a recent block: until then,
    /// the others would miss its votes.
    [[nodiscard]] bool members_arrive() const {
        return set.accepts_member_reports() && !traits().is_private;
    }
    /// The ledger has the links contract.
    [[nodiscard]] bool has_links() const { return set.links_ledgers(); }
    /// Members are candidates with stake.
    [[nodiscard]] bool has_stakes() const {
        return has_epochs() && bft.policy != chain::Policy::poa;
    }
    [[nodiscard]] uint64_t epoch_of(Height height) const {
        return chain::epoch_of(height, bft.epoch_blocks);
    }
    /// The last block of the epoch of `height`.
    [[nodiscard]] Height boundary_of(Height height) const {
        return Height((epoch_of(height) + 1) * bft.epoch_blocks);
    }
};

inline Rules rules_of(const chain::Genesis& genesis, const Hash32& genesis_hash) {
    return {.engine = genesis.engine,
            .parameters = genesis.parameters,
            .bft = genesis.bft,
            .ledger = genesis_hash,
            .genesis = genesis_hash,
            .set = genesis.rules,
            .transaction_gas_max = genesis.transaction_gas_max,
            .first = chain::first_terms(genesis),
            .revision = genesis.parameters.evm};
}

}  // namespace holdfast::ledger
