// The next voters, for engines whose leader changes the seats, one step at a time, towards the set
// that the ledger decided on. New voters catch up first, a founder's seat gets its incarnation, and
// a new journal gets a new seat. [RaftDiss §4.2.1] [PMMC §2.1]
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <string>

#include <fmt/format.h>

#include "consensus/crash_faults/this_node.h"
#include "consensus/quorum.h"

namespace holdfast::consensus {

struct NextVoters {
    uint64_t epoch = 0;
    std::vector<Seat> voters;
    bool has_replaced_journal = false;  ///< a new journal takes the seat of a lost one
};

/// The peer in this seat; null unless it has sent a message to this leader, as that very voter.
template <class Peer>
const Peer* peer_in(const Seat& seat, const std::map<NodeId, Peer>& peers) {
    const auto peer = peers.find(seat.id);
    const bool sits = peer != peers.end() && peer->second.has_responded &&
                      matches_seat(seat, peer->second.identity);
    return sits ? &peer->second : nullptr;
}

/// A transfer of leadership. The leader proposes nothing new until its target has everything.
struct Transfer {
    NodeId target;
    Instant until;
    bool ordered = false;          ///< the target was told to campaign
    bool has_free_choice = false;  ///< another target would do as well (hand_over.h)
};

/// What a leader knows. It uses `has_responded`, `last_seen`, `identity`, `match` and `leaving` of
/// a `Peer`.
template <class Peer>
struct Reconfiguration {
    const ThisNode& self;
    const std::map<NodeId, Peer>& peers;
    uint64_t epoch = 0;                        ///< of the present voters
    const std::vector<Seat>& voters;           ///< the present ones
    std::function<bool(const Peer&)> has_all;  ///< whether it has what a new voter needs

    /// Null unless the peer has sent a message to this leader.
    [[nodiscard]] const Peer* responding_peer(NodeId id) const {
        const auto peer = peers.find(id);
        return peer != peers.end() && peer->second.has_responded ? &peer->second : nullptr;
    }

    [[nodiscard]] bool is_ready(NodeId id) const {
        if (id == self.id || find_seat(voters, id) != nullptr) return true;
        const Peer* peer = responding_peer(id);
        return peer != nullptr && has_all(*peer) &&
               (peer->identity.incarnation != 0 || !peer->identity.rejoined);
    }

    [[nodiscard]] NextVoters next() const {
        NextVoters next{.epoch = epoch, .voters = {}};
        std::vector<NodeId> ids;
        const auto ready = [this](const Voter& voter) { return is_ready(voter.id); };
        if (self.desired.epoch > epoch && std::ranges::all_of(self.desired.voters, ready)) {
            next.epoch = self.desired.epoch;
            for (const Voter& voter : self.desired.voters) ids.push_back(voter.id);
        } else {
            for (const Seat& seat : voters) ids.push_back(seat.id);
        }
        for (const NodeId id : ids) next.voters.push_back(seat_of(id, next.has_replaced_journal));
        // The incarnations of founders are recorded together, not one by one, so wait a little for
        // those not heard yet.
        const bool is_early = self.now < self.leader_since + self.election_timeout;
        const auto unnamed = [this](const Seat& seat) {
            return seat.id != self.id && responding_peer(seat.id) == nullptr;
        };
        if (is_early && next.epoch == epoch && std::ranges::any_of(next.voters, unnamed))
            next.voters = voters;
        return next;
    }

    /// The most up-to-date of the present voters that stay; 0 if no such journal is known to be
    /// alive.
    [[nodiscard]] NodeId heir(const std::vector<Seat>& among) const {
        NodeId best;
        decltype(Peer::match) best_match;
        for (const Seat& seat : voters) {
            const Peer* peer = peer_in(seat, peers);
            if (peer == nullptr || find_seat(among, seat.id) == nullptr) continue;
            if (peer->match <= best_match) continue;
            best = seat.id;
            best_match = peer->match;
        }
        return best;
    }

    /// Begins a transfer that the operator orders: to the target, or else to the heir. False if
    /// that one could not lead, not even once it has caught up.
    [[nodiscard]] bool begin_transfer(std::optional<Transfer>& transfer, const Admin& admin) const {
        if (admin.action != AdminAction::transfer_leadership) return false;
        const NodeId target = admin.target == NodeId{} ? heir(voters) : admin.target;
        const Seat* seat = find_seat(voters, target);
        if (seat == nullptr || peer_in(*seat, peers) == nullptr) return false;
        transfer = Transfer{.target = target, .until = self.now + self.election_timeout};
        return true;
    }

    /// A leader that is to leave, but does not hear enough of the next voters, would lead without
    /// end, and no node sends it transactions any more. One of the next voters may hear more.
    [[nodiscard]] bool begin_leaving(std::optional<Transfer>& transfer,
                                     const std::vector<Seat>& next) const {
        const NodeId target = heir(next);
        return find_seat(next, self.id) == nullptr && target != NodeId{} &&
               begin_transfer(transfer, {.target = target});
    }

    /// A change whose own majority could not continue would block everything, so it does not start.
    [[nodiscard]] bool has_live_majority(const std::vector<Seat>& seats) const {
        const auto alive = std::ranges::count_if(seats, [this](const Seat& seat) {
            const Peer* peer = peer_in(seat, peers);
            return self.sits_in(seat) ||
                   (peer != nullptr && self.now < peer->last_seen + self.election_timeout);
        });
        return static_cast<size_t>(alive) >= majority(seats.size());
    }

    /// What a change waits for; empty if for nothing.
    [[nodiscard]] std::string note() const {
        for (const Seat& seat : voters)
            if (const Peer* peer = responding_peer(seat.id);
                peer != nullptr && !matches_seat(seat, peer->identity))
                return fmt::format(
                    "node {} came back without its journal: it learns before it votes", seat.id);
        if (self.desired.epoch <= epoch) return {};
        for (const Voter& voter : self.desired.voters)
            if (!is_ready(voter.id))
                return fmt::format("epoch {} waits for node {} to catch up", self.desired.epoch,
                                   voter.id);
        return {};
    }

  private:
    Seat seat_of(NodeId id, bool& has_replaced_journal) const {
        const Seat* now = find_seat(voters, id);
        const Peer* peer = responding_peer(id);
        if (id != self.id && peer == nullptr) return now != nullptr ? *now : Seat{.id = id};
        const SenderId& its_identity = id == self.id ? self.identity : peer->identity;
        const Seat next = next_seat(id, now, its_identity, id == self.id || has_all(*peer));
        has_replaced_journal =
            has_replaced_journal ||
            (now != nullptr && !matches_seat(*now, its_identity) && next != *now);
        return next;
    }
};

/// True once: when the target has everything up to `end`, and must be told to campaign. The
/// transfer ends when its time is over, or the target is no peer any more.
template <class Peer, class Place>
bool is_due(std::optional<Transfer>& transfer, const std::map<NodeId, Peer>& peers, Place end,
            Instant now) {
    if (!transfer) return false;
    const auto peer = peers.find(transfer->target);
    if (now >= transfer->until || peer == peers.end()) {
        transfer.reset();
        return false;
    }
    if (transfer->ordered || peer->second.match < end) return false;
    transfer->ordered = true;
    return true;
}

/// Keeps all voters that count now, and the future ones: those catch up before they vote, so that
/// they never hold anything up. [RaftDiss §4.2.1] Removed voters hear of it for a while, or they
/// would campaign against a set that they do not know.
template <class Peer>
void refresh_peers(std::map<NodeId, Peer>& peers, const ThisNode& self, uint64_t epoch,
                   std::vector<NodeId> counted, Peer fresh) {
    fresh.last_seen = self.now;
    constexpr int leaving_timeouts = 4;
    if (self.desired.epoch > epoch)
        for (const Voter& voter : self.desired.voters) counted.push_back(voter.id);
    std::ranges::sort(counted);
    for (const NodeId id : counted) {
        if (id == self.id) continue;
        peers.try_emplace(id, fresh).first->second.leaving.reset();
    }
    for (auto& [id, peer] : peers)
        if (!std::ranges::binary_search(counted, id) && !peer.leaving)
            peer.leaving = self.now + leaving_timeouts * self.election_timeout;
}

}  // namespace holdfast::consensus
