// A delivered block is never dropped, because this node may have the only copy. So the limit acts
// before the engine, where it also bounds the engine's log and the journal.
#include "node/engine_inbox.h"

#include <algorithm>

namespace holdfast::node {
namespace {

/// With an allowance for its buffer, so that many tiny messages are bounded too.
size_t inbox_cost(const consensus::Received& message) {
    constexpr size_t overhead_bytes = 128;
    return message.bytes->size() + overhead_bytes;
}

}  // namespace

// A leader needs the answers to keep its role, and it proposes nothing while it is busy. The other
// engines take one block at a time, or get their messages only once.
bool EngineInbox::must_wait() const {
    return pipeline_.is_full() && context_.genesis.traits().members_vote &&
           host_.leader() != context_.config.self;
}

void EngineInbox::on_message(consensus::Received message) {
    release();
    if (waiting_.empty() && !must_wait()) return host_.step(std::move(message));
    if (bytes_ + inbox_cost(message) > bytes_max) return;
    bytes_ += inbox_cost(message);
    waiting_.push_back(std::move(message));
}

void EngineInbox::on_neighbours() {
    std::erase_if(waiting_, [this](const consensus::Received& message) {
        const bool is_gone = !std::ranges::binary_search(context_.neighbours, message.from);
        if (is_gone) bytes_ -= inbox_cost(message);
        return is_gone;
    });
}

void EngineInbox::release() {
    while (!waiting_.empty() && !must_wait()) {
        consensus::Received message = std::move(waiting_.front());
        waiting_.pop_front();
        bytes_ -= inbox_cost(message);
        host_.step(std::move(message));
    }
}

}  // namespace holdfast::node
