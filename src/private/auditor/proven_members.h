// The members of the shared ledger at each block. chain::MemberHistory checks every step. This
// class keeps the earlier sets, so that an old block can be checked at any time.
#pragma once

#include <memory>

#include "chain/proofs/block_run.h"

namespace holdfast::auditor {

class ProvenMembers {
  public:
    explicit ProvenMembers(chain::Genesis genesis);

    [[nodiscard]] const chain::Genesis& genesis() const { return *genesis_; }
    [[nodiscard]] const chain::Recoveries& recoveries() const { return recoveries_; }
    /// The name of the newest recovery, or the genesis hash.
    [[nodiscard]] const Hash32& instance() const { return instance_; }
    /// The block of the newest change; 0: there was none.
    [[nodiscard]] Height changed_at() const { return sets_.back().first; }

    /// Errors: errc::unproven.
    Status follow(const chain::MemberChange& change);
    /// Takes a longer list of recoveries, and forgets the changes that the new ones discard. The
    /// new ones are proven only once `check` accepts a block after them, so call it on a copy.
    /// Errors: errc::other_history.
    Status assume(chain::Recoveries all);
    /// Checks that the block is final: certified by the members before it, or buried under enough
    /// work. All changes before that block must have been followed. Errors: errc::unproven.
    [[nodiscard]] Status check(const chain::FinalHeader& proof) const;

    [[nodiscard]] Bytes record() const;
    /// Ignores a record that is malformed, or of another ledger.
    void restore(ByteView record);

  private:
    using Sets = std::vector<std::pair<Height, chain::MemberSet>>;

    /// The history that judges the block at `height`. It has the members of the last change below
    /// that block, since a change takes effect only after its own block.
    [[nodiscard]] chain::MemberHistory history_before(Height height) const;
    void set_recoveries(chain::Recoveries all);

    std::shared_ptr<const chain::Genesis> genesis_;
    Hash32 genesis_hash_, instance_;
    chain::Recoveries recoveries_;
    /// Each set of members with the block that brought it, in ascending order. The first is that of
    /// genesis, so the list is never empty. The members that a recovery brings are not listed here:
    /// `history_before` takes them from `recoveries_`.
    Sets sets_;
};

}  // namespace holdfast::auditor
