// One verdict from connections, blocks and leaders. A new block is the best proof that the ledger
// works, whatever the connections are. The other signs only count if there is none.
#include "node/members/readiness.h"

#include <array>
#include <utility>

#include "base/time.h"
#include "chain/members/epochs.h"
#include "ledger/queries/followers.h"
#include "node/members/observing.h"

namespace holdfast::node {
namespace {

constexpr Duration stall_check_interval = 1s;

/// An election takes less, and so does skipping a silent leader. Clients wait that long anyway.
constexpr Duration problem_after = 2s;
/// By then, a node that has just started or returned knows which blocks the others have.
constexpr Duration start_max = 3s;
/// A node that is further behind, in time or in blocks, shows old data and acknowledges late.
constexpr Duration trail_time_max = 5s;
constexpr uint64_t trail_blocks_max = 1000;
/// With proof of work, by chance one in 500 million blocks takes longer than so many intervals.
constexpr int64_t work_intervals_max = 20;
constexpr Duration work_least = 30s;

constexpr std::string_view height_unknown =
    "starting: no peer has reported the ledger's height yet";

bool is_far_off(int64_t clock_ahead_ms) {
    return std::abs(clock_ahead_ms) > Context::clock_apart_max_ms;
}

}  // namespace

Readiness::Readiness(const Context& context, Connectivity& connectivity,
                     std::function<Facts()> facts, PeerMonitor::OnSilent silent)
    : context_(context),
      facts_(std::move(facts)),
      contact_(context, connectivity, std::move(silent)),
      look_at_(context.now()),
      started_(moment()),
      progress_(started_),
      led_(started_),
      lacking_(started_),
      target_set_at_(context.now()),
      given_up_after_(
          ledger::given_up_after(context.reader(), context.genesis, context.config.self)),
      leader_gate_(news_gate()),
      gate_(news_gate()),
      clock_gate_(news_gate()),
      time_gate_(news_gate()) {}

void Readiness::on_neighbours(std::vector<NodeId> reachable) {
    contact_.on_neighbours(std::move(reachable));
    look_at_ = context_.now();
}

void Readiness::on_message(NodeId from, const Message& message) {
    if (context_.genesis.traits().members_vote) contact_.on_message(from, message);
}

void Readiness::on_progress() {
    progress_ = moment();
    has_moved_ = true;
    contact_.on_progress();
}

void Readiness::on_tick() {
    contact_.on_tick();
    const Instant now = context_.now();
    if (now < look_at_) return;
    look_at_ = now + stall_check_interval;
    const bool lacks = lacks_company();
    if (lacks && !lacks_) lacking_ = moment();
    lacks_ = lacks;
    if (context_.genesis.traits().members_vote) {
        const Facts facts = facts_();
        contact_.look();
        look_at_distance(facts);
        look_at_seat();
        look_at_leader(facts.leader);
        look_at_clock();
        look_at_ledger_time();
    } else if (!context_.genesis.traits().is_open) {
        look_at_distance(facts_());
        look_at_seat();
    }
    look_at_verdict();
}

Height Readiness::newest(const Facts& facts) const {
    return std::max({context_.head.number, contact_.others_at(), facts.target, facts.delivered});
}

// A block that one peer has named may not exist. If no peer sends it, the node stops asking, and is
// not behind any more.
void Readiness::look_at_distance(const Facts& facts) {
    target_ = std::min(target_, newest(facts));
    if (context_.head.number < target_) return;
    target_ = newest(facts);
    target_set_at_ = context_.now();
}

void Readiness::look_at_seat() {
    if (context_.is_member() || context_.genesis.has_stakes()) {
        removed_at_.reset();
        outside_epoch_.reset();
    } else if (outside_epoch_ != context_.members.epoch) {
        removed_at_ = removed_at(context_.reader(), context_.config.self);
        outside_epoch_ = context_.members.epoch;
    }
}

/// A member needs a quorum. For a node without a vote, one member is enough; if any node may join,
/// one peer.
bool Readiness::lacks_company() const {
    if (context_.genesis.traits().is_open) return contact_.reaches_no_peer();
    if (!context_.genesis.traits().members_vote) return false;
    return context_.is_member() ? !contact_.is_quorum() : !contact_.reaches_a_member();
}

/// Leaders that take turns change with each block, which is not worth a line.
bool Readiness::is_elected() const {
    return !context_.genesis.traits().leaders_take_turns;
}

void Readiness::look_at_leader(NodeId leader) {
    if (!is_elected()) return;
    if (leader != NodeId{}) led_ = moment();
    const bool changed = leader != NodeId{} && leader != leader_logged_;
    if (changed) leader_logged_ = leader;
    const auto changes = leader_gate_.admit(context_.now(), changed);
    if (!changes) return;
    if (*changes > 1)
        context_.log().warn("node", "node {} leads{}: look at the network and the disks",
                            leader_logged_, changes_text(*changes));
    else
        context_.log().info("node", "node {} leads", leader_logged_);
}

// Blocks have their proposer's time, and members refuse those that are too far ahead.
void Readiness::look_at_clock() {
    const int64_t ahead = contact_.proven_clock_ahead_ms();
    const bool is_off = is_far_off(ahead);
    const auto changes = clock_gate_.admit(context_.now(), is_off != is_clock_off_);
    is_clock_off_ = is_off;
    if (changes && is_off)
        context_.log().warn("node",
                            "this machine's clock is {} ms {} the other members': let it "
                            "keep time (chrony, systemd-timesyncd){}",
                            std::abs(ahead), ahead > 0 ? "ahead of" : "behind",
                            changes_text(*changes));
    else if (changes)
        context_.log().info("node", "this machine's clock agrees with the other members' again");
}

// This happens after all clocks were wrong. A ledger's time never goes back, so new blocks repeat
// the last time until the clocks have reached it.
std::string Readiness::time_ahead_text() const {
    const WallMillis now = context_.ports.clock.wall_millis();
    const WallMillis there = chain::block_time_ms(context_.head);
    if (context_.is_clock_off() || there <= now + context_.genesis.parameters.clock_ahead_max_ms)
        return {};
    return fmt::format(
        "the ledger's time is {} s ahead of all clocks, since they were wrong before: contracts "
        "see it stand still until {}",
        (there - now) / 1000, utc_text(there));
}

void Readiness::look_at_ledger_time() {
    const std::string text = time_ahead_text();
    const auto changes = time_gate_.admit(context_.now(), text.empty() == is_time_ahead_);
    is_time_ahead_ = !text.empty();
    if (changes && is_time_ahead_)
        context_.log().warn("node", "{}{}", text, changes_text(*changes));
    else if (changes)
        context_.log().info("node", "the ledger's time advances again");
}

void Readiness::look_at_verdict() {
    const Verdict verdict = judge();
    const bool changed = verdict.reason != seen_;
    seen_ = verdict.reason;
    if (!verdict.has_quorum()) cut_off_at_ = context_.now();
    const auto changes = gate_.admit(context_.now(), changed);
    if (!changes) return;
    const std::string more = changes_text(*changes);
    if (verdict.reason == NotReadyReason::none)
        context_.log().info("node", "ready: transfers are acknowledged{}", more);
    else if (verdict.reason == NotReadyReason::catching_up ||
             verdict.reason == NotReadyReason::starting)
        context_.log().info("node", "not ready: {}{}", verdict.why, more);
    else if (verdict.reason == NotReadyReason::alone)
        context_.log().warn("node", "{}{}", verdict.why, more);
    else
        context_.log().warn("node", "not ready, nothing is acknowledged here: {}{}", verdict.why,
                            more);
}

// ----------------------------------------------------------------------------------- the judgement

ProblemKind Readiness::Verdict::kind() const {
    using enum ProblemKind;
    constexpr std::array kinds{noted,       noted,       starting, catching_up, no_quorum,
                               no_progress, no_progress, no_seat,  removed};
    static_assert(kinds.size() == static_cast<size_t>(NotReadyReason::removed) + 1);
    return special.value_or(kinds[static_cast<size_t>(reason)]);
}

Readiness::Verdict Readiness::judge() const {
    if (given_up_after_)
        return {.reason = NotReadyReason::removed,
                .why = fmt::format("given up when the ledger recovered after block {}: it gets no "
                                   "more blocks",
                                   *given_up_after_),
                .special = ProblemKind::given_up};
    const Facts facts = facts_();
    if (context_.genesis.traits().is_open) return judge_open(facts);
    if (is_declared_observer(context_) && !context_.awaited) return judge_observer(facts);
    if (facts.role == "reader") return judge_restored(facts);
    if (!context_.is_member() && !context_.genesis.has_stakes()) return judge_outsider(facts);
    if (!context_.genesis.traits().members_vote) return judge_private(facts);
    if (auto verdict = judge_company(facts)) return *verdict;
    if (auto verdict = judge_distance(facts)) return *verdict;
    if (auto verdict = judge_progress(facts)) return *verdict;
    if (context_.is_member() && context_.members.members.size() == 1) return judge_replay(facts);
    // The store may be out of date, and no peer has reported its blocks yet.
    const bool knows = has_moved_ || contact_.others_at() > context_.genesis.first() ||
                       context_.now() >= started_.at + start_max;
    if (!knows) return {.reason = NotReadyReason::starting, .why = std::string(height_unknown)};
    if (may_have_missed_blocks())
        return {.reason = NotReadyReason::catching_up,
                .why = "catching up: waiting for a new block"};
    return {};
}

// A crash takes the newest blocks from the store, and the engine delivers them again. This is for
// nodes that have no other member to report how far the ledger was.
Readiness::Verdict Readiness::judge_replay(const Facts& facts) const {
    const Height last = std::max(facts.last, facts.delivered);
    has_replayed_ = has_replayed_ || context_.head.number >= last;
    if (has_replayed_) return {};
    return {.reason = NotReadyReason::catching_up,
            .why = fmt::format("catching up: {} blocks behind", last - context_.head.number)};
}

// After a cut or a restart, connections and old blocks come before the ledger's height is known.
// The wait is bounded, because the ledger may be idle, or a clock wrong.
bool Readiness::may_have_missed_blocks() const {
    if (!cut_off_at_ && !context_.has_run) return false;
    const Duration since_return = context_.now() - cut_off_at_.value_or(started_.at);
    if (since_return >= start_max) return false;
    const WallMillis made_ms = chain::block_time_ms(context_.head);
    const int64_t ahead = contact_.proven_clock_ahead_ms();
    const int64_t now_ms = context_.wall_ms() - (is_far_off(ahead) ? ahead : 0);
    return std::cmp_less(made_ms + static_cast<WallMillis>(since_return / 1ms), now_ms);
}

// If work decides, no votes are needed, but a miner is.
Readiness::Verdict Readiness::judge_open(const Facts& facts) const {
    if (auto verdict = judge_distance(facts)) return *verdict;
    if (Verdict verdict = judge_replay(facts); verdict.reason != NotReadyReason::none)
        return verdict;
    const std::chrono::milliseconds interval(context_.genesis.pow.interval_ms);
    if (context_.now() - progress_.at >=
        std::max<Duration>(work_least, work_intervals_max * interval))
        return {.reason = NotReadyReason::standstill,
                .why = fmt::format("no block since {}: no node mines, or with far less power than "
                                   "before; `holdfast mine on` lets a node work",
                                   utc_text(progress_.wall_ms)),
                .special = ProblemKind::no_miner};
    if (!lacks_ || !lacks_company() || context_.now() < lacking_.at + problem_after) return {};
    if (facts.role != "miner")
        return {.reason = NotReadyReason::standstill,
                .why = fmt::format("no block can come: no peer in touch since {}, and this node "
                                   "does not mine; `holdfast mine on` lets it",
                                   utc_text(lacking_.wall_ms)),
                .special = ProblemKind::no_miner};
    if (!contact_.knows_others()) return {};
    return {.reason = NotReadyReason::alone,
            .why = fmt::format("alone: no peer in touch since {}; what is decided here may be "
                               "rolled back when the others are met again",
                               utc_text(lacking_.wall_ms))};
}

// No other member has to be there, but the ledger that orders the payloads has to answer.
Readiness::Verdict Readiness::judge_private(const Facts& facts) const {
    if (auto verdict = judge_distance(facts)) return *verdict;
    if (facts.leader != NodeId{}) return judge_replay(facts);
    if (facts.role == "catching up")
        return {.reason = NotReadyReason::catching_up, .why = facts.note};
    return {.reason = NotReadyReason::no_leader,
            .why = facts.note,
            .special = ProblemKind::no_shared_ledger};
}

// An approval would not help: this node has no vote, even if it was a member.
Readiness::Verdict Readiness::judge_restored(const Facts& facts) const {
    if (auto verdict = judge_distance(facts)) return *verdict;
    if (context_.awaited)
        return {
            .reason = NotReadyReason::catching_up,
            .why = fmt::format("the ledger recovered after block {} while this node was away, and "
                               "it has yet to come there",
                               context_.awaited->height)};
    return {.reason = NotReadyReason::not_a_member,
            .why = fmt::format("restored from a backup, as far as block {}: it takes part after "
                               "`holdfast init --rejoin`",
                               context_.head.number),
            .special = ProblemKind::restored};
}

// New blocks prove little here: their source may have held them back. So their time counts too.
Readiness::Verdict Readiness::judge_observer(const Facts& facts) const {
    const NodeId self = context_.config.self;
    if (is_promoted(context_))
        return {.reason = NotReadyReason::catching_up,
                .why = "promoted: it takes part in a moment"};
    if (context_.outsiders.removed_observers.contains(self))
        return {.reason = NotReadyReason::removed,
                .why = fmt::format("removed as an observer: {}", ledger::stop_advice)};
    if (auto verdict = judge_distance(facts)) return *verdict;
    if (!context_.outsiders.has_observer(self))
        return {.reason = NotReadyReason::not_a_member,
                .why = fmt::format("not admitted as an observer, as far as block {}: the operators "
                                   "do that with `holdfast proposals new add-observer`",
                                   context_.head.number)};
    const Duration quiet = context_.now() - progress_.at;
    if (context_.feeder == NodeId{} && quiet >= problem_after)
        return {.reason = NotReadyReason::no_quorum,
                .why = fmt::format("no member in touch since {}", utc_text(progress_.wall_ms))};
    if (quiet >= standstill_after())
        return {.reason = NotReadyReason::standstill,
                .why = fmt::format("no block since {}, with {}", utc_text(progress_.wall_ms),
                                   contact_.count_text())};
    if (!has_moved_ && contact_.others_at() <= context_.genesis.first())
        return {.reason = NotReadyReason::starting, .why = std::string(height_unknown)};
    const WallMillis made_ms = chain::block_time_ms(context_.head);
    const auto age_max_ms = standstill_after() / 1ms + Context::clock_apart_max_ms;
    if (std::cmp_less(made_ms, context_.wall_ms() - age_max_ms))
        return {.reason = NotReadyReason::catching_up,
                .why = fmt::format("catching up: the newest block here is from {}; if that is the "
                                   "present, correct this machine's clock",
                                   utc_text(made_ms))};
    return {};
}

// Its arrival is reported to the ledger first. With epochs, the next one brings the seat.
std::string Readiness::why_it_waits_for_its_seat() const {
    const ledger::LedgerView reader = context_.reader();
    if (ledger::expected_member(reader, context_.genesis, context_.config.self))
        return "approved as a member: no member has reported yet that this node runs";
    if (!context_.genesis.traits().has_epochs)
        return "approved as a member: it takes part in a moment";
    return fmt::format(
        "approved as a member: it takes part after block {}",
        chain::last_of_epoch_after(reader.head(), context_.genesis.bft.epoch_blocks));
}

// If operators appoint the members, other nodes are not accepted for long.
Readiness::Verdict Readiness::judge_outsider(const Facts& facts) const {
    // The certificate of the removal needs a quorum of the former members, perhaps with this one.
    if (removed_at_ && context_.genesis.traits().members_vote &&
        context_.reader().certified() < *removed_at_)
        return {.reason = NotReadyReason::removed,
                .why = fmt::format("removed at block {}: keep this node running until `holdfast "
                                   "status` shows that block as certified on the remaining members",
                                   *removed_at_),
                .special = ProblemKind::leaving};
    if (removed_at_)
        return {.reason = NotReadyReason::removed,
                .why = fmt::format("removed at block {}: {}", *removed_at_, ledger::stop_advice)};
    if (auto verdict = judge_distance(facts)) return *verdict;
    if (context_.is_let_in())
        return {.reason = NotReadyReason::not_a_member,
                .why = why_it_waits_for_its_seat(),
                .special = ProblemKind::awaits_seat};
    return {.reason = NotReadyReason::not_a_member,
            .why = fmt::format("not a member yet, as far as block {}: it takes part when more than "
                               "half of the operators approved it with `holdfast member add`",
                               context_.head.number)};
}

// An elected leader steps down when a quorum no longer answers. So while there is a leader, there
// is a quorum, although some of it may not be in contact with this node.
std::optional<Readiness::Verdict> Readiness::judge_company(const Facts& facts) const {
    const bool is_led = is_elected() && facts.leader != NodeId{};
    if (is_led || !lacks_company() || context_.now() < progress_.at + problem_after)
        return std::nullopt;
    const std::string since = utc_text(std::max(lacks_ ? lacking_.wall_ms : 0, progress_.wall_ms));
    if (context_.is_member())
        return Verdict{.reason = NotReadyReason::no_quorum,
                       .why = fmt::format("no quorum: {} since {}", contact_.count_text(), since)};
    const bool may_follow = context_.is_let_in();
    return Verdict{
        .reason = NotReadyReason::no_quorum,
        .why = fmt::format(
            "no member in touch since {}{}", since,
            may_follow ? "" : "; without a stake no peer admits this node: `holdfast stake bond`")};
}

std::optional<Readiness::Verdict> Readiness::judge_distance(const Facts& facts) const {
    if (!facts.left_behind.empty())
        return Verdict{.reason = NotReadyReason::catching_up,
                       .why = std::string(facts.left_behind),
                       .special = ProblemKind::blocks_unavailable};
    const Height head = context_.head.number;
    const uint64_t behind = newest(facts) - head;
    const bool trails = head < target_ && context_.now() > target_set_at_ + trail_time_max;
    if (facts.state != NodeState::syncing && !trails && behind <= trail_blocks_max)
        return std::nullopt;
    return Verdict{
        .reason = NotReadyReason::catching_up,
        .why = behind == 0 ? "catching up" : fmt::format("catching up: {} blocks behind", behind)};
}

std::optional<Readiness::Verdict> Readiness::judge_progress(const Facts& facts) const {
    const Duration quiet = context_.now() - progress_.at;
    const bool lacks_leader =
        is_elected() && facts.leader == NodeId{} && context_.now() >= led_.at + problem_after;
    // All members may wait for one that remembers a ledger, though there never was one.
    const bool has_run =
        context_.has_run || newest(facts) > context_.genesis.first() || context_.awaited;
    // The doctors of released programs take a command with options as complete, and offer it.
    const std::string_view beginning =
        facts.role != "abstaining" || !contact_.missing().empty() ? ""
        : has_run ? "; if too many members have lost their journals, every member stops its node "
                    "and runs `holdfast recover`"
                  : "; if this ledger has never run, every founder sets its data "
                    "folder aside and gives `holdfast init --found`. After the loss of all disks, "
                    "every member runs `holdfast recover` instead";
    const auto kind = beginning.empty() ? ProblemKind::no_progress : ProblemKind::journals_lost;
    if (quiet >= problem_after && lacks_leader)
        return Verdict{.reason = NotReadyReason::no_leader,
                       .why = fmt::format("no leader since {}, with {}{}", utc_text(led_.wall_ms),
                                          contact_.count_text(), beginning),
                       .special = kind};
    if (quiet < standstill_after()) return std::nullopt;
    return Verdict{.reason = NotReadyReason::standstill,
                   .why = fmt::format("no block since {}, with {}{}", utc_text(progress_.wall_ms),
                                      contact_.count_text(), beginning),
                   .special = kind};
}

// An idle ledger has a block each empty interval, and some silent leaders may be skipped before it.
Duration Readiness::standstill_after() const {
    constexpr Duration least = 5s;
    constexpr int64_t intervals = 4;
    constexpr int64_t deltas = 16;
    constexpr int64_t round_trips = 8;
    const std::chrono::milliseconds interval(context_.genesis.parameters.empty_interval_ms);
    const std::chrono::milliseconds delta(is_elected() ? 0 : context_.genesis.bft.delta_ms);
    return std::max<Duration>(least, intervals * interval + deltas * delta) +
           round_trips * context_.connectivity.round_trip;
}

/// Of a node that has not stopped.
Phase Readiness::phase_of(const Verdict& verdict, const NodeStatus& status) const {
    if (verdict.reason == NotReadyReason::starting) return Phase::starting;
    if (verdict.reason == NotReadyReason::catching_up) return Phase::syncing;
    const bool is_whole = verdict.reason == NotReadyReason::none && status.missing.empty();
    return is_whole && !is_far_off(status.clock_ahead_ms) ? Phase::serving : Phase::degraded;
}

bool Readiness::may_be_outdated() const {
    const NotReadyReason reason = judge().reason;
    // Scripts use a new ledger at once.
    if (reason == NotReadyReason::starting) return context_.has_run;
    if (reason == NotReadyReason::not_a_member)
        return is_declared_observer(context_) || facts_().role != "reader";
    return reason != NotReadyReason::none && reason != NotReadyReason::alone;
}

void Readiness::describe(NodeStatus& status) const {
    const WallMillis now = context_.ports.clock.wall_millis();
    status.clock_ms = now;
    status.uptime = context_.now() - started_.at;
    status.head_age_ms = now > status.head_time_ms ? now - status.head_time_ms : 0;
    // The members send nothing to a node that was given up, and it will never take part again.
    if (given_up_after_) {
        status.is_member = false;
        status.agreement.note.clear();
    } else if (context_.genesis.traits().members_vote) {
        status.members_in_touch = contact_.count().members_here;
        status.missing = contact_.missing();
        status.clock_ahead_ms = contact_.proven_clock_ahead_ms();
    }
    if (status.agreement.note.empty()) status.agreement.note = context_.outsiders.barred;
    if (status.agreement.note.empty()) status.agreement.note = time_ahead_text();
    status.is_ready = !context_.stopped();
    if (context_.stopped()) return;
    const Verdict verdict = judge();
    status.phase = phase_of(verdict, status);
    const bool is_alone = verdict.reason == NotReadyReason::alone;
    if (is_alone && status.agreement.note.empty()) status.agreement.note = verdict.why;
    status.is_ready = is_alone || verdict.reason == NotReadyReason::none;
    if (!status.is_ready)
        status.problems.push_back({.kind = verdict.kind(), .details = verdict.why});
    if (!status.problem.empty()) status.problems.push_back({.details = status.problem});
    const auto kind = status.agreement.must_rejoin ? ProblemKind::must_rejoin : ProblemKind::noted;
    if (const std::string& note = status.agreement.note;
        !note.empty() && (is_alone || note != verdict.why))
        status.problems.push_back({.kind = kind, .details = note});
    if (status.is_ready) return;
    status.has_quorum = verdict.has_quorum();
    if (verdict.reason == NotReadyReason::catching_up) {
        status.state = NodeState::syncing;
        status.sync_target = newest(facts_());
    }
    status.problem = status.problem.empty() ? verdict.why : verdict.why + "; " + status.problem;
}

// The store has each set of members by the block that created it. Each search goes back by one set.
std::optional<Height> removed_at(const ledger::LedgerView& reader, NodeId id) {
    if (reader.members_and(std::span(&id, 1)).find(id) == nullptr) return std::nullopt;
    Height newest = reader.head();
    auto set = reader.members(newest);
    while (set && set->find(id) == nullptr) {
        Height low, high = newest;  // the first block with this set is above `low`, if not genesis
        while (low < high) {
            const Height middle = low + (high - low) / 2;
            const auto there = reader.members(middle);
            if (there && there->epoch >= set->epoch)
                high = middle;
            else
                low = middle.next();
        }
        if (low == Height{}) return std::nullopt;
        newest = low.previous();
        set = reader.members(newest);
        if (set && set->find(id) != nullptr) return low;
    }
    return std::nullopt;
}

}  // namespace holdfast::node
