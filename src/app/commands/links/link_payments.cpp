// All three commands compute the same report. An approval trusts nothing that the file claims.
#include "app/commands/links/link_payments.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/commands/links/link_debts.h"
#include "app/commands/links/link_decisions.h"
#include "app/config/print.h"
#include "app/links/difference_text.h"
#include "app/links/payments_report.h"
#include "app/proposals/errors.h"
#include "app/proposals/release_list.h"

namespace holdfast::app {
namespace {

constexpr std::string_view payer_has_restarted =
    "the paying ledger was recovered since this list was made, so payers may have their money back";

/// eth_getBlockByNumber.
struct BlockGasLimit {
    uint64_t gas = 0;
    void read(Fields& json) { json.quantity("gasLimit", gas); }
};

/// A page leaves half of a block free.
Result<size_t> fetch_page_entries(LinkedNode& node) {
    const auto block =
        TRY(node.client().fetch<BlockGasLimit>("eth_getBlockByNumber", {"latest", false}));
    return std::clamp<size_t>(block.gas / 2 / ledger::list_entry_gas, 1, ledger::page_entries_max);
}

/// A file has its subject in hexadecimal digits, and also needs room for the approvals.
void fit_into_file(std::vector<ledger::ListEntry>& entries) {
    constexpr size_t bytes_max = proposal_file_bytes_max * 3 / 8, description_bytes = 128;
    std::set<Hash32> assets;
    size_t count = 0, bytes = 0;
    for (const ledger::ListEntry& entry : entries) {
        bytes += ledger::encode(ledger::ListPage{.entries = {entry}}).size();
        if (assets.insert(entry.bundle.moves[entry.move].asset).second) bytes += description_bytes;
        if (bytes <= bytes_max) ++count;
    }
    if (count == entries.size()) return;
    print_err(
        "holdfast: a file has room for only {} of the {} payments. Make another list when this one "
        "is paid\n",
        count, entries.size());
    entries.resize(count);
}

Status check_takes_lists(LinkedNode& node) {
    const chain::RuleSet rules = TRY(node.rules());
    if (rules.has_release_lists()) return {};
    return fail(errc::proposal_unsupported,
                fmt::format("a list needs rules 9, and {} has rules {}. Its operators vote for "
                            "them first: holdfast proposals new rules",
                            node.name(), rules.number));
}

/// `link list` also finds what no total counts, by how much of an asset the ledgers have.
Status check_all_debts_listed(const LinkArguments& options, const LinkedNodes& nodes,
                              const std::vector<PaymentsReport>& reports) {
    const FoundDebts found = TRY(find_debts(nodes, options.assets_max));
    size_t count = 0;
    for (const links::Difference& one : found.all) {
        const auto has_it = [&](const PaymentsReport& report) {
            return report.here.ledger == one.debtor().ledger &&
                   report.other.ledger == one.other().ledger &&
                   report.assets.contains(one.asset.name);
        };
        if (std::ranges::any_of(reports, has_it)) continue;
        LinkedNode* debtor = TRY(linked_node_named(nodes, one.debtor().name));
        const uint64_t number =
            TRY(next_correction(*debtor, one.other().ledger, one.asset.name, one.kind));
        print_err("holdfast: unexplained: {}\n  {}{}\n", difference_text(one),
                  correcting_command(one, number),
                  one.kind == links::Difference::Kind::debt ? " --force" : "");
        ++count;
    }
    if (count == 0) return {};
    return fail(errc::ledger_unchecked,
                "no list names these payments, because no total counts them, as before rules 8, "
                "or their ledger has recorded no recovery. Find their accounts in the other "
                "ledger's BundleBegun logs before you run a command above. Repay only after a "
                "payment's deadline, because its old transaction can take the money again until "
                "then");
}

Result<LinkedNode*> node_of_list(const LinkedNodes& nodes, const Hash32& ledger) {
    for (const auto& node : nodes)
        if (node->ledger() == ledger) return node.get();
    return fail(errc::ledger_unnamed,
                fmt::format("the list is about the ledger {}: name a node of it with --ledger",
                            to_hex0x(ledger.view())));
}

std::string objection_to_list(const ReleaseListSubject& subject, const ListProgress& progress,
                              const PaymentsReport& report) {
    constexpr size_t shown_max = 5;
    if (progress.is_void) return "the ledger was recovered since this list was made";
    if (progress.is_done) return "all payments of this list are paid already";
    if (!progress.page)
        return report.found.list_number < subject.list.number
                   ? "the list has a number that the ledger has not reached"
                   : "a release or another list has ended this list";
    auto lines = links::objections_to(progress.unpaid, report.found.list);
    if (lines.empty()) return {};
    if (const size_t count = lines.size(); count > shown_max) {
        lines.resize(shown_max);
        lines.push_back(fmt::format("and {} more", count - shown_max));
    }
    return fmt::format("the list differs from what the nodes show: {}", fmt::join(lines, "; "));
}

}  // namespace

void add_payments_options(CLI::App& verb, LinkArguments& options) {
    CliCommand(verb)
        .option("--old-blocks", options.old_blocks,
                "For lost payments: node with the blocks that the node of --ledger has deleted, as "
                "NAME=HOST:PORT",
                opt::comma_list)
        .with(add_assets_option, options.assets_max);
}

Result<ExitCode> list_lost_payments(const LinkArguments& options) {
    const auto reached = TRY(connect_some(options));
    TRY(reached.check_all("lost payments show only in a comparison of both ledgers"));
    TRY(places_of(options));
    std::vector<PaymentsReport> reports;
    for (const auto& here : reached.nodes) {
        TRY(here->confirm_newest());
        // Proof of work does not record its restarts.
        if (!here->is_final_by_work() && !TRY(here->has_gone_back())) continue;
        for (const auto& other : reached.nodes)
            if (other->ledger() != here->ledger())
                reports.push_back(TRY(fetch_payments(options, reached.nodes, *here, *other)));
    }
    boost::json::array all;
    if (reports.empty() && !options.json)
        print_out("none of these ledgers was recovered from a backup\n");
    for (const PaymentsReport& report : reports) {
        if (options.json) {
            all.push_back(payments_json(report));
        } else if (const std::string text = payments_text(report); !text.empty()) {
            print_out("{}", text);
        } else if (check_nothing_hidden(report)) {
            print_out("the totals of {} and {} show no lost payment\n", report.here.name,
                      report.other.name);
        }
    }
    if (options.json) print_json(all);
    for (const PaymentsReport& report : reports) TRY(check_nothing_hidden(report));
    TRY(check_all_debts_listed(options, reached.nodes, reports));
    return ExitCode::ok;
}

void add_release_list_options(CLI::App& verb, LinkArguments& options) {
    add_release_options(verb, options);
    for (const char* name : {"--value", "--to"}) verb.get_option(name)->required(false);
    CliCommand(verb)
        .option("--all", options.by_payment,
                "Instead of one amount, release all that `link list --payments` shows",
                opt::excludes("--value"), opt::excludes("--to"), opt::excludes("--number"),
                opt::excludes("--money-of"), opt::excludes("--asset"), opt::excludes("--unchecked"))
        .with(add_payments_options, options);
}

Result<Subject> draft_release_list(const LinkArguments& options, const LinkedNodes& nodes) {
    LinkedNode* here = TRY(linked_node_named(nodes, options.here));
    LinkedNode* other = TRY(linked_node_named(nodes, options.other));
    if (here->ledger() == other->ledger())
        return fail(errc::link_argument, "name the ledger that was recovered, and then the other");
    TRY(check_takes_lists(*here));
    const Hash32 payer_instance = TRY(other->instance());
    const PaymentsReport report = TRY(fetch_payments(options, nodes, *here, *other));
    auto entries = links::entries_of(report.found.list, options.is_forced);
    if (const Status whole = check_nothing_hidden(report); !whole) {
        if (entries.empty()) return std::unexpected(whole.error());
        print_err("holdfast: {}\n", whole.error().detail);
    }
    if (entries.empty() && !options.is_forced)
        return fail(errc::link_argument,
                    fmt::format("{} has no payment from {} that a list can release now: see "
                                "`holdfast link list --payments`. With --force, an empty list "
                                "ends an older one",
                                here->name(), other->name()));
    fit_into_file(entries);
    const size_t page_entries = TRY(fetch_page_entries(*here));
    ReleaseListSubject subject{.ledger = here->ledger(),
                               .instance = report.instance,
                               .list = {.ledger = other->ledger(),
                                        .number = report.found.list_number,
                                        .pages = ledger::cut_into_pages(entries, page_entries)}};
    subject.payer_instance = payer_instance;
    std::set<Hash32> assets;
    for (const ledger::ListEntry& entry : entries)
        assets.insert(entry.bundle.moves[entry.move].asset);
    for (const Hash32& asset : assets)
        if (const auto& issued = report.assets.at(asset).issued) subject.issued.push_back(*issued);
    return subject;
}

Result<Review> review_release_list(const LinkArguments& options, const std::string& reader,
                                   const ReleaseListSubject& subject) {
    const auto nodes = TRY(connect_all(options, reader));
    LinkedNode* here = TRY(node_of_list(nodes, subject.ledger));
    LinkedNode* other = TRY(node_of_list(nodes, subject.list.ledger));
    TRY(check_takes_lists(*here));
    // The bits are read last, so that a payment that arrives meanwhile is no difference.
    const PaymentsReport report = TRY(fetch_payments(options, nodes, *here, *other));
    const ListProgress progress = TRY(fetch_list_progress(here->client(), subject));
    Review review{.objection = objection_to_list(subject, progress, report)};
    if (TRY(other->instance()) != subject.payer_instance) review.objection = payer_has_restarted;
    if (!review.objection.empty()) {
        TRY(check_nothing_hidden(report));
        return review;
    }
    review.findings.push_back(
        fmt::format("the nodes of {} and {} confirm the {} payments that this list can still pay",
                    here->name(), other->name(), progress.unpaid.size()));
    if (const size_t all = links::entries_of(report.found.list).size();
        all > progress.unpaid.size())
        review.findings.push_back(
            fmt::format("{} more need a later list", all - progress.unpaid.size()));
    return review;
}

Status check_payer_unchanged(const LinkArguments& options, const std::string& reader,
                             const ReleaseListSubject& subject) {
    const auto reached = TRY(connect_some(options, reader));
    const auto payer = node_of_list(reached.nodes, subject.list.ledger);
    if (!payer) TRY(reached.check_all("it is not known whether the paying ledger was recovered"));
    if (!payer) return std::unexpected(payer.error());
    TRY((*payer)->confirm_newest());
    if (TRY((*payer)->instance()) == subject.payer_instance) return {};
    return fail(errc::proposal_risky,
                fmt::format("{}. See what is still missing with `holdfast "
                            "link list --payments`, and end this list with a new one. If nothing "
                            "is missing, add --force to get an empty one",
                            payer_has_restarted));
}

}  // namespace holdfast::app
