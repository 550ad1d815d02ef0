// A private node that has lost blocks must sign no others at their heights: two blocks would have
// proofs. It runs without its voting keys until its ledger has restarted.
#pragma once

#include "node/shared/config.h"

namespace holdfast::node {

/// `unknown`: the seed of a key that no member has.
void withhold_voting_keys(Config& config, const crypto::NodeSeed& unknown);

}  // namespace holdfast::node
