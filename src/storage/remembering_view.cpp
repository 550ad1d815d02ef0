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
