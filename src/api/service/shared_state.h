// All that the loops of one server share. Each member is thread-safe, or constant once they run.
#pragma once

#include "api/service/block_cache.h"
#include "api/service/counters.h"
#include "api/service/hub.h"
#include "api/service/log_waiters.h"
#include "api/service/old_blocks.h"
#include "api/service/rolled_back_blocks.h"
#include "api/service/sender_recovery.h"
#include "api/service/server_config.h"

namespace holdfast::api {

class Service;

inline constexpr size_t receipt_waiters_max = 65'536;

struct SharedState {
    SharedState(ServerConfig settings, std::shared_ptr<SenderRecovery> recovery)
        : config(std::move(settings)), senders(std::move(recovery)), filters(config.filters_max) {}

    ServerConfig config;
    std::vector<std::weak_ptr<Service>> services;  ///< one for each loop
    std::shared_ptr<SenderRecovery> senders;
    BlockCache blocks;
    OldBlocks old_blocks;
    RolledBackBlocks rolled_back;
    Filters filters;
    Metrics metrics;
    Quota receipt_waiters{receipt_waiters_max};
    Quota log_waiters{log_waiters_max};
    Hub::Totals subscribed;
};

}  // namespace holdfast::api
