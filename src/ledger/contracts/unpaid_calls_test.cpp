// A native function does no work that is not paid for.
#include "evm/testing/forwarding_host_test.h"
#include "ledger/contracts/archive.h"
#include "ledger/contracts/contract.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/links/links_homes.h"
#include "ledger/contracts/members/validators_store.h"
#include "ledger/state/journaled_state.h"
#include "ledger/state/live_state.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger {
namespace {

/// Charges for its input, as the links contract does.
struct CountsItsRuns {
    CountsItsRuns(Host&, Meter& meter, const NativeCall& call, const Rules&) {
        meter.charge(call.data.size());
    }
    static std::span<const Method<CountsItsRuns>> methods() {
        static constexpr Method<CountsItsRuns> all[] = {{"run()", false, &CountsItsRuns::run}};
        return all;
    }
    Reason run(abi::Decoder&) {
        output = {++runs};
        return std::nullopt;
    }

    static inline uint8_t runs = 0;
    Bytes output;
};

struct CountsReads final : evm::ForwardingHost {
    using ForwardingHost::ForwardingHost;
    U256 storage(const Address& address, const Hash32& key) override {
        ++reads;
        return ForwardingHost::storage(address, key);
    }
    Bytes code(const Address& address) override {
        ++reads;
        return ForwardingHost::code(address);
    }
    uint64_t reads = 0;
};

struct UnpaidCalls : ::testing::Test {
    /// Returns how many there are then.
    size_t add_members(uint64_t count) {
        Meter meter(unlimited_gas);
        ValidatorsStore store(state, meter);
        for (uint64_t i = 0; i < count; ++i) store.add_member({.id = NodeId(100 + i)});
        return store.members().members.size();
    }
    RunResult call(const Address& to, const Bytes& data, uint64_t gas, chain::RuleSet set) {
        const Rules rules{.set = set};
        const size_t before = state.snapshot();
        host.reads = 0;
        RunResult result = find_native(to, rules)->run(host, {.data = data, .gas = gas}, rules);
        state.revert_to(before);
        return result;
    }

    testing::TestChain test_chain;
    LedgerView reader = test_chain.reader();
    PastState source{reader.view(), Height(0), Height(0)};
    JournaledState state{source, {.number = Height(5)}};
    CountsReads host{state};
};

TEST_F(UnpaidCalls, ReadNoMembers) {
    const size_t members = add_members(100);
    const std::pair<Address, Bytes> calls[] = {
        {validators_address(), encode_place_pieces()},
        {validators_address(), encode_seal_range({.from = Height(1), .upto = Height(2)}, {})},
        {rights_address(), encode_appoint(1, {}, {})},
        {parameters_address(), encode_adopt(1, {Height(9), {{"gasLimit", 40'000'000}}}, {})}};
    const uint64_t price = members * contract_gas::slot_read, enough = 8'000'000;
    for (const auto& [to, data] : calls) {
        SCOPED_TRACE(to_hex0x(data));
        EXPECT_EQ(call(to, data, enough, {8}).gas_used,
                  call(to, data, enough, {7}).gas_used + price);
        EXPECT_EQ(call(to, data, price, {8}).gas_used, price);
        EXPECT_LT(host.reads, 10U);
    }
}

TEST_F(UnpaidCalls, ReadNoFurtherCode) {
    const Address contract{{7}};
    state.set_code(contract, Bytes(100 * abi::word_bytes));
    Meter meter(150);
    LinksStore store(host, meter);
    EXPECT_TRUE(has_own_code(store, {.set = {7}}, contract));
    EXPECT_EQ(meter.gas_left(), 150U);
    EXPECT_TRUE(has_own_code(store, {.set = {8}}, contract));
    EXPECT_EQ(meter.gas_left(), 50U);
    host.reads = 0;
    for (int i = 0; i < 16; ++i) has_own_code(store, {.set = {8}}, contract);
    EXPECT_TRUE(meter.out_of_gas());
    EXPECT_EQ(host.reads, 1U);
}

TEST_F(UnpaidCalls, UseAllTheirGasAndRunNothing) {
    const Bytes data = abi::call_to("run()").take();
    const uint64_t price = contract_gas::call + data.size();
    for (const uint64_t gas : {uint64_t{0}, contract_gas::call, price - 1, price}) {
        CountsItsRuns::runs = 0;
        const RunResult result =
            run_contract<CountsItsRuns>(state, {}, {.data = data, .gas = gas}, {});
        EXPECT_EQ(CountsItsRuns::runs, gas == price ? 1 : 0) << gas;
        EXPECT_EQ(result.success, gas == price);
        EXPECT_EQ(result.gas_used, gas);
    }
}

}  // namespace
}  // namespace holdfast::ledger
