// Suggests a correction for a mistyped word on the command line.
#pragma once

#include <string>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

/// Names the unknown command or option, and the nearest known one. If a subcommand is missing,
/// returns the help. Empty if something else is wrong.
std::string unknown_argument(const CLI::App& app, int argc, const char* const* argv);

}  // namespace holdfast::app
