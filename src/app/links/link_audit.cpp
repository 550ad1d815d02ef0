// First one block of each ledger is proven. Then the relayers' comparison runs on those blocks.
#include "app/links/link_audit.h"

#include <algorithm>
#include <deque>

#include <fmt/format.h>

#include "app/client/fetch_proof.h"
#include "app/config/clocks.h"
#include "app/links/difference_text.h"
#include "app/links/proven_books.h"
#include "base/saved_text.h"
#include "chain/proposals/change.h"
#include "links/listed_assets.h"

namespace holdfast::app {
namespace {

using AuditOutcome = links::Finding::Outcome;

constexpr uint64_t audited_open_max = 100'000;

struct UncheckedOutcome {
    AuditOutcome outcome;
    std::string_view reason, text;
};
constexpr UncheckedOutcome unchecked_outcomes[] = {
    {AuditOutcome::no_stock, "uncounted",
     "it can also be on other ledgers. Name its home and all parts; allowances cannot be audited"},
    {AuditOutcome::no_moves, "bundles",
     "the moves of an open bundle were not shown, or too many are open. Ask a node with all "
     "blocks"},
    {AuditOutcome::unexplained, "unfinished",
     "open bundles may hide a loss. Relay them, and audit again. If one stays open, `holdfast link "
     "list` shows whether it is lost"}};

class AuditRun {
  public:
    explicit AuditRun(const AuditLimits& limits) : limits_(limits) {}

    LinkAudit run(const std::vector<AuditedLedger>& ledgers) {
        // All blocks are chosen first, so that they are close in time.
        std::vector<Result<Height>> heights;
        for (const AuditedLedger& one : ledgers)
            heights.push_back(newest_provable_block(clients_.emplace_back(one.endpoint)));
        for (size_t i = 0; i < ledgers.size(); ++i)
            add_failure(ledgers[i].name, add_ledger(ledgers[i], clients_[i], heights[i]));
        for (size_t i = 0; i < books_.size(); ++i)
            for (size_t k = 0; k < i; ++k)
                add_failure(books_[k]->name() + " and " + books_[i]->name(),
                            add_pair(*books_[k], *books_[i]));
        return std::move(audit_);
    }

  private:
    void add_gap(std::string_view reason, std::string text) {
        audit_.unchecked.push_back({.reason = reason, .text = std::move(text)});
    }

    /// The error may quote the server.
    void add_failure(const std::string& where, const Status& status) {
        constexpr size_t bytes_max = 400;
        if (status) return;
        add_gap("unproven",
                where + ": " + chain::escaped_text(cut_text(describe(status.error()), bytes_max)));
    }

    Status add_ledger(const AuditedLedger& it, RpcClient& client, const Result<Height>& height) {
        if (!height) return std::unexpected(height.error());
        auto books = TRY(ProvenBooks::open(it.name, client, it.genesis, *height));
        const chain::Proven& block = books->block();
        const uint64_t age_s = (std::max(unix_time_ms(), block.time_ms) - block.time_ms) / 1000;
        audit_.blocks.push_back(
            {.of = {.ledger = it.genesis, .name = it.name}, .proven = block, .age_s = age_s});
        if (block.work && (!limits_.work_min || block.work->hashes < *limits_.work_min))
            add_gap("work", fmt::format("{}: a server can forge this block with {} hashes. Give "
                                        "the work that you demand with --work-min",
                                        it.name, block.work->hashes.to_decimal()));
        if (books->rules().number > chain::newest_rules.number)
            add_gap("rules", fmt::format("{}: it has rules {}. Use a newer program", it.name,
                                         books->rules().number));
        else if (age_s - std::min(age_s, finality_s(*books)) > limits_.age_max_s)
            add_gap("age", fmt::format("{}: its block is {} s old. Ask another server, or raise "
                                       "--age-max",
                                       it.name, age_s));
        else
            books_.push_back(std::move(books));
        return {};
    }

    /// Twice the usual time, since mining is random.
    static uint64_t finality_s(const ProvenBooks& books) {
        const chain::PowParameters& mining = books.genesis().pow;
        return books.block().work ? 2 * mining.final_depth * mining.interval_ms / 1000 : 0;
    }

    Status add_pair(ProvenBooks& one, ProvenBooks& other) {
        for (const auto& [of, at] : {std::pair(&one, &other), std::pair(&other, &one)})
            if (!TRY(of->has_history_known_to(*at)))
                add_gap("history",
                        fmt::format("{}: {} knows members or a restart that this block lacks. Ask "
                                    "another server, and see `holdfast link list`",
                                    of->name(), at->name()));
        const auto listed = TRY(links::listed_assets(one, other, limits_.assets_max));
        if (listed.longest > limits_.assets_max)
            add_gap("assets", left_out_text(one.name(), other.name(), listed.longest));
        links::Comparison comparison{.one = one,
                                     .other = other,
                                     .all = {},
                                     .open_max = audited_open_max,
                                     .always_counts_stock = true};
        for (const auto& books : books_) comparison.all.push_back(books.get());
        auto findings = TRY(links::compare(comparison, listed.names));
        audit_.pairs.push_back(
            {.one = one.name(), .other = other.name(), .findings = std::move(findings)});
        for (const UncheckedOutcome& kind : unchecked_outcomes) add_gap(audit_.pairs.back(), kind);
        return {};
    }

    void add_gap(const LinkAudit::Pair& pair, const UncheckedOutcome& kind) {
        const auto first = std::ranges::find(pair.findings, kind.outcome, &links::Finding::outcome);
        if (first == pair.findings.end()) return;
        const auto count =
            std::ranges::count(pair.findings, kind.outcome, &links::Finding::outcome);
        add_gap(kind.reason,
                fmt::format("{} and {}, {}{}: {}", pair.one, pair.other, asset_title(first->asset),
                            count == 1 ? "" : fmt::format(" and {} more", count - 1), kind.text));
    }

    const AuditLimits& limits_;
    std::deque<RpcClient> clients_;
    std::vector<std::unique_ptr<ProvenBooks>> books_;  ///< those that can be compared
    LinkAudit audit_;
};

}  // namespace

LinkAudit::Verdict LinkAudit::verdict() const {
    for (const Pair& pair : pairs)
        if (std::ranges::count(pair.findings, AuditOutcome::differs, &links::Finding::outcome) != 0)
            return Verdict::differ;
    return unchecked.empty() ? Verdict::agree : Verdict::unchecked;
}

LinkAudit audit_ledgers(const std::vector<AuditedLedger>& ledgers, const AuditLimits& limits) {
    return AuditRun(limits).run(ledgers);
}

}  // namespace holdfast::app
