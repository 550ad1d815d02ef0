// The gateway's thread, and its listener.
#include "gateway/gateway.h"

#include <boost/asio/post.hpp>
#include <pthread.h>

namespace holdfast::gateway {

Gateway::Gateway(const Upstreams& places, const Hash32& own_ledger, uint64_t timeout_ms)
    : work_(boost::asio::make_work_guard(io_)),
      ledgers_(io_, places.own, own_ledger, places.others),
      router_(io_, ledgers_, timeout_ms, places.bring_home),
      methods_(router_.methods()) {}

Result<std::unique_ptr<Gateway>> Gateway::start(api::ServerConfig config, const Upstreams& places,
                                                api::Backend& backend, const Logger& logger) {
    std::unique_ptr<Gateway> gateway(
        new Gateway(places, backend.genesis_hash(), config.request_timeout_ms));
    config.own_methods = &gateway->methods_;
    config.loops = 1;  // the router has one thread, so more would gain nothing
    gateway->server_ = TRY(api::Server::start(std::move(config), backend, logger));
    gateway->ledgers_.watch();
    gateway->thread_ = std::thread([io = &gateway->io_] { io->run(); });
    ::pthread_setname_np(gateway->thread_.native_handle(), "gateway");
    return gateway;
}

// First no new requests arrive; then the pending ones end, and with the last one the thread.
Gateway::~Gateway() {
    if (server_) server_->stop();
    if (!thread_.joinable()) return;
    boost::asio::post(io_, [this] { ledgers_.close(); });
    work_.reset();
    thread_.join();
}

}  // namespace holdfast::gateway
