// A notice is sent again each second until the ledger has the arrival, since no node stores it.
#include "node/members/arrivals.h"

#include "base/sometimes.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/queries/followers.h"

namespace holdfast::node {
namespace {

constexpr Duration notice_interval = 1s;
/// The time between the turns of two members to send the transaction.
constexpr Duration bringing_turn = 2s;
constexpr Duration bring_again = 10s;
constexpr uint64_t arrive_gas = 1'000'000;
/// The ledger refuses a notice whose block is too old. So many blocks may be executed before the
/// transaction is: on a busy ledger, those of a tenth of a second.
constexpr uint64_t blocks_to_spare = 32;

}  // namespace

void Arrivals::on_message(NodeId from, const ArrivalNotice& notice) {
    const auto sender = ledger::expected_member(context_.reader(), context_.genesis, from);
    if (!sender || notice.arrival.id != from ||
        !chain::verify(notice.arrival, notice.signature, sender->voting_key, context_.instance)) {
        ++context_.counters.messages_refused;
        return;
    }
    note(notice);
    bring_due();  // a busy ledger makes it too old within a second
}

void Arrivals::note(const ArrivalNotice& notice) {
    const Instant first = context_.now() + context_.place() * bringing_turn;
    arrivals_.try_emplace(notice.arrival.id, PendingArrival{notice, first}).first->second.notice =
        notice;
}

void Arrivals::on_tick() {
    if (context_.now() < look_at_) return;
    look_at_ = context_.now() + notice_interval;
    if (!context_.rules.accepts_member_reports() || context_.awaited || context_.observes) return;
    // With stakes, a member may have to arrive too: if no candidate qualifies, the members stay.
    const bool may_announce =
        context_.is_member() ? context_.genesis.has_stakes() : context_.is_let_in();
    if (may_announce && is_caught_up_() && is_expected(context_.config.self)) announce();
    bring_due();
}

bool Arrivals::is_expected(NodeId id) const {
    return ledger::expected_member(context_.reader(), context_.genesis, id).has_value();
}

// The node notes its own arrival too, and so pays for it if no member has done that before its
// turn.
void Arrivals::announce() {
    if (is_signing_) return;
    is_signing_ = true;
    const chain::Arrival arrival{
        .id = context_.config.self, .height = context_.head.number, .block = context_.head_hash};
    context_.signing->sign(context_.config.voting_key,
                           chain::bytes_to_sign(arrival, context_.instance),
                           [this, arrival](const crypto::NodeSignature& signature) {
                               is_signing_ = false;
                               const ArrivalNotice notice{arrival, signature};
                               context_.broadcast(env::Priority::bulk, notice);
                               note(notice);
                           });
}

void Arrivals::bring_due() {
    if (arrivals_.empty()) return;
    std::erase_if(arrivals_, [this](const auto& entry) { return !is_expected(entry.first); });
    const ledger::LedgerView reader = context_.reader();
    for (auto& [id, pending] : arrivals_) {
        const chain::Arrival& arrival = pending.notice.arrival;
        // A notice counts only for a recent block of this node's own chain.
        if (context_.now() < pending.bring_at ||
            reader.block_hash(arrival.height) != arrival.block ||
            arrival.height + (ledger::arrival_age_max - blocks_to_spare) < reader.head())
            continue;
        pending.bring_at = context_.now() + bring_again;
        HF_SOMETIMES("node.arrival_brought");
        payer_.try_pay({.to = ledger::validators_address(),
                        .data = ledger::encode_arrive(arrival, pending.notice.signature),
                        .gas = arrive_gas},
                       fmt::format("the arrival of member {}", id));
    }
}

}  // namespace holdfast::node
