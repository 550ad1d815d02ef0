// The ranges of the archive that a running node sends for a backup.
#include "app/node/backup_source.h"

#include "archive/range.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::app {
namespace {

namespace led = ledger::testing;
using namespace std::chrono_literals;

struct SameThread final : env::Lanes {
    void run(env::Lane /*lane*/, std::function<void()> work, std::function<void()> done) override {
        work();
        done();
    }
};
struct SetClock final : env::Clock {
    [[nodiscard]] Instant now() const override { return at; }
    [[nodiscard]] WallMillis wall_millis() const override { return 0; }
    Instant at;
};

class BackupSourceTest : public testing::Test {
  protected:
    void SetUp() override {
        constexpr size_t large = 100'000;
        for (uint64_t nonce = 0; nonce < 13; ++nonce)
            chain.execute({led::make_transaction({.nonce = nonce,
                                                  .to = led::plain_address(1),
                                                  .data = Bytes(large),
                                                  .gas_limit = 10'000'000})});
        whole = archive::read_range(chain.reader(), Height(2), Height(13)).value();
    }
    Result<api::RangePart> send_request(Height height, uint64_t at) {
        Result<api::RangePart> response = fail(node::errc::stopped);
        source.old_blocks(height, at, [&](Result<api::RangePart> part) { response = part; });
        return response;
    }
    led::TestChain chain;
    SameThread lanes;
    SetClock clock;
    Bytes whole;
    int fetched = 0;
    BackupSource source{*chain.store, lanes, clock,
                        [this](Height height, const std::function<void(Result<Buffer>)>& done) {
                            ++fetched;
                            if (height < Height(2)) return done(fail(node::errc::not_archived));
                            done(make_buffer(whole));
                        }};
};

TEST_F(BackupSourceTest, GathersARangeOnceAndHandsItOutInParts) {
    ASSERT_GT(whole.size(), 1U << 20);
    Bytes got;
    while (got.size() < whole.size()) {
        const auto part = send_request(Height(3), got.size());
        ASSERT_TRUE(part);
        ASSERT_FALSE(part->part.empty());
        EXPECT_EQ(part->from, Height(2));
        EXPECT_EQ(part->upto, Height(13));
        EXPECT_EQ(part->bytes, whole.size());
        append(got, part->part);
    }
    EXPECT_EQ(got, whole);
    EXPECT_EQ(fetched, 1);
    EXPECT_TRUE(send_request(Height(3), UINT64_MAX)->part.empty());
    EXPECT_EQ(fetched, 2) << "what was handed out whole is not kept";
    EXPECT_EQ(send_request(Height(1), 0).error().code, node::errc::not_archived);
}

TEST_F(BackupSourceTest, FreesThePlaceOfACopyThatIsGivenUp) {
    const auto piece = [this](uint64_t copy) {
        Result<api::StorePiece> response;
        source.piece(copy, {}, [&](Result<api::StorePiece> got) { response = std::move(got); });
        return response;
    };
    const uint64_t first = piece(0).value().copy;
    ASSERT_FALSE(piece(0).value().next.empty());
    EXPECT_EQ(piece(0).error().code, api::errc::copies_busy);
    EXPECT_TRUE(piece(first).value().records.empty());
    EXPECT_TRUE(piece(0));
}

TEST_F(BackupSourceTest, ForgetsWhatNoClientContinues) {
    ASSERT_TRUE(send_request(Height(3), 0));
    source.on_block();
    ASSERT_TRUE(send_request(Height(3), 1));
    EXPECT_EQ(fetched, 1);
    clock.at += 10min;
    source.on_block();
    ASSERT_TRUE(send_request(Height(3), 1));
    EXPECT_EQ(fetched, 2);
}

}  // namespace
}  // namespace holdfast::app
