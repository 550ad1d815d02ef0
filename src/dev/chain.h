// The ledger of a network of one: blocks on request, at any time and on any state, and back to an
// earlier snapshot. Not thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "dev/locked_store.h"
#include "env/clock.h"
#include "ledger/dev_state.h"
#include "ledger/ledger.h"
#include "mempool/mempool.h"

namespace holdfast::dev {

namespace errc {
inline constexpr Errc time_passed{"dev.time_passed"};      ///< blocks follow each other in time
inline constexpr Errc time_too_late{"dev.time_too_late"};  ///< see timestamp_max
inline constexpr Errc nonce_lower{"dev.nonce_lower"};  ///< would make old transactions valid again
inline constexpr Errc balance_too_large{"dev.balance_too_large"};  ///< see balance_bits_max
}  // namespace errc

/// Of the balance that one account can be given: so the sum of all balances fits 256 bits.
inline constexpr unsigned balance_bits_max = 224;

/// The latest time that can be set. In milliseconds it fits 63 bits, and clients in JavaScript read
/// it exactly. Later blocks can still follow, a second apart.
inline constexpr uint64_t timestamp_max = (uint64_t{1} << 53) - 1;

enum class Nonce : uint8_t { rises, any };

/// The properties of new blocks. A snapshot restores them.
struct Settings {
    int64_t ahead_s = 0;  ///< the chain's time, compared with the clock
    std::optional<uint64_t> next_timestamp;
    std::optional<uint64_t> interval_s;  ///< from block to block, whatever the clock says
    Address coinbase;
    uint64_t gas_limit = 0;
    // Of the next block only:
    std::optional<U256> next_base_fee;
    std::optional<Hash32> next_prev_randao;
    std::map<Address, ledger::AccountOverride> given;
};

class Chain {
  public:
    struct Events {
        std::function<void(std::shared_ptr<const ledger::Executed>)> on_block;
        std::function<void(std::shared_ptr<const ledger::RolledBack>)> on_rolled_back;
    };
    /// Opens the ledger, and creates it if the store is empty. All arguments must outlive it.
    /// Errors: as of ledger::Ledger.
    static Result<std::unique_ptr<Chain>> open(env::StateStore& store,
                                               const chain::Genesis& genesis,
                                               const env::Clock& clock, Events events);

    [[nodiscard]] const chain::Genesis& genesis() const { return genesis_; }
    [[nodiscard]] const chain::Block& head() const { return ledger_->head_block(); }
    [[nodiscard]] mempool::Mempool& pool() { return *pool_; }
    /// Includes the state that the next block is given.
    [[nodiscard]] ledger::LedgerView reader() const;

    /// The properties of the next block, if it is made now.
    [[nodiscard]] ledger::BlockOverride next_block() const;
    [[nodiscard]] const Settings& settings() const { return settings_; }
    void set_coinbase(const Address& address) { settings_.coinbase = address; }
    void set_gas_limit(uint64_t gas);
    void set_next_base_fee(const U256& fee) { settings_.next_base_fee = fee; }
    void set_next_prev_randao(const Hash32& value) { settings_.next_prev_randao = value; }
    /// Errors: errc::time_too_late, if the next block would be. Blocks beyond timestamp_max are a
    /// second apart.
    Status set_interval(uint64_t seconds);
    void remove_interval() { settings_.interval_s.reset(); }
    /// Errors: errc::time_passed, errc::time_too_late.
    Status set_next_timestamp(uint64_t timestamp);
    /// Returns how far the chain's time is then ahead of the clock. Errors: errc::time_too_late.
    Result<int64_t> increase_time(uint64_t seconds);
    /// Continues from this time. Returns how far it was moved. Errors: errc::time_passed,
    /// errc::time_too_late.
    Result<int64_t> set_time(uint64_t timestamp);
    /// Sets parts of an account's state, with effect at once. A lower nonce makes old transactions
    /// valid again, as with anvil. Errors: errc::nonce_lower, errc::balance_too_large.
    Status give(const ledger::AccountOverride& account, Nonce nonce = Nonce::rises);

    /// The same for a new account, also after `reset`: what a ledger should have begun with.
    Status give_from_start(const ledger::AccountOverride& account);

    Status add(ledger::TransactionPtr transaction, mempool::Admit admit = mempool::Admit::any);
    /// Makes a block of the pool's ready transactions. Null, and nothing changed: state could not
    /// be fetched [fork/failure.h].
    std::shared_ptr<const ledger::Executed> mine();
    /// How many blocks, and how far apart in time; zero: as the clock says.
    struct BlockSeries {
        uint64_t count = 1;
        uint64_t interval_s = 0;
        bool begins_later = false;  ///< the interval also passes before the first
    };
    /// In memory, most of many empty blocks take no space: see locked_store.h. Listeners hear of
    /// the blocks with transactions and of the last: thousands of empty blocks would only fill
    /// their queues. Errors: errc::time_too_late, before the first.
    Status mine_many(const BlockSeries& several);
    /// The block that `mine` would make now, and the state after it.
    struct Preview {
        std::shared_ptr<const ledger::Executed> executed;
        std::shared_ptr<const env::StateView> view;
    };
    Preview preview();

    uint64_t take_snapshot();
    /// Restores everything, and removes this snapshot and all later ones. False: there is none.
    bool restore_snapshot(uint64_t snapshot);
    /// Back to the first block.
    void reset();
    /// Replaces the ledger by one that `create` writes into the store.
    void restart(const std::function<void()>& create);
    /// Removes the newest blocks, and the snapshots of them. What is set for the next block stays.
    /// False: there are not as many.
    bool remove_blocks(uint64_t count);

  private:
    struct Snapshot {
        Height height;
        Settings settings;
        int64_t taken_s = 0;
        std::vector<ledger::TransactionPtr> pooled;
    };

    Chain(env::StateStore& store, const chain::Genesis& genesis, const env::Clock& clock,
          Events events);
    [[nodiscard]] int64_t now_s() const;
    /// The clock's time, as far ahead as it was moved.
    [[nodiscard]] uint64_t moved_now_s() const;
    [[nodiscard]] uint64_t next_timestamp() const;
    [[nodiscard]] U256 next_base_fee() const;
    /// For the blocks after the one at `height`.
    [[nodiscard]] Settings first_settings(Height height) const;
    [[nodiscard]] Height first_height() const;
    [[nodiscard]] Status check_time(uint64_t timestamp) const;
    [[nodiscard]] Status check_times(const BlockSeries& several) const;
    /// With a ledger that was opened or replaced.
    void begin();
    /// Reads the store again, after it was changed without the ledger.
    void reopen();
    uint64_t skip_empty(uint64_t count, uint64_t seconds);
    void take_back(Height height, ledger::RolledBack& taken);
    /// Null, like `mine`.
    std::shared_ptr<const ledger::Executed> execute_next();
    std::shared_ptr<const ledger::Executed> add_block();
    void make_pool(const std::vector<ledger::TransactionPtr>& pooled);
    void go_back(Height height, Settings settings,
                 const std::vector<ledger::TransactionPtr>& pooled);

    env::StateStore& store_;
    LockedStore* in_memory_;  ///< the same, or null
    const chain::Genesis& genesis_;
    const env::Clock& clock_;
    Events events_;
    std::unique_ptr<ledger::Ledger> ledger_;
    std::unique_ptr<mempool::Mempool> pool_;
    std::map<Address, ledger::AccountOverride> given_from_start_;
    Settings settings_;
    std::map<uint64_t, Snapshot> snapshots_;
    uint64_t next_snapshot_ = 1;
};

}  // namespace holdfast::dev
