// Shared by both policies with stake: which candidates qualify, and their order.
#include "ledger/contracts/policy/policy_committee.h"

#include <algorithm>

namespace holdfast::ledger {

std::vector<Applicant> in_order(std::vector<Applicant> applicants,
                                const chain::BftParameters& rules) {
    std::erase_if(applicants, [&](const Applicant& applicant) {
        return applicant.barred || applicant.stake < rules.stake_min;
    });
    std::ranges::sort(applicants, [](const Applicant& a, const Applicant& b) {
        return a.stake != b.stake ? a.stake > b.stake : a.id < b.id;
    });
    return applicants;
}

std::vector<Seat> committee(std::vector<Applicant> applicants, const chain::BftParameters& rules) {
    return rules.policy == chain::Policy::dpos ? committee_by_votes(std::move(applicants), rules)
                                               : committee_by_stake(std::move(applicants), rules);
}

}  // namespace holdfast::ledger
