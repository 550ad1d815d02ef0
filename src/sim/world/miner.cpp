// Mining in the simulator: the time until a seal is found, and a miner that withholds blocks.
#include "sim/world/miner.h"

#include "base/check.h"
#include "consensus/pow/messages.h"
#include "consensus/pow/pow.h"
#include "consensus/proof_of_work.h"
#include "node/shared/messages.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

// How long a seal takes. Integers only: every compiler must draw the same.

constexpr unsigned spare_bits = 96;  ///< bits, as space for the factors

}  // namespace

/// With the power of all founders, the first target is met once in an interval.
uint64_t Miner::mean_us(const std::array<uint8_t, 32>& target) const {
    const Plan& plan = context_.plan;
    uint64_t whole = 0;
    for (uint64_t id = 1; id <= plan.nodes; ++id) whole += power(plan, NodeId(id));
    const uint64_t own = power(plan, machine_.id()) * machine_.hash_rate_;
    const U256 first = pow::config_for(context_.genesis).rules.genesis_target >> spare_bits;
    const U256 wanted = *U256::from_big_endian(target) >> spare_bits;
    const U256 mean = first * U256(plan.interval_us) * U256(1000 * whole) / (wanted * U256(own));
    return std::max<uint64_t>(1, mean.low64());
}

void Miner::seek(Bytes header, const consensus::Target& target,
                 std::function<void(uint64_t nonce)> found) {
    const uint64_t search = ++search_;
    Random rng = machine_.random("seal");
    const uint64_t after = 1 + exponential(rng, mean_us(target));
    machine_.handle_at(context_.schedule.now() + from_us(after),
                       [this, search, target, first = rng.next() >> 1, header = std::move(header),
                        found = std::move(found)] {
                           if (search != search_) return;
                           const auto nonce =
                               consensus::find_nonce(header, target, first, UINT64_MAX >> 1);
                           CHECK(nonce.has_value(), "sim: a target this easy is met");
                           hashes_ += *nonce - first + 1;
                           found(*nonce);
                       });
}

// What a selfish miner sends, and when.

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
