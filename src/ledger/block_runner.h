// The first half of execution: runs the transactions of a block, and gives changed values and
// receipts. It hashes no trie and writes nothing, so it can be some blocks ahead of the store. All
// that it knows of the ledger is in a RunBase: it shares nothing with the thread that seals.
#pragma once

#include "base/workers.h"
#include "chain/receipt.h"
#include "env/state_store.h"
#include "evm/code.h"
#include "ledger/ledger.h"
#include "ledger/state/live_state.h"

namespace holdfast::ledger {

/// A new object makes all earlier runs and cached values void, even if its content is the same.
struct RunRules {
    chain::Genesis genesis;
    Rules rules;
    chain::Recoveries recoveries;
    std::optional<Height> last;  ///< no later block may run
};

/// What a block needs from its parent, except for hashes.
struct RunParent {
    uint64_t run = 0;  ///< BlockRun::number
    Height height;
    WallMillis time_ms = 0;
    chain::Origin origin;
    U256 next_base_fee;
    U256 issued;
    chain::MemberSet members;
    bool operator==(const RunParent&) const = default;
};

/// The values of a block's state that are known only when it is sealed.
struct SealedValues {
    struct Root {
        Address address;
        Hash32 account_key, root;
    };
    struct Slot {
        Hash32 account_key, slot_key;
        U256 value;
    };
    Height height;
    std::vector<Root> storage_roots;
    std::optional<Slot> parent_hash;  ///< if the block ran ahead
};

/// The ledger at its newest sealed block.
struct RunBase {
    std::shared_ptr<const RunRules> rules;
    RunParent head;
    Hash32 head_hash;
    std::vector<std::shared_ptr<const SealedValues>> sealed;
    std::shared_ptr<const env::StateView> store;
};

struct BlockRun {
    BlockRun(StateSource& source, const BlockContext& block, uint64_t seed)
        : state(source, block, seed) {}
    /// Its parent was not sealed. So it lacks the parent's hash, and has old storage roots.
    [[nodiscard]] bool is_ahead() const { return state.block().number > base.next(); }

    JournaledState state;  ///< after the run, only values that it has loaded may be used
    Executed executed;     ///< without blooms and hashes; `next_rules` only those of proposals
    U256 burnt, issued;    ///< by this block
    std::shared_ptr<const RunRules> rules;
    Height base;
    RunParent parent;     ///< as it was assumed
    uint64_t number = 0;  ///< each run has its own
};

class BlockRunner {
  public:
    explicit BlockRunner(size_t cache_bytes) : cache_bytes_(cache_bytes) {}
    /// See Ledger::run. `store` has the state of the base.
    std::shared_ptr<BlockRun> run(const OrderedPayload& payload, const RunBase& base,
                                  const env::StateView& store);

  private:
    void follow(const RunBase& base, const env::StateView& store, Height next);
    [[nodiscard]] bool may_run_ahead(Height height, const RunBase& base) const;
    /// False if the block has read a hash that is not known yet.
    bool run_block(const OrderedPayload& payload, BlockRun& run);
    void run_transactions(const OrderedPayload& payload, BlockRun& run);
    void advance(const OrderedPayload& payload, BlockRun& run);

    size_t cache_bytes_;
    std::shared_ptr<const RunRules> rules_;
    std::optional<LiveState> state_;  ///< after `newest_`
    evm::CodeCache codes_;
    RunParent newest_;
    Height sealed_;      ///< `state_` has the SealedValues up to here
    Height waits_upto_;  ///< blocks up to here wait for the seal of their parents
    uint64_t runs_ = 0;
};

/// The fields that are equal in every block.
chain::Header blank_header(const chain::Genesis& genesis);
/// Sets the fields that follow from the parent's hash.
void set_parent(chain::Header& header, const Hash32& parent);
/// For a SeededHasher.
uint64_t seed_from(const Hash32& hash);

/// The part of a block's seal that depends on its transactions and receipts, and not on the state.
/// Sets the blooms of the receipts. In the header, sets the bloom and the roots of transactions and
/// receipts, and reads only the number. Appends the records that do not need the block's hash.
/// `hides_logs`: see chain::hide_logs.
void seal_contents(chain::Block& block, std::vector<chain::Receipt>& receipts, bool hides_logs,
                   env::Batch& batch, Workers& workers);

}  // namespace holdfast::ledger
