// Changes of voters: joint consensus, new voters that catch up first, new seats for new journals,
// and transfers of leadership. The leader moves the configuration, one committed step at a time,
// towards the newest set that the ledger decided on. [Raft §6] [RaftDiss §4, §3.10]
#include "base/sometimes.h"
#include "consensus/raft/core.h"

namespace holdfast::raft {

void Core::learn_members(const consensus::Members& members) {
    if (self_.learn(members) && self_.leads()) refresh_peers();
}

void Core::refresh_peers() {
    // Assume nothing about a new peer's log: only answers raise `match`.
    consensus::refresh_peers(peers_, self_, log_.configuration().epoch, counted(),
                             {.next = log_.last_index().next()});
}

void Core::drive_membership() {
    // One change at a time, the next only once the last is committed, and none before an entry of
    // this term is: two leaders could each change a configuration unknown to the other.
    // [Raft §6] [RaftDiss §4.1]
    if (log_.configuration_index() > commit_ || commit_ < term_start_) return;
    const Configuration& now = log_.configuration();
    if (now.joint()) {
        append_configuration({.epoch = now.epoch, .voters = now.voters, .outgoing = {}});
        HF_SOMETIMES("raft.joint_left");
        return;
    }
    if (transfer_) return;
    const consensus::NextVoters wanted = succession().next();
    if (wanted.has_replaced_journal) HF_SOMETIMES("raft.seat_of_a_reborn_journal");
    Configuration next{.epoch = wanted.epoch, .voters = wanted.voters, .outgoing = {}};
    if (next == now) return;
    // A founder stays the same voter when its incarnation is recorded, so every quorum stays a
    // quorum. Any other change needs both majorities.
    if (!consensus::are_same_voters(now.voters, next.voters)) {
        if (!succession().has_live_majority(next.voters)) {
            if (!succession().begin_leaving(transfer_, next.voters)) return;
            HF_SOMETIMES("raft.leaving_leader_handed_over");
            return out_.cancel_payload_request();
        }
        next.outgoing = now.voters;
    }
    append_configuration(next);
    if (next.joint()) HF_SOMETIMES("raft.joint_entered");
}

void Core::append_configuration(const Configuration& configuration) {
    append_own(EntryKind::configuration,
               make_buffer(encoded(Change{.configuration = configuration, .committed = commit_})));
    refresh_peers();
}

consensus::Reconfiguration<Peer> Core::succession() const {
    const Configuration& now = log_.configuration();
    return {self_, peers_, now.epoch, now.voters, [this](const Peer& peer) {
                return peer.send_mode == SendMode::replicate &&
                       peer.match + config_.entries_in_flight_max >= log_.last_index();
            }};
}

// A leader outside the new configuration leads until that is committed, without counting itself.
// Then it reports the commit, hands over and steps down. [Raft §6]
void Core::leave_if_removed() {
    const Configuration& now = log_.configuration();
    const bool settled = log_.configuration_index() <= commit_ && !now.joint();
    if (!settled || now.seats(self_.id, self_.identity)) return;
    for (auto& [id, peer] : peers_) replicate(id, peer);
    send_commit();
    const NodeId heir = succession().heir(now.voters);
    if (heir != NodeId{}) send(heir, TimeoutNow{});
    become_follower(hard_state_.term, NodeId{});
}

// Proposes nothing new until the target has caught up, or the transfer has timed out.
void Core::on_admin(const consensus::Admin& admin) {
    self_.note_host(admin.action);
    if (self_.leads() && succession().begin_transfer(transfer_, admin))
        out_.cancel_payload_request();
}

// The target needs the whole log, or it would lose the election that it is told to start.
// [RaftDiss §3.10]
void Core::drive_transfer() {
    if (hand_over_.begin(transfer_, self_, out_, succession())) out_.cancel_payload_request();
    if (!consensus::is_due(transfer_, peers_, log_.last_index(), self_.now)) return;
    HF_SOMETIMES("raft.transfer_ordered");
    send(transfer_->target, TimeoutNow{});
}

}  // namespace holdfast::raft
