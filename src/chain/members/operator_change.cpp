// The text does not name the old account. Otherwise a thief could void each proposal against it, by
// moving on to another account.
#include "chain/members/operator_change.h"

#include <fmt/format.h>

#include "base/time.h"

namespace holdfast::chain {

std::string consent_text(const OperatorChange& change, const Hash32& ledger,
                         const Hash32& instance) {
    std::string place = to_hex0x(ledger.view());
    if (instance != ledger) place += ", after recovery " + to_hex0x(instance.view());
    return fmt::format(
        "I agree that {} replaces the operator of member {}.\n"
        "On a ledger without stakes, it also gets all other members of that operator.\n"
        "If that operator signs too, it gets that operator's stake in this member.\n"
        "Ledger: {}\nReplacement: {}\nDeadline: {}",
        to_hex0x(change.account.view()), change.id, place, change.number,
        utc_text(change.deadline_s * 1000));
}

}  // namespace holdfast::chain
