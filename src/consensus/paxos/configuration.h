// The voters of each slot: seats, and the schedule by which one set follows another. Each slot has
// exactly one set, determined by the values chosen alpha slots before it. So two sets never have to
// agree. [PMS §3] [PMMC §2.1]
#pragma once

#include <vector>

#include "consensus/paxos/paxos.h"
#include "consensus/seats.h"
#include "consensus/wire.h"

namespace holdfast::paxos {

using consensus::counters;
using consensus::matches_seat;
using consensus::Seat;
using consensus::SenderId;
using consensus::voters_max;

struct Configuration {
    uint64_t epoch = 0;        ///< of the ledger's set that this one puts into force
    std::vector<Seat> voters;  ///< ascending

    /// Null if the node has no seat.
    [[nodiscard]] const Seat* find(NodeId id) const;
    [[nodiscard]] bool seats(NodeId id, const SenderId& identity) const;
    bool operator==(const Configuration&) const = default;

    /// The founding set: no incarnation is known yet.
    static Configuration founding(const consensus::Members& members);
};

void fields(auto& codec, Like<Configuration> auto& it) {
    codec(it.epoch);
    consensus::seats(codec, it.voters);
    codec.expect([&] { return !it.voters.empty(); });
}

/// A configuration and the first slot that it governs.
struct Term {
    Slot from;
    Configuration configuration;
    bool operator==(const Term&) const = default;
};
void fields(auto& codec, Like<Term> auto& it) {
    codec(it.from, it.configuration);
}

/// Which configuration governs which slot, as far as known: never empty, by ascending `from`.
class Schedule {
  public:
    explicit Schedule(std::vector<Term> terms) : terms_(std::move(terms)) {}

    [[nodiscard]] const Term& at(Slot slot) const;
    [[nodiscard]] const Term& newest() const { return terms_.back(); }
    void add(Term term) { terms_.push_back(std::move(term)); }
    /// Forgets the configurations of the slots before.
    void drop_before(Slot slot);
    /// The schedule when everything up to `slot` is chosen, and nothing after it: the same on all
    /// nodes.
    [[nodiscard]] std::vector<Term> as_of(Slot slot, size_t alpha) const;
    /// The configurations that govern `slot`, or a later one.
    [[nodiscard]] std::vector<const Configuration*> open_at(Slot slot) const;

  private:
    std::vector<Term> terms_;
};

inline constexpr size_t terms_max = 1024;

/// Everything up to `slot` is chosen, with this result: stored with each block, and the start of a
/// journal's slots.
struct Checkpoint {
    Slot slot;
    Height position;  ///< of the last payload at or before `slot`
    std::vector<Term> terms;
    bool operator==(const Checkpoint&) const = default;
};

void fields(auto& codec, Like<Checkpoint> auto& it) {
    codec(it.slot, it.position);
    codec.list(it.terms, terms_max);
    codec.expect([&] { return !it.terms.empty() && is_ascending(it.terms, &Term::from); });
}
/// Without a checkpoint, the slots start there with the present voters.
Checkpoint checkpoint_of(const consensus::Base& base);

}  // namespace holdfast::paxos
