// The start of an engine, its inputs, the output of a step, and its only timer.
#include "consensus/bft/core.h"

#include "base/check.h"
#include "base/overload.h"
#include "chain/members/epochs.h"
#include "consensus/bft/checkpoints.h"

namespace holdfast::bft {

constexpr std::string_view journal_lost_note =
    "the journal was lost: asking the others how far this node may have voted";

Core::Core(const Config& config, const consensus::Base& base, RestoredState restored,
           bool has_lost_promises, Instant now)
    : config_(config),
      keys_(config),
      random_(config.seed ^ (config.self.value << 32)),
      now_(now),
      note_(restored.forgetful ? journal_lost_note : ""),
      has_lost_promises_(has_lost_promises),
      incarnation_(config.incarnation),
      forgetful_(restored.forgetful),
      silenced_(has_lost_promises),
      safety_(std::move(restored.gate)),
      ledger_(base.applied),
      delivered_(base.applied),
      ledger_origin_(base.origin),
      candidates_(config.candidates_bytes_max),
      restored_(std::move(restored)),
      next_token_(restored_.last.next()),
      durable_(restored_.last) {
    CHECK(config.self != NodeId{}, "no node has the id 0");
    CHECK(config.epoch_blocks > 0, "an epoch has blocks");
    CHECK(config.payload_bytes_max <= payload_bytes_max, "a payload must fit into a message");
    if (!restored_.incarnation) {
        record_.incarnation = incarnation_;
        record_.forgetful = forgetful_;
    }
    // The ledger may have its newest block, and so the checkpoint, from a peer.
    const bool begins_here = begins_epoch(base, config);
    const auto checkpoint = begins_here ? std::nullopt : signed_checkpoint(base, config);
    const bool is_placed = begins_here || checkpoint;
    const uint64_t epoch = epoch_after(base.applied);
    start_epoch(epoch, base.members, is_placed ? base.applied : root_of_epoch(epoch));
    if (checkpoint) end_sync(base.applied, base.members, *checkpoint);
    if (!is_placed) refuse_checkpoint({base.applied, base.members, base.origin});
}

void Core::begin(consensus::Effects& out) {
    announce();
    inquire();
    progress();
    flush(out);
}

void Core::step(Instant now, consensus::Input input, consensus::Effects& out) {
    now_ = std::max(now_, now);
    std::visit(
        Overload{
            [&](const consensus::Tick&) { on_tick(); },
            [&](const consensus::Received& in) { on_received(in.from, in.bytes); },
            [&](const consensus::Durable& in) { on_durable(in.token); },
            [&](const consensus::PayloadReady& in) { on_payload(in.request_id, in.payload); },
            [&](const consensus::Checked& in) { on_checked(in); },
            [&](const consensus::Verified& in) { on_verified(in); },
            [&](const consensus::Synced& in) { on_synced(in); },
            [&](const consensus::MembersChanged& in) { on_members(in); },
            [&](const consensus::Read& in) { on_read(in.id); },
            [&](const consensus::Admin& in) { on_admin(in); },
            // There is no mining.
            [&](const consensus::Sealed&) {},
            [&](const consensus::Neighbours& in) { on_neighbours(in); },
            [&](const consensus::SilentMembers& in) {
                silent_ = {in.members.begin(), in.members.end()};
            },
            // A proposal over the limit of another node costs its leader the turn.
            [&](const consensus::TimingChanged& in) {
                config_.delta = in.delta;
                view_timeout_min_ = in.election_timeout;
                config_.empty_interval = in.empty_interval;
                config_.payload_bytes_max = in.payload_bytes_max;
            },
            [&](const consensus::Signed& in) { on_signed(in); },
        },
        input);
    progress();
    flush(out);
}

void Core::on_tick() {
    armed_at_.reset();
    fetch_again();
    inquire();
    expire_reads();
    if (now_ >= announce_at_) announce();
    for (auto& [digest, known] : candidates_.open())
        if (known.validity == Validity::later && now_ >= known.retry_at)
            known.validity = Validity::unknown;
}

void Core::on_received(NodeId from, const Buffer& bytes) {
    if (from == config_.self || from == NodeId{}) return;
    const auto body = decode(*bytes);
    if (!body) return;
    idle_leaders_.erase(from);
    silent_.erase(from);
    laggards_.on_message(from, now_);
    early_.keep(from, *body, epoch_);
    handle(from, *body);
}

void Core::handle(NodeId from, const Body& body) {
    std::visit(Overload{
                   [&](const Propose& m) { on_propose(from, m); },
                   [&](const Vote& m) { on_vote(from, m.signed_statement); },
                   [&](const Certified& m) { on_certificate(from, m.certificate); },
                   [&](const LeaderIdle& m) { on_waiting(from, m); },
                   [&](const ProgressReport& m) { on_progress_report(from, m); },
                   [&](const Fetch& m) { on_fetch(from, m); },
                   [&](const Fetched& m) { on_fetched(from, m); },
                   [&](const SyncHint& m) { catch_up(m.upto, from); },
                   [&](const Inquiry& m) { on_inquiry(from, m); },
                   [&](const InquiryReply& m) { on_inquiry_reply(from, m); },
                   [&](const RejoinRequest& m) { on_rejoin_request(from, m); },
                   [&](const RejoinReply& m) { on_rejoin_reply(from, m); },
                   [&](const CheckpointHint& m) { on_placed(m); },
                   [&](const SkipRequest& m) { on_skip_request(from, m); },
                   [&](const CertificateNotice& m) { on_notice(from, m.statement); },
                   [&](const CertificateRequest& m) { on_certificate_request(from, m.statement); },
               },
               body);
}

// Own statements count only now: before, a crash could have erased them.
void Core::on_durable(consensus::Token token) {
    if (token >= next_token_) return;  // nothing of ours
    durable_ = std::max(durable_, token);
    pace_.on_durable(token, now_, config_.delta / 8);
    while (!unsynced_.empty() && unsynced_.front().token <= durable_) {
        const SignedStatement signed_statement = unsynced_.front().signed_statement;
        unsynced_.pop_front();
        if (place_of(signed_statement.statement).epoch != epoch_.number) continue;
        add_statement(config_.self, signed_statement, SignatureState::good);
        certify(signed_statement.statement);
    }
}

// Applies every rule until none has anything left to do.
void Core::progress() {
    do {
        changed_ = false;
        deliver();
        while (advance_view()) changed_ = true;
        request_skips();
        vote();
        lead();
        skip_if_due();
        skip_ahead();
        fetch_notarized();
        remember();
        request_rejoin();
        serve_reads();
    } while (changed_);
}

void Core::send(NodeId to, const Body& body) {
    sends_.push_back({to, encode(body)});
}

void Core::send_to_others(const Body& body, std::vector<consensus::Send>& out,
                          const std::set<NodeId>& but, Duration delay_max) const {
    const Buffer bytes = encode(body);
    for (const consensus::Voter& voter : epoch_.members.voters)
        if (voter.id != config_.self && !but.contains(voter.id))
            out.push_back({voter.id, bytes, delay_max});
}

// Certificates and answers promise nothing, so they wait for no disk. Statements do.
void Core::flush(consensus::Effects& out) {
    if (record_.is_binding()) pace_.on_persist(next_token_, now_);
    flush_timer(out);
    for (const consensus::RequestId request_id : keys_.forget(safety_.floor()))
        requests_.emplace_back(consensus::Cancel{request_id});
    for (auto& effect : sends_) out.emplace_back(std::move(effect));
    for (auto& effect : deliveries_) out.push_back(std::move(effect));
    for (auto& effect : requests_) out.push_back(std::move(effect));
    // Certificates alone can mostly wait for the next record: their votes are in the signers'
    // journals.
    if (record_.is_binding()) {
        const bool full =
            journaled_bytes_ > config_.journal_bytes_max && final_view_ != checkpoint_view_;
        const consensus::Token before = next_token_.previous();
        for (const Record& part : split(full ? full_record() : std::move(record_))) {
            Buffer bytes = encode(part);
            journaled_bytes_ += bytes->size();
            out.emplace_back(consensus::Persist{.token = next_token_, .record = std::move(bytes)});
            ++next_token_;
        }
        // The statements are in the last part: those before it promise nothing.
        for (UnsyncedVote& unsynced : unsynced_)
            if (unsynced.token == consensus::Token{}) unsynced.token = next_token_.previous();
        for (auto& effect : sends_after_) out.emplace_back(std::move(effect));
        if (full) {
            checkpoint_view_ = final_view_;
            journaled_bytes_ = 0;
            out.emplace_back(consensus::Forget{before});
        }
        record_ = {};
    } else {
        CHECK(sends_after_.empty(), "bft: something is said that is not written");
    }
    sends_.clear();
    sends_after_.clear();
    deliveries_.clear();
    requests_.clear();
}

// Everything that still binds, and that may be needed to deliver what is final. This includes what
// this step would have written anyway.
Record Core::full_record() const {
    Record record{.incarnation = incarnation_,
                  .forgetful = forgetful_,
                  .floor = safety_.floor(),
                  .closed = std::nullopt,
                  .statements = {},
                  .candidates = {},
                  .certificates = {}};
    if (safety_.closed() > safety_.floor()) record.closed = safety_.closed();
    for (const auto& [place, recorded] : safety_.all())
        recorded.each([&](const SignedStatement& one) {
            if (is_signed(one)) record.statements.push_back(one);
        });
    for (const Candidate& one : record_.candidates)
        if (!candidates_.open().contains(one.digest)) record.candidates.push_back(one);
    for (const Certificate& one : record_.certificates)
        if (one.statement.epoch != epoch_.number || slot(one.statement.view) == nullptr)
            record.certificates.push_back(one);
    // Below the floor, no member can help to certify anything again. A final block has its
    // checkpoint in the ledger. A filler has none, so the journal keeps the newest one.
    const CandidateEntry* newest = candidates_.find(final_digest_);
    if (newest != nullptr && newest->candidate.proposal.is_filler() &&
        !candidates_.open().contains(final_digest_))
        record.keep(newest->candidate);
    if (final_certificate_ && slot(final_view_) == nullptr) record.keep(*final_certificate_);
    for (const auto& [digest, known] : candidates_.open())
        if (known.is_written || known.validity == Validity::good ||
            certificate_of(known) != nullptr)
            record.candidates.push_back(known.candidate);
    for (const auto& [view, slot] : slots_)
        for (const auto* one : {&slot.notarized, &slot.skipped, &slot.finalized})
            if (*one) record.certificates.push_back(**one);
    // After a power cut, the ledger can be in an earlier epoch than the journal.
    std::ranges::copy(restored_.candidates, std::back_inserter(record.candidates));
    std::ranges::copy(restored_.certificates, std::back_inserter(record.certificates));
    return record;
}

void Core::flush_timer(consensus::Effects& out) {
    Instant next = announce_at_;
    const auto sooner = [&](std::optional<Instant> at) {
        if (at) next = std::min(next, *at);
    };
    sooner(skip_at());
    sooner(skip_request_at());
    if (payload_request_ && payload_request_->opening.view == current_)
        sooner(payload_request_->waiting_sent_at + config_.delta);
    if (round_) sooner(round_->repeat_at);
    if (!reads_next_.empty() || !reads_pending_.empty()) sooner(reads_expire_at_);
    for (const auto& [digest, fetching] : fetching_)
        sooner(std::max(fetching.repeat_at, fetching_paused_until_));
    for (const auto& [digest, known] : candidates_.open())
        if (known.validity == Validity::later) sooner(known.retry_at);
    if (armed_at_ && *armed_at_ <= next) return;
    armed_at_ = next;
    out.emplace_back(consensus::SetTimer{next});
}

const Slot* Core::slot(View view) const {
    const auto at = slots_.find(view);
    return at == slots_.end() ? nullptr : &at->second;
}

uint64_t Core::epoch_after(Height height) const {
    return chain::epoch_after(height, config_.epoch_blocks);
}

// The epoch's last block is delivered: this set has nothing more to agree on.
bool Core::is_closed() const {
    return epoch_after(delivered_) > epoch_.number;
}

NodeId Core::leader() const {
    return is_closed() ? NodeId{} : epoch_.leader_of(current_);
}

std::vector<NodeId> Core::counted() const {
    std::vector<NodeId> ids;
    ids.reserve(epoch_.members.voters.size());
    for (const consensus::Voter& voter : epoch_.members.voters) ids.push_back(voter.id);
    return ids;
}

consensus::EngineStatus Core::status() const {
    consensus::EngineStatus status;
    const bool is_voter = epoch_.voter(config_.self) != nullptr;
    // A member that lost its journal counts only in views where it cannot have signed before.
    const bool participates =
        may_participate() && (is_closed() || place(current_) > safety_.closed());
    status.role = !is_voter ? "learner" : participates ? "validator" : "abstaining";
    status.view = current_;
    if (const NodeId id = leader(); id != NodeId{}) status.leader = id;
    status.final = status.last = std::max(delivered_, ledger_);
    for (const auto& [digest, known] : candidates_.open())
        if (known.candidate.proposal.place.epoch == epoch_.number)
            status.last = std::max(status.last, known.candidate.proposal.height);
    status.members_epoch = epoch_.number;
    status.is_handing_over = is_handing_over();
    status.slow = slow_members();
    status.must_rejoin = has_lost_promises_ && note_.empty();
    status.note = status.must_rejoin ? consensus::promises_lost_note : note_;
    if (!status.note.empty() || !is_voter || is_closed()) return status;
    if (ledger_place_.is_lost)
        status.note = "the newest block has no usable checkpoint: asking the other members for it";
    for (View view = safety_.closed().view; view >= current_ && status.note.empty(); --view)
        if (safety_.is_silent(place(view)))
            status.note = fmt::format(
                "silent until view {} (now {}): earlier votes may be lost; do "
                "not stop another member",
                view + 1, current_);
    return status;
}

consensus::Probe Core::probe() const {
    return {
        {"epoch", epoch_.number},
        {"view", current_},
        {"final_view", final_view_},
        {"delivered", delivered_.value},
        {"delivered_view", delivered_view_},
        {"floor_epoch", safety_.floor().epoch},
        {"floor_view", safety_.floor().view},
        {"forgetful", forgetful_ ? 1 : 0},
        {"silent", safety_.is_silent(place(current_)) ? 1 : 0},
        {"silenced", silenced_ ? 1 : 0},
        {"slots", slots_.size()},
        {"candidates", candidates_.size()},
        {"verifying", verifying_.size()},
        {"fetching", fetching_.size()},
        {"missing", candidates_missing()},
        {"reads", reads_next_.size() + reads_pending_.size()},
        {"synced", durable_.value},
        {"accused", accused_.size()},
    };
}

// Starts an engine from a journal: what it may still sign depends on how the journal was left.

using consensus::JournalHealth;

Config config_for(const chain::Genesis& genesis) {
    const auto milliseconds = [](uint64_t count) {
        return Duration(std::chrono::milliseconds(static_cast<int64_t>(count)));
    };
    Config config;
    config.genesis = chain::genesis_hash(genesis);
    config.delta = milliseconds(genesis.bft.delta_ms);
    config.empty_interval = milliseconds(genesis.parameters.empty_interval_ms);
    config.epoch_blocks = genesis.bft.epoch_blocks;
    config.first_block = genesis.first();
    // A dishonest leader can spoil the next early proposal. With stakes, that would cost an honest
    // member its reward, and count towards an absence.
    config.proposes_early = !genesis.has_stakes();
    // The same holds for a turn that is skipped on a guess.
    config.skips_slow_leaders = !genesis.has_stakes();
    config.payload_bytes_max = genesis.parameters.payload_bytes_max;
    return config;
}

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           JournalHealth health, Instant now,
                                           consensus::Effects& out) {
    bool has_lost_promises = false;
    RestoredState restored;
    for (const auto& record : records) restored.last = std::max(restored.last, record.token);
    if (health == JournalHealth::damaged) {
        // The journal has set it aside and begun another, which must remember that.
        restored.forgetful = true;
    } else if (auto read = restore_state(records); !read) {
        has_lost_promises = true;
    } else {
        restored = std::move(*read);
        // Records of another incarnation are not ours.
        if (restored.incarnation && *restored.incarnation != config.incarnation) {
            const consensus::Token last = restored.last;
            restored = {};
            restored.last = last;
            has_lost_promises = true;
        }
    }
    // A lost journal counts as lost until the others have answered.
    if (!has_lost_promises && health == JournalHealth::lost && !restored.incarnation)
        restored.forgetful = true;
    auto core = std::make_unique<Core>(config, base, std::move(restored), has_lost_promises, now);
    core->begin(out);
    return core;
}

}  // namespace holdfast::bft
