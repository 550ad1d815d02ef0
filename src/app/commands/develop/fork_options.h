// The options of `holdfast dev` that name another network to continue from.
#pragma once

#include "dev/fork/forking.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

/// Some names are anvil's.
void add_fork_options(CLI::App& command, dev::fork::Options& options);
/// Reports where the ledger continues from, if it is a fork.
void print_fork(const dev::fork::ForkedStore& store);

}  // namespace holdfast::app
