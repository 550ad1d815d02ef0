// The name of money covers only its ledger, so no other field of its token is shown.
#include "app/links/asset_text.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/client/decimal.h"
#include "base/saved_text.h"
#include "chain/proposals/change.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/abi.h"
#include "links/listed_assets.h"

namespace holdfast::app {
namespace {

namespace token_link = links::token_link;

bool has_contract(const KnownAsset& asset) {
    return asset.token && !asset.token->origin.is_zero();
}

/// Null: the contract is gone, or its view fails.
Result<std::optional<uint8_t>> fetch_decimals(LinkedNode& home, const Address& contract) {
    constexpr uint64_t gas = 21'064 + 300'000;  // for the view, as much as the token link gives it
    const auto output = home.client().fetch<Bytes>(
        "eth_call", {boost::json::object{{"to", to_hex0x(contract.view())},
                                         {"gas", U256(gas).to_hex_quantity()},
                                         {"data", to_hex0x(ledger::abi::selector("decimals()"))}},
                     "latest"});
    if (!output && !is_failed_execution(output.error())) return std::unexpected(output.error());
    if (!output || output->size() < ledger::abi::word_bytes) return std::nullopt;
    const U256 word = ledger::abi::Decoder(*output).number();
    if (word > U256(UINT8_MAX)) return std::nullopt;
    return static_cast<uint8_t>(word.low64());
}

std::string changed_decimals_text(const KnownAsset& asset) {
    if (!asset.home_decimals) return "";
    return fmt::format(" [with {} decimals; {} {}]", asset.decimals(),
                       asset.is_wrapped ? "at home, it now has" : "its wrappers have",
                       asset.is_wrapped ? *asset.home_decimals : asset.token->decimals);
}

}  // namespace

uint8_t KnownAsset::decimals() const {
    return home_decimals && !is_wrapped ? *home_decimals : token->decimals;
}

Result<std::vector<std::string>> texts_left_behind(LinkedNode& home,
                                                   const token_link::Token& token) {
    namespace abi = ledger::abi;
    std::vector<std::string> warnings;
    const auto compare = [&](std::string_view what, const std::string& carried, const Bytes& call,
                             size_t bytes_max) -> Status {
        if (!carried.empty()) return {};
        const auto output = home.client().fetch<Bytes>(
            "eth_call",
            {boost::json::object{{"to", to_hex0x(token.origin.view())}, {"data", to_hex0x(call)}},
             "latest"});
        if (!output && !is_failed_execution(output.error())) return std::unexpected(output.error());
        if (!output || output->size() <= 2 * abi::word_bytes) return {};
        const U256 length = abi::Decoder(ByteView(*output).subspan(abi::word_bytes)).number();
        if (length.is_zero()) return {};
        warnings.push_back(fmt::format(
            "warning: the token's {} of {} bytes will be empty on other ledgers. A link carries "
            "it only if it has at most {} bytes, and its view needs at most 300,000 gas",
            what, length.to_decimal(), bytes_max));
        return {};
    };
    TRY(compare("name", token.name, abi::call_to("name()").take(), 128));
    TRY(compare("symbol", token.symbol, abi::call_to("symbol()").take(), 128));
    if (token.is_unique)
        TRY(compare("URI", token.uri, abi::call_to("tokenURI(uint256)").word(token.number).take(),
                    2048));
    return warnings;
}

LedgerNames ledger_names(const LinkedNodes& nodes) {
    LedgerNames names;
    for (const auto& node : nodes) names.emplace(node->ledger(), node->name());
    return names;
}

std::string ledger_text(const Hash32& ledger, const LedgerNames& names) {
    const auto place = names.find(ledger);
    return place == names.end() ? to_hex0x(ledger.view()) : place->second;
}

Result<std::vector<token_link::Token>> find_tokens(LinkedNode& node,
                                                   const std::vector<Hash32>& assets) {
    std::vector<Bytes> calls;
    for (const Hash32& asset : assets) calls.push_back(token_link::encode_token_of(asset));
    const auto outputs = TRY(query_contract(node.client(), token_link::address(), calls));
    std::vector<token_link::Token> tokens;
    for (size_t i = 0; i < assets.size(); ++i) {
        auto token = token_link::decode_token(outputs[i]);
        if (token && !token->home.is_zero() && token->asset() == assets[i])
            tokens.push_back(std::move(*token));
    }
    return tokens;
}

Result<KnownAsset> present_token(const LinkedNodes& nodes, const token_link::Token& token) {
    KnownAsset known{.name = token.asset(), .token = token};
    const auto home =
        std::ranges::find(nodes, token.home, [](const auto& one) { return one->ledger(); });
    if (!has_contract(known) || token.is_unique || home == nodes.end()) return known;
    const auto decimals = TRY(fetch_decimals(**home, token.origin));
    if (decimals != token.decimals) known.home_decimals = decimals;
    return known;
}

KnownAsset as_seen_on(const Hash32& ledger, KnownAsset asset) {
    asset.is_wrapped = asset.token && asset.token->home != ledger;
    return asset;
}

Result<KnownAsset> find_asset(const LinkedNodes& nodes, const Hash32& asset) {
    KnownAsset known{.name = asset};
    for (const auto& node : nodes) {
        if (known.token) break;
        const auto described = TRY(links::descriptions_of({asset}, {node.get()}));
        if (!described.empty()) known.issued = described.at(asset);
        const auto tokens = TRY(find_tokens(*node, {asset}));
        if (!tokens.empty()) known.token = tokens.front();
    }
    if (known.token) known.home_decimals = TRY(present_token(nodes, *known.token)).home_decimals;
    return known;
}

std::string issuer_text(std::string_view raw, size_t bytes_max) {
    return chain::escaped_text(cut_text(raw, bytes_max)) + (raw.size() > bytes_max ? "..." : "");
}

std::string asset_text(const KnownAsset& asset, const U256& amount, const LedgerNames& names) {
    constexpr size_t symbol_bytes_max = 16, name_bytes_max = 40;
    if (has_contract(asset)) {
        const token_link::Token& token = *asset.token;
        const std::string item = fmt::format("item {} of", token.number.to_decimal());
        // A bundle can name any amount of an item, and zero moves nothing.
        const std::string count = !token.is_unique    ? decimal_text(amount, asset.decimals())
                                  : amount == U256(1) ? item
                                                      : amount.to_decimal() + " times " + item;
        return fmt::format(R"({} "{}" ("{}", {}:{}){})", count,
                           issuer_text(token.symbol, symbol_bytes_max),
                           issuer_text(token.name, name_bytes_max), ledger_text(token.home, names),
                           crypto::with_checksum(token.origin), changed_decimals_text(asset));
    }
    if (!asset.issued)
        return fmt::format("{} of {}'s money", amount_text(amount), ledger_text(asset.name, names));
    return fmt::format("{} units of asset {} (issued by {}:{})", amount.to_decimal(),
                       to_hex0x(asset.name.view()), ledger_text(asset.issued->home, names),
                       crypto::with_checksum(asset.issued->issuer));
}

boost::json::object asset_json(const KnownAsset& asset) {
    boost::json::object all{{"asset", to_hex0x(asset.name.view())}};
    if (has_contract(asset)) {
        const token_link::Token& token = *asset.token;
        all["home"] = to_hex0x(token.home.view());
        all["origin"] = to_hex0x(token.origin.view());
        all["name"] = chain::escaped_text(token.name);
        all["symbol"] = chain::escaped_text(token.symbol);
        all["decimals"] = asset.decimals();
        if (asset.home_decimals) {
            all["homeDecimals"] = *asset.home_decimals;
            all["wrapperDecimals"] = token.decimals;
        }
        if (token.is_unique) all["item"] = token.number.to_decimal();
        return all;
    }
    all["home"] = to_hex0x((asset.issued ? asset.issued->home : asset.name).view());
    if (asset.issued) all["issuer"] = to_hex0x(asset.issued->issuer.view());
    return all;
}

}  // namespace holdfast::app
