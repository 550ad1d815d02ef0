// The block that a call names, for methods that return null if there is none.
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::api {

/// Null: there is no such block. Errors: those of `Call::check_current`, if this node cannot know.
/// After a null, viem repeats its request for twelve seconds, and asks for no receipt meanwhile.
inline std::expected<std::optional<Height>, RpcError> find_block(const Call& call,
                                                                 const BlockRef& block,
                                                                 const ledger::LedgerView& reader) {
    if (const auto height = block.resolve(reader)) return height;
    if (const Status current = call.check_current(); !current) return rpc_fail(current.error());
    return std::nullopt;
}

}  // namespace holdfast::api
