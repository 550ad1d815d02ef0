// The verified source of a contract and its interface, or how to verify it.
#include <fmt/format.h>

#include "console/explorer/names.h"
#include "console/format.h"
#include "console/picture.h"
#include "crypto/typed_address.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t source_bytes_shown = 512 * 1024, entries_shown = 256, parameters_shown = 400;
constexpr size_t filled_shown = 32;

std::string file_element(const Html& html, const std::string& name, const std::string& text,
                         bool is_open, size_t& bytes_left) {
    const bool fits = text.size() <= bytes_left;
    if (fits) bytes_left -= text.size();
    return fmt::format(R"(<details class="file"{}><summary>{} {}</summary>{}</details>)",
                       is_open ? " open" : "", user_text(name), soft(size_text(text.size())),
                       fits ? R"(<pre lang="en">)" + source_lines(text) + "</pre>"
                            : paragraph(html.translate("explorer.source.large")));
}

std::string source_panel(const Html& html, const solidity::Verified& source) {
    size_t bytes_left = source_bytes_shown;
    std::string files;
    for (const bool is_own : {true, false})
        for (const auto& [name, text] : source.sources)
            if ((name == source.file) == is_own)
                files += file_element(html, name, text, is_own, bytes_left);
    return html.panel("explorer.source", files, soft(grouped(source.sources.size())));
}

std::string interface_panel(const Html& html, const solidity::Abi& abi) {
    const auto group = [&](std::string_view key, solidity::AbiEntryKind sort, bool only_reads) {
        std::string items;
        size_t count = 0;
        for (const solidity::Entry& entry : abi.entries())
            if (entry.sort == sort && entry.only_reads == only_reads && ++count <= entries_shown)
                items += fmt::format("<li><code><b>{}</b>({})</code></li>", user_text(entry.name),
                                     user_text(entry.parameters(), parameters_shown));
        items += html.more_item(count, entries_shown);
        return count == 0 ? "" : html.row(key, line_list(items));
    };
    return html.panel("explorer.abi",
                      rows(group("explorer.abi.writes", solidity::AbiEntryKind::function, false) +
                           group("explorer.abi.reads", solidity::AbiEntryKind::function, true) +
                           group("explorer.events", solidity::AbiEntryKind::event, false) +
                           group("explorer.abi.errors", solidity::AbiEntryKind::error, false)));
}

std::string filled_row(const Html& html, std::string_view key,
                       const std::map<std::string, std::string>& values, bool shows_names) {
    std::string items;
    size_t count = 0;
    for (const auto& [name, value] : values)
        if (++count <= filled_shown)
            items += fmt::format("<li>{} <code>{}</code></li>", shows_names ? user_text(name) : "",
                                 user_text(value));
    items += html.more_item(count, filled_shown);
    return items.empty() ? "" : html.row(key, line_list(items));
}

std::string facts_panel(const Html& html, const solidity::Verified& source,
                        const Address& address) {
    return html.panel(
        "explorer.verification",
        rows(
            html.row("explorer.compiler", "solc " + user_text(source.compiler)) +
            html.row("explorer.match", html.translate(source.is_exact ? "explorer.match.exact"
                                                                      : "explorer.match.partial")) +
            filled_row(html, "explorer.immutables", source.immutables, false) +
            filled_row(html, "explorer.libraries", source.libraries, true) +
            html.row("explorer.also", html.link("/v1/contracts/" + to_hex0x(address.view()),
                                                html.translate("explorer.source.json")))) +
            paragraph(html.translate("explorer.verification.text")));
}

}  // namespace

Page contract_page(const Context& context, const Address& address) {
    Names names(context);
    if (context.reader.account_at_head(address).code_hash == chain::new_account().code_hash)
        return names.nothing(names.translate("explorer.nothing.code", {names.address(address)}));
    if (!names.native(address).empty()) return account_page(context, address);
    const std::string whole = crypto::with_checksum(address);
    const std::string breadcrumbs =
        names.breadcrumbs({names.address(address), names.translate("explorer.source")});
    const std::string title = names.translate("explorer.source") + " " + shortened(whole);
    if (!context.is_node) return names.nothing(names.translate("explorer.nothing.sources"));
    const solidity::Verified* source = names.verified(address);
    if (source == nullptr)
        return page_of(
            title, fmt::format(R"({}<h1>{}</h1><p class="lead">{}</p><div class="command"><code>)"
                               "holdfast contract verify {} --input BUILD_INFO.json --solc solc "
                               R"(--config config.toml</code></div>)",
                               breadcrumbs, names.translate("explorer.unverified"),
                               names.translate("explorer.unverified.text"), whole));
    return page_of(
        title,
        fmt::format(R"({}<h1>{}</h1><p class="lead checked">{}{}</p>{}{}{})", breadcrumbs,
                    names.account(address), icon(Level::well), names.translate("explorer.verified"),
                    facts_panel(names, *source, address), interface_panel(names, source->abi),
                    source_panel(names, *source)));
}

}  // namespace holdfast::console::explorer
