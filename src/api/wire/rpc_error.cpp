// Translates named errors into the codes and texts that Ethereum clients recognize. viem, ethers
// and wallets match these texts with regular expressions, so they are exactly geth's.
#include "api/wire/rpc_error.h"

#include <array>

#include <fmt/format.h>

#include "api/wire/json.h"
#include "base/u256.h"
#include "chain/errors.h"
#include "ledger/ledger.h"
#include "ledger/senders.h"
#include "ledger/simulate/simulate.h"
#include "mempool/mempool.h"
#include "node/shared/config.h"

namespace holdfast::api {
namespace {

struct GethMessage {
    Errc code;
    int rpc_code;
    std::string_view message;
};

constexpr auto geth_messages = std::to_array<GethMessage>({
    {chain::errc::tx_type_unknown, rpc_code::server_error, "transaction type not supported"},
    {chain::errc::tx_type_refused, rpc_code::server_error, "transaction type not supported"},
    {chain::errc::tx_too_large, rpc_code::server_error, "oversized data"},
    {chain::errc::tx_chain_id, rpc_code::server_error, "invalid chain id for signer"},
    {chain::errc::tx_unprotected, rpc_code::server_error,
     "only replay-protected (EIP-155) transactions allowed over RPC"},
    {chain::errc::tx_fee_order, rpc_code::server_error,
     "max priority fee per gas higher than max fee per gas"},
    {chain::errc::tx_gas_below_intrinsic, rpc_code::server_error, "intrinsic gas too low"},
    {chain::errc::tx_gas_above_limit, rpc_code::server_error, "transaction gas limit too high"},
    {chain::errc::tx_nonce_max, rpc_code::server_error, "nonce has max value"},
    {chain::errc::tx_init_code_too_large, rpc_code::server_error, "max initcode size exceeded"},
    {chain::errc::tx_bad_signature, rpc_code::server_error, "invalid sender"},
    {chain::errc::tx_high_s, rpc_code::server_error, "invalid sender"},
    {crypto::errc::bad_signature, rpc_code::server_error, "invalid sender"},
    {chain::errc::rlp_truncated, rpc_code::server_error, "rlp: value size exceeds available input"},
    {chain::errc::rlp_not_canonical, rpc_code::server_error, "rlp: non-canonical encoding"},
    {chain::errc::rlp_trailing, rpc_code::server_error, "rlp: input contains more than one value"},
    {chain::errc::rlp_unexpected, rpc_code::server_error, "rlp: unexpected item"},

    {mempool::errc::already_known, rpc_code::server_error, "already known"},
    {mempool::errc::nonce_too_low, rpc_code::server_error, "nonce too low"},
    {mempool::errc::nonce_too_far, rpc_code::server_error, "nonce too high"},
    {mempool::errc::insufficient_funds, rpc_code::server_error,
     "insufficient funds for gas * price + value"},
    {mempool::errc::underpriced, rpc_code::server_error, "transaction underpriced"},
    {mempool::errc::replacement_underpriced, rpc_code::server_error,
     "replacement transaction underpriced"},
    {mempool::errc::replaced, rpc_code::server_error, "replaced by another with its nonce"},
    {mempool::errc::nonce_gap, rpc_code::server_error, "nonce too high, the one to use next is"},
    {mempool::errc::gas_above_block, rpc_code::server_error, "exceeds block gas limit"},
    {mempool::errc::pool_full, rpc_code::limit_exceeded, "txpool is full"},
    {mempool::errc::expired, rpc_code::server_error, "transaction expired"},

    {ledger::errc::nonce_too_high, rpc_code::server_error, "nonce too high"},
    {ledger::errc::home_elsewhere, rpc_code::server_error, "the account's home is elsewhere"},
    {ledger::errc::role_missing, rpc_code::server_error, "the account lacks a role"},
    {errc::pass_needed, rpc_code::server_error, "only readers are answered, who show a pass"},
    {ledger::errc::quota_used_up, rpc_code::server_error, "the account's quota is used up"},
    {ledger::errc::fee_cap_below_base_fee, rpc_code::server_error,
     "max fee per gas less than block base fee"},
    {ledger::errc::block_gas_exceeded, rpc_code::server_error, "exceeds block gas limit"},
    {ledger::errc::unknown_height, rpc_code::server_error, "header not found"},
    // For these, geth's whole text is in the detail.
    {ledger::errc::not_a_precompile, rpc_code::server_error, ""},
    {ledger::errc::moved_onto_itself, rpc_code::server_error, ""},
    {ledger::errc::moved_onto_override, rpc_code::server_error, ""},
    {ledger::errc::call_reverted, rpc_code::execution_reverted, "execution reverted"},

    {node::errc::stopped, rpc_code::server_error, "node is stopped"},
    {node::errc::reads_only, rpc_code::server_error, "this node takes no transactions"},
    {node::errc::no_leader, rpc_code::server_error, "no leader"},
    {node::errc::read_timeout, rpc_code::server_error, "request timed out"},
    {node::errc::overloaded, rpc_code::limit_exceeded, "node is overloaded"},
    {errc::overloaded, rpc_code::limit_exceeded, "too many requests in flight"},
    {errc::pruned, rpc_code::pruned_history, "pruned history unavailable"},
    {errc::bad_cursor, rpc_code::invalid_params, "invalid cursor"},
});

const GethMessage* find_geth_message(Errc code) {
    for (const GethMessage& known : geth_messages)
        if (known.code == code) return &known;
    return nullptr;
}

}  // namespace

std::unexpected<RpcError> rpc_fail(int code, std::string message, std::string data_json) {
    return std::unexpected(RpcError{code, std::move(message), std::move(data_json)});
}

std::unexpected<RpcError> bad_param(size_t index, std::string_view what) {
    return rpc_fail(rpc_code::invalid_params, fmt::format("invalid argument {}: {}", index, what));
}

std::unexpected<RpcError> history_pruned() {
    return rpc_fail(Error{.code = errc::pruned});
}

std::string message_of(const Error& error) {
    const GethMessage* known = find_geth_message(error.code);
    if (known == nullptr) return describe(error);
    std::string message(known->message);
    if (!error.detail.empty()) message.append(message.empty() ? "" : ": ").append(error.detail);
    return message;
}

RpcError to_rpc_error(const Error& error, std::string_view more_keys) {
    const GethMessage* known = find_geth_message(error.code);
    JsonOut data;
    data.object().key("code").text(error.code.name);
    if (!error.detail.empty()) data.key("detail").text(error.detail);
    std::string named = data.end_object().take();
    if (!more_keys.empty()) named.insert(named.size() - 1, fmt::format(",{}", more_keys));
    return {.code = known != nullptr ? known->rpc_code : rpc_code::server_error,
            .message = message_of(error),
            .data_json = named,
            .name = error.code,
            .named_json = named};
}

std::unexpected<RpcError> rpc_fail(const Error& error) {
    return std::unexpected(to_rpc_error(error));
}

RpcError in_besu_words(RpcError error) {
    if (error.name == mempool::errc::already_known) error.message = "Known transaction";
    if (error.name == mempool::errc::replacement_underpriced)
        error.message = "Replacement transaction underpriced";
    if (error.name == mempool::errc::nonce_too_low) {
        error.code = rpc_code::resource_not_found;
        error.message = "Nonce too low";
    }
    return error;
}

std::string to_json(const RpcError& error) {
    JsonOut out;
    out.object().key("code");
    // Codes can be negative, and numbers here are unsigned: so it is raw text.
    out.raw(std::to_string(error.code)).key("message").text(error.message);
    if (!error.data_json.empty()) out.key("data").raw(error.data_json);
    if (!error.named_json.empty()) out.key("holdfast").raw(error.named_json);
    return out.end_object().take();
}

// [Solidity ABI, "Error handling"]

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
