// The name of money covers only its ledger, so no other field of its token is shown.
#include "app/links/asset_text.h"

#include <fmt/format.h>

#include "app/client/decimal.h"
#include "base/saved_text.h"
#include "chain/proposals/change.h"
#include "crypto/typed_address.h"
#include "links/listed_assets.h"

namespace holdfast::app {
namespace {

namespace token_link = links::token_link;

bool has_contract(const KnownAsset& asset) {
    return asset.token && !asset.token->origin.is_zero();
}

}  // namespace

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

Result<KnownAsset> find_asset(const LinkedNodes& nodes, const Hash32& asset) {
    KnownAsset known{.name = asset};
    for (const auto& node : nodes) {
        if (known.token) break;
        const auto described = TRY(links::descriptions_of({asset}, {node.get()}));
        if (!described.empty()) known.issued = described.at(asset);
        const auto tokens = TRY(find_tokens(*node, {asset}));
        if (!tokens.empty()) known.token = tokens.front();
    }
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
        const std::string count = !token.is_unique    ? decimal_text(amount, token.decimals)
                                  : amount == U256(1) ? item
                                                      : amount.to_decimal() + " times " + item;
        return fmt::format(R"({} "{}" ("{}", {}:{}))", count,
                           issuer_text(token.symbol, symbol_bytes_max),
                           issuer_text(token.name, name_bytes_max), ledger_text(token.home, names),
                           crypto::with_checksum(token.origin));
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
        all["decimals"] = token.decimals;
        if (token.is_unique) all["item"] = token.number.to_decimal();
        return all;
    }
    all["home"] = to_hex0x((asset.issued ? asset.issued->home : asset.name).view());
    if (asset.issued) all["issuer"] = to_hex0x(asset.issued->issuer.view());
    return all;
}

}  // namespace holdfast::app
