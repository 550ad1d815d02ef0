// The buffered store over one that is slow. What it has passed on, or is still passing on, is there
// before a flush or an erasure reaches the store below, and readers see it all the while.
#include <condition_variable>
#include <latch>
#include <mutex>
#include <thread>

#include <gtest/gtest.h>

#include "base/random.h"
#include "env/memory_store.h"
#include "storage/buffered_store.h"

namespace holdfast::storage::buffered_flush {
namespace {

using env::Column;

/// Each write waits a little for a call that must not come before it has ended.
class SlowStore final : public env::StateStore {
  public:
    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        return snapshot()->get(column, key);
    }
    void scan(Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        snapshot()->scan(column, from, visit);
    }
    void write(env::Batch batch) override {
        if (before_write) before_write();
        std::unique_lock lock(mutex_);
        called_.wait_for(lock, std::chrono::milliseconds(3));
        inner_.write(std::move(batch));
    }
    void flush() override {
        const std::lock_guard lock(mutex_);
        flushed = env::copy_of(inner_);
        called_.notify_all();
    }
    void erase_range(Column column, ByteView from, ByteView to) override {
        const std::lock_guard lock(mutex_);
        inner_.erase_range(column, from, to);
        called_.notify_all();
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        const std::lock_guard lock(mutex_);
        return env::copy_of(inner_);
    }

    std::shared_ptr<env::MemoryStore> flushed;
    std::function<void()> before_write;

  private:
    mutable std::mutex mutex_;
    std::condition_variable called_;
    env::MemoryStore inner_;
};

TEST(BufferedFlush, ReturnsOnlyWhenEveryEarlierWriteIsDurable) {
    constexpr uint8_t keys = 8;
    for (const size_t bytes_max : {size_t{1}, size_t{300}, size_t{1} << 20}) {
        Random random(bytes_max);
        auto owned = std::make_unique<SlowStore>();
        const SlowStore& below = *owned;
        const auto store = buffer_store(std::move(owned), bytes_max);
        env::MemoryStore model;
        const auto expect_as_model = [&](const env::StateView& view) {
            for (uint8_t key = 0; key < keys; ++key)
                EXPECT_EQ(view.get(Column::meta, Bytes{key}), model.get(Column::meta, Bytes{key}));
        };
        for (uint8_t step = 0; step < 80 && !HasFailure(); ++step) {
            const auto key = static_cast<uint8_t>(random.below(keys));
            const uint64_t kind = random.below(8);
            for (env::StateStore* one : std::array<env::StateStore*, 2>{store.get(), &model}) {
                if (kind < 4) one->write({{Column::meta, {key}, Bytes{step}}});
                if (kind == 4) one->write({{Column::meta, {key}, std::nullopt}});
                if (kind == 5) one->erase_range(Column::meta, Bytes{key}, Bytes{keys});
                if (kind > 5) one->flush();
            }
            expect_as_model(*store);
            if (kind <= 5) continue;
            ASSERT_TRUE(below.flushed);
            expect_as_model(*below.flushed);
        }
    }
}

TEST(BufferedFlush, AWaitingFlushDelaysNoWrite) {
    constexpr size_t bytes_max = 1 << 20;
    std::latch may_write(1), is_flushing(1);
    auto owned = std::make_unique<SlowStore>();
    SlowStore& below = *owned;
    below.before_write = [&] { may_write.wait(); };
    const auto store = buffer_store(std::move(owned), bytes_max);
    store->write({{Column::code, {0}, Bytes(bytes_max)}});
    store->write({{Column::code, {1}, Bytes{1}}});
    std::thread flushing([&] {
        is_flushing.count_down();
        store->flush();
    });
    is_flushing.wait();
    for (uint8_t step = 0; step < 100; ++step) {
        std::this_thread::yield();
        store->write({{Column::meta, {0}, Bytes{step}}});
    }
    may_write.count_down();
    flushing.join();
    EXPECT_EQ(below.flushed->get(Column::code, Bytes{1}), Bytes{1});
}

}  // namespace
}  // namespace holdfast::storage::buffered_flush
