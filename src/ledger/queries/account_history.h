// Reads for lists and searches: the history of an account, and cheap looks into blocks.
#pragma once

#include <vector>

#include "chain/receipt.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

// Which accounts a transaction concerns, and which blocks have such transactions. Only blocks and
// receipts are read, so payments that a contract makes without a log are not found.

/// A log that reports a transfer of tokens. Any contract can emit one. [EIP-20, EIP-721]
struct TokenTransfer {
    Address token, from, to;
    U256 amount;  ///< or the number of the item
    bool is_item = false;
};
std::optional<TokenTransfer> token_transfer(const chain::Log& log);

/// Adds the sender, the receiver or the new contract, each contract with a log, and both sides of
/// each transfer of tokens. An account may be added more than once.
void add_accounts(const chain::RecoveredTransaction& transaction, const chain::Receipt& receipt,
                  std::vector<Address>& accounts);
bool concerns(const chain::RecoveredTransaction& transaction, const chain::Receipt& receipt,
              const Address& account);

/// Thread-safe.
class AccountIndex {
  public:
    using Prefix = std::array<uint8_t, 3>;
    virtual ~AccountIndex() = default;

    /// In the range, only `blocks` can concern the account.
    struct Found {
        Height from, upto;
        std::vector<Height> blocks;  ///< ascending
    };
    /// For a range around `height`. Null: this block is not indexed.
    [[nodiscard]] virtual std::optional<Found> blocks_of(const Address& account,
                                                         Height height) const = 0;
    /// A block for each account that starts like this, the newest first.
    [[nodiscard]] virtual std::vector<Height> blocks_with(const Prefix& prefix,
                                                          size_t count_max) const = 0;
};

/// Skips the blocks that do not concern an account, as far as an index knows.
class AccountBlocks {
  public:
    /// Null `index`: no block is skipped.
    AccountBlocks(const AccountIndex* index, const Address& account)
        : index_(index), account_(account) {}

    /// 0 if there is none: genesis has no transactions.
    Height at_or_below(Height height);
    /// May be above the head.
    Height at_or_above(Height height);

  private:
    bool is_indexed(Height height);

    const AccountIndex* index_;
    Address account_;
    std::optional<AccountIndex::Found> found_;
};

// Cheap reads for lists and searches, which need not decode whole blocks.

/// Null: the block is not here.
std::optional<size_t> transaction_count(const LedgerView& reader, Height height);

/// Hashes of blocks and transactions whose lower-case hex starts with `digits`, ascending.
std::vector<Hash32> hashes_starting_with(const LedgerView& reader, std::string_view digits,
                                         size_t count_max);

}  // namespace holdfast::ledger
