// Formats --help for terminals with 80 columns.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include <CLI/CLI.hpp>

namespace holdfast::app {

/// Wraps longer lines between words. If the line has a description, the rest is indented to its
/// column.
std::string fit_to_terminal(std::string_view text);

/// For the program and all its commands. Set it before you add commands.
std::shared_ptr<CLI::Formatter> help_formatter();

}  // namespace holdfast::app
