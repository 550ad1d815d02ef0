// The approval is checked with the members that this node knows. A node without a vote can also
// trust other members' reports, since the ledger checks the approval later.
#include "node/members/missed_recovery.h"

#include "base/sometimes.h"
#include "chain/members/recovery.h"
#include "consensus/quorum.h"
#include "ledger/recovery/recoveries.h"
#include "node/members/recovery.h"

namespace holdfast::node {
namespace {

/// Reports of at most so many different recoveries are kept.
constexpr size_t stories_max = 16;

/// Whether the operators have also approved `other`, in the place of `known[index]`. Only then does
/// the contradiction stop this node: otherwise any peer could stop it with an invented recovery.
Status check_rival(const Context& context, const chain::Recoveries& known, size_t index,
                   const chain::Recovery& other) {
    const auto by = [&](const std::optional<chain::MemberSet>& deciding) {
        return chain::check_recovery(other, known[index].instance,
                                     deciding.value_or(context.members),
                                     context.genesis.quorum_rule());
    };
    const ledger::LedgerView reader = context.reader();
    if (by(ledger::deciding_members(reader.view(), known, index))) return {};
    return by(reader.members(other.certified));
}

/// A restart from a backup has given up no members, so no plan can be derived from it.
std::optional<Problem> conflict_with(const chain::Recovery& other) {
    if (chain::is_restart(other)) return std::nullopt;
    Problem conflict{.kind = ProblemKind::two_ledgers};
    for (const chain::Member& member : other.lost) conflict.lost.push_back(member.id);
    for (const chain::Member& member : other.members.members)
        conflict.without_journal.push_back(member.id);
    return conflict;
}

}  // namespace

Status MissedRecovery::check(NodeId from, const chain::Recoveries& all, size_t next) {
    const auto rule = context_.genesis.quorum_rule();
    const ledger::LedgerView reader = context_.reader();
    // The operators of the members after the recovery's certified block decide. If this store has
    // that block (`is_near`), it knows these members, and the result is final. Otherwise the newest
    // known members stand in for them: the present ones if this is the next recovery to reach
    // (`is_here`), or else those of the recovery before.
    const bool is_here = next == ledger::recoveries_reached(reader.view());
    const bool is_near = is_here && all[next].certified <= reader.head();
    const auto deciding = is_near   ? ledger::deciding_members(reader.view(), all, next)
                          : is_here ? std::optional(context_.members)
                                    : std::optional(all[next - 1].members);
    const Hash32 before = is_here ? context_.instance : all[next - 1].name();
    Status approved = deciding
                          ? chain::check_recovery(all[next], before, *deciding, rule)
                          : fail(chain::errc::recovery_invalid, "the deciding members are unknown");
    if (approved || is_near || hooks_.can_vote()) return approved;
    // The approval may have failed only because the members changed in blocks that this node lacks.
    // So reports count instead. Where members do not lie, one report is enough.
    if (reporters_.size() >= stories_max) reporters_.clear();
    auto& reporters = reporters_[all[next].name()];
    reporters.insert(from);
    uint64_t weight = 0;
    for (const chain::Member& member : context_.members.members)
        if (reporters.contains(member.id)) weight += member.weight;
    if (rule == chain::QuorumRule::majority ||
        consensus::includes_honest_voter(weight, context_.members.total_weight()))
        return {};
    return approved;
}

void MissedRecovery::warn(NodeId from, const chain::Recovery& next, const Error& why) {
    if (!gate_.pass(context_.now())) return;
    context_.log().warn(
        "node",
        "node {} says that the ledger resumed after block {} without members that are gone, and "
        "this node cannot tell whether that is so: {}. If it is, back this node up, since it may "
        "have the only copy of some blocks. Then let it begin again: "
        "`holdfast init --rejoin --discard`",
        from, next.height, describe(why));
}

void MissedRecovery::on_announced(NodeId from, ByteView recoveries) {
    if (context_.stopped() || !context_.genesis.traits().members_vote) return;
    // Reports of observers are ignored. Not all of a report can be checked here, and it can stop
    // this node.
    if (context_.is_observer(from)) return;
    auto all = chain::decode_recoveries(recoveries);
    if (!all) {
        ++context_.counters.messages_refused;
        return;
    }
    const ledger::LedgerView reader = context_.reader();
    const chain::Recoveries known = ledger::recoveries(reader.view());
    if (all->size() <= known.size() && ledger::follows(known, *all))
        return;  // the peer learns it from this node
    if (ledger::follows(*all, known)) {
        // Those that cannot be checked yet come again, when this node is closer to them.
        size_t good = known.size();
        Status approved;
        // Recoveries that cannot be checked yet are announced again, when this node is closer to
        // them.
        while (good < all->size() && (approved = check(from, *all, good))) ++good;
        if (good == known.size()) return warn(from, (*all)[good], approved.error());
        all->resize(good);
    } else {
        // Neither list begins with the other, so they differ at an index that both have.
        size_t index = 0;
        while (known[index].name() == (*all)[index].name()) ++index;
        if (const Status approved = check_rival(context_, known, index, (*all)[index]); !approved) {
            if (gate_.pass(context_.now()))
                context_.log().warn("node",
                                    "node {} reports another recovery than the one that is known "
                                    "here: {}. Either it lies, or there are two ledgers: keep this "
                                    "node's data, and ask the other operators",
                                    from, describe(approved.error()));
            return;
        }
    }
    if (auto way = ledger::check_way(reader, *all); !way) {
        if (ledger::follows(*all, known)) conflict_ = conflict_with((*all)[known.size()]);
        return hooks_.stop(way.error());
    }
    HF_SOMETIMES("node.heard_how_the_ledger_went_on");
    context_.log().warn(
        "node", "the operators let the ledger go on after block {} {}; this node follows",
        all->back().height,
        chain::is_restart(all->back()) ? "from a backup" : "without members that are gone");
    // The new journal may vote at once only if this node has never voted in the new instance. That
    // holds for a node that votes now, since it votes in the old one. A node that has lost a
    // journal may have voted with it. So may a founder without any past, because a node looks the
    // same after `init --found` on a new disk.
    const bool has_no_past = !context_.has_run &&
                             context_.head.number == context_.genesis.first() &&
                             context_.genesis.members.find(context_.config.self) != nullptr;
    const bool is_newborn = !has_no_past && (hooks_.can_vote() || hooks_.never_could_vote());
    context_.ports.events.on_turn(*all, node::join_mode_after(is_newborn));
}

}  // namespace holdfast::node
