// No element has a style or a script of its own: the policy of the pages would refuse it.
#include "console/explorer/html.h"

#include <fmt/format.h>

#include "base/time.h"
#include "console/format.h"
#include "console/picture.h"

namespace holdfast::console::explorer {

std::string user_text(std::string_view raw, size_t bytes_max) {
    return "<bdi>" + escaped(raw, bytes_max) + "</bdi>";
}

std::string source_lines(std::string_view raw) {
    std::string html;
    while (!raw.empty()) {
        std::string_view line = raw.substr(0, raw.find('\n'));
        raw.remove_prefix(std::min(line.size() + 1, raw.size()));
        if (line.ends_with('\r')) line.remove_suffix(1);
        html += "<span>";
        for (size_t tab = line.find('\t'); tab != std::string_view::npos; tab = line.find('\t')) {
            html += escaped(line.substr(0, tab), tab) + '\t';
            line.remove_prefix(tab + 1);
        }
        html += escaped(line, line.size()) + "\n</span>";
    }
    return html;
}

std::string amount_text(const U256& amount, size_t decimals) {
    std::string digits = amount.to_decimal();
    if (digits.size() <= decimals) digits.insert(0, decimals + 1 - digits.size(), '0');
    std::string fraction = digits.substr(digits.size() - decimals);
    fraction.resize(fraction.find_last_not_of('0') + 1);
    digits.resize(digits.size() - decimals);
    for (size_t at = digits.size(); at > 3;) digits.insert(at -= 3, ",");
    return fraction.empty() ? digits : digits + "." + fraction;
}

std::string shortened(std::string_view hex) {
    constexpr size_t first = 8, last = 4;
    return fmt::format("{}…{}", hex.substr(0, first), hex.substr(hex.size() - last));
}

std::string hex_code(ByteView bytes) {
    constexpr size_t bytes_shown = 260;
    return fmt::format("<code>{}{}</code>",
                       to_hex0x(bytes.first(std::min(bytes.size(), bytes_shown))),
                       bytes.size() > bytes_shown ? "…" : "");
}

std::string soft(std::string_view html) {
    return fmt::format(R"(<span class="soft">{}</span>)", html);
}

std::string time_text(uint64_t seconds) {
    constexpr size_t length = 19;
    // Blocks of GoQuorum's Raft count nanoseconds. No time in seconds has so many digits.
    constexpr uint64_t nanoseconds_min = 1'000'000'000'000'000;
    if (seconds >= nanoseconds_min) seconds /= 1'000'000'000;
    return utc_text(seconds * 1000).substr(0, length);
}

std::string account_path(const Address& address) {
    return "/console/account/" + to_hex0x(address.view());
}

std::string transaction_path(const Hash32& hash) {
    return "/console/transaction/" + to_hex0x(hash.view());
}

std::string row_of(std::string_view name, std::string_view value) {
    return fmt::format("<div><dt>{}</dt><dd>{}</dd></div>", name, value);
}

std::string panel_of(std::string_view title, std::string_view body, std::string_view aside) {
    return fmt::format(R"(<section class="panel"><div class="top"><h2>{}</h2>{}</div>{}</section>)",
                       title, aside, body);
}

std::string rows(std::string_view all) {
    return all.empty() ? "" : fmt::format("<dl>{}</dl>", all);
}

std::string line_list(std::string_view items) {
    return fmt::format(R"(<ul class="lines">{}</ul>)", items);
}

std::string paragraph(std::string_view text) {
    return fmt::format(R"(<p class="remark">{}</p>)", text);
}

std::string columns(std::string_view wide, std::string_view narrow) {
    return fmt::format(R"(<div class="columns"><div>{}</div><div class="narrow">{}</div></div>)",
                       wide, narrow);
}

std::string notice(std::string_view text) {
    if (text.empty()) return R"(<div role="status"></div>)";
    return fmt::format(R"(<div role="status"><p class="warning">{}<span>{}</span></p></div>)",
                       icon(Level::attention), text);
}

std::string pager(std::string_view links) {
    return links.empty() ? "" : fmt::format(R"(<p class="pager">{}</p>)", links);
}

Page page_of(std::string title, std::string_view main, bool is_live) {
    Page page;
    page.frame.place = NavTab::blocks;
    page.frame.title = std::move(title);
    page.frame.main = fmt::format(R"(<div class="explorer">{}</div>)", main);
    page.frame.is_live = is_live;
    page.frame.styles.emplace_back("explorer.css");
    return page;
}

std::string Html::href(std::string_view path, std::string_view query) const {
    std::string address = links_.to(path);
    if (!query.empty()) address.append(address.contains('?') ? "&amp;" : "?").append(query);
    return address;
}

std::string Html::link(std::string_view path, std::string_view text, std::string_view query) const {
    return fmt::format(R"(<a href="{}">{}</a>)", href(path, query), text);
}

std::string Html::block(Height height) const {
    return link(fmt::format("/console/block/{}", height), grouped(height.value));
}

std::string Html::transaction(const Hash32& hash) const {
    return link(transaction_path(hash), "<code>" + shortened(to_hex0x(hash.view())) + "</code>");
}

std::string Html::ether(const U256& wei) const {
    constexpr size_t decimals = 18;
    return translate("explorer.ether", {amount_text(wei, decimals)});
}

std::string Html::more_item(size_t count, size_t shown_max) const {
    if (count <= shown_max) return {};
    return "<li>" + translate("explorer.more", {grouped(count - shown_max)}) + "</li>";
}

std::string Html::row(std::string_view key, std::string_view value) const {
    return row_of(translate(key), value);
}

std::string Html::panel(std::string_view key, std::string_view body, std::string_view aside) const {
    return panel_of(translate(key), body, aside);
}

std::string Html::breadcrumbs(const std::vector<std::string>& steps) const {
    std::string items = "<li>" + link("/console/blocks", translate("explorer.blocks")) + "</li>";
    for (const std::string& step : steps) items += "<li>" + step + "</li>";
    return fmt::format(R"(<ol class="trail">{}</ol>)", items);
}

std::string Html::tabs(bool is_blocks) const {
    const auto tab = [this](std::string_view path, std::string_view key, bool is_here) {
        return fmt::format(R"(<a href="{}"{}>{}</a>)", href(path),
                           is_here ? R"( aria-current="page")" : "", translate(key));
    };
    return fmt::format(R"(<p class="views">{}{}</p>)",
                       tab("/console/blocks", "explorer.blocks", is_blocks),
                       tab("/console/ledgers", "explorer.ledgers", !is_blocks));
}

std::string Html::neighbours(Height height, Height head) const {
    const auto arrow = [this](Height to, std::string_view key, std::string_view sign) {
        return fmt::format(R"(<a href="{}" aria-label="{}">{}</a>)",
                           href(fmt::format("/console/block/{}", to)), translate(key), sign);
    };
    return fmt::format(
        R"(<span class="arrows">{}{}</span>)",
        height > Height{} ? arrow(height.previous(), "explorer.block.previous", "‹") : "",
        height < head ? arrow(height.next(), "explorer.block.next", "›") : "");
}

Page Html::nothing(std::string_view why) const {
    const std::string title = translate("explorer.nothing");
    Page page =
        page_of(title, fmt::format(R"({}<h1>{}</h1><p class="lead">{}</p>)",
                                   breadcrumbs({translate("explorer.search")}), title, why));
    page.status = 404;
    return page;
}

}  // namespace holdfast::console::explorer
