// Detours: a node of a development ledger dials some peers through loopback ports, where the
// program that started it delays or holds back their bytes. Peers prove their keys as on any
// connection.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "net/network.h"

namespace holdfast::net {

/// If it is set, the node's standard input brings detours: the whole table on each line.
inline constexpr const char* detours_variable = "HOLDFAST_DETOURS";
inline constexpr size_t detours_line_bytes_max = 4096;

/// The loopback port for each peer that is not dialed at its endpoint.
using DialOverrides = std::map<NodeId, uint16_t>;

/// "2=40001 3=40002", and the end of the line.
std::string detours_line(const DialOverrides& detours);
/// Null: it is no such line.
std::optional<DialOverrides> parse_detours(std::string_view line);

/// Reads lines from a socket or pipe until it ends. A link whose detour changes connects again, and
/// its session continues. Call it once, with a network that `Network::start` has made.
void follow_detours(Network& network, int input);

}  // namespace holdfast::net
