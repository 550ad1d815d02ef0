// What each part of a node gets if its memory is limited.
#include "app/node/memory_budget.h"

#include <gtest/gtest.h>

#include "api/service/server_config.h"
#include "consensus/pow/pow.h"
#include "log_index/log_index.h"

namespace holdfast::app {
namespace {

class MemoryBudget : public ::testing::Test {
  protected:
    static constexpr uint64_t mib = 1 << 20;
    std::string fit(uint64_t limit_mib) {
        const std::string note = fit_memory(limit_mib * mib, config, shares).value();
        EXPECT_LE(memory_bytes_of(config, shares), limit_mib * mib);
        return note;
    }
    Config config;
    MemoryShares shares;
};

TEST_F(MemoryBudget, TheDefaultsNeedWhatTheManualStates) {
    EXPECT_EQ(fit(1280), "");
    EXPECT_EQ(memory_bytes_of(config, shares), 1280 * mib);
    EXPECT_EQ(shares.block_cache_bytes, api::ServerConfig{}.block_cache_bytes);
    EXPECT_EQ(shares.payload_bytes, pow::Config{}.retained_bytes_max);
    EXPECT_EQ(shares.log_index_bytes / log_index::build_entry_bytes,
              log_index::Limits{}.entries_max);
}

TEST_F(MemoryBudget, AllPartsShrinkAndUseTheLimit) {
    for (uint64_t limit = 172; limit < 1280; ++limit) {
        config = {};
        shares = {};
        ASSERT_TRUE(fit(limit).starts_with(std::to_string(limit) + " MiB"));
        ASSERT_GT(memory_bytes_of(config, shares), (limit - 1) * mib);
        ASSERT_LT(shares.block_cache_bytes, MemoryShares{}.block_cache_bytes);
    }
}

TEST_F(MemoryBudget, TooLittleIsRefusedWithWhatTheNodeNeeds) {
    const auto refused = fit_memory(171 * mib, config, shares);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::machine_memory);
    EXPECT_TRUE(refused.error().detail.contains("needs 172 MiB")) << refused.error().detail;
}

TEST_F(MemoryBudget, KeepsTheOperatorsSettingsWhileOthersCanShrink) {
    config.store.state_cache_bytes = 1000 * mib;
    config.store.cache_bytes = mib;
    EXPECT_FALSE(fit(1536).contains("cache_bytes"));
    EXPECT_EQ(config.store.state_cache_bytes, 1000 * mib);
    EXPECT_EQ(config.store.cache_bytes, mib) << "nothing is raised";
}

TEST_F(MemoryBudget, HasNothingToReportIfAllSettingsFit) {
    config.store.state_cache_bytes = config.store.cache_bytes = 32 * mib;
    config.store.write_buffer_bytes = config.mempool.bytes_max = 8 * mib;
    config.mempool.transactions_max = 8192;
    EXPECT_EQ(fit(256), "");
    EXPECT_TRUE(fit(200).contains("store.cache_bytes"));
}

TEST_F(MemoryBudget, OneSettingThatIsTooLargeLeavesTheOthersHalf) {
    config.store.cache_bytes = uint64_t{1} << 40;
    EXPECT_TRUE(fit(4096).contains("store.cache_bytes"));
    EXPECT_EQ(config.store.write_buffer_bytes, Config{}.store.write_buffer_bytes / 2);
    EXPECT_GT(config.store.cache_bytes, 3000 * mib);
}

}  // namespace
}  // namespace holdfast::app
