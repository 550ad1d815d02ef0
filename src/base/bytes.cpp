// Hexadecimal, both ways.
#include "base/bytes.h"

namespace holdfast {
namespace {

/// By character. Negative if it is no digit.
constexpr std::array<int8_t, 256> digit_values = [] {
    std::array<int8_t, 256> values{};
    values.fill(-1);
    for (int8_t i = 0; i < 10; ++i) values[static_cast<size_t>('0' + i)] = i;
    for (int8_t i = 10; i < 16; ++i)
        values[static_cast<size_t>('a' + i - 10)] = values[static_cast<size_t>('A' + i - 10)] = i;
    return values;
}();

int digit_value(char digit) {
    return digit_values[static_cast<uint8_t>(digit)];
}

}  // namespace

std::string to_hex(ByteView view) {
    static constexpr std::string_view digits = "0123456789abcdef";
    std::string text(view.size() * 2, '0');
    char* next = text.data();
    for (const uint8_t byte : view) {
        *next++ = digits[byte >> 4];
        *next++ = digits[byte & 15];
    }
    return text;
}

std::string to_hex0x(ByteView view) {
    return "0x" + to_hex(view);
}

std::optional<Bytes> from_hex(std::string_view text) {
    if (text.starts_with("0x") || text.starts_with("0X")) text.remove_prefix(2);
    if (text.size() % 2 != 0) return std::nullopt;
    Bytes bytes(text.size() / 2);
    int all = 0;  // negative if any digit is invalid
    const char* digit = text.data();
    for (uint8_t& byte : bytes) {
        const int high = digit_value(*digit++);
        const int low = digit_value(*digit++);
        all |= high | low;
        byte = static_cast<uint8_t>(high << 4 | low);
    }
    if (all < 0) return std::nullopt;
    return bytes;
}

}  // namespace holdfast
