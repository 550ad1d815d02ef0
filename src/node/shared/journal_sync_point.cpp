// An incarnation and a token in the meta column.
#include "node/shared/journal_sync_point.h"

#include "ledger/state/store_layout.h"

namespace holdfast::node {

namespace {

journal::SyncPoint recorded_sync_point(const env::StateView& store) {
    const auto record = store.get(env::Column::meta, view_of(ledger::keys::journal_ending));
    if (!record) return {};
    ByteReader in(*record);
    journal::SyncPoint ending;
    in(ending.incarnation, ending.last);
    return in.finish() ? ending : journal::SyncPoint{};
}

}  // namespace

journal::SyncPoint known_sync_point(const ledger::LedgerView& reader) {
    const auto members = reader.members(reader.head());
    const bool is_alone = members && members->members.size() == 1;
    return is_alone ? journal::SyncPoint{} : recorded_sync_point(reader.view());
}

void record_sync_point(env::StateStore& store, const journal::SyncPoint& ending) {
    // Nothing was written yet, which no journal can fall behind.
    if (ending.last == consensus::Token{}) return;
    const journal::SyncPoint noted = recorded_sync_point(store);
    if (noted.incarnation == ending.incarnation && noted.last >= ending.last) return;
    ByteWriter out;
    out(ending.incarnation, ending.last);
    store.write({{env::Column::meta, to_bytes(ledger::keys::journal_ending), out.take()}});
}

}  // namespace holdfast::node
