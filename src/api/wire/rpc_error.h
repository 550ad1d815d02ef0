// The result of a JSON-RPC request, the named errors of the API, and their translation into the
// codes and texts that present Ethereum clients recognize.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace holdfast::api {

struct RpcError {
    int code = 0;
    std::string message;
    std::string data_json;  ///< JSON text; empty: no "data"
    Errc name = {};         ///< the named error behind it, if any
    bool halted = false;    ///< a call ended without a result, for example at an invalid opcode
    std::string named_json = {};  ///< {"code": name, ...}, for "holdfast"; empty: it has no name
};

/// The JSON text of a result, or an error.
using RpcResult = std::expected<std::string, RpcError>;

namespace rpc_code {
// [JSON-RPC 2.0 §5.1]
inline constexpr int parse_error = -32700;
inline constexpr int invalid_request = -32600;
inline constexpr int method_not_found = -32601;
inline constexpr int invalid_params = -32602;
inline constexpr int internal_error = -32603;  ///< viem and others retry it: only for bugs
// [EIP-1474]
inline constexpr int server_error = -32000;
inline constexpr int resource_not_found = -32001;
inline constexpr int resource_unavailable = -32002;
inline constexpr int limit_exceeded =
    -32005;  ///< clients retry it after a pause, or ask for fewer blocks
inline constexpr int execution_reverted = 3;  ///< [geth]
inline constexpr int sync_timeout = 4;        ///< [EIP-7966]
inline constexpr int sync_not_ready = 5;      ///< [EIP-7966]
inline constexpr int sync_nonce_gap = 6;      ///< [EIP-7966]
inline constexpr int pruned_history = 4444;   ///< [EIP-4444]
}  // namespace rpc_code

std::unexpected<RpcError> rpc_fail(int code, std::string message, std::string data_json = {});
/// -32602, starting like geth's message.
std::unexpected<RpcError> bad_param(size_t index, std::string_view what);
/// The requested data was pruned.
std::unexpected<RpcError> history_pruned();
/// A named error for clients: geth's text, and {"code": name, "detail": ...} as data.
/// `more_keys`: JSON text for that object, such as `"blockNumber":"0x1"`.
RpcError to_rpc_error(const Error& error, std::string_view more_keys = {});
std::unexpected<RpcError> rpc_fail(const Error& error);
/// Web3Signer signs again with a new nonce only after three errors with Besu's exact code and text.
/// This gives those three that form, and keeps their names. Other errors stay as they are.
RpcError in_besu_words(RpcError error);
/// Geth's text for a named error; without one, `error.detail` or the name.
std::string message_of(const Error& error);

/// {"code":..,"message":..[,"data":..][,"holdfast":..]}
std::string to_json(const RpcError& error);

/// Why a contract reverted, in the format of Solidity.
/// The text of Error(string) and Panic(uint256); empty if it is neither.
std::string revert_reason(ByteView output);

// The named errors of the API.

namespace errc {
inline constexpr Errc cannot_listen{"api.cannot_listen"};
inline constexpr Errc timeout{"node.timeout"};  ///< no answer within the time allowed
inline constexpr Errc too_old{
    "api.too_old"};  ///< it needs more of the archive than one request may read
inline constexpr Errc overloaded{"api.overloaded"};
inline constexpr Errc not_found_so_far{
    "api.not_found_so_far"};  ///< in the blocks that one request may search
inline constexpr Errc pool_too_large{"api.pool_too_large"};  ///< for one response
/// The pass is missing, invalid or expired.
inline constexpr Errc pass_needed{"api.pass_needed"};
inline constexpr Errc pruned{"api.pruned"};  ///< this node lacks the block; others may have it
inline constexpr Errc bad_cursor{"api.bad_cursor"};      ///< malformed, or of another ledger
inline constexpr Errc cursor_ahead{"api.cursor_ahead"};  ///< this node has not come that far
/// A restart of the ledger has discarded the cursor's block.
inline constexpr Errc cursor_discarded{"api.cursor_discarded"};
}  // namespace errc

}  // namespace holdfast::api
