// The diagnosis of a running node, for commands. The rules are in the module `diagnosis`.
#pragma once

#include "app/client/fetch_status.h"
#include "diagnosis/diagnosis.h"

namespace holdfast::app {

using diagnosis::Diagnosis;
using diagnosis::Health;

/// The node's own list. An older node has none, and neither has the public status: the list then
/// follows from the other fields. `config`: the node's settings, if they are on this machine.
std::vector<node::Problem> fetch_problems(RpcClient& client, const StatusResponse& status,
                                          const std::string& config = {});

/// diagnosis::diagnose, with the repair of the error that has stopped the node.
std::vector<Diagnosis> diagnose_node(const StatusResponse& status,
                                     std::span<const node::Problem> problems,
                                     const diagnosis::Installation& here = {});

/// Ends the line with what was found and its repair. A command gets a line of its own.
void print_diagnosis(const Diagnosis& one);
boost::json::object diagnosis_json(const Diagnosis& one);

/// To append to the message of a request that this node has refused or not finished: its most
/// urgent problem. Empty if it has none that stops transactions, or gives no status.
std::string why_not_ready(RpcClient& client);

}  // namespace holdfast::app
