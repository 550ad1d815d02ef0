// For tests: a chain in memory, and a clock that only the test moves.
#pragma once

#include <gtest/gtest.h>

#include "base/check.h"
#include "dev/locked_store.h"
#include "dev/network.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::dev::testing {

namespace led = ledger::testing;

class TestClock final : public env::Clock {
  public:
    [[nodiscard]] Instant now() const override { return {}; }
    [[nodiscard]] WallMillis wall_millis() const override { return seconds * 1000; }
    std::atomic<uint64_t> seconds = 1'800'000'000;
};

inline chain::Genesis make_genesis() {
    chain::Genesis genesis = led::make_genesis();
    genesis.rules = chain::newest_rules;
    genesis.dev = true;
    genesis.transaction_gas_max = genesis.gas_limit;  // as `holdfast dev` has it
    return genesis;
}

/// Code that returns the word in slot 0.
inline const Bytes reads_slot_0 = from_hex("5f545f5260205ff3").value();

class TestChain {
  public:
    TestChain() {
        auto opened = Chain::open(
            store, genesis, clock,
            {.on_block = [this](const auto& block) { blocks.push_back(block); },
             .on_rolled_back = [this](const auto& taken) { rolled_back.push_back(taken); }});
        CHECK(opened.has_value(), "the test chain opens");
        chain = std::move(*opened);
    }
    Status send(const led::TxFields& fields) { return chain->add(led::make_transaction(fields)); }
    U256 balance(const Address& address) {
        return chain->reader().account_at_head(address).balance;
    }

    LockedStore store;
    chain::Genesis genesis = make_genesis();
    TestClock clock;
    std::vector<std::shared_ptr<const ledger::Executed>> blocks;
    std::vector<std::shared_ptr<const ledger::RolledBack>> rolled_back;
    std::unique_ptr<Chain> chain;
};

}  // namespace holdfast::dev::testing
