// A port for the API of a new private ledger.
#pragma once

#include <cstdint>
#include <filesystem>

#include "base/number.h"

namespace holdfast::app {

/// Whether a program could listen at this loopback port now.
bool is_port_free(uint16_t port);

/// The first of some that follow each other. None of the private ledgers in `folder` has it,
/// whether they run or not. Members may try this on one machine, so each begins somewhere else.
uint16_t free_port(NodeId member, const std::filesystem::path& folder);

}  // namespace holdfast::app
