// The proposals that a member holds: the open ones, which every step looks through, and the
// delivered ones, which it only keeps for slower peers.
#pragma once

#include <deque>
#include <map>

#include "consensus/bft/pending_state.h"

namespace holdfast::bft {

class Candidates {
  public:
    using Map = std::map<Hash32, CandidateEntry>;

    /// Keeps delivered ones until they exceed `settled_bytes_max` bytes of payload, but always the
    /// last one.
    explicit Candidates(size_t settled_bytes_max) : settled_bytes_max_(settled_bytes_max) {}

    /// Null if it is not here.
    [[nodiscard]] const CandidateEntry* find(const Hash32& digest) const;
    [[nodiscard]] CandidateEntry* find(const Hash32& digest);
    /// Not delivered yet.
    [[nodiscard]] const Map& open() const { return open_; }
    [[nodiscard]] Map& open() { return open_; }
    [[nodiscard]] size_t size() const { return open_.size() + settled_.size(); }

    /// Returns the existing one if it is here already.
    CandidateEntry& add(const Candidate& candidate);
    /// Marks it as delivered, and keeps the certificate with it.
    const Certificate& mark_delivered(const Hash32& digest, const Certificate& certificate);
    /// Drops the oldest delivered ones.
    void forget_old();

  private:
    Map open_, settled_;
    std::deque<Hash32> order_;  ///< of the settled, oldest first
    size_t settled_bytes_ = 0;
    size_t settled_bytes_max_;
};

}  // namespace holdfast::bft
