// Values in the answers of another network's node. Errors: errc::malformed, and those of the
// answer.
#pragma once

#include <boost/json.hpp>

#include "base/bytes.h"
#include "base/u256.h"
#include "dev/fork/remote_node.h"

namespace holdfast::dev::fork {

/// Also from 32 bytes, as nodes return slots.
Result<U256> number_in(const RemoteResult& value);
Result<Bytes> bytes_in(const RemoteResult& value);
/// Null if the object has no such member.
RemoteResult member_of(const RemoteResult& object, std::string_view name);
std::string hex_number(uint64_t number);

}  // namespace holdfast::dev::fork
