// What is beyond this node's own store: linked ledgers, private ledgers, and the archive.
#include <fmt/format.h>

#include "console/explorer/asset_panels.h"
#include "console/explorer/history.h"
#include "console/explorer/sentence.h"
#include "console/format.h"
#include "ledger/queries/link_proof.h"
#include "ledger/validators_slots.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t ledgers_shown = 64, bundles_shown = 10, posts_shown = 5;
constexpr uint64_t blocks_searched = 4096;

std::string linked_panel(const Context& context, const Html& html) {
    const ledger::ReadSlot slots = ledger::links_slots(context.reader);
    const std::vector<Hash32> all = ledger::read_linked_ledgers(slots);
    std::string lines;
    for (const Hash32& name : std::span(all).first(std::min(all.size(), ledgers_shown)))
        if (const auto link = ledger::read_link(slots, name))
            lines += row_of(fmt::format("<code>{}</code>", chain::to_string(link->engine)),
                            hex_code(name.view()));
    if (all.empty())
        return html.panel("explorer.linked", paragraph(html.translate("explorer.linked.none")));
    const size_t rest = all.size() - std::min(all.size(), ledgers_shown);
    return html.panel(
        "explorer.linked",
        paragraph(html.translate("explorer.linked.text")) + rows(lines) +
            (rest == 0 ? "" : paragraph(html.translate("explorer.more", {grouped(rest)}))),
        soft(grouped(all.size())));
}

std::optional<chain::Bundle> bundle_of(const Context& context, const ledger::OpenBundle& open) {
    if (open.record.since < context.here_from) return std::nullopt;
    for (chain::Bundle& bundle : ledger::begun_bundles(context.reader, open.record.since))
        if (bundle.name() == open.name) return std::move(bundle);
    return std::nullopt;
}

std::string bundles_panel(const Context& context, Names& names) {
    const uint64_t count = ledger::links_slots(context.reader)(ledger::open_count_slot()).low64();
    if (count == 0) return {};
    const uint64_t first = std::min(context.page_query.from.value_or(0), count - 1);
    std::string lines, links;
    for (const ledger::OpenBundle& open :
         ledger::open_bundles(context.reader, first, bundles_shown, ledger::BundleDetail::names)) {
        const auto bundle = bundle_of(context, open);
        lines += row_of(
            names.translate("explorer.block.number", {names.block(open.record.since)}),
            fmt::format("<b>{}</b>{}<p>{}</p>", names.status(open.record.status),
                        bundle ? names.moves(*bundle) : "", soft(hex_code(open.name.view()))));
    }
    const auto link = [&](std::string_view key, uint64_t from) {
        links += names.link("/console/ledgers", names.translate(key), fmt::format("from={}", from));
    };
    if (first > 0) link("explorer.page.previous", first - std::min<uint64_t>(first, bundles_shown));
    if (first + bundles_shown < count) link("explorer.page.next", first + bundles_shown);
    return names.panel(
        "explorer.bundles",
        paragraph(names.translate("explorer.bundles.text")) + rows(lines) + pager(links),
        soft(grouped(count)));
}

std::string private_panel(const Context& context, Names& names) {
    if (context.genesis.traits().is_private) {
        const chain::HostedParameters& host = context.genesis.hosted;
        return names.panel("explorer.hosted",
                           paragraph(names.translate("explorer.hosted.text")) +
                               rows(names.row("explorer.hosted.by", hex_code(host.ledger.view())) +
                                    names.row("explorer.inbox", hex_code(host.inbox.view()))));
    }
    const auto is_sealed = [](const chain::Receipt& receipt) {
        const chain::Log* log = post_log(receipt);
        return log != nullptr && post_kind(*log) != sealing::PostKind::card;
    };
    const History posts = history(context, {.from = context.reader.head(),
                                            .is_wanted = is_sealed,
                                            .count_max = posts_shown,
                                            .blocks_max = blocks_searched});
    std::string items;
    for (const Executed& one : posts.found)
        items += list_item(names, *one.transaction, one.rules, one.receipt,
                           names.translate("explorer.block.at",
                                           {names.block(one.height), time_text(one.timestamp)}));
    return names.panel(
        "explorer.private",
        items.empty()
            ? paragraph(names.translate("explorer.private.none", {grouped(posts.next.value)}))
            : paragraph(names.translate("explorer.private.text")) + list_of(items));
}

std::string archive_panel(const Context& context, const Html& html,
                          const node::ArchiveStatus& archive) {
    std::string facts = html.row(
        "explorer.archive.here",
        html.translate("explorer.range",
                       {html.block(context.here_from), html.block(context.reader.head())}));
    if (archive.ranges == 0)
        return html.panel("explorer.archive",
                          rows(facts) + paragraph(html.translate("explorer.archive.none")));
    facts += html.row("explorer.archive.blocks",
                      html.translate("explorer.range", {html.block(context.reader.first().next()),
                                                        html.block(archive.upto)})) +
             html.row("explorer.size", size_text(archive.bytes)) +
             html.row("explorer.archive.pieces",
                      html.translate("explorer.archive.needed",
                                     {grouped(archive.needed), grouped(archive.pieces)})) +
             html.row("explorer.archive.files", grouped(archive.files));
    if (archive.may_lose)
        facts += html.row("explorer.archive.may_lose", grouped(*archive.may_lose));
    const std::string warning =
        archive.out_of_reach > 0
            ? html.translate("explorer.archive.lost", {grouped(archive.out_of_reach)})
        : archive.at_risk > 0
            ? html.translate("explorer.archive.at_risk", {grouped(archive.at_risk)})
            : "";
    return html.panel("explorer.archive", notice(warning) + rows(facts) +
                                              paragraph(html.translate("explorer.archive.text")));
}

}  // namespace

Page ledgers_page(const Context& context, const node::ArchiveStatus& archive) {
    Names names(context);
    const std::string title = names.translate("explorer.ledgers");
    const std::string own = fmt::format(
        R"(<p class="lead">{}</p>)",
        names.translate("explorer.ledgers.own", {hex_code(context.reader.genesis().view())}));
    std::vector<Hash32> linked = ledger::read_linked_ledgers(ledger::links_slots(context.reader));
    linked.resize(std::min(linked.size(), ledgers_shown));
    std::string wide = linked_panel(context, names) + crossed_assets_panel(context, names, linked);
    wide += bundles_panel(context, names) + private_panel(context, names);
    return page_of(title, fmt::format("{}<h1>{}</h1>{}{}", names.tabs(false), title, own,
                                      columns(wide, archive_panel(context, names, archive))));
}

}  // namespace holdfast::console::explorer
