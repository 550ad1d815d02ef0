// A genesis file in geth's format, and what follows from its forks.
#include <gtest/gtest.h>

#include "ethereum/genesis_file.h"

namespace holdfast::ethereum {
namespace {

using chain::Revision;

constexpr std::string_view file = R"({"config": {"chainId": 5, "homesteadBlock": 0,
    "eip150Block": 3, "byzantiumBlock": 3, "londonBlock": 7, "terminalTotalDifficulty": 0,
    "shanghaiTime": 20, "cancunTime": 30, "osakaTime": 40, "bpo1Time": 50,
    "blobSchedule": {"cancun": {"target": 2, "max": 4, "baseFeeUpdateFraction": 1000}}},
    "gasLimit": "0x5f5e100", "difficulty": "0x1", "timestamp": 9, "baseFeePerGas": null,
    "alloc": {"7dcd17433742f4c0ca53122ab541d0ba67fc27df": {"balance": "0x1"}}})";

std::string with(std::string_view old_piece, std::string_view new_piece) {
    std::string text(file);
    return text.replace(text.find(old_piece), old_piece.size(), new_piece);
}

chain::Header header(uint64_t number, uint64_t time, uint64_t difficulty = 0) {
    chain::Header header;
    header.number = Height(number);
    header.timestamp = time;
    header.difficulty = difficulty;
    return header;
}

TEST(Forks, HoldByNumberUpToTheMergeAndByTimeAfterIt) {
    const auto genesis = read_genesis(file);
    ASSERT_TRUE(genesis) << describe(genesis.error());
    const Forks& forks = genesis->forks;
    EXPECT_EQ(forks.at(header(2, 1'000, 1)).revision, Revision::homestead);
    EXPECT_EQ(forks.at(header(3, 1'000, 1)).revision, Revision::byzantium);
    EXPECT_EQ(forks.at(header(8, 1'000, 1)).revision, Revision::london);
    EXPECT_EQ(forks.at(header(8, 10)).revision, Revision::paris);
    EXPECT_EQ(forks.at(header(8, 20)).revision, Revision::shanghai);
    EXPECT_EQ(forks.at(header(8, 30)).blobs, (BlobRules{2, 4, 1000}));
    EXPECT_EQ(forks.at(header(8, 40)).revision, Revision::osaka);
    EXPECT_EQ(decode_forks(encode_forks(forks)), forks);
    EXPECT_FALSE(decode_forks(to_bytes("short")));
}

BlobRules blobs_at(const std::string& text, uint64_t time) {
    const auto genesis = read_genesis(text);
    EXPECT_TRUE(genesis) << describe(genesis.error());
    return genesis ? genesis->forks.at(header(8, time)).blobs : BlobRules{};
}

// As geth reads its own files: they do not name forks that change nothing. [EIP-7840]
TEST(Forks, KeepTheBlobsOfTheForkBeforeUnlessTheScheduleNamesThem) {
    const std::string named(file);
    EXPECT_EQ(blobs_at(named, 30), (BlobRules{2, 4, 1000}));
    EXPECT_EQ(blobs_at(named, 40), (BlobRules{2, 4, 1000}));
    EXPECT_EQ(blobs_at(named, 50), (BlobRules{2, 4, 1000}));
    const std::string without = with("\"blobSchedule\"", "\"blobSchedule\": null, \"ethash\"");
    EXPECT_EQ(blobs_at(without, 30), (BlobRules{3, 6, 3'338'477}));
    EXPECT_EQ(blobs_at(without, 40), (BlobRules{6, 9, 5'007'716}));
    EXPECT_EQ(blobs_at(without, 50), (BlobRules{10, 15, 8'346'193}));
}

// Hoodi's block 0 has a difficulty, and was written by the rules of Cancun.
TEST(Forks, HoldInBlock0ByItsTimeWhateverItsDifficulty) {
    const auto young = read_genesis(
        R"({"config": {"chainId": 5, "londonBlock": 0, "shanghaiTime": 0, "cancunTime": 9,
            "pragueTime": 10}, "gasLimit": 1, "difficulty": 1, "timestamp": 9, "alloc": {}})");
    ASSERT_TRUE(young) << describe(young.error());
    EXPECT_EQ(young->forks.at(young->header).revision, Revision::cancun);
    EXPECT_EQ(young->forks.at(header(1, 10, 1)).revision, Revision::london);
    EXPECT_EQ(young->forks.at(header(1, 10)).revision, Revision::prague);
}

// Petersburg only takes back a part of Constantinople. [EIP-1716]
TEST(Forks, PetersburgComesWithConstantinopleUnlessItHasABlock) {
    const auto revision_at_4 = [](std::string_view blocks) {
        const auto genesis = read_genesis(with("\"londonBlock\": 7", blocks));
        EXPECT_TRUE(genesis) << describe(genesis.error());
        return genesis->forks.at(header(4, 1'000, 1)).revision;
    };
    EXPECT_EQ(revision_at_4(R"("constantinopleBlock": 4)"), Revision::petersburg);
    EXPECT_EQ(revision_at_4(R"("constantinopleBlock": 4, "petersburgBlock": null)"),
              Revision::petersburg);
    EXPECT_EQ(revision_at_4(R"("constantinopleBlock": 4, "petersburgBlock": 5)"),
              Revision::constantinople);
}

// The ids of Hoodi: with Cancun, which its block 0 has already, and with Prague. [EIP-6122]
TEST(Forks, HaveAnIdWithoutTheForksOfBlock0) {
    const auto genesis =
        fixed_from_hex<Hash32>("bbe312868b376a3001692a646dd2d7d1e4406380dfd86b98aa8a34d1557c971b");
    Forks forks;
    forks.by_time = {{.since = 0, .revision = Revision::shanghai},
                     {.since = 1'742'212'800, .revision = Revision::cancun},
                     {.since = 1'742'999'832, .revision = Revision::prague}};
    const auto id = [&](uint64_t time) {
        return to_hex(forks.id(*genesis, 1'742'212'800, header(1, time)));
    };
    EXPECT_EQ(id(1'742'212'812), "bef71d30");
    EXPECT_EQ(id(1'742'999'832), "0929e24e");
}

TEST(Forks, PriceBlobsByHowManyThereWere) {
    const BlobRules rules{.target = 3, .max = 6, .fee_fraction = 3'338'477};
    // The results of the specification's own program. [EIP-4844]
    EXPECT_EQ(blob_base_fee(0, rules), U256(1));
    EXPECT_EQ(blob_base_fee(2'314'057, rules), U256(1));
    EXPECT_EQ(blob_base_fee(2'314'058, rules), U256(2));
    EXPECT_EQ(blob_base_fee(10 * 1024 * 1024, rules), U256(23));
    // Any number from outside is possible, and must not take long.
    EXPECT_GT(blob_base_fee(UINT64_MAX, rules), U256(1) << 128);

    const Fork cancun{.revision = Revision::cancun, .blobs = rules};
    chain::Header parent;
    parent.blob_gas_used = 2 * gas_per_blob;
    EXPECT_EQ(next_excess_blob_gas(parent, cancun), 0U);
    parent.excess_blob_gas = gas_per_blob;
    parent.blob_gas_used = 6 * gas_per_blob;
    EXPECT_EQ(next_excess_blob_gas(parent, cancun), 4 * gas_per_blob);
    // If gas is expensive, blobs are not sold below the cost of checking them. [EIP-7918]
    parent.base_fee_per_gas = 1'000'000'000;
    const Fork osaka{.revision = Revision::osaka, .blobs = rules};
    EXPECT_EQ(next_excess_blob_gas(parent, osaka), 4 * gas_per_blob);
}

// `geth dumpgenesis` writes the null, and a generator of development networks the empty string.
TEST(GenesisFile, ReadsWhatOtherToolsWrite) {
    const auto genesis =
        read_genesis(with("\"timestamp\": 9", "\"slotNumber\": null, \"extraData\": \"\""));
    ASSERT_TRUE(genesis) << describe(genesis.error());
    EXPECT_TRUE(genesis->header.extra_data.empty());
    EXPECT_FALSE(read_genesis(with("\"timestamp\": 9", "\"extraData\": \"12\"")));
    EXPECT_FALSE(read_genesis(with("\"timestamp\": 9", "\"extraData\": {}")));
}

TEST(GenesisFile, RefusesWhatIsNotKnownWithItsPlace) {
    const auto refusal = [](const std::string& text) {
        const auto genesis = read_genesis(text);
        return genesis ? "" : describe(genesis.error());
    };
    EXPECT_EQ(refusal(with("\"chainId\": 5,", "\"chainId\": 5, \"verkleTime\": 5,")),
              "genesis.unknown_field: config.verkleTime: is a fork that is not known here");
    EXPECT_EQ(refusal(with("\"londonBlock\": 7", "\"londonBlock\": 2")),
              "genesis.invalid: config.londonBlock: comes before the fork that it rests on");
    EXPECT_EQ(refusal(with("\"max\": 4", "\"max\": 1")),
              "genesis.invalid: config.blobSchedule.cancun: target, max or baseFeeUpdateFraction "
              "makes no sense");
    EXPECT_EQ(refusal(with("\"0x1\"}}}", "\"0x1\"")).substr(0, 17), "genesis.malformed");
    EXPECT_EQ(refusal(with("{\"balance\": \"0x1\"}",
                           "{\"balance\": \"0x" + std::string(62, 'f') + "\"}")),
              "genesis.invalid: alloc: the balances add up to more than 2^240");
}

}  // namespace
}  // namespace holdfast::ethereum
