// holdfast sim --exhaustive: tries every schedule up to a bound, instead of random ones.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "app/client/exit_code.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
class Option;
}  // namespace CLI

namespace holdfast::app {

/// What `holdfast sim` has in common with an exploration.
struct ExploredCluster {
    std::string engine;
    uint64_t nodes = 0, ledgers = 0;
    bool is_quiet = false;
};

/// Runs the exploration; null if none was asked for.
using Explore = std::function<std::optional<ExitCode>(const ExploredCluster&)>;

/// `mode` excludes all other options that `command` has so far.
void allow_only(CLI::App& command, CLI::Option& mode, const std::set<std::string>& names);

/// Call it after the other options of `holdfast sim` were added.
Explore add_exhaustive_options(CLI::App& command);

}  // namespace holdfast::app
