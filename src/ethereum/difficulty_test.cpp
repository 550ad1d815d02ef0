// The difficulty of each fork, with the Ethereum project's own tests if they are here.
#include <gtest/gtest.h>

#include "chain/testing/test_vectors.h"
#include "ethereum/forks.h"
#include "ethereum/genesis_file.h"

namespace holdfast::ethereum {
namespace {

using chain::Revision;

TEST(Difficulty, RisesAndFallsWithTheTimeBetweenBlocks) {
    const auto after = [](uint64_t number, uint64_t seconds, Revision revision, bool has_ommers) {
        chain::Header parent;
        parent.number = Height(number);
        parent.timestamp = 1'000;
        parent.difficulty = 2'048'000;
        parent.ommers_hash = has_ommers ? Hash32{} : chain::empty_list_hash();
        const WorkRules rules{.delays = {{.since = 300'000, .blocks = 200'000}},
                              .same_difficulty = {}};
        return next_difficulty(parent, 1'000 + seconds, revision, rules).low64();
    };
    EXPECT_EQ(after(7, 12, Revision::frontier, false), 2'049'000U);
    EXPECT_EQ(after(7, 13, Revision::frontier, false), 2'047'000U);
    EXPECT_EQ(after(7, 9, Revision::homestead, true), 2'049'000U);
    EXPECT_EQ(after(7, 30, Revision::homestead, true), 2'046'000U);
    EXPECT_EQ(after(7, 100'000, Revision::homestead, true), 1'949'000U);
    EXPECT_EQ(after(7, 8, Revision::byzantium, true), 2'050'000U);
    EXPECT_EQ(after(7, 8, Revision::byzantium, false), 2'049'000U);
    // The bomb, and its delay.
    EXPECT_EQ(after(199'999, 9, Revision::homestead, false), 2'049'001U);
    EXPECT_EQ(after(299'998, 9, Revision::homestead, false), 2'049'001U);
    EXPECT_EQ(after(299'999, 9, Revision::homestead, false), 2'049'000U);
    EXPECT_EQ(after(599'999, 9, Revision::homestead, false), 2'049'004U);
}

TEST(Difficulty, IsAlwaysTheSameInSomePrivateNetworks) {
    const auto genesis =
        read_genesis(R"({"config": {"chainId": 5, "ethash": {"fixeddifficulty": 100}},
                         "gasLimit": 1, "difficulty": 1, "alloc": {}})");
    ASSERT_TRUE(genesis) << describe(genesis.error());
    EXPECT_EQ(next_difficulty(genesis->header, 9, Revision::frontier, genesis->work), U256(100));
}

/// A genesis with all forks up to one, from block 0 on.
std::string genesis_with(std::string_view fork) {
    constexpr auto all = std::to_array<std::pair<std::string_view, std::string_view>>(
        {{"Homestead", "homesteadBlock"},
         {"Byzantium", "byzantiumBlock"},
         {"Constantinople", "constantinopleBlock"},
         {"Berlin", "muirGlacierBlock"},
         {"London", "londonBlock"},
         {"ArrowGlacier", "arrowGlacierBlock"},
         {"GrayGlacier", "grayGlacierBlock"}});
    std::string config = R"("chainId": 1)";
    if (fork != "Frontier")
        for (const auto& [name, field] : all) {
            config += fmt::format(R"(, "{}": 0)", field);
            if (name == fork) break;
        }
    return fmt::format(R"({{"config": {{{}}}, "gasLimit": 1, "difficulty": 1, "alloc": {{}}}})",
                       config);
}

TEST(Difficulty, IsThatOfThePublicTests) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "ethereum-chain-tests", "DifficultyTests");
    size_t held = 0;
    const auto number = [](const chain::Json& test, std::string_view name) {
        const chain::Json* json = test.find(name);
        return json == nullptr ? U256{} : U256::parse(json->text).value_or(U256{});
    };
    const auto run = [&](const std::string& fork, const chain::Json& test) {
        const auto genesis = read_genesis(genesis_with(fork));
        ASSERT_TRUE(genesis) << describe(genesis.error());
        chain::Header parent;
        parent.number = Height(number(test, "currentBlockNumber").low64() - 1);
        parent.timestamp = number(test, "parentTimestamp").low64();
        parent.difficulty = number(test, "parentDifficulty");
        const bool has_ommers = !number(test, "parentUncles").is_zero();
        parent.ommers_hash = has_ommers ? Hash32{} : chain::empty_list_hash();
        const Fork rules = genesis->forks.at(genesis->header);
        ASSERT_EQ(next_difficulty(parent, number(test, "currentTimestamp").low64(), rules.revision,
                                  genesis->work),
                  number(test, "currentDifficulty"));
        ++held;
    };
    for (const std::string& file : chain::test::json_files(*folder)) {
        const auto json = chain::test::read_json(file);
        if (!json) continue;  // a few are missing from the copy
        for (const auto& [name, forks] : json->fields)
            for (const auto& [fork, tests] : forks.fields)
                for (const auto& [number_of, test] : tests.fields) {
                    SCOPED_TRACE(file + " " + number_of);
                    if (fork == "_info") continue;
                    ASSERT_NO_FATAL_FAILURE(run(fork, test));
                }
    }
    EXPECT_GE(held, 10'000U);
}

}  // namespace
}  // namespace holdfast::ethereum
