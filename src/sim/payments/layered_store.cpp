// The highest layer with a key has its value.
#include "sim/payments/layered_store.h"

namespace holdfast::sim::payments {

std::optional<Bytes> LayeredStore::get(env::Column column, ByteView key) const {
    for (const LayeredStore* layer = this; layer != nullptr; layer = layer->below_.get()) {
        const Table& own = layer->table(column);
        if (const auto found = own.find(key); found != own.end()) return found->second;
    }
    return std::nullopt;
}

void LayeredStore::scan(env::Column column, ByteView from,
                        const std::function<bool(ByteView, ByteView)>& visit) const {
    std::map<ByteView, const std::optional<Bytes>*, ByteOrder> merged;
    for (const LayeredStore* layer = this; layer != nullptr; layer = layer->below_.get()) {
        const Table& own = layer->table(column);
        for (auto one = own.lower_bound(from); one != own.end(); ++one)
            merged.try_emplace(one->first, &one->second);
    }
    for (const auto& [key, value] : merged)
        if (value->has_value() && !visit(key, **value)) return;
}

void LayeredStore::write(env::Batch batch) {
    for (env::BatchItem& item : batch)
        tables_[static_cast<size_t>(item.column)][std::move(item.key)] = std::move(item.value);
}

void LayeredStore::erase_range(env::Column column, ByteView from, ByteView to) {
    env::Batch batch;
    scan(column, from, [&](ByteView key, ByteView) {
        if (!ByteOrder{}(key, to)) return false;
        batch.push_back({column, to_bytes(key), std::nullopt});
        return true;
    });
    write(std::move(batch));
}

}  // namespace holdfast::sim::payments
