// The light load of a world, and its totals as events. The clients have accounts of their own, so
// that they never use a nonce of a developer's account.
#pragma once

#include "app/lab/audit.h"
#include "app/lab/load.h"
#include "app/lab/run_log.h"

namespace holdfast::app {

inline constexpr size_t lab_clients = 6;

/// The key of an account with this name. It is public, like those for development.
crypto::SecretKey lab_key(std::string_view name);

class Clients {
  public:
    /// Its threads do nothing until a page reads `log`. Close `log` before destroying this.
    Clients(RunLog& log, Audit& audit, std::vector<std::string> endpoints, bool is_pow);

  private:
    void report();
    void keep_funded();
    /// Pays from the last account for development, without waiting for a block.
    Status fund(RpcClient& client) const;

    RunLog& log_;
    Audit& audit_;
    LoadOptions options_;
    Load load_;
    std::jthread reporter_, funder_;
};

}  // namespace holdfast::app
