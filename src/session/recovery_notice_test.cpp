// Greetings between two nodes. Only one may know of the ledger's recovery.
#include <gtest/gtest.h>

#include "session/session.h"

namespace holdfast::session {
namespace {

constexpr Instant at_once{Duration{1'000'000}};

Identity member_of(uint64_t self, uint8_t ledger) {
    Identity identity;
    identity.genesis.bytes.fill(ledger);
    identity.self = NodeId(self);
    identity.incarnation = 10 + self;
    return identity;
}
Bytes greeting_of(Session& session) {
    return *session.connected(at_once).frames.front();
}

TEST(RecoveryNoticeTest, a_node_that_was_away_learns_how_the_ledger_recovered) {
    Identity newer = member_of(1, 10);
    newer.recoveries = make_buffer(Bytes(200'000, 9));
    Session one(newer, NodeId(2), {}), away(member_of(2, 9), NodeId(1), {});
    greeting_of(away);
    const Output after_greeting = away.received(at_once, greeting_of(one));
    ASSERT_TRUE(after_greeting.close);
    EXPECT_EQ(after_greeting.close->code, errc::other_recovery);
    ASSERT_TRUE(after_greeting.recovery_notice);
    EXPECT_EQ(*after_greeting.recovery_notice, *newer.recoveries);
}

TEST(RecoveryNoticeTest, a_recovered_node_distinguishes_a_missed_recovery_from_another_ledger) {
    Identity newer = member_of(1, 10);
    newer.recoveries = make_buffer(Bytes(100, 9));
    for (const auto& [ledger, expected] : {std::pair(uint8_t{9}, errc::other_recovery),
                                           std::pair(uint8_t{8}, errc::wrong_genesis)}) {
        Session one(newer, NodeId(2), {}), other(member_of(2, ledger), NodeId(1), {});
        const Bytes from_one = greeting_of(one), from_other = greeting_of(other);
        EXPECT_EQ(one.received(at_once, from_other).close.value().code, expected);
        EXPECT_EQ(other.received(at_once, from_one).close.value().code, expected);
    }
}

TEST(RecoveryNoticeTest, among_those_that_know_none_needs_to_be_notified) {
    Identity known = member_of(1, 10);
    known.recoveries = make_buffer(Bytes(200'000, 7));
    Session one(known, NodeId(2), {}), other(member_of(2, 10), NodeId(1), {});
    greeting_of(other);
    EXPECT_FALSE(other.received(at_once, greeting_of(one)).recovery_notice);
    ASSERT_TRUE(other.is_connected());
    Bytes late;
    write_frame(late, RecoveryNotice{*known.recoveries});
    const Output refused = other.received(at_once, late);
    ASSERT_TRUE(refused.close);
    EXPECT_EQ(refused.close->code, errc::frame_too_large) << "after the greeting";
}

}  // namespace
}  // namespace holdfast::session
