// Reads fields such as "/head/hash" of JSON from an untrusted source. A field that is missing or
// null reads as empty or 0, since older nodes lack newer fields. A field of another type is an
// error, which the thread keeps until `check_json_types` returns it, as a decoder keeps its first.
#pragma once

#include "base/u256.h"
#include "rpc_client/codec.h"

namespace holdfast::app {

// These four take a field of another type for a missing one.
using rpc_client::field_at;
using rpc_client::string_at;
const boost::json::array& list_at(const boost::json::value& value, const char* path);
bool is_true_at(const boost::json::value& value, const char* path);

std::string text_at(const boost::json::value& value, const char* path);
uint64_t number_at(const boost::json::value& value, const char* path);
int64_t signed_number_at(const boost::json::value& value, const char* path);
/// As Ethereum's methods write it: "0x1f".
uint64_t quantity_at(const boost::json::value& value, const char* path);
/// Of 256 bits. Also 0 if the string is no number.
U256 amount_at(const boost::json::value& value, const char* path);

/// Fails once if this thread has read a field of a wrong type since the last call. Call it before
/// the values are stored or executed. RpcClient calls it before each request, so nothing is sent
/// that depends on such a field, and `main` calls it after each command. Errors:
/// errc::rpc_malformed.
Status check_json_types();

}  // namespace holdfast::app
