// What is known of a block on its way through the pipeline.
#pragma once

#include "node/payloads.h"
#include "node/shared/context.h"

namespace holdfast::node {

/// A block in the pipeline, or an event between two blocks.
struct PipelineItem {
    enum class Kind : uint8_t {
        block,
        roll_back,      ///< all above the height
        finalize_upto,  ///< all up to the height is final
    };
    Kind kind = Kind::block;
    ledger::OrderedPayload ordered;
    size_t bytes = 0;                       ///< what a block counts for in Pipeline::bytes
    Buffer delivered;                       ///< the payload, for a block from the engine
    std::shared_ptr<KnownPayload> payload;  ///< null until that is decoded
    bool lacks_payload_hash = false;        ///< the execution lane computes it
    /// The hash that execution must give, for a block from a peer.
    std::optional<Hash32> expected_hash;
    bool by_first_rules = false;  ///< that peer used the first rules: it may know no others
    std::optional<chain::Certificate> certificate;
    /// The members whose quorum has signed `certificate` for `expected_hash`. After the execution,
    /// null unless that makes the block certified.
    std::shared_ptr<const chain::MemberSet> certified_by;

    size_t checks_open = 0;  ///< see SyncedChecks
    bool prepared = false;
    std::shared_ptr<ledger::BlockRun> run;  ///< until it is sealed
    /// What the next job does with the block.
    enum class Step : uint8_t { undecided, seal, execute };
    Step step = Step::undecided;
    Duration took{};  ///< to run
    std::shared_ptr<const ledger::Executed> executed;
    Result<ledger::RolledBack> taken;
};

}  // namespace holdfast::node
