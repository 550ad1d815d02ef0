// Rules between linked ledgers, whatever happens to each of them.
#pragma once

#include "sim/model/linked_chains.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

/// For the ledger at `place`: `links-fate`, which keeps the model for the others; `links-money`,
/// `links-one-end`, `links-rest`.
std::vector<std::unique_ptr<Checker>> make_link_checkers(
    const std::shared_ptr<LinkedChains>& chains, size_t place, const RunView& stage);

}  // namespace holdfast::sim
