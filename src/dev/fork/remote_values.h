// Values in the answers of another network's node. Errors: errc::malformed, and those of the
// answer.
#pragma once

#include <boost/json.hpp>

#include "base/bytes.h"
#include "base/u256.h"
#include "dev/fork/remote_node.h"
#include "rpc_client/decode.h"

namespace holdfast::dev::fork {

template <class T>
Result<T> decode_remote(const RemoteResult& value) {
    if (!value) return std::unexpected(value.error().error);
    return rpc_client::decode<T>(*value, "the answer of the forked network's node",
                                 errc::malformed);
}
/// A hexadecimal number. Nodes return a slot as 32 bytes, and some return an empty one as "0x".
Result<U256> number_in(const RemoteResult& value);
std::string hex_number(uint64_t number);

}  // namespace holdfast::dev::fork
