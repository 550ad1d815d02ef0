// Replacing an operator's account: who must sign, when it counts, and that no vote counts twice.
#include "ledger/contracts/members/operator_replacement.h"

#include "base/random.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/senders.h"
#include "ledger/testing/operator_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

constexpr std::string_view since_signed = "the operator was replaced since this was signed";
constexpr std::string_view not_its_operator = "the caller does not operate this member";

class OperatorReplacement : public ::testing::TestWithParam<std::optional<chain::Policy>> {
  protected:
    std::string act_as(uint64_t account, uint64_t id) {
        return net.reason(account, validators_address(), encode_set_zone(NodeId(id), "north"));
    }
    OperatorChain net{operator_genesis(GetParam())};
};
INSTANTIATE_TEST_SUITE_P(EachPolicy, OperatorReplacement,
                         ::testing::Values(std::nullopt, chain::Policy::poa, chain::Policy::pos,
                                           chain::Policy::dpos));

TEST_P(OperatorReplacement, TheOldKeyStopsAtOnceAndTheSetFollows) {
    ASSERT_EQ(net.replace(2, 2, 9), "");
    EXPECT_EQ(net.operator_of(2), (OperatorRecord{1, account_address(9), account_address(2)}));
    EXPECT_EQ(act_as(2, 2), not_its_operator);
    EXPECT_EQ(act_as(9, 2), "");
    EXPECT_EQ(net.replace(2, 2, 10), "not signed by the present operator");
    if (GetParam()) {
        EXPECT_EQ(net.seated(2), account_address(2));
        EXPECT_EQ(net.view(validators_address(), encode_next_members_call()).at(0), U256(1));
        net.end_epochs(2);
    }
    EXPECT_EQ(net.seated(2), account_address(9));
    EXPECT_EQ(net.changes(), 1U);
    net.chain.expect_sound();
}

TEST_P(OperatorReplacement, NeedsBothKeysOfWhichOneMaySend) {
    const auto change = net.change_to(2, 9);
    EXPECT_EQ(net.send(change, {2}), "not signed by the new operator");
    EXPECT_EQ(net.send(change, {9, 9}), "not signed by the present operator");
    EXPECT_EQ(net.send(change, {9, 3}), "not signed by the present operator");
    EXPECT_EQ(net.send(change, {2, 9, 3}), "malformed arguments");
    EXPECT_EQ(net.replace(2, 2, 2), "that is its operator already");
    EXPECT_EQ(net.send({NodeId(77), 1, change.account, change.deadline_s}, {9}), "no such member");
    const Bytes call = encode_replace_operator(change, {net.consent(change, 9)});
    EXPECT_EQ(net.run(2, validators_address(), call), "");
}

TEST_P(OperatorReplacement, AConsentCountsOnceAtOnePlaceAndTime) {
    const auto change = net.change_to(2, 9), unused = net.change_to(2, 10);
    const auto with = [&](const chain::OperatorChange& sent, crypto::RecoverableSignature own) {
        return net.reason(sent.id.value, validators_address(),
                          encode_replace_operator(sent, {own}));
    };
    EXPECT_EQ(with(net.change_to(3, 9), net.consent(change, 9)), "not signed by the new operator");
    const Hash32 other{{1}};
    for (const auto& text : {chain::consent_text(change, other, other),
                             chain::consent_text(change, net.genesis_hash, other)})
        EXPECT_EQ(with(change, crypto::sign(chain::digest_of_text(text), secret_key(9)).value()),
                  "not signed by the new operator");

    ASSERT_EQ(net.send(change, {2, 9}), "");
    ASSERT_EQ(net.replace(2, 9, 2), "");
    EXPECT_EQ(net.send(change, {2, 9}), since_signed);
    EXPECT_EQ(net.send(unused, {2, 10}), since_signed);
    EXPECT_EQ(net.decide(chain::ReplaceOperator{change, net.consent(change, 9)}), since_signed);

    auto late = net.change_to(2, 9);
    net.wait_days(30);
    EXPECT_EQ(net.send(late, {2, 9}), "the consent has expired");
    late.deadline_s = net.now_s() + 92 * chain::day_s;
    EXPECT_EQ(net.send(late, {2, 9}), "the consent would last too long");
}

TEST_P(OperatorReplacement, OnlyThePresentKeysResponseCounts) {
    const auto proposal = net.draft(chain::AppointAdministrator{account_address(7)});
    ASSERT_EQ(net.respond(proposal, {1, 2}), "open");
    ASSERT_EQ(net.replace(2, 2, 9), "");
    EXPECT_EQ(net.record(proposal)->tally.approvals, 1U);
    EXPECT_EQ(net.respond(proposal, {2, 3}), "open");
    EXPECT_EQ(net.record(proposal)->tally.approvals, 2U);
    EXPECT_EQ(net.respond(proposal, {9}), "passed");
}

TEST_P(OperatorReplacement, SignedApprovalsOfTheOldKeyCountNoMore) {
    ASSERT_EQ(net.replace(2, 2, 9), "");
    const auto appoint = [&](const Ids& signers) {
        const Hash32 digest =
            chain::digest_of_text(appointment_text(net.genesis_hash, 1, account_address(7)));
        std::vector<crypto::RecoverableSignature> all;
        for (const uint64_t by : signers)
            all.push_back(crypto::sign(digest, secret_key(by)).value());
        return net.reason(0, rights_address(), encode_appoint(1, account_address(7), all));
    };
    EXPECT_EQ(appoint({1, 2, 3}), "not approved by enough operators");
    EXPECT_EQ(appoint({1, 2, 9}), "not approved by enough operators");
    EXPECT_EQ(appoint({1, 9, 3}), "");
}

TEST_P(OperatorReplacement, AProposalNeedsTheNewKeyAndOutlastsAThief) {
    auto forged = net.proposed(4, 9);
    forged.consent = net.consent(forged.change, 1);
    EXPECT_EQ(net.decide(forged), "not signed by the new operator");
    const auto proposal = net.draft(net.proposed(4, 9));
    ASSERT_EQ(net.respond(proposal, {1, 2}), "open");
    ASSERT_EQ(net.replace(4, 4, 13), "");
    EXPECT_EQ(net.respond(proposal, {3}), "passed");
    EXPECT_EQ(act_as(13, 4), not_its_operator);
    EXPECT_EQ(act_as(9, 4), "");
}

TEST_P(OperatorReplacement, AnObserverChangesAloneAndByAProposal) {
    chain::Member observer = make_observer(6);
    observer.operator_account = account_address(2);
    ASSERT_EQ(net.decide(chain::AddObserver{observer}), "passed");
    EXPECT_EQ(net.replace(6, 2, 9), "only a proposal replaces an observer's account");
    ASSERT_EQ(net.decide(net.proposed(6, 9)), "passed");
    EXPECT_EQ(net.operator_of(6).account, account_address(9));
    EXPECT_EQ(net.operator_of(2).account, account_address(2));
}

TEST_P(OperatorReplacement, TheNewKeyNeedsNoRoleAndTheOldOneDoes) {
    ASSERT_EQ(net.decide(chain::AppointAdministrator{account_address(0)}), "passed");
    ASSERT_EQ(net.run(0, rights_address(), encode_demand(sender_role)), "");
    ASSERT_EQ(net.replace(2, 2, 9), "");
    const auto may = [&](uint64_t account) {
        return may_send(net.chain.reader(), net.chain.genesis(), account_address(account),
                        validators_address())
            .has_value();
    };
    EXPECT_FALSE(may(2));
    ASSERT_TRUE(may(9));
    EXPECT_TRUE(net.call(9, validators_address(), encode_set_zone(NodeId(2), "north")));
}

TEST_P(OperatorReplacement, NoLackOfGasCrashes) {
    const auto change = net.change_to(2, 9);
    const auto proposal = net.draft(net.proposed(4, 10));
    const std::vector responses{signed_response(proposal, 1), signed_response(proposal, 2),
                                signed_response(proposal, 3)};
    const std::pair<Address, Bytes> calls[] = {
        {validators_address(), encode_replace_operator(change, {net.consent(change, 9)})},
        {proposals_address(), encode_submit(proposal, responses)}};
    for (const auto& [to, data] : calls) {
        bool has_passed = false;
        for (uint64_t gas = 60'000; gas < 1'000'000 && !has_passed; gas += 190) {
            const auto done =
                simulate(net.chain.reader(), net.chain.genesis(), net.chain.ledger().head(),
                         {.from = account_address(2), .to = to, .gas_limit = gas, .data = data});
            has_passed = done && done->success;
        }
        EXPECT_TRUE(has_passed);
    }
}

// A model with one account for each member, and the accounts that have approved one proposal.
TEST_P(OperatorReplacement, RandomReplacementsCountEachMemberOnce) {
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        SCOPED_TRACE(seed);
        OperatorChain chain(operator_genesis(GetParam()));
        const bool has_stakes = chain.chain.genesis().has_stakes();
        Random random(seed);
        std::map<uint64_t, uint64_t> owner{{1, 1}, {2, 2}, {3, 3}, {4, 4}};
        const auto proposal = chain.draft(chain::AppointAdministrator{account_address(7)});
        ASSERT_EQ(chain.respond(proposal, {1}), "open");
        std::set<uint64_t> approved{1};
        std::vector<Bytes> sent;
        const auto seats_of = [&](const std::set<uint64_t>& accounts) {
            return static_cast<uint64_t>(std::ranges::count_if(
                owner, [&](const auto& one) { return accounts.contains(one.second); }));
        };
        for (int step = 0; step < 40; ++step) {
            const uint64_t id = random.between(2, 4), to = random.between(2, 9);
            const uint64_t from = random.chance(3, 4) ? owner[id] : random.between(1, 9);
            const auto change = chain.change_to(id, to);
            const Bytes call = encode_replace_operator(
                change, {chain.consent(change, from), chain.consent(change, to)});
            const bool is_valid =
                from == owner[id] && to != from && (has_stakes || seats_of({to}) == 0);
            ASSERT_EQ(chain.call(0, validators_address(), call), is_valid);
            if (is_valid) {
                owner[id] = to;
                sent.push_back(call);
            }
            if (!sent.empty()) {
                EXPECT_NE(chain.reason(0, validators_address(), sent[random.below(sent.size())]),
                          "");
            }
            if (const uint64_t voter = random.between(2, 9);
                seats_of(approved) + seats_of({voter}) < 3) {
                chain.respond(proposal, {voter});
                if (seats_of({voter}) > 0) approved.insert(voter);
            }
            ASSERT_EQ(chain.record(proposal)->tally.approvals, seats_of(approved));
            for (const auto& [member, account] : owner) {
                ASSERT_EQ(chain.operator_of(member).account, account_address(account));
                for (uint64_t one = 1; has_stakes && one <= 9; ++one)
                    ASSERT_EQ(chain.worth(member, one), one == account ? ether : U256{});
            }
        }
        chain.end_epoch();
        for (const auto& [member, account] : owner)
            EXPECT_EQ(chain.seated(member), account_address(account));
        chain.chain.expect_sound();
    }
}

TEST(SharedOperator, KeepsOneVoteForAllItsMembers) {
    chain::Genesis genesis = operator_genesis(std::nullopt);
    genesis.members.members[3].operator_account = account_address(3);
    OperatorChain net(genesis);
    chain::Member expected = make_member(5);
    expected.operator_account = account_address(3);
    ASSERT_EQ(net.respond(net.draft(chain::AddMember{expected}), {1, 2}), "passed");
    EXPECT_EQ(net.replace(2, 2, 3), "the account operates another member");
    ASSERT_EQ(net.replace(4, 3, 9), "");
    for (const uint64_t id : {3U, 4U, 5U})
        EXPECT_EQ(net.operator_of(id).account, account_address(9));
    EXPECT_EQ(chain::operators_of(net.chain.ledger().members()).size(), 3U);
}

TEST(SharedOperator, GainsNoVoteByAnOpenAdmission) {
    OperatorChain net(operator_genesis(std::nullopt));
    chain::Member second = make_member(5), observer = make_observer(6);
    second.operator_account = observer.operator_account = account_address(4);
    ASSERT_EQ(net.decide(chain::AddObserver{observer}), "passed");
    const auto proposal = net.draft(chain::AddMember{second});
    ASSERT_EQ(net.respond(proposal, {1, 2}), "open");
    ASSERT_EQ(net.replace(4, 4, 9), "");
    EXPECT_EQ(net.respond(proposal, {3}), "failed");
    EXPECT_EQ(net.decide(chain::PromoteObserver{NodeId(6)}), "the account was replaced");
}

TEST(LostOperator, TwoOfThreeReplaceItUnlessMembersHaveStake) {
    for (const auto policy : {chain::Policy::poa, chain::Policy::pos}) {
        OperatorChain net(under_rules(9, epoch_genesis(policy, 3)));
        EXPECT_EQ(net.respond(net.draft(net.proposed(3, 9)), {1, 2}),
                  policy == chain::Policy::poa ? "passed" : "open");
    }
}

TEST(LostOperator, OlderRulesKnowNeitherWay) {
    OperatorChain net(under_rules(8));
    const chain::OperatorChange change{NodeId(2), 1, account_address(9), net.now_s() + 100};
    EXPECT_EQ(net.send(change, {2, 9}), unknown_function);
    EXPECT_EQ(net.reason(1, validators_address(), encode_operator_of(NodeId(2))), unknown_function);
    const chain::ReplaceOperator proposed{change, net.consent(change, 9)};
    EXPECT_EQ(net.decide(proposed), "malformed arguments");
    EXPECT_EQ(net.reason(1, proposals_address(), encode_approve_change(proposed)),
              "malformed arguments");
}

}  // namespace
}  // namespace holdfast::ledger
