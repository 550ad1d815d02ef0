// Blocks that run ahead of their parents' seals leave the same store as blocks executed one by one.
#include "ledger/block_runner.h"

#include <deque>

#include <gtest/gtest.h>

#include "base/random.h"
#include "chain/transactions/contract_address.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/testing/parameter_votes.h"
#include "ledger/testing/test_code.h"
#include "ledger/testing/test_store.h"

namespace holdfast::ledger {
namespace {

using namespace testing;
using enum Opcode;

Bytes data_word(uint64_t value) {
    return to_bytes(Hash32{U256(value).to_big_endian()}.view());
}

class RunAhead : public ::testing::Test {
  protected:
    void call_from(uint64_t sender, const std::optional<Address>& to, Bytes data = {}) {
        pending_.push_back(send(sender, nonces_[sender]++, to, std::move(data)));
    }
    Address deploy(const Bytes& code) {
        call_from(0, std::nullopt, creation_of(code));
        return chain::contract_address(account_address(0), nonces_[0] - 1);
    }
    /// The serial ledger executes the block, with empty caches.
    const OrderedPayload& end_block() {
        serial.reopen();
        payloads.push_back(serial.payload(std::exchange(pending_, {})));
        const Executed executed = serial.ledger().execute(payloads.back());
        EXPECT_TRUE(executed.left_out.empty());
        EXPECT_TRUE(std::ranges::all_of(executed.receipts, &chain::Receipt::success));
        return payloads.back();
    }
    void vote_for_gas_limit(Height from) {
        call_from(0, parameters_address(),
                  approved_decision(serial.reader().genesis(), 1,
                                    {.from = from, .changes = {{"gasLimit", 40'000'000}}},
                                    {secret_key(1), secret_key(2)}));
    }
    std::shared_ptr<BlockRun> run(const OrderedPayload& payload) {
        return ahead.ledger().run(payload, *ahead.ledger().base());
    }
    bool seal(size_t index, const std::shared_ptr<BlockRun>& ran) {
        return ran && ahead.ledger().seal(payloads.at(index), *ran, no_workers());
    }
    std::string differs(const TestChain& other) {
        return difference(contents(*serial.store), contents(*other.store));
    }

    /// Runs, seals and crashes in a random order, with bases that may be old. Returns how many
    /// blocks were sealed after running ahead.
    size_t replay(env::StateStore& store, Random random, size_t cache_bytes) {
        std::unique_ptr<Ledger> ledger;
        std::shared_ptr<const RunBase> base;
        std::deque<std::shared_ptr<BlockRun>> runs;
        size_t ran_ahead = 0;
        for (size_t head = 0; head < payloads.size(); head = ledger->head().value) {
            if (!ledger || random.chance(1, 60)) {
                ledger =
                    Ledger::open(store, serial.genesis(), chain::newest_rules, cache_bytes).value();
                runs.clear();
                base.reset();
            }
            if (!base || random.chance(2, 3)) base = ledger->base();
            const bool can_run =
                head + runs.size() < payloads.size() && runs.size() < unsealed_blocks_max;
            if (runs.empty() || (can_run && runs.back() && random.chance(2, 3))) {
                runs.push_back(ledger->run(payloads[head + runs.size()], *base));
                continue;
            }
            if (runs.front() && ledger->seal(payloads[head], *runs.front(), no_workers())) {
                ran_ahead += runs.front()->is_ahead() ? 1U : 0U;
            } else {
                ledger->execute(payloads[head]);
                base.reset();
            }
            runs.pop_front();
        }
        return ran_ahead;
    }

    TestChain serial{genesis_with_contracts()}, ahead{genesis_with_contracts()};
    std::vector<OrderedPayload> payloads;

  private:
    std::vector<TransactionPtr> pending_;
    std::map<uint64_t, uint64_t> nonces_;
};

TEST_F(RunAhead, StoresTheSameInAnyOrderWithAnyCacheAndAfterCrashes) {
    // These change the slot that the data names: they count, flip all bits, and flip one.
    const std::array codes{
        assemble({0, calldataload, sload, 1, add, 0, calldataload, sstore}),
        assemble({0, calldataload, sload, 1, 0, sub, sub, 0, calldataload, sstore}),
        assemble({0, calldataload, sload, iszero, 0, calldataload, sstore})};
    const Address reader = deploy(
        assemble({prevrandao, 0, calldataload, number, sub, blockhash, add, number, sstore}));
    std::vector<Address> contracts;
    Random random(1);
    for (int height = 1; height <= 100; ++height) {
        Bytes code = codes[random.below(codes.size())];
        append(code, assemble({height}));
        contracts.push_back(deploy(code));
        for (size_t count = random.below(24); count > 0; --count) {
            const size_t age =
                random.below(std::min<size_t>(random.chance(1, 2) ? 3 : 99, contracts.size()));
            call_from(random.below(8), contracts[contracts.size() - 1 - age],
                      data_word(random.below(8)));
        }
        if (height % 30 == 0)
            for (uint64_t back = 5; back > 0; --back) call_from(1, reader, data_word(back));
        if (height == 45) vote_for_gas_limit(Height(50));
        end_block();
    }
    for (uint64_t seed = 0; seed < 12; ++seed) {
        const TestChain other(serial.genesis());
        EXPECT_GT(replay(*other.store, Random(seed), seed % 3 == 0 ? 1 << 20 : 0), 25U) << seed;
        ASSERT_EQ(differs(other), "") << seed;
    }
}

TEST_F(RunAhead, WaitsForTheParentWhicheverWayItsHashIsRead) {
    const std::array readers{deploy(assemble({prevrandao, 0, sstore})),
                             deploy(assemble({1, number, sub, blockhash, 0, sstore})),
                             block_hashes_address()};
    for (const Address& reader : readers) {
        ahead.reopen();
        const size_t first = payloads.size();
        const auto one = run(end_block());
        const auto two = run(end_block());
        call_from(1, reader, data_word(payloads.size()));
        EXPECT_EQ(run(end_block()), nullptr);
        ASSERT_TRUE(seal(first, one) && seal(first + 1, two));
        ahead.ledger().execute(payloads.back());
        EXPECT_EQ(differs(ahead), "");
    }
}

TEST_F(RunAhead, ALaterBlockReadsTheHashThatOnlyTheSealKnew) {
    const Address reader = deploy(assemble({1, blockhash, 0, sstore}));
    const auto one = run(end_block());
    const auto two = run(end_block());
    ASSERT_TRUE(seal(0, one) && seal(1, two));
    call_from(1, reader);
    ASSERT_TRUE(seal(2, run(end_block())));
    EXPECT_EQ(differs(ahead), "");
}

TEST(RunAheadOfAFullBlock, KeepsFreeGasFree) {
    chain::Genesis genesis = genesis_with_contracts();
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    genesis.gas_limit = 1'000'000;
    TestChain chain(genesis);
    OrderedPayload payload = chain.payload({send(0, 0, std::nullopt, assemble({0, jump}))});
    const auto base = chain.ledger().base();
    ASSERT_EQ(chain.ledger().run(payload, *base)->executed.block.header.gas_used, 1'000'000U);
    ++payload.height;
    EXPECT_EQ(chain.ledger().run(payload, *base)->executed.block.header.base_fee_per_gas, U256{});
}

TEST_F(RunAhead, IsLimited) {
    for (size_t i = 0; i < unsealed_blocks_max; ++i) EXPECT_NE(run(end_block()), nullptr);
    EXPECT_EQ(run(end_block()), nullptr);
}

TEST_F(RunAhead, IsRefusedAfterAChangeOfParameters) {
    vote_for_gas_limit(Height(2));
    const auto one = run(end_block());
    const auto two = run(end_block());
    ASSERT_TRUE(two && seal(0, one));
    EXPECT_FALSE(seal(1, two));
    EXPECT_EQ(ahead.ledger().execute(payloads[1]).block.header.gas_limit, 40'000'000U);
}

TEST_F(RunAhead, LeavesNoTraceIfAnotherParentIsExecuted) {
    OrderedPayload other = ahead.payload({send(0, 0, plain_address(1), {}, ether)});
    ASSERT_NE(run(other), nullptr);
    deploy(counter);
    end_block();
    const auto orphan = run(end_block());
    ASSERT_NE(orphan, nullptr);
    ahead.ledger().execute(payloads[0]);
    EXPECT_FALSE(seal(1, orphan));
    ahead.ledger().execute(payloads[1]);
    EXPECT_EQ(differs(ahead), "");
}

TEST_F(RunAhead, IsRefusedAfterARollbackOrASnapshot) {
    const Address contract = deploy(counter);
    ahead.ledger().execute(end_block());
    call_from(1, contract);
    const auto two = run(end_block());
    ASSERT_TRUE(two && ahead.ledger().roll_back(Height(0)));
    EXPECT_FALSE(seal(1, two));
    const auto one = run(payloads[0]);
    ASSERT_TRUE(one && take_snapshot(ahead.ledger(), serial));
    EXPECT_FALSE(seal(0, one));
    call_from(1, contract);
    ASSERT_TRUE(seal(2, run(end_block())));
    EXPECT_EQ(ahead.ledger().head_block().hash, serial.ledger().head_block().hash);
}

}  // namespace
}  // namespace holdfast::ledger
