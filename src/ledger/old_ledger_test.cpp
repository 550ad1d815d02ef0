// A ledger that outlives its windows, rings and caches. Its twin goes through snapshots,
// roll-backs, pruning and power cuts, each many times, and must have the same blocks and the same
// past.
#include "ledger/contracts/block_hashes.h"
#include "ledger/testing/rights_chain.h"
#include "ledger/testing/test_code.h"
#include "ledger/testing/test_store.h"

namespace holdfast::ledger::old_ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

const Address cells = plain_address(0xce115000);
constexpr uint64_t busy_cells = 12;

Hash32 key_of(uint64_t number) {
    return {U256(number).to_big_endian()};
}

/// `size`: accounts, and also slots of a contract that stores a word at a key.
chain::Genesis large_genesis(uint64_t size) {
    chain::Genesis genesis = free_genesis();
    genesis.alloc[cells].code =
        assemble({32, Opcode::calldataload, 0, Opcode::calldataload, Opcode::sstore});
    for (uint64_t i = 0; i < size; ++i) {
        genesis.alloc[plain_address(i)].balance = U256(1 + i);
        genesis.alloc[cells].storage[key_of(i)] = key_of(1 + i);
    }
    return genesis;
}

/// The ledger that nothing happens to, and plain lists of what each of its blocks left.
struct Original {
    explicit Original(uint64_t count) : chain(large_genesis(count)), size(count) {
        Values first;
        for (uint64_t i = 0; i < busy_cells; ++i) first.cells[i] = first.balances[i] = 1 + i;
        after.push_back(first);
        payloads.emplace_back();
    }

    /// Some of the next block, which changes `values`. Slots are often cleared, and set again.
    std::vector<TransactionPtr> draw(Random& random, auto& values) const {
        std::vector<TransactionPtr> all;
        for (uint64_t count = random.below(3); count > 0; --count) {
            const uint64_t place = random.below(random.chance(3, 4) ? busy_cells : size + 50);
            const uint64_t value = random.below(3);
            TxFields fields{.nonce = values.nonce++, .gas_limit = 100'000, .tip = {}, .cap = {}};
            if (random.chance(1, 2)) {
                fields.to = cells;
                fields.data = to_bytes(key_of(place).view());
                append(fields.data, key_of(value).view());
                if (place < busy_cells) values.cells[place] = value;
            } else {
                fields.to = plain_address(place);
                fields.value = U256(value);
                if (place < busy_cells) values.balances[place] += value;
            }
            all.push_back(make_transaction(fields));
        }
        return all;
    }

    void grow_to(Random& random, uint64_t height) {
        while (after.size() <= height) {
            Values values = after.back();
            payloads.push_back(chain.payload(draw(random, values)));
            chain.ledger().execute(payloads.back());
            after.push_back(values);
        }
    }

    void expect_past(const LedgerView& reader, Height height) const {
        SCOPED_TRACE(fmt::format("state {} at head {}", height, reader.head()));
        for (uint64_t i = 0; i < busy_cells; ++i) {
            const auto account = reader.account(plain_address(i), height);
            ASSERT_TRUE(account) << describe(account.error());
            ASSERT_EQ(account->balance.low64(), after[height.value].balances[i]);
            ASSERT_EQ(reader.slot(cells, key_of(i), height).value().low64(),
                      after[height.value].cells[i]);
        }
    }

    struct Values {
        std::array<uint64_t, busy_cells> cells{}, balances{};
        uint64_t nonce = 0;
    };
    TestChain chain;
    uint64_t size;
    std::vector<Values> after;  ///< by height
    std::vector<OrderedPayload> payloads;
};

class Twin {
  public:
    Twin(Original& original, uint64_t seed) : original_(original), random_(seed) {
        EXPECT_TRUE(Ledger::create(store_, genesis()));
        open(store_);
    }

    void live(int steps) {
        for (; steps > 0 && !::testing::Test::HasFailure(); --steps) {
            const uint64_t kind = random_.below(12);
            SCOPED_TRACE(fmt::format("kind {} at block {}", kind, ledger_->head()));
            if (kind < 4) follow(random_.chance(1, 3) ? history_blocks + 5 : random_.below(20));
            if (kind == 4) certify();
            if (kind == 5) stray();
            if (kind == 6) interrupted([this] { jump(random_.between(2000, 20'000)); });
            if (kind == 7) interrupted([this] { prune(); });
            if (kind >= 8 && kind < 11) interrupted([&] { ledger_->keep_past(kind != 8); });
            if (kind == 11) cut_power();
            check();
        }
        follow(1);
        certify();
        EXPECT_EQ(verify(reader(), genesis(), {}).problems, std::vector<std::string>{});
    }

    /// Returns whether the work was done before its writes were used up.
    bool with_writes(uint64_t writes, const std::function<void()>& work) {
        // The process runs to its end, on a copy. The store gets only the first writes.
        const auto copy = env::copy_of(store_);
        Both both(*copy, store_, writes);
        open(both);
        work();
        open(store_);
        return !both.disk.crashed();
    }

    void jump(size_t piece_bytes) {
        original_.grow_to(random_, ledger_->head().value + random_.between(1, 30));
        original_.chain.certify_head();
        if (random_.chance(1, 2)) {  // from a peer that went away
            Bytes cursor;
            ledger_->begin_import();
            for (int i = 0; i < 3; ++i)
                EXPECT_TRUE(
                    ledger_->import_chunk(export_chunk(original_.chain.reader(), cursor, 900)));
        }
        const Status taken = take_snapshot(*ledger_, original_.chain, piece_bytes);
        EXPECT_TRUE(taken) << describe(taken.error());
    }

    void follow(uint64_t blocks) {
        const uint64_t upto = ledger_->head().value + blocks;
        original_.grow_to(random_, upto);
        while (ledger_->head().value < upto)
            ledger_->execute(original_.payloads[ledger_->head().value + 1]);
    }

    void check() {
        const LedgerView now = reader();
        const Height head = now.head(), oldest = now.oldest_state();
        ASSERT_EQ(now.block_hash(head), original_.chain.reader().block_hash(head));
        for (const Height height :
             {head, oldest, Height(random_.between(oldest.value, head.value))})
            original_.expect_past(now, height);
        EXPECT_LE(oldest, now.certified()) << "peers that are far behind get that state";
        EXPECT_TRUE(oldest == Height{} || !now.account(cells, oldest.previous()));
        for (Height height = std::max(now.lowest_block(), Height(1)); height <= head;
             height = height + 7)
            for (const TransactionPtr& one : original_.payloads[height.value].transactions)
                EXPECT_EQ(now.place_of(one->hash).value_or(TxLocation{}).height, height);
    }
    [[nodiscard]] LedgerView reader() const { return LedgerView(store_.snapshot()); }

  private:
    /// Reads from `memory`, and writes to both.
    struct Both final : env::StateStore {
        Both(env::MemoryStore& own, env::MemoryStore& store, uint64_t writes)
            : memory(own), disk(store, writes) {}
        [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
            return memory.get(column, key);
        }
        void scan(env::Column column, ByteView from,
                  const std::function<bool(ByteView, ByteView)>& visit) const override {
            memory.scan(column, from, visit);
        }
        void write(env::Batch batch) override {
            disk.write(batch);
            memory.write(std::move(batch));
        }
        void flush() override {
            if (!disk.crashed()) disk.flush();
        }
        void erase_range(env::Column column, ByteView from, ByteView to) override {
            disk.erase_range(column, from, to);
            memory.erase_range(column, from, to);
        }
        [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
            return memory.snapshot();
        }
        env::MemoryStore& memory;
        CrashingStore disk;
    };

    [[nodiscard]] const chain::Genesis& genesis() const { return original_.chain.genesis(); }
    void open(env::StateStore& store) {
        ledger_.reset();
        const size_t cache_bytes = random_.chance(1, 2) ? 4000 : 100'000;
        ledger_ = Ledger::open(store, genesis(), chain::newest_rules, cache_bytes).value();
    }
    void interrupted(const std::function<void()>& work) {
        if (random_.chance(1, 2)) return work();  // with the caches as they are
        with_writes(random_.below(random_.chance(1, 2) ? 5 : 30), work);
    }
    void certify() {
        put_certificate(store_, chain::certificate_of(original_.chain.attested(ledger_->head())));
        vouch(store_, ledger_->head());
    }
    void prune() {
        ledger_->prune(
            Height(random_.between(reader().lowest_block().value / 2, reader().certified().value)));
    }
    void cut_power() {
        ledger_.reset();
        store_.lose_power(random_);
        open(store_);
    }
    /// Executes other blocks at the next heights, and rolls them back.
    void stray() {
        const Height fork = ledger_->head();
        Original::Values values = original_.after[fork.value];
        for (uint64_t count = random_.between(1, 5); count > 0; --count)
            ledger_->execute({.height = ledger_->head().next(),
                              .transactions = original_.draw(random_, values)});
        const auto taken = ledger_->roll_back(fork);
        ASSERT_TRUE(taken) << describe(taken.error());
        store_.flush();  // a power cut could bring them back, and only an engine would notice
    }

    Original& original_;
    Random random_;
    env::MemoryStore store_;
    std::unique_ptr<Ledger> ledger_;
};

TEST(OldLedger, HasTheBlocksAndThePastOfOneThatNothingHappenedTo) {
    for (uint64_t seed = 1; seed <= 3 && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        Original original(200);
        Twin twin(original, seed);
        twin.follow(1);
        twin.live(40);
    }
}

// More than one batch of genesis, of a snapshot's installation, and of a trie that is built.
TEST(OldLedger, InstallsALargeStateWholeOrNotAtAll) {
    Original original(4300);
    Twin twin(original, 1);
    for (uint64_t writes = 2, whole = 0; whole < 2 && !HasFailure(); writes += 4) {
        SCOPED_TRACE(writes);
        whole += twin.with_writes(writes, [&] { twin.jump(300'000); }) ? 1U : 0U;
        twin.follow(2);
        twin.check();
    }
    twin.live(0);
}

TEST(OldLedger, ContractsSeeTheRightBlockHashesAfterTheirRingIsFull) {
    const Address querier = plain_address(0xa5c);
    chain::Genesis genesis = free_genesis();
    genesis.alloc[querier].code = assemble({0, Opcode::calldataload, Opcode::blockhash, 0,
                                            Opcode::mstore, 32, 0, Opcode::return_output});
    TestChain chain(genesis);
    for (const uint64_t head : {300U, 8190U, 8191U, 8192U, 8193U, 8191U + 255, 8191U + 300}) {
        while (chain.ledger().head().value < head) chain.execute({});
        const LedgerView reader = chain.reader();
        const auto call_view = [&](const Address& to, uint64_t number) {
            const auto response = simulate(reader, genesis, reader.head(),
                                           {.to = to, .data = to_bytes(key_of(number).view())});
            return Hash32::from(response.value().output).value_or(Hash32{});
        };
        for (const uint64_t back : {1U, 2U, 100U, 255U, 258U, 299U, 8190U, 8193U}) {
            if (back > head) continue;
            const Hash32 hash = reader.block_hash(Height(head - back)).value();
            EXPECT_EQ(call_view(querier, head - back), back < 256 ? hash : Hash32{})
                << head << " " << back;
            EXPECT_EQ(call_view(block_hashes_address(), head - back),
                      back < block_hashes_kept ? hash : Hash32{})
                << head << " " << back;
        }
    }
}

}  // namespace
}  // namespace holdfast::ledger::old_ledger
