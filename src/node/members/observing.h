// Whether a node runs as an observer: without its engine, on certified blocks alone. That is fixed
// when it opens. If the answer changes, the node is opened again.
#pragma once

#include "node/shared/context.h"

namespace holdfast::node {

/// Replaces the checkpoint of each block that came from an observer. No certificate covers
/// checkpoints, so an observer could forge them. With `bft`, it also replaces those of old blocks.
/// No engine can decode this value.
inline Bytes unchecked_checkpoint() {
    return {0};
}
/// Whether the engine can start at a block with this checkpoint. Raft and Paxos need a checkpoint
/// that a member has sent. Byzantine agreement trusts none, and finds its place without one.
bool can_resume_at(ByteView checkpoint, const chain::Genesis& genesis);

/// Whether the node must run as an observer, by the state at the reader's head. That is also true
/// for a promoted observer, as long as its engine cannot start at the head.
bool must_observe(const ledger::LedgerView& reader, const chain::Genesis& genesis,
                  const Config& config);

/// The ledger has given this node a seat, or the right to one.
inline bool is_promoted(const Context& context) {
    return context.is_member() || context.is_let_in();
}
/// Whether the node observes because its settings or the ledger make it an observer, and not merely
/// because its engine cannot start yet.
inline bool is_declared_observer(const Context& context) {
    return context.observes &&
           (context.config.observer.on || context.is_observer(context.config.self));
}
/// The observer that this node is to follow; null id: the members.
NodeId upstream_of(const Context& context);

}  // namespace holdfast::node
