// Listening, starting and stopping the server.
#include "api/http/server.h"

#include <atomic>
#include <thread>

#include <boost/asio/dispatch.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "api/http/access.h"
#include "api/http/sessions.h"
#include "api/service/loop.h"
#include "sockets/listen.h"
#include "stages/stages.h"

namespace holdfast::api {
namespace {

/// A loop of a real server: one thread of Asio for sockets, and the workers that all loops share.
/// Pending handlers own sessions, which own the service, which has only a weak pointer to the loop.
/// So the server is the loop's single owner, and there is no cycle of ownership.
class AsioLoop : public Loop {
  public:
    explicit AsioLoop(std::shared_ptr<Workers> workers);
    ~AsioLoop() override;
    AsioLoop(const AsioLoop&) = delete;
    AsioLoop& operator=(const AsioLoop&) = delete;

    void start();
    /// Stops the loop's own thread, and waits for it.
    void stop();

    void post(std::function<void()> work) override;
    void dispatch(std::function<void()> work) override;
    [[nodiscard]] bool run(Work kind, std::function<void()> work) override;
    [[nodiscard]] Instant now() const override;
    [[nodiscard]] size_t queued(Work kind) const override;

    [[nodiscard]] boost::asio::io_context& context() { return context_; }

  private:
    boost::asio::io_context context_{1};
    std::shared_ptr<Workers> workers_;
    std::atomic<bool> stopped_{false};
    std::thread thread_;
};

// The loop of a real server.

namespace asio = boost::asio;

AsioLoop::AsioLoop(std::shared_ptr<Workers> workers) : workers_(std::move(workers)) {}

AsioLoop::~AsioLoop() {
    stop();
}

void AsioLoop::start() {
    thread_ = std::thread([this] {
        stages::begin_thread("api", stages::Stage::api);
        const auto guard = asio::make_work_guard(context_);
        context_.run();
    });
}

void AsioLoop::stop() {
    stopped_ = true;
    context_.stop();
    if (thread_.joinable()) thread_.join();
}

void AsioLoop::post(std::function<void()> work) {
    if (!stopped_) asio::post(context_, std::move(work));
}

void AsioLoop::dispatch(std::function<void()> work) {
    if (!stopped_) asio::dispatch(context_, std::move(work));
}

bool AsioLoop::run(Work kind, std::function<void()> work) {
    return workers_->run(kind, std::move(work));
}

Instant AsioLoop::now() const {
    return Instant(
        std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now().time_since_epoch()));
}

size_t AsioLoop::queued(Work kind) const {
    return workers_->queued(kind);
}

}  // namespace

namespace asio = boost::asio;
using asio::ip::tcp;

namespace {

/// A loop with its service. A connection stays on one for its whole life.
struct ClientLoop {
    std::shared_ptr<AsioLoop> loop;
    std::shared_ptr<Service> service;
    asio::steady_timer ticker{loop->context()};

    void tick() {
        ticker.expires_after(tick_interval);
        ticker.async_wait([this](boost::system::error_code error) {
            if (error) return;
            service->tick();
            tick();
        });
    }
};

/// Runs on the first loop, so that one thread decides about the limit of connections.
class Listener : public std::enable_shared_from_this<Listener> {
  public:
    Listener(std::span<const ClientLoop> loops, tcp::acceptor acceptor, Trust trust)
        : loops_(loops),
          service_(loops.front().service),
          acceptor_(std::move(acceptor)),
          retry_(acceptor_.get_executor()),
          trust_(trust) {}

    void accept() {
        acceptor_.async_accept(
            [self = shared_from_this()](boost::system::error_code error, tcp::socket socket) {
                if (error == asio::error::operation_aborted) return;
                self->on_accept(error, std::move(socket));
            });
    }

    /// The system would reset the connections that it has accepted for this listener.
    void close() {
        constexpr size_t waiting_max = 4096;
        boost::system::error_code error;
        static_cast<void>(acceptor_.non_blocking(true, error));
        std::vector<tcp::socket> waiting;
        while (!error && waiting.size() < waiting_max)
            if (tcp::socket socket = acceptor_.accept(error); !error)
                waiting.push_back(std::move(socket));
        static_cast<void>(acceptor_.close(error));
        for (tcp::socket& socket : waiting) take(std::move(socket));
    }

  private:
    void on_accept(boost::system::error_code error, tcp::socket socket) {
        if (!error) take(std::move(socket));
        if (!acceptor_.is_open()) return;
        if (error) {
            // Probably no free file descriptors: retrying at once would use a whole core.
            retry_.expires_after(std::chrono::milliseconds(100));
            retry_.async_wait([self = shared_from_this()](boost::system::error_code stopped) {
                if (!stopped) self->accept();
            });
            return;
        }
        accept();
    }

    void take(tcp::socket socket) {
        Metrics& metrics = service_->metrics();
        boost::system::error_code ignored;
        static_cast<void>(socket.set_option(tcp::no_delay(true), ignored));
        const size_t open = metrics.connections_open;
        // Operators can always connect, even if clients use all connections.
        constexpr size_t kept_for_operators = 16;
        const size_t limit = service_->config().connections_max +
                             (trust_ == Trust::operators ? kept_for_operators : 0);
        if (open < limit) {
            ++metrics.connections_accepted;
            hand_over(std::move(socket), start_http_session);
        } else {
            ++metrics.connections_refused;
            if (open < limit + refused_connections_max)
                hand_over(std::move(socket), refuse_connection);
        }
    }

    /// To each loop in turn.
    void hand_over(tcp::socket socket, decltype(&start_http_session) start) {
        const ClientLoop& next = loops_[handed_over_++ % loops_.size()];
        if (next.service != service_)
            socket = sockets::move_to(next.loop->context(), std::move(socket));
        if (!socket.is_open()) return;
        ++service_->metrics().connections_open;
        asio::dispatch(next.loop->context(), [start, service = next.service, trust = trust_,
                                              socket = std::move(socket)]() mutable {
            start(service, std::move(socket), trust);
        });
    }

    std::span<const ClientLoop> loops_;
    size_t handed_over_ = 0;
    std::shared_ptr<Service> service_;
    tcp::acceptor acceptor_;
    asio::steady_timer retry_;
    Trust trust_;
};

class RealServer final : public Server {
  public:
    RealServer(ServerConfig config, Backend& backend, Logger logger) {
        const auto first = std::make_shared<AsioLoop>(workers_);
        service_ = std::make_shared<Service>(std::move(config), backend, std::move(logger), first);
        loops_.push_back({.loop = first, .service = service_});
        while (loops_.size() < service_->config().loops) {
            const auto loop = std::make_shared<AsioLoop>(workers_);
            loops_.push_back({.loop = loop, .service = service_->add_loop(loop)});
        }
    }
    ~RealServer() override { stop(); }
    RealServer(const RealServer&) = delete;
    RealServer& operator=(const RealServer&) = delete;

    Status open() {
        port_ = TRY(listen(service_->config().listen, Trust::anyone));
        operator_port_ = TRY(listen(service_->config().operator_listen, Trust::operators));
        service_->start();
        for (const auto& listener : listeners_) listener->accept();
        for (ClientLoop& each : loops_) {
            each.tick();
            each.loop->start();
        }
        is_running_ = true;
        return {};
    }

    [[nodiscard]] uint16_t port() const override { return port_; }
    [[nodiscard]] uint16_t operator_port() const override { return operator_port_; }

    void drain() override { service_->drain().begin(); }
    [[nodiscard]] bool is_drained() const override {
        return service_->drain().is_done(service_->now());
    }

    void stop() override {
        if (loops_.empty()) return;
        if (is_running_) finish_connections();
        for (const ClientLoop& each : loops_) each.loop->stop();
        workers_->stop();
        // Sockets, timers and pending work use a loop's context, so they are destroyed before it.
        for (const ClientLoop& each : loops_) each.service->abandon();
        listeners_.clear();
        loops_.clear();
    }

  private:
    /// Returns the port; 0 if `where` is empty.
    Result<uint16_t> listen(const std::string& where, Trust trust) {
        if (where.empty()) return 0;
        const Logger& logger = service_->logger();
        auto endpoint = sockets::parse_endpoint(where);
        if (!endpoint) return fail(errc::cannot_listen, endpoint.error().detail);
        if (endpoint->host.empty()) endpoint->host = "localhost";
        const chain::Genesis& genesis = service_->backend().genesis();
        const bool is_for_others = trust == Trust::anyone &&
                                   !service_->config().config_file.empty() &&
                                   opens_by_hostname(genesis);
        auto open = sockets::listen_at(loops_.front().loop->context(), *endpoint,
                                       is_for_others ? sockets::HostnameBinding::everywhere
                                                     : sockets::HostnameBinding::as_found);
        if (!open)
            return fail(errc::cannot_listen, fmt::format("{}: {}", where, open.error().detail));
        if (open->is_own_name_everywhere)
            logger.warn("api", "{} stands for {}; to choose, write an address in its place", where,
                        open->meaning);
        else if (!open->meaning.empty())
            logger.info("api", "{} stands for {}", where, open->meaning);
        for (tcp::acceptor& one : open->acceptors)
            listeners_.push_back(std::make_shared<Listener>(loops_, std::move(one), trust));
        return open->port;
    }

    /// Without a response, or a WebSocket's close frame [RFC 6455 §7.4.1], a client takes the end
    /// for a broken network.
    void finish_connections() {
        constexpr Duration timeout = 500ms, pause = 1ms;
        drain();
        // In this order, each loop gets its last connections before it finishes.
        loops_.front().loop->post([this] {
            for (const auto& listener : listeners_) listener->close();
            for (const ClientLoop& each : loops_)
                each.loop->post([this, service = each.service] {
                    service->finish();
                    ++loops_finished_;
                });
        });
        const auto is_done = [this] {
            return loops_finished_ == loops_.size() && service_->responses_due() == 0 &&
                   service_->metrics().websockets_open == 0;
        };
        for (const Instant until = service_->now() + timeout;
             !is_done() && service_->now() < until;)
            std::this_thread::sleep_for(pause);
    }

    std::shared_ptr<Workers> workers_ = std::make_shared<Workers>(worker_count());
    std::shared_ptr<Service> service_;  ///< of the first loop
    std::vector<ClientLoop> loops_;
    std::vector<std::shared_ptr<Listener>> listeners_;
    uint16_t port_ = 0;
    uint16_t operator_port_ = 0;
    bool is_running_ = false;
    std::atomic<size_t> loops_finished_ = 0;
};

}  // namespace

Result<std::unique_ptr<Server>> Server::start(ServerConfig config, Backend& backend,
                                              Logger logger) {
    for (const std::string& entry :
         unmatchable_entries(config.hosts_allowed, config.origins_allowed))
        logger.warn("api", "{}", entry);
    auto server = std::make_unique<RealServer>(std::move(config), backend, std::move(logger));
    TRY(server->open());
    return server;
}

}  // namespace holdfast::api
