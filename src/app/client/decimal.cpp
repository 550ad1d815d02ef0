// Moves the point in the text, so that no digit is lost.
#include "app/client/decimal.h"

namespace holdfast::app {

std::optional<U256> parse_decimal(std::string_view text, unsigned decimals) {
    std::string digits(text);
    if (const size_t point = digits.find('.'); point != std::string::npos) {
        const size_t after = digits.size() - point - 1;
        if (after > decimals) return std::nullopt;
        digits.erase(point, 1);
        decimals -= static_cast<unsigned>(after);
    }
    if (digits.empty() || digits.find_first_not_of("0123456789") != std::string::npos)
        return std::nullopt;
    digits.append(decimals, '0');
    return U256::parse(digits);
}

std::string decimal_text(const U256& units, unsigned decimals) {
    std::string digits = units.to_decimal();
    if (digits.size() <= decimals) digits.insert(0, decimals + 1 - digits.size(), '0');
    digits.insert(digits.size() - decimals, ".");
    while (digits.ends_with('0')) digits.pop_back();
    if (digits.ends_with('.')) digits.pop_back();
    return digits;
}

}  // namespace holdfast::app
