// Copies the engine, and writes its state as consensus/digest.h describes. What a role sets when it
// begins, and no other role reads, is left out in the other roles.
#include "base/check.h"
#include "consensus/raft/core.h"

namespace holdfast::raft {

// Not the default one: `out_` and `reads_` point into their own engine.
Core::Core(const Core& other)
    : consensus::Engine(other),
      config_(other.config_),
      self_(other.self_),
      log_(other.log_),
      hard_state_(other.hard_state_),
      commit_(other.commit_),
      delivered_(other.delivered_),
      tally_incoming_(other.tally_incoming_),
      tally_outgoing_(other.tally_outgoing_),
      peers_(other.peers_),
      term_start_(other.term_start_),
      beat_at_(other.beat_at_),
      notice_(other.notice_),
      round_(other.round_),
      transfer_(other.transfer_),
      last_append_(other.last_append_),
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
    out(hard_state_.term, hard_state_.vote, commit_, delivered_, log_.start(), log_.last_index(),
        log_.durable_index());
    for (Index i = log_.start().index.next(); i <= log_.last_index(); ++i) out(log_.at(i));
    if (self_.role == Role::poller || self_.role == Role::candidate)
        for (const auto* tally : {&tally_incoming_, &tally_outgoing_})
            for (const auto response : tally->responses()) out(static_cast<uint8_t>(response));
    if (self_.leads()) out(term_start_, round_, transfer_.has_value());
    for (const auto& [id, peer] : peers_) {
        out(id, peer.identity, peer.has_responded, static_cast<uint8_t>(peer.send_mode),
            peer.probing, peer.match, peer.next, peer.commit_sent, peer.round,
            consensus::is_recent(peer.last_seen, self_.now), peer.leaving.has_value());
    }
}

}  // namespace holdfast::raft
