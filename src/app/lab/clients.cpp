// Each client sends to itself, so only fees use up its money.
#include "app/lab/clients.h"

#include <fmt/format.h>

#include "app/config/development.h"
#include "app/config/keys.h"
#include "crypto/hash.h"

namespace holdfast::app {
namespace {

constexpr std::chrono::milliseconds client_pause{80}, report_pause{100};
constexpr std::chrono::milliseconds fund_pause{30'000}, fund_retry_pause{500};
constexpr uint64_t client_timeout_ms = 1'000;
/// The fees of some hours.
constexpr uint64_t client_ether = 5;

LoadOptions light_load(RunLog& log, Audit& audit, std::vector<std::string> endpoints, bool is_pow) {
    // A block of proof of work takes seconds to become final.
    LoadOptions options{.endpoints = std::move(endpoints),
                        .keys = {},
                        .window = is_pow ? size_t{16} : size_t{4},
                        .timeout_ms = client_timeout_ms,
                        .drain_ms = 0};
    for (size_t i = 0; i < lab_clients; ++i)
        options.keys.emplace_back(lab_key(fmt::format("client {}", i)));
    options.wait_turn = [&log, is_pow] { return log.wait_turn(client_pause * (is_pow ? 3 : 1)); };
    options.on_acknowledged = [&log, &audit](const Hash32& hash, uint64_t height) {
        audit.acknowledge(hash, height, log.now_ms(), log.wakings());
    };
    options.needs_final = is_pow;
    return options;
}

}  // namespace

crypto::SecretKey lab_key(std::string_view name) {
    const std::string text = fmt::format("holdfast lab: {}", name);
    crypto::SecretKey key;
    std::ranges::copy(crypto::sha256(view_of(text)).bytes, key.bytes.begin());
    return key;
}

Clients::Clients(RunLog& log, Audit& audit, std::vector<std::string> endpoints, bool is_pow)
    : log_(log),
      audit_(audit),
      options_(light_load(log, audit, std::move(endpoints), is_pow)),
      load_(options_),
      reporter_([this] { report(); }),
      funder_([this] { keep_funded(); }) {
    load_.start();
}

void Clients::report() {
    while (log_.wait_turn(report_pause)) {
        const Audit::Totals totals = audit_.totals();
        log_.add({{"type", "load"},
                  {"acknowledged", totals.acknowledged},
                  {"checked", totals.checked},
                  {"everywhere", totals.everywhere},
                  {"lost", totals.lost},
                  {"pause", totals.pause_max_ms}},
                 "load");
    }
}

void Clients::keep_funded() {
    std::chrono::milliseconds pause{0};
    for (size_t turn = 0; log_.wait_turn(pause); ++turn) {
        RpcClient client(options_.endpoints[turn % options_.endpoints.size()], client_timeout_ms);
        client.read_as(development_accounts().back().key);
        pause = fund(client) ? fund_pause : fund_retry_pause;
    }
}

Status Clients::fund(RpcClient& client) const {
    if (TRY(fetch_quantity(client, "eth_gasPrice")).is_zero()) return {};
    const DevelopmentAccount& payer = development_accounts().back();
    for (const crypto::AccountKey& key : options_.keys) {
        const Address account = account_of(key);
        const auto balance =
            TRY(fetch_quantity(client, "eth_getBalance", {to_hex0x(account.view()), "latest"}));
        if (balance >= ether(1)) continue;
        auto payment = TRY(prepare(client, payer.address, account, ether(client_ether), {}));
        const auto signed_one = TRY(sign(std::move(payment), payer.key));
        TRY(client.call("eth_sendRawTransaction", {to_hex0x(signed_one.raw)}));
    }
    return {};
}

}  // namespace holdfast::app
