// The whole state machine behind bft.h: one object in several files. core.cpp has inputs, output
// and timers. After each input, `progress` does all that the rules of the protocol allow by now.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "base/random.h"
#include "consensus/bft/keys.h"
#include "consensus/bft/laggards.h"
#include "consensus/bft/pace.h"
#include "consensus/bft/pending_state.h"
#include "consensus/bft/records.h"
#include "consensus/digest.h"

namespace holdfast::bft {

class Core final : public consensus::Engine {
  public:
    Core(const Config& config, const consensus::Base& base, RestoredState restored,
         bool has_lost_promises, Instant now);
    /// Delivers again what the journal knows to be final, and reports that the node has restarted.
    void begin(consensus::Effects& out);
    void step(Instant now, consensus::Input input, consensus::Effects& out) override;
    [[nodiscard]] consensus::EngineStatus status() const override;
    [[nodiscard]] NodeId leader() const override;
    [[nodiscard]] consensus::Probe probe() const override;
    [[nodiscard]] std::vector<NodeId> counted() const override;
    [[nodiscard]] std::vector<std::string> broken_invariants() const;  // inspect.cpp
    [[nodiscard]] std::unique_ptr<Core> clone() const { return std::make_unique<Core>(*this); }
    void digest(consensus::Digest& digest) const;  // inspect.cpp

  private:
    // core.cpp: inputs, output, timers
    void on_tick();
    void on_received(NodeId from, const Buffer& bytes);
    void on_durable(consensus::Token token);
    void handle(NodeId from, const Body& body);
    void progress();
    void send(NodeId to, const Body& body);
    void send_to_others(const Body& body, std::vector<consensus::Send>& out,
                        const std::set<NodeId>& but, Duration delay_max = {}) const;
    void broadcast(const Body& body) { send_to_others(body, sends_, {}); }
    void broadcast_after_persist(const Body& body) { send_to_others(body, sends_after_, {}); }
    void flush(consensus::Effects& out);
    void flush_timer(consensus::Effects& out);
    [[nodiscard]] Record full_record() const;
    [[nodiscard]] const Slot* slot(View view) const;
    [[nodiscard]] uint64_t epoch_after(Height height) const;
    [[nodiscard]] bool is_closed() const;
    [[nodiscard]] EpochView place(View view) const { return {epoch_.number, view}; }

    // voting.cpp: R1, R3, R4, R5
    bool advance_view();
    void enter_view();
    void vote();
    void notarize(View view);
    void check(CandidateEntry& known);
    void on_checked(const consensus::Checked& checked);
    void skip_if_due();
    void skip_ahead();
    std::optional<crypto::NodeSignature> sign(const Statement& statement);
    void on_signed(const consensus::Signed& response);
    [[nodiscard]] bool can_sign_all(const std::vector<Statement>& statements);
    bool sign_and_broadcast(StatementKind kind, View view, const Hash32& digest);
    [[nodiscard]] bool may_participate() const;
    /// Others would wait for the turns of a member that cannot sign, unless it is silent.
    [[nodiscard]] bool is_mute() const { return keys_.is_stuck(now_, config_.delta); }
    [[nodiscard]] bool has_parent(const Proposal& proposal) const;
    [[nodiscard]] bool fits_parent(const CandidateEntry& known, Height parent_height) const;
    [[nodiscard]] std::optional<Height> height_of(View view, const Hash32& digest) const;
    [[nodiscard]] std::optional<Instant> skip_at() const;
    [[nodiscard]] Duration grown_timeout(uint64_t deltas) const;
    [[nodiscard]] Duration view_timeout() const;

    // yielding.cpp: R11
    void on_skip_request(NodeId from, const SkipRequest& request);
    void on_neighbours(const consensus::Neighbours& neighbours);
    void on_admin(const consensus::Admin& admin);
    void request_skips();
    [[nodiscard]] std::optional<Instant> skip_request_at() const;
    [[nodiscard]] SkipReason own_problem() const;
    [[nodiscard]] std::optional<Instant> disk_hangs_at() const;
    /// A member that cannot propose for this long asks to be skipped: a third of a time-out.
    [[nodiscard]] Duration stall_min() const { return config_.delta * 2 / 3; }
    [[nodiscard]] bool has_recent_finality() const;
    [[nodiscard]] bool has_proposal(View view) const;
    /// Its leader, which may be this node, asks to be skipped and has not proposed.
    [[nodiscard]] bool is_turn_given_up(View view) const;
    [[nodiscard]] bool is_leader_late() const;
    void on_proposal_overdue(NodeId leader);
    [[nodiscard]] bool is_handing_over() const;
    [[nodiscard]] std::vector<consensus::SlowMember> slow_members() const;

    // leading.cpp: R2
    void lead();
    void give_up_lost_turn();
    void propose(const ProposalSlot& opening, const Buffer& payload);
    void publish(const SignedStatement& signed_statement);
    void on_payload(consensus::RequestId request_id, const Buffer& payload);
    void on_propose(NodeId from, const Propose& propose);
    void on_waiting(NodeId from, const LeaderIdle& waiting);
    [[nodiscard]] std::optional<ProposalSlot> opening() const;
    [[nodiscard]] View newest_notarized() const;
    [[nodiscard]] Hash32 digest_at(View view) const;
    [[nodiscard]] std::vector<Certificate> justification(View parent) const;

    // certifying.cpp: votes into certificates, R7, evidence
    void on_vote(NodeId from, const SignedStatement& signed_statement);
    void on_certificate(NodeId from, const Certificate& certificate);
    void on_notice(NodeId from, const Statement& statement);
    void on_certificate_request(NodeId from, const Statement& statement);
    void on_verified(const consensus::Verified& verified);
    void on_votes_verified(const VoteCheck& check, const std::vector<bool>& valid);
    void on_certificate_verified(const CertificateCheck& check, bool is_good);
    void resume_certifying(const Statement& statement);
    void certify(const Statement& statement);
    void accept(const Certificate& certificate, NodeId from);
    void forward(const Certificate& certificate, std::set<NodeId> holders);
    void adopt(const Certificate& certificate);
    void add_statement(NodeId signer, const SignedStatement& statement, SignatureState trust);
    void suspect(NodeId signer, const SignedStatement& one, const SignedStatement& other);
    [[nodiscard]] bool is_wanted(const Statement& statement) const;

    // finality.cpp: R6, R10
    void finalize(const Certificate& certificate);
    void deliver();
    std::optional<std::vector<const CandidateEntry*>> path_to_final();
    void mark_delivered(const CandidateEntry& known);
    void write_with_ancestors(const Hash32& digest);
    /// The block before the first one of that epoch.
    [[nodiscard]] Height root_of_epoch(uint64_t epoch) const;
    [[nodiscard]] const Certificate* certificate_of(const CandidateEntry& known) const;
    void prune();
    void on_members(const consensus::MembersChanged& change);
    void on_synced(const consensus::Synced& synced);
    void on_placed(const CheckpointHint& placed);
    void refuse_checkpoint(const CheckpointBlock& block);
    void end_sync(Height position, const consensus::Members& members, const Checkpoint& checkpoint);
    void start_epoch(uint64_t number, const consensus::Members& members, Height root);
    void restore_epoch();

    // exchange.cpp: R8, R9
    void announce();
    void on_progress_report(NodeId from, const ProgressReport& progress_report);
    void help(NodeId peer, const ProgressReport& progress_report);
    [[nodiscard]] bool is_durable(const SignedStatement& signed_statement) const;
    void want(const Hash32& digest, NodeId hint);
    void want_for_own_turn(const Hash32& digest);
    void want_final(const Hash32& digest, Height upto);
    void fetch_notarized();
    void fetch_again();
    [[nodiscard]] size_t candidates_missing() const;
    [[nodiscard]] bool is_missing(const Hash32& digest) const;
    void on_fetch(NodeId from, const Fetch& fetch);
    void on_fetched(NodeId from, const Fetched& fetched);
    void catch_up(Height upto, NodeId source);
    [[nodiscard]] NodeId some_voter_for(const Hash32& digest);
    [[nodiscard]] NodeId some_peer();

    // inquiring.cpp, rejoining.cpp: reads, and what a lost journal may have signed
    void on_read(consensus::ReadId id);
    void on_inquiry(NodeId from, const Inquiry& inquiry);
    void on_inquiry_reply(NodeId from, const InquiryReply& response);
    void inquire();
    void serve_reads();
    void expire_reads();
    void remember();
    void resume_from(EpochView floor);
    void on_rejoin_request(NodeId from, const RejoinRequest& request);
    void on_rejoin_reply(NodeId from, const RejoinReply& response);
    void request_rejoin();
    [[nodiscard]] bool can_report() const;
    [[nodiscard]] bool may_epoch_be_over() const;
    [[nodiscard]] EpochView seen() const;
    [[nodiscard]] const Certificate* seen_certificate() const;

    Config config_;
    Keys keys_;
    Random random_;
    Instant now_, entered_at_, leader_last_seen_;
    std::string note_;
    bool has_lost_promises_;  ///< it cannot use the records of its journal, so it must rejoin
    uint64_t incarnation_ = 0, announcements_ = 0;  ///< announcements since the last progress
    bool forgetful_ = false;  ///< lost its journal, and lacks answers from the others
    bool silenced_ = false;   ///< signs nothing in this run; the status has the reason
    SafetyRules safety_;
    Epoch epoch_;
    std::map<View, Slot> slots_;          ///< above what is delivered
    View current_ = 1;                    ///< the lowest view that is not cleared
    std::optional<Instant> proposal_at_;  ///< when that of the current view came
    Duration view_timeout_min_{};         ///< for the present network, from the host
    std::set<NodeId> idle_leaders_;       ///< missed their turn, and silent since
    uint64_t cautious_turns_ = 0;         ///< own turns until it proposes early again
    std::set<NodeId> silent_;             ///< no node hears them, from the host
    std::set<NodeId> notice_readers_;     ///< have sent a CertificateNotice, so they know it
    // slow members
    Laggards laggards_;
    Pace pace_;
    std::set<NodeId> connected_;                         ///< from the host
    bool is_stopping_ = false, execution_lags_ = false;  ///< from the host
    std::optional<Instant> undelivered_since_;  ///< something is final that it cannot deliver
    std::optional<Instant> overdue_at_;  ///< the proposal of the current view is late by then
    SkipReason requested_for_ = SkipReason::none;  ///< in its last request to be skipped
    Instant request_again_at_;
    // finality
    View final_view_ = 0, delivered_view_ = 0, checkpoint_view_ = 0;
    Hash32 final_digest_, delivered_digest_;
    std::optional<Certificate> final_certificate_, closing_;  ///< `closing_`: of the epoch before
    /// Up to `ledger_`, the ledger needs nothing. After a sync, that is ahead of `delivered_`.
    Height ledger_, delivered_, closing_height_;
    std::optional<consensus::Origin> ledger_origin_;  ///< of that block, if a sync brought it
    LedgerAnchor ledger_place_;
    Candidates candidates_;
    RestoredState restored_;  ///< of later epochs
    EarlyMessages early_;
    // questions to the host
    void verify(PendingCheck requested, std::vector<consensus::VerifyItem> items);
    [[nodiscard]] consensus::VerifyItem item(NodeId signer, const SignedStatement& one) const;
    std::map<consensus::RequestId, PendingCheck> verifying_;
    /// Statements with a quorum of signatures that are being checked.
    std::map<Statement, OtherSources> certifying_;
    std::map<consensus::RequestId, Hash32> checking_;
    consensus::RequestId last_request_id_;
    std::optional<PayloadRequest> payload_request_;
    std::optional<Candidate> proposing_;  ///< until it is signed
    std::set<std::pair<NodeId, EpochView>> accused_;
    Instant announce_at_, reads_expire_at_;
    std::map<NodeId, CatchUpThrottle> catch_up_throttles_;
    std::map<NodeId, EpochView> reported_views_;  ///< in the last progress report of each voter
    std::map<Hash32, PendingFetch> fetching_;
    Instant fetching_paused_until_;  ///< unless the node has caught up before
    std::optional<Instant> catch_up_again_at_, armed_at_;
    std::optional<Round> round_;
    std::vector<consensus::ReadId> reads_next_;  ///< wait for the next round
    std::vector<PendingRead> reads_pending_;     ///< know their target, wait for finality
    consensus::Token next_token_, durable_;
    std::deque<UnsyncedVote> unsynced_;  ///< own statements that do not count yet
    size_t journaled_bytes_ = 0;         ///< since the last full record
    // output of one step
    bool changed_ = false;
    Record record_;
    std::vector<consensus::Effect> requests_, deliveries_;
    std::vector<consensus::Send> sends_, sends_after_;
};

}  // namespace holdfast::bft
