// The panels for tokens that cross links. Any account can add assets, so each shows only the
// newest.
#pragma once

#include "console/explorer/names.h"

namespace holdfast::console::explorer {

/// What the account has in the links contract, with its mailbox. Empty if that is nothing.
std::string link_balances_panel(const Context& context, Names& names, const Address& account);
/// What is on these other ledgers, and what has come from them. Empty if that is nothing.
std::string crossed_assets_panel(const Context& context, Names& names,
                                 std::span<const Hash32> ledgers);

}  // namespace holdfast::console::explorer
