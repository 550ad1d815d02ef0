// Options that can be repeated, in commands that also have positional arguments.
#pragma once

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

/// In commands with positional arguments, lets each option take one value at a time. Otherwise it
/// would also take the arguments after it.
void take_one_value_each(CLI::App& app);

}  // namespace holdfast::app
