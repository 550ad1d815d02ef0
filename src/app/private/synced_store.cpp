// Clients read only from snapshots, and none is taken between a write and its sync.
#include "app/private/synced_store.h"

#include "base/mutex.h"
#include "private/group/loss.h"

namespace holdfast::app {
namespace {

class SyncedStore final : public env::StateStore {
  public:
    explicit SyncedStore(std::unique_ptr<env::StateStore> below) : below_(std::move(below)) {}

    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        return below_->get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        below_->scan(column, from, visit);
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        const MutexLock lock(mutex_);
        return below_->snapshot();
    }
    void write(env::Batch batch) override {
        if (!group::needs_sync(batch)) return below_->write(std::move(batch));
        const MutexLock lock(mutex_);
        below_->write(std::move(batch));
        below_->flush();
    }
    void flush() override { below_->flush(); }
    void erase_range(env::Column column, ByteView from, ByteView to) override {
        below_->erase_range(column, from, to);
    }

  private:
    std::unique_ptr<env::StateStore> below_;
    mutable Mutex mutex_;  ///< no snapshot is taken between a write and its flush
};

}  // namespace

std::unique_ptr<env::StateStore> sync_transactions(std::unique_ptr<env::StateStore> below) {
    return std::make_unique<SyncedStore>(std::move(below));
}

}  // namespace holdfast::app
