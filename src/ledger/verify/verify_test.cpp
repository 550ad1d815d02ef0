// How `verify` reads: in order, with a constant number of reads. What it finds is tested in
// snapshot_test.cpp and roll_back_test.cpp.
#include "ledger/verify/verify.h"

#include "ledger/history/block_records.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

class CountingView final : public env::StateView {
  public:
    explicit CountingView(std::shared_ptr<const env::StateView> view) : view_(std::move(view)) {}
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        ++looks_;
        return view_->get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        ++looks_;
        view_->scan(column, from, visit);
    }
    [[nodiscard]] uint64_t looks() const { return looks_; }

  private:
    std::shared_ptr<const env::StateView> view_;
    mutable uint64_t looks_ = 0;
};

uint64_t looks_for(uint64_t accounts) {
    chain::Genesis genesis = make_genesis();
    for (uint64_t i = 0; i < accounts; ++i) genesis.alloc[plain_address(i)].balance = ether;
    const TestChain chain(genesis);
    const auto view = std::make_shared<CountingView>(chain.store->snapshot());
    const VerifyReport report = verify(LedgerView(view), genesis, {});
    EXPECT_TRUE(report.problems.empty());
    EXPECT_GE(report.accounts, accounts);
    return view->looks();
}

TEST(Verify, LooksAtTheStateAsOftenHoweverManyAccounts) {
    EXPECT_EQ(looks_for(2000), looks_for(20));
}

TransactionPtr transfer(uint64_t nonce) {
    return make_transaction({.from = 1, .nonce = nonce, .to = plain_address(1), .value = ether});
}

uint64_t looks_for_transfers(uint64_t count) {
    TestChain chain;
    std::vector<TransactionPtr> transfers;
    transfers.reserve(count);
    for (uint64_t i = 0; i < count; ++i) transfers.push_back(transfer(i));
    chain.execute(std::move(transfers));
    const auto view = std::make_shared<CountingView>(chain.store->snapshot());
    const VerifyReport report = verify(LedgerView(view), chain.genesis(), {});
    EXPECT_TRUE(report.problems.empty());
    EXPECT_EQ(report.transactions, count);
    return view->looks();
}

TEST(Verify, LooksAtHashesAsOftenHoweverManyTransactions) {
    EXPECT_EQ(looks_for_transfers(200), looks_for_transfers(2));
}

std::vector<std::string> problems_with(TestChain& chain, env::Batch hashes) {
    chain.store->write(std::move(hashes));
    return verify(chain.reader(), chain.genesis(), {}).problems;
}

TEST(Verify, DistinguishesHashesThatAreAllThereButStandForEachOther) {
    using Problems = std::vector<std::string>;
    TestChain chain;
    const auto first = transfer(0), second = transfer(1), third = transfer(2);
    chain.execute({first, second});
    chain.execute({third});
    const auto record = [&chain](const Hash32& hash, const Hash32& of) {
        return env::BatchItem{env::Column::hashes, to_bytes(hash.view()),
                              chain.store->get(env::Column::hashes, of.view())};
    };
    const env::Batch good{record(first->hash, first->hash), record(third->hash, third->hash)};
    EXPECT_EQ(
        problems_with(chain, {record(first->hash, third->hash), record(third->hash, first->hash)}),
        (Problems{"block 1: transaction 0 is not found by its hash",
                  "block 2: transaction 0 is not found by its hash"}));
    EXPECT_EQ(problems_with(chain, good), Problems{});

    // As if the block were its own last transaction.
    const Hash32 block = chain.reader().block_hash(Height(2)).value();
    const env::Batch block_good{record(block, block)};
    EXPECT_EQ(problems_with(chain, {{env::Column::hashes, to_bytes(block.view()),
                                     encode_place({.height = Height(2), .index = UINT32_MAX})}}),
              (Problems{"block 2: not found by its hash",
                        "4 transactions are found by their hash where 3 belong"}));
    EXPECT_EQ(problems_with(chain, block_good), Problems{});
}

void last_job_first(size_t count, const std::function<void(size_t)>& job) {
    while (count > 0) job(--count);
}

// Blocks are checked in ranges. Neither their borders nor their order may hide a problem.
TEST(Verify, FindsDamageInEveryBlockInAnyOrderOfJobs) {
    TestChain chain;
    for (uint64_t nonce = 0; nonce < 10; ++nonce) chain.execute({transfer(nonce)});
    chain.certify_all();
    const VerifyReport sound = verify(chain.reader(), chain.genesis(), last_job_first);
    EXPECT_EQ(sound.problems, std::vector<std::string>{});
    EXPECT_EQ(std::tuple(sound.blocks, sound.transactions, sound.certificates),
              std::tuple(11U, 10U, 10U));
    const auto expect_found = [&](env::BatchItem damage, const std::string& problem) {
        const env::BatchItem good{damage.column, damage.key,
                                  chain.store->get(damage.column, damage.key)};
        const auto problems = problems_with(chain, {std::move(damage)});
        EXPECT_TRUE(std::ranges::any_of(problems, [&](const std::string& one) {
            return one.starts_with(problem);
        })) << problem;
        EXPECT_EQ(verify(chain.reader(), chain.genesis(), last_job_first).problems, problems);
        chain.store->write({good});
    };
    for (Height height(1); height <= Height(10); ++height) {
        chain::Header orphan = chain.reader().header(height).value();
        orphan.parent_hash = {};
        expect_found({env::Column::blocks, keys::block_part(keys::BlockPart::header, height),
                      encode_header_record(chain::header_hash(orphan), orphan)},
                     fmt::format("block {}: does not name its parent", height));
        chain::Certificate forged = chain.reader().certificate(height).value();
        forged.signatures.front().second.bytes[0] ^= 1;
        expect_found(
            {env::Column::certificates, keys::of_height(height), encoded(forged)},
            fmt::format("block {}: {}", height, chain::errc::certificate_bad_signature.name));
    }
}

}  // namespace
}  // namespace holdfast::ledger
