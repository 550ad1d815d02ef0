// The page of one block, and the list of the newest blocks.
#include <fmt/format.h>

#include "console/explorer/history.h"
#include "console/explorer/progress.h"
#include "console/explorer/sentence.h"
#include "console/format.h"
#include "ledger/named_transactions.h"
#include "ledger/queries/account_history.h"

namespace holdfast::console::explorer {
namespace {

// The page of a block: its transactions in pages, its proposer, and its certificate.

constexpr size_t transactions_shown = 50, signers_shown = 32;

std::string transactions_panel(const Context& context, Names& names, const chain::Block& block,
                               const std::vector<chain::Receipt>& receipts) {
    const size_t count = std::min(block.transactions.size(), receipts.size());
    const Height height = block.header.number;
    if (count == 0)
        return names.panel(
            "explorer.transactions",
            paragraph(names.translate(height == Height{} || height == context.reader.first()
                                          ? "explorer.block.genesis"
                                          : "explorer.block.empty")));
    const size_t first = std::min<size_t>(context.page_query.from.value_or(0), count - 1);
    const size_t end = std::min(first + transactions_shown, count);
    std::string items, links;
    const chain::RuleSet rules = ledger::rules_for_tags(context.reader, block);
    for (size_t i = first; i < end; ++i)
        items += list_item(names, *block.transactions[i], rules, receipts[i], "");
    const auto link = [&](std::string_view key, size_t from) {
        links += names.link(fmt::format("/console/block/{}", height), names.translate(key),
                            fmt::format("from={}", from));
    };
    if (first > 0) link("explorer.page.previous", first - std::min(first, transactions_shown));
    if (end < count) link("explorer.page.next", end);
    const std::string part =
        links.empty() ? grouped(count)
                      : names.translate("explorer.page.part",
                                        {grouped(first + 1), grouped(end), grouped(count)});
    return names.panel("explorer.transactions", list_of(items) + pager(links), soft(part));
}

std::string certificate_panel(const Context& context, Height height) {
    const Html html(context);
    const auto certificate = height == Height{} ? std::nullopt : context.reader.certificate(height);
    if (!certificate) return {};
    std::vector<NodeId> signers;
    for (const auto& [signer, signature] : certificate->signatures) signers.push_back(signer);
    const std::string listed =
        signers.size() > signers_shown ? grouped(signers.size()) : context.texts.list(signers);
    const bool is_majority = context.genesis.quorum_rule() == chain::QuorumRule::majority;
    return html.panel(
        "explorer.certificate",
        rows(html.row(signers.size() > signers_shown ? "explorer.signatures" : "explorer.signers",
                      listed) +
             html.row("explorer.quorum",
                      html.translate(is_majority ? "explorer.quorum.half"
                                                 : "explorer.quorum.two_thirds"))) +
            paragraph(html.translate("explorer.certificate.text")));
}

std::string hashes_panel(const Html& html, const chain::Block& block) {
    const chain::Header& header = block.header;
    return html.panel(
        "explorer.details",
        rows(html.row("explorer.hash", hex_code(block.hash.view())) +
             html.row("explorer.parent", hex_code(header.parent_hash.view())) +
             html.row("explorer.state_root", hex_code(header.state_root.view())) +
             html.row("explorer.also",
                      html.link(fmt::format("/v1/blocks/{}", header.number), "JSON"))));
}

}  // namespace

Page block_page(const Context& context, Height height) {
    Names names(context);
    const Height head = context.reader.head();
    if (height > head)
        return names.nothing(names.translate("explorer.nothing.yet", {names.block(head)}));
    const auto block = context.reader.block(height);
    const auto receipts = block ? context.reader.receipts(height) : std::nullopt;
    if (!receipts) return names.nothing(names.translate("explorer.nothing.deleted"));
    const chain::Header& header = block->header;
    const std::string title = names.translate("explorer.block.number", {grouped(height.value)});
    const std::string by = proposer(context, header);
    std::string facts =
        (by.empty() ? "" : names.row("explorer.proposer", by)) +
        names.row("explorer.gas", names.translate("explorer.gas.of", {grouped(header.gas_used),
                                                                      grouped(header.gas_limit)})) +
        names.row("explorer.base_fee",
                  amount_text(header.base_fee_per_gas, gwei_decimals) + " gwei");
    if (height < context.here_from && height > Height{})
        facts += names.row("explorer.stored", names.translate("explorer.stored.archive"));
    const std::string steps =
        step(names, StepStatus::yes, names.translate("explorer.step.executed"),
             time_text(header.timestamp) + " UTC") +
        last_steps(context, height);
    const bool replaces = context.was_replaced && context.was_replaced(height);
    return page_of(
        title,
        fmt::format(
            R"({}{}<div class="top"><h1>{}</h1>{}</div>{}{})",
            names.breadcrumbs({grouped(height.value)}),
            notice(replaces ? names.translate("explorer.rolled_back.block") : ""), title,
            names.neighbours(height, head), height == Height{} ? "" : steps_line(steps),
            columns(
                transactions_panel(context, names, *block, *receipts) + hashes_panel(names, *block),
                names.panel("explorer.block", rows(facts)) + certificate_panel(context, height))),
        !is_settled(context, height));
}

// The list of blocks. Most blocks of a quiet ledger are empty, so the first page also lists the
// newest transactions.

namespace {

constexpr size_t blocks_shown = 20, newest_shown = 10;
constexpr uint64_t newest_blocks_searched = 256;

std::string newest_panel(const Context& context) {
    Names names(context);
    const History newest = history(context, {.from = context.reader.head(),
                                             .count_max = newest_shown,
                                             .blocks_max = newest_blocks_searched});
    std::string items;
    for (const Executed& one : newest.found)
        items += list_item(names, *one.transaction, one.rules, one.receipt,
                           names.translate("explorer.block.number", {names.block(one.height)}));
    return names.panel("explorer.newest",
                       items.empty() ? paragraph(names.translate("explorer.newest.none",
                                                                 {grouped(newest_blocks_searched)}))
                                     : list_of(items));
}

std::string blocks_panel(const Context& context, Height top) {
    const Html html(context);
    const ledger::LedgerView& reader = context.reader;
    // The first page must open even if the archive is out of reach.
    ArchiveBudget archive(context, top == reader.head() ? 0 : ArchiveBudget::ranges_max);
    std::string lines, links;
    uint64_t shown = 0;
    bool is_deleted = false;
    for (; shown < blocks_shown && shown <= top.value && archive.allows(top - shown); ++shown) {
        const auto count = ledger::transaction_count(reader, top - shown);
        const auto header = count ? reader.header(top - shown) : std::nullopt;
        is_deleted = !header;
        if (is_deleted) break;
        lines += fmt::format(
            R"(<tr><td>{}</td><td>{}</td><td class="wide">{}</td><td>{}</td></tr>)",
            html.block(header->number), time_text(header->timestamp), proposer(context, *header),
            *count == 0 ? soft("0") : "<b>" + grouped(*count) + "</b>");
    }
    if (top < reader.head())
        links += html.link(top + blocks_shown >= reader.head()
                               ? "/console/blocks"
                               : fmt::format("/console/blocks/{}", top + blocks_shown),
                           html.translate("explorer.page.newer"));
    if (shown <= top.value && !is_deleted)
        links += html.link(fmt::format("/console/blocks/{}", top - shown),
                           html.translate("explorer.page.older"));
    return html.panel(
        "explorer.blocks",
        fmt::format(R"(<table><thead><tr><th>{}</th><th>{}</th><th class="wide">{}</th><th>{}</th>)"
                    "</tr></thead><tbody>{}</tbody></table>{}{}",
                    html.translate("explorer.block"), html.translate("explorer.time"),
                    html.translate("explorer.proposer"), html.translate("explorer.transactions"),
                    lines, is_deleted ? paragraph(html.translate("explorer.end.deleted")) : "",
                    pager(links)));
}

}  // namespace

Page blocks_page(const Context& context, std::optional<Height> upto) {
    const Html html(context);
    const Height top = std::min(upto.value_or(context.reader.head()), context.reader.head());
    const std::string heading = html.translate(
        upto ? "explorer.blocks.upto" : "explorer.blocks.head", {grouped(top.value)});
    const std::string blocks = blocks_panel(context, top);
    return page_of(html.translate("explorer.blocks"),
                   fmt::format("{}<h1>{}</h1>{}", html.tabs(true), heading,
                               upto ? blocks
                                    : fmt::format(R"(<div class="halves">{}{}</div>)",
                                                  newest_panel(context), blocks)),
                   !upto);
}

}  // namespace holdfast::console::explorer
