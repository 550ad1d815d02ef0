// Checks linked ledgers: their payments, and the money that they issue.
#pragma once

#include "sim/model/issued_money.h"
#include "sim/model/linked_chains.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

/// Rules between linked ledgers, whatever happens to each of them.
/// For the ledger at `place`: `links-fate`, which keeps the model for the others; `links-money`,
/// `links-one-end`, `links-rest`.
std::vector<std::unique_ptr<Checker>> make_link_checkers(
    const std::shared_ptr<LinkedChains>& chains, size_t place, const RunView& stage);

// Whatever happens to linked ledgers: no money comes from nowhere, none is out of reach, and what
// was refused stays refused.

/// What all ledgers of a run share.
struct LinkedBooks {
    IssuedMoney money;
    /// Payments that their clients gave up because the account is on another part, by the ledger
    /// that refused them.
    std::map<Hash32, size_t> refused;
};

/// For the ledger at `place`: `links-issued`, `links-refused`, `links-stranded`.
std::vector<std::unique_ptr<Checker>> make_money_checkers(const std::shared_ptr<LinkedBooks>& books,
                                                          size_t place, const RunView& stage);

}  // namespace holdfast::sim
