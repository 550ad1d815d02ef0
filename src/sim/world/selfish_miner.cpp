// What a selfish miner sends, and when.
#include "sim/world/selfish_miner.h"

#include "consensus/pow/messages.h"
#include "node/shared/messages.h"

namespace holdfast::sim {
namespace {

bool brings_blocks(ByteView bytes) {
    const auto message = node::decode_message(bytes);
    return message && std::holds_alternative<node::BlocksReply>(*message);
}

/// The engine's message in it; null if it is something else.
std::optional<pow::Message> engine_message(ByteView bytes) {
    const auto message = node::decode_message(bytes);
    if (!message) return std::nullopt;
    const auto* from_engine = std::get_if<node::EngineMessage>(&*message);
    if (from_engine == nullptr) return std::nullopt;
    auto decoded = pow::decode(from_engine->bytes);
    return decoded ? std::optional(std::move(*decoded)) : std::nullopt;
}

}  // namespace

void SelfishMiner::stands_on(Height height, bool is_own) {
    if (!is_own) {
        open_ = std::max(open_, height);
        hides_ = races_ = false;
    } else if (height > tip_) {
        // In a race, the next block decides.
        hides_ = !std::exchange(races_, false);
    }
    tip_ = height;
}

bool SelfishMiner::may_send(NodeId to, const Buffer& message) {
    const auto parsed = engine_message(*message);
    if (!parsed) return !hides_ || !brings_blocks(*message);
    if (const auto* announce = std::get_if<pow::Announce>(&*parsed)) {
        stands_on(announce->tip.height, announce->tip.miner == self_);
        if (hides_) held_[to] = message;
        return !hides_;
    }
    const auto* headers = std::get_if<pow::Headers>(&*parsed);
    return !hides_ || headers == nullptr || headers->headers.empty() ||
           headers->headers.back().height <= open_;
}

bool SelfishMiner::on_incoming(ByteView message) {
    const auto incoming = engine_message(message);
    if (!incoming) return false;
    if (const auto* announce = std::get_if<pow::Announce>(&*incoming))
        open_ = std::max(open_, announce->tip.height);
    if (!hides_ || tip_ > open_.next()) return false;
    hides_ = false;
    races_ = tip_ == open_;
    return true;
}

}  // namespace holdfast::sim
