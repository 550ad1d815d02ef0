// Which nodes a vote for newer rules may leave out.
#include "app/proposals/rules_checks.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

/// Four members. Those up to `upgraded` know rules 2, and the others have reported nothing.
Status check(uint64_t upgraded, const std::vector<uint64_t>& without,
             chain::QuorumRule quorum = chain::QuorumRule::majority) {
    std::vector<RulesResponse::Node> nodes;
    chain::MemberSet members;
    for (uint64_t id = 1; id <= 4; ++id) {
        members.members.push_back({.id = NodeId(id), .operator_account = {}, .weight = 1});
        nodes.push_back({NodeId(id), id <= upgraded ? std::optional<uint64_t>(2) : std::nullopt});
    }
    return check_rules_known(nodes, members, quorum, {2}, without);
}

TEST(WhoKnowsTheRules, LeavesOutOnlyWhomAnOperatorNames) {
    EXPECT_TRUE(check(4, {}));
    EXPECT_TRUE(check(3, {4}));
    const Status unnamed = check(3, {2});
    ASSERT_FALSE(unnamed);
    EXPECT_NE(unnamed.error().detail.find(": 4; upgrade or start them, or"), std::string::npos);
}

TEST(WhoKnowsTheRules, MustBeAQuorumWhoeverIsNamed) {
    const Status half = check(2, {3, 4});
    ASSERT_FALSE(half);
    EXPECT_NE(half.error().detail.find(": 3, 4; the others are not a quorum"), std::string::npos);
    EXPECT_TRUE(check(3, {4}, chain::QuorumRule::two_thirds));
    EXPECT_FALSE(check(2, {3, 4}, chain::QuorumRule::two_thirds));
}

TEST(ContractsThatBegin, AreNamedToWhoeverVotesForIt) {
    chain::Genesis genesis;
    Address contract;
    contract.bytes.fill(0xc0);
    genesis.alloc[contract].code = {0};
    genesis.alloc[Address{}].balance = 1;
    EXPECT_EQ(activated_contracts(genesis, {2}, {3}),
              "These accounts of genesis have code, which runs under the new rules:\n"
              "  0xc0c0c0c0c0c0c0c0c0c0c0c0c0c0c0c0c0c0c0c0\n");
    EXPECT_EQ(activated_contracts(genesis, {3}, {4}), "");
    EXPECT_EQ(activated_contracts({}, {2}, {3}), "");
}

}  // namespace
}  // namespace holdfast::app
