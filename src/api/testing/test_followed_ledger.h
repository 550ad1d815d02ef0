// For tests of clients that follow events: a ledger whose history a test can change, behind a
// service without threads. The test decides when work runs, and what time it is.
#pragma once

#include <boost/json.hpp>

#include "api/methods/rpc.h"
#include "ledger/state/meta.h"
#include "ledger/testing/test_chain.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {

namespace json = boost::json;
namespace led = ledger::testing;

struct SteppedLoop : Loop {
    void post(std::function<void()> work) override { queue.push_back(std::move(work)); }
    void dispatch(std::function<void()> work) override { post(std::move(work)); }
    bool run(Work /*kind*/, std::function<void()> work) override {
        if (!is_full) post(std::move(work));
        return !is_full;
    }
    [[nodiscard]] Instant now() const override { return clock; }
    [[nodiscard]] size_t queued(Work /*kind*/) const override { return queue.size(); }
    void step() {
        const auto work = std::move(queue.front());
        queue.pop_front();
        work();
    }
    void drain() {
        while (!queue.empty()) step();
    }

    std::deque<std::function<void()>> queue;
    Instant clock{1h};
    bool is_full = false;
};

struct FollowedBackend : Backend {
    explicit FollowedBackend(chain::Genesis first) : history(std::move(first)) {}
    [[nodiscard]] const chain::Genesis& genesis() const override { return history.genesis(); }
    [[nodiscard]] Hash32 genesis_hash() const override { return reader().genesis(); }
    [[nodiscard]] ledger::LedgerView reader() const override { return history.reader(); }
    [[nodiscard]] Status check_current() const override { return current; }
    void submit(ledger::TransactionPtr, std::function<void(Status)>) override {}
    void submit_ready(ledger::TransactionPtr, std::function<void(Status)>) override {}
    void status(std::function<void(node::NodeStatus)> done) override { done({}); }
    void subscribe(BlockListener listener) override { on_block = std::move(listener); }
    void subscribe_rolled_back(RolledBackListener listener) override {
        on_rolled_back = std::move(listener);
    }
    void fetch_range(Height height, std::function<void(Result<Buffer>)> done) override {
        if (!ranges.contains(height)) return Backend::fetch_range(height, done);
        done(ranges.at(height));
    }

    led::TestChain history;
    Status current;
    BlockListener on_block;
    RolledBackListener on_rolled_back;
    std::map<Height, Buffer> ranges;  ///< of one block each
};

struct RecordingSubscriber : Subscriber {
    void push(std::shared_ptr<const std::string> /*message*/) override { ++notices; }
    void end_at_gap(std::string_view why) override { gap = why; }
    size_t notices = 0;
    std::string gap;
};

class FollowedLedger : public ::testing::Test {
  protected:
    using Response = std::shared_ptr<json::value>;  ///< a JSON null until it has come

    explicit FollowedLedger(chain::Genesis genesis = led::genesis_with_contracts())
        : backend(std::move(genesis)) {
        restart_service();
    }
    void TearDown() override { service->abandon(); }

    /// Empties all caches.
    void restart_service() {
        ServerConfig config;
        config.safe_retries = true;
        service = std::make_shared<Service>(config, backend, Logger{}, loop);
        service->start();
    }
    /// Adds a block with so many logs.
    static BlockPtr emit_on(led::TestChain& history, int logs) {
        using enum evm::Opcode;
        if (logs == 0) return std::make_shared<ledger::Executed>(history.execute({}));
        const auto swap = static_cast<evm::Opcode>(0x90);
        const int loop_start = static_cast<int>(led::assemble({logs}).size());
        const auto creation = led::make_transaction(
            {.from = 0,
             .nonce = history.account(led::account_address(0)).nonce,
             .to = std::nullopt,
             .data =
                 led::assemble({logs, jumpdest, 0, 0, log0, 1, swap, sub, dup1, loop_start, jumpi}),
             .gas_limit = 16'000'000});
        return std::make_shared<ledger::Executed>(
            history.ledger().execute(history.payload({creation})));
    }
    void emit(std::initializer_list<int> blocks) {
        for (const int logs : blocks) backend.on_block(emit_on(backend.history, logs));
    }
    void roll_back_to(uint64_t height) {
        backend.on_rolled_back(std::make_shared<ledger::RolledBack>(
            backend.history.ledger().roll_back(Height(height)).value()));
    }
    /// Takes the snapshot of a node that is three blocks ahead, each with a log.
    void skip_three_blocks() {
        led::TestChain ahead(backend.genesis());
        ahead.restart_from_copy(env::copy_of(*backend.history.store));
        for (int i = 0; i < 3; ++i) emit_on(ahead, 1);
        ASSERT_TRUE(led::take_snapshot(backend.history.ledger(), ahead));
    }
    void archive_upto(uint64_t last) {
        archive_while_serving(last);
        restart_service();
    }
    /// The service keeps its filters and caches.
    void archive_while_serving(uint64_t last) {
        for (Height height(1); height.value <= last; ++height)
            backend.ranges[height] =
                make_buffer(archive::read_range(backend.reader(), height, height).value());
        set_meta(ledger::keys::archived, last);
        backend.history.ledger().prune(Height(last + 1));
    }
    void set_meta(std::string_view key, uint64_t number) {
        backend.history.store->write(
            {{env::Column::meta, to_bytes(key), ledger::encode_number(number)}});
    }

    Response send(std::string_view method, json::array params, const Caller& caller = {}) {
        const json::object request{
            {"jsonrpc", "2.0"}, {"id", 1}, {"method", method}, {"params", std::move(params)}};
        auto response = std::make_shared<json::value>();
        serve_rpc(*service, json::serialize(request), caller,
                  [response](const std::string& text) { *response = json::parse(text); });
        return response;
    }
    json::value query(std::string_view method, json::array params, const Caller& caller = {}) {
        const Response response = send(method, std::move(params), caller);
        loop->drain();
        return std::move(*response);
    }
    void advance(Duration time) {
        loop->clock += time;
        service->tick();
        loop->drain();
    }
    /// "3" for a list, "3 up to 0x2" for a page, and for an error its name or code.
    static std::string summary(const json::value& response) {
        if (response.is_null()) return "pending";
        if (const json::value* error = response.as_object().if_contains("error")) {
            const json::value* data = error->as_object().if_contains("data");
            return data == nullptr ? json::serialize(error->at("code"))
                                   : data->at("code").as_string().c_str();
        }
        const json::value& result = response.at("result");
        if (result.is_array()) return std::to_string(result.get_array().size());
        return fmt::format("{} up to {}", result.at("logs").as_array().size(),
                           result.at("cursor").at("blockNumber").as_string().c_str());
    }

    FollowedBackend backend;
    std::shared_ptr<SteppedLoop> loop = std::make_shared<SteppedLoop>();
    std::shared_ptr<Service> service;
};

}  // namespace holdfast::api::testing
