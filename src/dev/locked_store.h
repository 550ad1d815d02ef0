// The state store in memory, made safe for several threads. It can also have empty blocks that take
// no space.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "base/mutex.h"
#include "chain/block.h"
#include "env/memory_store.h"
#include "env/state_store.h"

namespace holdfast::dev {

/// Empty blocks that are computed when they are read. A test that skips a year of blocks needs
/// their numbers, their times and their hashes, but not a million records.
/// A row of such blocks. Each header has its own hash and names its parent, but the state does not
/// change, not even by the hashes of past blocks that real blocks keep there.
class EmptyBlocks {
  public:
    /// `count` blocks after `last`, `seconds` apart. `last` is empty too, and its base fee has 64
    /// bits at most.
    EmptyBlocks(const chain::Block& last, uint64_t count, uint64_t seconds,
                const chain::FeeRules& fees);

    [[nodiscard]] Height first() const { return before_.header.number.next(); }
    [[nodiscard]] Height newest() const { return before_.header.number + hashes_.size(); }
    /// Also for the block before the first.
    [[nodiscard]] const Hash32& hash(Height height) const;
    [[nodiscard]] chain::Header header(Height height) const;
    [[nodiscard]] std::optional<Height> find(const Hash32& hash) const;
    /// Removes those above.
    void cut(Height newest);

    /// What a store would have under the key of a block, or of its hash.
    [[nodiscard]] std::optional<Bytes> record(env::Column column, ByteView key) const;

  private:
    struct HashIndexEntry {
        uint64_t start;  ///< of the hash
        uint32_t index;
        auto operator<=>(const HashIndexEntry&) const = default;
    };
    [[nodiscard]] chain::Header make(size_t index, const Hash32& parent, uint64_t base_fee) const;

    chain::Block before_;
    chain::Extra extra_;
    uint64_t seconds_;
    std::vector<Hash32> hashes_;
    std::vector<uint64_t> base_fees_;
    std::vector<HashIndexEntry> places_;  ///< ascending
};

class LockedStore final : public env::StateStore {
  public:
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override;
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView key, ByteView value)>& visit) const override;
    void write(env::Batch batch) override;
    void flush() override {}
    void erase_range(env::Column column, ByteView from, ByteView to) override;
    /// May outlive the store.
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override;

    /// Their records are found by `get`, but not by `scan`. Each row is above the one before.
    void add(std::shared_ptr<const EmptyBlocks> row);
    /// The highest row; null: there is none.
    [[nodiscard]] std::shared_ptr<const EmptyBlocks> newest_row() const;
    void remove_newest_row();

  private:
    using Rows = std::vector<std::shared_ptr<const EmptyBlocks>>;
    struct Shared {
        Mutex mutex;
        env::MemoryStore store GUARDED_BY(mutex);
        std::shared_ptr<const Rows> rows GUARDED_BY(mutex) = std::make_shared<const Rows>();
    };
    class View;
    static std::optional<Bytes> find_in(const Rows& rows, env::Column column, ByteView key);

    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace holdfast::dev
