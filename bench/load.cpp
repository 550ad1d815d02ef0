// holdfast_load: signed transfers in a closed loop against running nodes, loopback or wherever they
// are; prints one line of JSON. `holdfast_load accounts` prints what a genesis must fund.
#include <algorithm>
#include <cstdio>
#include <exception>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "chain/transactions/transaction.h"
#include "client.h"
#include "transfers.h"

namespace holdfast::bench {
namespace {

constexpr size_t recipients_max = 10'000'000;
/// What a transaction has room for, beside its other fields.
constexpr size_t data_bytes_max = chain::transaction_bytes_max - 1024;

double quantile(const std::vector<double>& sorted, double share) {
    if (sorted.empty()) return 0;
    const auto index = static_cast<size_t>(share * static_cast<double>(sorted.size()));
    return sorted[std::min(index, sorted.size() - 1)];
}

/// The longest time without an acknowledgement: what a failover costs the clients.
double longest_silence_ms(const std::vector<double>& sorted_s, double measured_s) {
    double longest = 0, previous = 0;
    for (const double at : sorted_s) {
        longest = std::max(longest, at - previous);
        previous = at;
    }
    return std::max(longest, measured_s - previous) * 1000;
}

void print(const LoadOptions& options, LoadResult result, double signing_s) {
    std::ranges::sort(result.latencies_us);
    std::ranges::sort(result.acknowledged_at_s);
    const auto count = result.acknowledged_at_s.size();
    const auto& latency = result.latencies_us;
    const double seconds = std::max(result.measured_s, 0.001);
    std::string refusal = result.last_refusal;
    std::erase_if(refusal, [](char c) { return c == '"' || c == '\\' || c < ' '; });
    fmt::print(
        R"({{"clients":{},"acknowledged":{},"seconds":{:.3f},"per_second":{:.1f},"p50_us":{:.0f},)"
        R"("p90_us":{:.0f},"p99_us":{:.0f},"p999_us":{:.0f},"max_us":{:.0f},)"
        R"("longest_silence_ms":{:.1f},"sent_again":{},"broken_connections":{},"ran_out":{},)"
        R"("killed_at_s":{:.3f},"signing_s":{:.2f},"last_refusal":"{}"}})"
        "\n",
        options.clients, count, seconds, static_cast<double>(count) / seconds,
        quantile(latency, 0.5), quantile(latency, 0.9), quantile(latency, 0.99),
        quantile(latency, 0.999), quantile(latency, 1),
        longest_silence_ms(result.acknowledged_at_s, seconds), result.sent_again,
        result.broken_connections, result.ran_out, result.killed_at_s, signing_s, refusal);
}

/// The Unix time at which the measured time will begin, if the load starts now.
void print_start(const LoadOptions& options) {
    const std::chrono::duration<double> now = std::chrono::system_clock::now().time_since_epoch();
    fmt::print("{:.3f}\n", (now.count() + options.warm_s) * 1000);
    std::fflush(stdout);
}

Endpoint parse_endpoint(const std::string& text) {
    const size_t colon = text.rfind(':');
    if (colon == std::string::npos) throw std::runtime_error("not host:port: " + text);
    return {text.substr(0, colon), text.substr(colon + 1)};
}

Address parse_token(const std::string& text) {
    const auto address = fixed_from_hex<Address>(text);
    if (!address) throw std::runtime_error("no address: " + text);
    return *address;
}

/// Without a recording, and with `plan.each` at 0, each transfer is signed when it is due.
void run_load(const LoadOptions& options, const TransferPlan& plan, const std::string& recording,
              bool has_timeline) {
    const std::vector<Sender> senders = make_senders(options.clients);
    Load load(options, senders);
    const std::vector<uint64_t> nonces = load.next_nonces(20);
    const auto from = Clock::now();
    const bool is_recorded = std::filesystem::exists(recording);
    std::vector<SignedTransfers> ready = is_recorded ? read_recording(recording, senders.size())
                                                     : sign_transfers(senders, nonces, plan);
    if (!is_recorded && !recording.empty()) write_recording(recording, ready);
    const double signing_s = std::chrono::duration<double>(Clock::now() - from).count();
    const auto next = [&](size_t sender, size_t number) -> std::string {
        if (number < ready[sender].size()) return std::move(ready[sender][number]);
        if (plan.each > 0) return {};
        return sign_transfer(senders[sender], sender, nonces[sender] + number, plan);
    };
    if (has_timeline) print_start(options);
    const LoadResult result = load.run(next);
    if (has_timeline) fmt::print("[{:.4f}]\n", fmt::join(result.acknowledged_at_s, ","));
    print(options, result, signing_s);
}

void print_accounts(size_t senders, size_t recipients, bool as_slots) {
    const auto print_one = [as_slots](const Address& account) {
        fmt::print("{}\n",
                   as_slots ? to_hex0x(balance_slot(account).view()) : to_hex0x(account.view()));
    };
    for (const Sender& sender : make_senders(senders)) print_one(sender.address);
    for (size_t index = 0; index < recipients; ++index) print_one(recipient(index));
}

int parse_and_run(int argc, char** argv) {
    CLI::App app("closed-loop load of signed transfers");
    app.require_subcommand(1);
    LoadOptions options;
    TransferPlan plan;
    size_t transfers_max = 50'000, count = 1024, recipients = 0;
    std::vector<std::string> endpoints;
    CLI::App* run = app.add_subcommand("run", "sends transfers and waits for their receipts");
    run->add_option("--endpoint", endpoints, "host:port of JSON-RPC over WebSocket")->required();
    run->add_option("--chain-id", plan.chain_id)->required();
    run->add_option("--clients", options.clients, "transfers in flight")
        ->check(CLI::Range(1, 4096));
    run->add_option("--connections", options.connections)->check(CLI::Range(1, 256));
    run->add_option("--warm", options.warm_s, "seconds before measuring");
    run->add_option("--seconds", options.measured_s)->check(CLI::Range(0.1, 600.0));
    run->add_option("--timeout", options.timeout_s, "of one request, seconds");
    run->add_option("--transfers-max", transfers_max,
                    "signed before the clock starts; 0: each when it is due");
    std::string recording;
    run->add_option("--recording", recording, "keeps them for later runs on a copy of the ledger");
    run->add_option("--per-second", options.per_second, "no more; 0: as many as can be")
        ->check(CLI::Range(0.0, 1e6));
    run->add_option("--data-bytes", plan.data_bytes, "random ones, in each transfer")
        ->check(CLI::Range(size_t{0}, data_bytes_max));
    std::string token;
    run->add_option("--token", token, "an ERC-20 whose coins are sent in the place of money");
    run->add_flag("--named", plan.is_named, "gives each transfer a new name")
        ->excludes("--data-bytes");
    run->add_option("--recipients", plan.recipients, "accounts, a random one for each transfer")
        ->check(CLI::Range(size_t{1}, recipients_max));
    run->add_option("--kill-at", options.kill_at_s, "seconds after measuring began");
    run->add_option("--kill-pid", options.kill_pid, "process to kill -9 then");
    bool has_timeline = false;
    run->add_flag("--timeline", has_timeline,
                  "first prints the Unix time in ms at which measuring begins, and at the end "
                  "the seconds from then to each receipt");
    CLI::App* accounts = app.add_subcommand("accounts", "the senders' addresses, one a line");
    accounts->add_option("--count", count);
    accounts->add_option("--recipients", recipients, "then so many of whom they may pay")
        ->check(CLI::Range(size_t{0}, recipients_max));
    bool as_slots = false;
    accounts->add_flag("--slots", as_slots, "the slots of their balances in an ERC-20 instead");
    CLI11_PARSE(app, argc, argv);
    if (accounts->parsed()) {
        print_accounts(count, recipients, as_slots);
        return 0;
    }
    for (const std::string& text : endpoints) options.endpoints.push_back(parse_endpoint(text));
    if (!token.empty()) plan.token = parse_token(token);
    plan.each = (transfers_max + options.clients - 1) / options.clients;
    run_load(options, plan, recording, has_timeline);
    return 0;
}

}  // namespace
}  // namespace holdfast::bench

int main(int argc, char** argv) {
    try {
        return holdfast::bench::parse_and_run(argc, argv);
    } catch (const std::exception& error) {
        fmt::print(stderr, "holdfast_load: {}\n", error.what());
        return 1;
    }
}
