// One thread, one event loop. For speed, it does not use rpc_client/codec.h: that builds a tree of
// each receipt, on the processors of the measured nodes. The needed fields are found by name.
#include "client.h"

#include <algorithm>
#include <csignal>
#include <stdexcept>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <fmt/format.h>

#include "crypto/hash.h"

namespace holdfast::bench {
namespace {

constexpr auto tick_period = std::chrono::milliseconds(5);
constexpr auto retry_pause = std::chrono::milliseconds(10);
/// An id names its client and which of the client's questions it was.
constexpr uint64_t sequence_span = 1U << 20U;

std::optional<uint64_t> id_of(std::string_view message) {
    constexpr std::string_view name = "\"id\":";
    const size_t at = message.rfind(name);
    if (at == std::string_view::npos) return std::nullopt;
    uint64_t id = 0;
    for (size_t index = at + name.size(); index < message.size(); ++index) {
        if (message[index] < '0' || message[index] > '9') break;
        id = id * 10 + static_cast<uint64_t>(message[index] - '0');
    }
    return id;
}

std::string hash_of(const std::string& transfer) {
    return to_hex0x(crypto::keccak256(from_hex(transfer).value()).view());
}

double seconds_between(Clock::time_point from, Clock::time_point to) {
    return std::chrono::duration<double>(to - from).count();
}
Clock::duration duration_of(double seconds) {
    return std::chrono::duration_cast<Clock::duration>(std::chrono::duration<double>(seconds));
}

}  // namespace

struct Load::Impl {
    enum class RequestKind : uint8_t { nothing, nonce, transfer, receipt };
    struct Client {
        size_t connection = 0;
        size_t done = 0;       ///< transfers acknowledged
        std::string transfer;  ///< that is in flight, or empty
        uint64_t sequence = 0;
        RequestKind requested = RequestKind::nothing;
        Clock::time_point first_sent, requested_at;
        std::optional<Clock::time_point> retry_at;
        Clock::time_point due;  ///< of the next transfer; long ago if none is to wait
        std::optional<boost::asio::steady_timer> pace;
        std::optional<uint64_t> nonce;
    };
    struct Link {
        std::unique_ptr<Connection> connection;
        size_t endpoint = 0;
        std::optional<Clock::time_point> open_at;  ///< waiting to be opened again
    };

    LoadOptions options;
    std::vector<Sender> senders;
    TransferSource transfers;
    boost::asio::io_context context{1};
    boost::asio::steady_timer timer{context};
    std::vector<Client> clients;
    std::vector<Link> links;
    LoadResult result;
    Clock::time_point begun, measure_from, measure_until;
    bool counting_nonces = false, running = false;
    bool killed = false;

    void open_links();
    void on_opened(size_t link);
    void on_closed(size_t link, const std::string& why);
    void on_message(std::string_view message);
    void on_nonce(Client& client, std::string_view message);
    void on_response(Client& client, size_t index, std::string_view message);
    void on_refusal(Client& client, std::string_view message);
    void send_next(size_t index);
    void send_request(size_t index, RequestKind what);
    void on_tick();
    void finish();
};

void Load::Impl::open_links() {
    clients.resize(senders.size());
    links.resize(std::min(options.connections, clients.size()));
    for (size_t index = 0; index < clients.size(); ++index)
        clients[index].connection = index % links.size();
    for (size_t index = 0; index < links.size(); ++index) {
        links[index].endpoint = index % options.endpoints.size();
        links[index].connection = std::make_unique<Connection>(
            context, Connection::Callbacks{
                         [this, index] { on_opened(index); },
                         [this](std::string_view message) { on_message(message); },
                         [this, index](const std::string& why) { on_closed(index, why); }});
        links[index].connection->open(options.endpoints[links[index].endpoint]);
    }
}

void Load::Impl::on_opened(size_t link) {
    for (size_t index = link; index < clients.size(); index += links.size()) {
        if (counting_nonces && !clients[index].nonce) send_request(index, RequestKind::nonce);
        // What became of a transfer that was on its way is not known: ask before sending again.
        if (running && clients[index].due <= Clock::now())
            send_request(
                index, clients[index].sequence == 0 ? RequestKind::transfer : RequestKind::receipt);
    }
}

void Load::Impl::on_closed(size_t link, const std::string& why) {
    result.broken_connections += 1;
    result.last_refusal = why;
    links[link].endpoint = (links[link].endpoint + 1) % options.endpoints.size();
    links[link].open_at = Clock::now() + retry_pause;
}

/// With the next transfer, when its time has come.
void Load::Impl::send_next(size_t index) {
    if (options.per_second <= 0) return send_request(index, RequestKind::transfer);
    Client& client = clients[index];
    const auto turn = static_cast<double>(client.done * clients.size() + index);
    client.due = begun + duration_of(turn / options.per_second);
    if (!client.pace) client.pace.emplace(context);
    client.pace->expires_at(client.due);
    client.pace->async_wait([this, index](auto error) {
        if (!error && running && clients[index].requested == RequestKind::nothing)
            send_request(index, RequestKind::transfer);
    });
}

void Load::Impl::send_request(size_t index, RequestKind what) {
    Client& client = clients[index];
    Connection& connection = *links[client.connection].connection;
    client.retry_at.reset();
    if (!connection.is_open()) return;  // asked when it opens
    const Clock::time_point now = Clock::now();
    if (what == RequestKind::nonce) {
        client.requested = what;
        connection.send(
            fmt::format(R"({{"jsonrpc":"2.0","id":{},"method":"eth_getTransactionCount",)"
                        R"("params":["{}","pending"]}})",
                        index * sequence_span, to_hex0x(senders[index].address.view())));
        return;
    }
    if (client.transfer.empty()) client.transfer = transfers(index, client.done);
    if (client.transfer.empty()) {
        result.ran_out = true;
        return finish();
    }
    if (client.requested == RequestKind::nothing)
        client.first_sent = options.per_second > 0 ? client.due : now;
    client.requested = what;
    client.requested_at = now;
    client.sequence = (client.sequence + 1) % sequence_span;
    const uint64_t id = index * sequence_span + client.sequence;
    const bool is_receipt = what == RequestKind::receipt;
    connection.send(
        fmt::format(R"({{"jsonrpc":"2.0","id":{},"method":"{}","params":["{}"]}})", id,
                    is_receipt ? "eth_getTransactionReceipt" : "eth_sendRawTransactionSync",
                    is_receipt ? hash_of(client.transfer) : client.transfer));
}

void Load::Impl::on_message(std::string_view message) {
    const auto id = id_of(message);
    if (!id || *id / sequence_span >= clients.size()) return;
    const auto index = static_cast<size_t>(*id / sequence_span);
    Client& client = clients[index];
    if (client.requested == RequestKind::nonce) return on_nonce(client, message);
    if (running && client.sequence == *id % sequence_span) on_response(client, index, message);
}

void Load::Impl::on_nonce(Client& client, std::string_view message) {
    constexpr std::string_view name = "\"result\":\"0x";
    const size_t at = message.find(name);
    if (at == std::string_view::npos) return on_refusal(client, message);  // a node that starts
    client.nonce = std::stoull(std::string(message.substr(at + name.size(), 16)), nullptr, 16);
    client.requested = RequestKind::nothing;
    if (std::ranges::all_of(clients, [](const Client& each) { return each.nonce.has_value(); }))
        context.stop();
}

void Load::Impl::on_response(Client& client, size_t index, std::string_view message) {
    const Clock::time_point now = Clock::now();
    if (message.contains("\"status\":\"0x1\"")) {
        if (client.first_sent >= measure_from)
            result.latencies_us.push_back(seconds_between(client.first_sent, now) * 1e6);
        if (now >= measure_from)
            result.acknowledged_at_s.push_back(seconds_between(measure_from, now));
        client.done += 1;
        client.transfer.clear();
        client.requested = RequestKind::nothing;
        return send_next(index);
    }
    if (client.requested == RequestKind::receipt) {  // null: not there, or not yet
        result.sent_again += 1;
        return send_request(index, RequestKind::transfer);
    }
    on_refusal(client, message);
}

void Load::Impl::on_refusal(Client& client, std::string_view message) {
    result.last_refusal = message.substr(0, 300);
    client.retry_at = Clock::now() + retry_pause;
}

void Load::Impl::on_tick() {
    const Clock::time_point now = Clock::now();
    if (now >= measure_until) return finish();
    // The timer also runs while the nonces are fetched, which is before the measured time.
    if (running && options.kill_pid > 0 && !killed &&
        seconds_between(measure_from, now) >= options.kill_at_s) {
        killed = true;
        kill(options.kill_pid, SIGKILL);
        result.killed_at_s = seconds_between(measure_from, Clock::now());
    }
    for (Link& link : links) {
        if (!link.open_at || now < *link.open_at) continue;
        link.open_at.reset();
        link.connection->open(options.endpoints[link.endpoint]);
    }
    for (size_t index = 0; index < clients.size(); ++index) {
        Client& client = clients[index];
        const bool is_late = running && client.requested != RequestKind::nothing &&
                             seconds_between(client.requested_at, now) > options.timeout_s;
        if (is_late) client.connection = (client.connection + 1) % links.size();
        if (is_late || (client.retry_at && now >= *client.retry_at))
            send_request(index, running ? RequestKind::receipt : RequestKind::nonce);
    }
    timer.expires_after(tick_period);
    timer.async_wait([this](auto error) {
        if (!error) on_tick();
    });
}

void Load::Impl::finish() {
    if (!running) return;
    running = false;
    result.measured_s = seconds_between(measure_from, std::min(Clock::now(), measure_until));
    context.stop();
}

Load::Load(LoadOptions options, std::vector<Sender> senders) : impl_(std::make_unique<Impl>()) {
    impl_->options = std::move(options);
    impl_->senders = std::move(senders);
}
Load::~Load() = default;

std::vector<uint64_t> Load::next_nonces(double seconds) {
    Impl& load = *impl_;
    load.counting_nonces = true;
    load.measure_from = Clock::now();
    load.measure_until = load.measure_from + std::chrono::hours(1);
    load.open_links();
    boost::asio::post(load.context, [&load] { load.on_tick(); });
    load.context.run_for(duration_of(seconds));
    load.counting_nonces = false;
    std::vector<uint64_t> nonces;
    for (const Impl::Client& client : load.clients) {
        if (!client.nonce)
            throw std::runtime_error("no node told the nonces: " + load.result.last_refusal);
        nonces.push_back(*client.nonce);
    }
    load.result = {};
    return nonces;
}

LoadResult Load::run(TransferSource transfers) {
    Impl& load = *impl_;
    load.transfers = std::move(transfers);
    load.context.restart();
    load.begun = Clock::now();
    load.measure_from = load.begun + duration_of(load.options.warm_s);
    load.measure_until = load.measure_from + duration_of(load.options.measured_s);
    load.running = true;
    load.timer.cancel();
    boost::asio::post(load.context, [&load] {
        for (size_t index = 0; index < load.clients.size(); ++index) load.send_next(index);
        load.on_tick();
    });
    load.context.run();
    return load.result;
}

}  // namespace holdfast::bench
