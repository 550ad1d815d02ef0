// Reads the pools of all candidates in a few requests.
#include "app/commands/governance/stake_holdings.h"

#include <set>

#include <fmt/format.h>

#include "app/config/print.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/staking/staking.h"

namespace holdfast::app {

namespace json = boost::json;

Result<ledger::Candidates> fetch_candidates(RpcClient& client) {
    const auto response =
        TRY(query_contract(client, ledger::staking_address(), ledger::encode_candidates_call()));
    auto candidates = ledger::read_candidates(response);
    // Ledgers without stakes do not have this contract, so the answer is empty.
    if (!candidates)
        return fail(errc::rpc_refused,
                    "this ledger has no stakes; `holdfast member list` shows its members");
    return std::move(*candidates);
}

namespace {

/// Candidates from which the account took everything back. They may no longer be in the list, but
/// still have to pay it out.
Result<std::set<NodeId>> once_left(RpcClient& client, const Address& account) {
    const Hash32 event = ledger::abi::topic("Unstaked(uint64,address,uint256,uint64)");
    const Hash32 by = ledger::abi::word_of(account);
    const json::object filter{
        {"address", to_hex0x(ledger::staking_address().view())},
        {"fromBlock", "earliest"},
        {"topics", json::array{to_hex0x(event.view()), nullptr, to_hex0x(by.view())}}};
    std::set<NodeId> ids;
    const auto logs = client.fetch<std::vector<LogResponse>>("eth_getLogs", {filter});
    if (!logs && logs.error().code != errc::rpc_refused) return std::unexpected(logs.error());
    if (!logs) {
        print_err(
            "holdfast: withdrawals from former candidates may be missing below, because this "
            "node does not search all old blocks: {}\n",
            logs.error().detail);
        return ids;
    }
    for (const LogResponse& one : *logs) {
        if (one.log.topics.size() < 2) return fail(errc::rpc_malformed, "a log names no candidate");
        ids.emplace(U256::from_big_endian(one.log.topics[1].view()).value().low64());
    }
    return ids;
}

}  // namespace

Result<Holdings> fetch_holdings(RpcClient& client, const Address& account) {
    const auto candidates = TRY(fetch_candidates(client));
    std::set<NodeId> ids = TRY(once_left(client, account));
    for (const ledger::Candidate& one : candidates.all) ids.insert(one.member.id);
    const std::vector<NodeId> ordered_ids(ids.begin(), ids.end());
    std::vector<Bytes> calls;
    for (const NodeId id : ordered_ids) {
        calls.push_back(ledger::encode_holding_call(id, account));
        calls.push_back(ledger::encode_withdrawals_call(id, account));
    }
    const auto responses = TRY(query_contract(client, ledger::staking_address(), calls));
    Holdings holdings{.epoch = candidates.epoch, .all = {}};
    for (size_t i = 0; i < ordered_ids.size(); ++i) {
        const auto worth = ledger::read_holding(responses[2 * i]);
        auto leaving = ledger::read_withdrawals(responses[2 * i + 1]);
        if (!worth || !leaving) return fail(errc::rpc_malformed, client.url());
        if (!worth->is_zero() || !leaving->empty())
            holdings.all.push_back(
                {.candidate = ordered_ids[i], .worth = *worth, .leaving = std::move(*leaving)});
    }
    return holdings;
}

std::string holdings_text(const Holdings& holdings) {
    std::string text;
    for (const Holding& one : holdings.all) {
        text += fmt::format("{}behind candidate {}: {}", text.empty() ? "" : "\n", one.candidate,
                            amount_text(one.worth));
        for (const ledger::OpenWithdrawal& leaving : one.leaving)
            text +=
                leaving.payable_from <= holdings.epoch
                    ? fmt::format("\n  {} can be paid out: holdfast stake withdraw --id {}",
                                  amount_text(leaving.worth), one.candidate)
                    : fmt::format("\n  {} can be paid out from epoch {} on, now {}",
                                  amount_text(leaving.worth), leaving.payable_from, holdings.epoch);
    }
    return text.empty() ? "no stake, and no pending withdrawals" : text;
}

json::object holdings_json(const Holdings& holdings) {
    json::array list;
    for (const Holding& one : holdings.all) {
        json::array leaving;
        for (const ledger::OpenWithdrawal& part : one.leaving)
            leaving.push_back(json::object{{"worth", part.worth.to_decimal()},
                                           {"payableFromEpoch", part.payable_from}});
        list.push_back(json::object{{"id", one.candidate.value},
                                    {"worth", one.worth.to_decimal()},
                                    {"leaving", std::move(leaving)}});
    }
    return {{"epoch", holdings.epoch}, {"holdings", std::move(list)}};
}

}  // namespace holdfast::app
