// Members and their keys, accounts, operators, genesis and signed transactions of all runs. Keys
// and transactions are the same for every seed, so each signature is made only once.
#pragma once

#include "chain/genesis/genesis.h"
#include "ledger/ledger.h"
#include "sim/plan/plan.h"

namespace holdfast::sim {

/// The keys of a node: each change of keys has the next number, from 0 on.
crypto::NodeSeed voting_seed(NodeId node, uint64_t number = 0);
crypto::NodeSeed transport_seed(NodeId node, uint64_t number = 0);
chain::Member member(NodeId node);
/// The same, with its weight in this plan.
chain::Member member(const Plan& plan, NodeId node);
/// Dishonest members have a third of the weight: agreement may break, and only offences be shown.
bool is_third_dishonest(const Plan& plan);
/// This node's share of the mining power, in the same unit for all nodes.
uint64_t power(const Plan& plan, NodeId node);
/// Withholds its blocks as long as that pays.
bool is_selfish(const Plan& plan, NodeId node);
/// The scheduled time until a block is final, with proof of work.
Duration time_to_final(const Plan& plan);
Address account(uint64_t number);
chain::Genesis make_genesis(const Plan& plan);

/// The transfer with this nonce of an account. Only one of its variants and bids can be executed.
/// Each bid offers more than the one before, enough to replace it. `calls_percent` of all transfers
/// call the contract of contracts.h.
/// `ledger`: as in its plan, here and below.
ledger::TransactionPtr transfer(uint64_t account, uint64_t nonce, uint64_t variant,
                                uint64_t bid = 0, uint64_t calls_percent = 0, uint64_t ledger = 0);
/// The same by the settings of a plan, which may also have calls of the contract of contracts.h.
ledger::TransactionPtr transfer(const Plan& plan, uint64_t account, uint64_t nonce,
                                uint64_t variant, uint64_t bid);
/// Creates the contract of contracts.h.
ledger::TransactionPtr make_book(uint64_t ledger = 0);
inline constexpr uint64_t bids_max = 8;
/// A transfer that no account could ever pay. Each shape exceeds the balance in another way.
ledger::TransactionPtr excess(uint64_t account, uint64_t nonce, uint64_t shape,
                              uint64_t ledger = 0);
inline constexpr uint64_t excess_shapes = 5;

/// Numbers of accounts that belong to no client: a candidate's operator, a holder that delegates,
/// and the account that pays for a node's reports.
uint64_t operator_number(NodeId node);
uint64_t holder_number(uint64_t holder);
uint64_t reporter_number(NodeId node);
/// On linked ledgers: accounts that move money between them, and relayers.
inline constexpr uint64_t movers = 4, relayers = 3;
uint64_t mover_number(uint64_t mover);
uint64_t relayer_number(uint64_t relayer);
crypto::SecretKey secret_key(uint64_t number);
ledger::TransactionPtr signed_by(uint64_t number, chain::Transaction transaction);
/// The unit of stakes in genesis and in operations.
U256 stake_unit();

struct ContractCall {
    Address to;
    U256 value;
    Bytes data;
    uint64_t gas = 0;  ///< 0: enough for any native contract
};
/// A call of a contract by the account with this number.
ledger::TransactionPtr contract_call(uint64_t caller, uint64_t nonce, const ContractCall& call,
                                     uint64_t ledger = 0);

}  // namespace holdfast::sim
