// However a contract spends its gas, the memory and work that it causes are bounded by it. No time
// is measured: the tests count bytes of the heap, and requests to the state.
#include <gtest/gtest.h>
#include <malloc.h>

#include "crypto/hash.h"
#include "evm/arithmetic.h"
#include "evm/execution.h"
#include "evm/testing/forwarding_host_test.h"

namespace holdfast::evm {
namespace {

constexpr int64_t block_gas = 30'000'000;

/// One contract, at address zero.
class OneContract final : public ledger::StateSource {
  public:
    explicit OneContract(std::string_view code) : code_(from_hex(code).value()) {}
    chain::Account account(const Hash32& key) override {
        chain::Account account = chain::new_account();
        if (key == crypto::keccak256(Address{}.view()))
            account.code_hash = crypto::keccak256(code_);
        return account;
    }
    U256 slot(const Hash32& /*account_key*/, const Hash32& /*slot_key*/) override { return {}; }
    Bytes code(const Hash32& /*code_hash*/) override { return code_; }

  private:
    Bytes code_;
};

/// Zero under a sanitizer, which has a heap of its own.
size_t heap_bytes() {
    const auto info = mallinfo2();
    return info.uordblks + info.hblkhd;
}

struct Spent {
    Result result;
    size_t bytes = 0;  ///< of the machine and the state at the end
};

Spent run(const std::string& code, int64_t gas = block_gas) {
    OneContract source(code);
    crypto::keccak256_of_recent(Hash32{}.view());  // its table is allocated once
    const size_t before = heap_bytes();
    ledger::JournaledState state(source, {});
    CodeCache codes;
    Execution execution(state, codes, {});
    Spent spent{.result = execution.run({.gas = gas})};
    spent.bytes = heap_bytes() - before;
    return spent;
}

TEST(Bounds, CallsGoSoDeepAndNoDeeper) {
    // Calls itself with all gas, and returns one more than that call.
    const Spent spent = run("60205f5f5f5f305af1505f516001015f5260205ff3", int64_t{1} << 50);
    ASSERT_TRUE(spent.result.success());
    EXPECT_EQ(load<32>(spent.result.output.data()), U256(1'025)) << "the first is at depth zero";
    EXPECT_LT(spent.bytes, 1'025 * (sizeof(Frame) + 4'096));
}

TEST(Bounds, MemoryIsPaidForBeforeItIsThere) {
    for (const std::string place : {"63ffffff00", "67ffffffffffffffff", "5f19"})
        for (const std::string& code : {"5f" + place + "52",          // MSTORE
                                        place + "5ff3",               // RETURN
                                        "6001" + place + "fd",        // REVERT
                                        place + "5f20",               // KECCAK256
                                        place + "5f5f37",             // CALLDATACOPY
                                        place + "5f5f5e",             // MCOPY
                                        place + "5f5ff0",             // CREATE
                                        place + "5f5f5f5f305af1"}) {  // CALL
            const Spent spent = run(code);
            EXPECT_EQ(spent.result.exit, Exit::out_of_gas) << code;
            EXPECT_LT(spent.bytes, 2 * sizeof(Frame)) << code;
        }
}

TEST(Bounds, MemoryOfAllFramesTogetherIsBoundByGas) {
    // 72 KiB each, and another frame with the gas that is left.
    const Spent spent = run("5f62012000525f5f5f5f5f305af1");
    EXPECT_LT(spent.bytes, 4 * block_gas);
}

TEST(Bounds, ContractsThatComeAndGoLeaveLittle) {
    // Created by code that destroys them, in an endless loop.
    const Spent spent = run("5b6130ff5f526002601e5ff0505f56");
    EXPECT_EQ(spent.result.exit, Exit::out_of_gas);
    EXPECT_LT(spent.bytes, block_gas / 10);
}

TEST(Bounds, OneSlotWrittenForEverStaysOne) {
    const Spent spent = run("5b5a5f555f56");
    EXPECT_EQ(spent.result.exit, Exit::out_of_gas);
    EXPECT_LT(spent.bytes, 4 * sizeof(Frame));
}

class CountingHost final : public ForwardingHost {
  public:
    using ForwardingHost::ForwardingHost;
    void remove_created(const Address& address) override {
        ++removals;
        ForwardingHost::remove_created(address);
    }
    size_t removals = 0;
};

// To remove it, every slot that it touched is visited, which gas does not pay for each time.
TEST(Bounds, WhoDestroysItselfOftenIsRemovedOnce) {
    OneContract source("30ff");  // destroys each contract that borrows it
    ledger::JournaledState state(source, {});
    CountingHost host(state);
    CodeCache codes;
    Execution execution(host, codes, {});
    // Reads 1,000 slots, then borrows that code 500 times.
    const Bytes init = *from_hex(
        "6103e85b80545060019003806003575061"
        "01f45b5f5f5f5f5f5af45060019003806013"
        "5700");
    const Result result =
        execution.run({.kind = CallKind::create, .gas = block_gas, .input = init});
    ASSERT_TRUE(result.success());
    execution.remove_destroyed();
    EXPECT_EQ(host.removals, 1U);
}

/// Each account has another contract of 1 MiB.
struct LargeContracts final : ledger::StateSource {
    chain::Account account(const Hash32& key) override {
        chain::Account account = chain::new_account();
        account.code_hash = key;
        return account;
    }
    U256 slot(const Hash32& /*account_key*/, const Hash32& /*slot_key*/) override { return {}; }
    Bytes code(const Hash32& /*code_hash*/) override {
        ++reads;
        Bytes pushes(1024 * 1024, 0x7f);
        return pushes;
    }
    size_t reads = 0;
};

TEST(Bounds, ATransactionReadsEachContractOnce) {
    LargeContracts source;
    ledger::JournaledState state(source, {});
    CodeCache codes;
    const auto reads_of_transaction = [&](uint8_t contracts) {
        Execution execution(state, codes, {});
        source.reads = 0;
        for (int round = 0; round < 3; ++round)
            for (uint8_t i = 0; i < contracts; ++i) execution.codes().of(state, Address{{i}});
        return source.reads;
    };
    EXPECT_EQ(reads_of_transaction(80), 80U);
    EXPECT_EQ(reads_of_transaction(10), 10U) << "so much code does not stay";
    EXPECT_EQ(reads_of_transaction(10), 0U);
}

}  // namespace
}  // namespace holdfast::evm
