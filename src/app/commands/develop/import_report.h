// What `init` and `genesis new` print about the accounts of --state and --history.
#pragma once

#include <boost/json/object.hpp>
#include <fmt/format.h>

#include "app/client/sender.h"
#include "app/config/first_store.h"
#include "app/config/print.h"
#include "app/setup/moving_in.h"

namespace holdfast::app {

// Neither reports anything if nothing was imported.

inline void print_imported(const ImportedState& imported, const chain::Genesis& genesis) {
    if (imported.accounts == 0) return;
    print_out("Imported {} account{} with {}\n{}", imported.accounts,
              imported.accounts == 1 ? "" : "s", amount_text(imported.in_genesis.supply),
              kept_settings_text(imported, genesis));
}

inline void add_imported(boost::json::object& report, const ImportedState& imported) {
    if (imported.accounts == 0) return;
    report["imported"] = boost::json::object{{"accounts", imported.accounts},
                                             {"supply", imported.in_genesis.supply.to_decimal()}};
}

}  // namespace holdfast::app
