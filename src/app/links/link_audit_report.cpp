// An audit as text, which counts the assets that match, and as JSON, which lists them.
#include <algorithm>

#include <fmt/format.h>

#include "app/links/difference_text.h"
#include "app/links/link_audit.h"

namespace holdfast::app {
namespace {

std::string_view verdict_name(LinkAudit::Verdict verdict) {
    if (verdict == LinkAudit::Verdict::agree) return "agree";
    return verdict == LinkAudit::Verdict::differ ? "differ" : "unchecked";
}

std::string_view outcome_name(links::Finding::Outcome outcome) {
    if (outcome == links::Finding::Outcome::agrees) return "equal";
    return outcome == links::Finding::Outcome::differs ? "different" : "unchecked";
}

std::string audited_block_text(const LinkAudit::Block& block) {
    const chain::Proven& it = block.proven;
    const std::string basis =
        it.work ? fmt::format("{} hashes on top", it.work->hashes.to_decimal())
                : fmt::format("signed by {} of {}", it.signers, it.members.members.size());
    return fmt::format(
        "{}: block {}, {} s old, {}, {}{}\n  {}\n", block.of.name, it.height, block.age_s,
        chain::to_string(it.engine), basis,
        it.recoveries.empty() ? "" : fmt::format(", after recovery {}", it.recoveries.size()),
        to_hex0x(it.block_hash.view()));
}

/// A block that is behind lacks payments in the same way as a backup.
std::string lag_text(const LinkAudit& audit, const links::Difference& difference) {
    const auto time_s = [&](const links::NamedLedger& of) {
        return std::ranges::find(audit.blocks, of, &LinkAudit::Block::of)->proven.time_ms / 1000;
    };
    const uint64_t own = time_s(difference.debtor()), other = time_s(difference.other());
    if (own >= other) return "";
    return fmt::format(", or its server is behind: its block is {} s older", other - own);
}

std::string audited_pair_text(const LinkAudit& audit, const LinkAudit::Pair& pair) {
    std::string text =
        fmt::format("{} and {}: {} of {} assets match\n", pair.one, pair.other,
                    std::ranges::count(pair.findings, links::Finding::Outcome::agrees,
                                       &links::Finding::outcome),
                    pair.findings.size());
    for (const links::Finding& finding : pair.findings) {
        if (!finding.in_flight.is_zero())
            text += "  in flight: " + asset_amount_text(finding.asset, finding.in_flight) + "\n";
        for (const links::Difference& one : finding.differences)
            text += fmt::format("  {}{}\n", difference_text(one), lag_text(audit, one));
    }
    return text;
}

boost::json::object audited_block_json(const LinkAudit::Block& block) {
    const chain::Proven& it = block.proven;
    boost::json::object object{{"name", block.of.name},
                               {"ledger", to_hex0x(block.of.ledger.view())},
                               {"engine", chain::to_string(it.engine)},
                               {"height", it.height.value},
                               {"hash", to_hex0x(it.block_hash.view())},
                               {"time", it.time_ms / 1000},
                               {"ageSeconds", block.age_s},
                               {"recoveries", it.recoveries.size()}};
    if (it.work) object["work"] = it.work->hashes.to_hex_quantity();
    return object;
}

boost::json::object finding_json(const LinkAudit::Pair& pair, const links::Finding& it) {
    const bool is_counted = it.outcome != links::Finding::Outcome::no_stock;
    boost::json::object object{{"between", boost::json::array{pair.one, pair.other}},
                               {"asset", to_hex0x(it.asset.name.view())},
                               {"assetKind", to_string(it.asset.kind)},
                               {"home", to_hex0x(it.asset.home.ledger.view())},
                               {"books", outcome_name(it.outcome)}};
    if (is_counted && it.outcome != links::Finding::Outcome::no_moves) {
        object["abroad"] = it.abroad.to_hex_quantity();
        object["inFlight"] = it.in_flight.to_hex_quantity();
    }
    return object;
}

}  // namespace

std::string audit_text(const LinkAudit& audit) {
    std::string text;
    for (const LinkAudit::Block& block : audit.blocks) text += audited_block_text(block);
    for (const LinkAudit::Pair& pair : audit.pairs) text += audited_pair_text(audit, pair);
    for (const LinkAudit::Gap& gap : audit.unchecked) text += "NOT CHECKED: " + gap.text + "\n";
    switch (audit.verdict()) {
        case LinkAudit::Verdict::agree:
            return text + "the ledgers agree about every asset\n";
        case LinkAudit::Verdict::differ:
            return text + "the ledgers DIFFER: `holdfast link list` prints the corrections\n";
        case LinkAudit::Verdict::unchecked:
            break;
    }
    return text + "the audit is INCOMPLETE\n";
}

boost::json::object audit_json(const LinkAudit& audit) {
    boost::json::array blocks, assets, debts, unchecked;
    for (const LinkAudit::Block& block : audit.blocks) blocks.push_back(audited_block_json(block));
    for (const LinkAudit::Pair& pair : audit.pairs)
        for (const links::Finding& finding : pair.findings) {
            assets.push_back(finding_json(pair, finding));
            for (const links::Difference& one : finding.differences)
                debts.push_back(difference_json(one));
        }
    for (const LinkAudit::Gap& gap : audit.unchecked)
        unchecked.push_back(boost::json::object{{"reason", gap.reason}, {"text", gap.text}});
    return {{"result", verdict_name(audit.verdict())},
            {"blocks", std::move(blocks)},
            {"assets", std::move(assets)},
            {"debts", std::move(debts)},
            {"unchecked", std::move(unchecked)}};
}

}  // namespace holdfast::app
