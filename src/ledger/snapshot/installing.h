// Whether a store is between the first and the last write of a snapshot's installation.
#pragma once

#include "env/state_store.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {

/// The state is then not that of the head.
inline bool is_installing(const env::StateView& view) {
    return view.get(env::Column::meta, view_of(keys::importing)).has_value();
}

/// The first write stores this item, and the last one deletes it.
inline bool is_installation_plan(const env::BatchItem& item) {
    return item.column == env::Column::meta && text_of(item.key) == keys::importing;
}

}  // namespace holdfast::ledger
