// When the approvals of operators restart a private ledger.
#include "private/group/approvals.h"

#include <gtest/gtest.h>

#include "chain/members/recovery.h"
#include "ledger/testing/test_chain.h"
#include "private/group/loss.h"

namespace holdfast::group {
namespace {

namespace cast = ledger::testing;

/// Three members, and one block.
class ApprovalsTest : public ::testing::Test {
  protected:
    static chain::Genesis hosted_genesis() {
        chain::Genesis genesis = cast::make_genesis();
        genesis.engine = chain::EngineKind::hosted;
        return genesis;
    }
    ApprovalsTest() {
        cause.bytes[0] = 7;
        blocks.execute({});
    }
    chain::Recovery plan() const { return approvals.plan(cause).value(); }
    std::optional<chain::Recoveries> approve(uint64_t id, const chain::Recovery& restart) {
        const auto signature =
            crypto::sign(chain::digest_of_text(restart.text()), cast::secret_key(id));
        return approvals.take(NodeId(id), encode_restart_approval(restart, signature.value()));
    }
    void add_member(uint64_t id) {
        std::vector<ledger::TransactionPtr> votes;
        for (const chain::Member& member : blocks.ledger().members().members)
            votes.push_back(
                cast::make_transaction({.from = member.id.value,
                                        .nonce = blocks.account(member.operator_account).nonce,
                                        .to = ledger::validators_address(),
                                        .data = ledger::encode_add_member(cast::make_member(id)),
                                        .gas_limit = 1'000'000}));
        ASSERT_TRUE(blocks.execute(votes).members_changed);
    }

    cast::TestChain blocks{hosted_genesis()};
    Approvals approvals{[this] { return blocks.reader(); }};
    Hash32 cause;
};

TEST_F(ApprovalsTest, of_more_than_half_give_the_ledger_a_new_name_and_keep_its_mark) {
    const auto restart = plan();
    EXPECT_FALSE(approve(1, restart));
    EXPECT_FALSE(approve(1, restart)) << "the same operator";
    EXPECT_FALSE(approve(5, restart)) << "no operator";
    EXPECT_FALSE(approvals.take(NodeId(2), Bytes{1, 2, 3}));
    EXPECT_TRUE(approvals.are_open(Height(1)));
    EXPECT_EQ(plan().approvals.size(), 1);
    const auto all = approve(3, plan());
    ASSERT_TRUE(all);
    EXPECT_TRUE(chain::is_restart(all->back()));
    EXPECT_EQ(cause_of(all->back()), cause);

    const auto checkpoint = blocks.reader().checkpoint(Height(1));
    ASSERT_TRUE(blocks.ledger().adopt(*all));
    EXPECT_EQ(blocks.ledger().instance(), restart.name());
    EXPECT_EQ(blocks.reader().checkpoint(Height(1)), checkpoint);

    // The node starts again, and reads the posts after its checkpoint for the second time.
    approvals = Approvals([this] { return blocks.reader(); });
    EXPECT_FALSE(approve(1, restart) || approve(3, restart));
    EXPECT_FALSE(approvals.are_open(Height(1)));
}

TEST_F(ApprovalsTest, are_void_after_a_block) {
    const auto old = plan();
    EXPECT_FALSE(approve(1, old));
    blocks.execute({});
    EXPECT_FALSE(approvals.are_open(Height(2)));
    EXPECT_FALSE(approve(2, old));
    EXPECT_FALSE(approve(2, plan()));
    EXPECT_TRUE(approve(1, plan()));
}

TEST_F(ApprovalsTest, agree_although_one_member_lacks_the_certificate_of_a_change) {
    add_member(4);
    blocks.execute({});
    const auto without = plan();
    EXPECT_EQ(without.certified, Height(1));
    EXPECT_TRUE(approvals.has_unsigned_change());
    blocks.certify_all();
    EXPECT_FALSE(approvals.has_unsigned_change());
    EXPECT_EQ(plan().certified, Height(3));
    EXPECT_FALSE(approve(1, without));
    EXPECT_EQ(plan().name(), without.name());
    EXPECT_FALSE(approve(2, plan())) << "two of three founders are only half of the members";
    const auto all = approve(4, plan());
    ASSERT_TRUE(all);
    EXPECT_TRUE(blocks.ledger().adopt(*all));
}

TEST_F(ApprovalsTest, that_are_lost_no_longer_cover_an_unsigned_change) {
    add_member(4);
    blocks.execute({});
    for (const uint64_t id : {1U, 2U}) EXPECT_FALSE(approve(id, plan()));
    ASSERT_TRUE(blocks.ledger().adopt(approve(3, plan()).value()));
    EXPECT_TRUE(approvals.has_just_restarted());
    EXPECT_FALSE(approvals.has_unsigned_change());

    env::MemoryStore store;
    ASSERT_TRUE(ledger::Ledger::create(store, blocks.genesis()));
    ASSERT_FALSE(copy_kept_blocks(blocks.reader(), Height(3), blocks.genesis(), store).value());
    const Approvals copied([&store] { return ledger::reader_at_head(store); });
    EXPECT_FALSE(copied.has_just_restarted());
    EXPECT_TRUE(copied.has_unsigned_change());
}

}  // namespace
}  // namespace holdfast::group
