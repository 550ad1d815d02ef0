// The JSON-RPC methods with what the console's first page shows.
#pragma once

#include "api/methods/rpc.h"
#include "api/wire/json.h"
#include "console/overview.h"

namespace holdfast::api {

/// What this node knows of its peers and of itself.
std::vector<console::Contact> contacts_of(Service& service);
std::vector<node::Problem> problems_of(Service& service, const node::NodeStatus& status);
std::vector<console::ObserverView> observers_of(Service& service, const node::NodeStatus& status);
void write_observers(JsonOut& out, std::span<const console::ObserverView> observers);
/// For each present member, how often it was proven dishonest.
std::map<NodeId, uint64_t> proven_lies(const ledger::LedgerView& reader,
                                       const chain::Genesis& genesis);

/// The most steps in one answer of holdfast_history.
inline constexpr size_t history_steps_max = 1000;

namespace method {
void overview(Service& service, const Call& call);
RpcResult history(Service& service, const Call& call, const ledger::LedgerView& reader);
RpcResult events(Service& service, const Call& call, const ledger::LedgerView& reader);
}  // namespace method

}  // namespace holdfast::api
