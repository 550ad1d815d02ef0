// A note in the store of how far this node's journal was synced. It shows if a journal was restored
// from an older copy. The note is never ahead of the journal.
#pragma once

#include "base/codec.h"
#include "env/state_store.h"
#include "journal/journal.h"
#include "ledger/ledger_view.h"

namespace holdfast::node {

/// The journal must reach this token at least. Of no incarnation if there is no note, as from older
/// programs, and for a single member: it has promised nothing to other members, and no other member
/// could restore it.
journal::SyncPoint known_sync_point(const ledger::LedgerView& reader);
/// Notes that the journal is synced up to `ending`. The note never goes back within an incarnation.
void record_sync_point(env::StateStore& store, const journal::SyncPoint& ending);

/// What a member reports about its journal while it runs.
struct JournalBoot {
    uint64_t incarnation = 0;  ///< of the journal; 0: not known
    uint64_t boot = 0;         ///< random, of the process
    consensus::Token begun;    ///< the journal's last token when this boot began
    consensus::Token last;     ///< synced by now
};
void fields(auto& codec, Like<JournalBoot> auto& it) {
    codec(it.incarnation, it.boot, it.begun, it.last);
}

}  // namespace holdfast::node
