// What an acceptor remembers of each slot, and up to where the values are known to be chosen. It
// makes no promises itself. Messages and the ledger share the payload bytes. [PMMC §2.2]
#pragma once

#include <deque>
#include <optional>

#include "consensus/paxos/configuration.h"

namespace holdfast::paxos {

/// Rounds grow. Proposer and incarnation make each ballot unique permanently: not even a machine
/// that lost its disk uses an earlier ballot again. [PMS §2.2]
struct Ballot {
    uint64_t round = 0;
    NodeId proposer;
    uint64_t incarnation = 0;
    auto operator<=>(const Ballot&) const = default;
};

enum class Kind : uint8_t { payload = 1, filler = 2, configuration = 3 };

/// The first proposer, its epoch and its round are part of the value: execution uses them, so a
/// later proposer does not change them.
struct Value {
    Kind kind = Kind::filler;
    consensus::Origin origin;
    Buffer data;
};

using consensus::Token;

class Slots {
  public:
    Slots(Checkpoint start, size_t alpha);

    /// Everything up to here is chosen, in the ledger, and perhaps no longer remembered.
    [[nodiscard]] const Checkpoint& start() const { return start_; }
    /// Everything up to here is known to be chosen.
    [[nodiscard]] Slot chosen() const { return chosen_; }
    [[nodiscard]] Height chosen_position() const { return position_at(chosen_); }
    /// The highest slot in which anything is accepted; or `chosen`, if that is higher.
    [[nodiscard]] Slot last() const { return std::max(start_.slot + cells_.size(), chosen_); }
    [[nodiscard]] const Schedule& schedule() const { return schedule_; }
    [[nodiscard]] const Configuration& configuration_at(Slot slot) const {
        return schedule_.at(slot).configuration;
    }

    struct Cell {
        Ballot ballot;
        Value value;
        Token token;         ///< of the record that holds it
        Height position;     ///< once chosen
        uint64_t bytes = 0;  ///< once chosen: running sum, including this one
    };
    /// Null if nothing is accepted, or if it is forgotten.
    [[nodiscard]] const Cell* find(Slot slot) const;
    /// `slot` must be inside [start, chosen].
    [[nodiscard]] Height position_at(Slot slot) const;
    [[nodiscard]] Checkpoint checkpoint_at(Slot slot) const;

    /// Replaces what was accepted before; `slot` must be above `chosen`.
    void accept(Slot slot, const Ballot& ballot, Value value, Token token);
    /// Another record than expected holds the slot's value.
    void move_to(Token token, Slot slot);
    /// The value accepted in the slot after `chosen` is chosen.
    void choose();
    /// The ledger stands at a chosen slot at or above `chosen`: earlier slots are forgotten.
    void restart_at(Checkpoint checkpoint);
    /// Forgets what is at or before a chosen slot.
    void drop_through(Slot slot);

    /// The oldest record that still holds an accepted value.
    [[nodiscard]] std::optional<Token> oldest_token() const;
    /// Memory used by the chosen values up to `slot`.
    [[nodiscard]] size_t bytes_through(Slot slot) const;

  private:
    size_t alpha_;
    Checkpoint start_;
    Slot chosen_;
    Schedule schedule_;
    std::deque<std::optional<Cell>> cells_;  ///< from the slot after the start
    uint64_t bytes_start_ = 0;
};

/// No leader needs a slot that is so far ahead of what is chosen.
inline constexpr size_t slots_ahead_max = 16'384;

/// The size of a value besides its data, in messages and in the memory limit.
inline constexpr size_t value_overhead_bytes = 72;

}  // namespace holdfast::paxos
