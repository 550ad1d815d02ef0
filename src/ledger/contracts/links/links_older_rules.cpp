// What the steps of a bundle do only under rules 5 to 7. A ledger under today's rules runs none of
// this, except to verify its older blocks. README.md lists all differences between the rules.
#include "ledger/contracts/links/links_contract.h"
#include "ledger/contracts/links/links_sources.h"

namespace holdfast::ledger {

// The decision has credited all money, so a statement only allows the coordinator to forget.
Reason Links::acknowledge_under_rules_5(BundleStep& step) {
    if (!is_coordinator(step)) return links::not_here;
    if (!links::is_over(step.record.status)) return links::not_decided;
    ForeignStatus peer;
    if (const Reason why = read_final_statement(step, peer)) return why;
    record_statement(step, peer);
    return std::nullopt;
}

// Under rules 5, no ledger waits for a source. Under rules 6 and 7, the coordinator does not wait
// for the money that comes to it, and takes nothing back after its commit.
bool Links::keeps_statement_before_rules_8(const BundleStep& step) const {
    return rules_.set.verifies_each_source() &&
           step.record.status == chain::BundleStatus::committed && is_source(step.bundle, here_);
}

}  // namespace holdfast::ledger
