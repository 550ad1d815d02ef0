// An incarnation and a token in the meta column.
#include "node/shared/journal_ending.h"

#include "ledger/state/store_layout.h"

namespace holdfast::node {

namespace {

journal::Ending noted_ending(const env::StateView& store) {
    const auto record = store.get(env::Column::meta, view_of(ledger::keys::journal_ending));
    if (!record) return {};
    ByteReader in(*record);
    journal::Ending ending;
    in(ending.incarnation, ending.last);
    return in.finish() ? ending : journal::Ending{};
}

}  // namespace

journal::Ending known_ending(const ledger::LedgerView& reader) {
    const auto members = reader.members(reader.head());
    const bool is_alone = members && members->members.size() == 1;
    return is_alone ? journal::Ending{} : noted_ending(reader.view());
}

void note_ending(env::StateStore& store, const journal::Ending& ending) {
    // Nothing was written yet, which no journal can fall behind.
    if (ending.last == consensus::Token{}) return;
    const journal::Ending noted = noted_ending(store);
    if (noted.incarnation == ending.incarnation && noted.last >= ending.last) return;
    ByteWriter out;
    out(ending.incarnation, ending.last);
    store.write({{env::Column::meta, to_bytes(ledger::keys::journal_ending), out.take()}});
}

}  // namespace holdfast::node
