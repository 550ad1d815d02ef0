// The members of the next epoch, if they have stake: the rule of each policy, as a function of
// plain values.
#pragma once

#include "chain/genesis/genesis.h"

namespace holdfast::ledger {

struct Applicant {
    NodeId id;
    U256 stake;           ///< its own, and that of delegators
    bool barred = false;  ///< in jail, excluded, or its node has not arrived
    bool absent = false;  ///< missed too many of its turns in the epoch that ends
};

struct Seat {
    NodeId id;
    uint64_t weight = 1;
    bool operator==(const Seat&) const = default;
};

/// Proof of stake: the `committee_max` candidates with the most stake, of those that were not
/// absent and have at least `stake_min`. Of equal stakes, the lower id wins. The weight is the
/// stake divided by `stake_per_weight`, at least 1. If the greatest weight is too large, all shrink
/// in proportion. By ascending id; empty if no candidate qualifies.
std::vector<Seat> committee_by_stake(std::vector<Applicant> applicants,
                                     const chain::BftParameters& rules);

/// Delegated proof of stake: the `committee_max` candidates with the most votes, and at least
/// `stake_min`. Of equal votes, the lower id wins. An absent one loses its seat if a standby can
/// take it. All weights are 1. By ascending id; empty if no candidate qualifies.
std::vector<Seat> committee_by_votes(std::vector<Applicant> applicants,
                                     const chain::BftParameters& rules);

/// By the policy of `rules`, which must be one of the two.
std::vector<Seat> committee(std::vector<Applicant> applicants, const chain::BftParameters& rules);

/// The applicants that qualify, in the order in which they get seats.
std::vector<Applicant> in_order(std::vector<Applicant> applicants,
                                const chain::BftParameters& rules);

}  // namespace holdfast::ledger
