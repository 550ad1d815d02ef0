// Whole numbers of a smallest unit, written with a decimal point.
#pragma once

#include <optional>
#include <string>

#include "base/u256.h"

namespace holdfast::app {

/// "12.5" with 2 decimals is 1250. It never rounds. Null: it has other characters than digits and
/// one point, too many decimals, or more than 256 bits.
std::optional<U256> parse_decimal(std::string_view text, unsigned decimals);
/// The reverse, without zeros at the end.
std::string decimal_text(const U256& units, unsigned decimals);

}  // namespace holdfast::app
