// Several small clusters on this machine, over which the accounts are spread.
#pragma once

#include <memory>

#include "app/lab/local_cluster.h"
#include "app/setup/init.h"

namespace holdfast::app {

inline constexpr size_t local_ledgers_max = 16;

/// Creates "ledger1" and so on in the folder, unless they exist, each with the addresses of all
/// others. Errors: those of init_ledger, errc::init_invalid.
Result<std::vector<std::filesystem::path>> make_parts(const InitOptions& options, size_t count);

/// Links the running ledgers and spreads the accounts over them, unless that was done before.
Status join_parts(const std::vector<std::unique_ptr<LocalCluster>>& clusters);

}  // namespace holdfast::app
