// The doctor's check of debts between linked ledgers. A node knows them only if it relays.
#include <fmt/format.h>

#include "app/client/json_at.h"
#include "app/client/sender.h"
#include "app/commands/doctor/doctor.h"

namespace holdfast::app {
namespace {

std::string owed_text(const boost::json::value& debt) {
    const std::string kind = text_at(debt, "/assetKind");
    const U256 amount = amount_at(debt, "/amount");
    const Hash32 asset = fixed_from_hex<Hash32>(text_at(debt, "/asset")).value_or(Hash32{});
    if (kind == "unique") return "the NFT " + to_hex0x(asset.view());
    if (kind != "fungible") return amount_text(amount);
    return fmt::format("{} units of the token {}", amount.to_decimal(), to_hex0x(asset.view()));
}

Diagnosis diagnose_debt(const boost::json::value& debt, const std::string& other) {
    const bool is_missing = text_at(debt, "/kind") == "missing";
    const bool is_own = text_at(debt, is_missing ? "/receiver" : "/payer") != other;
    const std::string amount = owed_text(debt);
    const std::string_view way = is_missing ? "from" : "to";
    return {.subject = "links",
            .health = Health::warning,
            .found = is_own ? fmt::format("this ledger owes {}: it has lost payments {} ledger {}",
                                          amount, way, other)
                            : fmt::format("ledger {} owes {}: it has lost payments {} this ledger",
                                          other, amount, way),
            .repair = fmt::format("{} operators should run `holdfast link {}`, as `holdfast link "
                                  "list` shows",
                                  is_own ? "the" : "its", is_missing ? "release" : "repay")};
}

}  // namespace

std::vector<Diagnosis> examine_links(const boost::json::value& links) {
    std::vector<Diagnosis> all;
    for (const boost::json::value& link : list_at(links, "")) {
        for (const boost::json::value& debt : list_at(link, "/debts"))
            all.push_back(diagnose_debt(debt, text_at(link, "/ledger")));
    }
    return all;
}

}  // namespace holdfast::app
