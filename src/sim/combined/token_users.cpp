// Users of tokens in a combined run, and a count of the situations that they reach.
#include "sim/combined/token_users.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/hash.h"
#include "ledger/contracts/contract.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_install.h"
#include "sim/combined/link_steps.h"

namespace holdfast::sim {
namespace {

// No user waits for a receipt, so calls for one token overtake each other.

namespace token_link = links::token_link;

constexpr uint64_t install_gas = 7'000'000, token_link_gas = 3'500'000, token_call_gas = 200'000;
constexpr uint64_t minted_at_once = 1'000;

U256 amount_or_number(const TravellingToken& token, const U256& amount) {
    return token.is_unique() ? token.description.number : amount;
}

ContractCall call_of_original(const TravellingToken& token, std::string_view signature,
                              const Address& account, const U256& amount) {
    const U256 value = amount_or_number(token, amount);
    return {.to = token.description.origin,
            .data = ledger::abi::call_to(signature).address(account).word(value).take(),
            .gas = token_call_gas};
}

/// After the approval that the token link needs to take the holding.
void call_token_link(const TokenHolding& holding, Bytes data) {
    const auto& [token, site, user, form, amount] = holding;
    const Address& link = token_link::address();
    if (!has_contract(*site, link)) return;
    Machine* via = site->any_server();
    if (form == TokenHolding::Form::balance || (holding.is_original() && token->is_money()))
        site->send(user,
                   {.to = ledger::links_address(),
                    .data = ledger::encode_approve_asset(token->asset, link, amount),
                    .gas = token_call_gas},
                   via);
    else if (holding.is_original())
        site->send(user, call_of_original(*token, "approve(address,uint256)", link, amount), via);
    site->send(user, {.to = link, .data = std::move(data), .gas = token_link_gas}, via);
}

}  // namespace

TokenUsers::TokenUsers(const Tokens& tokens, Users& users, Script& script)
    : tokens_(tokens), users_(users), script_(script) {
    if (tokens.all().empty()) return;
    if (script_.random().chance(1, 3)) installs_from_ = 3s;
    script_.every(800ms, [this] { keep_contracts(); });
    script_.every(150ms, [this] { act(); });
}

void TokenUsers::keep_contracts() {
    std::set<std::pair<Hash32, Address>> created;
    for (const TravellingToken& token : tokens_.all()) {
        if (token.is_money()) continue;
        const Address& origin = token.description.origin;
        if (!has_contract(*token.home, origin)) {
            if (created.emplace(token.home->id(), origin).second)
                token.home->send(treasury, creation_of(token));
        } else if (token.is_unique() && owner_on(*token.home, token).is_zero()) {
            mint(token, users_.any_user(), U256(1));
        }
    }
    if (script_.now() < installs_from_) return;
    for (LedgerSite* site : tokens_.sites())
        if (site->rules().has_issued_assets() && !has_contract(*site, token_link::address()))
            site->send(installer, {.to = ledger::links_address(),
                                   .data = ledger::encode_install(token_link::code()),
                                   .gas = install_gas});
}

const LedgerSite* TokenUsers::drawn_destination(const TokenHolding& holding) {
    if (holding.site != holding.token->home) return holding.token->home;
    std::vector<LedgerSite*> others = tokens_.sites();
    std::erase_if(others, [&](const LedgerSite* site) {
        return site == holding.site || site->money() == holding.token->asset;
    });
    return others.empty() ? nullptr : script_.any_of(others);
}

void TokenUsers::act() {
    if (is_healed_) return;
    Random& random = script_.random();
    // Careless: whatever became of the last attempt. Only the key can stop this one.
    if (!sent_.empty() && random.chance(1, 8)) {
        Sent& again = script_.any_of(sent_);
        ++again.order.attempt;
        return send_attempt(again);
    }
    const TravellingToken& token = script_.any_of(tokens_.all());
    std::vector<TokenHolding> all = tokens_.holdings(token);
    if (token.is_money())
        all.push_back({.token = &token,
                       .site = token.home,
                       .user = users_.any_user(),
                       .amount = U256(minted_at_once)});
    else if (!token.is_unique() && std::ranges::none_of(all, &TokenHolding::is_original))
        mint(token, users_.any_user(), U256(minted_at_once));
    if (all.empty()) return;
    TokenHolding one = script_.any_of(all);
    if (random.chance(1, 2)) one.amount = U256(random.between(1, one.amount.low64()));
    const LedgerSite* to = drawn_destination(one);
    if (to == nullptr) return;
    const bool travels = token.is_money() || random.chance(2, 3);
    if (one.form == TokenHolding::Form::wallet)
        return travels ? send(one, *to, users_.any_user()) : deposit(one);
    if (one.form == TokenHolding::Form::balance && travels) return sell(one, *to);
    collect(one);
}

std::optional<chain::Move> TokenUsers::drawn_move(const LedgerSite& from, const LedgerSite& to) {
    std::vector<chain::Move> moves;
    for (const TravellingToken& token : tokens_.all()) {
        if (token.is_money() || (token.home != &from && token.home != &to)) continue;
        for (uint64_t user = first_user; user < first_user + user_count; ++user)
            if (const U256 amount = holding(from, token.asset, user); !amount.is_zero())
                moves.push_back(own_move(from, to, user, token.asset, amount));
    }
    if (moves.empty()) return std::nullopt;
    return script_.any_of(moves);
}

// For another token, or else for money. Either ledger can be the coordinator.
void TokenUsers::sell(const TokenHolding& holding, const LedgerSite& to) {
    const LedgerSite& from = *holding.site;
    std::vector moves{own_move(from, to, holding.user, holding.token->asset, holding.amount)};
    if (const auto price = drawn_move(to, from))
        moves.push_back(*price);
    else if (from.money() == from.id() && to.money() == to.id())
        moves.push_back(own_move(to, from, users_.any_user(), to.id(), holding.amount));
    std::swap(moves.front().to, moves.back().to);
    if (script_.random().chance(1, 2)) std::ranges::reverse(moves);
    users_.begin(std::move(moves));
}

void TokenUsers::mint(const TravellingToken& token, uint64_t user, const U256& amount) {
    token.home->send(treasury,
                     call_of_original(token, "mint(address,uint256)", account(user), amount));
}

void TokenUsers::collect(const TokenHolding& holding) {
    const token_link::Token& token = holding.token->description;
    call_token_link(holding, holding.form == TokenHolding::Form::mailbox
                                 ? token_link::encode_deliver(token, account(holding.user))
                                 : token_link::encode_withdraw(token, holding.amount));
}

void TokenUsers::deposit(const TokenHolding& holding) {
    const TravellingToken& token = *holding.token;
    call_token_link(holding,
                    token_link::encode_deposit(token.contract_on(*holding.site), token.is_unique(),
                                               amount_or_number(token, holding.amount)));
}

void TokenUsers::send(const TokenHolding& holding, const LedgerSite& to, uint64_t receiver) {
    const TravellingToken& token = *holding.token;
    const token_link::Order order{.token = token.contract_on(*holding.site),
                                  .is_unique = token.is_unique(),
                                  .value = amount_or_number(token, holding.amount),
                                  .to_ledger = to.id(),
                                  .to = account(receiver),
                                  .reference = std::to_string(script_.random().next())};
    send_attempt(sent_.emplace_back(Sent{holding, order}));
}

void TokenUsers::send_attempt(const Sent& sent) {
    const auto& [holding, order] = sent;
    const uint64_t within_s = is_healed_ ? 10 : script_.random().between(2, 8);
    call_token_link(holding, token_link::encode_send(order, clock_s(*holding.site) + within_s));
}

// Each block counts once, also if a restart discards it later.

TokenCounter::TokenCounter(const Tokens& tokens, LedgerSite& site, Script& script)
    : tokens_(tokens), site_(site), script_(script) {
    site.on_block.emplace_back([this](NodeId, const ledger::Executed& it) { take_block(it); });
    site.on_going_back.emplace_back([this](Height) {
        if (had_vault_ && !has_contract(site_, links::token_link::address())) {
            had_vault_ = false;
            script_.count("vault lost with its deposits");
        }
    });
}

void TokenCounter::count(const TravellingToken& token, std::string_view what) {
    script_.count(fmt::format("{} {}", token.kind(), what));
}

void TokenCounter::take_block(const ledger::Executed& executed) {
    if (!blocks_.insert(executed.block.hash).second) return;
    for (const auto& one : executed.block.transactions)
        if (can_pay(one->transaction.data)) take_call(one->transaction.data);
    for (const chain::Receipt& receipt : executed.receipts) {
        for (const chain::Log& log : receipt.logs) take_log(log);
        for (const BundleEvent& event : bundle_events_in(receipt)) take_event(event);
    }
}

void TokenCounter::take_call(const Bytes& data) {
    const Hash32 now = site_.instance();
    const auto [first, is_new] = first_instances_.try_emplace(crypto::sha256(data), now);
    if (is_new) return;
    for (const TravellingToken& token : tokens_.all())
        if (!token.is_money() && !std::ranges::search(data, token.asset.view()).empty())
            count(token,
                  first->second == now ? "proof replayed" : "proof replayed after lost blocks");
}

void TokenCounter::take_log(const chain::Log& log) {
    static const Hash32 transfer = ledger::abi::topic("Transfer(address,address,uint256)");
    if (log.topics.size() < 3 || log.topics[0] != transfer) return;
    const auto token = std::ranges::find(
        tokens_.all(), log.address, [this](const auto& one) { return one.contract_on(site_); });
    if (token == tokens_.all().end()) return;
    const Hash32 from = log.topics[1], to = log.topics[2];
    if (token->home == &site_) {
        const Hash32 vault = ledger::abi::word_of(links::token_link::address());
        had_vault_ = had_vault_ || to == vault;
        if (to == vault) count(*token, "deposited");
        if (from == vault) count(*token, "withdrawn");
        return;
    }
    if (to.is_zero()) count(*token, "unwrapped");
    if (!from.is_zero()) return;
    count(*token, "wrapped");
    if (site_.plan().is_private_ledger()) count(*token, "wrapped on a private ledger");
    if (site_.money() != site_.id()) count(*token, "wrapped on a part");
}

void TokenCounter::take_event(const BundleEvent& event) {
    if (event.payer) return;
    const chain::Bundle& bundle = bundles_.try_emplace(event.name, event.bundle).first->second;
    const bool is_committed = event.status == chain::BundleStatus::committed;
    const bool is_again = is_committed && !committed_.insert(event.name).second;
    for (const chain::Move& move : bundle.moves) {
        const TravellingToken* token = tokens_.find(move.asset);
        if (token == nullptr || token->is_money()) continue;
        if (is_again) count(*token, "committed again after lost blocks");
        if (bundle.coordinator() != site_.id()) continue;
        if (is_committed && bundle.moves.size() > 1) count(*token, "sold");
        if (event.status == chain::BundleStatus::aborted) count(*token, "bundle aborted");
    }
}

}  // namespace holdfast::sim
