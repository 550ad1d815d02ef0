// The checks and the report for a ledger that takes over the accounts of another network.
#pragma once

#include "app/config/first_store.h"
#include "app/setup/init.h"

namespace holdfast::app {

/// What needs no import, so that a mistake costs no time. Errors: errc::init_invalid.
Status check_move(const InitOptions& options);

/// One line with the settings that were kept. Empty: the old ones are not known.
std::string kept_settings_text(const ImportedState& imported, const chain::Genesis& genesis);
/// What will be different from the old network.
std::vector<std::string> warnings_about_move(const InitOptions& options,
                                             const ImportedState& imported,
                                             const chain::Genesis& genesis);

}  // namespace holdfast::app
