// Copies the engine, and writes its state as consensus/digest.h describes. What a role sets when it
// begins, and no other role reads, is left out in the other roles.
#include "base/check.h"
#include "consensus/paxos/core.h"

namespace holdfast::paxos {

// Not the default one: `out_` and `reads_` point into their own engine.
Core::Core(const Core& other)
    : consensus::Engine(other),
      config_(other.config_),
      self_(other.self_),
      slots_(other.slots_),
      hard_state_(other.hard_state_),
      announced_ballot_(other.announced_ballot_),
      announced_chosen_(other.announced_chosen_),
      delivered_(other.delivered_),
      round_seen_(other.round_seen_),
      polled_(other.polled_),
      polls_(other.polls_),
      peers_(other.peers_),
      promises_(other.promises_),
      recovered_(other.recovered_),
      recovered_upto_(other.recovered_upto_),
      next_slot_(other.next_slot_),
      changed_at_(other.changed_at_),
      beat_at_(other.beat_at_),
      notice_(other.notice_),
      round_(other.round_),
      transfer_(other.transfer_),
      last_accept_(other.last_accept_),
      out_(other.out_) {
    CHECK(other.reads_.size() == 0, "an engine is not copied while reads wait");
    out_.self = &self_;
}

std::unique_ptr<Core> Core::clone() const {
    return std::unique_ptr<Core>(new Core(*this));
}

void Core::digest(consensus::Digest& digest) const {
    ByteWriter& out = digest.out;
    self_.digest(out);
    out_.digest(digest);
    out(hard_state_.ballot, delivered_, round_seen_, slots_.start(), slots_.chosen(),
        slots_.last());
    // An announcement matters only while it is ahead of what this node knows.
    out(announced_chosen_ > slots_.chosen()
            ? std::optional(std::pair(announced_ballot_, announced_chosen_))
            : std::nullopt);
    for (Slot slot = slots_.start().slot.next(); slot <= slots_.last(); ++slot) {
        const Slots::Cell* cell = slots_.find(slot);
        out(cell != nullptr);
        if (cell != nullptr) out(cell->ballot, cell->value, out_.writes_until(cell->token));
    }
    if (self_.role == Role::poller)
        for (const auto response : polls_.responses()) out(static_cast<uint8_t>(response));
    if (proposes()) out(recovered_upto_, next_slot_, changed_at_, round_, transfer_.has_value());
    auto promises = promises_;  // their order decides nothing
    std::ranges::sort(promises);
    out.list(promises, SIZE_MAX);
    out.list(recovered_, SIZE_MAX);
    for (const auto& [id, peer] : peers_) {
        out(id, peer.identity, peer.has_responded, static_cast<uint8_t>(peer.send_mode),
            peer.requested, peer.match, peer.next, peer.chosen_sent, peer.round,
            consensus::is_recent(peer.last_seen, self_.now), peer.leaving.has_value());
        out.list(peer.beyond, SIZE_MAX);
    }
}

}  // namespace holdfast::paxos
