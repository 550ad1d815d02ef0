// Zones and announced absences.
#include "ledger/contracts/members/member_notes.h"

#include "ledger/testing/epoch_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

class MemberNotesTest : public ::testing::Test {
  protected:
    static chain::Genesis genesis() {
        chain::Genesis genesis = epoch_genesis(chain::Policy::pos);
        genesis.rules = chain::newest_rules;
        return genesis;
    }
    [[nodiscard]] uint64_t now() { return chain.chain.ledger().head_block().header.timestamp; }
    std::string why_not(uint64_t caller, const Bytes& data) {
        return chain.reason(caller, validators_address(), data);
    }
    bool send_note(uint64_t caller, const Bytes& data) {
        return chain.call(caller, validators_address(), data);
    }
    std::vector<MemberNote> notes() {
        const auto response = simulate(
            chain.chain.reader(), chain.chain.genesis(), chain.chain.ledger().head(),
            {.from = account_address(0), .to = validators_address(), .data = encode_notes_call()});
        return read_notes(response->output).value();
    }

    EpochChain chain{genesis()};
};

TEST_F(MemberNotesTest, AZoneIsAName) {
    EXPECT_EQ(why_not(1, encode_set_zone(NodeId(2), "north")),
              "the caller does not operate this member");
    EXPECT_EQ(why_not(2, encode_set_zone(NodeId(9), "north")), "no such member");
    EXPECT_EQ(why_not(2, encode_set_zone(NodeId(2), "two words")),
              "the zone's name has to be visible ASCII without blanks");
    ASSERT_TRUE(send_note(2, encode_set_zone(NodeId(2), "north-1")));
    EXPECT_EQ(notes().at(1).zone, "north-1");
    EXPECT_EQ(notes().at(0).zone, "");
    ASSERT_TRUE(send_note(2, encode_set_zone(NodeId(2), "")));
    EXPECT_EQ(notes().at(1).zone, "");
}

TEST_F(MemberNotesTest, AMemberThatAnnouncedItIsNotJailedForItsAbsence) {
    ASSERT_TRUE(send_note(2, encode_set_away(NodeId(2), now() + 1000)));
    EXPECT_TRUE(notes().at(1).is_away(now()));
    chain.end_epoch();
    chain.between_ms = 4'500;
    for (int epoch = 0; epoch < 10; ++epoch) chain.end_epoch({2, 3});
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 4}));
}

TEST_F(MemberNotesTest, NoNodeIsAwayPermanently) {
    EXPECT_EQ(why_not(2, encode_set_away(NodeId(2), now() + 2 * away_seconds_max)),
              "too long an absence");
    ASSERT_TRUE(send_note(2, encode_set_away(NodeId(2), now() + 100)));
    const uint64_t since = notes().at(1).away_since;
    ASSERT_TRUE(send_note(2, encode_set_away(NodeId(2), since + 3000))) << "it takes longer";
    ASSERT_TRUE(send_note(2, encode_set_away(NodeId(2), 0))) << "it is back";
    EXPECT_FALSE(notes().at(1).is_away(now() + 1));
}

TEST_F(MemberNotesTest, AfterAnAbsenceAMemberHasToBeThere) {
    ASSERT_TRUE(send_note(2, encode_set_away(NodeId(2), now() + 100)));
    while (notes().at(1).is_away(now())) chain.next();
    EXPECT_EQ(why_not(2, encode_set_away(NodeId(2), now() + 100)), "it was away not long ago");
    const uint64_t until = notes().at(1).away_until + 100;
    while (now() < until) chain.next();
    ASSERT_TRUE(send_note(2, encode_set_away(NodeId(2), now() + away_seconds_max)));
    EXPECT_EQ(notes().at(1).away_since, now()) << "the first absence does not count";
}

}  // namespace
}  // namespace holdfast::ledger
