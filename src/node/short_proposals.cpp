// Shortens this node's proposals, and rebuilds those of its peers.
#include "node/short_proposals.h"

#include "base/portion.h"
#include "base/sometimes.h"
#include "crypto/hash.h"
#include "env/limits.h"
#include "node/intake.h"
#include "node/shared/deadlines.h"

namespace holdfast::node {
namespace {

/// For all receivers together: 8 ms at 1 Gbit/s. Less is not worth the risk of a round trip.
constexpr size_t saved_bytes_min = 1 << 20;
constexpr Duration welcome_interval = 1s;
constexpr Duration welcome_duration = 5s;

/// What a leader keeps for requests.
constexpr size_t proposed_max = 64;
constexpr size_t proposed_bytes_max = 4 * chain::payload_bytes_max;
constexpr Duration proposed_duration = 5s;
/// To each receiver of a proposal: the missing transactions, and then all.
constexpr size_t responses_max = 2;

/// Busy workers must not delay a proposal for much longer than a request would.
constexpr Duration gossip_wait_max = 20ms;
constexpr size_t gossip_waits_max = 256;
/// In addition to the usual round trip.
constexpr Duration response_wait_max = 500ms;
/// For each peer.
constexpr size_t held_messages_max = 256;
constexpr size_t held_bytes_max = 2 * env::sent_bytes_max;

static_assert(chain::payload_bytes_max + sizeof(uint64_t) * chain::payload_transactions_max +
                  2 * envelope_bytes_max <
              env::sent_bytes_max);

/// Includes the transactions whose prefix is 0, and sets the checksum of the others.
void fill_in(ShortProposal& proposal, std::span<const ByteView> raw,
             std::span<const Hash32> hashes) {
    ByteWriter named(hashes.size_bytes());
    proposal.included.clear();
    for (size_t i = 0; i < raw.size(); ++i) {
        if (proposal.prefixes[i] == 0)
            proposal.included.push_back(raw[i]);
        else
            named.fixed(hashes[i]);
    }
    proposal.checksum = crypto::sha256(named.take());
}

/// The engine's message, or what to request.
std::expected<Buffer, MissingRequest> rebuild(const ShortProposal& proposal,
                                              const mempool::Mempool& pool) {
    MissingRequest request{.number = proposal.number, .indexes = {}};
    std::vector<ByteView> raw(proposal.prefixes.size());
    ByteWriter named(raw.size() * Hash32::size_bytes);
    size_t bytes = proposal.before.size() + proposal.after.size();
    auto included = proposal.included.begin();
    for (uint32_t i = 0; i < raw.size(); ++i) {
        if (proposal.prefixes[i] == 0) {
            raw[i] = *included++;
        } else if (const TransactionPtr found = pool.find_by_prefix(proposal.prefixes[i])) {
            raw[i] = found->raw;
            named.fixed(found->hash);
        } else {
            request.indexes.push_back(i);
        }
        bytes += chain::payload_transaction_overhead_bytes + raw[i].size();
    }
    // Two transactions can have one prefix, and Raft and Paxos would not notice the wrong one.
    if (!request.indexes.empty() || bytes > env::sent_bytes_max ||
        crypto::sha256(named.take()) != proposal.checksum)
        return std::unexpected(std::move(request));
    ByteWriter out(bytes);
    out.raw(proposal.before);
    for (const ByteView one : raw) out.bytes(one);
    out.raw(proposal.after);
    return make_buffer(out.take());
}

}  // namespace

bool ShortProposals::is_worth_it(size_t bytes) const {
    return bytes * (context_.members.members.size() - 1) >= portion(saved_bytes_min, 64) &&
           context_.meets_members();
}

bool ShortProposals::take(NodeId from, const Message& message) {
    if (const auto* whole = std::get_if<EngineMessage>(&message)) {
        welcome(whole->bytes.size());
        Buffer bytes = make_buffer(to_bytes(whole->bytes));
        if (const auto queue = held_.find(from); queue != held_.end()) {
            queue->second.push_back({.message = std::move(bytes), .is_complete = true});
            release(from);
        } else {
            deliver_(from, std::move(bytes));
        }
        return true;
    }
    const auto* proposal = std::get_if<ShortProposal>(&message);
    const auto* request = std::get_if<MissingRequest>(&message);
    if (proposal == nullptr && request == nullptr && !std::holds_alternative<ShortWelcome>(message))
        return false;
    if (!context_.genesis.traits().members_vote || context_.stopped()) return true;
    if (proposal != nullptr)
        on_short(from, *proposal);
    else if (request != nullptr)
        on_request(from, *request);
    else
        welcome_until_[from] = context_.now() + welcome_duration;
    return true;
}

// -------------------------------------------------------------------------------------- sending

void ShortProposals::on_proposed(const Buffer& payload, const std::vector<Hash32>& hashes) {
    if (welcome_until_.empty() || !is_worth_it(payload->size())) return;
    Proposed proposed{.at = context_.now(),
                      .payload = payload,
                      .raw = chain::decode_payload(*payload).value().transactions,
                      .hashes = hashes,
                      .message = {},
                      .receivers = {}};
    // The proposal replaces or overtakes the gossip of this node's own transactions.
    size_t saved_bytes = 0;
    for (size_t i = 0; i < hashes.size(); ++i) {
        const bool is_own = intake_.is_own(hashes[i]);
        proposed.message.prefixes.push_back(is_own ? 0 : mempool::prefix_of(hashes[i]));
        if (!is_own) saved_bytes += proposed.raw[i].size();
    }
    if (!is_worth_it(saved_bytes)) return;
    proposed.message.number = ++last_number_;
    fill_in(proposed.message, proposed.raw, hashes);
    proposed_.push_front(std::move(proposed));
    size_t kept = 0, bytes = 0;
    for (; kept < std::min(proposed_.size(), proposed_max) && bytes < proposed_bytes_max; ++kept)
        bytes += proposed_[kept].payload->size();
    proposed_.resize(kept);
}

void ShortProposals::send(NodeId to, const Buffer& bytes) {
    if (welcome_until_.contains(to) && send_short(to, bytes)) return;
    // A small message between two copies of a large one must not replace it in the cache.
    constexpr size_t cached_bytes_min = 4096;
    if (bytes->size() < cached_bytes_min)
        return context_.send(to, env::Priority::consensus, EngineMessage{*bytes});
    if (last_whole_.of != bytes) last_whole_ = {bytes, encode_message(EngineMessage{*bytes})};
    context_.send(to, env::Priority::consensus, last_whole_.message);
}

// A peer gets each payload short at most once. So whatever goes wrong, the engine's next attempt
// does not depend on any pool.
bool ShortProposals::send_short(NodeId to, const Buffer& bytes) {
    const ByteView whole(*bytes);
    for (Proposed& proposed : proposed_) {
        const size_t size = proposed.payload->size();
        if (whole.size() < size || proposed.receivers.contains(to)) continue;
        if (whole.size() - size + chain::payload_overhead_bytes > envelope_bytes_max) continue;
        const size_t at = text_of(whole).find(text_of(*proposed.payload));
        if (at == std::string_view::npos) continue;
        const ByteView before = whole.first(at + chain::payload_overhead_bytes);
        const ByteView after = whole.subspan(at + size);
        proposed.receivers[to] = {.before = to_bytes(before), .after = to_bytes(after)};
        if (last_short_.of != bytes || last_short_.number != proposed.message.number) {
            ShortProposal message = proposed.message;
            message.before = before;
            message.after = after;
            last_short_ = {bytes, encode_message(std::move(message)), proposed.message.number};
        }
        original_ = bytes;
        context_.send(to, env::Priority::consensus, last_short_.message);
        original_ = nullptr;
        return true;
    }
    return false;
}

void ShortProposals::on_request(NodeId from, const MissingRequest& request) {
    const auto proposed = std::ranges::find(proposed_, request.number,
                                            [](const Proposed& one) { return one.message.number; });
    if (proposed == proposed_.end()) return;
    const auto receiver = proposed->receivers.find(from);
    if (receiver == proposed->receivers.end() || ++receiver->second.responses > responses_max)
        return;
    ShortProposal response = proposed->message;
    response.before = receiver->second.before;
    response.after = receiver->second.after;
    if (request.indexes.empty()) std::ranges::fill(response.prefixes, 0);
    for (const uint32_t index : request.indexes)
        if (index < response.prefixes.size()) response.prefixes[index] = 0;
    fill_in(response, proposed->raw, proposed->hashes);
    context_.send(from, env::Priority::consensus, std::move(response));
}

void ShortProposals::on_neighbours() {
    std::erase_if(welcome_until_, [this](const auto& one) {
        return !std::ranges::binary_search(context_.neighbours, one.first);
    });
}

// ------------------------------------------------------------------------------------ receiving

// Not by Context::send, which would postpone the next heartbeat: for an older release, this message
// is no sign of life.
void ShortProposals::welcome(size_t received_bytes) {
    if (!is_worth_it(received_bytes) || context_.stopped() || context_.now() < welcome_again_at_)
        return;
    welcome_again_at_ = context_.now() + welcome_interval;
    const Buffer message = encode_message(ShortWelcome{});
    for (const chain::Member& member : context_.members.members)
        if (member.id != context_.config.self && !context_.is_unreachable(member.id))
            context_.ports.transport.send(member.id, env::Priority::consensus, message);
}

ShortProposals::Held* ShortProposals::find_incomplete(NodeId from, uint64_t number) {
    const auto queue = held_.find(from);
    if (queue == held_.end()) return nullptr;
    const auto held = std::ranges::find_if(
        queue->second, [&](const Held& one) { return !one.is_complete && one.number == number; });
    return held == queue->second.end() ? nullptr : &*held;
}

void ShortProposals::on_short(NodeId from, const ShortProposal& proposal) {
    Held* held = find_incomplete(from, proposal.number);
    if (held == nullptr)
        held = &held_[from].emplace_back(Held{.message = nullptr, .number = proposal.number});
    complete(from, *held, proposal);
    release(from);
}

void ShortProposals::complete(NodeId from, Held& held, const ShortProposal& proposal) {
    auto rebuilt = rebuild(proposal, intake_.pool());
    if (rebuilt) {
        HF_SOMETIMES("node.short_proposal_rebuilt");
        welcome((*rebuilt)->size());
    }
    if (rebuilt || held.next == Remedy::none) {
        held = {.message = rebuilt.value_or(nullptr), .is_complete = true};
        return;
    }
    if (held.next == Remedy::await_gossip && intake_.recovering() > 0 &&
        gossip_waits_ < gossip_waits_max) {
        held.message = encode_message(proposal);
        held.next = Remedy::request_missing;
        held.until = context_.now() + gossip_wait_max;
        ++gossip_waits_;
        return intake_.after_gossip([this, from, number = held.number] {
            --gossip_waits_;
            end_gossip_wait(from, number);
        });
    }
    HF_SOMETIMES("node.short_proposal_incomplete");
    MissingRequest& request = rebuilt.error();
    if (held.next == Remedy::request_all) request.indexes.clear();
    held.next = request.indexes.empty() ? Remedy::none : Remedy::request_all;
    held.until = context_.now() + context_.connectivity.round_trip + response_wait_max;
    context_.send(from, env::Priority::consensus, std::move(request));
}

void ShortProposals::end_gossip_wait(NodeId from, uint64_t number) {
    Held* held = find_incomplete(from, number);
    if (held == nullptr || held->next != Remedy::request_missing) return;
    const Buffer bytes = std::exchange(held->message, nullptr);
    on_short(from, std::get<ShortProposal>(decode_message(*bytes).value()));
}

// In order: a follower of Raft would reject the later entries, and get all of them again.
void ShortProposals::release(NodeId from) {
    const auto is_too_long = [](const std::deque<Held>& queue) {
        size_t bytes = 0;
        for (const Held& one : queue) bytes += one.message ? one.message->size() : 0;
        return queue.size() > held_messages_max || bytes > held_bytes_max;
    };
    for (auto at = held_.find(from); at != held_.end(); at = held_.find(from)) {
        std::deque<Held>& queue = at->second;
        if (!queue.front().is_complete && !is_too_long(queue)) return;
        Held first = std::move(queue.front());
        queue.pop_front();
        if (queue.empty()) held_.erase(at);
        if (first.is_complete && first.message) deliver_(from, std::move(first.message));
    }
}

void ShortProposals::on_tick() {
    const Instant now = context_.now();
    std::erase_if(welcome_until_, [&](const auto& one) { return one.second <= now; });
    std::erase_if(proposed_,
                  [&](const Proposed& one) { return one.at + proposed_duration <= now; });
    std::vector<std::pair<NodeId, uint64_t>> due;
    for (auto& [from, queue] : held_)
        for (Held& held : queue) {
            if (held.is_complete || now < held.until) continue;
            due.emplace_back(from, held.number);
            if (held.next != Remedy::request_missing)
                held = {.message = nullptr, .is_complete = true};
        }
    for (const auto& [from, number] : due) {
        end_gossip_wait(from, number);
        release(from);
    }
}

std::optional<Instant> ShortProposals::deadline() const {
    std::optional<Instant> earliest;
    for (const auto& [from, queue] : held_)
        for (const Held& held : queue)
            if (!held.is_complete) earliest = earliest_of({earliest, held.until});
    return earliest;
}

}  // namespace holdfast::node
