// One participant's part in `holdfast recover`, as a state machine without I/O. The participants
// report their copies to each other, fetch the newest blocks, and each computes the same plan. They
// store it, and collect the operators' approvals. README.md explains why that is safe.
//
// The exchange writes only proven blocks to the store, and never touches a journal.
#pragma once

#include <set>

#include "node/recover/attachments.h"
#include "node/recover/certified_fetch.h"
#include "node/recover/merge.h"
#include "node/recover/progress.h"

namespace holdfast::node {

/// The journal that the node would start with.
struct OwnJournal {
    journal::JoinMode join_mode = journal::JoinMode::rejoin;
    uint64_t incarnation = 0;
    consensus::JournalRecords records;
};

struct ExchangeConfig {
    NodeId self;
    uint64_t run = 0;                            ///< random
    RecoveryRecord record;                       ///< as it is on the disk; the caller has stored it
    std::vector<crypto::VotingKey> voting_keys;  ///< that have signed a probe
    std::optional<OwnJournal> own_journal;       ///< null unless it is intact, and of this instance
    /// All that could be read, of this instance: the own one, and those that were set aside.
    std::vector<consensus::JournalRecords> journals;
    bool has_unread_journal = false, has_damaged_copy = false;  ///< as in Report
    /// Transport keys and endpoints of members. They count while the store has an older epoch.
    chain::MemberSet bootstrap;

    std::string address;                ///< this member's new one; empty: it has not moved
    std::vector<NodeId> lost, without;  ///< they count for all participants
    bool accepts_loss = false;          ///< it counts only here: each operator must accept a loss
    bool may_take_snapshot = false;
    /// How long to wait for observers that the store may be too old to name. They dial seldom.
    Duration stranger_time{};
};

struct ExchangePorts {
    CertifiedFetch::Outside outside;
    /// Returns when the record is on the disk.
    std::function<Status(const RecoveryRecord&)> save;
    /// The peers from now on, each with the endpoint to dial.
    std::function<void(const std::vector<chain::Member>&)> on_peers;
};

/// What to apply, if the record's plan is approved. `known`: the recoveries in the store.
ApplyPlan approved_plan(const RecoveryRecord& record, chain::Recoveries known);

class RecoveryExchange {
  public:
    /// A source that has sent nothing for this long is silent. No plan is made before the first.
    static constexpr Duration first_contact_time = 3s, silence_time = 10s;
    /// After this time with another plan, a member counts as conflicting.
    static constexpr Duration disagreement_time = 20s;

    /// Errors: those of Ledger::open.
    static Result<std::unique_ptr<RecoveryExchange>> open(ExchangeConfig config,
                                                          ExchangePorts ports,
                                                          const chain::Genesis& genesis);

    void on_message(NodeId from, const Buffer& bytes);
    /// A peer has greeted with another instance, and has sent the recoveries that led to it.
    void on_recovery_notice(NodeId from, ByteView recoveries);
    /// A node that is no peer has dialled, or was dialled. It may be an observer or a member that
    /// this store is too old to name. It becomes a source of certified blocks, and gets no data.
    void on_stranger(NodeId id, const crypto::NodePublicKey& transport_key);
    /// Call it every 100 ms, and after the messages that have arrived together.
    void on_tick();

    /// The operator accepts the plan with this name, and it is stored. Nothing happens unless it is
    /// the plan of the stage `confirming`.
    void confirm(const Hash32& name);
    /// Adds an operator's signature of the stored plan. Errors: chain::errc::recovery_invalid,
    /// unless the stage is `approving` and one of the deciding operators has signed that plan.
    Status add_approval(const crypto::RecoverableSignature& approval);

    [[nodiscard]] const RecoveryProgress& progress() const { return progress_; }
    /// Null until the exchange has ended.
    [[nodiscard]] std::optional<RecoveryOutcome> outcome() const;

  private:
    struct Source {
        chain::Member member;
        bool is_member = false;  ///< after the certified blocks, or after the plan's
        bool is_observer = false;
        bool is_stranger = false;  ///< it then counts as an observer too
        std::optional<Report> report = {};
        std::optional<Instant> reported_at = {}, replied_at = {};
        Height head = {};  ///< by its last reply
        /// Since when it has announced another plan than this member, or none.
        std::optional<Instant> differs_since = {};
        bool is_obstructing = false;            ///< for too long, and this operator has named it
        std::optional<Hash32> other_plan = {};  ///< what it announced when it was last compared
        /// It may repeat its command once, for example after it has abandoned its plan.
        bool has_another_chance = true;
    };
    /// What a plan has besides its blocks.
    struct Terms {
        std::vector<NodeId> lost;  ///< empty: it is a restart
        bool needs_restart = false;
        std::vector<Hash32> numbers;
        std::map<NodeId, std::string> endpoints;
    };
    // Merging and drafting take long, so each is repeated only if the hash of its inputs changes.
    struct Merge {
        Hash32 inputs;
        std::vector<SurvivingCopy> copies = {};  ///< of those that take part
        MergedCopies merged = {};
        std::map<NodeId, std::string> conflicts = {};  ///< also of the copies that were left out
    };
    /// A plan that is not stored yet.
    struct Draft {
        Hash32 inputs;
        SharedPlan plan;
        std::vector<SyncBlock> blocks;
        PlanSummary summary;
        std::string refusal = {};  ///< why this member must not store it; empty: it may
    };

    RecoveryExchange(ExchangeConfig config, ExchangePorts ports, chain::Genesis genesis);

    // exchange.cpp: peers, reports and the end.
    void on_report(NodeId from, Source& source, Report report);
    void update_peers();
    void describe_own_copy();
    [[nodiscard]] bool find_keeps_votes() const;
    [[nodiscard]] std::optional<Hash32> plan_name() const;
    void send_reports();
    void free_attachments();
    void end(RecoveryOutcome outcome);
    /// Ends with recoveries that were approved without this member.
    void follow(chain::Recoveries all);
    /// False if the exchange has ended, because the record could not be written.
    bool save(RecoveryRecord record);
    /// The newest report, if the source takes part now. This member's own is among them.
    [[nodiscard]] const Report* report_of(NodeId id) const;
    [[nodiscard]] bool is_running(const Source& source) const;
    [[nodiscard]] bool is_quorum(const chain::MemberSet& members,
                                 const std::function<bool(const chain::Member&)>& counts) const;
    [[nodiscard]] ledger::LedgerView reader() const;
    [[nodiscard]] Instant now() const { return ports_.outside.clock.now(); }

    // planning.cpp: from the reports to a draft.
    Status plan();
    Status plan_from_copies();
    void readmit_obstructing();
    [[nodiscard]] std::string find_gap() const;
    [[nodiscard]] bool runs_without_plan() const;
    [[nodiscard]] bool resumes_without_plan() const;
    [[nodiscard]] bool is_named(NodeId id, std::vector<NodeId> Report::* option) const;
    [[nodiscard]] bool is_named(NodeId id) const;
    [[nodiscard]] bool takes_part(NodeId id) const;
    SourceProgress collect(NodeId id, const Source& source);
    std::optional<SurvivingCopy> copy_of(NodeId id, const Report& report);
    [[nodiscard]] Hash32 inputs_of(std::span<const NodeId> owners) const;
    /// Returns whether `merge_` has changed.
    Result<bool> merge_without_named_conflicts();
    /// Null: too few members take part.
    [[nodiscard]] std::optional<Terms> find_terms() const;
    Status draft_from(const Terms& terms);
    PlanSummary summary_of(const chain::Recovery& recovery, const env::StateView& history);
    /// Whether several members, among them an honest one, have announced this plan.
    [[nodiscard]] bool is_shared(const std::optional<Hash32>& name) const;
    void compare_plans();
    [[nodiscard]] bool is_trusted(const SharedPlan& plan) const;
    Status draft_from(const SharedPlan& plan, const Hash32& key, ByteView blocks);
    /// True if a plan that others have stored decides what this member does.
    Result<bool> adopt_stored_plan();

    // approving.cpp: from a stored plan to its approval.
    void store_draft();
    /// For the stored or drafted plan, with enough approvals from a peer.
    void follow_approved(const chain::Recovery& recovery);
    void approve();
    [[nodiscard]] bool is_stored_by_quorum() const;
    [[nodiscard]] bool will_vote(const SharedPlan& plan) const;
    [[nodiscard]] chain::MemberSet deciding_members(const chain::Recovery& recovery) const;
    [[nodiscard]] bool is_approved(const chain::Recovery& recovery) const;
    void take_approvals(std::span<const crypto::RecoverableSignature> approvals);
    void compare_with_stored(const chain::Recovery& recovery);

    ExchangeConfig config_;
    ExchangePorts ports_;
    chain::Genesis genesis_;
    Attachments attachments_;
    std::unique_ptr<CertifiedFetch> fetch_;
    Instant opened_at_, plan_at_, report_again_at_;

    std::map<NodeId, Source> sources_;  ///< without this member
    std::vector<chain::Member> strangers_;
    std::vector<chain::Member> peers_;  ///< as they were last given to `on_peers`
    /// The highest block that a running member has claimed in its first reply.
    Height first_running_head_;

    Report own_, last_sent_;
    std::optional<Merge> merge_;
    std::optional<Draft> draft_;
    std::set<Hash32> invalid_plans_;  ///< of others, whose blocks do not lead to the named one
    RecoveryProgress progress_;
    std::optional<RecoveryOutcome> outcome_;
    Instant leave_at_;  ///< with the outcome, even if others are not done
};

}  // namespace holdfast::node
