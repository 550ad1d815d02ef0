// `link list` believes its nodes. `link audit` believes only the hashes of genesis.
#include "app/commands/links/link_debts.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/commands/links/link_decisions.h"
#include "app/links/asset_text.h"
#include "app/links/difference_text.h"
#include "app/links/link_audit.h"
#include "ledger/contracts/links/links_store.h"
#include "links/listed_assets.h"

namespace holdfast::app {
namespace {

struct LinkAuditArguments {
    LinkArguments links;
    std::vector<std::string> hashes;
    std::optional<std::string> work_min;
    AuditLimits limits;
};

Result<std::vector<AuditedLedger>> audited_ledgers(const LinkAuditArguments& options) {
    const auto places = TRY(places_of(options.links));
    std::vector<AuditedLedger> all;
    for (const std::string& text : options.hashes) {
        const auto named = parse_ledger_place(text);
        const auto hash = named ? fixed_from_hex<Hash32>(named->endpoint) : std::nullopt;
        if (!hash)
            return fail(errc::link_argument,
                        "--genesis: give NAME=HASH, with 0x and 64 hexadecimal digits");
        const auto place = std::ranges::find(places, named->name, &LedgerEndpoint::name);
        if (place == places.end())
            return fail(errc::link_argument, "--genesis: no --ledger has the name " + named->name);
        if (std::ranges::count(all, *hash, &AuditedLedger::genesis) != 0)
            return fail(errc::link_argument, "--genesis: one hash is given twice");
        all.push_back({.name = place->name, .endpoint = place->endpoint, .genesis = *hash});
    }
    for (const LedgerEndpoint& place : places)
        if (std::ranges::count(all, place.name, &AuditedLedger::name) != 1 ||
            std::ranges::count(places, place.name, &LedgerEndpoint::name) != 1)
            return fail(errc::link_argument,
                        fmt::format("give one --ledger and one --genesis for {}", place.name));
    return all;
}

Result<ExitCode> audit_links(const LinkAuditArguments& options) {
    const auto ledgers = audited_ledgers(options);
    if (!ledgers) return refuse_option(ledgers.error().detail);
    AuditLimits limits = options.limits;
    if (options.work_min) {
        limits.work_min = U256::parse(*options.work_min);
        if (!limits.work_min) return refuse_option("--work-min: give a number of hashes");
    }
    const LinkAudit audit = audit_ledgers(*ledgers, limits);
    if (options.links.json)
        print_json(audit_json(audit));
    else
        fmt::print("{}", audit_text(audit));
    if (audit.verdict() == LinkAudit::Verdict::agree) return ExitCode::ok;
    return audit.verdict() == LinkAudit::Verdict::differ ? ExitCode::failed : ExitCode::not_checked;
}

}  // namespace

void add_assets_option(CLI::App& verb, uint64_t& assets_max) {
    constexpr uint64_t usual = 10'000;
    assets_max = usual;
    verb.add_option("--assets-max", assets_max,
                    "Most tokens to compare for a link, and most NFTs; the oldest come first")
        ->capture_default_str();
}

Result<FoundDebts> find_debts(const LinkedNodes& nodes, uint64_t assets_max) {
    FoundDebts found;
    for (size_t i = 0; i < nodes.size(); ++i)
        for (size_t k = 0; k < i; ++k) {
            LinkedNode &one = *nodes[k], &other = *nodes[i];
            const auto listed = TRY(links::listed_assets(one, other, assets_max));
            const auto some = TRY(differences_between(one, other, nodes, listed.names));
            found.all.insert(found.all.end(), some.begin(), some.end());
            if (listed.longest <= assets_max) continue;
            found.has_all_assets = false;
            fmt::print(stderr, "holdfast: {}\n",
                       left_out_text(one.name(), other.name(), listed.longest));
        }
    return found;
}

Result<boost::json::array> list_debts(const FoundDebts& found, LinkedNode& debtor,
                                      const LinkedNodes& nodes, bool prints) {
    boost::json::array debts;
    for (const links::Difference& one : found.all) {
        if (one.debtor().ledger != debtor.ledger()) continue;
        const uint64_t number =
            TRY(next_correction(debtor, one.other().ledger, one.asset.name, one.kind));
        auto debt = difference_json(one);
        debt["number"] = number;
        debts.push_back(std::move(debt));
        if (!prints) continue;
        fmt::print("  {}\n", difference_text(one));
        if (one.asset.is_issued())
            if (const auto known = find_asset(nodes, one.asset.name))
                fmt::print("    that is {}\n", asset_text(*known, one.amount, ledger_names(nodes)));
        fmt::print("    {}\n", correcting_command(one, number));
    }
    return debts;
}

Result<uint64_t> next_correction(LinkedNode& debtor, const Hash32& other, const Hash32& asset,
                                 links::Difference::Kind kind) {
    const auto calls =
        kind == links::Difference::Kind::debt ? ledger::Total::repayments : ledger::Total::releases;
    return TRY(debtor.slot(ledger::total_slot(other, asset, calls))).low64();
}

void add_link_audit_verb(CLI::App& link, Run& chosen) {
    const auto options = std::make_shared<LinkAuditArguments>();
    CLI::App& verb =
        *link.add_subcommand("audit", "Check from proofs that ledgers agree about every asset");
    add_ledgers_option(verb, options->links);
    verb.add_option("--genesis", options->hashes,
                    "Hash that you trust, as NAME=HASH; repeat it for each ledger")
        ->delimiter(',')
        ->required();
    verb.add_option("--age-max", options->limits.age_max_s, "Seconds that a block may be old")
        ->capture_default_str();
    verb.add_option("--work-min", options->work_min,
                    "With proof of work: hashes that must be on top of a block");
    add_assets_option(verb, options->limits.assets_max);
    verb.add_flag("--json", options->links.json, "Print JSON");
    on_verb(verb, chosen, options, audit_links);
}

}  // namespace holdfast::app
