// From the reports to a plan. There is no planner: each participant computes the plan itself, and
// offers it to its operator only when all have announced the same.
#include <ranges>

#include "consensus/quorum.h"
#include "crypto/hash.h"
#include "ledger/recovery/recoveries.h"
#include "node/engines/engines.h"
#include "node/members/recovery_restart.h"
#include "node/recover/exchange.h"

namespace holdfast::node {
namespace {

/// A machine that was just set up may have a clock that is behind.
constexpr WallMillis clock_error_max_ms = 600'000;

/// Long enough for the others to leave out the same member, although their times differ.
constexpr Duration readmission_time = 5 * RecoveryExchange::disagreement_time;

chain::MemberSet members_after(Height height, const ledger::LedgerView& reader) {
    return reader.members(height).value_or(chain::MemberSet{});
}

/// A stored plan has the member's own blocks, and those of sources that may be gone by now.
const AttachmentName& blocks_of(const Report& report) {
    return report.stored ? report.stored->blocks : report.blocks;
}

bool blocks_the_plan(const SourceProgress& source) {
    return source.state != SourceState::ready && source.state != SourceState::left_out;
}

/// The first block of `history` up to `sure` that the plan lacks; null if it has them all.
std::optional<Height> first_lacking(const chain::Recovery& plan, const ledger::LedgerView& history,
                                    Height sure) {
    for (Height height = plan.certified.next(); height <= sure; ++height)
        if (history.block_hash(height) != plan.block_at(height)) return height;
    return std::nullopt;
}

}  // namespace

Status RecoveryExchange::plan() {
    if (runs_without_plan()) {
        end(ResumeLedger{.is_running = true});
        return {};
    }
    for (const auto& [id, source] : sources_) {
        SourceProgress one = collect(id, source);
        // A ledger can have many standbys, and they have no duty to run. Any node can be a
        // stranger.
        const bool is_awaited = source.is_member || (source.is_observer && !source.is_stranger);
        if (source.is_stranger && one.state == SourceState::conflicting)
            one.state = SourceState::left_out;
        if (is_awaited || one.state != SourceState::silent)
            progress_.sources.push_back(std::move(one));
    }
    const bool is_collected =
        own_.is_complete && !fetch_->is_before_recovery() && now() >= plan_at_ &&
        !std::ranges::contains(progress_.sources | std::views::transform(&SourceProgress::state),
                               SourceState::sending);
    const bool is_adopted = is_collected && TRY(adopt_stored_plan());
    if (is_collected && !is_adopted) TRY(plan_from_copies());
    if (!progress_.plan) draft_.reset();
    if (progress_.stage != RecoveryStage::confirming) readmit_obstructing();
    return {};
}

// Honest members can leave each other out for a passing disagreement. If that has not led to a
// common plan, or others have come to agree with that member, they compare again. If too few remain
// without it, any change of its plan is reason enough. Two members that need each other would
// otherwise readmit each other in turns, and never have a plan at the same time.
void RecoveryExchange::readmit_obstructing() {
    for (auto& [id, source] : sources_) {
        if (!source.is_obstructing) continue;
        const std::optional<Hash32>& theirs = source.report->plan;
        if (now() > *source.differs_since + readmission_time ||
            (progress_.stage == RecoveryStage::too_few && theirs != source.other_plan) ||
            (theirs != plan_name() && is_shared(theirs))) {
            source.is_obstructing = false;
            source.differs_since.reset();
        }
    }
}

Status RecoveryExchange::plan_from_copies() {
    // A new history may have new members, which must become sources first.
    if (TRY(merge_without_named_conflicts())) return {};
    if (resumes_without_plan()) {
        end(ResumeLedger{});
        return {};
    }
    if (!progress_.problem.empty() || std::ranges::any_of(progress_.sources, blocks_the_plan))
        return {};
    if (!config_.accepts_loss) progress_.problem = find_gap();
    const auto terms = progress_.problem.empty() ? find_terms() : std::nullopt;
    if (!terms) {
        progress_.stage = progress_.problem.empty() ? RecoveryStage::too_few : RecoveryStage::gap;
        return {};
    }
    TRY(draft_from(*terms));
    compare_plans();
    return {};
}

std::string RecoveryExchange::find_gap() const {
    for (const SurvivingCopy& copy : merge_->copies)
        if (report_of(copy.owner)->has_unread_journal)
            return fmt::format("node {} has a journal that it cannot read", copy.owner);
    return merge_->merged.gap;
}

// ------------------------------------------------------------------------------ without a plan

// Running nodes do not report whether they vote. New blocks show it.
bool RecoveryExchange::runs_without_plan() const {
    const ledger::LedgerView store = reader();
    const chain::MemberSet members = fetch_->is_before_recovery()
                                         ? ledger::recoveries(store.view()).back().members
                                         : members_after(store.certified(), store);
    return is_quorum(members, [this](const chain::Member& member) {
        const auto source = sources_.find(member.id);
        return source != sources_.end() && is_running(source->second) &&
               source->second.head > first_running_head_;
    });
}

// The engines find all decided blocks in a quorum's journals, if a store reaches those journals.
// The last report of a member counts even if its command has ended since.
bool RecoveryExchange::resumes_without_plan() const {
    bool is_checked = merge_->merged.gap.empty() && merge_->merged.conflicts.empty();
    const auto can_vote = [&](const chain::Member& member) {
        const auto source = sources_.find(member.id);
        const Report* report = member.id == config_.self ? &own_
                               : source != sources_.end() && source->second.report
                                   ? &*source->second.report
                                   : nullptr;
        if (report == nullptr || report->stored) return false;
        is_checked = is_checked || report->is_done;
        // The others could not find a member that has moved.
        const bool has_moved = !report->address.empty() && report->address != member.endpoint;
        return report->is_complete && report->keeps_votes && !has_moved &&
               std::ranges::contains(report->voting_keys, member.voting_key) && report->resume &&
               report->resume->height == report->head && (report->is_done || takes_part(member.id));
    };
    const ledger::LedgerView history = ledger::reader_at_head(*merge_->merged.store);
    return is_quorum(members_after(own_.certified, history), can_vote) &&
           is_quorum(members_after(history.head(), history), can_vote) && is_checked;
}

// ------------------------------------------------------------------------------------ the copies

bool RecoveryExchange::is_named(NodeId id, std::vector<NodeId> Report::* option) const {
    return std::ranges::contains(own_.*option, id) ||
           std::ranges::any_of(sources_, [&](const auto& source) {
               const Report* report = report_of(source.first);
               return report != nullptr && source.second.is_member &&
                      std::ranges::contains(report->*option, id);
           });
}

bool RecoveryExchange::is_named(NodeId id) const {
    return is_named(id, &Report::without) || is_named(id, &Report::lost);
}

bool RecoveryExchange::takes_part(NodeId id) const {
    return merge_ &&
           std::ranges::contains(merge_->copies | std::views::transform(&SurvivingCopy::owner), id);
}

SourceProgress RecoveryExchange::collect(NodeId id, const Source& source) {
    SourceProgress one{.id = id, .is_member = source.is_member, .head = source.head};
    const Report* report = report_of(id);
    if (report != nullptr) one.head = report->head;
    one.detail = fetch_->error_of(id);
    if (source.is_obstructing) one.detail = "does not come to the same plan";
    const bool has_arrived = report != nullptr && attachments_.fetch(id, report->journals) &&
                             report->is_complete && report->certified <= own_.certified &&
                             attachments_.fetch(id, blocks_of(*report));
    if (report == nullptr && !is_running(source))
        one.state = !source.is_member && source.replied_at && !fetch_->has_more(id)
                        ? SourceState::ready
                        : SourceState::silent;
    else if (!one.detail.empty())
        one.state = SourceState::conflicting;
    else if (fetch_->has_more(id) || (report != nullptr && !has_arrived))
        one.state = SourceState::sending;
    else
        one.state = report == nullptr && source.is_member ? SourceState::runs : SourceState::ready;
    // A member whose node runs is not lost. And only this operator can give up a slow source.
    const bool is_left_out =
        one.state == SourceState::runs ? is_named(id, &Report::without)
        : one.state == SourceState::sending
            ? std::ranges::contains(config_.without, id) && now() > opened_at_ + disagreement_time
            : one.state != SourceState::ready && is_named(id);
    if (is_left_out) one.state = SourceState::left_out;
    return one;
}

std::optional<SurvivingCopy> RecoveryExchange::copy_of(NodeId id, const Report& report) {
    const Buffer blocks = attachments_.fetch(id, blocks_of(report));
    const Buffer journals = attachments_.fetch(id, report.journals);
    if (!blocks || !journals) return std::nullopt;
    auto executed = decode_blocks(*blocks);
    auto records = decode_journals(*journals);
    if (!executed || !records) return std::nullopt;
    return SurvivingCopy{.owner = id,
                         .executed = std::move(*executed),
                         .journals = std::move(*records),
                         .resume = report.resume,
                         .resume_by_observer = report.resume_by_observer};
}

Hash32 RecoveryExchange::inputs_of(std::span<const NodeId> owners) const {
    ByteWriter out;
    for (const NodeId id : owners) {
        const Report& report = *report_of(id);
        out(id, blocks_of(report).hash, report.journals.hash, is_named(id));
        for (const auto& point : {report.resume, report.resume_by_observer}) {
            out(point.has_value(), point.value_or(ResumePoint{}).height);
            out.bytes(point.value_or(ResumePoint{}).checkpoint);
        }
    }
    return crypto::sha256(out.take());
}

// This member's own copy is never left out: it approves no plan that lacks its executed blocks.
Result<bool> RecoveryExchange::merge_without_named_conflicts() {
    std::vector<NodeId> owners{config_.self};
    for (const SourceProgress& one : progress_.sources)
        if (one.state == SourceState::ready && report_of(one.id)) owners.push_back(one.id);
    std::ranges::sort(owners);
    const Hash32 inputs = inputs_of(owners);
    const bool is_new = !merge_ || merge_->inputs != inputs;
    if (is_new) {
        Merge made{.inputs = inputs};
        for (const NodeId id : owners) {
            if (auto copy = copy_of(id, *report_of(id)))
                made.copies.push_back(std::move(*copy));
            else
                made.conflicts[id] = "has sent data that cannot be decoded";
        }
        const auto is_left_out = [&](const SurvivingCopy& copy) {
            return copy.owner != config_.self && made.merged.conflicts.contains(copy.owner) &&
                   is_named(copy.owner);
        };
        const MergeLimits limits{
            .accepts_loss = config_.accepts_loss,
            .time_max_ms = ports_.outside.clock.wall_millis() + clock_error_max_ms};
        for (bool is_settled = false; !is_settled;) {
            made.merged = TRY(merge_copies(ports_.outside.store, genesis_, made.copies, limits));
            for (const auto& [id, why] : made.merged.conflicts)
                if (is_named(id)) made.conflicts[id] = why;
            is_settled = std::erase_if(made.copies, is_left_out) == 0;
        }
        for (const SurvivingCopy& copy : made.copies) made.conflicts.erase(copy.owner);
        made.conflicts.insert(made.merged.conflicts.begin(), made.merged.conflicts.end());
        merge_ = std::move(made);
    }
    if (const auto own = merge_->conflicts.find(config_.self); own != merge_->conflicts.end())
        progress_.problem = own->second;
    for (SourceProgress& one : progress_.sources)
        if (const auto found = merge_->conflicts.find(one.id); found != merge_->conflicts.end()) {
            one.state = is_named(one.id) ? SourceState::left_out : SourceState::conflicting;
            one.detail = found->second;
        }
    return is_new;
}

// -------------------------------------------------------------------------------------- the plan

// A restart keeps all seats, and needs the keys of a quorum. Otherwise members must be given up.
std::optional<RecoveryExchange::Terms> RecoveryExchange::find_terms() const {
    const ledger::LedgerView history = ledger::reader_at_head(*merge_->merged.store);
    chain::MemberSet members = members_after(history.head(), history);
    const auto is_stopped = [this](const chain::Member& member) { return takes_part(member.id); };
    const auto can_sign = [this](const chain::Member& member) {
        return takes_part(member.id) &&
               std::ranges::contains(report_of(member.id)->voting_keys, member.voting_key);
    };
    Terms terms;
    if (is_quorum(members, can_sign) &&
        is_quorum(members_after(own_.certified, history), is_stopped)) {
        for (const SurvivingCopy& copy : merge_->copies) {
            const Report& report = *report_of(copy.owner);
            terms.numbers.push_back(report.number);
            if (!report.address.empty() && members.find(copy.owner) != nullptr)
                terms.endpoints[copy.owner] = report.address;
        }
        // A member may have stored the same restart when more took part. Its numbers are as fresh.
        const auto are_covered = [&terms](const Report& report) {
            return report.stored && std::ranges::all_of(terms.numbers, [&](const Hash32& one) {
                       return std::ranges::contains(report.stored->numbers, one);
                   });
        };
        for (const SurvivingCopy& copy : merge_->copies)
            if (const Report& report = *report_of(copy.owner); are_covered(report))
                terms.numbers = report.stored->numbers;
        return terms;
    }
    std::erase_if(members.members, [&](const chain::Member& member) {
        const auto source = sources_.find(member.id);
        const bool is_lost = source != sources_.end() && is_named(member.id, &Report::lost) &&
                             !report_of(member.id) && !is_running(source->second);
        if (is_lost) terms.lost.push_back(member.id);
        return is_lost;
    });
    if (terms.lost.empty() || !is_quorum(members, can_sign)) return std::nullopt;
    terms.needs_restart = !is_quorum(members, [&](const chain::Member& member) {
        return can_sign(member) && report_of(member.id)->keeps_votes;
    });
    return terms;
}

Status RecoveryExchange::draft_from(const Terms& terms) {
    ByteWriter inputs;
    inputs(merge_->inputs, number_of_restart(terms.numbers), terms.needs_restart);
    inputs.list(terms.lost, terms.lost.size());
    for (const auto& [id, endpoint] : terms.endpoints) {
        inputs(id);
        inputs.text(endpoint);
    }
    const Hash32 key = crypto::sha256(inputs.take());
    if (draft_ && draft_->inputs == key) return {};
    const env::StateView& history = *merge_->merged.store;
    const RecoveryPlan made =
        TRY(terms.lost.empty()
                ? plan_restart(history, genesis_, terms.endpoints, number_of_restart(terms.numbers))
                : plan_recovery(history, genesis_, salvage_for(genesis_, {}), {}, terms.lost));
    const ledger::LedgerView after = ledger::reader_at_head(history);
    std::vector<SyncBlock> blocks;
    for (Height height = own_.certified.next(); height <= after.head(); ++height)
        if (auto block = read_sync_block(after, height)) blocks.push_back(std::move(*block));
    const SharedPlan plan{.recovery = made.newest(),
                          .numbers = terms.numbers,
                          .blocks = attachments_.add(encode_blocks(blocks)),
                          .needs_restart = terms.needs_restart};
    draft_ = {key, plan, std::move(blocks), summary_of(plan.recovery, history)};
    return {};
}

// All data that has arrived is compared, also that of sources which were left out.
PlanSummary RecoveryExchange::summary_of(const chain::Recovery& recovery,
                                         const env::StateView& history) {
    std::vector<SurvivingCopy> known;
    if (auto copy = copy_of(config_.self, own_)) known.push_back(std::move(*copy));
    for (const auto& [id, source] : sources_) {
        const std::span<const SyncBlock> unproven = fetch_->unproven(id);
        known.push_back({.owner = id, .executed = {unproven.begin(), unproven.end()}});
        if (!source.report || !source.report->is_complete) continue;
        if (auto copy = copy_of(id, *source.report)) known.push_back(std::move(*copy));
    }
    const auto last = ledger::reader_at_head(history).header(recovery.height);
    std::vector<NodeId> partly_read;
    const auto look_at = [&](NodeId id, const Report& report) {
        if (report.has_damaged_copy || report.has_unread_journal) partly_read.push_back(id);
    };
    look_at(config_.self, own_);
    for (const auto& [id, source] : sources_)
        if (source.report) look_at(id, *source.report);
    std::ranges::sort(partly_read);
    return {.recovery = recovery,
            .time_ms = last ? chain::block_time_ms(*last) : 0,
            .dropped = dropped_transactions(history, ports_.outside.store, genesis_, known),
            .partly_read = std::move(partly_read),
            .has_gap = merge_ && !merge_->merged.gap.empty()};
}

bool RecoveryExchange::is_shared(const std::optional<Hash32>& name) const {
    const chain::MemberSet members = members_after(own_.certified, reader());
    uint64_t count = 0, weight = 0;
    for (const chain::Member& member : members.members)
        if (const Report* report = report_of(member.id); name && report && report->plan == name) {
            ++count;
            weight += member.weight;
        }
    return count > 1 && consensus::includes_honest_voter(weight, members.total_weight());
}

// An operator may have named members long ago, while they were silent. If those agree with each
// other, it is this member that lacks something.
void RecoveryExchange::compare_plans() {
    const Hash32 name = draft_->plan.recovery.name();
    bool do_all_agree = true;
    for (SourceProgress& one : progress_.sources) {
        const Report* report = report_of(one.id);
        if (report == nullptr || one.state != SourceState::ready) continue;
        Source& source = sources_.at(one.id);
        if (report->plan == name) {
            one.state = report->stored ? SourceState::stored : SourceState::agrees;
            source.differs_since.reset();
        } else if (source.is_member) {
            do_all_agree = false;
            source.other_plan = report->plan;
            if (report->stored) one.state = SourceState::stored_other;
            if (!source.differs_since || is_shared(report->plan)) source.differs_since = now();
            source.is_obstructing = now() > *source.differs_since + disagreement_time &&
                                    std::ranges::contains(config_.without, one.id);
        }
    }
    progress_.stage = do_all_agree ? RecoveryStage::confirming : RecoveryStage::comparing;
    progress_.plan = draft_->summary;
}

// ------------------------------------------------------------------------- a plan of the others

// A dishonest member could store any plan. One that an honest member has stored was computed by the
// rules above, from the reports of that time.
bool RecoveryExchange::is_trusted(const SharedPlan& plan) const {
    if (plan.recovery.instance != ledger::newest_instance(reader().view(), reader().genesis()) ||
        plan.recovery.certified > own_.certified)
        return false;
    if (genesis_.quorum_rule() == chain::QuorumRule::majority || is_approved(plan.recovery))
        return true;
    const chain::MemberSet deciding = deciding_members(plan.recovery);
    const Hash32 name = plan.recovery.name();
    uint64_t weight = 0;
    for (const chain::Member& member : deciding.members)
        if (const Report* report = report_of(member.id);
            report != nullptr && report->stored && report->plan == name)
            weight += member.weight;
    return consensus::includes_honest_voter(weight, deciding.total_weight());
}

// The reports that the others had may no longer be there, so this member need not compute their
// plan. It checks that the plan's blocks lead to the named one, and include its own.
Status RecoveryExchange::draft_from(const SharedPlan& plan, const Hash32& key, ByteView encoded) {
    const chain::Recovery& recovery = plan.recovery;
    const env::StateView& store = ports_.outside.store;
    const SurvivingCopy mine = copy_of(config_.self, own_).value_or(SurvivingCopy{config_.self});
    const MergedCopies own = TRY(merge_copies(store, genesis_, {&mine, 1}));
    if (const auto lacking =
            first_lacking(recovery, ledger::reader_at_head(*own.store), own.sure)) {
        draft_ = {.inputs = key,
                  .plan = plan,
                  .blocks = {},
                  .summary = {.recovery = recovery},
                  .refusal = fmt::format("it lacks block {} of this member", *lacking)};
        return {};
    }
    const SurvivingCopy theirs{
        .owner = {}, .executed = decode_blocks(encoded).value_or(std::vector<SyncBlock>{})};
    const MergedCopies merged = TRY(merge_copies(store, genesis_, {&theirs, 1}));
    const ledger::LedgerView history = ledger::reader_at_head(*merged.store);
    if (merged.conflicts.empty() && history.head() == recovery.height &&
        !first_lacking(recovery, history, history.head()))
        draft_ = {key, plan, theirs.executed, summary_of(recovery, *merged.store)};
    else
        invalid_plans_.insert(key);
    return {};
}

Result<bool> RecoveryExchange::adopt_stored_plan() {
    for (const auto& [id, source] : sources_) {
        const Report* report = report_of(id);
        if (report == nullptr || !report->stored || !is_trusted(*report->stored)) continue;
        const SharedPlan& plan = *report->stored;
        const Hash32 key =
            crypto::sha256(encoded(std::tuple(plan.recovery.name(), plan.blocks.hash)));
        const bool is_drafted = draft_ && draft_->plan.recovery.name() == plan.recovery.name();
        if (!is_drafted) {
            const Buffer blocks = attachments_.fetch(id, plan.blocks);
            if (!blocks || invalid_plans_.contains(key)) continue;
            TRY(draft_from(plan, key, *blocks));
            if (invalid_plans_.contains(key)) continue;
        }
        progress_.plan = draft_->summary;
        progress_.problem = draft_->refusal;
        progress_.stage =
            draft_->refusal.empty() ? RecoveryStage::confirming : RecoveryStage::refusing;
        compare_with_stored(plan.recovery);
        if (is_approved(plan.recovery)) follow_approved(plan.recovery);
        return true;
    }
    return false;
}

}  // namespace holdfast::node
