// A table of fixed size: a read replaces the one before it at the same place.
#include "storage/remembering_view.h"

#include <array>

#include "base/mutex.h"

namespace holdfast::storage {
namespace {

using env::Column;

class RememberingView final : public env::StateView {
  public:
    explicit RememberingView(std::shared_ptr<const env::StateView> view) : view_(std::move(view)) {}

    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        if (column != Column::meta && column != Column::slots) return view_->get(column, key);
        const size_t index = std::hash<std::string_view>()(text_of(key)) % reads_max;
        {
            const MutexLock lock(mutex_);
            const auto& place = reads_[index];
            if (place && place->column == column && equal(place->key, key)) return place->value;
        }
        std::optional<Bytes> value = view_->get(column, key);
        if (value && value->size() > value_bytes_max) return value;
        const MutexLock lock(mutex_);
        reads_[index] = {column, to_bytes(key), value};
        return value;
    }
    void scan(Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        view_->scan(column, from, visit);
    }

  private:
    static constexpr size_t reads_max = 512, value_bytes_max = 128;

    std::shared_ptr<const env::StateView> view_;
    mutable Mutex mutex_;  ///< never held while the view is read
    mutable std::array<std::optional<env::BatchItem>, reads_max> reads_ GUARDED_BY(mutex_);
};

}  // namespace

std::shared_ptr<const env::StateView> remember_reads(std::shared_ptr<const env::StateView> view) {
    return std::make_shared<RememberingView>(std::move(view));
}

}  // namespace holdfast::storage
