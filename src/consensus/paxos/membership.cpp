// Changes of voters. A configuration is a value like any other, and governs from alpha slots after
// its own. New voters catch up first, new journals get new seats, and leadership can be
// transferred. The leader moves the configuration, one step at a time, towards the newest set that
// the ledger decided on. [PMS §3] [PMMC §2.1]
#include "base/sometimes.h"
#include "consensus/paxos/core.h"

namespace holdfast::paxos {

void Core::learn_members(const consensus::Members& members) {
    if (self_.learn(members) && self_.leads()) refresh_peers();
}

/// Has this node a seat in a slot that is still open, now or later?
bool Core::seated() const {
    return std::ranges::any_of(
        slots_.schedule().open_at(slots_.chosen().next()),
        [&](const Configuration* one) { return one->seats(self_.id, self_.identity); });
}

/// The first slot that the newest configuration governs, chosen or only proposed.
Slot Core::governed_from() const {
    const Slot known = slots_.schedule().newest().from;
    return changed_at_ > slots_.chosen() ? std::max(known, changed_at_ + config_.alpha) : known;
}

void Core::refresh_peers() {
    consensus::refresh_peers(peers_, self_, now_in_force().epoch, counted(), {});
}

void Core::drive_membership() {
    // A change is pending: fillers bring it into force sooner. One at a time, so that there are
    // never more than two sets of voters to hear. [PMMC §2.1] [PMS §3]
    const Slot governed = governed_from();
    while (next_slot_ < governed && may_propose())
        propose(own_value(Kind::filler, make_buffer({})));
    if (!recovered_.empty() || slots_.chosen().next() < governed) return;
    if (changed_at_ != Slot{}) {
        // In force: notify the removed peers, but only for a limited time.
        refresh_peers();
        changed_at_ = Slot{};
    }
    if (transfer_ || !may_propose()) return;
    const Configuration& now = now_in_force();
    const consensus::NextVoters wanted = succession().next();
    if (wanted.has_replaced_journal) HF_SOMETIMES("paxos.seat_of_a_reborn_journal");
    const Configuration next{.epoch = wanted.epoch, .voters = wanted.voters};
    if (next == now) return;
    // A founder stays the same voter when its incarnation is recorded. Any other change needs a
    // live majority that can take over.
    if (!consensus::are_same_voters(now.voters, next.voters) &&
        !succession().has_live_majority(next.voters)) {
        if (!succession().begin_leaving(transfer_, next.voters)) return;
        HF_SOMETIMES("paxos.leaving_leader_handed_over");
        return out_.cancel_payload_request();
    }
    propose_configuration(next);
}

void Core::propose_configuration(const Configuration& configuration) {
    // The configuration takes the slot of the requested payload.
    out_.cancel_payload_request();
    HF_SOMETIMES("paxos.configuration_proposed");
    propose(own_value(Kind::configuration, make_buffer(encoded(configuration))));
    while (next_slot_ < governed_from() && may_propose())
        propose(own_value(Kind::filler, make_buffer({})));
}

consensus::Reconfiguration<Peer> Core::succession() const {
    const Configuration& now = now_in_force();
    return {self_, peers_, now.epoch, now.voters, [this](const Peer& peer) {
                return peer.send_mode == SendMode::stream &&
                       peer.match + config_.alpha >= next_slot_;
            }};
}

// A leader without a seat in any open slot reports what is chosen, hands over and steps down.
void Core::leave_if_removed() {
    if (seated() || changed_at_ > slots_.chosen()) return;
    for (auto& [id, peer] : peers_) replicate(id, peer);
    send_chosen();
    const NodeId heir = succession().heir(now_in_force().voters);
    if (heir != NodeId{}) send(heir, Campaign{});
    become_follower(NodeId{});
}

// Proposes nothing new until the target has caught up, or the transfer has timed out.
void Core::on_admin(const consensus::Admin& admin) {
    self_.note_host(admin.action);
    if (self_.leads() && succession().begin_transfer(transfer_, admin))
        out_.cancel_payload_request();
}

// Any acceptor may lead, but one that has everything need not request it first.
void Core::drive_transfer() {
    if (hand_over_.begin(transfer_, self_, out_, succession())) out_.cancel_payload_request();
    if (!consensus::is_due(transfer_, peers_, next_slot_.previous(), self_.now)) return;
    HF_SOMETIMES("paxos.transfer_ordered");
    send(transfer_->target, Campaign{});
}

}  // namespace holdfast::paxos
