// Implements the rest of Books by calls that relayers need anyway.
#include "links/linked_ledger.h"

#include "ledger/contracts/links/links.h"

namespace holdfast::links {

Result<U256> LinkedLedger::contract_balance() {
    const auto contract = TRY(accounts({ledger::links_address()}));
    if (contract.empty()) return fail(errc::no_response);
    return contract.front().balance;
}

Result<std::vector<ledger::BundlePart>> LinkedLedger::parts(const std::vector<Hash32>& bundles) {
    const auto all = TRY(reports(bundles));
    std::vector<ledger::BundlePart> found;
    for (const Report& one : all) found.push_back(one.part);
    return found;
}

}  // namespace holdfast::links
