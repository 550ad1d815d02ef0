// Withdrawals as JSON, in blocks and in requests to build one. [EIP-4895]
#pragma once

#include <boost/json/fwd.hpp>

#include "api/wire/json.h"
#include "ethereum/block.h"

namespace holdfast::imported {

/// With its name, as a field of a block.
void write_withdrawals(api::JsonOut& out, const std::vector<ethereum::Withdrawal>& withdrawals);
/// The problem, as text; empty if there is none.
std::string read_withdrawals(const boost::json::value& value,
                             std::vector<ethereum::Withdrawal>& into);

}  // namespace holdfast::imported
