// holdfast sim --combinations: features and events that are drawn together (sim/combined).
#pragma once

#include "sim/campaign/campaign.h"

namespace holdfast::app {

/// The usual table, and that of the pairs.
void print_combinations(const sim::Tally& tally);

}  // namespace holdfast::app
