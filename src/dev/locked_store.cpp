// One lock around everything.
#include "dev/locked_store.h"

namespace holdfast::dev {

class LockedStore::View final : public env::StateView {
  public:
    explicit View(std::shared_ptr<Shared> shared)
        : shared_(std::move(shared)), view_(shared_->store.snapshot()), rows_(shared_->rows) {}
    ~View() override {
        const MutexLock lock(shared_->mutex);
        view_.reset();
    }
    View(const View&) = delete;
    View& operator=(const View&) = delete;

    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        {
            const MutexLock lock(shared_->mutex);
            if (auto value = view_->get(column, key)) return value;
        }
        return find_in(*rows_, column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        const MutexLock lock(shared_->mutex);
        view_->scan(column, from, visit);
    }

  private:
    std::shared_ptr<Shared> shared_;
    std::shared_ptr<const env::StateView> view_;
    std::shared_ptr<const Rows> rows_;
};

std::optional<Bytes> LockedStore::find_in(const Rows& rows, env::Column column, ByteView key) {
    for (const auto& row : rows)
        if (auto value = row->record(column, key)) return value;
    return std::nullopt;
}

void LockedStore::add(std::shared_ptr<const EmptyBlocks> row) {
    const MutexLock lock(shared_->mutex);
    Rows rows = *shared_->rows;
    rows.push_back(std::move(row));
    shared_->rows = std::make_shared<const Rows>(std::move(rows));
}

std::shared_ptr<const EmptyBlocks> LockedStore::newest_row() const {
    const MutexLock lock(shared_->mutex);
    return shared_->rows->empty() ? nullptr : shared_->rows->back();
}

void LockedStore::remove_newest_row() {
    const MutexLock lock(shared_->mutex);
    Rows rows = *shared_->rows;
    rows.pop_back();
    shared_->rows = std::make_shared<const Rows>(std::move(rows));
}

std::optional<Bytes> LockedStore::get(env::Column column, ByteView key) const {
    const MutexLock lock(shared_->mutex);
    if (auto value = shared_->store.get(column, key)) return value;
    return find_in(*shared_->rows, column, key);
}

void LockedStore::scan(env::Column column, ByteView from,
                       const std::function<bool(ByteView, ByteView)>& visit) const {
    const MutexLock lock(shared_->mutex);
    shared_->store.scan(column, from, visit);
}

// The store keeps unflushed writes apart, to simulate power failures: here there are none.
void LockedStore::write(env::Batch batch) {
    const MutexLock lock(shared_->mutex);
    shared_->store.write(std::move(batch));
    shared_->store.flush();
}

void LockedStore::erase_range(env::Column column, ByteView from, ByteView to) {
    const MutexLock lock(shared_->mutex);
    shared_->store.erase_range(column, from, to);
    shared_->store.flush();
}

std::shared_ptr<const env::StateView> LockedStore::snapshot() const {
    const MutexLock lock(shared_->mutex);
    return std::make_shared<const View>(shared_);
}

}  // namespace holdfast::dev
