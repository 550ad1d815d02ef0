// Proposals: what passes, what closes them, and what senders and single operators cannot do.
#include "chain/genesis/terms.h"
#include "ledger/contracts/members/own_member.h"
#include "ledger/contracts/view_results.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/testing/parameter_votes.h"
#include "ledger/testing/proposal_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Verdict;

struct Proposals : ::testing::Test {
    ProposalChain net;
    const chain::Proposal more_gas = net.draft(set_one("gasLimit", 60'000'000));
    const chain::RemoveMember without_4{NodeId(4)};

    static std::string remove_4(ProposalChain& on, uint64_t by) {
        return on.run(by, validators_address(), encode_remove_member(NodeId(4)));
    }
};

TEST_F(Proposals, PassOverDaysAndApplyInTheNextBlock) {
    EXPECT_EQ(net.respond(more_gas, {1}), "open");
    EXPECT_EQ(read_proposal_id(net.last.receipts[0].logs), more_gas.id());
    EXPECT_TRUE(may_change_proposals(net.last.receipts));
    net.wait_days(6);
    EXPECT_EQ(net.decide(set_one("emptyIntervalMs", 2000)), "passed");
    EXPECT_EQ(net.respond(more_gas, {2, 2, 9}), "open");
    EXPECT_EQ(net.open().at(0).waiting.size(), 2U);
    net.wait_days(7);
    EXPECT_EQ(net.respond(more_gas, {4}), "passed");
    EXPECT_EQ(net.next().block.header.gas_limit, 60'000'000U);
    EXPECT_EQ(net.respond(more_gas, {1, 2, 3}), "the proposal is closed");
    EXPECT_EQ(
        read_proposal_record(net.result(proposals_address(), encode_proposal_call(more_gas.id()))),
        net.record(more_gas));
    net.chain.certify_all();
    net.chain.expect_sound();
}

TEST_F(Proposals, AppointAdministratorsAndAdoptRules) {
    EXPECT_EQ(net.decide(chain::AppointAdministrator{account_address(9)}), "passed");
    EXPECT_EQ(net.run(9, rights_address(), encode_grant(account_address(8), reader_role)), "");
    EXPECT_EQ(net.decide(chain::AdoptRules{{8}}), "these rules are not newer");
    EXPECT_EQ(net.decide(chain::AdoptRules{{9}}), "passed");
    EXPECT_EQ(net.last.next_rules.number, 9U);
    EXPECT_EQ(
        rules_after(net.chain.ledger().head(), net.chain.reader(), net.chain.genesis()).number, 9U);
}

TEST_F(Proposals, NeedTheirProposerAndANearDeadline) {
    EXPECT_EQ(net.respond(more_gas, {2, 3, 4}), "the proposer has not signed");
    EXPECT_EQ(net.respond(net.draft(without_4, 9), {9}), "the proposer operates no member");
    EXPECT_EQ(net.decide(set_one("gasLimit", 2'000'000'000)), "a value is beyond its limit");
    chain::Proposal slow = more_gas;
    slow.deadline_s += 80 * chain::day_s;
    EXPECT_EQ(net.respond(slow, {1}), "the proposal would be open too long");
    EXPECT_EQ(net.respond(more_gas, {1, 2}), "open");
    net.wait_days(14);
    EXPECT_EQ(net.respond(more_gas, {3}), "the deadline has passed");
    EXPECT_EQ(net.state(more_gas), "expired");
}

TEST_F(Proposals, AResponseCountsForNoOtherProposalLedgerOrInstance) {
    const std::vector old{signed_response(more_gas, 2), signed_response(more_gas, 3)};
    const auto replay = [&](ProposalChain& on, const chain::Proposal& other) {
        on.submit(other, {signed_response(other, 1), old[0], old[1]});
        return on.record(other).value().tally.approvals;
    };
    const chain::Proposal twin = net.draft(more_gas.change);
    EXPECT_EQ(replay(net, twin), 1U);

    ProposalChain elsewhere(under_rules(8, make_genesis(15, 4)));
    EXPECT_EQ(elsewhere.respond(more_gas, {1, 2, 3}), "the proposal is for another ledger");
    EXPECT_EQ(replay(elsewhere, elsewhere.draft(more_gas.change)), 1U);

    Ledger& ledger = net.chain.ledger();
    net.chain.certify_all();
    chain::Recovery again{.instance = ledger.instance(),
                          .certified = ledger.head(),
                          .height = ledger.head(),
                          .block = ledger.head_block().hash,
                          .between = {Hash32{{1}}},
                          .members = ledger.members()};
    ++again.members.epoch;
    for (const uint64_t id : {1U, 2U, 3U})
        again.approvals.push_back(
            crypto::sign(chain::digest_of_text(again.text()), secret_key(id)).value());
    ASSERT_TRUE(ledger.adopt({again}));
    EXPECT_EQ(net.state(twin), "voided");
    EXPECT_EQ(net.respond(more_gas, {1, 2, 3}), "a recovery has voided the proposal");
    chain::Proposal renamed = more_gas;
    renamed.instance = again.name();
    EXPECT_EQ(replay(net, renamed), 1U);
    EXPECT_EQ(other_decisions(net.chain.reader(), net.chain.genesis()).at(0).kind, "recovery");
}

TEST_F(Proposals, AWithdrawalWinsWithTheSameCounterInAnyOrder) {
    EXPECT_EQ(net.submit(more_gas, {signed_response(more_gas, 1), signed_response(more_gas, 2),
                                    signed_response(more_gas, 3),
                                    signed_response(more_gas, 2, Verdict::withdraw)}),
              "open");
    EXPECT_EQ(net.respond(more_gas, {2}), "open");
    EXPECT_EQ(net.respond(more_gas, {2}, Verdict::approve, chain::next_counter(0, net.now_s())),
              "passed");
}

TEST_F(Proposals, OneOperatorFillsOnlyItsOwnPlacesAndCanStillWithdraw) {
    for (uint64_t i = 0; i < open_proposals_max; ++i)
        ASSERT_EQ(net.respond(net.draft(set_one("emptyIntervalMs", 500 + i)), {1}), "open");
    EXPECT_EQ(net.respond(more_gas, {1}), "too many open proposals");
    EXPECT_EQ(net.respond(more_gas, {1}, Verdict::withdraw), "withdrawn");
    EXPECT_EQ(net.respond(more_gas, {1, 2, 3}, Verdict::approve, 9), "the proposal is closed");
    EXPECT_EQ(net.respond(net.draft(without_4, 2), {1, 2, 3}), "passed");
    net.wait_days(14);
    EXPECT_EQ(net.decide(more_gas.change), "passed");
}

TEST_F(Proposals, AreCountedByThePresentOperators) {
    const auto with_4 = net.draft(set_one("emptyIntervalMs", 500)),
               of_4 = net.draft(set_one("emptyIntervalMs", 600), 4);
    net.respond(more_gas, {1, 2});
    net.respond(with_4, {1, 4});
    net.respond(of_4, {4});
    ASSERT_EQ(net.decide(without_4), "passed");
    EXPECT_EQ(net.submit(more_gas, {}), "passed");
    EXPECT_EQ(net.submit(with_4, {}), "open");
    EXPECT_EQ(net.respond(with_4, {2, 3}, Verdict::reject), "rejected");
    EXPECT_EQ(net.respond(of_4, {1, 2, 3}), "suspended");
    EXPECT_EQ(net.respond(of_4, {4}, Verdict::withdraw), "withdrawn");
}

TEST_F(Proposals, FailWithAReasonIfTheChangeIsNoLongerPossible) {
    const auto slow_beat = net.draft(set_one("heartbeatMs", 140));
    net.respond(slow_beat, {1, 2});
    ASSERT_EQ(net.decide(set_one("electionTimeoutMs", 200)), "passed");
    EXPECT_EQ(net.respond(slow_beat, {3}), "failed");
    EXPECT_EQ(net.record(slow_beat)->reason, "heartbeatMs, twice, is not below electionTimeoutMs");
    EXPECT_EQ(decisions(net.chain.reader()).size(), 1U);
}

TEST_F(Proposals, AFeeWaitsUntilAnOperatorCouldUndoIt) {
    const auto costly = net.draft(set_one("baseFeeMin", gwei * U256(10'000)));
    net.respond(costly, {1, 2});
    for (const uint64_t id : net.ids()) net.call(id, plain_address(1), {}, ether * U256(999));
    EXPECT_EQ(net.respond(costly, {3}), no_money_for_vote);
    net.call(0, account_address(4), {}, ether * U256(30));
    EXPECT_EQ(net.respond(costly, {3}), "passed");
}

TEST_F(Proposals, ACallWithTooLittleGasFailsAsAWhole) {
    ProposalChain bft(under_rules(8, epoch_genesis(chain::Policy::poa)));
    for (ProposalChain* on : {&net, &bft}) {
        on->decide(chain::AddObserver{make_observer(5)});
        for (const chain::ProposedChange& change : std::vector<chain::ProposedChange>{
                 chain::AddMember{make_member(6)}, without_4, chain::RemoveMember{NodeId(5)},
                 chain::AddObserver{make_observer(6)}, chain::PromoteObserver{NodeId(5)},
                 more_gas.change, chain::AdoptRules{{9}},
                 chain::AppointAdministrator{plain_address(1)}}) {
            const auto proposal = on->draft(change);
            ASSERT_EQ(on->respond(proposal, {1, 2}), "open");
            const LedgerView reader = on->chain.reader();
            for (const Bytes& data : {encode_submit(proposal, {{signed_response(proposal, 3)}}),
                                      encode_approve_change(change)}) {
                Call last{.from = account_address(3), .to = proposals_address(), .data = data};
                const auto attempt = [&] {
                    return simulate(reader, on->chain.genesis(), reader.head(), last)
                        .value_or(CallResult{});
                };
                const CallResult whole = attempt();
                ASSERT_TRUE(whole.success);
                for (last.gas_limit = 21'000; last.gas_limit < whole.gas_used;
                     last.gas_limit += 590)
                    ASSERT_FALSE(attempt().success) << chain::change_summary(change);
            }
        }
    }
}

TEST_F(Proposals, TheLargestCallsFitTheLowestGasLimitAndTheReserve) {
    chain::Genesis genesis = under_rules(8, make_genesis(1, chain::members_max));
    for (chain::Member& member : genesis.members.members)
        member.endpoint.insert(0, chain::endpoint_bytes_max - member.endpoint.size(), 'x');
    genesis.transaction_gas_max = 8'000'000;
    ProposalChain large(genesis);
    auto proposal = large.draft(
        chain::SetParameters{{}, chain::values_of(chain::terms_of(genesis), genesis.engine)});
    proposal.note.assign(chain::note_bytes_max, 'x');
    uint64_t signer = 0, gas = 0;
    for (uint64_t nonce = 0; nonce < 5; ++nonce) {
        std::vector<chain::Response> responses;
        while (responses.size() < responses_at_once_max)
            responses.push_back(signed_response(proposal, ++signer));
        large.next({make_transaction({.nonce = nonce,
                                      .to = proposals_address(),
                                      .data = encode_submit(proposal, responses),
                                      .gas_limit = genesis.transaction_gas_max})});
        ASSERT_TRUE(large.last.receipts.at(0).success);
        gas += large.last.block.header.gas_used;
    }
    EXPECT_EQ(large.state(proposal), "passed");
    const U256 fee = gwei * U256(10'000);
    EXPECT_LT(fee * U256(gas), chain::vote_reserve(fee, chain::members_max));
}

TEST_F(Proposals, RolesAndQuotasDoNotStopAnOperator) {
    net.decide(chain::AppointAdministrator{account_address(9)});
    net.run(9, rights_address(), encode_limit({.gas = 1, .period_s = chain::day_s}));
    net.run(9, rights_address(), encode_demand(sender_role | reader_role));
    const auto other = net.draft(chain::AppointAdministrator{account_address(8)});
    for (const uint64_t id : {1U, 2U, 3U})
        EXPECT_TRUE(
            net.call(4, proposals_address(), encode_submit(other, {{signed_response(other, id)}})));
    EXPECT_EQ(net.state(other), "passed");
}

TEST_F(Proposals, AMemberCannotBlockItsRemoval) {
    ProposalChain bft(under_rules(8, epoch_genesis(chain::Policy::poa)));
    const auto decoy = bft.draft(without_4, 4), real = bft.draft(without_4);
    bft.respond(decoy, {4}, Verdict::reject);
    bft.respond(real, {1});
    EXPECT_EQ(remove_4(bft, 2), "");
    bft.respond(decoy, {4}, Verdict::withdraw);
    std::vector<TransactionPtr> moves;
    for (uint64_t i = 0; i < pending_changes_max; ++i)
        moves.push_back(
            make_transaction({.from = 4,
                              .nonce = i,
                              .to = validators_address(),
                              .data = encode_move_member(NodeId(4), fmt::format("host:{}", i + 1)),
                              .gas_limit = 1'000'000}));
    bft.next(moves);
    EXPECT_EQ(remove_4(bft, 3), "");
    bft.end_epoch();
    EXPECT_EQ(bft.ids(), (Ids{1, 2, 3}));
}

TEST_F(Proposals, AProposerWastesTheCallsOfOthersOnlyOnce) {
    for (int round = 0; round < 2; ++round) {
        const auto decoy = net.draft(without_4, 4);
        net.respond(decoy, {4}, Verdict::reject);
        for (const uint64_t id : {1U, 2U}) EXPECT_EQ(remove_4(net, id), "");
        EXPECT_EQ(net.respond(decoy, {4}, Verdict::withdraw), "withdrawn");
    }
    EXPECT_EQ(net.open().size(), 1U);
    remove_4(net, 3);
    EXPECT_EQ(net.ids(), (Ids{1, 2, 3}));
}

TEST_F(Proposals, AMoveToTheEndpointOfANewMemberIsNoVeto) {
    const chain::Member fifth = make_member(5);
    chain::Member same_keys = fifth;
    same_keys.id = NodeId(6);
    const auto first = net.draft(chain::AddMember{fifth}),
               second = net.draft(chain::AddMember{same_keys});
    net.respond(first, {1});
    net.respond(second, {1});
    EXPECT_EQ(net.run(4, validators_address(), encode_move_member(NodeId(4), fifth.endpoint)), "");
    EXPECT_EQ(net.respond(net.draft(first.change, 2), {2}), "endpoint already in use");
    EXPECT_EQ(net.run(2, validators_address(), encode_add_member(fifth)), "");
    EXPECT_EQ(net.respond(first, {3}), "passed");
    EXPECT_EQ(net.respond(second, {2, 3}), "failed");
}

TEST_F(Proposals, OlderCallsMeetSignedResponses) {
    EXPECT_EQ(remove_4(net, 1), "");
    EXPECT_EQ(remove_4(net, 1), "already approved by the caller");
    const chain::Proposal proposal = net.open().at(0).proposal, twin = net.draft(without_4, 4);
    net.respond(proposal, {2});
    net.respond(twin, {4});
    const auto listed =
        read_proposals(net.result(validators_address(), encode_proposals_call())).value();
    ASSERT_EQ(listed.size(), 1U);
    EXPECT_EQ(listed[0].approvals, (std::vector{account_address(1), account_address(2)}));
    EXPECT_EQ(remove_4(net, 3), "");
    const Approved logged = read_approval(net.last.receipts[0].logs).value();
    EXPECT_EQ(logged.proposal, listed[0].hash);
    EXPECT_TRUE(logged.is_in_force);
    EXPECT_EQ(net.state(twin), "superseded");
}

TEST_F(Proposals, AVoteAndMoneyFromRulesSevenStay) {
    ProposalChain old(under_rules(7));
    EXPECT_TRUE(old.call(0, proposals_address(), {}, ether));
    remove_4(old, 1);
    old.adopt_rules_eight();
    EXPECT_EQ(older_votes(old.chain.reader(), old.chain.genesis()).at(0).waiting.size(), 3U);
    EXPECT_EQ(old.respond(old.draft(without_4, 2), {2}), "open");
    EXPECT_TRUE(older_votes(old.chain.reader(), old.chain.genesis()).empty());
    remove_4(old, 3);
    EXPECT_EQ(old.ids(), (Ids{1, 2, 3}));
    EXPECT_EQ(old.run(0, proposals_address(), {}, ether), "not payable");
    EXPECT_EQ(old.balance(proposals_address()), ether);
}

TEST_F(Proposals, TheHistoryComesWithASnapshot) {
    ProposalChain old(under_rules(7));
    const Bytes undated = approved_decision(old.genesis_hash, 1, {{}, {{"gasLimit", 40'000'000}}},
                                            {secret_key(1), secret_key(2)});
    for (const uint64_t id : {1U, 2U, 3U}) remove_4(old, id);
    EXPECT_EQ(old.run(0, parameters_address(), undated), "the first block is too early");
    old.adopt_rules_eight();
    EXPECT_EQ(old.run(0, parameters_address(), undated), "");
    EXPECT_EQ(old.next().block.header.gas_limit, 40'000'000U);
    old.decide(more_gas.change);
    old.decide(chain::RemoveMember{NodeId(3)});
    old.next();
    old.chain.certify_all();
    TestChain late(old.chain.genesis());
    ASSERT_TRUE(take_snapshot(late.ledger(), old.chain));
    const auto page = proposal_history(late.reader(), late.genesis(), UINT64_MAX, 1);
    ASSERT_EQ(page.size(), 1U);
    EXPECT_EQ(page[0].tally.total, 3U);
    EXPECT_EQ(proposal_history(late.reader(), late.genesis(), page[0].number).at(0).proposal.change,
              more_gas.change);
    std::vector<std::string> others;
    for (const OtherDecision& one : other_decisions(late.reader(), late.genesis()))
        others.push_back(one.text);
    EXPECT_EQ(others, (std::vector<std::string>{"set gasLimit = 40000000", "remove member 4"}));
}

}  // namespace
}  // namespace holdfast::ledger
