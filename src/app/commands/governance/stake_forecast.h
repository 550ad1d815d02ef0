// Predicts which members will have a seat after a move of stake, before it is sent.
#pragma once

#include <set>

#include "app/client/contract_client.h"
#include "chain/genesis/genesis.h"
#include "ledger/contracts/view_results.h"

namespace holdfast::app {

struct StakeMove {
    std::optional<NodeId> from, to;  ///< none: from the account, or to it
    U256 value;
};

/// Candidates that get no seat until their nodes have arrived. Null if the ledger's rules do not
/// require that.
Result<std::optional<std::set<NodeId>>> fetch_expected(RpcClient& client);

/// The members by the stakes of `candidates`. Those in `expected` get no seat until their nodes
/// have arrived. Ignores absences until the end of the epoch.
chain::MemberSet seats_by_stake(const ledger::Candidates& candidates,
                                const chain::BftParameters& rules,
                                const std::set<NodeId>& expected = {});
/// Describes the risk while the nodes of these members do not run; empty if there are none. For
/// ledgers under rules up to 5, which give them seats anyway.
std::string absent_text(const chain::MemberSet& then, const std::set<NodeId>& absent);
/// Applies `move` to the candidates. Adds a new one if necessary.
ledger::Candidates moved(ledger::Candidates candidates, const StakeMove& move);

/// The members by the present stakes. Null if the ledger has no stakes.
Result<std::optional<chain::MemberSet>> fetch_seats_by_stake(RpcClient& client);

struct StakeForecast {
    chain::MemberSet before, after;  ///< the members by stake, without and with the move
    /// How many members the ledger can lose before and after; empty if the move changes no seat.
    /// Nodes that have not arrived count as absent.
    std::string text;
};
/// For a move by `account`.
Result<StakeForecast> fetch_forecast(RpcClient& client, const Address& account, StakeMove move);
/// Refuses a move after which the members that are absent now would be needed for a quorum. Errors:
/// errc::quorum_at_risk, rpc.*.
Status check_quorum_after(RpcClient& client, const StakeForecast& forecast);
/// Prints the forecast, and checks the quorum unless `is_forced`. Errors: the same.
Status check_stake_move(RpcClient& client, const Address& account, const StakeMove& move,
                        bool is_forced);

}  // namespace holdfast::app
