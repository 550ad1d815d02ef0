// How tests create proof-of-work engines, and print their messages.
#pragma once

#include "consensus/pow/pow.h"
#include "consensus/testing/cluster.h"

namespace holdfast::pow {

/// The rules of scripts and tests, unless options say otherwise: easy work, and genesis at time 0.
/// Options: depth, mines (0: no node from the start), hashes (that the first block takes on
/// average), interval and half_life (ms), final_time (ms; 0: depth alone), retained (blocks),
/// headers (in memory), batch (headers in a message).
Rules test_rules();

consensus::Family family();

}  // namespace holdfast::pow
