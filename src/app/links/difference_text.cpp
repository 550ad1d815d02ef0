// Each text names the ledger that has lost blocks first.
#include "app/links/difference_text.h"

#include <fmt/format.h>

#include "app/client/sender.h"

namespace holdfast::app {

std::string difference_text(const links::Difference& difference) {
    const std::string amount =
        fmt::format("{} of {}'s money", amount_text(difference.amount), difference.money.name);
    if (difference.kind == links::Difference::Kind::debt)
        return fmt::format("{0} owes {1} to {2}: {0} has lost payments that arrived there",
                           difference.payer.name, amount, difference.receiver.name);
    return fmt::format("{0} owes {1} to its own accounts: payments from {2} are missing",
                       difference.receiver.name, amount, difference.payer.name);
}

std::string correcting_command(const links::Difference& difference) {
    const bool is_debt = difference.kind == links::Difference::Kind::debt;
    return fmt::format("holdfast link {} {} {} --money-of {} --value {}{}",
                       is_debt ? "repay" : "release", difference.debtor().name,
                       difference.other().name, difference.money.name,
                       difference.amount.to_decimal(), is_debt ? "" : " --to ACCOUNT");
}

boost::json::object difference_json(const links::Difference& difference) {
    return {{"kind", to_string(difference.kind)},
            {"payer", to_hex0x(difference.payer.ledger.view())},
            {"receiver", to_hex0x(difference.receiver.ledger.view())},
            {"asset", to_hex0x(difference.money.ledger.view())},
            {"amount", difference.amount.to_hex_quantity()}};
}

}  // namespace holdfast::app
