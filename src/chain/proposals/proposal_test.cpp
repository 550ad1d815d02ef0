// Proposals as bytes and as text, and how verdicts are counted.
#include "chain/proposals/proposal.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "chain/members/approval.h"

namespace holdfast::chain {
namespace {

TEST(ProposalValue, ANoteStaysInItsQuotes) {
    EXPECT_EQ(escaped_text("a\"\nChange: b\\"), R"(a\"\u{a}Change: b\\)");
    EXPECT_EQ(escaped_text("\x1b[2J\xc2\x9b\xe2\x80\xa8\xe2\x80\x8f"),
              R"(\u{1b}[2J\u{9b}\u{2028}\u{200f})");
    EXPECT_EQ(escaped_text("\xff\xe2\x80"), R"(\xff\xe2\x80)");
    EXPECT_EQ(escaped_text("\u00e9\u5de5\U0001f600"), "\u00e9\u5de5\U0001f600");
    EXPECT_TRUE(proposal_text({.note = "a\nb"}).ends_with(R"(: "a\u{a}b")"));
}

TEST(ProposalValue, EachByteChangesTheSignedText) {
    const Proposal proposal{.change = SetParameters{Height(5), {{"gasLimit", 7}}}, .note = "x"};
    const Bytes bytes = encoded(proposal);
    EXPECT_EQ(decoded<Proposal>(bytes).value(), proposal);
    for (size_t at = 0; at < bytes.size(); ++at) {
        Bytes changed = bytes;
        changed[at] ^= 1;
        const auto other = decoded<Proposal>(changed);
        EXPECT_TRUE(!other || response_text(*other, {}) != response_text(proposal, {})) << at;
        EXPECT_FALSE(decoded<Proposal>(ByteView(bytes).first(at)));
    }
}

TEST(ProposalValue, MalformedOnesAreRefused) {
    for (const Proposal& proposal :
         std::vector<Proposal>{{.note = std::string(note_bytes_max + 1, 'x')},
                               {.note = "\xff"},
                               {.deadline_s = UINT64_MAX},
                               {.change = SetParameters{}},
                               {.change = SetParameters{{}, {{"a = 1, b", 2}}}},
                               {.change = AddObserver{{.weight = 1}}}}) {
        EXPECT_FALSE(check_proposal(proposal));
        EXPECT_FALSE(decoded<Proposal>(encoded(proposal)));
    }
}

TEST(ProposalValue, TheTallyHasTheThresholdsOfOlderVotes) {
    Random random(1);
    for (int round = 0; round < 500; ++round) {
        MemberSet set;
        std::map<Address, Verdict> verdicts;
        std::vector<Address> approving;
        for (uint64_t id = 1; id <= 6; ++id) {
            const Address account{{static_cast<uint8_t>(random.between(1, 6))}};
            const uint64_t weight = random.between(id == 1 ? 1 : 0, 3);
            set.members.push_back(
                {.id = NodeId(id), .operator_account = account, .weight = weight});
            if (random.between(0, 1) == 1) verdicts[account] = Verdict::approve;
        }
        for (const Address& account : operators_of(set))
            if (verdicts.contains(account)) approving.push_back(account);
        for (const EngineKind engine : {EngineKind::raft, EngineKind::bft, EngineKind::hosted}) {
            EXPECT_EQ(tally_of(AdoptRules{}, verdicts, set, engine).passes(),
                      is_operator_quorum(approving, set, quorum_rule_of(engine)));
            EXPECT_EQ(tally_of(RemoveMember{}, verdicts, set, engine).passes(),
                      is_operator_quorum(approving, set, QuorumRule::majority));
        }
    }
}

}  // namespace
}  // namespace holdfast::chain
