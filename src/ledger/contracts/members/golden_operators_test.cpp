// The signed texts and the blocks of replaced operators and of names, under rules 9. Once released,
// they never change.
#include "ledger/contracts/members/member_names.h"
#include "ledger/testing/golden_test.h"
#include "ledger/testing/operator_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

TEST(GoldenOperators, TextsAndHashesStay) {
    std::string got;
    for (const auto policy : {chain::Policy::poa, chain::Policy::pos}) {
        OperatorChain net(operator_genesis(policy));
        got += chain::consent_text(net.change_to(2, 9), net.genesis_hash, net.genesis_hash) + "\n";
        EXPECT_EQ(net.replace(2, 2, 9), "");
        got += describe_block(net.last.block);
        EXPECT_EQ(net.run(9, validators_address(), encode_set_name(NodeId(2), "North Bank")), "");
        got += describe_block(net.last.block);
        const auto proposal = net.draft(net.proposed(4, 10));
        got += chain::proposal_text(proposal) + "\n";
        EXPECT_EQ(net.respond(proposal, {1, 9, 3}), "passed");
        got += describe_block(net.last.block);
        got += describe_block(net.end_epoch().block);
    }
    expect_golden("golden_operators.txt", got);
}

}  // namespace
}  // namespace holdfast::ledger
