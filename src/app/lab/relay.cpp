// A connection has two flows. Each reads into a bounded queue, and writes what is due.
#include "app/lab/relay.h"

#include <deque>
#include <future>
#include <map>
#include <thread>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "app/lab/errors.h"

namespace holdfast::app {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using Direction = std::pair<uint64_t, uint64_t>;
using LineStates = std::map<Direction, LineState>;
/// Erased, so that a handler that starts the next operation is no recursion.
using Transferred = std::function<void(boost::system::error_code, size_t)>;

constexpr size_t chunk_bytes_max = 64 << 10;
constexpr size_t held_bytes_max = 1 << 20;  ///< of one flow; then the sender has to wait
constexpr size_t relayed_max = 8;           ///< connections at one port; the oldest gives way
/// Two flights of TLS in each direction, the last with the session's greeting.
constexpr size_t handshake_turns = 4;
constexpr std::chrono::milliseconds relay_accept_pause{100};

class Relayed : public std::enable_shared_from_this<Relayed> {
  public:
    Relayed(tcp::socket caller, Direction dialed, const LineStates& states)
        : caller_(std::move(caller)),
          called_(caller_.get_executor()),
          states_(states),
          forth_(caller_, called_, dialed),
          back_(called_, caller_, {dialed.second, dialed.first}) {}

    void start(const tcp::endpoint& target) {
        called_.async_connect(target, [self = shared_from_this()](boost::system::error_code error) {
            if (error) return self->close();
            for (Flow* flow : {&self->forth_, &self->back_}) {
                if (flow->to.set_option(tcp::no_delay(true), error)) return self->close();
                self->read(*flow);
            }
        });
    }
    void look_again() {
        write(forth_);
        write(back_);
    }
    void close() {
        is_closed_ = true;
        for (Flow* flow : {&forth_, &back_}) {
            boost::system::error_code ignored;
            ignored = flow->from.close(ignored);
            flow->timer.cancel();
        }
    }
    [[nodiscard]] bool is_closed() const { return is_closed_; }
    [[nodiscard]] bool is_relaying() const { return !is_closed_ && turns_ >= handshake_turns; }

  private:
    using Clock = std::chrono::steady_clock;
    struct Flow {
        Flow(tcp::socket& source, tcp::socket& sink, Direction way)
            : from(source), to(sink), direction(way), timer(source.get_executor()) {}
        tcp::socket &from, &to;
        Direction direction;
        asio::steady_timer timer;
        std::string buffer = std::string(chunk_bytes_max, '\0');
        std::deque<std::pair<Clock::time_point, std::string>> held;
        size_t held_bytes = 0;
        bool is_reading = false, is_writing = false;
    };

    void read(Flow& flow) {
        if (is_closed_ || flow.is_reading || flow.held_bytes >= held_bytes_max) return;
        flow.is_reading = true;
        const Transferred done = [self = shared_from_this(), &flow](auto error, size_t bytes) {
            flow.is_reading = false;
            if (error) return self->close();
            if (std::exchange(self->last_, &flow) != &flow) ++self->turns_;
            flow.held.emplace_back(Clock::now(), flow.buffer.substr(0, bytes));
            flow.held_bytes += bytes;
            self->write(flow);
            self->read(flow);
        };
        flow.from.async_read_some(asio::buffer(flow.buffer), done);
    }

    void write(Flow& flow) {
        const auto found = states_.find(flow.direction);
        const LineState state = found == states_.end() ? LineState::open : found->second;
        if (is_closed_ || flow.is_writing || flow.held.empty() || state == LineState::cut) return;
        const auto due = flow.held.front().first + slow_line_delay;
        if (state == LineState::slow && Clock::now() < due) {
            flow.timer.expires_at(due);
            return flow.timer.async_wait([self = shared_from_this(), &flow](auto error) {
                if (!error) self->write(flow);
            });
        }
        flow.is_writing = true;
        const Transferred done = [self = shared_from_this(), &flow](auto error, size_t bytes) {
            flow.is_writing = false;
            if (error) return self->close();
            flow.held.pop_front();
            flow.held_bytes -= bytes;
            self->write(flow);
            self->read(flow);
        };
        asio::async_write(flow.to, asio::buffer(flow.held.front().second), done);
    }

    tcp::socket caller_, called_;
    const LineStates& states_;
    Flow forth_, back_;
    const Flow* last_ = nullptr;
    size_t turns_ = 0;  ///< how often the direction has changed
    bool is_closed_ = false;
};

struct RelayPort {
    explicit RelayPort(asio::io_context& io) : acceptor(io), pause(io) {}
    tcp::acceptor acceptor;
    asio::steady_timer pause;
    tcp::endpoint target;
    std::deque<std::shared_ptr<Relayed>> connections;
};

void accept_relayed(RelayPort& port, Direction dialed, const LineStates& states) {
    port.acceptor.async_accept([&port, dialed, &states](auto error, tcp::socket socket) {
        if (error) {  // such as too many open files
            port.pause.expires_after(relay_accept_pause);
            return port.pause.async_wait(
                [&port, dialed, &states](auto) { accept_relayed(port, dialed, states); });
        }
        std::erase_if(port.connections, [](const auto& one) { return one->is_closed(); });
        if (port.connections.size() == relayed_max) {
            port.connections.front()->close();
            port.connections.pop_front();
        }
        port.connections.push_back(std::make_shared<Relayed>(std::move(socket), dialed, states));
        port.connections.back()->start(port.target);
        accept_relayed(port, dialed, states);
    });
}

}  // namespace

struct LineRelay::Inner {
    /// Runs `work` on the relay's thread, and waits for it.
    template <class Work>
    auto call(Work work) {
        auto task = std::make_shared<std::packaged_task<decltype(work())()>>(std::move(work));
        auto result = task->get_future();
        asio::post(io, [task] { (*task)(); });
        return result.get();
    }

    asio::io_context io{1};
    asio::executor_work_guard<asio::io_context::executor_type> guard{io.get_executor()};
    LineStates states;
    std::map<Direction, std::unique_ptr<RelayPort>> ports;
    std::jthread thread{[this] { io.run(); }};
};

LineRelay::LineRelay() : inner_(std::make_unique<Inner>()) {}

LineRelay::~LineRelay() {
    inner_->io.stop();
}

Result<uint16_t> LineRelay::port(uint64_t from, uint64_t to, const sockets::Endpoint& target) {
    return inner_->call([&]() -> Result<uint16_t> {
        if (const auto found = inner_->ports.find({from, to}); found != inner_->ports.end())
            return found->second->acceptor.local_endpoint().port();
        boost::system::error_code error;
        auto address = asio::ip::make_address(target.host, error);
        if (error || address.is_unspecified()) address = asio::ip::address_v4::loopback();
        auto port = std::make_unique<RelayPort>(inner_->io);
        port->target = {address, target.port};
        if (port->acceptor.open(tcp::v4(), error) ||
            port->acceptor.bind({asio::ip::address_v4::loopback(), 0}, error) ||
            port->acceptor.listen(tcp::acceptor::max_listen_connections, error))
            return fail(errc::lab_failed, "the relay has no port: " + error.message());
        RelayPort& kept = *(inner_->ports[{from, to}] = std::move(port));
        accept_relayed(kept, {from, to}, inner_->states);
        return kept.acceptor.local_endpoint().port();
    });
}

void LineRelay::set(uint64_t from, uint64_t to, LineState state) {
    inner_->call([&] {
        inner_->states[{from, to}] = state;
        for (const auto& [dialed, port] : inner_->ports)
            for (const auto& connection : port->connections) connection->look_again();
    });
}

bool LineRelay::is_relaying(uint64_t one, uint64_t other) const {
    return inner_->call([&] {
        for (const Direction& dialed : {Direction{one, other}, Direction{other, one}})
            if (const auto port = inner_->ports.find(dialed); port != inner_->ports.end())
                if (std::ranges::any_of(port->second->connections, &Relayed::is_relaying))
                    return true;
        return false;
    });
}

}  // namespace holdfast::app
