// The doctor's check of the parameters of a running ledger.
#pragma once

#include "app/client/rpc_client.h"
#include "app/commands/doctor/doctor.h"

namespace holdfast::app {

/// A warning for each value beyond its limit (chain/genesis/term_limits.h), now or by a decision
/// for later. `status` is the node's answer to holdfast_status.
std::vector<Diagnosis> examine_parameters(RpcClient& client, const boost::json::value& status);

}  // namespace holdfast::app
