// The objects that describe a simulation, anywhere in a request. Problems are returned as text for
// the user, empty if there is none.
#pragma once

#include <boost/json/fwd.hpp>

#include "api/wire/params.h"

namespace holdfast::api {

std::string read_call(const boost::json::object& object, CallRequest& request);
/// Sets `into` to `means` if the flag is true.
std::string read_flag(const boost::json::object& object, std::string_view name, bool& into,
                      bool means);

// Null: no changes. `index` is that of the parameter, for the error.
std::expected<std::vector<ledger::AccountOverride>, RpcError> read_overrides(
    size_t index, const boost::json::value* value);
std::expected<ledger::BlockOverride, RpcError> read_block_override(size_t index,
                                                                   const boost::json::value* value);

}  // namespace holdfast::api
