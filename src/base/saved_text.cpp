// Detects the encoding from the first bytes.
#include "base/saved_text.h"

#include "base/shown_text.h"

namespace holdfast {
namespace {

constexpr std::string_view utf8_bom = "\xef\xbb\xbf";

/// Empty for UTF-8, and for unknown content: there, the parser reports what is wrong.
std::string_view other_encoding(std::string_view file) {
    using namespace std::literals;
    if (file.starts_with("\xff\xfe\0\0"sv) || file.starts_with("\0\0\xfe\xff"sv)) return "UTF-32";
    if (file.starts_with("\xff\xfe") || file.starts_with("\xfe\xff")) return "UTF-16";
    // Without a mark, the zeros next to each letter show it: UTF-8 text has none.
    if (file.size() < 4) return {};
    const auto has = [&](std::string_view letters) {
        for (size_t i = 0; i < letters.size(); ++i)
            if ((file[i] != '\0') != (letters[i] == 'x')) return false;
        return true;
    };
    if (has("x000") || has("000x")) return "UTF-32";
    if (has("x0x0") || has("0x0x")) return "UTF-16";
    return {};
}

}  // namespace

Result<std::string_view> saved_text(std::string_view file, Errc code) {
    if (const std::string_view encoding = other_encoding(file); !encoding.empty())
        return fail(code, "saved as " + std::string(encoding) + ": save it as UTF-8");
    // A program may add a mark in front of the mark of another one.
    while (file.starts_with(utf8_bom)) file.remove_prefix(utf8_bom.size());
    return file;
}

std::optional<size_t> not_utf8(std::string_view text) {
    for (size_t at = 0; at < text.size();) {
        const size_t bytes = first_character(text.substr(at)).bytes;
        if (bytes == 0) return at;
        at += bytes;
    }
    return std::nullopt;
}

std::string_view cut_text(std::string_view text, size_t bytes_max) {
    constexpr size_t character_bytes_max = 4;
    if (text.size() <= bytes_max) return text;
    for (size_t back = 0; back < character_bytes_max && back <= bytes_max; ++back)
        if ((static_cast<unsigned char>(text[bytes_max - back]) & 0xc0) != 0x80)
            return text.substr(0, bytes_max - back);
    return text.substr(0, bytes_max);
}

std::string with_plain_line_ends(std::string_view text) {
    std::string lines;
    lines.reserve(text.size());
    for (size_t i = 0; i < text.size(); ++i) {
        if (text[i] != '\r')
            lines += text[i];
        else if (i + 1 == text.size() || text[i + 1] != '\n')
            lines += '\n';
    }
    return lines;
}

}  // namespace holdfast
