// Each text names the ledger that has lost blocks first.
#include "app/links/difference_text.h"

#include <fmt/format.h>

#include "app/client/sender.h"

namespace holdfast::app {

std::string asset_title(const links::Asset& asset) {
    if (!asset.is_issued()) return asset.home.name + "'s money";
    return fmt::format("{}'s {} {}", asset.home.name,
                       asset.kind == links::Asset::Kind::unique ? "NFT" : "token",
                       to_hex0x(asset.name.view()));
}

std::string asset_amount_text(const links::Asset& asset, const U256& amount) {
    if (!asset.is_issued()) return amount_text(amount) + " of " + asset_title(asset);
    if (asset.kind == links::Asset::Kind::fungible)
        return amount.to_decimal() + " units of " + asset_title(asset);
    return asset_title(asset) + (amount == U256(1) ? "" : " " + amount.to_decimal() + " times");
}

std::string left_out_text(std::string_view one, std::string_view other, uint64_t needed) {
    return fmt::format("{} and {}: not all assets were compared. That needs --assets-max {}", one,
                       other, needed);
}

std::string difference_text(const links::Difference& difference) {
    const std::string amount = asset_amount_text(difference.asset, difference.amount);
    if (difference.kind == links::Difference::Kind::debt)
        return fmt::format("{0} owes {1} to {2}: {0} has lost payments that arrived there",
                           difference.payer.name, amount, difference.receiver.name);
    return fmt::format("{0} owes {1} to its own accounts: payments from {2} are missing",
                       difference.receiver.name, amount, difference.payer.name);
}

std::string correcting_command(const links::Difference& difference, uint64_t number,
                               std::string_view receiver) {
    const bool is_debt = difference.kind == links::Difference::Kind::debt;
    const links::Asset& asset = difference.asset;
    // A ledger cannot have an NFT twice, so repayments and releases take turns.
    const U256 value = asset.kind == links::Asset::Kind::unique ? U256(1) : difference.amount;
    return fmt::format(
        "holdfast link {} {} {} {} --number {} --value {}{}", is_debt ? "repay" : "release",
        difference.debtor().name, difference.other().name,
        asset.is_issued() ? "--asset " + to_hex0x(asset.name.view())
                          : "--money-of " + asset.home.name,
        number, value.to_decimal(), is_debt ? "" : fmt::format(" --to {}", receiver));
}

boost::json::object difference_json(const links::Difference& difference) {
    return {{"kind", to_string(difference.kind)},
            {"payer", to_hex0x(difference.payer.ledger.view())},
            {"receiver", to_hex0x(difference.receiver.ledger.view())},
            {"asset", to_hex0x(difference.asset.name.view())},
            {"assetKind", to_string(difference.asset.kind)},
            {"amount", difference.amount.to_hex_quantity()}};
}

}  // namespace holdfast::app
