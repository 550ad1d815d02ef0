// Numbers are hexadecimal, with or without leading zeros.
#include "dev/fork/remote_values.h"

#include <fmt/format.h>

namespace holdfast::dev::fork {

Result<U256> number_in(const RemoteResult& value) {
    const auto text = TRY(decode_remote<std::string>(value));
    if (text == "0x") return U256{};
    if (text.starts_with("0x")) return decode_remote<U256>(value);
    return fail(errc::malformed, "the node of the forked network returned a number without 0x");
}

std::string hex_number(uint64_t number) {
    return fmt::format("0x{:x}", number);
}

}  // namespace holdfast::dev::fork
