// The contract on the simulated shared ledger that takes the posts of private ones, and everything
// that was ever posted.
#pragma once

#include <vector>

#include "private/group/host.h"
#include "sim/run/run.h"

namespace holdfast::sim {

/// Private ledgers may share one.
Address inbox_address(uint64_t number);
/// As `holdfast private new` creates it: emits a log for each call.
Bytes inbox_code();

/// What any node of the shared ledger has of its final blocks.
class InboxHistory {
  public:
    struct Entry {
        group::Post post;
        Address inbox;
    };

    /// Without `shared`, it has only what `read` is given.
    explicit InboxHistory(const Run* shared = nullptr) : shared_(shared) {}

    /// Reads new blocks.
    void advance();
    void read(const ledger::LedgerView& reader);
    /// The shared ledger has discarded all later blocks. Returns their posts.
    std::vector<Entry> forget_after(Height height);
    /// All posts up to the newest block that was read, in order.
    [[nodiscard]] const std::vector<Entry>& all() const { return all_; }
    /// Null: no node has it yet.
    [[nodiscard]] std::optional<group::SharedBlock> block(uint64_t number) const;

  private:
    void take(const ledger::LedgerView& reader, const chain::Block& block);

    const Run* shared_;
    std::vector<group::SharedBlock> blocks_;  ///< by number
    std::vector<Entry> all_;
};

}  // namespace holdfast::sim
