// A native function does not start unless the call and its input are paid for.
#include "ledger/contracts/contract.h"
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

TEST(UnpaidCalls, UseAllTheirGasAndRunNothing) {
    const testing::TestChain chain;
    const LedgerView reader = chain.reader();
    PastState source(reader.view(), Height(0), Height(0));
    JournaledState state(source, {});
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
