// The state store in memory, made safe for several threads. It can also have empty blocks that take
// no space.
#pragma once

#include <memory>

#include "base/mutex.h"
#include "dev/empty_blocks.h"
#include "env/memory_store.h"

namespace holdfast::dev {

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
