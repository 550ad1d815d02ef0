// The content of a proof as JSON. docs/reference/proof-format.md lists the fields.
#pragma once

#include <boost/json.hpp>

#include "chain/proofs/proof.h"

namespace holdfast::app {

/// Amounts are strings of wei in decimal, because they do not fit a double. Other numbers are
/// numbers.
boost::json::object values_of(const chain::Proven& proven);

}  // namespace holdfast::app
