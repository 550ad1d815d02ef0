// Only views for clients get the history. Agreement, snapshots and backups never see an old block.
#include "app/node/served_history.h"

#include "imported/explore/explorer.h"
#include "imported/explore/methods.h"

namespace holdfast::app {

Result<ServedHistory> serve_history(const std::filesystem::path& folder,
                                    const chain::Genesis& genesis) {
    auto opened = TRY(open_history(folder));
    ServedHistory served{.folder = std::move(opened)};
    TRY(served.folder.check_leads_to(genesis));
    const env::StateStore& store = *served.folder.store;
    chain::Genesis old;
    if (served.folder.ledger) {
        old = *(served.folder.ledger = chain::without_accounts(*served.folder.ledger));
    } else {
        old = TRY(imported::Explorer::open(store))->genesis();
        served.methods = imported::history_methods();
    }
    served.history = std::make_shared<const ledger::History>(
        ledger::History{.reader = ledger::LedgerView(store.snapshot()),
                        .genesis = std::move(old),
                        .last = genesis.previous->last});
    return served;
}

}  // namespace holdfast::app
