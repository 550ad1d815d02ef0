// The history of the previous network, as the API of a node serves it.
#pragma once

#include "api/methods/rpc.h"
#include "app/config/history_folder.h"

namespace holdfast::app {

struct ServedHistory {
    HistoryFolder folder;
    std::shared_ptr<const ledger::History> history;
    std::optional<api::OwnMethods>
        methods;  ///< for an imported chain, whose blocks have another form
};

/// Errors: those of open_history, errc::history_other.
Result<ServedHistory> serve_history(const std::filesystem::path& folder,
                                    const chain::Genesis& genesis);

}  // namespace holdfast::app
