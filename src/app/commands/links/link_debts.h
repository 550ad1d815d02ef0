// What `holdfast link list` and `holdfast link audit` compare.
#pragma once

#include "app/commands/verbs.h"
#include "app/links/link_arguments.h"
#include "links/lost_payments.h"

namespace holdfast::app {

/// --assets-max, with its default.
void add_assets_option(CLI::App& verb, uint64_t& assets_max);

struct FoundDebts {
    std::vector<links::Difference> all;
    std::map<Hash32, links::Asset> in_flight;  ///< the assets that open bundles move
    bool has_all_assets = true;
};
/// Between each two of them. Assets that are left out are reported on the terminal.
Result<FoundDebts> find_debts(const LinkedNodes& nodes, uint64_t assets_max);
/// Those of one ledger. `prints`: also as text, with the commands that correct them.
Result<boost::json::array> list_debts(const FoundDebts& found, LinkedNode& debtor,
                                      const LinkedNodes& nodes, bool prints);
/// The findings of `link list`, each with the lines about its next step.
using DebtSteps = std::vector<std::pair<links::Difference, std::string>>;
Result<DebtSteps> find_next_steps(const LinkArguments& options, const std::string& reader);
/// What `receiver` has lost of the payments from these ledgers, and must not release yet.
Result<std::vector<links::LostPayments>> find_lost_payments(LinkedNode& receiver,
                                                            const LinkedNodes& nodes);
/// The number that the links contract of `debtor` expects of the next repayment, or release.
Result<uint64_t> next_correction(LinkedNode& debtor, const Hash32& other, const Hash32& asset,
                                 links::Difference::Kind kind);

void add_link_audit_verb(CLI::App& link, Run& chosen);

}  // namespace holdfast::app
