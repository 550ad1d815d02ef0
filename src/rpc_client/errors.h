// Why a call failed. Callers decide by the fields of the error, not by its text.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"

namespace holdfast::rpc_client {

namespace errc {
inline constexpr Errc rpc_unreachable{"rpc.unreachable"};  ///< no connection, or it broke
inline constexpr Errc rpc_tls{"rpc.tls"};                  ///< no common form of TLS, or no trust
inline constexpr Errc rpc_refused{"rpc.refused"};          ///< the node's answer is an error
inline constexpr Errc rpc_malformed{"rpc.malformed"};      ///< the answer is invalid
/// The `name` of a refusal that the client itself makes, for a response above its limit.
inline constexpr Errc rpc_too_large{"rpc.too_large"};
}  // namespace errc

/// Failures that Holdfast and other programs report in different ways.
enum class Failure : uint8_t {
    unknown_method,  ///< the node is older, or offers the method at another listener
    already_known,
    nonce_too_low,
    timeout,  ///< a transaction may still be executed
    range_too_large,
    pruned_history,
};

/// Converts to and from Error, so TRY works both ways. Passing through a Result drops the fields.
/// So a function that reads them deletes its overload for Error.
struct CallError : Error {
    CallError(Error error) : Error(std::move(error)) {}  // NOLINT(google-explicit-constructor)

    unsigned http_status = 0;      ///< 0: HTTP reported no error
    int rpc_code = 0;              ///< 0: none
    std::string name;              ///< the node's name for the error; empty: none
    std::string message;           ///< as the node wrote it
    std::string data_json;         ///< empty: none
    std::string named_json;        ///< `error.holdfast`; empty: none
    bool has_no_listener = false;  ///< the machine has refused the connection

    [[nodiscard]] bool is(Errc named) const { return name == named.name; }
    [[nodiscard]] bool is(Failure failure) const;
    /// Null unless the call has reverted. Empty if it has no reason in words. Any contract can
    /// choose any reason.
    [[nodiscard]] std::optional<std::string_view> revert_reason() const;
};

template <class T>
using CallResult = std::expected<T, CallError>;

}  // namespace holdfast::rpc_client
