// Workers read the accounts of senders, so that the node's thread need not. Blocks may be executed
// before that thread uses a result, so it remembers what the last ones have changed.
#pragma once

#include <deque>
#include <span>
#include <vector>

#include "chain/account.h"
#include "ledger/ledger.h"

namespace holdfast::node {

/// A sender in the state after the block at `height`.
struct SenderRead {
    Height height;
    chain::AccountFunds funds;
};

/// One for each transaction, at the head of the store; none while a snapshot is installed. For any
/// thread.
std::vector<SenderRead> read_senders(env::StateStore& store,
                                     std::span<const ledger::TransactionPtr> transactions);

/// The accounts that the last blocks have changed.
class RecentChanges {
  public:
    /// A read is rarely more than one block old.
    static constexpr size_t blocks_max = 8;

    explicit RecentChanges(Height head) : head_(head) {}
    /// Of the block after the head, by ascending address.
    void add(std::vector<chain::AccountFunds> changed);
    /// The same account, at the head or later; null if the read is too old to know.
    [[nodiscard]] std::optional<chain::AccountFunds> update(const SenderRead& read) const;

  private:
    Height head_;
    std::deque<std::vector<chain::AccountFunds>> blocks_;  ///< the newest first
};

}  // namespace holdfast::node
