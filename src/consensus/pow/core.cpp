// The start of an engine, its inputs, the output of a step, and its only timer.
#include "consensus/pow/core.h"

#include "base/check.h"
#include "base/overload.h"
#include "consensus/proof_of_work.h"

namespace holdfast::pow {

Core::Core(const Config& config, RestoredState restored, consensus::JournalHealth health,
           Instant now)
    : config_(config),
      tree_(std::move(restored.tree)),
      now_(now),
      next_token_(restored.last.next()),
      delivered_(tree_.find(restored.applied)),
      delivered_at_(now),
      mines_(config.mines),
      refresh_at_(now),
      began_at_(now),
      announce_at_(now + config.announce_again),
      announced_(restored.applied) {
    CHECK(config.self != NodeId{}, "no node has the id 0");
    CHECK(delivered_ != nullptr, "the store's block is in its own tree");
    CHECK(config.rules.payload_bytes_max <= payload_bytes_limit, "a payload must fit a message");
    if (health == consensus::JournalHealth::lost)
        journal_note_ = "the journal was lost: nothing was promised, blocks come from the others";
    if (health == consensus::JournalHealth::damaged)
        journal_note_ = "the journal is damaged: what is left of it proves itself, and was used";
}

void Core::begin(consensus::Effects& out) {
    choose();
    drive_mining();
    flush(out);
}

void Core::step(Instant now, consensus::Input input, consensus::Effects& out) {
    now_ = std::max(now_, now);
    if (due_at_ && now_ >= *due_at_) changed_ = true;
    std::visit(Overload{
                   [&](const consensus::Tick&) { on_tick(); },
                   [&](const consensus::Received& in) { on_received(in.from, in.bytes); },
                   [&](const consensus::Durable& in) { on_durable(in.token); },
                   [&](const consensus::PayloadReady& in) { on_payload(in); },
                   [&](const consensus::Checked& in) { on_checked(in); },
                   [&](const consensus::Synced& in) { on_synced(in); },
                   [&](const consensus::Read& in) {
                       out_.requests.emplace_back(consensus::ReadRefused{
                           .id = in.id,
                           .why = "a node cannot know that it has all blocks: read what is final"});
                   },
                   [&](const consensus::Admin& in) { on_admin(in); },
                   [&](const consensus::Sealed& in) { on_sealed(in); },
                   [&](const consensus::Neighbours& in) { on_neighbours(in); },
                   [&](const consensus::SilentMembers&) {},
                   // There are no votes and no members.
                   [&](const consensus::TimingChanged&) {},
                   [&](const consensus::Verified&) {},
                   [&](const consensus::MembersChanged&) {},
                   [&](const consensus::Signed&) {},
               },
               input);
    choose();
    fetch();
    drive_mining();
    flush(out);
}

void Core::on_tick() {
    armed_at_.reset();
    expire_requests();
    if (now_ < announce_at_) return;
    announce_at_ = now_ + config_.announce_again;
    for (const auto& [id, peer] : peers_) announce_to(id, peer);
}

void Core::on_received(NodeId from, const Buffer& bytes) {
    if (from == config_.self || from == NodeId{}) return;
    if (note_peer(from) == nullptr) return;
    const auto message = decode(*bytes);
    if (!message) return;
    std::visit(Overload{
                   [&](const Announce& m) { on_announce(from, m); },
                   [&](const HeadersRequest& m) { on_headers_request(from, m); },
                   [&](const Headers& m) { on_headers(from, m); },
                   [&](const Gap& m) { on_gap(from, m); },
                   [&](const BodiesRequest& m) { on_bodies_request(from, m); },
                   [&](const Body& m) { on_body(from, m); },
                   [&](const BodyNotFound& m) { on_body_not_found(from, m); },
               },
               *message);
}

void Core::on_durable(consensus::Token token) {
    while (!writing_.empty() && writing_.front().first <= token) {
        Block* block = tree_.find(writing_.front().second);
        writing_.pop_front();
        if (block == nullptr || block->seen != 0) continue;
        tree_.mark_body_stored(*block);
        changed_ = true;
    }
}

// The ledger now stands where the checkpoint says, by other means than these blocks: that is a
// fact, whatever this engine would have chosen. The host has checked that each fetched block
// follows the one before. Here, the checkpoints since the final one are checked again.
void Core::on_synced(const consensus::Synced& synced) {
    auto stored = restore_from_store(config_.rules, synced.position, synced.checkpoint,
                                     synced.earlier, config_.headers_max);
    CHECK(stored, "the host stored blocks whose marks it had not checked");
    catch_up_again_at_.reset();
    changed_ = true;
    if (stored->applied == delivered_->hash) return;
    old_since_.reset();
    cancel_check();
    cancel_mining();
    const Hash32 final = tree_.final().hash;
    tree_ = std::move(stored->tree);
    delivered_ = tree_.find(stored->applied);
    delivered_at_ = now_;
    if (Block* block = tree_.find(final)) tree_.make_final(*block, U256{});
    // What was pending belongs to the old tree. What is still useful is requested again.
    writing_.clear();
    out_.blocks.clear();
    fetches_.clear();
    for (auto& [id, peer] : peers_) peer.bodies_requested = 0;
    request_from_all_peers();
}

void Core::send(NodeId to, const Message& message) {
    out_.sends.push_back({to, encode(message)});
}

// The order of a step's effects. What is delivered and sent is durable already. What is reported as
// final is written first, so that a restart does not choose again what is final.
void Core::flush(consensus::Effects& out) {
    flush_timer(out);
    for (auto& effect : out_.sends) out.emplace_back(std::move(effect));
    for (auto& effect : out_.orders) out.push_back(std::move(effect));
    for (auto& effect : out_.requests) out.push_back(std::move(effect));
    flush_records(out);
    if (out_.final_moved) out.emplace_back(consensus::Final{tree_.final().height()});
    if (out_.forget) out.emplace_back(consensus::Forget{*out_.forget});
    out_ = Output{};
}

void Core::flush_records(consensus::Effects& out) {
    const auto write = [&](const Record& record) {
        out.emplace_back(consensus::Persist{.token = next_token_, .record = encode(record)});
        const consensus::Token token = next_token_;
        ++next_token_;
        return token;
    };
    const Hash32 final = tree_.final().hash;
    const consensus::Token before = next_token_;
    for (const Hash32& hash : out_.blocks) {
        Block* block = tree_.find(hash);
        if (block == nullptr || block->payload == nullptr) continue;  // given up since
        block->token = write({.final = final, .header = block->header, .payload = block->payload});
        writing_.emplace_back(block->token, block->hash);
    }
    if (out_.final_moved && next_token_ == before)
        write({.final = final, .header = {}, .payload = {}});
}

void Core::flush_timer(consensus::Effects& out) {
    Instant next = announce_at_;
    const auto consider = [&](const std::optional<Instant>& at) {
        if (at) next = std::min(next, *at);
    };
    for (const auto& [id, peer] : peers_) consider(peer.headers_due);
    for (const auto& [hash, fetch] : fetches_) consider(fetch.due);
    due_at_.reset();
    for (const auto& [hash, block] : tree_.blocks())
        if (is_put_off(block)) due_at_ = std::min(due_at_.value_or(*block.put_off), *block.put_off);
    consider(due_at_);
    consider(catch_up_again_at_);
    if (mines_ && !need_ && refresh_at_ > now_) consider(refresh_at_);
    if (mines_ && mine_at_ && *mine_at_ > now_) consider(mine_at_);
    for (const int timeouts : {1, introduction_timeouts}) {
        const Instant at = began_at_ + timeouts * config_.request_timeout;
        if (at > now_) consider(at);
    }
    next = std::max(next, now_);
    if (armed_at_ && *armed_at_ <= next) return;
    armed_at_ = next;
    out.emplace_back(consensus::SetTimer{next});
}

consensus::EngineStatus Core::status() const {
    consensus::EngineStatus status;
    status.role = mines_ ? "miner" : "observer";
    status.final = tree_.final().height();
    const auto may_be = [](const Block& one) {
        return !one.parted && one.validity != Validity::bad;
    };
    const Block* heaviest = tree_.heaviest(delivered_->work, may_be, &Block::header_order);
    status.last = heaviest == nullptr ? delivered_->height() : heaviest->height();
    const auto is_parted = [](const Block& one) { return one.parted; };
    status.must_rejoin =
        tree_.heaviest(delivered_->work, is_parted, &Block::header_order) != nullptr;
    status.note = status.must_rejoin ? std::string(consensus::outweighed_note) : note();
    return status;
}

// The worst problem comes first.
std::string Core::note() const {
    if (!miner_note_.empty()) return miner_note_;
    const std::chrono::milliseconds timeout(config_.rules.final_depth * config_.rules.interval_ms);
    if (old_since_ && now_ >= *old_since_ + timeout)
        return "far behind, and no peer has the blocks between: `holdfast restore` a newer backup";
    const bool is_behind = std::ranges::any_of(peers_, [](const auto& one) {
        return one.second.chain_status == Peer::ChainStatus::far_ahead;
    });
    if (catch_up_again_at_ && is_behind) return "far behind: the ledger syncs blocks from peers";
    if (old_since_)
        return fmt::format(
            "the newest block here is old: asking others for more before mining, for up to {} s",
            timeout / 1s);
    return journal_note_;
}

std::optional<consensus::Proven> Core::prove(ByteView parent, ByteView checkpoint) const {
    const auto before =
        parent.empty() ? Result<Checkpoint>(Checkpoint{}) : decoded<Checkpoint>(parent);
    const auto next = decoded<Checkpoint>(checkpoint);
    if (!before || !next) return std::nullopt;
    if (!follows(config_.rules, parent.empty() ? std::nullopt : std::optional(*before), *next))
        return std::nullopt;
    return consensus::Proven{
        .payload = next->header.payload, .work = next->work, .time_ms = next->header.time_ms};
}

consensus::Probe Core::probe() const {
    const auto count = [&](auto has) {
        const auto number =
            std::ranges::count_if(tree_.blocks(), [&](const auto& one) { return has(one.second); });
        return static_cast<uint64_t>(number);
    };
    return {
        {"mines", mines_ ? 1 : 0},
        {"root", tree_.root().height().value},
        {"final", tree_.final().height().value},
        {"delivered", delivered_->height().value},
        {"work_low", delivered_->work.low64()},
        {"work_bits", delivered_->work.bit_length()},
        {"headers", tree_.size()},
        {"tips", count([](const Block& block) { return block.children.empty(); })},
        {"bodies", count([](const Block& block) { return block.payload != nullptr; })},
        {"parted", count([](const Block& block) { return block.parted; })},
        {"put_off", count([&](const Block& block) { return is_put_off(block); })},
        {"peers", peers_.size()},
        {"fetches", fetches_.size()},
        {"orphans", counters_.orphans},
        {"flawed", counters_.invalid},
        {"wrong_bodies", counters_.wrong_bodies},
        {"bad_blocks", counters_.bad_blocks},
        {"wrong_nonces", counters_.wrong_nonces},
        {"mined", counters_.mined},
        {"reorganisations", counters_.reorganisations},
        {"deepest", counters_.deepest},
    };
}

// Starts an engine: combines the ledger's store and the journal.

Config config_for(const chain::Genesis& genesis) {
    const chain::PowParameters& pow = genesis.pow;
    // Pooled transactions wait for the next refresh, and a block's time is as old as its payload.
    constexpr uint64_t refreshes = 4;
    constexpr uint64_t refresh_ms_least = 50;
    constexpr uint64_t refresh_ms_most = 2'000;
    const uint64_t refresh_ms =
        std::clamp(pow.interval_ms / refreshes, refresh_ms_least, refresh_ms_most);
    Rules rules = rules_for(chain::genesis_hash(genesis), genesis.timestamp, pow);
    rules.payload_bytes_max = genesis.parameters.payload_bytes_max;
    return {.self = {}, .rules = rules, .refresh = std::chrono::milliseconds(refresh_ms)};
}

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out) {
    CHECK(problem_of(config.rules).empty(), "the genesis was checked when it was read");
    auto restored = restore_state(config.rules, base, records, config.headers_max);
    if (!restored)
        fatal(
            "the ledger's store holds marks that are none of this chain's: "
            "`holdfast init --rejoin --discard`");
    auto core = std::make_unique<Core>(config, std::move(*restored), health, now);
    core->begin(out);
    return core;
}

}  // namespace holdfast::pow
