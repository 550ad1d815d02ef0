// Whether the blocks of a private ledger are what stands in its inbox.
#pragma once

#include "sim/plan/observer.h"
#include "sim/private/reading.h"

namespace holdfast::sim {

/// `private-order`: a second reading of the inbox gives the payload of each block, in that order.
std::unique_ptr<Checker> make_private_order(std::shared_ptr<InboxReading> reading);
/// `private-alike`: all nodes that have the key take the same posts for the same blocks.
std::unique_ptr<Checker> make_private_alike();

}  // namespace holdfast::sim
