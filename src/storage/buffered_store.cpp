// Two layers of versioned entries over a store: one grows while the other is written to the store.
#include "storage/buffered_store.h"

#include <condition_variable>
#include <random>
#include <thread>

#include <pthread.h>

#include "base/mutex.h"
#include "storage/remembering_view.h"
#include "storage/write_layer.h"

namespace holdfast::storage {
namespace {

using env::Batch;
using env::Column;
using Visit = std::function<bool(ByteView, ByteView)>;

/// A snapshot: the layers at one moment, over the store below.
struct Moment final : env::StateView {
    std::shared_ptr<const WriteLayer> growing, leaving;  ///< the latter may be null
    std::shared_ptr<const env::StateView> below;
    uint64_t at = 0;

    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        for (const WriteLayer* layer : {growing.get(), leaving.get()})
            if (layer != nullptr)
                if (auto found = layer->find(column, key, at)) return std::move(*found);
        return below->get(column, key);
    }

    void scan(Column column, ByteView from, const Visit& visit) const override {
        auto ahead = next(column, from, false);
        bool wanted = true;
        // Visits the layers' entries before this key, or all if there is no key.
        const auto catch_up = [&](const ByteView* key) {
            while (wanted && ahead && (key == nullptr || ByteOrder()(ahead->key, *key))) {
                if (ahead->value) wanted = visit(ahead->key, *ahead->value);
                ahead = next(column, ahead->key, true);
            }
            return wanted;
        };
        below->scan(column, from, [&](ByteView key, ByteView value) {
            if (!catch_up(&key)) return false;
            // The layers have a newer version of this key.
            if (ahead && equal(ahead->key, key)) return true;
            return wanted = visit(key, value);
        });
        catch_up(nullptr);
    }

  private:
    [[nodiscard]] std::optional<WriteLayer::Found> next(Column column, ByteView key,
                                                        bool after) const {
        auto found = growing->next(column, key, after, at);
        auto older = leaving ? leaving->next(column, key, after, at) : std::nullopt;
        if (older && (!found || ByteOrder()(older->key, found->key))) return older;
        return found;
    }
};

class BufferedStore final : public env::StateStore {
  public:
    BufferedStore(std::unique_ptr<env::StateStore> below, size_t bytes_max)
        : below_(std::move(below)), bytes_max_(bytes_max), thread_([this] { write_through(); }) {
        now_.growing = growing_ = std::make_shared<WriteLayer>(std::random_device()());
        now_.below = remember_reads(below_->snapshot());
        ::pthread_setname_np(thread_.native_handle(), "store");
    }
    ~BufferedStore() override {
        hand_over();
        {
            UniqueLock lock(mutex_);
            wait_until_written(lock);
            stopping_ = true;
        }
        changed_.notify_all();
        thread_.join();
    }
    BufferedStore(const BufferedStore&) = delete;
    BufferedStore& operator=(const BufferedStore&) = delete;

    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        return moment()->get(column, key);
    }
    void scan(Column column, ByteView from, const Visit& visit) const override {
        moment()->scan(column, from, visit);
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        return moment();
    }

    void write(Batch batch) override {
        const MutexLock writer(write_mutex_);
        growing_->put(writes_ + 1, std::move(batch));
        UniqueLock lock(mutex_);
        now_.at = ++writes_;
        if (growing_->bytes() >= bytes_max_) hand_over(lock);
    }

    void flush() override {
        hand_over();
        {
            UniqueLock lock(mutex_);
            wait_until_written(lock);
        }
        below_->flush();
    }

    void erase_range(Column column, ByteView from, ByteView to) override {
        const MutexLock writer(write_mutex_);
        UniqueLock lock(mutex_);
        hand_over(lock);
        wait_until_written(lock);
        lock.unlock();
        below_->erase_range(column, from, to);
        lock.lock();
        now_.below = remember_reads(below_->snapshot());
    }

  private:
    [[nodiscard]] std::shared_ptr<const Moment> moment() const {
        const MutexLock lock(mutex_);
        return std::make_shared<const Moment>(now_);
    }

    void hand_over() {
        const MutexLock writer(write_mutex_);
        UniqueLock lock(mutex_);
        hand_over(lock);
    }
    /// Gives the full layer to the other thread, and starts a new one.
    void hand_over(UniqueLock& lock) REQUIRES(write_mutex_, mutex_) {
        wait_until_written(lock);
        if (growing_->bytes() == 0) return;
        now_.leaving = std::move(now_.growing);
        now_.growing = growing_ = growing_->make_next();
        lock.unlock(mutex_);
        changed_.notify_all();
        lock.lock(mutex_);
    }
    void wait_until_written(UniqueLock& lock) REQUIRES(mutex_) {
        changed_.wait(lock.native(), [this]() REQUIRES(mutex_) { return now_.leaving == nullptr; });
    }

    void write_through() {
        UniqueLock lock(mutex_);
        for (;;) {
            changed_.wait(lock.native(), [this]() REQUIRES(mutex_) {
                return stopping_ || now_.leaving != nullptr;
            });
            if (now_.leaving == nullptr) return;
            const auto layer = now_.leaving;
            lock.unlock();
            below_->write(layer->newest());
            auto below = remember_reads(below_->snapshot());
            lock.lock();
            now_.below = std::move(below);
            now_.leaving.reset();
            changed_.notify_all();
        }
    }

    const std::unique_ptr<env::StateStore> below_;
    const size_t bytes_max_;
    Mutex write_mutex_;  ///< one writer at a time; locked before `mutex_`
    std::shared_ptr<WriteLayer> growing_
        GUARDED_BY(write_mutex_);                   ///< the writer's own pointer to it
    uint64_t writes_ GUARDED_BY(write_mutex_) = 0;  ///< the writer's own copy of `now_.at`
    mutable Mutex mutex_;
    std::condition_variable changed_;
    Moment now_ GUARDED_BY(mutex_);
    bool stopping_ GUARDED_BY(mutex_) = false;
    std::thread thread_;
};

}  // namespace

std::unique_ptr<env::StateStore> buffer_store(std::unique_ptr<env::StateStore> below,
                                              size_t bytes_max) {
    return std::make_unique<BufferedStore>(std::move(below), bytes_max);
}

}  // namespace holdfast::storage
