// Names and codes decide. Text counts only in errors without a name: those of the system, of
// proxies, of geth and similar programs, and the few that released nodes copy from geth. Nodes
// cannot give names to those: release 0.3.0 also ignores the text of an error that has a name.
#include "rpc_client/errors.h"

#include "api/wire/rpc_error.h"
#include "mempool/mempool.h"

namespace holdfast::rpc_client {

std::optional<std::string_view> CallError::revert_reason() const {
    constexpr std::string_view reverted = "execution reverted", colon = ": ";
    if (!message.starts_with(reverted)) return std::nullopt;
    const std::string_view rest = std::string_view(message).substr(reverted.size());
    return rest.starts_with(colon) ? rest.substr(colon.size()) : rest;
}

bool CallError::is(Failure failure) const {
    const bool is_foreign =
        name.empty() && !revert_reason() && (code == errc::rpc_refused || code == errc::rpc_tls);
    const auto has = [&](auto... texts) { return is_foreign && (detail.contains(texts) || ...); };
    switch (failure) {
        case Failure::unknown_method:
            return rpc_code == api::rpc_code::method_not_found;
        case Failure::already_known:
            return is(mempool::errc::already_known) || has("already known", "already imported");
        case Failure::nonce_too_low:
            return is(mempool::errc::nonce_too_low) || has("nonce too low");
        case Failure::timeout:
            return rpc_code == api::rpc_code::sync_timeout || http_status == 408 ||
                   is(api::errc::timeout) || has("timeout", "not processed");
        case Failure::range_too_large:  // -32005 also means that the node is busy
            return is(api::errc::too_old) || is(errc::rpc_too_large) ||
                   has("range", "more than", "response too large") ||
                   (has("limit") && http_status != 429 && !has("rate limit", "Rate limit"));
        case Failure::pruned_history:
            return rpc_code == api::rpc_code::pruned_history || has("pruned history");
    }
    return false;
}

}  // namespace holdfast::rpc_client
