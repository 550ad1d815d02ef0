// [Solidity ABI, "Error handling"]
#include "api/wire/revert_reason.h"

#include <fmt/format.h>

#include "base/u256.h"

namespace holdfast::api {

std::string revert_reason(ByteView output) {
    constexpr auto error_selector = std::to_array<uint8_t>({0x08, 0xc3, 0x79, 0xa0});
    constexpr auto panic_selector = std::to_array<uint8_t>({0x4e, 0x48, 0x7b, 0x71});
    constexpr size_t head_bytes = 4 + 32 + 32;
    if (output.size() >= head_bytes && equal(output.first(4), error_selector)) {
        const auto offset = U256::from_big_endian(output.subspan(4, 32)).value_or(U256());
        if (offset != U256(32)) return {};
        const auto length = U256::from_big_endian(output.subspan(36, 32)).value_or(U256());
        if (length > U256(output.size() - head_bytes)) return {};
        return std::string(text_of(output.subspan(head_bytes, length.low64())));
    }
    if (output.size() == 36 && equal(output.first(4), panic_selector)) {
        const auto code = U256::from_big_endian(output.subspan(4)).value_or(U256());
        if (code == U256(0x01)) return "assert(false)";
        if (code == U256(0x11)) return "arithmetic underflow or overflow";
        if (code == U256(0x12)) return "division or modulo by zero";
        if (code == U256(0x21)) return "enum overflow";
        if (code == U256(0x31)) return "out-of-bounds array access; popping on an empty array";
        if (code == U256(0x32)) return "out-of-bounds access of an array or bytesN";
        if (code == U256(0x41)) return "out of memory";
        if (code == U256(0x51)) return "uninitialized function";
        return fmt::format("unknown panic code: {}", code.to_hex_quantity());
    }
    return {};
}

}  // namespace holdfast::api
