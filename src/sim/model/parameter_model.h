// Gas limit and fees by the votes of the operators, read from their calls alone.
#pragma once

#include <vector>

#include "chain/genesis/genesis.h"

namespace holdfast::sim {

class ParameterModel {
  public:
    explicit ParameterModel(const chain::Genesis& genesis)
        : fees(genesis.fees), gas_limit(genesis.gas_limit) {}

    /// A call of the parameters contract that succeeded.
    void take(ByteView call);
    /// The values are those of `height` from now on. Call it for each block, in order.
    void begin(Height height);

    chain::FeeRules fees;
    uint64_t gas_limit;

  private:
    struct Change {
        uint64_t from = 0;
        std::string name;
        U256 value;
    };
    std::vector<Change> later_;  ///< in the order of the votes
};

}  // namespace holdfast::sim
