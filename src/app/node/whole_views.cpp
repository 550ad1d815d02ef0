// Holds one view from the first write of an installation until after its last.
#include "app/node/whole_views.h"

#include <algorithm>
#include <atomic>

#include "base/mutex.h"
#include "ledger/snapshot/snapshot.h"

namespace holdfast::app {
namespace {

class WholeViews final : public env::StateStore {
  public:
    explicit WholeViews(std::unique_ptr<env::StateStore> below) : below_(std::move(below)) {}

    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        return below_->get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        below_->scan(column, from, visit);
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        // Optimization: no lock if no installation overlaps this call.
        const uint64_t ended = ended_;
        if (auto view = below_->snapshot(); begun_ == ended) return view;
        const MutexLock lock(mutex_);
        return before_ ? before_ : below_->snapshot();
    }
    void write(env::Batch batch) override {
        const auto plan = std::ranges::find_if(batch, ledger::is_installation_plan);
        if (plan == batch.end()) return below_->write(std::move(batch));
        const bool begins = plan->value.has_value();
        if (begins) begin_installation();
        below_->write(std::move(batch));
        if (!begins) end_installation();
    }
    void flush() override { below_->flush(); }
    void erase_range(env::Column column, ByteView from, ByteView to) override {
        below_->erase_range(column, from, to);
    }

  private:
    void begin_installation() {
        const MutexLock lock(mutex_);
        ++begun_;
        before_ = below_->snapshot();
    }
    void end_installation() {
        const MutexLock lock(mutex_);
        before_.reset();
        ++ended_;
    }

    const std::unique_ptr<env::StateStore> below_;
    std::atomic<uint64_t> begun_ = 0, ended_ = 0;
    mutable Mutex mutex_;
    std::shared_ptr<const env::StateView> before_ GUARDED_BY(mutex_);
};

}  // namespace

std::unique_ptr<env::StateStore> keep_views_whole(std::unique_ptr<env::StateStore> below) {
    if (ledger::is_installing(*below)) ledger::SnapshotImport::recover(*below);
    return std::make_unique<WholeViews>(std::move(below));
}

}  // namespace holdfast::app
