// Checks what operators type at `holdfast init`: it goes into genesis, and cannot be corrected once
// the ledger runs. Each error names the option and the repair.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/u256.h"

namespace holdfast::app {

/// Where other nodes reach a node: a name or an address. An IPv6 address may have brackets, and is
/// returned without them. Errors: errc::init_invalid.
Result<std::string> typed_host(std::string_view typed);
/// "host:port" of a running node, with its pass if it was given one. Errors: errc::init_invalid.
Result<std::string> typed_endpoint(std::string_view option, std::string_view typed);
/// Each "ADDRESS=AMOUNT", in ether unless a unit follows. Errors: errc::init_invalid, also if an
/// account occurs twice.
Result<std::map<Address, U256>> typed_alloc(const std::vector<std::string>& typed);
/// The code of each contract, read from its file.
Result<std::map<Address, Bytes>> typed_contracts(const std::vector<std::string>& typed);
/// Whether this "host:port" is a loopback address.
bool is_near(const std::string& endpoint);
/// Whether a member can have this id. Errors: errc::init_invalid.
Status check_id(uint64_t id);

/// Creates the folder that --out names. Errors: errc::init_invalid if that is impossible, or if
/// this user may not write there.
Status make_out(const std::string& typed);

}  // namespace holdfast::app
