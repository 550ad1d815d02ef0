// For tests: ledgers in memory as relayers see them. Each call is executed at once, in a block of
// its own, and what relayers ask is counted.
#pragma once

#include <gtest/gtest.h>

#include "ledger/testing/linked_ledgers.h"
#include "links/ledgers.h"
#include "links/local_ledger.h"

namespace holdfast::links::testing {

using TestLedger = ledger::testing::LinkedLedger;
inline constexpr uint64_t payer = 1, relayer_key = 5;  ///< accounts

/// Under the newest rules, with free gas.
inline chain::Genesis make_ledger(uint64_t chain_id) {
    chain::Genesis genesis = ledger::testing::make_genesis();
    genesis.chain_id = chain_id;
    genesis.rules = chain::newest_rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    return genesis;
}

/// What was asked of one ledger.
struct QueryCounts {
    size_t reports = 0;  ///< bundles
    size_t links = 0;    ///< its own list of others, and its members
    bool is_away = false;
    bool reports_a_fee = false;
    bool fails_to_list_links = false;
    bool fails_to_read_accounts = false;
};

class CountedLedger final : public LocalLedger {
  public:
    CountedLedger(std::string name, const chain::Genesis& genesis, Access access,
                  QueryCounts& queries)
        : LocalLedger(std::move(name), genesis, std::move(access)), queries_(queries) {}

    Result<std::vector<Report>> reports(const std::vector<Hash32>& bundles,
                                        std::optional<Height> height) override {
        queries_.reports += bundles.size();
        return LocalLedger::reports(bundles, height);
    }
    Result<std::map<Hash32, FollowStatus>> followed() override {
        ++queries_.links;
        if (queries_.fails_to_list_links) return fail(errc::no_response);
        return LocalLedger::followed();
    }
    Result<chain::MemberSet> members() override {
        ++queries_.links;
        return LocalLedger::members();
    }
    Result<std::vector<PlacedAccount>> accounts(const std::vector<Address>& all) override {
        if (queries_.fails_to_read_accounts) return fail(errc::no_response);
        return LocalLedger::accounts(all);
    }
    Result<bool> is_gas_free() override {
        return queries_.reports_a_fee ? false : LocalLedger::is_gas_free();
    }

  private:
    QueryCounts& queries_;
};

/// As relayers reach the chain that `read` and `call` belong to.
inline Ledgers::Connector place_of(std::string name, const chain::Genesis& genesis,
                                   std::function<ledger::LedgerView()> read,
                                   std::function<std::string(Bytes call)> call,
                                   QueryCounts& queries, uint64_t caller = relayer_key) {
    const auto connect = [=, &queries]() -> Result<std::unique_ptr<LinkedLedger>> {
        if (queries.is_away) return fail(errc::no_response);
        LocalLedger::Access access{
            .read = [=, &queries]() -> std::optional<ledger::LedgerView> {
                if (queries.is_away) return std::nullopt;
                return read();
            },
            .whole_genesis = [=]() -> Result<chain::Genesis> { return genesis; },
            .payer = ledger::testing::account_address(caller),
            .pay = [=](const std::vector<PaidCall>& calls) -> Result<std::vector<Status>> {
                std::vector<Status> done;
                for (const PaidCall& one : calls) {
                    const std::string why = call(one.data);
                    done.push_back(why.empty() ? Status() : fail(errc::refused, why));
                }
                return done;
            },
            .are_sending = [](const std::vector<Address>& accounts) -> Result<std::vector<bool>> {
                return std::vector<bool>(accounts.size());
            }};
        return std::make_unique<CountedLedger>(name, genesis, std::move(access), queries);
    };
    return {.name = name, .connect = connect};
}

/// Its transactions are paid by `caller`.
inline Ledgers::Connector place_of(std::string name, TestLedger& ledger, uint64_t caller,
                                   QueryCounts& queries) {
    return place_of(
        std::move(name), ledger.chain.genesis(),
        [&ledger] {
            ledger.chain.certify_head();
            return ledger.chain.reader();
        },
        [&ledger, caller](Bytes call) { return ledger.call(caller, std::move(call)); }, queries,
        caller);
}

}  // namespace holdfast::links::testing
