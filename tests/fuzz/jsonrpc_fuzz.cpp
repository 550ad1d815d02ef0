// Requests of any client: each gets one response, and its JSON is valid. An input is a body of
// JSON-RPC, or a line as in "POST /v1/transactions {}". It may use PopulatedLedger's $placeholders.
#include <deque>

#include "api/rest/rest.h"
#include "api/testing/test_access.h"
#include "api/testing/test_populated_ledger.h"
#include "json_mutator.h"
#include "ledger/verify/verify.h"
#include "oidc/testing/test_tokens.h"

namespace {

using namespace holdfast;

/// Everything on the caller's thread.
class InlineLoop : public api::Loop {
  public:
    void post(std::function<void()> work) override { queue_.push_back(std::move(work)); }
    void dispatch(std::function<void()> work) override { work(); }
    bool run(api::Work, std::function<void()> work) override {
        queue_.push_back(std::move(work));
        return true;
    }
    [[nodiscard]] Instant now() const override { return time; }
    [[nodiscard]] size_t queued(api::Work) const override { return queue_.size(); }

    void drain() {
        while (!queue_.empty()) {
            const auto work = std::move(queue_.front());
            queue_.pop_front();
            work();
        }
    }
    Instant time;

  private:
    std::deque<std::function<void()>> queue_;
};

/// After it is populated, it drops all transactions, so that no input affects the next.
class FrozenBackend : public api::testing::TestBackend {
  public:
    FrozenBackend() : TestBackend(api::testing::PopulatedLedger::make_genesis()) {
        populated.emplace(*this);
    }
    void submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) override {
        if (!populated) return TestBackend::submit(std::move(transaction), std::move(done));
        if (done) done({});
    }
    void submit_ready(ledger::TransactionPtr, std::function<void(Status)> done) override {
        done({});
    }

    std::optional<api::testing::PopulatedLedger> populated;
};

class Sink : public api::Subscriber {
  public:
    void push(std::shared_ptr<const std::string>) override {}
};

/// The input as a client's JWT, as each of its parts, and as an issuer's documents.
void read_as_jwt(std::string_view text) {
    using namespace oidc::testing;
    static const oidc::KeySet keys = keys_of(example_jwk());
    const oidc::TokenRules rules = example_rules("realm_access.roles");
    static const std::string valid = jwt_of(named_header, signed_claims);
    for (const std::string& jwt :
         {std::string(text), jwt_of(text, signed_claims), jwt_of(named_header, text)})
        if (const auto token = oidc::read_token(jwt, rules))
            CHECK(jwt == valid || !oidc::check_signature(*token, keys), "no token is forged");
    if (const auto others = oidc::parse_key_set(text))
        std::ignore = oidc::check_signature(*oidc::read_token(valid, rules), *others);
    std::ignore = oidc::keys_url_in(text, rules.issuer);
}

/// Removes the text up to `separator` from `rest`, and returns it.
std::string take_until(std::string_view& rest, char separator) {
    std::string taken(rest.substr(0, rest.find(separator)));
    rest.remove_prefix(std::min(taken.size() + 1, rest.size()));
    return taken;
}

void serve(api::Service& service, std::string_view input, const api::Caller& caller,
           const api::RestReply& reply) {
    if (!input.starts_with("GET ") && !input.starts_with("POST "))
        return api::serve_rpc(service, input, caller,
                              [reply](std::string body) { reply({.body = std::move(body)}); });
    const std::string method = take_until(input, ' '), target = take_until(input, ' ');
    std::string_view query = target;
    const std::string path = take_until(query, '?');
    api::serve_rest(service,
                    {.method = method,
                     .path = path,
                     .query = std::string(query),
                     .body = std::string(input),
                     .caller = caller},
                    reply);
}

/// Chance does not find a method's name, so they come from the tables that list all of them.
std::string valid_request(Random& random) {
    const auto draw = [&](const auto& calls) {
        const auto& call = calls[random.below(calls.size())];
        if (const size_t blank = call.name.find(' '); blank != std::string_view::npos)
            return fmt::format("{} {}", call.name.substr(0, blank), call.params);
        return fmt::format(R"({{"jsonrpc":"2.0","id":1,"method":"{}","params":{}}})", call.name,
                           call.params);
    };
    return random.chance(1, 4) ? draw(api::testing::open_calls) : draw(api::testing::guarded_calls);
}

}  // namespace

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t size_max,
                                          unsigned seed) {
    Random random(seed);
    if (random.chance(1, 20)) return fuzz::replace_input(data, size_max, valid_request(random));
    return fuzz::JsonMutator(random.next(), "params").mutate(data, size, size_max);
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    read_as_jwt(text_of({data, size}));
    static FrozenBackend backend;
    const auto loop = std::make_shared<InlineLoop>();
    api::ServerConfig config;
    config.request_timeout_ms = 1000;
    const auto service = std::make_shared<api::Service>(config, backend, Logger(), loop);
    const auto sink = std::make_shared<Sink>();
    const api::Caller caller{.trust = api::Trust::operators,
                             .consistency = api::Consistency::linearizable,
                             .subscriber = sink};
    int responses = 0;
    serve(*service, backend.populated->fill(text_of({data, size})), caller,
          [&](const api::RestResponse& response) {
              ++responses;
              if (response.body.empty() || response.content_type != "application/json") return;
              CHECK(fuzz::read_json(response.body).has_value(), "a response is JSON");
          });
    loop->drain();
    // Synchronous sends wait for a block that never comes.
    loop->time += std::chrono::seconds(10);
    service->tick();
    loop->drain();
    CHECK(responses == 1 && service->live().empty(), "each request gets one response");
    service->hub().drop(*sink);
    service->abandon();
    return 0;
}
