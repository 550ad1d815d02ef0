// Fetches the report. payments_text.cpp writes it.
#include "app/links/payments_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/links/asset_text.h"
#include "app/links/node_history.h"
#include "links/listed_assets.h"

namespace holdfast::app {
namespace {

/// Null if --old-blocks names no node of this ledger.
Result<std::unique_ptr<LinkedNode>> connect_old_blocks(const LinkArguments& options,
                                                       const LinkedNodes& nodes, LinkedNode& of) {
    LinkArguments named = options;
    named.ledgers = options.old_blocks;
    const auto places = TRY(places_of(named, 0, of.reader()));
    for (const LedgerEndpoint& place : places) {
        if (TRY(linked_node_named(nodes, place.name)) == &of) return LinkedNode::connect(place);
    }
    return nullptr;
}

Status describe_lost_assets(PaymentsReport& report, const LinkedNodes& nodes, LinkedNode& here,
                            LinkedNode& other, NodeHistory& own) {
    std::vector<Hash32> names, keys;
    for (const links::AssetPayments& it : report.found.list.assets) {
        names.push_back(it.asset);
        for (const auto calls : {ledger::Total::repayments, ledger::Total::releases})
            keys.push_back(ledger::total_slot(other.ledger(), it.asset, calls));
    }
    // From the block of the payments, so that a later correction voids the printed commands.
    const auto numbers = TRY(own.slots(keys, report.found.here.last));
    const auto descriptions = TRY(links::descriptions_of(names, {&here, &other}));
    // --money-of takes any ledger that has the money as its own.
    LedgerNames homes = ledger_names(nodes);
    for (LinkedNode* side : {&here, &other}) homes.emplace(TRY(side->money()), side->name());
    for (size_t i = 0; i < names.size(); ++i) {
        PaymentsReport::Asset asset{.title = {.name = names[i], .home = {names[i], {}}},
                                    .next_repayment = numbers[2 * i].low64(),
                                    .next_release = numbers[2 * i + 1].low64()};
        if (const auto found = descriptions.find(names[i]); found != descriptions.end()) {
            asset.issued = found->second;
            asset.title.home.ledger = found->second.home;
            asset.title.kind =
                found->second.is_unique ? links::Asset::Kind::unique : links::Asset::Kind::fungible;
        }
        asset.title.home.name = ledger_text(asset.title.home.ledger, homes);
        report.assets.emplace(names[i], std::move(asset));
    }
    return {};
}

}  // namespace

Result<PaymentsReport> fetch_payments(const LinkArguments& options, const LinkedNodes& nodes,
                                      LinkedNode& here, LinkedNode& other) {
    // Behind a balancer, each request can reach another node.
    std::optional<RpcClient::SureReads> sure_here, sure_other;
    for (const auto& [node, sure] :
         {std::pair(&here, &sure_here), std::pair(&other, &sure_other)}) {
        TRY(node->confirm_newest());
        if (!node->is_final_by_work()) sure->emplace(node->client());
    }
    const auto older_here = TRY(connect_old_blocks(options, nodes, here));
    const auto older_other = TRY(connect_old_blocks(options, nodes, other));
    NodeHistory own(here, older_here.get()), theirs(other, older_other.get());
    auto listed = TRY(links::listed_assets(here, other, options.assets_max));
    for (LinkedNode* side : {&here, &other}) listed.names.insert(TRY(side->money()));
    const auto recoveries = TRY(here.recoveries());
    const auto rules = TRY(here.rules());
    PaymentsReport report{.here = {here.ledger(), here.name()},
                          .other = {other.ledger(), other.name()},
                          .instance = recoveries.empty() ? here.ledger() : recoveries.back().name(),
                          .rules = rules,
                          .has_operators = !here.is_final_by_work(),
                          .has_all_assets = listed.longest <= options.assets_max};
    const bool has_other_restarted = TRY(other.has_gone_back());
    const links::PaymentSearch search{.here = own,
                                      .other = theirs,
                                      .recoveries = recoveries,
                                      .assets = std::move(listed.names),
                                      .has_other_restarted = has_other_restarted};
    report.found = TRY(links::find_payments(search));
    TRY(describe_lost_assets(report, nodes, here, other, own));
    return report;
}

Status check_nothing_hidden(const PaymentsReport& report) {
    std::vector<std::string> causes;
    for (const auto& [side, blocks] : {std::pair(&report.here, &report.found.here),
                                       std::pair(&report.other, &report.found.other)})
        if (blocks->lacks_upto)
            causes.push_back(fmt::format(
                "the node of {0} has deleted the blocks up to {1}, so name a node that has them, "
                "such as an observer or a restored backup, with --old-blocks {0}=HOST:PORT",
                side->name, *blocks->lacks_upto));
    if (report.found.is_cut_off) causes.emplace_back("there are too many bundles to read them all");
    if (!report.has_all_assets) causes.emplace_back("the link has more assets than --assets-max");
    if (causes.empty()) return {};
    return fail(errc::ledger_unchecked,
                fmt::format("{} may have lost more payments with {} than are listed: {}",
                            report.here.name, report.other.name, fmt::join(causes, "; ")));
}

}  // namespace holdfast::app
