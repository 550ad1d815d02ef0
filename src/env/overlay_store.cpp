// What is written here hides what is below.
#include "env/overlay_store.h"

namespace holdfast::env {

std::optional<Bytes> OverlayStore::get(Column column, ByteView key) const {
    const Table& table = tables_[static_cast<size_t>(column)];
    const auto at = table.find(key);
    return at == table.end() ? below_.get(column, key) : at->second;
}

void OverlayStore::scan(Column column, ByteView from,
                        const std::function<bool(ByteView key, ByteView value)>& visit) const {
    const Table& table = tables_[static_cast<size_t>(column)];
    auto at = table.lower_bound(from);
    bool wants_more = true;
    const auto visit_own = [&] {
        if (at->second) wants_more = visit(at->first, *at->second);
        ++at;
    };
    below_.scan(column, from, [&](ByteView key, ByteView value) {
        while (wants_more && at != table.end() && ByteOrder{}(at->first, key)) visit_own();
        if (!wants_more) return false;
        if (at != table.end() && equal(at->first, key))
            visit_own();
        else
            wants_more = visit(key, value);
        return wants_more;
    });
    while (wants_more && at != table.end()) visit_own();
}

void OverlayStore::write(Batch batch) {
    for (BatchItem& item : batch)
        tables_[static_cast<size_t>(item.column)].insert_or_assign(std::move(item.key),
                                                                   std::move(item.value));
}

void OverlayStore::erase_range(Column column, ByteView from, ByteView to) {
    Batch batch;
    scan(column, from, [&](ByteView key, ByteView) {
        if (!ByteOrder{}(key, to)) return false;
        batch.push_back({column, to_bytes(key), std::nullopt});
        return true;
    });
    write(std::move(batch));
}

std::shared_ptr<const StateView> OverlayStore::snapshot() const {
    return std::make_shared<const OverlayStore>(*this);
}

}  // namespace holdfast::env
