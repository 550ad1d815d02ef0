// How URLs and the headers of HTTP write bytes.
#pragma once

#include <string>
#include <string_view>

#include "base/bytes.h"

namespace holdfast {

/// With each "%XX" replaced by its byte. All else stays. [RFC 3986 §2.1]
std::string percent_decoded(std::string_view text);
/// With "=" at the end, up to a multiple of four characters. [RFC 4648 §4]
std::string padded_base64(ByteView bytes);

}  // namespace holdfast
