// Blocks from before the merge, made here: ommers, difficulty, The DAO, accounts without anything.
#include <gtest/gtest.h>

#include "chain/errors.h"
#include "chain/receipt.h"
#include "chain/rlp.h"
#include "crypto/hash.h"
#include "env/memory_store.h"
#include "ethereum/block.h"
#include "imported/execution.h"
#include "imported/import.h"
#include "ledger/ledger_view.h"
#include "ledger/simulate/commit_state.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/replay.h"
#include "ledger/simulate/simulate_blocks.h"
#include "ledger/state/live_state.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::imported {
namespace {

using chain::Revision;

Address address_at(uint8_t last) {
    Address address;
    address.bytes.back() = last;
    return address;
}

ethereum::Genesis genesis_since(Revision revision) {
    ethereum::Genesis genesis;
    genesis.forks.chain_id = 7;
    genesis.forks.by_number = {{.since = 0, .revision = revision, .blobs = {}}};
    genesis.header.gas_limit = 30'000'000;
    genesis.header.difficulty = 2'048'000;
    genesis.alloc[ledger::testing::account_address(1)] = {
        .balance = ledger::testing::ether, .code = {}, .storage = {}};
    return genesis;
}

/// A chain, and the blocks that could come next.
class Mine {
  public:
    explicit Mine(const ethereum::Genesis& genesis)
        : genesis_(genesis), import_(std::move(*Import::open(store_, genesis))) {}

    struct Mined {
        ethereum::Block block;
        std::vector<chain::Receipt> receipts;
    };
    using Change = std::function<void(ethereum::Block& block)>;
    /// The next block, after a change that its results take into account.
    Mined next(const Change& change = {}, const std::vector<chain::Transaction>& calls = {}) {
        const ledger::LedgerView reader = ledger::reader_at_head(store_);
        const chain::Header parent = reader.header(reader.head()).value();
        Mined mined{.block = {.header = {}, .hash = {}, .transactions = {}, .rest = {}},
                    .receipts = {}};
        ethereum::Block& block = mined.block;
        chain::Header& header = block.header;
        header.parent_hash = import_->head_hash();
        header.number = parent.number.next();
        header.timestamp = parent.timestamp + 10;
        header.gas_limit = parent.gas_limit;
        const Revision revision = genesis_.forks.at(header).revision;
        header.difficulty =
            ethereum::next_difficulty(parent, header.timestamp, revision, genesis_.work);
        block.rest.header_fields = ethereum::header_fields(revision);
        for (const chain::Transaction& call : calls)
            block.transactions.push_back(chain::encode_transaction(call));
        if (change) change(block);
        header.ommers_hash = ethereum::ommers_hash(block.rest.ommers);
        header.transactions_root = chain::ordered_root(block.transactions);

        ledger::PastState before(store_, reader.head(), reader.head());
        ledger::OverriddenState state(before,
                                      ledger::StoredAccounts{store_, reader.head(), reader.head()});
        const auto transactions = recover_transactions(block, genesis_.forks).value();
        Executed executed =
            execute(block, header.beneficiary, transactions, genesis_.forks, reader, true, state)
                .value();
        header.state_root = ledger::root_with(store_, reader.head(), reader.head(), state);
        header.receipts_root = ethereum::receipts_root(executed.receipts, executed.roots);
        if (!executed.receipts.empty())
            header.gas_used = executed.receipts.back().cumulative_gas_used;
        mined.receipts = std::move(executed.receipts);
        return mined;
    }
    std::string add(const ethereum::Block& block) { return add(ethereum::encode_block(block)); }
    std::string add(const Bytes& block) {
        const Status added = import_->add(block);
        return added ? "" : describe(added.error());
    }
    /// The header of a block that comes too late: one like the newest.
    Bytes late_block(const std::function<void(chain::Header& header)>& change = {}) {
        const ledger::LedgerView reader = ledger::reader_at_head(store_);
        chain::Header header = reader.header(reader.head()).value();
        header.extra_data = to_bytes("late");
        if (change) change(header);
        return ethereum::encode_header(header, 15);
    }
    ledger::LedgerView reader() { return ledger::reader_at_head(store_); }
    bool exists(const Address& address) {
        return store_.get(env::Column::accounts, crypto::keccak256(address.view()).view())
            .has_value();
    }

  private:
    ethereum::Genesis genesis_;
    env::MemoryStore store_;
    std::unique_ptr<Import> import_;
};

Mine::Change with_ommer(const Bytes& ommer) {
    return [ommer](ethereum::Block& block) { block.rest.ommers = {ommer}; };
}

TEST(MinedBlocks, HaveTheDifficultyThatFollowsFromTheBlockBefore) {
    Mine mine(genesis_since(Revision::homestead));
    const ethereum::Block easy =
        mine.next([](ethereum::Block& block) { block.header.difficulty -= 1; }).block;
    EXPECT_EQ(mine.add(easy), "import.wrong_header: block 1: a difficulty of 2047999, not 2048000");
    EXPECT_EQ(mine.add(mine.next().block), "");
}

TEST(MinedBlocks, HaveOmmersThatFollowOnTheChainAndAreNotInItYet) {
    Mine mine(genesis_since(Revision::homestead));
    const ethereum::Block first = mine.next().block;
    ASSERT_EQ(mine.add(first), "");
    const Bytes late = mine.late_block();
    const Bytes orphan =
        mine.late_block([](chain::Header& header) { header.parent_hash.bytes[0] ^= 1; });
    const auto refusal = [&](const Bytes& ommer) {
        const std::string problem = mine.add(mine.next(with_ommer(ommer)).block);
        const std::string start = "import.wrong_header: block 2: its ommer " +
                                  to_hex0x(crypto::keccak256(ommer).view()) + " ";
        return problem.starts_with(start) ? problem.substr(start.size()) : problem;
    };
    EXPECT_EQ(refusal(ethereum::encode_header(first.header, 15)), "is a block of the chain");
    EXPECT_EQ(refusal(orphan), "follows on none of the last blocks before its nephew's parent");
    const auto changed = [&](const std::function<void(chain::Header & header)>& change) {
        return refusal(mine.late_block(change));
    };
    EXPECT_EQ(changed([](chain::Header& header) { header.difficulty += 1; }),
              "a difficulty of 2048001, not 2048000");
    EXPECT_EQ(changed([](chain::Header& header) { header.timestamp = 0; }),
              "is not later than the one before it");
    EXPECT_EQ(changed([](chain::Header& header) { header.gas_limit *= 2; }),
              "a gas limit of 60000000 after one of 30000000");
    EXPECT_EQ(changed([](chain::Header& header) { header.extra_data = Bytes(33); }),
              "has too much extra data");

    const Bytes brother = [&] {
        chain::Header header = mine.next().block.header;
        header.extra_data = to_bytes("late");
        return ethereum::encode_header(header, 15);
    }();
    EXPECT_EQ(refusal(brother), "follows on none of the last blocks before its nephew's parent");
    ASSERT_EQ(mine.add(mine.next(with_ommer(late)).block), "");
    EXPECT_TRUE(mine.add(mine.next(with_ommer(late)).block).ends_with("is in the chain already"));
}

TEST(MinedBlocks, MoveTheMoneyOfTheDaoInOneBlock) {
    ethereum::Genesis genesis = genesis_since(Revision::homestead);
    genesis.forks.dao_fork = 1;
    const std::vector<Address> accounts = ledger::dao_accounts();
    ASSERT_EQ(accounts.size(), 116U);
    genesis.alloc[accounts.front()] = {.balance = 3, .code = {0}, .storage = {}};
    genesis.alloc[accounts.back()] = {.balance = 4, .code = {}, .storage = {}};
    Mine mine(genesis);
    EXPECT_EQ(mine.add(mine.next().block),
              "import.wrong_header: block 1: lacks the mark of the fork for The DAO");
    const Mine::Change add_marker = [](ethereum::Block& block) {
        block.header.extra_data = to_bytes("dao-hard-fork");
    };
    ASSERT_EQ(mine.add(mine.next(add_marker).block), "");
    const auto balance = [&](const Address& address) {
        return mine.reader().account(address, Height(1)).value().balance;
    };
    EXPECT_EQ(balance(ledger::dao_refunds), U256(7));
    EXPECT_EQ(balance(accounts.front()), U256{});
    // Accounts could exist without anything then.
    EXPECT_TRUE(mine.exists(accounts.back()));
    for (uint64_t number = 2; number <= 10; ++number)
        ASSERT_EQ(mine.add(mine.next(add_marker).block), "");
    EXPECT_EQ(mine.add(mine.next().block), "");
}

/// A contract that calls an address with this gas, and does nothing else.
chain::GenesisAccount caller_of(const Address& address, uint8_t gas) {
    Bytes code = {0x60, 0, 0x60, 0, 0x60, 0, 0x60, 0, 0x60, 0, 0x73};
    append(code, address.view());
    append(code, Bytes{0x60, gas, 0xf1});
    return {.balance = {}, .nonce = 1, .code = code, .storage = {}};
}

chain::Transaction call_to(const Address& to, uint64_t nonce) {
    chain::Transaction call;
    call.type = chain::TxType::legacy;
    call.nonce = nonce;
    call.gas_limit = 100'000;
    call.to = to;
    EXPECT_TRUE(chain::sign_transaction(call, ledger::testing::secret_key(1)));
    return call;
}

// Before Spurious Dragon, a call created the account. [EIP-161]
TEST(MinedBlocks, PayForANewAccountOnceAlsoIfItHasNothing) {
    ethereum::Genesis genesis = genesis_since(Revision::homestead);
    const Address caller = address_at(0xcc), callee = address_at(0xaa);
    genesis.alloc[caller] = caller_of(callee, 0);
    Mine mine(genesis);
    const auto two = mine.next({}, {call_to(caller, 0), call_to(caller, 1)});
    ASSERT_TRUE(two.receipts.at(0).success);
    const uint64_t first = two.receipts.at(0).cumulative_gas_used;
    const uint64_t second = two.receipts.at(1).cumulative_gas_used - first;
    EXPECT_EQ(first - second, 25'000U);
    ASSERT_EQ(mine.add(two.block), "");
    EXPECT_TRUE(mine.exists(callee));
    const auto later = mine.next({}, {call_to(caller, 2)});
    EXPECT_EQ(later.receipts.at(0).cumulative_gas_used, second);
    // Traces and calls see the same.
    const auto replay = ledger::Replay::begin(mine.reader(), chain::Genesis{}, Height(1)).value();
    EXPECT_EQ(replay->next().gas_used, first);
    EXPECT_EQ(replay->next().gas_used, second);
    ledger::Call call;
    call.to = caller;
    const auto called = ledger::simulate(mine.reader(), chain::Genesis{}, Height(1), call);
    ASSERT_TRUE(called) << describe(called.error());
    EXPECT_EQ(called->gas_used, second);
}

TEST(MinedBlocks, DeleteAnEmptyRipemdEvenIfTheCallToItFails) {
    ethereum::Genesis genesis = genesis_since(Revision::spurious_dragon);
    const Address sha256 = address_at(2), ripemd = address_at(3);
    const Address to_sha256 = address_at(0xc2), to_ripemd = address_at(0xc3);
    genesis.alloc[sha256] = genesis.alloc[ripemd] = {};
    genesis.alloc[to_sha256] = caller_of(sha256, 1);
    genesis.alloc[to_ripemd] = caller_of(ripemd, 1);
    Mine mine(genesis);
    ASSERT_TRUE(mine.exists(sha256) && mine.exists(ripemd));
    ASSERT_EQ(mine.add(mine.next({}, {call_to(to_sha256, 0), call_to(to_ripemd, 1)}).block), "");
    EXPECT_TRUE(mine.exists(sha256));
    EXPECT_FALSE(mine.exists(ripemd));
}

/// Simulates one block on the newest of the chain.
Result<std::vector<ledger::SimulatedBlock>> simulate(const ledger::LedgerView& reader,
                                                     ledger::BlockToSimulate block,
                                                     const ledger::SimulationRules& rules) {
    chain::Genesis genesis;
    genesis.chain_id = 7;
    genesis.rules = chain::final_rules;
    genesis.fees.base_fee_min = {};
    return ledger::simulate_blocks(reader, genesis, reader.head(), {std::move(block)}, rules);
}

TEST(MinedBlocks, AreWhatASimulationShows) {
    for (const Revision revision : {Revision::homestead, Revision::byzantium, Revision::london}) {
        Mine mine(genesis_since(revision));
        const ledger::LedgerView reader = mine.reader();
        const chain::Header header = mine.next().block.header;
        const ledger::BlockToSimulate same{
            .block = {.timestamp = header.timestamp}, .accounts = {}, .transactions = {}};
        const auto simulated = simulate(reader, same, {.validates = true, .gas_max = 1'000'000});
        ASSERT_TRUE(simulated) << describe(simulated.error());
        EXPECT_EQ(simulated->at(0).block.header.state_root, header.state_root);
        EXPECT_EQ(simulated->at(0).header_fields, ethereum::header_fields(revision));
        EXPECT_EQ(simulated->at(0).block.hash,
                  ethereum::header_hash(header, ethereum::header_fields(revision)));
    }
}

TEST(MinedBlocks, HaveTheStateAfterEachSimulatedCallInItsReceiptBeforeByzantium) {
    ethereum::Genesis genesis = genesis_since(Revision::homestead);
    const Address caller = address_at(0xcc);
    genesis.alloc[caller] = caller_of(address_at(0xaa), 0);
    Mine mine(genesis);
    const ledger::LedgerView reader = mine.reader();
    const chain::Header header = mine.next({}, {call_to(caller, 0)}).block.header;
    ledger::BlockToSimulate same{
        .block = {.timestamp = header.timestamp}, .accounts = {}, .transactions = {}};
    same.transactions = {{.from = ledger::testing::account_address(1),
                          .transaction = call_to(caller, 0),
                          .names_nonce = true,
                          .names_gas = true}};
    const auto simulated = simulate(reader, same, {.gas_max = 1'000'000});
    ASSERT_TRUE(simulated) << describe(simulated.error());
    EXPECT_EQ(simulated->at(0).block.header.state_root, header.state_root);
    EXPECT_EQ(simulated->at(0).block.header.receipts_root, header.receipts_root);
}

// [EIP-2681]
TEST(MinedBlocks, HaveNoTransactionWithTheLastNonceAlsoNotInASimulation) {
    Mine mine(genesis_since(Revision::homestead));
    const Address sender = address_at(0xaa);
    ledger::BlockToSimulate block;
    block.accounts = {{.address = sender, .nonce = UINT64_MAX}};
    block.transactions.push_back({.from = sender, .transaction = {}});
    block.transactions.back().transaction.to = sender;
    EXPECT_TRUE(simulate(mine.reader(), block, {.gas_max = 1'000'000}));
    const auto valid = simulate(mine.reader(), block, {.validates = true, .gas_max = 1'000'000});
    ASSERT_FALSE(valid);
    EXPECT_EQ(valid.error().code, chain::errc::tx_nonce_max);
}

// Such accounts are from before Spurious Dragon: their constructors stored something, but no code.
TEST(MinedBlocks, DeleteAnAccountWithoutAnythingTogetherWithItsStorage) {
    ethereum::Genesis genesis = genesis_since(Revision::spurious_dragon);
    const Address caller = address_at(0xcc), callee = address_at(0xaa);
    genesis.alloc[caller] = caller_of(callee, 0);
    genesis.alloc[callee] = {.balance = {}, .code = {}, .storage = {{Hash32{}, Hash32{{1}}}}};
    Mine mine(genesis);
    ASSERT_FALSE(mine.reader().slot(callee, Hash32{}, Height{}).value().is_zero());
    ASSERT_EQ(mine.add(mine.next({}, {call_to(caller, 0)}).block), "");
    EXPECT_FALSE(mine.exists(callee));
    EXPECT_TRUE(mine.reader().slot(callee, Hash32{}, Height(1)).value().is_zero());
}

// As on Hoodi, and on many networks for development.
TEST(MinedBlocks, MayBeginWithADifficultyAfterTheMerge) {
    ethereum::Genesis genesis = genesis_since(Revision::london);
    genesis.header.difficulty = 1;
    genesis.forks.by_time = {
        {.since = 0, .revision = Revision::cancun, .blobs = {3, 6, 3'338'477}}};
    env::MemoryStore store;
    const auto import = std::move(*Import::open(store, genesis));
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    const chain::Header header = reader.header(Height{}).value();
    constexpr size_t fields_of_cancun = 20;
    EXPECT_EQ(import->head_hash(), ethereum::header_hash(header, fields_of_cancun));
    EXPECT_EQ(header.withdrawals_root, chain::empty_trie_root());
}

// Amsterdam adds fields to the header.
TEST(MinedBlocks, OfAForkAfterOsakaAreNotSupported) {
    Mine mine(genesis_since(Revision::homestead));
    const Bytes header = ethereum::encode_header(mine.next().block.header, 21);
    chain::rlp::Decoder in(header);
    chain::rlp::Decoder fields = in.list();
    chain::rlp::Encoder longer;
    longer.begin_list();
    longer.begin_list();
    while (!fields.at_end()) longer.raw(fields.item());
    longer.number(uint64_t{1});
    longer.end_list();
    for (int i = 0; i < 3; ++i) {
        longer.begin_list();
        longer.end_list();
    }
    longer.end_list();
    EXPECT_EQ(mine.add(longer.take()),
              "import.unsupported: block 1: its header has more fields than any fork up to Osaka");
}

// [EIP-7934]
TEST(MinedBlocks, AreNotLargerThan8MiBSinceOsaka) {
    ethereum::Genesis genesis = genesis_since(Revision::london);
    genesis.header.difficulty = {};
    genesis.forks.by_time = {{.since = 0, .revision = Revision::osaka, .blobs = {6, 9, 5'007'716}}};
    env::MemoryStore store;
    const auto import = std::move(*Import::open(store, genesis));
    ethereum::Block block{
        .header = {}, .hash = {}, .transactions = {}, .rest = {.header_fields = 21}};
    block.header.parent_hash = import->head_hash();
    block.header.number = Height(1);
    block.header.timestamp = 12;
    block.header.gas_limit = genesis.header.gas_limit;
    block.header.base_fee_per_gas = ethereum::next_base_fee(
        ledger::reader_at_head(store).header(Height{}).value(), genesis.forks.at(genesis.header));
    block.header.ommers_hash = ethereum::ommers_hash({});
    block.rest.withdrawals.emplace();
    block.header.withdrawals_root = ethereum::withdrawals_root({});
    const auto refusal = [&](size_t size) {
        Bytes transaction(size);
        transaction[0] = 2;
        block.transactions = {transaction};
        block.header.transactions_root = chain::ordered_root(block.transactions);
        return describe(import->add(ethereum::encode_block(block)).error());
    };
    EXPECT_EQ(refusal(8'388'608), "import.wrong_header: block 1: has more than 8388608 bytes");
    EXPECT_TRUE(refusal(8'380'000).starts_with("import.wrong_header: block 1: transaction 0:"));
}

}  // namespace
}  // namespace holdfast::imported
