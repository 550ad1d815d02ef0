// Every element is made here or in the pages. None has a style, a script or an event of its own,
// which the pages' policy would refuse.
#include "console/frame.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/shown_text.h"

namespace holdfast::console {
namespace {

constexpr size_t value_max = 256;

/// Empty: there is none, or it has characters that neither a language nor a pass has.
std::string value_in(std::string_view query, std::string_view key) {
    constexpr std::string_view allowed =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-_";
    for (size_t at = 0; at < query.size();) {
        const size_t end = std::min(query.find('&', at), query.size());
        const std::string_view pair = query.substr(at, end - at);
        at = end + 1;
        if (!pair.starts_with(key) || pair.size() > value_max) continue;
        std::string value(pair.substr(key.size()));
        std::erase(value, '+');  // spaces around it
        if (value.find_first_not_of(allowed) == std::string::npos) return value;
    }
    return {};
}

std::string& lab_url() {
    static std::string url;
    return url;
}

std::string tabs_of(const Frame& frame, const Texts& texts, const Links& links) {
    std::string tabs;
    const auto tab = [&](NavTab place, const std::string& link, std::string_view name) {
        tabs += fmt::format(R"(<a href="{}"{}>{}</a>)", link,
                            frame.place == place ? R"( aria-current="page")" : "",
                            texts.translate(name));
    };
    const std::string node = escaped(frame.node);
    tab(NavTab::health, node + links.to("/console"), "health");
    tab(NavTab::blocks, node + links.to("/console/blocks"), "explorer");
    tab(NavTab::proposals, node + links.to("/console/proposals"), "proposals");
    const std::string language = "?lang=" + texts.translate("code");
    if (frame.place == NavTab::lab || !lab_url().empty())
        tab(NavTab::lab, lab_url() + language, "lab");
    return tabs;
}

std::string files_of(const Frame& frame, const Links& links) {
    const std::string folder = links.place_of("/console/");
    std::string tags;
    const auto add_style = [&](std::string_view name) {
        tags += fmt::format(R"(<link rel="stylesheet" href="{}{}">)", folder, escaped(name));
    };
    const auto add_script = [&](std::string_view name) {
        tags += fmt::format(R"(<script type="module" src="{}{}"></script>)", folder, escaped(name));
    };
    add_style("style.css");
    std::ranges::for_each(frame.styles, add_style);
    add_script("live.js");
    std::ranges::for_each(frame.scripts, add_script);
    return tags;
}

std::string root_from(std::string_view path) {
    constexpr ptrdiff_t depth_max = 8;
    const ptrdiff_t depth = std::ranges::count(path, '/') - 1;
    if (depth < 0 || depth > depth_max) return "/";
    std::string root = depth == 0 ? "./" : "";
    for (ptrdiff_t i = 0; i < depth; ++i) root += "../";
    return root;
}

}  // namespace

std::string escaped(std::string_view raw, size_t bytes_max) {
    std::string safe;
    safe.reserve(std::min(raw.size(), bytes_max));
    for (size_t at = 0; at < raw.size();) {
        const auto [code, bytes] = first_character(raw.substr(at));
        const size_t step = std::max<size_t>(bytes, 1);
        if (at + step > bytes_max) return safe + "...";
        if (bytes == 0)
            safe += "&#xfffd;";
        else if (code == '&')
            safe += "&amp;";
        else if (code == '<')
            safe += "&lt;";
        else if (code == '>')
            safe += "&gt;";
        else if (code == '"')
            safe += "&quot;";
        else if (is_invisible(code))
            safe += fmt::format("[U+{:04X}]", static_cast<uint32_t>(code));
        else
            safe += raw.substr(at, bytes);
        at += step;
    }
    return safe;
}

bool is_loopback_url(std::string_view url) {
    constexpr std::string_view in_path =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ./-_";
    for (const std::string_view start :
         {"http://127.0.0.1:", "http://localhost:", "http://[::1]:"}) {
        if (!url.starts_with(start) || url.size() > value_max) continue;
        const std::string_view rest = url.substr(start.size());
        const std::string_view port = rest.substr(0, rest.find('/'));
        return !port.empty() && port.find_first_not_of("0123456789") == std::string_view::npos &&
               rest.find_first_not_of(in_path) == std::string_view::npos;
    }
    return false;
}

void link_to_lab(std::string_view url) {
    lab_url() = is_loopback_url(url) ? url : "";
}

Links::Links(std::string_view query, std::string_view path)
    : root_(root_from(path)),
      language_(value_in(query, "lang=")),
      pass_(value_in(query, "pass=")),
      typed_(value_in(query, "q=")),
      range_(value_in(query, "range=")),
      drawn_(value_in(query, "drawn=")) {}

std::string Links::place_of(std::string_view path) const {
    return root_ + std::string(path.substr(1));
}

std::string Links::to(std::string_view path) const {
    std::string link = place_of(path);
    if (!language_.empty()) link += "?lang=" + language_;
    if (!pass_.empty()) link += (language_.empty() ? "?pass=" : "&amp;pass=") + pass_;
    return link;
}

std::string Links::in_language(std::string_view code) const {
    return fmt::format("?lang={}{}{}{}", code, pass_.empty() ? "" : "&amp;pass=" + pass_,
                       typed_.empty() ? "" : "&amp;q=" + typed_,
                       range_.empty() ? "" : "&amp;range=" + range_);
}

std::string Links::hidden(std::string_view name) const {
    const std::string& value = name == "lang" ? language_ : name == "pass" ? pass_ : typed_;
    if (value.empty()) return {};
    return fmt::format(R"(<input type="hidden" name="{}" value="{}">)", name, value);
}

std::string framed(const Frame& frame, const Texts& texts, const Links& links) {
    const std::string code = texts.translate("code"), other = texts.translate("other.code");
    const std::string node = escaped(frame.node);
    // The policy of a page allows forms only to its own server.
    const std::string search =
        !node.empty()
            ? ""
            : fmt::format(R"(<form action="{3}" role="search"><input type="search" )"
                          R"(name="q" aria-label="{0}" placeholder="{0}" autocomplete="off" )"
                          R"(spellcheck="false">{1}{2}</form>)",
                          texts.translate("find"), links.hidden("lang"), links.hidden("pass"),
                          links.place_of("/console/find"));
    return fmt::format(
        R"(<!doctype html><html lang="{0}"><head><meta charset="utf-8">)"
        R"(<meta name="viewport" content="width=device-width, initial-scale=1">)"
        R"(<title>{1} Holdfast</title><link rel="icon" href="{12}">{2}</head><body>)"
        R"(<header><a class="mark" href="{3}">)"
        R"(<img src="{12}" alt="" width="28" height="28">Holdfast</a><nav>{4}</nav>{5})"
        R"(<a class="language" href="{6}" lang="{7}" hreflang="{7}">{8}</a></header>)"
        "<main{9}>{10}</main><footer>{11}</footer></body></html>",
        code, escaped(frame.title), files_of(frame, links), node + links.to("/console"),
        tabs_of(frame, texts, links), search, links.in_language(other), other,
        texts.translate("other"), frame.is_live ? " data-live" : "", frame.main, frame.foot,
        links.place_of("/console/mark.svg"));
}

}  // namespace holdfast::console
