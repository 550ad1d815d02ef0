// Phase 1, the proposer's side: values that a majority of acceptors reports are proposed again, and
// empty slots may be filled. [PMS §2.2, §3] [PMMC §2.4]
#include "base/sometimes.h"
#include "consensus/paxos/core.h"

namespace holdfast::paxos {

void Core::request_promise(NodeId id, Peer& peer, bool insists) {
    // Slots that were chosen in the meantime need no promise.
    peer.requested = std::max(peer.requested, slots_.chosen().next());
    send(id, Prepare{.first = peer.requested, .insists = insists || self_.leads()});
}

// What this node has accepted itself counts like any other's, once its promise is on disk. It may
// lead by then, with the promises of others: the next voters may need its own.
void Core::count_own_promise() {
    const std::pair own{self_.id, self_.identity};
    if (std::ranges::find(promises_, own) != promises_.end()) return;
    promises_.push_back(own);
    for (Slot slot = slots_.chosen().next(); slot <= slots_.last(); ++slot)
        if (const Slots::Cell* cell = slots_.find(slot)) adopt({slot, cell->ballot, cell->value});
    if (self_.role == Role::candidate && promised_by_quorum(slots_.chosen().next()))
        become_leader();
}

void Core::on_promise(NodeId from, const Header& header, const Promise& promise) {
    Peer* peer = note_response(from, header, 0);
    if (peer == nullptr || !promise.granted) return;
    if (peer->send_mode != SendMode::requesting || promise.first != peer->requested) return;
    // Not from an honest node: in an open slot, it can have accepted only in earlier ballots.
    if (std::ranges::any_of(promise.accepted, [this](const Acceptance& one) {
            return one.slot >= next_slot_ && one.ballot >= hard_state_.ballot;
        }))
        return;
    if (promise.start >= promise.first) {
        // It has forgotten slots that are still open here. They are chosen, but its promise does
        // not contain their values. So it does not count until this node has learnt them.
        HF_SOMETIMES("paxos.promise_with_a_gap");
        if (promise.start > slots_.chosen()) out_.catch_up(promise.start_position, from);
        return;
    }
    for (const Acceptance& acceptance : promise.accepted) adopt(acceptance);
    if (promise.more) {
        peer->requested = promise.accepted.back().slot.next();
        return request_promise(from, *peer, false);
    }
    promises_.emplace_back(from, peer->identity);
    peer->send_mode = SendMode::stream;
    peer->match = std::min(promise.chosen, next_slot_.previous());
    peer->next = peer->match.next();
    // A peer that promises late learns at once that there is a leader.
    if (self_.leads()) return send_empty_accept(from, *peer, true);
    if (promised_by_quorum(slots_.chosen().next())) become_leader();
}

// Of the values accepted in one slot, takes that of the highest ballot, not the first or the most
// frequent. If anything is chosen there, it is this. [PMS §2.2, P2c] [PMMC §2.4, pmax]
void Core::adopt(const Acceptance& acceptance) {
    if (acceptance.slot < next_slot_) return;
    const auto [found, is_new] = recovered_.try_emplace(acceptance.slot);
    if (!is_new && found->second.first >= acceptance.ballot) return;
    found->second = {acceptance.ballot, acceptance.value};
    recovered_upto_ = std::max(recovered_upto_, acceptance.slot);
}

// Proposes the found values again, each in its slot. Where a quorum has accepted nothing below a
// found value, a filler closes the gap: such a "no-op" lets later slots be executed. [PMS §3]
void Core::recover() {
    while (!recovered_.empty() && may_propose()) {
        const auto first = recovered_.begin();
        if (first->first == next_slot_) {
            Value value = std::move(first->second.second);
            recovered_.erase(first);
            propose(std::move(value));
            HF_SOMETIMES("paxos.value_proposed_again");
        } else {
            propose(own_value(Kind::filler, make_buffer({})));
            HF_SOMETIMES("paxos.gap_filled");
        }
    }
}

// A promise stays valid if its journal is lost later: that voter is silent permanently. A slot
// whose configuration names voters that have not promised yet must wait for them: only they may
// know what they accepted there.
bool Core::promised_by_quorum(Slot slot) const {
    const std::vector<Seat>& voters = slots_.configuration_at(slot).voters;
    const auto promised = std::ranges::count_if(voters, [&](const Seat& seat) {
        return std::ranges::any_of(promises_, [&](const auto& one) {
            return one.first == seat.id && matches_seat(seat, one.second);
        });
    });
    return static_cast<size_t>(promised) >= consensus::majority(voters.size());
}

}  // namespace holdfast::paxos
