// Two layers of versioned entries over a store: one grows while the other is written to the store.
#include "storage/buffered_store.h"

#include <array>
#include <condition_variable>
#include <random>
#include <thread>
#include <utility>

#include "base/mutex.h"
#include "stages/stages.h"
#include "storage/write_layer.h"

namespace holdfast::storage {
namespace {

using env::Batch;
using env::Column;
using Visit = std::function<bool(ByteView, ByteView)>;

constexpr size_t cache_line_bytes = 64;

struct Layers {
    std::shared_ptr<WriteLayer> growing;
    std::shared_ptr<const WriteLayer> leaving;  ///< may be null
    std::shared_ptr<const env::StateView> below;
};

/// A snapshot: the layers at one moment, over the store below.
class Moment final : public env::StateView {
  public:
    explicit Moment(std::shared_ptr<const Layers> layers)
        : layers_(std::move(layers)), at_(layers_->growing->batches()) {}

    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        const auto& [growing, leaving, below] = *layers_;
        const WriteLayer::Value* found = growing->find(column, key, at_);
        if (found == nullptr && leaving) found = leaving->find(column, key, leaving->batches());
        if (found != nullptr) return *found;
        return below->get(column, key);
    }

    void scan(Column column, ByteView from, const Visit& visit) const override {
        const auto& [growing, leaving, below] = *layers_;
        WriteLayer::Cursor newer(*growing, column, from, at_), older;
        if (leaving) older = {*leaving, column, from, leaving->batches()};
        WriteLayer::Cursor* ahead = first_of(newer, older);
        bool wanted = true;
        // Visits the layers' entries before this key, or all if there is no key.
        const auto catch_up = [&](const ByteView* key) {
            while (wanted && ahead != nullptr &&
                   (key == nullptr || ByteOrder()(ahead->key(), *key))) {
                if (const auto& value = ahead->value()) wanted = visit(ahead->key(), *value);
                ahead->advance();
                ahead = first_of(newer, older);
            }
            return wanted;
        };
        below->scan(column, from, [&](ByteView key, ByteView value) {
            if (!catch_up(&key)) return false;
            // The layers have a newer version of this key.
            if (ahead != nullptr && equal(ahead->key(), key)) return true;
            return wanted = visit(key, value);
        });
        catch_up(nullptr);
    }

  private:
    /// The one with the lower key; null if both have ended. `older` skips a key that both have.
    static WriteLayer::Cursor* first_of(WriteLayer::Cursor& newer, WriteLayer::Cursor& older) {
        if (!newer.has_entry()) return older.has_entry() ? &older : nullptr;
        if (older.has_entry() && equal(older.key(), newer.key())) older.advance();
        return older.has_entry() && ByteOrder()(older.key(), newer.key()) ? &older : &newer;
    }

    std::shared_ptr<const Layers> layers_;
    uint64_t at_;
};

/// The layers for readers. Optimization: threads use different copies, so that a read changes no
/// lock or reference count that other cores need.
class PublishedLayers {
  public:
    void set(const Layers& layers) {
        for (Copy& copy : copies_) {
            auto own = std::make_shared<const Layers>(layers);
            const MutexLock lock(copy.mutex);
            copy.layers.swap(own);
        }
    }
    [[nodiscard]] Moment now() const {
        static std::atomic<size_t> threads = 0;
        thread_local const size_t thread = threads++;
        const Copy& copy = copies_[thread % copies_.size()];
        const MutexLock lock(copy.mutex);
        return Moment(copy.layers);
    }

  private:
    struct alignas(cache_line_bytes) Copy {
        mutable Mutex mutex;
        std::shared_ptr<const Layers> layers GUARDED_BY(mutex);
    };
    std::array<Copy, 64> copies_;
};

void write_to(env::StateStore& store, std::span<const ItemView> items) {
    if (auto* writer = dynamic_cast<ViewWriter*>(&store)) return writer->write_views(items);
    Batch batch;
    for (const auto& [column, key, value] : items) {
        batch.push_back({column, to_bytes(key), std::nullopt});
        if (value) batch.back().value = to_bytes(*value);
    }
    store.write(std::move(batch));
}

class BufferedStore final : public env::StateStore {
  public:
    BufferedStore(std::unique_ptr<env::StateStore> below, size_t bytes_max)
        : below_(std::move(below)),
          bytes_max_(bytes_max),
          layers_{.growing = new_layer(), .leaving = nullptr, .below = view_below()} {
        published_.set(layers_);
        thread_ = std::thread([this] { write_through(); });
    }
    ~BufferedStore() override {
        drain();
        {
            const MutexLock lock(mutex_);
            stopping_ = true;
        }
        changed_.notify_all();
        thread_.join();
    }
    BufferedStore(const BufferedStore&) = delete;
    BufferedStore& operator=(const BufferedStore&) = delete;

    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        return published_.now().get(column, key);
    }
    void scan(Column column, ByteView from, const Visit& visit) const override {
        published_.now().scan(column, from, visit);
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        return std::make_shared<const Moment>(published_.now());
    }

    void write(Batch batch) override {
        const MutexLock writer(write_mutex_);
        UniqueLock lock(mutex_);
        layers_.growing->put(std::move(batch));
        if (layers_.growing->bytes() >= bytes_max_) hand_over(lock);
    }

    void flush() override {
        drain();
        below_->flush();
    }

    void erase_range(Column column, ByteView from, ByteView to) override {
        const MutexLock writer(write_mutex_);
        drain();
        below_->erase_range(column, from, to);
        const MutexLock lock(mutex_);
        layers_.below = view_below();
        published_.set(layers_);
    }

  private:
    [[nodiscard]] std::shared_ptr<WriteLayer> new_layer() const {
        return std::make_shared<WriteLayer>(bytes_max_, seed_);
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> view_below() const {
        return remember_reads(below_->snapshot());
    }

    /// Returns when the store below has all earlier writes. Later ones do not wait for it.
    void drain() {
        UniqueLock lock(mutex_);
        if (layers_.growing->bytes() > 0) hand_over(lock);
        wait_until_written(lock, layers_handed_over_);
    }
    /// Gives the growing layer to the other thread, and starts a new one.
    void hand_over(UniqueLock& lock) REQUIRES(mutex_) {
        const uint64_t earlier = layers_handed_over_;
        wait_until_written(lock, earlier);
        if (layers_handed_over_ > earlier) return;  // another caller did it meanwhile
        layers_.leaving = std::exchange(layers_.growing, new_layer());
        published_.set(layers_);
        ++layers_handed_over_;
        changed_.notify_all();
    }
    void wait_until_written(UniqueLock& lock, uint64_t layers) REQUIRES(mutex_) {
        changed_.wait(lock.native(), [&]() REQUIRES(mutex_) { return layers_written_ >= layers; });
    }

    void write_through() {
        stages::begin_thread("store", stages::Stage::store);
        // `before` keeps the written layer until the lock is released: freeing it takes long.
        while (const auto before = wait_for_layer()) {
            const stages::Job job(stages::Stage::store);
            write_to(*below_, before->leaving->newest());
            auto below = view_below();
            const MutexLock lock(mutex_);
            layers_.below = std::move(below);
            layers_.leaving.reset();
            published_.set(layers_);
            ++layers_written_;
            changed_.notify_all();
        }
    }
    /// Null: the store is closing.
    std::optional<Layers> wait_for_layer() {
        UniqueLock lock(mutex_);
        changed_.wait(lock.native(), [this]() REQUIRES(mutex_) {
            return stopping_ || layers_.leaving != nullptr;
        });
        return stopping_ ? std::nullopt : std::optional(layers_);
    }

    const std::unique_ptr<env::StateStore> below_;
    const size_t bytes_max_;
    const uint64_t seed_ = std::random_device()();
    Mutex write_mutex_;  ///< one write or erasure at a time; locked before `mutex_`
    Mutex mutex_;        ///< no reader takes it
    std::condition_variable changed_;
    Layers layers_ GUARDED_BY(mutex_);
    uint64_t layers_handed_over_ GUARDED_BY(mutex_) = 0;
    uint64_t layers_written_ GUARDED_BY(mutex_) = 0;
    bool stopping_ GUARDED_BY(mutex_) = false;
    std::thread thread_;
    PublishedLayers published_;
};

}  // namespace

std::unique_ptr<env::StateStore> buffer_store(std::unique_ptr<env::StateStore> below,
                                              size_t bytes_max) {
    return std::make_unique<BufferedStore>(std::move(below), bytes_max);
}

// A table of fixed size: a read replaces the one before it at the same place.

namespace {

using env::Column;

class RememberingView final : public env::StateView {
  public:
    explicit RememberingView(std::shared_ptr<const env::StateView> view) : view_(std::move(view)) {}

    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        if (column != Column::meta && column != Column::slots) return view_->get(column, key);
        Place& place = places_[std::hash<std::string_view>()(text_of(key)) % reads_max];
        {
            const MutexLock lock(place.mutex);
            if (place.read && place.read->column == column && equal(place.read->key, key))
                return place.read->value;
        }
        std::optional<Bytes> value = view_->get(column, key);
        if (value && value->size() > value_bytes_max) return value;
        const MutexLock lock(place.mutex);
        place.read = {column, to_bytes(key), value};
        return value;
    }
    void scan(Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        view_->scan(column, from, visit);
    }

  private:
    static constexpr size_t reads_max = 512, value_bytes_max = 128;

    struct Place {
        Mutex mutex;  ///< never held while the view is read
        std::optional<env::BatchItem> read GUARDED_BY(mutex);
    };

    std::shared_ptr<const env::StateView> view_;
    mutable std::array<Place, reads_max> places_;
};

}  // namespace

std::shared_ptr<const env::StateView> remember_reads(std::shared_ptr<const env::StateView> view) {
    return std::make_shared<RememberingView>(std::move(view));
}

}  // namespace holdfast::storage
