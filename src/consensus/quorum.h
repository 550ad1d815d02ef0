// The voters of an engine, and the quorums that they can form.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/number.h"
#include "crypto/ed25519.h"

namespace holdfast::consensus {

struct Voter {
    NodeId id;
    uint64_t weight = 1;
    crypto::NodePublicKey voting_key;
    bool operator==(const Voter&) const = default;
};

/// The voters, as an engine sees them: identities, weights and voting keys; nothing of the ledger.
struct Members {
    uint64_t epoch = 0;         ///< counts changes of the set; never goes back
    std::vector<Voter> voters;  ///< by ascending id, each id once
    bool operator==(const Members&) const = default;
};

// Quorum arithmetic for all engines: how many votes are enough, and which value enough voters have
// reached. Pure functions of numbers: the caller decides which votes count. No floating point.

/// Large enough for sums of 64-bit weights, and for three times such sums.
__extension__ using Weight = unsigned __int128;

/// More than half: two majorities of one set share a voter.
constexpr size_t majority(size_t voters) {
    return voters / 2 + 1;
}

Weight total_weight(const Members& members);

/// Strictly more than two thirds of the whole. Rounding two thirds up would be too little if the
/// whole divides by three. Two such parts share more than a third, so they share an honest voter.
constexpr bool more_than_two_thirds(Weight part, Weight whole) {
    return part * 3 > whole * 2;
}
/// There are several voters, and no such part can do without any of them.
bool is_unanimous(const Members& members);
/// At least one voter among them is honest: dishonest voters weigh less than a third.
constexpr bool includes_honest_voter(Weight part, Weight whole) {
    return part > 0 && part * 3 >= whole;
}

/// The highest value that a majority has reached, given the value of each voter. An empty side does
/// not limit the result: it is the missing half of a configuration that is not joint.
template <class T>
T reached_by_majority(std::vector<T> values, T if_empty) {
    if (values.empty()) return if_empty;
    const auto nth = values.begin() + static_cast<std::ptrdiff_t>(majority(values.size()) - 1);
    std::nth_element(values.begin(), nth, values.end(), std::greater<>());
    return *nth;
}

/// Joint agreement needs a majority of each side, not of their union. [Raft §6]
template <class T>
T reached_by_both(std::vector<T> incoming, std::vector<T> outgoing, T if_empty) {
    return std::min(reached_by_majority(std::move(incoming), if_empty),
                    reached_by_majority(std::move(outgoing), if_empty));
}

enum class Outcome : uint8_t { pending, won, lost };

/// A vote with equal weights. Only the first answer of each seat counts.
class VoteTally {
  public:
    explicit VoteTally(size_t seats = 0) : responses_(seats, Response::none) {}

    void record(size_t seat, bool granted);
    [[nodiscard]] Outcome outcome() const;

    enum class Response : uint8_t { none, granted, refused };
    [[nodiscard]] const std::vector<Response>& responses() const { return responses_; }

  private:
    std::vector<Response> responses_;
};

/// Both sides must win; one lost side loses. An election without voters is never won.
Outcome joint_outcome(Outcome incoming, Outcome outgoing);

}  // namespace holdfast::consensus
