// The thread shares only `Pending` with the rest. It outlives the gateway if the system takes long.
#include "app/gateway/gateway_lookup.h"

#include <system_error>
#include <thread>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/mutex.h"

namespace holdfast::app {

namespace asio = boost::asio;

struct GatewayLookup::Pending {
    Mutex mutex;
    GatewayLookup* owner GUARDED_BY(mutex) = nullptr;  ///< null: it is gone
    // Only on the gateway's thread:
    bool is_over = false;
    TcpEndpoints found;
};

TcpEndpoints resolve_name(const std::string& host, uint16_t port) {
    asio::io_context io;
    asio::ip::tcp::resolver resolver(io);
    boost::system::error_code unknown;
    TcpEndpoints found;
    for (const auto& entry : resolver.resolve(host, std::to_string(port), unknown))
        found.push_back(entry.endpoint());
    return found;
}

GatewayLookup::GatewayLookup(asio::io_context& io, Resolve resolve)
    : io_(io), resolve_(std::move(resolve)) {}

GatewayLookup::~GatewayLookup() {
    if (!pending_) return;
    const MutexLock lock(pending_->mutex);
    pending_->owner = nullptr;
}

void GatewayLookup::cancel() {
    for (asio::steady_timer* one : waiting_) one->cancel();
}

void GatewayLookup::start(const std::string& host, uint16_t port) {
    pending_ = std::make_shared<Pending>();
    {
        const MutexLock lock(pending_->mutex);
        pending_->owner = this;
    }
    const auto look_up = [pending = pending_, resolve = resolve_, host, port] {
        TcpEndpoints found = resolve(host, port);
        const MutexLock lock(pending->mutex);
        if (pending->owner == nullptr) return;
        asio::post(pending->owner->io_, [pending, found = std::move(found)]() mutable {
            pending->found = std::move(found);
            pending->is_over = true;
            const MutexLock held(pending->mutex);
            if (pending->owner != nullptr) pending->owner->cancel();
        });
    };
    try {
        std::thread(look_up).detach();
    } catch (const std::system_error&) {
        pending_->is_over = true;  // too many threads: the next call tries again
    }
}

asio::awaitable<TcpEndpoints> GatewayLookup::find(std::string host, uint16_t port,
                                                  std::chrono::steady_clock::time_point deadline) {
    boost::system::error_code is_name;
    const auto address = asio::ip::make_address(host, is_name);
    if (!is_name) co_return TcpEndpoints{{address, port}};
    if (!pending_) start(host, port);
    const std::shared_ptr<Pending> pending = pending_;
    if (!pending->is_over) {
        asio::steady_timer end(io_, deadline);
        waiting_.insert(&end);
        co_await end.async_wait(asio::as_tuple(asio::use_awaitable));
        waiting_.erase(&end);
    }
    if (!pending->is_over) co_return TcpEndpoints();
    if (pending_ == pending) pending_.reset();  // a later call looks it up again
    co_return pending->found;
}

}  // namespace holdfast::app
