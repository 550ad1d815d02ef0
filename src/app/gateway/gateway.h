// A node's listener for wallets that see several ledgers as one: `listen.gateway`. It serves the
// node's API, but with the methods of gateway_router.h instead of the node's own.
#pragma once

#include <thread>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "api/http/server.h"
#include "app/config/config.h"
#include "app/gateway/gateway_router.h"
#include "app/links/link_service.h"

namespace holdfast::app {

class Gateway {
  public:
    struct Places {
        std::string own;  ///< this node's API
        std::vector<LedgerPlace> others;
        /// Gets accounts whose money is not on their home ledger, on the gateway's thread.
        std::function<void(const Address&)> bring_home;
    };
    /// `backend` must outlive it. Errors: api::errc::cannot_listen.
    static Result<std::unique_ptr<Gateway>> start(api::ServerConfig config, const Places& places,
                                                  api::Backend& backend, const Logger& logger);
    /// Cancels pending requests.
    ~Gateway();
    Gateway(const Gateway&) = delete;
    Gateway& operator=(const Gateway&) = delete;

    [[nodiscard]] uint16_t port() const { return server_->port(); }

  private:
    Gateway(const Places& places, const Hash32& own_ledger, uint64_t timeout_ms);

    boost::asio::io_context io_{1};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_;
    GatewayLedgers ledgers_;
    GatewayRouter router_;
    api::OwnMethods methods_;
    std::unique_ptr<api::Server> server_;
    std::thread thread_;
};

/// For a node with these settings, whose own API is at `own_api`; null: no gateway is configured.
/// `links` may be null, and must outlive it. Errors: errc::config_invalid, as above.
Result<std::unique_ptr<Gateway>> start_gateway(const Config& config, api::ServerConfig server,
                                               const std::string& own_api, api::Backend& backend,
                                               const Logger& logger, LinkService* links);

}  // namespace holdfast::app
