// The chain of the public suite of execution-apis: 54 blocks, through every fork.
#include "imported/import.h"

#include <gtest/gtest.h>

#include "chain/receipt.h"
#include "chain/testing/test_vectors.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"
#include "env/memory_store.h"
#include "imported/execution.h"
#include "ledger/ledger_view.h"
#include "ledger/state/live_state.h"
#include "ledger/testing/test_chain.h"
#include "ledger/testing/test_store.h"

namespace holdfast::imported {
namespace {

struct SuiteChain {
    std::string genesis, blocks;
    [[nodiscard]] std::vector<ByteView> each() const {
        std::vector<ByteView> all;
        for (ByteView rest = view_of(blocks); !rest.empty();) {
            all.push_back(rest.first(ethereum::list_bytes(rest).value()));
            rest = rest.subspan(all.back().size());
        }
        return all;
    }
};

SuiteChain read_chain(const std::string& folder) {
    return {chain::test::output_of("cat '" + folder + "/genesis.json'"),
            chain::test::output_of("cat '" + folder + "/chain.rlp'")};
}

std::string problem_of(const Status& status) {
    return status ? "" : describe(status.error());
}

TEST(Import, ExecutesAChainThroughEveryFork) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    const SuiteChain given = read_chain(*folder);
    const auto genesis = ethereum::read_genesis(given.genesis);
    ASSERT_TRUE(genesis) << describe(genesis.error());
    env::MemoryStore store;
    const auto import = Import::open(store, *genesis);
    ASSERT_TRUE(import) << describe(import.error());
    EXPECT_EQ(to_hex((*import)->head_hash().view()),
              "44fd89d504659cd58f48f4796b77a7e7012cf296a2409afa2f6c3cb99b5b3d99");
    for (const ByteView block : given.each()) ASSERT_EQ(problem_of((*import)->add(block)), "");
    EXPECT_EQ((*import)->head(), Height(54));
    EXPECT_EQ(to_hex((*import)->head_hash().view()),
              "d226371d0b1551adb03fb52b71f08e3e11247fe9b1af994768af8cdaa8e7dcd7");
}

std::string first_hash(const std::string& genesis_file) {
    const auto genesis = ethereum::read_genesis(genesis_file);
    if (!genesis) return describe(genesis.error());
    env::MemoryStore store;
    return to_hex((*Import::open(store, *genesis))->head_hash().view());
}

// Hoodi's block 0 has a difficulty, and yet all fields of Cancun.
TEST(Import, BeginsEachPublicChainWithItsBlock0) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "genesis-files", "genesis-files");
    const std::map<std::string_view, std::string_view> hashes{
        {"mainnet", "d4e56740f876aef8c010b86a40d5f56745a118d0906a34e69aec8c0db1cb8fa3"},
        {"sepolia", "25a5cc106eea7138acab33231d7160d69cb777ee0c2c553fcddf5138993e6dd9"},
        {"holesky", "b5f7f912443c940f21fd611f12828d75b534364ed9e95ca4e307729a4661bde4"},
        {"hoodi", "bbe312868b376a3001692a646dd2d7d1e4406380dfd86b98aa8a34d1557c971b"}};
    for (const auto& [name, hash] : hashes)
        EXPECT_EQ(
            first_hash(chain::test::output_of(fmt::format("cat '{}/{}.json'", *folder, name))),
            hash)
            << name;
}

/// The chain up to a block, in a store of its own.
struct Begun {
    env::MemoryStore store;
    std::unique_ptr<Import> import;

    Begun(const SuiteChain& given, size_t blocks) {
        import = std::move(*Import::open(store, *ethereum::read_genesis(given.genesis)));
        for (size_t i = 0; i < blocks; ++i)
            EXPECT_EQ(problem_of(import->add(given.each().at(i))), "");
    }
};

/// The block with a change, encoded again.
Bytes changed(ByteView bytes, const std::function<void(ethereum::Block& block)>& change) {
    ethereum::Block block = ethereum::decode_block(bytes).value();
    change(block);
    return ethereum::encode_block(block);
}

TEST(Import, RefusesADamagedBlockByNumberAndCause) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    const SuiteChain given = read_chain(*folder);
    constexpr size_t before = 45;
    Begun begun(given, before);
    const ledger::testing::Contents untouched = ledger::testing::contents(begun.store);
    const ByteView good = given.each().at(before);
    struct Damage {
        std::string_view problem;
        std::function<void(ethereum::Block& block)> make;
    };
    const std::vector<Damage> damages{
        {"import.wrong_header: block 46: follows on",
         [](ethereum::Block& block) { block.header.parent_hash.bytes[0] ^= 1; }},
        {"import.wrong_header: block 47: stands where block 46 belongs",
         [](ethereum::Block& block) { block.header.number = Height(47); }},
        {"import.wrong_header: block 46: is not later",
         [](ethereum::Block& block) { block.header.timestamp = 450; }},
        {"import.wrong_header: block 46: a base fee of 1, not",
         [](ethereum::Block& block) { block.header.base_fee_per_gas = 1; }},
        {"import.wrong_header: block 46: a gas limit of",
         [](ethereum::Block& block) { block.header.gas_limit *= 2; }},
        {"import.wrong_header: block 46: excess blob gas",
         [](ethereum::Block& block) { block.header.excess_blob_gas = 1; }},
        {"import.wrong_header: block 46: a header of 20 fields",
         [](ethereum::Block& block) { block.rest.header_fields = 20; }},
        {"import.wrong_header: block 46: has no withdrawals",
         [](ethereum::Block& block) { block.rest.withdrawals.reset(); }},
        {"import.wrong_header: block 46: its withdrawals are not",
         [](ethereum::Block& block) { block.rest.withdrawals->push_back({}); }},
        {"import.wrong_header: block 46: its transactions are not",
         [](ethereum::Block& block) { block.transactions.pop_back(); }},
        {"import.wrong_header: block 46: transaction 0: rlp.truncated",
         [](ethereum::Block& block) {
             block.transactions[0] = {0x03, 0xc0};
             block.header.transactions_root = chain::ordered_root(block.transactions);
         }},
        {"import.wrong_result: block 46: transaction 0: transaction.nonce_too_high",
         [](ethereum::Block& block) {
             std::swap(block.transactions[0], block.transactions[1]);
             block.header.transactions_root = chain::ordered_root(block.transactions);
         }},
        {"import.wrong_result: block 46: gas used is",
         [](ethereum::Block& block) { block.header.gas_used += 1; }},
        {"import.wrong_result: block 46: the receipts root is",
         [](ethereum::Block& block) { block.header.receipts_root.bytes[0] ^= 1; }},
        {"import.wrong_result: block 46: the logs bloom",
         [](ethereum::Block& block) { block.header.logs_bloom.bytes[0] ^= 1; }},
        {"import.wrong_result: block 46: the requests hash is",
         [](ethereum::Block& block) { block.header.requests_hash.bytes[0] ^= 1; }},
        {"import.wrong_result: block 46: the state root is",
         [](ethereum::Block& block) { block.header.state_root.bytes[0] ^= 1; }},
    };
    for (const Damage& damage : damages)
        EXPECT_EQ(problem_of(begun.import->add(changed(good, damage.make)))
                      .substr(0, damage.problem.size()),
                  damage.problem);
    for (size_t size = 0; size < good.size(); size += 97)
        EXPECT_TRUE(problem_of(begun.import->add(good.first(size)))
                        .starts_with("import.malformed: what should be block 46: rlp."));
    // None of that is stored, and the good block is still accepted.
    EXPECT_EQ(ledger::testing::difference(ledger::testing::contents(begun.store), untouched), "");
    EXPECT_EQ(problem_of(begun.import->add(good)), "");
}

TEST(Import, ResumesWhereItEndedWithTheSameChainOnly) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    const SuiteChain given = read_chain(*folder);
    Begun begun(given, 10);
    ethereum::Genesis genesis = ethereum::read_genesis(given.genesis).value();
    // Future forks may be added later.
    genesis.forks.by_time.push_back({.since = 9'999, .revision = chain::Revision::osaka});
    const auto again = Import::open(begun.store, genesis);
    ASSERT_TRUE(again) << describe(again.error());
    for (const ByteView block : given.each()) ASSERT_EQ(problem_of((*again)->add(block)), "");
    EXPECT_EQ((*again)->head(), Height(54));

    const auto refusal = [&](const ethereum::Genesis& other) {
        const auto opened = Import::open(begun.store, other);
        return opened ? "" : describe(opened.error());
    };
    ethereum::Genesis other = genesis;
    other.forks.by_time.front().since += 1;
    EXPECT_TRUE(refusal(other).starts_with("import.other_chain: the blocks there"));
    other = genesis;
    other.alloc.begin()->second.balance += 1;
    EXPECT_TRUE(refusal(other).starts_with("import.other_chain: block 0 is"));
}

TEST(Import, KeepsTheStateAfterEachBlock) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    const SuiteChain given = read_chain(*folder);
    Begun begun(given, given.each().size());
    const ledger::LedgerView reader(begun.store.snapshot());
    const auto counter = fixed_from_hex<Address>("7dcd17433742f4c0ca53122ab541d0ba67fc27df");
    for (Height height; height <= reader.head(); ++height) {
        const auto proof = reader.proof(*counter, {Hash32{}}, height);
        ASSERT_TRUE(proof) << describe(proof.error());
        const auto proven =
            chain::verify_proof(reader.header(height)->state_root,
                                crypto::keccak256(counter->view()).view(), proof->account_proof);
        ASSERT_TRUE(proven) << describe(proven.error());
        EXPECT_EQ(*proven, chain::encode_account(proof->account));
    }
}

/// Before Cancun, any contract can destroy itself, even the beneficiary of the block.
TEST(Execution, AFeeGoesWithABeneficiaryThatDestroysItself) {
    const crypto::SecretKey key = ledger::testing::secret_key(1);
    const Address sender = ledger::testing::account_address(1);
    const Address heir = ledger::testing::plain_address(1),
                  gone = ledger::testing::plain_address(2);
    ethereum::Genesis genesis;
    genesis.forks.chain_id = 7;
    genesis.forks.by_number = {{.since = 0, .revision = chain::Revision::london}};
    genesis.forks.by_time = {{.since = 0, .revision = chain::Revision::shanghai}};
    genesis.header.gas_limit = 30'000'000;
    Bytes code = {0x73};  // PUSH20 heir, SELFDESTRUCT
    append(code, heir.view());
    code.push_back(0xff);
    genesis.alloc[sender] = {.balance = ledger::testing::ether};
    genesis.alloc[gone] = {.balance = 5, .nonce = 1, .code = code, .storage = {}};
    env::MemoryStore store;
    const auto import = Import::open(store, genesis);
    ASSERT_TRUE(import) << describe(import.error());

    chain::Transaction call;
    call.chain_id = 7;
    call.gas_limit = 100'000;
    call.max_fee_per_gas = call.max_priority_fee_per_gas = 10;
    call.to = gone;
    ASSERT_TRUE(chain::sign_transaction(call, key));
    ethereum::Block block{.header = {}, .hash = {}, .transactions = {}, .rest = {}};
    block.header.number = Height(1);
    block.header.timestamp = 12;
    block.header.gas_limit = genesis.header.gas_limit;
    block.header.beneficiary = gone;
    block.transactions = {chain::encode_transaction(call)};
    const auto transactions = recover_transactions(block, genesis.forks);
    ASSERT_TRUE(transactions) << describe(transactions.error());
    ledger::PastState before(store, Height{}, Height{});
    ledger::OverriddenState state(before);
    const auto executed = execute(block, block.header.beneficiary, *transactions, genesis.forks,
                                  ledger::reader_at_head(store), false, state);
    ASSERT_TRUE(executed) << describe(executed.error());
    ASSERT_TRUE(executed->receipts.at(0).success);
    const auto balance = [&](const Address& address) {
        return state.account(crypto::keccak256(address.view())).balance;
    };
    EXPECT_EQ(balance(heir), U256(5));
    EXPECT_EQ(balance(gone), U256{});
}

}  // namespace
}  // namespace holdfast::imported
