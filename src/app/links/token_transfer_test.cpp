// When a transfer of tokens is over, and how its amounts and its issuer's texts are written.
#include "app/links/token_transfer.h"

#include <gtest/gtest.h>

#include "app/client/decimal.h"
#include "app/links/asset_text.h"

namespace holdfast::app {
namespace {

class TokenOutcomes : public ::testing::Test {
  protected:
    using State = chain::BundleStatus;

    static ledger::BundlePart early(State status) { return {{.status = status}, 99}; }
    static ledger::BundlePart late(State status) { return {{.status = status}, 100}; }
    static TokenOutcome of(State recorded, const ledger::BundlePart& here,
                           const ledger::BundlePart& there, std::optional<Hash32> arrival = {}) {
        const chain::Bundle bundle{.deadline = 100, .moves = {{.to_ledger = Hash32{{1}}}}};
        return token_outcome(bundle, recorded, here, there, arrival.value_or(bundle.name()));
    }
};

TEST_F(TokenOutcomes, NeedAFinalDecision) {
    for (const State recorded : {State::preparing, State::committed, State::aborted}) {
        EXPECT_EQ(of(recorded, early(State::unknown), early(State::unknown)), TokenOutcome::open);
        EXPECT_EQ(of(recorded, late(State::preparing), late(State::unknown)), TokenOutcome::open);
    }
}

TEST_F(TokenOutcomes, WaitWhileTheOtherLedgerHolds) {
    for (const State decided : {State::committed, State::aborted})
        EXPECT_EQ(of(decided, late(decided), late(State::held)), TokenOutcome::open);
}

TEST_F(TokenOutcomes, WaitWhileABlockThatIsNotFinalHolds) {
    const auto aborted = early(State::aborted), unknown = early(State::unknown);
    EXPECT_EQ(of(State::aborted, aborted, unknown), TokenOutcome::open);
    EXPECT_EQ(of(State::aborted, aborted, unknown, Hash32{}), TokenOutcome::aborted);
}

TEST_F(TokenOutcomes, OutliveTheBundle) {
    const auto cleared = late(State::unknown);
    EXPECT_EQ(of(State::committed, cleared, cleared), TokenOutcome::arrived);
    EXPECT_EQ(of(State::aborted, cleared, cleared, Hash32{}), TokenOutcome::aborted);
    EXPECT_EQ(of(State::committed, cleared, early(State::unknown)), TokenOutcome::open)
        << "that node is behind";
}

TEST_F(TokenOutcomes, AreMissingUnlessTheReceiverRemembersTheBundle) {
    const auto cleared = late(State::unknown);
    for (const Hash32& arrival : {Hash32{}, Hash32{{1}}})
        EXPECT_EQ(of(State::committed, cleared, cleared, arrival), TokenOutcome::missing);
    EXPECT_EQ(of(State::committed, late(State::committed), cleared, Hash32{}), TokenOutcome::open)
        << "it can still arrive again";
}

TEST_F(TokenOutcomes, FollowTheReceiverAfterARestart) {
    auto committed = late(State::committed);
    EXPECT_EQ(of(State::aborted, late(State::aborted), committed), TokenOutcome::arrived);
    EXPECT_EQ(of(State::committed, committed, late(State::unknown)), TokenOutcome::open);
    EXPECT_EQ(of(State::committed, committed, late(State::aborted)), TokenOutcome::open);
    committed.record.reporters = 1;
    EXPECT_EQ(of(State::committed, committed, late(State::aborted), Hash32{}),
              TokenOutcome::reversed);
}

TEST_F(TokenOutcomes, AreSupersededByAnAttemptThatTheReceiverHas) {
    const auto aborted = early(State::aborted), cleared = late(State::unknown);
    const Hash32 other{{1}};
    EXPECT_EQ(of(State::aborted, aborted, early(State::refused), other), TokenOutcome::superseded);
    EXPECT_EQ(of(State::committed, cleared, aborted, other), TokenOutcome::superseded);
    EXPECT_EQ(of(State::aborted, cleared, cleared), TokenOutcome::superseded) << "by itself";
}

TEST(TokenAmounts, AreNeverRounded) {
    EXPECT_EQ(parse_decimal("12", 6), U256(12'000'000));
    for (const char* bad : {"", ".", "0.001", "1,000", "1e3", "0x10", "-1", "1ether", "1.1."})
        EXPECT_FALSE(parse_decimal(bad, 2)) << bad;
    EXPECT_FALSE(parse_decimal("1", 78));
    for (const unsigned decimals : {0U, 2U, 18U, 60U})
        for (const U256& units : {U256(1), U256(1'200), U256() - U256(1)})
            EXPECT_EQ(parse_decimal(decimal_text(units, decimals), decimals), units);
}

TEST(AssetText, KeepsAnIssuersTextInItsQuotes) {
    const Hash32 bank{{1}};
    const token_link::Token token{.home = bank,
                                  .origin = Address{{1}},
                                  .decimals = 2,
                                  .name = "A\", x)\n\x1b[2J\xff",
                                  .symbol = "存款存款存款"};
    const KnownAsset asset{.name = token.asset(), .token = token};
    EXPECT_EQ(asset_text(asset, 1'250, {{bank, "bank"}}),
              R"(12.5 "存款存款存..." ("A\", x)\u{a}\u{1b}[2J\xff", bank:0x01)" +
                  std::string(38, '0') + ")");
    EXPECT_NO_THROW(boost::json::parse(boost::json::serialize(asset_json(asset))));
}

TEST(AssetText, ShowsThatAMoveOfZeroDeliversNoItem) {
    const KnownAsset bond{
        .token = token_link::Token{.origin = Address{{1}}, .is_unique = true, .number = 7}};
    EXPECT_TRUE(asset_text(bond, 1, {}).starts_with("item 7 of"));
    EXPECT_TRUE(asset_text(bond, 0, {}).starts_with("0 times item 7 of"));
}

}  // namespace
}  // namespace holdfast::app
