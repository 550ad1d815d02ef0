// A node's listener for wallets that see several ledgers as one: `listen.gateway`. It serves the
// node's API, but with the methods of router.h instead of the node's own.
#pragma once

#include <thread>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "api/http/server.h"
#include "gateway/router.h"

namespace holdfast::gateway {

class Gateway {
  public:
    struct Upstreams {
        std::string own;  ///< this node's API
        std::vector<Endpoint> others;
        /// Gets accounts whose money is not on their home ledger, on the gateway's thread.
        std::function<void(const Address&)> bring_home;
    };
    /// `backend` must outlive it. Errors: api::errc::cannot_listen.
    static Result<std::unique_ptr<Gateway>> start(api::ServerConfig config, const Upstreams& places,
                                                  api::Backend& backend, const Logger& logger);
    /// Cancels pending requests.
    ~Gateway();
    Gateway(const Gateway&) = delete;
    Gateway& operator=(const Gateway&) = delete;

    [[nodiscard]] uint16_t port() const { return server_->port(); }
    [[nodiscard]] api::Server& server() { return *server_; }

  private:
    Gateway(const Upstreams& places, const Hash32& own_ledger, uint64_t timeout_ms);

    boost::asio::io_context io_{1};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_;
    GatewayLedgers ledgers_;
    GatewayRouter router_;
    api::OwnMethods methods_;
    std::unique_ptr<api::Server> server_;
    std::thread thread_;
};

}  // namespace holdfast::gateway
