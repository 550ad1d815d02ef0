// Chains of consortia: real ones, and ones that the test seals with its own keys.
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "chain/rlp.h"
#include "chain/testing/test_vectors.h"
#include "crypto/hash.h"
#include "env/memory_store.h"
#include "imported/import.h"
#include "imported/rehearsal.h"
#include "ledger/testing/test_cast.h"

namespace holdfast::imported::consortium_test {
namespace {

namespace rlp = chain::rlp;
using ethereum::Engine;
using Ids = std::vector<uint64_t>;

std::string problem_of(const Status& status) {
    return status ? "" : describe(status.error());
}

Address address_of(uint64_t id) {
    return crypto::address_of(crypto::public_key(ledger::testing::secret_key(id)).value());
}

Bytes seal_by(uint64_t id, const Hash32& digest) {
    const auto signature = crypto::sign(digest, ledger::testing::secret_key(id)).value();
    Bytes seal = to_bytes(signature.r.view());
    append(seal, signature.s.view());
    seal.push_back(signature.y_parity);
    return seal;
}

Bytes list_of(const std::vector<Bytes>& items) {
    rlp::Encoder out;
    out.begin_list();
    for (const Bytes& item : items) out.raw(item);
    out.end_list();
    return out.take();
}

Bytes string_of(ByteView bytes) {
    rlp::Encoder out;
    out.string(bytes);
    return out.take();
}

Bytes validator_list(const Ids& ids) {
    std::vector<Bytes> items;
    for (const uint64_t id : ids) items.push_back(string_of(address_of(id).view()));
    return list_of(items);
}

struct NextBlock {
    uint64_t proposer = 1;
    Ids sealers{1, 2, 3};
    std::optional<std::pair<uint64_t, bool>> vote = {};  ///< the candidate, and whether to add it
};

/// A chain of Besu with empty blocks, whose headers always claim to have the validators 1 to 9.
class BftChain {
  public:
    explicit BftChain(Engine engine, std::string_view settings = "", std::string_view config = "",
                      std::string_view alloc = "")
        : engine_(engine) {
        const Bytes extra =
            list_of({vanity_, validator_list({1, 2, 3, 4}), no_vote(), round(0), {0xc0}});
        genesis =
            ethereum::read_genesis(
                fmt::format(R"({{"config": {{"chainId": 7, "berlinBlock": 0, {} "{}": {{{}}}}},
                                      "gasLimit": "0x1000000", "difficulty": "0x1",
                                      "extraData": "{}", "alloc": {{{}}}}})",
                            config, engine == Engine::qbft ? "qbft" : "ibft2", settings,
                            to_hex0x(extra), alloc),
                ethereum::Client::besu)
                .value();
        reopen();
    }
    void reopen() { import = Import::open(store, genesis).value(); }

    [[nodiscard]] Bytes make(const NextBlock& next) const {
        ethereum::Block block{.header =
                                  ledger::reader_at_head(store).header(import->head()).value()};
        chain::Header& header = block.header;
        block.rest.header_fields = ethereum::header_fields(chain::Revision::berlin);
        header.parent_hash = import->head_hash();
        ++header.number;
        header.beneficiary = address_of(next.proposer);
        const Bytes vote =
            !next.vote
                ? no_vote()
                : list_of({string_of(address_of(next.vote->first).view()),
                           string_of(Bytes{next.vote->second ? uint8_t{0xff} : uint8_t{0}})});
        std::vector<Bytes> extra{vanity_, validator_list({1, 2, 3, 4, 5, 6, 7, 8, 9}), vote,
                                 round(2)};
        if (engine_ == Engine::qbft) extra.push_back({0xc0});
        header.extra_data = list_of(extra);
        const Hash32 digest = ethereum::header_hash(header, block.rest.header_fields);
        std::vector<Bytes> seals;
        for (const uint64_t id : next.sealers) seals.push_back(string_of(seal_by(id, digest)));
        extra.resize(4);
        extra.push_back(list_of(seals));
        header.extra_data = list_of(extra);
        return ethereum::encode_block(block);
    }
    std::string add(const NextBlock& next = {}) { return problem_of(import->add(make(next))); }
    [[nodiscard]] bool has(uint64_t id) const {
        return import->validators().all().contains(address_of(id));
    }

    env::MemoryStore store;
    ethereum::Genesis genesis;
    std::unique_ptr<Import> import;

  private:
    [[nodiscard]] Bytes no_vote() const {
        return {engine_ == Engine::qbft ? uint8_t{0xc0} : uint8_t{0x80}};
    }
    [[nodiscard]] Bytes round(uint8_t number) const {
        if (engine_ == Engine::ibft2) return string_of(Bytes{0, 0, 0, number});
        return string_of(number == 0 ? Bytes{} : Bytes{number});
    }
    Engine engine_;
    Bytes vanity_ = string_of(Bytes(32));
};

std::string no_validator(uint64_t block, uint64_t id) {
    return fmt::format("import.wrong_seal: block {}: the signer of a seal {} is no validator",
                       block, to_hex0x(address_of(id).view()));
}

struct Bft : ::testing::TestWithParam<Engine> {};
INSTANTIATE_TEST_SUITE_P(Engines, Bft, ::testing::Values(Engine::qbft, Engine::ibft2),
                         [](const auto& it) {
                             return it.param == Engine::qbft ? "Qbft" : "Ibft2";
                         });

TEST_P(Bft, DemandsTwoThirdsOfTheDerivedValidators) {
    BftChain chain(GetParam());
    EXPECT_EQ(chain.add({.sealers = {1, 2}}),
              "import.too_few_seals: block 1: 2 of 4 validators have sealed it, and 3 are needed");
    EXPECT_EQ(chain.add({.sealers = {1, 2, 5}}), no_validator(1, 5));
    EXPECT_TRUE(chain.add({.sealers = {1, 2, 2}}).contains("has two seals of"));
    EXPECT_TRUE(chain.add({.proposer = 5}).contains("its proposer"));
    EXPECT_EQ(chain.add(), "");
    EXPECT_EQ(chain.import->findings(), ImportFindings{});
}

TEST_P(Bft, ABlockHasOneHashWhateverItsCommits) {
    BftChain chain(GetParam());
    const Bytes again = chain.make({.sealers = {2, 3, 4}});
    ASSERT_EQ(chain.add(), "");
    EXPECT_EQ(problem_of(chain.import->add(again)), "");
    EXPECT_EQ(chain.import->head(), Height(1));
}

TEST_P(Bft, MoreThanHalfRemoveAValidatorAlsoAcrossARestart) {
    BftChain chain(GetParam());
    for (const uint64_t voter : {1U, 1U, 2U, 3U}) {
        ASSERT_TRUE(chain.has(4));
        ASSERT_EQ(chain.add({.proposer = voter, .vote = {{4, false}}}), "");
        chain.reopen();
    }
    EXPECT_EQ(chain.add({.sealers = {1, 2, 4}}), no_validator(5, 4));
    EXPECT_EQ(chain.add({.sealers = {1, 2}}), "");
}

TEST_P(Bft, AnEpochClearsOpenVotes) {
    BftChain chain(GetParam(), R"("EpochLength": 3)");
    for (const uint64_t voter : {1U, 2U, 3U, 3U, 4U})
        ASSERT_EQ(chain.add({.proposer = voter, .vote = {{5, true}}}), "");
    EXPECT_FALSE(chain.has(5));
}

TEST(Qbft, ATransitionReplacesTheValidators) {
    BftChain chain(
        Engine::qbft, "",
        fmt::format(R"("transitions": {{"qbft": [{{"block": 2, "validators": ["{}"]}}]}},)",
                    to_hex0x(address_of(7).view())));
    ASSERT_EQ(chain.add(), "");
    EXPECT_TRUE(chain.add().starts_with("import.wrong_seal: block 2"));
    EXPECT_EQ(chain.add({.proposer = 7, .sealers = {7}}), "");
}

TEST(Qbft, AContractNamesTheValidators) {
    // It returns the three words 32, 1 and the address.
    const std::string code =
        fmt::format("6020600052600160205273{}60405260606000f3", to_hex(address_of(8).view()));
    const std::string place = "0x0000000000000000000000000000000000008888";
    BftChain chain(Engine::qbft, fmt::format(R"("validatorcontractaddress": "{}")", place), "",
                   fmt::format(R"("{}": {{"comment": "validators", "code": "{}"}})", place, code));
    EXPECT_TRUE(chain.add().starts_with("import.wrong_seal: block 1"));
    EXPECT_EQ(chain.add({.proposer = 8, .sealers = {8}}), "");
}

TEST(Qbft, ARewardIsPartOfTheState) {
    BftChain chain(Engine::qbft, R"("blockreward": "5")");
    EXPECT_TRUE(chain.add().starts_with("import.wrong_result: block 1: the state root"));
}

TEST(Qbft, OnlySettingsOfLaterBlocksMayChange) {
    BftChain chain(Engine::qbft);
    ASSERT_EQ(chain.add(), "");
    chain.genesis.forks.dialect.stages.push_back({.since = 2, .engine = Engine::qbft, .reward = 1});
    EXPECT_TRUE(Import::open(chain.store, chain.genesis));
    chain.genesis.forks.dialect.stages.back().since = 1;
    EXPECT_EQ(Import::open(chain.store, chain.genesis).error().code, ethereum::errc::other_chain);
}

TEST(ClientGenesis, IsNeverGuessed) {
    const std::string file = R"({"config": {"chainId": 7, "londonBlock": 0, "qbft": {}},
                                 "gasLimit": "0x1", "difficulty": "0x1"})";
    EXPECT_EQ(ethereum::read_genesis(file).error().repair,
              "name the program: --client goquorum, or --client besu");
    const auto revision_for = [&](ethereum::Client client) {
        const auto genesis = ethereum::read_genesis(file, client).value();
        return genesis.forks.at(genesis.header).revision;
    };
    EXPECT_EQ(revision_for(ethereum::Client::besu), chain::Revision::london);
    EXPECT_EQ(revision_for(ethereum::Client::goquorum), chain::Revision::frontier);
}

TEST(ClientGenesis, IsRefusedWithTheRuleThatIsMissing) {
    const auto genesis = ethereum::read_genesis(
        R"({"config": {"chainId": 7, "evmstacksize": 2048, "ibft2": {}}, "gasLimit": 1, "difficulty": 1})");
    EXPECT_EQ(describe(genesis.error()),
              "genesis.invalid: config.evmStackSize: the stack of this EVM has 1,024 items");
}

// Real chains.

std::string file_in(const std::string& folder, std::string_view name) {
    return chain::test::output_of(fmt::format("cat '{}/{}'", folder, name));
}

struct RealChain {
    RealChain(const std::string& folder, std::string_view name)
        : genesis(ethereum::read_genesis(file_in(folder, fmt::format("{}/genesis.json", name)))
                      .value()),
          import(Import::open(store, genesis).value()) {
        const std::string all = file_in(folder, fmt::format("{}/chain.rlp", name));
        for (ByteView rest = view_of(all); !rest.empty(); rest = rest.subspan(blocks.back().size()))
            blocks.push_back(to_bytes(rest.first(ethereum::list_bytes(rest).value())));
    }
    /// Imports the blocks before this one, and returns it.
    ethereum::Block stop_before(uint64_t number) {
        EXPECT_EQ(problem_of(import->add_all(blocks, no_workers(), Height(number - 1))), "");
        return ethereum::decode_block(blocks.at(number)).value();
    }
    std::string add(const ethereum::Block& block) {
        return problem_of(import->add(ethereum::encode_block(block)));
    }

    env::MemoryStore store;
    ethereum::Genesis genesis;
    std::unique_ptr<Import> import;
    std::vector<Bytes> blocks;
};

TEST(RealConsortia, EachChainEndsWithItsHash) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "consortium", "consortium");
    const std::map<std::string_view, std::string_view> ends{
        {"chains/geth-clique", "2000 0xaf2316e7"},
        {"chains/goquorum-istanbul", "100 0x66c50338"},
        {"recorded/clique", "24 0xd8eaf3f6"},
        {"recorded/istanbul", "23 0x805d3ca6"},
        {"recorded/raft", "18 0x9cdd7a75"}};
    for (const auto& [name, end] : ends) {
        RealChain chain(*folder, name);
        EXPECT_EQ(problem_of(chain.import->add_all(chain.blocks, no_workers())), "") << name;
        EXPECT_EQ(fmt::format("{} {:.10}", chain.import->head(),
                              to_hex0x(chain.import->head_hash().view())),
                  end);
        EXPECT_EQ(chain.import->findings().private_transactions,
                  name.starts_with("recorded") ? 2 : 0);
    }
}

TEST(RealConsortia, EachGenesisIsRead) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "consortium", "consortium");
    const std::map<std::string_view, std::string_view> expected{
        {"alastria-t", "goquorum, Istanbul, byzantium, 24576"},
        {"besu-clique", "besu, Clique, london, 24576"},
        {"besu-ibft2", "besu, IBFT 2.0, london, 24576"},
        {"besu-qbft", "besu, QBFT, london, 24576"},
        {"besu-validator-contract", "genesis.malformed: config: is missing"},
        {"goquorum-istanbul", "goquorum, Istanbul, petersburg, 65536"},
        {"goquorum-qbft", "goquorum, QBFT, berlin, 65536"},
        {"goquorum-raft", "goquorum, Raft, berlin, 65536"},
        {"ibet-for-fin", "goquorum, QBFT, berlin, 24576"},
        {"lacchain-testnet", "besu, IBFT 2.0, berlin, 8000000"}};
    const auto summary = [](const std::string& text) -> Result<std::string> {
        const auto genesis = TRY(ethereum::read_genesis(text));
        env::MemoryStore store;
        TRY(Import::open(store, genesis));
        const chain::Header late{.difficulty = 1, .number = Height(200'000'000)};
        const ethereum::Stage& stage = genesis.forks.dialect.at(late.number.value);
        return fmt::format("{}, {}, {}, {}", to_string(genesis.forks.dialect.client),
                           to_string(stage.engine), to_string(genesis.forks.at(late).revision),
                           stage.code_bytes_max);
    };
    for (const auto& [name, wanted] : expected) {
        const auto found = summary(file_in(*folder, fmt::format("genesis/{}.json", name)));
        EXPECT_EQ(found ? *found : describe(found.error()), wanted) << name;
    }
}

TEST(RealConsortia, TheSealsOfAHeaderOfBesuAreThoseOfItsValidators) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "consortium", "consortium");
    const std::string bytes = file_in(*folder, "headers/besu-qbft.rlp");
    const auto [header, fields] = ethereum::decode_header(view_of(bytes)).value();
    const ethereum::Forks forks{
        .dialect = {.client = ethereum::Client::besu, .stages = {{.engine = Engine::qbft}}}};
    const auto seals = ethereum::read_seals(header, fields, forks).value();
    EXPECT_EQ(seals->committers.size(), 3);
    EXPECT_EQ(problem_of(Validators(seals->listed).follow(header, seals, forks)), "");
}

TEST(RealConsortia, DamageIsNamedWithItsBlock) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "consortium", "consortium");
    RealChain chain(*folder, "recorded/istanbul");
    const ethereum::Block good = chain.stop_before(4);
    EXPECT_EQ(problem_of(chain.import->add(chain.blocks.at(5))),
              "import.wrong_header: block 5: stands where block 4 belongs");
    ethereum::Block changed = good;
    changed.transactions.at(0).back() ^= 1;
    EXPECT_EQ(chain.add(changed),
              "import.wrong_header: block 4: its transactions are not those that its header names");
    changed.header.transactions_root = chain::ordered_root(changed.transactions);
    EXPECT_TRUE(chain.add(changed).starts_with("import.wrong_seal: block 4: its proposer"));

    rlp::Decoder in(ByteView(good.header.extra_data).subspan(32));
    rlp::Decoder parts = in.list();
    const Bytes validators = to_bytes(parts.item()), seal = to_bytes(parts.item());
    rlp::Decoder commits = parts.list();
    std::vector<Bytes> kept{to_bytes(commits.item())};
    const auto with_kept_commits = [&] {
        changed = good;
        changed.header.extra_data.resize(32);
        append(changed.header.extra_data, list_of({validators, seal, list_of(kept)}));
        return chain.add(changed);
    };
    EXPECT_EQ(with_kept_commits(),
              "import.too_few_seals: block 4: 1 of 4 validators have sealed it, and 2 are needed");
    kept.push_back(to_bytes(commits.item()));
    EXPECT_EQ(with_kept_commits(), "");
    EXPECT_EQ(chain.import->findings(),
              (ImportFindings{.weak_blocks = 1, .first_weak = Height(4)}));
}

TEST(RealConsortia, ABlockOfCliqueCannotClaimAnEarlyMerge) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "consortium", "consortium");
    RealChain chain(*folder, "chains/geth-clique");
    ASSERT_TRUE(chain.import->add_all(chain.blocks, no_workers(), Height(99)));
    ethereum::Block block = ethereum::decode_block(chain.blocks.at(99)).value();
    block.header.difficulty = {};
    block.header.extra_data.clear();
    EXPECT_EQ(chain.add(block),
              "import.wrong_seal: block 100: has no seal, and comes before the merge");
}

TEST(RealConsortia, ARehearsalNamesWhatWouldEndDifferently) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "consortium", "consortium");
    RealChain chain(*folder, "recorded/raft");
    ASSERT_TRUE(chain.import->add_all(chain.blocks, no_workers()));
    const auto different_blocks = [&chain](const chain::Genesis& future) {
        Rehearsal rehearsal(future);
        std::vector<uint64_t> blocks;
        for (Height height(1); height <= chain.import->head(); ++height) {
            const auto found =
                rehearsal.rehearse(ledger::reader_at_head(chain.store), height).value();
            for (const Difference& one : found) blocks.push_back(one.block.value);
        }
        return fmt::format("{}", fmt::join(blocks, " "));
    };
    chain::Genesis future{.chain_id = 1337,
                          .gas_limit = chain::block_gas_max,
                          .rules = chain::newest_rules,
                          .allow_unprotected = true,
                          .transaction_gas_max = chain::block_gas_max,
                          .fees = {.base_fee_initial = {}, .base_fee_min = {}},
                          .parameters = {.code_bytes_max = 65'536,
                                         .evm = chain::Revision::byzantium,
                                         .timestamp_unit = chain::TimeUnit::nanoseconds}};
    // Blocks 11 and 12 have the private transactions, and block 10 the payment with 2,300 gas.
    EXPECT_EQ(different_blocks(future), "11 12");
    future.parameters.evm = chain::Revision::berlin;
    EXPECT_TRUE(different_blocks(future).starts_with("10 11 12")) << different_blocks(future);
    future.parameters.evm = chain::Revision::byzantium;
    future.parameters.timestamp_unit = chain::TimeUnit::seconds;
    EXPECT_EQ(different_blocks(future), "5 7 11 12 13 17 18");
}

}  // namespace
}  // namespace holdfast::imported::consortium_test
