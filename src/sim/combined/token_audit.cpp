// Owners do what the operators request: the second owner of an NFT gives it up.
#include "sim/combined/token_audit.h"

#include <algorithm>

#include <fmt/format.h>

#include "sim/combined/link_steps.h"

namespace holdfast::sim {

void TokenAudit::check_each_ledger() {
    for (const TravellingToken& token : tokens_.all()) {
        const std::vector<TokenHolding> all = tokens_.holdings(token);
        for (const LedgerSite* site : tokens_.sites()) {
            U256 owned, wrapped;
            for (const TokenHolding& one : all) {
                if (one.site != site) continue;
                owned += one.amount;
                if (one.form == TokenHolding::Form::wallet && !one.is_original())
                    wrapped += one.amount;
            }
            if (token.is_unique() && owned > U256(1))
                script_.violate("one-owner",
                                fmt::format("{} has {} twice", site->name(), token.name()));
            const U256 kept = holding(*site, token.asset, links::token_link::address());
            if (kept != wrapped)
                script_.violate("wrapper",
                                fmt::format("{} keeps {} of {}, and has wrapped {}", site->name(),
                                            kept.to_decimal(), token.name(), wrapped.to_decimal()));
        }
    }
}

void TokenAudit::check_vaults(const std::vector<links::Difference>& named) {
    check_each_ledger();
    for (const TravellingToken& token : tokens_.all()) {
        U256 owed, missing;
        for (const links::Difference& one : named)
            if (one.asset.name == token.asset)
                (one.kind == links::Difference::Kind::debt ? owed : missing) += one.amount;
        if (!token.is_money()) check_vault(token, owed, missing);
    }
}

void TokenAudit::check_vault(const TravellingToken& token, const U256& owed, const U256& missing) {
    U256 claims, originals;
    for (const TokenHolding& one : tokens_.holdings(token))
        (one.is_original() ? originals : claims) += one.amount;
    const auto violate = [&](std::string_view rule, const std::string& what) {
        script_.violate(rule, fmt::format("{}: {}, with {} owed and {} missing", token.name(), what,
                                          owed.to_decimal(), missing.to_decimal()));
    };
    if (token.is_unique() && !owner_on(*token.home, token).is_zero()) {
        const U256 owners = originals + claims;
        if (owners + missing != U256(1) + owed)
            violate("one-owner", owners.to_decimal() + " owners");
        if (owners != U256(1))
            script_.count(owners.is_zero() ? "NFT without an owner" : "NFT with two owners");
    }
    const U256 held = in_wallet(*token.home, token, links::token_link::address());
    if (claims + missing != held + owed)
        violate("vault", fmt::format("users have {}, and the vault holds {}", claims.to_decimal(),
                                     held.to_decimal()));
    if (!claims.is_zero()) script_.count("vault compared with claims");
    if (owed != missing) script_.count("vault compared with debts");
}

U256 TokenAudit::money_abroad(const LedgerSite& home) const {
    U256 sum;
    if (const TravellingToken* money = tokens_.find(home.id()))
        for (const TokenHolding& one : tokens_.holdings(*money))
            if (one.site->money() != home.id()) sum += one.amount;
    return sum;
}

void TokenAudit::bring(const TokenHolding& holding, const LedgerSite& to) {
    if (!move_home(tokens_.sites(), *holding.site, holding.user)) return;
    if (holding.form != TokenHolding::Form::wallet) return users_.collect(holding);
    if (holding.site == &to) return users_.deposit(holding);
    const LedgerSite& home = *holding.token->home;
    users_.send(holding, holding.site == &home ? to : home, holding.user);
}

// The nearest holding pays. The issuer of an ERC-20 creates one that is large enough.
void TokenAudit::repay(LedgerSite& debtor, const ledger::Correction& debt) {
    const TravellingToken& token = *tokens_.find(debt.asset);
    std::vector<TokenHolding> all = tokens_.holdings(token);
    std::erase_if(all, [&](const TokenHolding& one) {
        const bool is_near = one.site == &debtor || one.site == token.home;
        return one.amount < debt.amount || (!is_near && !token.is_unique());
    });
    if (all.empty()) return users_.mint(token, first_user, debt.amount);
    TokenHolding nearest = std::ranges::min(all, {}, [&](const TokenHolding& one) {
        return std::tuple(one.site != &debtor, one.site != token.home,
                          one.site->id() == debt.ledger, one.form);
    });
    nearest.amount = debt.amount;
    if (nearest.site != &debtor || nearest.form != TokenHolding::Form::balance)
        return bring(nearest, debtor);
    debtor.call_links(nearest.user, ledger::encode_repay(debt));
}

// An account can call contracts on one part at a time, so the bank waits for its other part.
bool TokenAudit::withdraw() {
    const std::vector<TokenHolding> claims = tokens_.claims();
    for (const TokenHolding& one : claims) {
        const auto comes_first = [&one](const TokenHolding& other) {
            return other.user == one.user && other.site != one.site &&
                   other.site->money() == one.site->id();
        };
        if (std::ranges::none_of(claims, comes_first)) bring(one, *one.token->home);
    }
    return claims.empty();
}

}  // namespace holdfast::sim
