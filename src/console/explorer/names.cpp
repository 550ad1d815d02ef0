// Tokens are asked at the newest block, with a limit of gas: their code may never end.
#include "console/explorer/names.h"

#include <fmt/format.h>

#include "console/explorer/known_abi.h"
#include "console/format.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/simulate/simulate.h"
#include "ledger/validators_slots.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t name_bytes_shown = 40, symbol_bytes_shown = 16, text_bytes_max = 1024;
constexpr size_t decimals_max = 77, word_bytes = ledger::abi::word_bytes;

Bytes call_of(std::string_view signature) {
    return to_bytes(ByteView(ledger::abi::selector(signature)));
}

struct ViewResult {
    std::optional<Bytes> output;  ///< null: the call failed
    uint64_t gas_used = 0;
};

ViewResult call_view(const Context& context, const Address& contract, Bytes data, uint64_t gas) {
    ledger::Call call;
    call.to = contract;
    call.data = std::move(data);
    call.gas_limit = std::min(gas, context.genesis.gas_limit);
    auto result = ledger::simulate(context.reader, context.genesis, context.reader.head(), call);
    if (!result || !result->halted.empty()) return {.output = {}, .gas_used = gas};
    return {.output = result->success ? std::optional(std::move(result->output)) : std::nullopt,
            .gas_used = std::min(result->gas_most, gas)};
}

bool has_code_at(const Context& context, const Address& address) {
    return context.reader.account_at_head(address).code_hash != chain::new_account().code_hash;
}

std::optional<U256> number_returned(const std::optional<Bytes>& output) {
    return output && output->size() == word_bytes ? U256::from_big_endian(*output) : std::nullopt;
}

/// A string, or one word padded with zeros, as early tokens return it.
std::string text_returned(const std::optional<Bytes>& output) {
    if (!output) return {};
    const std::string_view all = text_of(*output);
    if (all.size() == word_bytes) return std::string(all.substr(0, all.find('\0')));
    if (all.size() < 2 * word_bytes) return {};
    ledger::abi::Decoder head(ByteView(*output).first(2 * word_bytes));
    head.expect(word_bytes);
    const uint64_t length = head.number64();
    if (!head.done() || length > all.size() - 2 * word_bytes) return {};
    return std::string(all.substr(2 * word_bytes, std::min<size_t>(length, text_bytes_max)));
}

std::string chosen(std::string_view raw, size_t bytes_max) {
    return fmt::format(R"(<span class="chosen">{}</span>)", user_text(raw, bytes_max));
}

std::string short_code(const std::string& hex) {
    return fmt::format(R"(<code title="{}">{}</code>)", hex, shortened(hex));
}

std::string_view status_text_key(chain::BundleStatus status) {
    switch (status) {
        case chain::BundleStatus::held:
            return "explorer.fate.held";
        case chain::BundleStatus::refused:
            return "explorer.fate.refused";
        case chain::BundleStatus::committed:
            return "explorer.fate.committed";
        case chain::BundleStatus::aborted:
            return "explorer.fate.aborted";
        case chain::BundleStatus::preparing:
            return "explorer.fate.preparing";
        case chain::BundleStatus::unknown:
            break;
    }
    return "explorer.fate.unknown";
}

}  // namespace

const Token& Names::token(const Address& address, uint64_t gas) {
    const auto [place, is_new] = tokens_.try_emplace(address);
    Token& token = place->second;
    if (!is_new) return token;
    bool is_given_up = false;
    const auto response_to = [&](std::string_view signature) -> std::optional<Bytes> {
        if (is_given_up || gas_left_ < gas) return std::nullopt;
        ViewResult returned = call_view(context_, address, call_of(signature), gas);
        gas_left_ -= returned.gas_used;
        is_given_up = returned.gas_used == gas;
        return std::move(returned.output);
    };
    if (const auto decimals = number_returned(response_to("decimals()")))
        if (*decimals <= U256(decimals_max)) token.decimals = decimals->low64();
    token.symbol = text_returned(response_to("symbol()"));
    token.name = text_returned(response_to("name()"));
    if (is_given_up) return token;
    const auto known =
        linked_token(links::token_link::encode_token_at(address, !token.decimals, {}));
    if (known && !address.is_zero() && known->home != context_.reader.genesis())
        token.wrapped = known;
    return token;
}

std::optional<links::token_link::Token> Names::linked_token(Bytes call) {
    constexpr uint64_t gas = 600'000;  // for the longest texts, and one call of the token
    const Address& contract = links::token_link::address();
    if (gas_left_ < gas || !has_code_at(context_, contract)) return std::nullopt;
    const ViewResult returned = call_view(context_, contract, std::move(call), gas);
    gas_left_ -= returned.gas_used;
    const auto token = links::token_link::decode_token(returned.output.value_or(Bytes{}));
    return token && !token->home.is_zero() ? token : std::nullopt;
}

std::optional<U256> Names::balance_in(const Address& token, const Address& owner) {
    Bytes data = call_of("balanceOf(address)");
    append(data, ledger::abi::word_of(owner).view());
    return number_returned(call_view(context_, token, std::move(data), call_gas_max).output);
}

const solidity::Verified* Names::verified(const Address& address) {
    static const Hash32 no_code = chain::new_account().code_hash;
    if (context_.sources == nullptr) return nullptr;
    const auto [place, is_new] = verified_.try_emplace(address);
    if (!is_new) return place->second.get();
    const Hash32 code = context_.reader.account_at_head(address).code_hash;
    if (code != no_code) place->second = context_.sources->find(code);
    return place->second.get();
}

std::string Names::native(const Address& address) const {
    const std::string_view key = native_name(address);
    return !key.empty() && has_code_at(context_, address) ? translate(key) : "";
}

std::string Names::name(const Address& address) {
    if (std::string own = native(address); !own.empty()) return own;
    if (address == links::token_link::address()) return translate("explorer.token_link");
    if (const auto known = tokens_.find(address);
        known != tokens_.end() && !known->second.name.empty())
        return chosen(known->second.name, name_bytes_shown);
    const solidity::Verified* source = verified(address);
    return source == nullptr ? "" : chosen(source->name, name_bytes_shown);
}

std::string Names::address(const Address& address) const {
    const std::string whole = crypto::with_checksum(address);
    return fmt::format(R"(<a class="address" href="{}" title="{}">{}</a>)",
                       href(account_path(address)), whole, shortened(whole));
}

std::string Names::account(const Address& address) {
    const std::string named = name(address);
    return named.empty() ? this->address(address) : named + " " + this->address(address);
}

std::string Names::whole_account(const Address& address) {
    const std::string named = name(address);
    return (named.empty() ? "" : named + " ") +
           link(account_path(address), "<code>" + crypto::with_checksum(address) + "</code>");
}

std::string Names::amount(const Address& token, const U256& amount, bool is_item) {
    return this->amount(this->token(token), amount, is_item, address(token) + home_of(token));
}

std::string Names::home_of(const Address& token) {
    const auto& wrapped = this->token(token).wrapped;
    return wrapped ? " " + home_of(*wrapped) : "";
}

std::string Names::asset(const Hash32& asset, const U256& amount) {
    const ledger::ReadSlot slots = ledger::links_slots(context_.reader);
    const auto issued = ledger::read_description(slots, asset);
    if (!issued && (asset == context_.reader.genesis() || ledger::read_link(slots, asset)))
        return translate("explorer.asset.money", {ether(amount), ledger_name(asset)});
    const auto [place, is_new] = assets_.try_emplace(asset);
    if (is_new && issued) place->second = linked_token(links::token_link::encode_token_of(asset));
    // A bundle can name any amount of an item.
    if (const auto& token = place->second; token && (!token->is_unique || amount == U256(1))) {
        Token about{.symbol = token->symbol, .decimals = token->decimals};
        // The token link keeps the decimals of the first deposit, but the contract can change them.
        if (!token->is_unique && token->home == context_.reader.genesis())
            if (const auto present = this->token(token->origin).decimals;
                present || token->decimals != 0)
                about.decimals = present;
        return this->amount(about, token->is_unique ? token->number : amount, token->is_unique,
                            home_of(*token));
    }
    const std::string units = translate(
        "explorer.asset.units", {amount_text(amount, 0), short_code(to_hex0x(asset.view()))});
    return issued ? translate("explorer.asset.issued", {units, party(issued->home, issued->issuer)})
                  : units;
}

std::string Names::party(const Hash32& ledger, const Address& account) const {
    const bool is_here = ledger == context_.reader.genesis();
    return translate("explorer.move.party",
                     {is_here ? address(account) : short_code(crypto::with_checksum(account)),
                      ledger_name(ledger)});
}

std::string Names::home_of(const links::token_link::Token& token) const {
    return token.origin.is_zero()
               ? translate("explorer.home.money", {ledger_name(token.home)})
               : translate("explorer.home.token", {party(token.home, token.origin)});
}

std::string Names::amount(const Token& about, const U256& amount, bool is_item,
                          const std::string& identity) const {
    const std::string number =
        is_item ? amount.to_decimal() : amount_text(amount, about.decimals.value_or(0));
    const std::string unit =
        fmt::format(R"({} <span class="of">{}</span>)",
                    about.symbol.empty() ? translate("explorer.token.unnamed")
                                         : chosen(about.symbol, symbol_bytes_shown),
                    identity);
    return translate(is_item          ? "explorer.amount.item"
                     : about.decimals ? "explorer.amount"
                                      : "explorer.amount.units",
                     {number, unit});
}

std::string Names::ledger_name(const Hash32& ledger) const {
    if (ledger == context_.reader.genesis()) return translate("explorer.ledger.this");
    return translate("explorer.ledger.other", {short_code(to_hex0x(ledger.view()))});
}

std::string Names::status(chain::BundleStatus status) const {
    return translate(status_text_key(status));
}

std::string Names::moves(const chain::Bundle& bundle) {
    std::string items;
    for (const chain::Move& move : bundle.moves)
        items += fmt::format("<li>{}</li>",
                             translate("explorer.move", {asset(move.asset, move.amount),
                                                         party(move.from_ledger, move.from),
                                                         party(move.to_ledger, move.to)}));
    return line_list(items);
}

const solidity::Abi* Names::own_abi(const Address& contract) {
    if (!native(contract).empty()) return &native_abi();
    const solidity::Verified* source = verified(contract);
    return source == nullptr ? nullptr : &source->abi;
}

std::optional<solidity::Decoded> Names::call(const Address& contract, ByteView data) {
    const solidity::Abi* own = own_abi(contract);
    auto decoded = own == nullptr ? std::nullopt : own->call(data);
    return decoded ? decoded : standard_abi().call(data);
}

std::optional<solidity::Decoded> Names::error(const Address& contract, ByteView data) {
    const solidity::Abi* own = own_abi(contract);
    auto decoded = own == nullptr ? std::nullopt : own->error(data);
    return decoded ? decoded : standard_abi().error(data);
}

std::optional<solidity::Decoded> Names::event(const chain::Log& log) {
    const solidity::Abi* own = own_abi(log.address);
    auto decoded = own == nullptr ? std::nullopt : own->event(log.topics, log.data);
    return decoded ? decoded : standard_abi().event(log.topics, log.data);
}

std::string Names::name_of(const solidity::Decoded& decoded) {
    return fmt::format(R"(<code class="member">{}</code>)",
                       user_text(decoded.name, name_bytes_shown));
}

std::string Names::value(const solidity::Value& value) const {
    using solidity::Kind;
    if (value.kind == Kind::address) return address(*Address::from(value.bytes));
    if (value.kind == Kind::string) return "<q>" + user_text(text_of(value.bytes)) + "</q>";
    if (value.kind == Kind::list) return "<code>[]</code>";
    if (value.kind == Kind::fixed_bytes) return hex_code(value.bytes);
    if (value.kind == Kind::bytes) {
        constexpr size_t bytes_shown = 32;
        if (value.size <= bytes_shown) return hex_code(value.bytes);
        return fmt::format("<code>{}…</code> {}",
                           to_hex0x(ByteView(value.bytes).first(bytes_shown)),
                           soft(size_text(value.size)));
    }
    const U256 number = *U256::from_big_endian(value.bytes);
    if (value.kind == Kind::boolean) return number.is_zero() ? "false" : "true";
    const bool is_negative = value.kind == Kind::signed_number && value.bytes.front() >= 0x80;
    return is_negative ? "-" + amount_text(U256{} - number, 0) : amount_text(number, 0);
}

std::string Names::values(const solidity::Decoded& decoded) const {
    std::string items;
    for (const solidity::Value& one : decoded.values)
        items += fmt::format("<li>{} {}</li>", soft(user_text(one.name, 2 * name_bytes_shown)),
                             value(one));
    if (decoded.has_more) items += "<li>" + soft(translate("explorer.values.more")) + "</li>";
    return items.empty() ? "" : line_list(items);
}

}  // namespace holdfast::console::explorer
