// What the name of an asset stands for, for people and as JSON. Any issuer can choose any symbol.
// So it is quoted and escaped, and always followed by the token's home ledger and address.
#pragma once

#include "app/links/link_arguments.h"
#include "ledger/contracts/links/issued_assets.h"
#include "links/token_link.h"

namespace holdfast::app {

using LedgerNames = std::map<Hash32, std::string>;
LedgerNames ledger_names(const LinkedNodes& nodes);
/// Its hash, if it has no name.
std::string ledger_text(const Hash32& ledger, const LedgerNames& names);

/// With neither a description nor a token, it is money.
struct KnownAsset {
    Hash32 name;
    std::optional<ledger::IssuedAsset> issued = {};
    std::optional<links::token_link::Token> token = {};  ///< null: no token link knows it
    /// Set only if the contract at home now has other decimals than `token`, which keeps those of
    /// the first deposit. Wrappers keep them too.
    std::optional<uint8_t> home_decimals = {};
    bool is_wrapped = false;  ///< amounts are written as a wrapper shows them

    /// With which amounts of `token` are written.
    [[nodiscard]] uint8_t decimals() const;
};
/// Asks the token's own contract for its decimals, if `nodes` include its home.
Result<KnownAsset> present_token(const LinkedNodes& nodes, const links::token_link::Token& token);
/// A warning for each text that the token's contract at `home` has, but its wrappers will lack.
Result<std::vector<std::string>> texts_left_behind(LinkedNode& home,
                                                   const links::token_link::Token& token);
/// What any of these ledgers knows. An answer counts only if its hash is the asset's name.
Result<KnownAsset> find_asset(const LinkedNodes& nodes, const Hash32& asset);
/// The same from the token link of one ledger, for many assets.
Result<std::vector<links::token_link::Token>> find_tokens(LinkedNode& node,
                                                          const std::vector<Hash32>& assets);

/// Makes the asset's amounts look as wallets show them on that ledger.
KnownAsset as_seen_on(const Hash32& ledger, KnownAsset asset);

/// Text that a contract chose, cut and escaped.
std::string issuer_text(std::string_view raw, size_t bytes_max);
/// `12.5 "CRN" ("Crown", bank:0x5FbD...0aa3)`, with the whole address.
std::string asset_text(const KnownAsset& asset, const U256& amount, const LedgerNames& names);
boost::json::object asset_json(const KnownAsset& asset);

}  // namespace holdfast::app
