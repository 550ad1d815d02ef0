// The engines, and what each means for a ledger. Code asks for the property that it needs, and
// names an engine only to create it or to read its own parameters.
#pragma once

#include <cstdint>

namespace holdfast::chain {

enum class EngineKind : uint8_t {
    raft,
    paxos,
    bft,
    pow,
    hosted,  ///< another ledger orders and keeps the payloads, which only members can open
};

/// The defaults are those of raft and paxos.
struct EngineTraits {
    /// A quorum of members signs each block. Otherwise the work on top of a block proves it.
    bool members_sign = true;
    /// Members have connections, agree on an order among themselves, and keep blocks for each
    /// other. So each has to be reached, and must not forget what it promised.
    bool members_vote = true;
    /// A quorum of operators can decide, for example about parameters.
    bool has_operators = true;
    /// Each leader proposes one payload, and none is elected.
    bool leaders_take_turns = false;
    /// Members change only at the boundaries of epochs.
    bool has_epochs = false;
    /// Votes are signed, so two that contradict each other prove an offence.
    bool proves_offences = false;
    /// Nodes search for blocks, and earn a reward for each.
    bool is_mined = false;
    /// Another block may replace one that was executed.
    bool may_roll_back = false;
    /// Any node may join. So a node knows the peers that it can reach, but not all others.
    bool is_open = false;
    /// A payload begins with the hash of the block before it, and the engine's header repeats the
    /// payload's time: so the work covers the state, one block late.
    bool payload_names_parent = false;
    /// Payloads and messages are encrypted posts on a shared ledger. There is no journal.
    bool is_private = false;
};

constexpr EngineTraits traits_of(EngineKind engine) {
    switch (engine) {
        case EngineKind::raft:
        case EngineKind::paxos:
            break;
        case EngineKind::bft:
            return {.leaders_take_turns = true, .has_epochs = true, .proves_offences = true};
        case EngineKind::pow:
            return {.members_sign = false,
                    .members_vote = false,
                    .has_operators = false,
                    .is_mined = true,
                    .may_roll_back = true,
                    .is_open = true,
                    .payload_names_parent = true};
        case EngineKind::hosted:
            return {.members_vote = false, .is_private = true};
    }
    return {};
}

}  // namespace holdfast::chain
