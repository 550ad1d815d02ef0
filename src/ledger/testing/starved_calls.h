// For tests: calls of native contracts that run out of gas at a random point, as any sender can
// choose. Without gas, a contract reads only zeros, and must not crash.
#pragma once

#include <algorithm>

#include "base/random.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::ledger::testing {

class StarvedCalls {
  public:
    /// Tries some limits on the state of the ledger's head. Changes nothing.
    void try_some(const LedgerView& reader, const chain::Genesis& genesis,
                  const chain::RecoveredTransaction& sent) {
        constexpr int places = 3;
        constexpr uint64_t gas_least = 21'000;
        const chain::Transaction& call = sent.transaction;
        const Address natives[] = {validators_address(), links_address(), staking_address(),
                                   rights_address(), faults_address()};
        if (!call.to || std::ranges::find(natives, *call.to) == std::end(natives)) return;
        const auto gas_of = [&](uint64_t gas_limit) -> uint64_t {
            const auto done = simulate(reader, genesis, reader.head(),
                                       {.from = sent.sender,
                                        .to = call.to,
                                        .gas_limit = gas_limit,
                                        .value = call.value,
                                        .data = call.data});
            return done ? done->gas_used : 0;
        };
        const uint64_t whole = gas_of(call.gas_limit);
        for (int i = 0; i < places && whole > gas_least; ++i)
            gas_of(random_.between(gas_least, whole));
    }

  private:
    Random random_{1};
};

}  // namespace holdfast::ledger::testing
