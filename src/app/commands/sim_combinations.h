// holdfast sim --combinations: features and events that are drawn together (sim/combined).
#pragma once

#include "sim/campaign/campaign.h"

namespace CLI {
class App;
}

namespace holdfast::app {

/// After all other options.
void add_combinations_option(CLI::App& command, bool& is_chosen);
/// The usual table, and that of the pairs.
void print_combinations(const sim::Tally& tally);

}  // namespace holdfast::app
