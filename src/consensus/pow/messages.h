// The messages between nodes, and their encoding, with a limit on everything. A message beyond a
// limit is refused as a whole: bytes from outside never reach a CHECK. Headers go first, bodies on
// request. [Nakamoto §5] [Bitcoin, headers-first synchronization]
#pragma once

#include <variant>

#include "consensus/pow/headers/header.h"

namespace holdfast::pow {

inline constexpr size_t payload_bytes_limit = size_t{12} * 1024 * 1024;
inline constexpr size_t locator_max = 80;  ///< hashes: enough for 2^62 blocks
inline constexpr size_t headers_per_message_max = 1000;
inline constexpr size_t bodies_per_request_max = 16;

/// The end of the sender's chain.
struct Announce {
    Header tip;
};
/// Requests what follows the first of these blocks that is on the receiver's chain.
struct HeadersRequest {
    std::vector<Hash32> locator;
};
/// Each follows the one before. Empty if the asker has them all.
struct Headers {
    std::vector<Header> headers;
    bool more = false;  ///< ask again, from the last of these
};
/// The sender no longer has the requested headers in memory: blocks before `first` are only in its
/// ledger.
struct Gap {
    Height first;
    Height tip;
};
struct BodiesRequest {
    std::vector<Hash32> blocks;
};
struct Body {
    Hash32 block;
    Buffer payload;
};
/// This requested body is not here.
struct BodyNotFound {
    Hash32 block;
};

using Message =
    std::variant<Announce, HeadersRequest, Headers, Gap, BodiesRequest, Body, BodyNotFound>;

Buffer encode(const Message& message);
/// Errors: codec_errc. In decoded Headers each names the one before as its parent.
Result<Message> decode(ByteView bytes);

}  // namespace holdfast::pow
