// The four engines, for an operator who has to choose one: what each tolerates, how fast it is, and
// whom it trusts. docs/concepts/engines.md has the details, and a test compares both.
#pragma once

#include <iosfwd>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "chain/members/tolerance.h"

namespace holdfast::app {

struct InitOptions;

struct EngineFacts {
    chain::EngineKind engine;
    size_t nodes_usual;       ///< the fewest that survive the loss of one
    std::string_view trusts;  ///< whom its members trust
    /// Measured as in bench/engines.md; empty for pow, where a schedule sets the pace.
    std::string_view transfers_per_second;  ///< with a thousand in flight
    std::string_view transfer_latency;      ///< how long a single one takes
};
std::span<const EngineFacts> engine_facts();

/// For `nodes` with equal weights. With pow: with equal power, and without other miners.
chain::Tolerance tolerance_with(chain::EngineKind engine, size_t nodes);

/// `nodes`: how many were asked for; null: the usual number for each engine.
std::string engines_text(std::optional<size_t> nodes);
/// Shows them, and asks until the answer names one. Enter and the end of the input select bft.
std::string prompt_for_engine(std::istream& in, std::ostream& out, std::optional<size_t> nodes);

/// Options that are allowed but rarely intended, each with the repair; fewer for development.
std::vector<std::string> warnings_about(const InitOptions& options, size_t nodes);
/// On standard error.
void print_warnings(const std::vector<std::string>& warnings);

}  // namespace holdfast::app
