// holdfast_requests: JSON-RPC over HTTP in a closed loop, with one request in flight on each
// connection, as wallets and libraries have it; prints one line of JSON. The requests come on
// standard input, a body each line, and are sent by turns.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <exception>
#include <iostream>
#include <memory>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>

namespace holdfast::bench {
namespace {

using Clock = std::chrono::steady_clock;
using boost::asio::ip::tcp;

constexpr size_t read_bytes = 64 * 1024;

struct Tally {
    std::vector<std::string> requests;  ///< with their headers
    Clock::time_point measure_from, measure_until;
    std::vector<double> latencies_us;
    size_t next = 0;
    size_t responded = 0;  ///< while warming up as well
    size_t response_bytes = 0;
};

double seconds_between(Clock::time_point from, Clock::time_point to) {
    return std::chrono::duration<double>(to - from).count();
}

/// The whole answer's size once its headers are there; 0 before.
size_t response_size(std::string_view in) {
    const size_t headers = in.find("\r\n\r\n");
    if (headers == std::string_view::npos) return 0;
    std::string head(in.substr(0, headers));
    std::ranges::transform(head, head.begin(), [](unsigned char c) { return std::tolower(c); });
    constexpr std::string_view name = "content-length:";
    const size_t at = head.find(name);
    if (!head.starts_with("http/1.1 200") || at == std::string::npos)
        throw std::runtime_error("no answer that this client reads: " + head);
    return headers + 4 + std::stoul(head.substr(at + name.size()));
}

/// One request after the other.
class Client {
  public:
    Client(boost::asio::io_context& context, Tally& tally, const tcp::endpoint& endpoint)
        : socket_(context), tally_(tally) {
        socket_.connect(endpoint);
        socket_.set_option(tcp::no_delay(true));
    }
    void send_request() {
        sent_at_ = Clock::now();
        if (sent_at_ >= tally_.measure_until) return;
        const std::string& request = tally_.requests[tally_.next++ % tally_.requests.size()];
        in_.clear();
        boost::asio::async_write(socket_, boost::asio::buffer(request), [this](auto error, size_t) {
            if (error) throw std::runtime_error(error.message());
            read_more();
        });
    }

  private:
    void read_more() {
        const size_t held = in_.size();
        in_.resize(held + read_bytes);
        socket_.async_read_some(boost::asio::buffer(in_.data() + held, read_bytes),
                                [this, held](auto error, size_t size_bytes) {
                                    if (error) throw std::runtime_error(error.message());
                                    in_.resize(held + size_bytes);
                                    const size_t size = response_size(in_);
                                    size == 0 || in_.size() < size ? read_more() : take_response();
                                });
    }
    void take_response() {
        if (in_.find("\"result\":") == std::string::npos ||
            in_.find("\"result\":null") != std::string::npos)
            throw std::runtime_error("refused: " + in_.substr(0, 1000));
        tally_.responded += 1;
        if (sent_at_ >= tally_.measure_from) {
            tally_.latencies_us.push_back(seconds_between(sent_at_, Clock::now()) * 1e6);
            tally_.response_bytes += in_.size();
        }
        send_request();
    }

    tcp::socket socket_;
    Tally& tally_;
    std::string in_;
    Clock::time_point sent_at_;
};

void print(Tally& tally, double seconds) {
    std::vector<double>& latencies = tally.latencies_us;
    if (latencies.empty()) throw std::runtime_error("nothing was answered in time");
    std::ranges::sort(latencies);
    const size_t count = latencies.size();
    fmt::print(R"({{"acknowledged":{},"per_second":{:.1f},"p50_us":{:.0f},"p99_us":{:.0f},)"
               R"("answer_bytes":{}}})"
               "\n",
               tally.responded, static_cast<double>(count) / seconds, latencies[count / 2],
               latencies[count * 99 / 100], tally.response_bytes / count);
}

int parse_and_run(int argc, char** argv) {
    CLI::App app("JSON-RPC requests from standard input, in a closed loop");
    uint16_t port = 0;
    size_t connections = 16;
    double warm_s = 0.2, measured_s = 1;
    app.add_option("--port", port, "on this machine")->required();
    app.add_option("--connections", connections)->check(CLI::Range(1, 1024));
    app.add_option("--warm", warm_s, "seconds before measuring");
    app.add_option("--seconds", measured_s)->check(CLI::Range(0.1, 600.0));
    CLI11_PARSE(app, argc, argv);

    Tally tally;
    for (std::string body; std::getline(std::cin, body);)
        tally.requests.push_back(
            fmt::format("POST / HTTP/1.1\r\nHost: 127.0.0.1:{}\r\nContent-Type: application/json"
                        "\r\nContent-Length: {}\r\n\r\n{}",
                        port, body.size(), body));
    if (tally.requests.empty()) throw std::runtime_error("no requests on standard input");
    const auto duration_of = [](double seconds) {
        return std::chrono::duration_cast<Clock::duration>(std::chrono::duration<double>(seconds));
    };
    tally.measure_from = Clock::now() + duration_of(warm_s);
    tally.measure_until = tally.measure_from + duration_of(measured_s);
    boost::asio::io_context context{1};
    const tcp::endpoint endpoint(boost::asio::ip::address_v4::loopback(), port);
    std::vector<std::unique_ptr<Client>> clients;
    for (size_t index = 0; index < connections; ++index)
        clients.push_back(std::make_unique<Client>(context, tally, endpoint));
    for (const auto& client : clients) client->send_request();
    context.run();
    print(tally, measured_s);
    return 0;
}

}  // namespace
}  // namespace holdfast::bench

int main(int argc, char** argv) {
    try {
        return holdfast::bench::parse_and_run(argc, argv);
    } catch (const std::exception& error) {
        fmt::print(stderr, "holdfast_requests: {}\n", error.what());
        return 1;
    }
}
