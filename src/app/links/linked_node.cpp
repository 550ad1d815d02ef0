// What a node is asked, and what is sent to the links contract of its ledger.
#include "app/links/linked_node.h"

#include <algorithm>
#include <cstdlib>
#include <ranges>

#include <fmt/format.h>

#include "app/client/fetch_status.h"
#include "app/client/json_at.h"
#include "app/client/member_changes.h"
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

Hash32 hash_at(const json::value& response, const char* path) {
    return fixed_from_hex<Hash32>(text_at(response, path)).value_or(Hash32{});
}

chain::BundleStatus status_from(std::string_view name) {
    for (uint8_t one = 0; one <= static_cast<uint8_t>(chain::BundleStatus::aborted); ++one)
        if (to_string(static_cast<chain::BundleStatus>(one)) == name)
            return static_cast<chain::BundleStatus>(one);
    return chain::BundleStatus::unknown;
}

/// Only a ledger with proof of work reports it separately.
const json::object* newest_of(const json::value& response) {
    const json::value* found = field_at(response, "/newest");
    return found == nullptr ? nullptr : found->if_object();
}

ledger::BundlePart part_at(const json::value& response) {
    return {.record = {.status = status_from(text_at(response, "/fate")),
                       .reporters = number_at(response, "/heard"),
                       .awaited = number_at(response, "/awaited"),
                       .is_kept = is_true_at(response, "/kept"),
                       .place = 0,
                       .since = {}},
            .time = number_at(response, "/time")};
}

Result<links::Report> report_in(const RpcClient& client, const RpcResponse& response) {
    if (!response) return std::unexpected(response.error());
    links::Report report{.part = part_at(*response), .statement = {}, .newest = {}};
    const json::object* newest = newest_of(*response);
    report.newest = newest == nullptr ? report.part : part_at(*newest);
    const std::string text = text_at(*response, "/word");
    if (text.empty() && newest != nullptr) return report;  // no block is final yet
    const auto bytes = from_hex(text);
    auto statement = bytes ? chain::decode_storage_proof(*bytes) : fail(errc::rpc_malformed);
    if (!statement) return malformed(client, "the statement about a bundle is invalid");
    report.statement = std::move(*statement);
    return report;
}

ledger::TrackedChain tracked_chain_in(const json::value& link, const json::array& milestones) {
    ledger::TrackedChain tracked;
    tracked.pow.final_depth = number_at(link, "/finalDepth");
    tracked.pow.interval_ms = number_at(link, "/intervalMs");
    tracked.work = amount_at(link, "/work");
    for (const json::value& one : milestones) {
        tracked.milestones.push_back({.height = Height(number_at(one, "/height")),
                                      .since = number_at(one, "/since"),
                                      .checkpoint = hash_at(one, "/mark")});
        if (tracked.milestones.back().height.value <= number_at(link, "/height"))
            tracked.final = tracked.milestones.size() - 1;
    }
    return tracked;
}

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

LinkedNode::LinkedNode(const LedgerEndpoint& place)
    : place_(place), client_(place.endpoint, timeout_ms) {
    if (place.key) client_.read_as(*place.key);
    if (place.own_ledger) client_.sign_no_pass_for(*place.own_ledger);
}

Result<std::unique_ptr<LinkedNode>> LinkedNode::connect(const LedgerEndpoint& place) {
    std::unique_ptr<LinkedNode> node(new LinkedNode(place));
    const auto rules = TRY(node->rules());
    TRY(check_links_rules(node->client_.url(), rules));
    const auto status = TRY(node->client_.call("holdfast_home", {to_hex0x(Address{}.view())}));
    const auto ledger = fixed_from_hex<Hash32>(text_at(status, "/ledger"));
    if (!ledger) return malformed(node->client_, "a ledger without a name");
    node->ledger_ = *ledger;
    const auto nothing = node->client_.call("holdfast_bundle", {to_hex0x(Hash32{}.view())});
    // A new private ledger refuses this until it has a certificate. Silence says nothing.
    if (!nothing && nothing.error().code == errc::rpc_unreachable)
        return std::unexpected(nothing.error());
    node->is_final_by_work_ = nothing && newest_of(*nothing) != nullptr;
    return node;
}

Result<bool> LinkedNode::is_private() {
    const auto status = TRY(fetch_status(client_));
    const auto engine = chain::engine_kind_from(text_at(status, "/engine"));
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
    client_.read_surely(true);
    const auto read = slot(ledger::open_count_slot());
    client_.read_surely(false);
    if (read) return {};
    return fail(read.error().code,
                fmt::format("the node of {} cannot confirm that it has the newest block, so name "
                            "another member's: {}",
                            name(), read.error().detail));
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
        const auto response = client_.call("holdfast_openBundles", std::move(params));
        if (!response && is_brief && response.error().code == errc::rpc_refused) {
            is_brief = false;
            continue;
        }
        if (!response) return std::unexpected(response.error());
        if (!response->is_array()) return malformed(client_, "no list of bundles");
        if (response->get_array().empty()) return names;
        for (const json::value& one : response->get_array()) names.push_back(hash_at(one, "/name"));
    }
}

CallResult<size_t> LinkedNode::read_bundles(uint64_t from, std::map<Hash32, chain::Bundle>& into) {
    const auto response = TRY(client_.call("holdfast_openBundles", {U256(from).to_hex_quantity()}));
    if (!response.is_array()) return malformed(client_, "no list of bundles");
    for (const json::value& one : response.get_array()) {
        const auto bytes = from_hex(text_at(one, "/bundle"));
        auto bundle = bytes ? chain::decode_bundle(*bytes) : fail(errc::rpc_malformed);
        if (bundle) into.emplace(bundle->name(), std::move(*bundle));
    }
    return response.get_array().size();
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
    constexpr uint64_t blocks_max = 1000;
    if (!from || from->value > head || head - from->value > blocks_max) return found;
    if (is_final_by_work_) {  // a block that is not final may be replaced by another one
        const auto final = TRY(client_.call("eth_getBlockByNumber", {"finalized", false}));
        found.next = std::max(*from, Height(amount_at(final, "/number").low64() + 1));
    }
    const auto logs = TRY(client_.call(
        "eth_getLogs",
        {json::object{{"address", to_hex0x(ledger::links_address().view())},
                      {"topics", {to_hex0x(ledger::abi::topic(ledger::bundle_begun_event).view())}},
                      {"fromBlock", U256(from->value).to_hex_quantity()},
                      {"toBlock", U256(head).to_hex_quantity()}}}));
    if (!logs.is_array()) return malformed(client_, "no list of logs");
    for (const json::value& log : logs.get_array()) {
        const auto data = from_hex(text_at(log, "/data"));
        auto bundle = data ? ledger::bundle_in(*data) : std::nullopt;
        if (bundle) found.bundles.push_back(std::move(*bundle));
    }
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
    const auto response = TRY(client_.call("holdfast_linkedLedgers"));
    if (!response.is_array()) return malformed(client_, "no list of ledgers");
    std::map<Hash32, links::FollowStatus> all;
    for (const json::value& one : response.get_array()) {
        links::FollowStatus followed{
            .link = {.engine = chain::engine_kind_from(text_at(one, "/engine"))
                                   .value_or(chain::EngineKind::bft),
                     .height = Height(number_at(one, "/height")),
                     .members = hash_at(one, "/members"),
                     .instance = {}}};
        if (const json::array& milestones = list_at(one, "/milestones"); !milestones.empty())
            followed.tracked = tracked_chain_in(one, milestones);
        all.emplace(hash_at(one, "/ledger"), std::move(followed));
    }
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
    const auto response =
        TRY(client_.call("holdfast_memberSteps", {U256(after.value).to_hex_quantity()}));
    if (!response.is_array()) return malformed(client_, "no list of steps");
    std::vector<ledger::MemberStepAt> steps;
    for (const json::value& one : response.get_array()) {
        const auto bytes = from_hex(text_at(one, "/step"));
        auto step = bytes ? chain::decode_member_step(*bytes) : fail(errc::rpc_malformed);
        if (!step) return malformed(client_, "a change of its members is invalid");
        steps.push_back({.height = Height(number_at(one, "/height")), .step = std::move(*step)});
    }
    return steps;
}

Result<Bytes> LinkedNode::encoded_genesis() {
    const auto genesis = TRY(client_.call("holdfast_encodedGenesis"));
    auto bytes =
        genesis.is_string() ? from_hex(std::string_view(genesis.get_string())) : std::nullopt;
    if (!bytes) return malformed(client_, "no encoded genesis");
    if (crypto::sha256(*bytes) != ledger_) return malformed(client_, "another ledger's genesis");
    return std::move(*bytes);
}

Result<bool> LinkedNode::is_gas_free() {
    return TRY(fetch_quantity(client_, "eth_gasPrice")).is_zero();
}

Result<links::ConfirmingWork> LinkedNode::confirming_work(Height height, uint64_t headers_max) {
    const auto response =
        TRY(client_.call("holdfast_workOnTop", {U256(height.value).to_hex_quantity(),
                                                U256(headers_max).to_hex_quantity()}));
    return links::ConfirmingWork{.checkpoint = hash_at(response, "/mark"),
                                 .head = Height(number_at(response, "/head")),
                                 .work = amount_at(response, "/work"),
                                 .run = from_hex(text_at(response, "/run")).value_or(Bytes())};
}

Result<uint64_t> LinkedNode::time_at(std::string_view block) {
    const auto response = TRY(client_.call("eth_getBlockByNumber", {json::string(block), false}));
    const auto time = U256::parse(text_at(response, "/timestamp"));
    if (!time) return malformed(client_, "a block without a time");
    return time->low64();
}

Result<chain::RuleSet> LinkedNode::rules() {
    const auto response = client_.call("holdfast_rules");
    if (!response && !response.error().is(RpcFailure::unknown_method))
        return std::unexpected(response.error());
    return chain::RuleSet{response ? number_at(*response, "/rules") : 1};
}

Result<uint64_t> LinkedNode::decision() {
    const auto parts = TRY(client_.call("holdfast_parts"));
    return parts.is_null() ? 0 : amount_at(parts, "/decision").low64();
}

Result<ledger::MisplacedPage> LinkedNode::misplaced(Height from) {
    const auto response =
        TRY(client_.call("holdfast_astray", {U256(from.value).to_hex_quantity()}));
    const auto next = U256::parse(text_at(response, "/next"));
    if (!next) return malformed(client_, "no list of accounts");
    ledger::MisplacedPage page{.accounts = {}, .contracts = {}, .next = Height(next->low64())};
    for (const json::value& one : list_at(response, "/accounts")) {
        const auto account = fixed_from_hex<Address>(text_at(one, "/account"));
        if (!account) return malformed(client_, "an account without an address");
        page.accounts.push_back({.account = *account,
                                 .balance = amount_at(one, "/balance"),
                                 .home = hash_at(one, "/home")});
    }
    // Before rules 6 no money could be moved to them.
    for (const json::value& one : list_at(response, "/contracts"))
        if (const auto address = fixed_from_hex<Address>(string_at(one, "")))
            page.contracts.push_back(*address);
    return page;
}

Result<std::vector<links::PlacedAccount>> LinkedNode::accounts(
    const std::vector<Address>& accounts) {
    const auto responses = TRY(client_.batch("holdfast_home", each(accounts)));
    std::vector<links::PlacedAccount> found;
    for (const auto& response : responses) {
        if (!response) return std::unexpected(response.error());
        found.push_back(
            {.home = hash_at(*response, "/belongs"), .balance = amount_at(*response, "/balance")});
    }
    return found;
}

Result<bool> LinkedNode::has_code(const Address& account) {
    const auto code = TRY(client_.call("eth_getCode", {to_hex0x(account.view()), "latest"}));
    return code != "0x";
}

Result<std::vector<bool>> LinkedNode::are_sending(const std::vector<Address>& accounts) {
    const auto executed = TRY(client_.batch("eth_getTransactionCount", each(accounts, "latest")));
    const auto pooled = TRY(client_.batch("eth_getTransactionCount", each(accounts, "pending")));
    std::vector<bool> all;
    for (size_t i = 0; i < accounts.size(); ++i)
        all.push_back(!executed[i] || !pooled[i] || *executed[i] != *pooled[i]);
    return all;
}

Result<std::vector<U256>> LinkedNode::slots(std::span<const Hash32> keys) {
    std::vector<json::array> params;
    for (const Hash32& key : keys)
        params.push_back(
            {to_hex0x(ledger::links_address().view()), to_hex0x(key.view()), "latest"});
    const auto responses = TRY(client_.batch("eth_getStorageAt", params));
    std::vector<U256> values;
    for (const auto& response : responses) {
        if (!response) return std::unexpected(response.error());
        values.push_back(TRY(quantity_of(*response)));
    }
    return values;
}

Result<U256> LinkedNode::balance(const Hash32& asset, const Address& owner) {
    const auto response = TRY(
        query_contract(client_, ledger::links_address(), ledger::encode_balance_of(asset, owner)));
    return U256::from_big_endian(response).value_or(U256{});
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
        const auto needed = gas[i] ? quantity_of(*gas[i]) : std::unexpected(gas[i].error());
        done.push_back(needed ? Status() : std::unexpected(needed.error()));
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
