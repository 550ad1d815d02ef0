// Has the only list of invisible characters for terminals, logs and web pages.
#include "base/shown_text.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/saved_text.h"

namespace holdfast {
namespace {

/// Beyond 16 bits, JSON writes two surrogates. [RFC 8259 §7]
std::string json_escape(uint32_t code) {
    if (code == '\n') return "\\n";
    if (code <= 0xffff) return fmt::format("\\u{:04x}", code);
    const uint32_t above = code - 0x10000;
    return fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + (above >> 10U), 0xdc00 + (above & 0x3ffU));
}

std::string with_escapes(std::string_view text, bool keeps_lines) {
    std::string shown;
    shown.reserve(text.size());
    while (!text.empty()) {
        const auto [code, bytes] = first_character(text);
        if (bytes == 0)
            shown += "\\ufffd";
        else if (is_invisible(code) && !(keeps_lines && code == '\n'))
            shown += json_escape(code);
        else
            shown += text.substr(0, bytes);
        text.remove_prefix(std::max<size_t>(bytes, 1));
    }
    return shown;
}

}  // namespace

// [RFC 3629]
Character first_character(std::string_view text) {
    const auto lead = static_cast<unsigned char>(text.front());
    if (lead < 0x80) return {.code = lead, .bytes = 1};
    const size_t bytes = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
    if (lead < 0xc0 || lead > 0xf4 || text.size() < bytes) return {};
    char32_t code = lead & (0x7fU >> bytes);
    for (const char c : text.substr(1, bytes - 1)) {
        const auto next = static_cast<unsigned char>(c);
        if ((next & 0xc0U) != 0x80) return {};
        code = code << 6U | (next & 0x3fU);
    }
    constexpr std::array<char32_t, 3> lowest{0x80, 0x800, 0x10000};
    const bool is_surrogate = code >= 0xd800 && code <= 0xdfff;
    if (code < lowest[bytes - 2] || code > 0x10ffff || is_surrogate) return {};
    return {.code = code, .bytes = bytes};
}

bool is_invisible(char32_t code) {
    static constexpr auto ranges =
        std::to_array<std::pair<char32_t, char32_t>>({{0, 0x1f},
                                                      {0x7f, 0x9f},
                                                      {0xad, 0xad},
                                                      {0x34f, 0x34f},
                                                      {0x61c, 0x61c},
                                                      {0x115f, 0x1160},
                                                      {0x17b4, 0x17b5},
                                                      {0x180b, 0x180f},
                                                      {0x200b, 0x200f},
                                                      {0x2028, 0x202e},
                                                      {0x2060, 0x206f},
                                                      {0x3164, 0x3164},
                                                      {0xfe00, 0xfe0d},
                                                      {0xfeff, 0xfeff},
                                                      {0xffa0, 0xffa0},
                                                      {0xfff0, 0xfffb},
                                                      {0x1bca0, 0x1bca3},
                                                      {0x1d173, 0x1d17a},
                                                      {0xe0000, 0xe0fff}});
    for (const auto& [first, last] : ranges)
        if (code <= last) return code >= first;
    return false;
}

std::string shown_line(std::string_view text) {
    return with_escapes(text, false);
}

std::string shown_lines(std::string_view text) {
    return with_escapes(text, true);
}

std::string shortened_text(std::string_view text, size_t bytes_max) {
    if (text.size() <= bytes_max) return std::string(text);
    const size_t half = bytes_max / 2;
    return fmt::format("{}...{}", cut_text(text, half),
                       text.substr(cut_text(text, text.size() - half).size()));
}

std::string quoted_text(std::string_view text) {
    constexpr size_t quoted_bytes_max = 200;
    std::string inside;
    for (const char c : shortened_text(text, quoted_bytes_max)) {
        if (c == '"' || c == '\\') inside += '\\';
        inside += c;
    }
    return fmt::format("\"{}\"", shown_line(inside));
}

std::string folded_line(std::string_view text) {
    constexpr size_t columns_max = 80;
    constexpr std::string_view margin = "  | ";
    const std::string line = shown_line(text);
    std::string rows;
    size_t columns = 0;
    for (std::string_view rest = line; !rest.empty();) {
        const size_t bytes = first_character(rest).bytes;
        const size_t width = bytes < 3 ? 1 : 2;  // no character below U+0800 is wide
        if (columns + width > columns_max) {
            rows.append("\n").append(margin);
            columns = margin.size();
        }
        rows += rest.substr(0, bytes);
        columns += width;
        rest.remove_prefix(bytes);
    }
    return rows;
}

}  // namespace holdfast
