// Neither function can fail.
#include "base/web_text.h"

namespace holdfast {

std::string percent_decoded(std::string_view text) {
    std::string decoded;
    while (!text.empty()) {
        const auto byte =
            text.size() >= 3 && text.front() == '%' ? from_hex(text.substr(1, 2)) : std::nullopt;
        const bool is_escape = byte && byte->size() == 1;
        decoded += is_escape ? static_cast<char>(byte->front()) : text.front();
        text.remove_prefix(is_escape ? 3 : 1);
    }
    return decoded;
}

std::string padded_base64(ByteView bytes) {
    constexpr std::string_view digits =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string text;
    for (size_t at = 0; at < bytes.size(); at += 3) {
        const size_t left = bytes.size() - at;
        uint32_t group = 0;
        for (size_t i = 0; i < 3; ++i) group = group << 8 | (i < left ? bytes[at + i] : 0U);
        for (size_t i = 0; i < 4; ++i) text += i <= left ? digits[group >> (18 - 6 * i) & 63] : '=';
    }
    return text;
}

}  // namespace holdfast
