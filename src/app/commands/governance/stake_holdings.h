// The stake of one account at all candidates, and its pending withdrawals.
#pragma once

#include "app/client/contract_client.h"
#include "ledger/contracts/view_results.h"

namespace holdfast::app {

/// All candidates. Errors: errc::rpc_refused if the ledger has no stakes.
Result<ledger::Candidates> fetch_candidates(RpcClient& client);

struct Holding {
    NodeId candidate;
    U256 worth;
    std::vector<ledger::OpenWithdrawal> leaving;
};
struct Holdings {
    uint64_t epoch = 0;
    std::vector<Holding> all;
};
/// The stake at every candidate, including former ones with pending withdrawals.
Result<Holdings> fetch_holdings(RpcClient& client, const Address& account);

std::string holdings_text(const Holdings& holdings);
boost::json::object holdings_json(const Holdings& holdings);

}  // namespace holdfast::app
