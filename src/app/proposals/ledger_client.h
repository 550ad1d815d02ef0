// A connection to a node of any release, with what every decision needs to know of its ledger.
#pragma once

#include <map>
#include <memory>

#include "app/client/contract_client.h"
#include "app/proposals/subject.h"

namespace holdfast::app {

struct LedgerClient {
    std::shared_ptr<RpcClient> rpc;
    Hash32 id;  ///< the hash of genesis
    chain::EngineKind engine = chain::EngineKind::bft;
    chain::RuleSet rules;
    chain::MemberSet members;                  ///< with their present operators
    NodeId self;                               ///< the node at the other end
    std::map<NodeId, std::string> names = {};  ///< of the members that have one
};
/// One for each ledger that decides a subject. Only a spread has several.
using LedgerClients = std::vector<LedgerClient>;

/// Uses the first endpoint that works. Errors: rpc.*.
Result<LedgerClient> connect_ledger(const std::vector<std::string>& endpoints,
                                    const std::string& reader);
/// Those of `all` that decide the subject, in its order. Errors: errc::proposal_other_ledger.
Result<LedgerClients> deciding_ledgers(const LedgerClients& all, const Subject& subject);

std::set<Address> operators_of(const LedgerClients& clients);

/// By this machine's clock.
uint64_t unix_time_s();

}  // namespace holdfast::app
