// A receipt has neither the calls of a transaction nor the reason of its failure. So the block is
// executed again up to it, if the node still has the state before the block.
#pragma once

#include "console/explorer/names.h"

namespace holdfast::console::explorer {

struct Replayed {
    std::string reason;  ///< of the failure, as HTML; empty: it succeeded
    std::string calls;   ///< a list
};
/// Null: the state is gone, or the transactions up to this one used too much gas.
std::optional<Replayed> replayed(const Context& context, Names& names,
                                 const ledger::TxLocation& place, const chain::Receipt& receipt);

}  // namespace holdfast::console::explorer
