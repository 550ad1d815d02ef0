// What a node is asked, and what is sent to the links contract of its ledger.
#include "app/links/linked_node.h"

#include <algorithm>
#include <cstdlib>
#include <ranges>

#include <fmt/format.h>

#include "app/client/fetch_status.h"
#include "app/client/member_changes.h"
#include "app/client/parameters_client.h"
#include "app/client/recoveries.h"
#include "app/client/sender.h"
#include "app/config/keys.h"
#include "crypto/hash.h"
#include "ledger/bundle_logs.h"
#include "ledger/contracts/links/links.h"
#include "mempool/mempool.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

constexpr uint64_t timeout_ms = 5'000;
/// In one request.
constexpr size_t bundles_at_once = 100;

std::unexpected<Error> malformed(const RpcClient& client, std::string_view what) {
    return fail(errc::rpc_malformed, fmt::format("{}: {}", client.url(), what));
}

std::optional<chain::BundleStatus> status_from(std::string_view name) {
    for (uint8_t one = 0; one <= static_cast<uint8_t>(chain::BundleStatus::aborted); ++one)
        if (to_string(static_cast<chain::BundleStatus>(one)) == name)
            return static_cast<chain::BundleStatus>(one);
    return std::nullopt;
}

struct ShownPart : ledger::BundlePart {
    void read(Fields& json) {
        json.parsed("fate", record.status, status_from)("heard", record.reporters)("time", time);
        // A release that does not write these has no rules that set them.
        json.if_present("awaited", record.awaited).if_present("kept", record.is_kept);
    }
};

/// holdfast_bundle.
struct ShownBundle {
    ShownPart part;
    std::optional<ShownPart> newest;  ///< only a ledger with proof of work reports it separately
    std::optional<Bytes> statement;   ///< null while such a ledger has no final block
    void read(Fields& json) {
        part.read(json);
        json("newest", newest)("word", statement);
        if (!newest && !statement) json.refuse("word", "a statement about the bundle");
    }
};

Result<links::Report> report_in(const RpcClient& client, const RpcResponse& response) {
    const auto shown = TRY(decode_response<ShownBundle>("holdfast_bundle", response));
    links::Report report{
        .part = shown.part, .statement = {}, .newest = shown.newest.value_or(shown.part)};
    if (!shown.statement) return report;
    auto statement = chain::decode_storage_proof(*shown.statement);
    if (!statement) return malformed(client, "the statement about a bundle is invalid");
    report.statement = std::move(*statement);
    return report;
}

/// An entry of holdfast_linkedLedgers.
struct ShownLink {
    struct Milestone : ledger::TrackedBlock {
        void read(Fields& json) { json("height", height)("since", since)("mark", checkpoint); }
    };
    Hash32 name;
    links::FollowStatus followed;

    void read(Fields& json) {
        ledger::Link& link = followed.link;
        std::string engine;
        std::vector<Milestone> milestones;
        json("ledger", name)("engine", engine)("height", link.height)("members", link.members);
        // Any account can link a ledger. An engine of a later release must not hide the others.
        link.engine = chain::engine_kind_from(engine).value_or(chain::EngineKind::bft);
        json.if_present("milestones", milestones);
        if (milestones.empty()) return;
        ledger::TrackedChain& tracked = followed.tracked.emplace();
        json("finalDepth", tracked.pow.final_depth)("intervalMs", tracked.pow.interval_ms);
        json("work", tracked.work);
        for (const Milestone& one : milestones) {
            if (one.height <= link.height) tracked.final = tracked.milestones.size();
            tracked.milestones.push_back(one);
        }
    }
};

/// An entry of holdfast_memberSteps.
struct ShownStep {
    Height height;
    Bytes encoded;
    void read(Fields& json) { json("height", height)("step", encoded); }
};

/// holdfast_workOnTop.
struct ShownWork : links::ConfirmingWork {
    void read(Fields& json) {
        json("mark", checkpoint)("head", head)("work", work).if_present("run", run);
    }
};

/// holdfast_astray.
struct ShownMisplaced : ledger::MisplacedPage {
    struct Account : ledger::MisplacedAccount {
        void read(Fields& json) { json("account", account)("balance", balance)("home", home); }
    };
    void read(Fields& json) {
        std::vector<Account> shown;
        // Before rules 6 no money could be moved to contracts, so older releases list none.
        json.quantity("next", next)("accounts", shown).if_present("contracts", contracts);
        accounts.assign(shown.begin(), shown.end());
    }
};

/// holdfast_rules.
struct ShownRules : chain::RuleSet {
    void read(Fields& json) { json("rules", number); }
};

std::vector<json::array> each(const std::vector<Address>& accounts, const char* block = nullptr) {
    std::vector<json::array> params;
    for (const Address& account : accounts) {
        params.push_back({to_hex0x(account.view())});
        if (block != nullptr) params.back().emplace_back(block);
    }
    return params;
}

/// A call that another one has made needless is as good as sent.
Status outcome_of(const RpcResponse& response) {
    if (response || response.error().is(mempool::errc::already_known)) return {};
    if (was_outrun(response.error())) return fail(links::errc::outrun, response.error().detail);
    return std::unexpected(response.error());
}

}  // namespace

std::vector<std::string> ledgers_in_environment() {
    std::vector<std::string> entries;
    const char* text = std::getenv(ledgers_variable);
    for (const auto entry : std::string_view(text == nullptr ? "" : text) | std::views::split(','))
        if (!entry.empty()) entries.emplace_back(entry.begin(), entry.end());
    return entries;
}

std::optional<LedgerEndpoint> parse_ledger_place(std::string_view text) {
    const size_t sign = text.find('=');
    if (sign == std::string_view::npos || sign == 0 || sign + 1 == text.size()) return std::nullopt;
    const std::string_view name = text.substr(0, sign);
    const auto is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '_';
    };
    if (!std::ranges::all_of(name, is_plain)) return std::nullopt;
    return LedgerEndpoint{.name = std::string(name),
                          .endpoint = std::string(text.substr(sign + 1))};
}

Status check_links_rules(std::string_view where, chain::RuleSet rules) {
    if (rules.links_ledgers()) return {};
    return fail(errc::links_unknown,
                fmt::format("{}: its ledger goes by rules {}, and others are known from rules 5 "
                            "on: its operators can vote for them, with `holdfast rules`",
                            where, rules.number));
}

bool is_failed_execution(const CallError& error) {
    return error.rpc_code != 0 && error.http_status == 0 && error.name.empty();
}

LinkedNode::LinkedNode(const LedgerEndpoint& place)
    : place_(place), client_(place.endpoint, timeout_ms, place.reader) {
    if (place.key) client_.read_as(*place.key);
    if (place.own_ledger) client_.sign_no_pass_for(*place.own_ledger);
}

Result<std::unique_ptr<LinkedNode>> LinkedNode::connect(const LedgerEndpoint& place) {
    std::unique_ptr<LinkedNode> node(new LinkedNode(place));
    const auto rules = TRY(node->rules());
    TRY(check_links_rules(node->client_.url(), rules));
    node->ledger_ = TRY(node->home({})).ledger;
    const auto nothing =
        node->client_.fetch<ShownBundle>("holdfast_bundle", {to_hex0x(Hash32{}.view())});
    if (nothing) {
        node->is_final_by_work_ = nothing->newest.has_value();
        return node;
    }
    // A new private ledger refuses this until it has a certificate, and an overloaded node may
    // refuse it too. So a refusal does not show how blocks become final.
    if (nothing.error().code != errc::rpc_refused) return std::unexpected(nothing.error());
    const auto status = TRY(node->client_.fetch<StatusResponse>("holdfast_status"));
    if (!status.facts) return std::unexpected(nothing.error());
    node->is_final_by_work_ =
        chain::engine_kind_from(status.facts->engine) == chain::EngineKind::pow;
    return node;
}

CallResult<LinkedNode::Home> LinkedNode::home(const Address& account) {
    return client_.fetch<Home>("holdfast_home", {to_hex0x(account.view())});
}

Result<bool> LinkedNode::is_private() {
    const auto status = TRY(fetch_whole_status(client_));
    const auto engine = chain::engine_kind_from(status.facts->engine);
    return engine && chain::traits_of(*engine).is_private;
}

Result<chain::Recoveries> LinkedNode::recoveries() {
    return fetch_recoveries(calls_of(client_));
}

Result<Hash32> LinkedNode::instance() {
    const auto all = TRY(recoveries());
    return all.empty() ? ledger_ : all.back().name();
}

Status LinkedNode::confirm_newest() {
    if (is_final_by_work_) return {};
    const RpcClient::SureReads sure(client_);
    const auto read = slot(ledger::open_count_slot());
    if (read) return {};
    return fail(read.error().code,
                fmt::format("the node of {} cannot confirm that it has the newest block, so name "
                            "another member's: {}",
                            name(), read.error().detail),
                read.error().repair);
}

Result<bool> LinkedNode::has_gone_back() {
    return !TRY(fetch_recovery_names(calls_of(client_))).all.empty();
}

// A node of an earlier version returns more than names.
Result<std::vector<Hash32>> LinkedNode::open_names() {
    std::vector<Hash32> names;
    bool is_brief = true;
    for (;;) {
        json::array params{U256(names.size()).to_hex_quantity()};
        if (is_brief) params.emplace_back(true);
        const auto response =
            client_.fetch<std::vector<ListedBundle>>("holdfast_openBundles", std::move(params));
        if (!response && is_brief && response.error().code == errc::rpc_refused) {
            is_brief = false;
            continue;
        }
        if (!response) return std::unexpected(response.error());
        if (response->empty()) return names;
        for (const ListedBundle& one : *response) names.push_back(one.name);
    }
}

CallResult<size_t> LinkedNode::read_bundles(uint64_t from, std::map<Hash32, chain::Bundle>& into) {
    const auto page = TRY(client_.fetch<std::vector<ListedBundle>>("holdfast_openBundles",
                                                                   {U256(from).to_hex_quantity()}));
    for (const ListedBundle& one : page)
        if (auto bundle = chain::decode_bundle(one.encoded.value_or(Bytes{})))
            into.emplace(bundle->name(), std::move(*bundle));
    return page.size();
}

CallResult<std::map<Hash32, chain::Bundle>> LinkedNode::fetch_open_bundles(
    const std::function<bool(const Hash32&)>& is_known) {
    const auto names = TRY(open_names());
    std::map<Hash32, chain::Bundle> found;
    for (size_t place = 0; place < names.size(); ++place) {
        if (is_known && is_known(names[place])) continue;
        const auto count = TRY(read_bundles(place, found));
        place += std::max<size_t>(count, 1) - 1;
    }
    if (is_known) std::erase_if(found, [&](const auto& one) { return is_known(one.first); });
    return found;
}

Result<links::NewBundles> LinkedNode::new_bundles(std::optional<Height> from) {
    const auto head = TRY(fetch_number(client_, "eth_blockNumber"));
    links::NewBundles found{.bundles = {}, .next = Height(head + 1)};
    // A node may have pruned older blocks, or refuse so many logs: then open_bundles finds the
    // rest.
    constexpr uint64_t blocks_max = 8192;  // some seconds of a busy ledger
    if (!from || from->value > head || head - from->value > blocks_max) return found;
    if (is_final_by_work_) {  // a block that is not final may be replaced by another one
        const auto final =
            TRY(client_.fetch<BlockResponse>("eth_getBlockByNumber", {"finalized", false}));
        found.next = std::max(*from, final.number.next());
    }
    const auto logs = TRY(fetch_link_logs(client_, {ledger::abi::topic(ledger::bundle_begun_event)},
                                          from, Height(head)));
    for (const LogResponse& one : logs)
        if (auto bundle = ledger::bundle_in(one.log.data))
            found.bundles.push_back(std::move(*bundle));
    return found;
}

Result<std::vector<links::Report>> LinkedNode::reports(const std::vector<Hash32>& bundles,
                                                       std::optional<Height> height) {
    std::vector<links::Report> all;
    for (size_t begin = 0; begin < bundles.size(); begin += bundles_at_once) {
        std::vector<json::array> params;
        for (size_t i = begin; i < std::min(begin + bundles_at_once, bundles.size()); ++i) {
            params.push_back({to_hex0x(bundles[i].view())});
            if (height) params.back().emplace_back(U256(height->value).to_hex_quantity());
        }
        const auto responses = TRY(client_.batch("holdfast_bundle", params));
        for (const auto& response : responses) {
            all.push_back(TRY(report_in(client_, response)));
        }
    }
    return all;
}

Result<std::map<Hash32, links::FollowStatus>> LinkedNode::followed() {
    auto shown = TRY(client_.fetch<std::vector<ShownLink>>("holdfast_linkedLedgers"));
    std::map<Hash32, links::FollowStatus> all;
    for (ShownLink& one : shown) all.emplace(one.name, std::move(one.followed));
    return all;
}

Result<std::optional<ledger::Link>> LinkedNode::link(const Hash32& ledger) {
    const auto all = TRY(followed());
    const auto found = all.find(ledger);
    return found == all.end() ? std::nullopt : std::optional(found->second.link);
}

Result<chain::MemberSet> LinkedNode::members() {
    return fetch_members(client_);
}

Result<std::vector<chain::MemberStep>> LinkedNode::member_steps(const ledger::Link& known) {
    return ledger::without_heights(TRY(ledger::member_steps_from(
        std::bind_front(&LinkedNode::steps_after, this), known.height, known.members)));
}

Result<std::vector<ledger::MemberStepAt>> LinkedNode::steps_after(Height after) {
    const auto shown = TRY(client_.fetch<std::vector<ShownStep>>(
        "holdfast_memberSteps", {U256(after.value).to_hex_quantity()}));
    std::vector<ledger::MemberStepAt> steps;
    for (const ShownStep& one : shown) {
        auto step = chain::decode_member_step(one.encoded);
        if (!step) return malformed(client_, "a change of its members is invalid");
        steps.push_back({.height = one.height, .step = std::move(*step)});
    }
    return steps;
}

Result<Bytes> LinkedNode::encoded_genesis() {
    auto bytes = TRY(client_.fetch<Bytes>("holdfast_encodedGenesis"));
    if (crypto::sha256(bytes) != ledger_) return malformed(client_, "another ledger's genesis");
    return bytes;
}

Result<bool> LinkedNode::is_gas_free() {
    return TRY(fetch_quantity(client_, "eth_gasPrice")).is_zero();
}

Result<links::ConfirmingWork> LinkedNode::confirming_work(Height height, uint64_t headers_max) {
    return client_.fetch<ShownWork>("holdfast_workOnTop", {U256(height.value).to_hex_quantity(),
                                                           U256(headers_max).to_hex_quantity()});
}

Result<uint64_t> LinkedNode::time_at(std::string_view block) {
    return TRY(client_.fetch<BlockResponse>("eth_getBlockByNumber", {block, false})).time_s;
}

Result<chain::RuleSet> LinkedNode::rules() {
    const auto shown = client_.fetch<ShownRules>("holdfast_rules");
    if (!shown && shown.error().is(RpcFailure::unknown_method)) return chain::RuleSet{1};
    return shown;
}

Status LinkedNode::check_evm(chain::Revision needed, std::string_view what) {
    return app::check_evm(TRY(client_.fetch<ParametersResponse>("holdfast_parameters")), needed,
                          fmt::format("on {}, {}", name(), what));
}

Result<uint64_t> LinkedNode::decision() {
    const auto parts = TRY(client_.fetch<std::optional<Parts>>("holdfast_parts"));
    return parts ? parts->decision : 0;
}

Result<ledger::MisplacedPage> LinkedNode::misplaced(Height from) {
    return client_.fetch<ShownMisplaced>("holdfast_astray", {U256(from.value).to_hex_quantity()});
}

Result<std::vector<links::PlacedAccount>> LinkedNode::accounts(
    const std::vector<Address>& accounts) {
    const auto responses = TRY(client_.batch("holdfast_home", each(accounts)));
    std::vector<links::PlacedAccount> found;
    for (const auto& response : responses) {
        const auto one = TRY(decode_response<Home>("holdfast_home", response));
        // No ledger has the name zero, so an account with an unknown home is not moved.
        found.push_back({.home = one.belongs.value_or(Hash32{}), .balance = one.balance});
    }
    return found;
}

Result<bool> LinkedNode::has_code(const Address& account) {
    return !TRY(client_.fetch<Bytes>("eth_getCode", {to_hex0x(account.view()), "latest"})).empty();
}

Result<std::vector<bool>> LinkedNode::are_sending(const std::vector<Address>& accounts) {
    const auto executed = TRY(client_.batch("eth_getTransactionCount", each(accounts, "latest")));
    const auto pooled = TRY(client_.batch("eth_getTransactionCount", each(accounts, "pending")));
    std::vector<bool> all;
    for (size_t i = 0; i < accounts.size(); ++i) {
        const auto done = decode_response<U256>("eth_getTransactionCount", executed[i]);
        const auto sent = decode_response<U256>("eth_getTransactionCount", pooled[i]);
        all.push_back(!done || !sent || *done != *sent);
    }
    return all;
}

Result<std::vector<U256>> LinkedNode::slots(std::span<const Hash32> keys) {
    std::vector<json::array> params;
    for (const Hash32& key : keys)
        params.push_back(
            {to_hex0x(ledger::links_address().view()), to_hex0x(key.view()), "latest"});
    const auto responses = TRY(client_.batch("eth_getStorageAt", params));
    std::vector<U256> values;
    for (const auto& response : responses)
        values.push_back(TRY(decode_response<U256>("eth_getStorageAt", response)));
    return values;
}

Result<U256> LinkedNode::balance(const Hash32& asset, const Address& owner) {
    const auto response = TRY(
        query_contract(client_, ledger::links_address(), ledger::encode_balance_of(asset, owner)));
    if (response.size() != ledger::abi::word_bytes)
        return malformed(client_, "the links contract has returned no balance");
    return ledger::abi::Decoder(response).number();
}

Result<Executed> LinkedNode::transact(const crypto::AccountKey& payer, Bytes call,
                                      uint64_t wait_ms) {
    return execute(client_, payer,
                   {.to = ledger::links_address(), .data = std::move(call), .wait_ms = wait_ms});
}

std::optional<Address> LinkedNode::sender() const {
    if (!place_.key) return std::nullopt;
    return account_of(*place_.key);
}

Result<std::vector<bool>> LinkedNode::would_succeed(const std::vector<Bytes>& calls) {
    std::vector<json::array> params;
    for (const Bytes& call : calls)
        params.push_back({json::object{{"from", to_hex0x(sender().value_or(Address{}).view())},
                                       {"to", to_hex0x(ledger::links_address().view())},
                                       {"data", to_hex0x(call)}},
                          "latest"});
    const auto responses = TRY(client_.batch("eth_call", params));
    std::vector<bool> all;
    for (const auto& response : responses) all.push_back(response.has_value());
    return all;
}

// A node that estimates the gas of a call also returns why it would revert.
Result<std::vector<Status>> LinkedNode::send(const std::vector<Bytes>& calls) {
    if (calls.empty()) return std::vector<Status>{};
    if (!place_.key) return fail(errc::key_unreadable, "no key pays for calls");
    const std::string from = to_hex0x(account_of(*place_.key).view());
    const std::string contract = to_hex0x(ledger::links_address().view());
    std::vector<json::array> params;
    for (const Bytes& call : calls)
        params.push_back(
            {json::object{{"from", from}, {"to", contract}, {"data", to_hex0x(call)}}});
    const auto gas = TRY(client_.batch("eth_estimateGas", params));
    const auto price = TRY(fetch_quantity(client_, "eth_gasPrice"));
    const auto nonce = TRY(fetch_number(client_, "eth_getTransactionCount", {from, "pending"}));
    if (chain_id_ == 0) chain_id_ = TRY(fetch_number(client_, "eth_chainId"));
    std::vector<Status> done;
    std::vector<json::array> raw;
    std::vector<size_t> places;
    for (size_t i = 0; i < calls.size(); ++i) {
        const auto needed = decode_response<U256>("eth_estimateGas", gas[i]);
        done.push_back(needed ? Status() : Status(std::unexpected(needed.error())));
        if (!needed) continue;
        chain::Transaction transaction;
        transaction.chain_id = chain_id_;
        transaction.nonce = nonce + raw.size();
        offer_for_gas(transaction, price);
        // The calls before it in the block may leave it more to do.
        transaction.gas_limit = needed->low64() + needed->low64() / 4 + 50'000;
        transaction.to = ledger::links_address();
        transaction.data = calls[i];
        const auto ready = TRY(sign(std::move(transaction), *place_.key));
        raw.push_back({to_hex0x(ready.raw)});
        places.push_back(i);
    }
    if (raw.empty()) return done;
    const auto sent = TRY(client_.batch("eth_sendRawTransaction", raw));
    for (size_t i = 0; i < places.size(); ++i) done[places[i]] = outcome_of(sent[i]);
    return done;
}

}  // namespace holdfast::app
