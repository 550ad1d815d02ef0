// Refusals of eth_getLogs, in the words by which indexers know that they should ask for less.
#include "api/service/log_locator.h"
#include "api/service/log_query.h"
#include "api/testing/test_server.h"
#include "chain/transactions/contract_address.h"
#include "ledger/testing/test_code.h"

namespace holdfast::api::testing {
namespace {

using enum evm::Opcode;

/// An index that knows no block.
struct NothingKnown final : LogLocator {
    [[nodiscard]] std::optional<Found> find(const LogFilter&, Height) const override { return {}; }
    [[nodiscard]] uint64_t count_unknown(Height, Height) const override {
        return log_range_blocks_max + 1;
    }
};

class LogLimits : public ServerTest {
  protected:
    LogLimits() : ServerTest(led::genesis_with_contracts()) {}

    /// Logs 900 times when it is called.
    static constexpr size_t logs_each = 900;
    static Bytes talkative() {
        const auto swap = static_cast<evm::Opcode>(0x90);
        return led::assemble({900, jumpdest, 0, 0, log0, 1, swap, sub, dup1, 3, jumpi});
    }
    std::string logs_since(uint64_t from) {
        return fmt::format(R"([{{"fromBlock":"0x{:x}"}}])", from);
    }
};

TEST_F(LogLimits, CountNoLogs) {
    backend.submit(led::send(0, 0, std::nullopt, led::creation_of(talkative())), {});
    backend.mine();
    const Address contract = chain::contract_address(led::account_address(0), 0);
    constexpr uint64_t blocks = 30;
    for (uint64_t i = 0; i < blocks; ++i) {
        backend.submit(led::send(1, i, contract), {});
        backend.mine();
    }
    EXPECT_EQ(result("eth_getLogs", logs_since(0)).as_array().size(), blocks * logs_each);
}

TEST_F(LogLimits, NameARangeThatFitsIntoAResponse) {
    const Bytes logs_one_mib = from_hex("621000005fa0").value();
    for (uint64_t i = 0; i < 33; ++i) {
        backend.submit(
            led::make_transaction({.nonce = i, .data = logs_one_mib, .gas_limit = 12'000'000}), {});
        backend.mine();
    }
    EXPECT_EQ(error("eth_getLogs", logs_since(0)),
              "-32005 query returned more than 64 MiB. Response size is larger than the limit. Try "
              "with this block range [0x0, 0x1f]");
    const std::string id = json::serialize(json::array{result("eth_newFilter", logs_since(0))});
    EXPECT_TRUE(error("eth_getFilterLogs", id).starts_with("-32000 filter not found: it was"));
    EXPECT_EQ(error("eth_getFilterChanges", id), "-32000 filter not found");
}

TEST_F(LogLimits, NameTheBlocksThatOneRequestMayCover) {
    const NothingKnown places;
    start({.log_locator = &places});
    backend.mine();
    EXPECT_EQ(error("eth_getLogs", fmt::format(R"([{{"fromBlock":"0x1","address":"{}"}}])",
                                               hex(led::plain_address(1)))),
              "-32005 block range too large: more than 10000 blocks. Try with this block range "
              "[0x1, 0x2710]");
}

}  // namespace
}  // namespace holdfast::api::testing
