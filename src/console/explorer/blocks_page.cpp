// The list of blocks. Most blocks of a quiet ledger are empty, so the first page also lists the
// newest transactions.
#include <fmt/format.h>

#include "console/explorer/history.h"
#include "console/explorer/progress.h"
#include "console/explorer/sentence.h"
#include "console/format.h"
#include "ledger/queries/account_history.h"

namespace holdfast::console::explorer {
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
        items += list_item(names, *one.transaction, one.receipt,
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
