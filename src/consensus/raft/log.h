// The log in memory: a start checkpoint, the entries after it, and which of them are on disk.
// [Raft §5.3] It makes no promises itself, and refuses gaps. Messages and the ledger share the
// payload bytes.
#pragma once

#include <deque>
#include <optional>

#include "consensus/raft/configuration.h"

namespace holdfast::raft {

enum class EntryKind : uint8_t { payload = 1, no_op = 2, configuration = 3 };

/// Orders logs as the election restriction requires: by term, then by index. [Raft §5.4.1]
struct EntryId {
    Term term;
    Index index;
    auto operator<=>(const EntryId&) const = default;
};

/// Proposer, epoch and term are part of the entry: execution uses them, so they must be the same on
/// all nodes.
struct Entry {
    Term term;
    EntryKind kind = EntryKind::no_op;
    Height position;  ///< block height; of the last payload before, if this is no payload
    NodeId proposer;
    uint64_t epoch = 0;
    Buffer data;
};

class Log {
  public:
    explicit Log(Checkpoint start) : start_(std::move(start)) {}

    [[nodiscard]] const Checkpoint& start() const { return start_; }
    [[nodiscard]] Index last_index() const { return start_.index + entries_.size(); }
    [[nodiscard]] EntryId last() const { return {term_of(last_index()), last_index()}; }
    [[nodiscard]] Height last_position() const { return position_at(last_index()); }
    /// Null outside [start, last].
    [[nodiscard]] std::optional<Term> term_at(Index index) const;
    /// `index` must be inside [start, last].
    [[nodiscard]] Height position_at(Index index) const;
    /// `index` must be inside (start, last].
    [[nodiscard]] const Entry& at(Index index) const;
    [[nodiscard]] Checkpoint checkpoint_at(Index index) const;
    /// The last entry at or before `index` with a term up to `term`; the start if there is none.
    [[nodiscard]] EntryId last_not_above(Index index, Term term) const;

    /// The newest configuration in the log is in force, committed or not. [Raft §6]
    [[nodiscard]] const Configuration& configuration() const;
    [[nodiscard]] Index configuration_index() const;
    /// The one that the newest replaced, as far as this log knows.
    [[nodiscard]] const Configuration& configuration_before() const;

    /// Known to be committed, from the configuration entries.
    [[nodiscard]] Index known_committed() const;

    /// `token` is that of the record that will hold the entry.
    void append(Entry entry, consensus::Token token);
    /// Removes `from` and everything after it.
    void truncate(Index from);
    /// Moves the start up to a checkpoint inside the log; later entries stay.
    void drop_through(Checkpoint start);
    /// Forgets all entries: the log now starts at `start`, which is on disk once `token` is.
    void reset(Checkpoint start, consensus::Token token);

    void on_durable(consensus::Token token);
    /// Everything up to here survives a crash.
    [[nodiscard]] Index durable_index() const { return durable_index_; }
    /// The oldest record that still holds an entry of this log.
    [[nodiscard]] std::optional<consensus::Token> oldest_token() const;
    /// Memory used by the entries up to `index`.
    [[nodiscard]] size_t bytes_through(Index index) const;

  private:
    struct Slot {
        Entry entry;
        consensus::Token token;
        uint64_t bytes_before = 0;  ///< running sum since this log was created
    };
    [[nodiscard]] Term term_of(Index index) const;
    [[nodiscard]] const Slot& slot(Index index) const;
    [[nodiscard]] const Configuration& configuration_at(Index index) const;

    Checkpoint start_;
    std::deque<Slot> entries_;
    struct IndexedChange {
        Index at;
        Change change;
    };
    std::deque<IndexedChange> changes_;  ///< those in `entries_`
    Index durable_index_;
    consensus::Token start_token_;
    uint64_t bytes_end_ = 0;
};

/// The size of an entry besides its data, in messages and in the memory limit.
inline constexpr size_t entry_overhead_bytes = 48;

}  // namespace holdfast::raft
