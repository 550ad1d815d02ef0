// The ledger: a deterministic function from ordered payloads to blocks and state. Every node that
// executes the same payloads computes the same hashes, whatever its engine, clock or hash tables.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "base/workers.h"
#include "chain/account.h"
#include "chain/block.h"
#include "chain/genesis/genesis.h"
#include "chain/members/member_history.h"
#include "chain/members/recovery.h"
#include "chain/receipt.h"
#include "env/state_store.h"
#include "ledger/errors.h"
#include "ledger/ledger_view.h"
#include "ledger/state/rules.h"

namespace holdfast::ledger {

struct BlockRun;
class BlockRunner;
struct DevOverrides;
struct RunBase;
struct RunRules;
struct SealedValues;
class SnapshotImport;
class StateTries;

/// So many blocks can have run without being sealed.
inline constexpr size_t unsealed_blocks_max = 4;

using TransactionPtr = std::shared_ptr<const chain::RecoveredTransaction>;

/// A payload with its final position, and the recovered senders of its transactions. Transactions
/// that could not be decoded or recovered are not in `transactions`: every node leaves out the same
/// ones.
struct OrderedPayload {
    Height height;
    WallMillis time_ms = 0;
    Address fee_recipient;
    Hash32 payload_hash;  ///< SHA-256 of the payload's bytes, as ordered
    chain::Origin origin;
    Bytes checkpoint;  ///< from the engine, stored with the block, not part of any hash
    std::vector<TransactionPtr> transactions;
    std::shared_ptr<const DevOverrides>
        given;  ///< null in all ledgers with an engine: see dev_state.h
};

/// A transaction that is no longer valid. The block does not contain it.
struct SkippedTransaction {
    TransactionPtr transaction;
    Error reason;  ///< one of errc
    bool may_fit_later = false;
};

/// Blocks that were rolled back, the lowest first. In this order, the pool can take their
/// transactions again.
struct RolledBack {
    std::vector<chain::Block> blocks;
    std::vector<std::vector<chain::Receipt>> receipts;  ///< for each block
};

struct Executed {
    chain::Block block;
    std::vector<chain::Receipt> receipts;
    std::vector<SkippedTransaction> left_out;
    chain::MemberSet members;                  ///< in force in the state after this block
    bool members_changed = false;              ///< by this block
    std::vector<chain::AccountFunds> changed;  ///< new nonces or balances, by ascending address
    chain::RuleSet rules = {};                 ///< of this block
    chain::RuleSet next_rules;                 ///< for the next block
    std::shared_ptr<const chain::Genesis> next_genesis;  ///< if its parameters change
    bool is_at_turn = false;                             ///< see Ledger::is_at_turn
    RevertData revert_data = {};
};

/// Not thread-safe: one owner executes. Others read with `LedgerView` from a snapshot.
class Ledger {
  public:
    ~Ledger();
    /// Writes block 0 and the genesis state into an empty store, or next to accounts that were
    /// imported there (first_state.h). Errors: errc::already_exists, errc::no_import,
    /// chain::errc::genesis_invalid (the supply overflows, or the alloc uses the address of a
    /// native contract).
    static Status create(env::StateStore& store, const chain::Genesis& genesis);
    /// Finishes an import that a crash interrupted. Rolls back blocks that an older program
    /// executed by outdated rules. `newest`: the newest rules that this program knows. Errors:
    /// errc::no_ledger, errc::wrong_genesis, errc::unknown_rules.
    static Result<std::unique_ptr<Ledger>> open(env::StateStore& store,
                                                const chain::Genesis& genesis,
                                                chain::RuleSet newest = chain::newest_rules,
                                                size_t cache_bytes = 384 << 20);

    /// Executes the payload at head + 1 and writes all results in one atomic batch. Invalid
    /// transactions are left out and returned. This program must know the rules of the block:
    /// Executed::next_rules announces them before.
    Executed execute(const OrderedPayload& payload, Workers& workers = no_workers());

    /// The same in two steps, so that a block runs while its parents are sealed. `run` needs the
    /// newest `base` that the caller has, which holds a snapshot of the store.
    [[nodiscard]] std::shared_ptr<const RunBase> base() const;
    /// Runs the payload after the base, or after the last run. Another thread may call it, beside
    /// all functions except `execute`. Null: use `execute` when the parent is sealed.
    std::shared_ptr<BlockRun> run(const OrderedPayload& payload, const RunBase& base);
    /// Null, with nothing changed, if the head or the rules are not what the run assumed.
    std::optional<Executed> seal(const OrderedPayload& payload, BlockRun& run, Workers& workers);

    /// Rolls back all blocks above `above`, the newest first, each in one atomic batch. After a
    /// crash, the head can be a block in between. The store is then as it was at `above`, except
    /// for data deleted since, and for certificates of blocks that stay. Cancels a pending import.
    /// No other thread may store certificates meanwhile. Errors, with nothing changed:
    /// errc::already_final, errc::out_of_reach.
    Result<RolledBack> roll_back(Height above);

    [[nodiscard]] Height head() const { return head_.header.number; }
    [[nodiscard]] const chain::Block& head_block() const { return head_; }
    [[nodiscard]] const chain::MemberSet& members() const { return members_; }
    [[nodiscard]] chain::RuleSet next_rules() const { return rules_.set; }  ///< for the next block
    [[nodiscard]] const chain::Genesis& genesis() const { return genesis_; }  ///< for it, too

    /// Stores the recoveries after a lost quorum, from a peer or a file. `all` must be the complete
    /// list. Removes later blocks that no quorum has certified. The caller must remove all that
    /// names the old instance, above all the engine's journal. Errors: errc::histories_conflict,
    /// chain::errc::continuation_*, errc::out_of_reach.
    Status adopt(const chain::Recoveries& all);
    /// The last block of the old members, while the recovery after it is not in force yet;
    /// otherwise null. Until then, the node only follows, without a vote.
    [[nodiscard]] std::optional<Height> awaited() const;
    /// A recovery starts at the head: open the ledger again before the next block.
    [[nodiscard]] bool is_at_turn() const { return awaited() == head(); }
    /// Part of all signatures about the next block.
    [[nodiscard]] const Hash32& instance() const { return rules_.genesis; }
    /// Whether to keep all states, from the oldest undo records on [state/past.h].
    void keep_past(bool on);
    /// How long to keep old values if it does not keep all states; 0: not [state/recent_past.h].
    void keep_recent_past(uint64_t seconds, uint64_t bytes_max);

    /// Deletes blocks and receipts below `keep_from`. If the engine rolls blocks back, only final
    /// ones are deleted. Headers and certificates stay.
    void prune(Height keep_from);

    /// Takes a new state from a peer's snapshot. Pieces are staged next to the old state. It stays
    /// in force until `finish_import` has checked that they hash to the header's state root, and
    /// that the header is attested by the members that follow from the newest certified block here.
    /// After a crash from then on, `open` finishes the switch.
    void begin_import();
    /// Changes of members above `import_history_at`, the oldest first. Errors: those of
    /// chain::MemberHistory. Changes before the bad one are kept.
    Status import_history(const std::vector<chain::MemberChange>& changes);
    [[nodiscard]] Height import_history_at() const;
    [[nodiscard]] const chain::MemberSet& import_members() const;  ///< after those changes
    /// Whether the members known so far attested the block. Errors: those of chain::MemberHistory.
    [[nodiscard]] Status check_attested(const chain::CertifiedHeader& block) const;
    /// Errors: errc::bad_snapshot, for a malformed piece or one out of order.
    Status import_chunk(ByteView chunk);
    /// `members` are in force after the block. Errors: bad_snapshot, and those of `check_attested`.
    Status finish_import(const chain::CertifiedHeader& block, const chain::MemberSet& members,
                         ByteView checkpoint);

  private:
    Ledger(env::StateStore& store, const chain::Genesis& genesis, const Hash32& genesis_hash,
           chain::RuleSet newest, size_t cache_bytes);
    Status load_head();
    Status apply_recoveries();
    bool take_terms();
    void publish_rules();
    [[nodiscard]] RunBase base_without_store() const;
    [[nodiscard]] Status check_reach(Height above) const;
    Status roll_back_old_rules();
    [[nodiscard]] bool keeps_spans() const {
        return !keeps_past_ && recent_seconds_ > 0 && recent_bytes_max_ > 0;
    }
    void erase_old_undo(const chain::Header& newest, env::Batch& batch);
    void move_to_span(const chain::Header& newest, Height upto, env::Batch& batch);
    void join_parent(BlockRun& run) const;
    void write_block(const OrderedPayload& payload, BlockRun& run, Workers& workers);
    void move_head(const OrderedPayload& payload, BlockRun& run);

    env::StateStore& store_;
    chain::Genesis genesis_;
    std::optional<Height> terms_change_at_;  ///< after the next block, if it is decided
    size_t cache_bytes_;                     ///< for the newest state
    chain::RuleSet newest_;                  ///< known to this program
    Rules rules_;                            ///< for the next block
    chain::Block head_;
    chain::Origin head_origin_;
    WallMillis head_time_ms_ = 0;
    chain::MemberSet members_;
    U256 burnt_, issued_;
    Height undo_from_;  ///< there are no undo records below
    bool keeps_past_ = false;
    uint64_t recent_seconds_ = 0, recent_bytes_max_ = 0;
    chain::Recoveries recoveries_;
    size_t recoveries_reached_ = 0;
    std::shared_ptr<const RunRules> run_rules_;
    uint64_t head_run_ = 0;                                    ///< BlockRun::number
    std::vector<std::shared_ptr<const SealedValues>> sealed_;  ///< of the newest blocks, in order
    std::unique_ptr<BlockRunner> runner_;
    std::unique_ptr<StateTries> tries_;
    std::unique_ptr<SnapshotImport> import_;
};

}  // namespace holdfast::ledger
