// The gas, logs and records of each function of the parameters, rights and proposals contracts.
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/proposals/change_executor.h"
#include "ledger/testing/parameter_votes.h"
#include "ledger/testing/traced_calls.h"

namespace holdfast::ledger::governance_calls_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

struct GovernanceCalls : ::testing::Test, TracedChain {
    Bytes adoption(size_t operators) {
        std::vector<crypto::SecretKey> keys;
        for (uint64_t id = 1; id <= operators; ++id) keys.push_back(secret_key(id));
        return approved_decision(genesis_hash, 1, decision, keys);
    }
    Bytes appointment() {
        const Address account = account_address(7);
        const Hash32 digest = chain::digest_of_text(appointment_text(genesis_hash, 1, account));
        std::vector<crypto::RecoverableSignature> approvals;
        for (const uint64_t id : {1U, 2U, 3U})
            approvals.push_back(crypto::sign(digest, secret_key(id)).value());
        return encode_appoint(1, account, approvals);
    }
    uint64_t rights(const Bytes& data) { return send(7, rights_address(), data); }
    uint64_t passing(const chain::ProposedChange& change) {
        const chain::Proposal proposal = draft(change);
        const std::vector responses{signed_response(proposal, 1), signed_response(proposal, 2),
                                    signed_response(proposal, 3)};
        const uint64_t gas = send(0, proposals_address(), encode_submit(proposal, responses));
        EXPECT_EQ(state(proposal), "passed");
        return gas;
    }
    const Decision decision{Height(50), {{"gasLimit", U256(40'000'000)}}};
};

TEST_F(GovernanceCalls, ADecisionIsStoredUnderItsNumber) {
    const Address contract = parameters_address();
    const auto at = [](uint64_t number) {
        return abi::call_to("decisionAt(uint64)").word(number).take();
    };
    EXPECT_EQ(trial(0, contract, adoption(2)).gas_used - trial(0, contract, adoption(1)).gas_used,
              contract_gas::signature);
    EXPECT_EQ(send(0, contract, adoption(3)), 44'524U);
    const chain::Log log = logs().at(0);
    EXPECT_EQ(log.topics, (std::vector{abi::topic("ParametersChanged(uint64,uint64,bytes)"),
                                       topic_of(1), topic_of(50)}));
    EXPECT_EQ(send(0, contract, abi::call_to("decisions()").take()), 2'200U);
    EXPECT_EQ(words(), Words{1});
    EXPECT_EQ(send(0, contract, at(1)), 2'800U);
    const U256 name(0x6761734c696d6974, 0, 0, 0);  // "gasLimit"
    EXPECT_EQ(words(), (Words{50, 64, 64, name, 40'000'000}));
    for (const uint64_t number : {0U, 2U})
        EXPECT_EQ(refusal(0, contract, at(number)), "there is no such decision");
}

TEST_F(GovernanceCalls, ADecisionNeedsWholeChangesAndApprovals) {
    const auto why = [&](const Bytes& changes, const Bytes& approvals, uint64_t shift = 0) {
        abi::Encoder call = abi::call_to("adopt(uint64,uint64,bytes,bytes)");
        call.word(1).word(50).word(128).word(128 + abi::size_of_bytes(changes.size()) + shift);
        return refusal(0, parameters_address(), call.bytes(changes).bytes(approvals).take());
    };
    Bytes after_the_name(64);
    after_the_name[5] = 'x';
    EXPECT_NE(why(Bytes(64), {}), "malformed arguments");
    for (const std::string& reason : {why({}, {}), why(Bytes(32), {}), why(Bytes(64), Bytes(1)),
                                      why(Bytes(64), {}, 32), why(after_the_name, {})})
        EXPECT_EQ(reason, "malformed arguments");
}

TEST_F(GovernanceCalls, ProofOfWorkHasNoOperators) {
    rules.engine = chain::EngineKind::pow;
    const LedgerView reader = chain.reader();
    StateAtHead at(reader, next_block_context(reader));
    const auto why = [&](auto contract, const Bytes& data) {
        return abi::decode_revert(
            contract(at.state, {account_address(1), {}, data, 1'000'000}, rules).output);
    };
    const std::string reason = "with proof of work there are no operators";
    const chain::AdoptRules change{{9}};
    EXPECT_EQ(why(call_parameters, adoption(3)), reason);
    EXPECT_EQ(why(call_proposals, encode_submit(draft(change), {})), reason);
    EXPECT_EQ(why(call_proposals, encode_approve_change(change)), reason);
    EXPECT_EQ(why(call_rights, appointment()), "nobody can decide that by proof of work");
}

TEST_F(GovernanceCalls, RolesAreAppointedGrantedAndRevoked) {
    const auto changed = [](uint64_t account, uint64_t roles) {
        return Logs{event(rights_address(), "RolesChanged(address,address,uint64)",
                          topic_of_account(account), topic_of_account(7), {roles})};
    };
    const Address eight = account_address(8);
    EXPECT_EQ(rights(appointment()), 49'556U);
    EXPECT_EQ(logs(), changed(7, administrator_role));
    EXPECT_EQ(rights(encode_grant(eight, sender_role | reader_role)), 20'156U);
    EXPECT_EQ(logs(), changed(8, sender_role | reader_role));
    EXPECT_EQ(rights(encode_grant(eight, sender_role)), 2'600U);
    EXPECT_EQ(logs(), Logs{});
    EXPECT_EQ(rights(encode_revoke(eight, sender_role)), 9'556U);
    EXPECT_EQ(logs(), changed(8, reader_role));
    EXPECT_EQ(refusal(7, rights_address(), encode_grant(eight, 16)), "malformed arguments");
    EXPECT_EQ(rights(encode_holders(1, 5)), 2'600U);
    EXPECT_EQ(words(), (Words{32, 1, abi::number_of(topic_of_account(8)), reader_role, 0}));
}

TEST_F(GovernanceCalls, RulesAndQuotasAreSetByAnAdministrator) {
    rights(appointment());
    const Logs changed{event(rights_address(), "RulesChanged(address,uint64,uint64,uint64,uint64)",
                             topic_of_account(7), topic_of(deployer_role), {900'000, 60, 5})};
    EXPECT_EQ(rights(encode_demand(deployer_role)), 9'868U);
    EXPECT_EQ(rights(encode_limit({900'000, 60, 5})), 9'868U);
    EXPECT_EQ(logs(), changed);
    EXPECT_EQ(rights(encode_allow(account_address(8), 700)), 19'956U);
    EXPECT_EQ(logs(), Logs{event(rights_address(), "QuotaChanged(address,address,uint64)",
                                 topic_of_account(8), topic_of_account(7), {700})});
    EXPECT_EQ(rights(encode_rights_of(account_address(8))), 2'400U);
    EXPECT_EQ(words(), (Words{0, 700, 700}));
    EXPECT_EQ(rights(encode_rules_call()), 2'400U);
    EXPECT_EQ(words(), (Words{deployer_role, 900'000, 60, 5, 1, 2, 1}));
    EXPECT_EQ(refusal(7, rights_address(), encode_demand(administrator_role)),
              "malformed arguments");
    EXPECT_EQ(refusal(7, rights_address(), encode_limit({1, 0, 0})), "a quota needs a period");
    EXPECT_EQ(refusal(7, rights_address(), encode_limit({})), "");
    for (const Bytes& call :
         {encode_demand(0), encode_limit({}), encode_allow({}, 1), encode_grant({}, 2)})
        EXPECT_NE(refusal(8, rights_address(), call), "");
}

TEST_F(GovernanceCalls, AProposalLogsItsOpeningEachResponseAndItsEnd) {
    const Address contract = proposals_address();
    const chain::Proposal proposal = draft(chain::AdoptRules{{9}});
    const std::vector responses{signed_response(proposal, 1, chain::Verdict::approve, 5)};
    const Bytes call = encode_submit(proposal, responses);
    EXPECT_EQ(send(0, contract, call), 87'356U);
    const Hash32 id = proposal.id();
    const auto approve = static_cast<uint64_t>(chain::Verdict::approve);
    EXPECT_EQ(logs(), (Logs{event(contract, "Proposed(bytes32,address,uint64,uint64)", id,
                                  topic_of_account(1), {1, proposal.deadline_s}),
                            event(contract, "Answered(bytes32,address,uint64,uint64)", id,
                                  topic_of_account(1), {approve, 5})}));
    EXPECT_EQ(read_proposal_id(logs()), id);
    EXPECT_EQ(send(0, contract, encode_proposal_call(id)), 11'212U);
    EXPECT_EQ(read_proposal_record(output).value().waiting.size(), 3U);
    const std::vector withdrawal{signed_response(proposal, 1, chain::Verdict::withdraw, 6)};
    EXPECT_EQ(send(0, contract, encode_submit(proposal, withdrawal)), 41'156U);
    EXPECT_EQ(logs().back().topics,
              (std::vector{abi::topic("Closed(bytes32,uint64,string)"), id,
                           topic_of(static_cast<uint64_t>(ProposalState::withdrawn))}));
    send(0, contract, encode_proposal_call({}));
    EXPECT_EQ(words(), (Words{32, 0}));
    EXPECT_FALSE(read_proposal_record(output));
}

TEST_F(GovernanceCalls, EachKindOfChangeHasItsPrice) {
    EXPECT_EQ(passing(chain::AddObserver{make_observer(5)}), 226'388U);
    EXPECT_EQ(passing(chain::PromoteObserver{NodeId(5), 1}), 260'652U);
    EXPECT_EQ(passing(chain::AddMember{make_member(6)}), 222'988U);
    EXPECT_EQ(passing(chain::RemoveMember{NodeId(4)}), 219'396U);
    EXPECT_EQ(passing(set_one("gasLimit", U256(40'000'000))), 192'988U);
    EXPECT_EQ(passing(chain::AppointAdministrator{account_address(7)}), 187'608U);
    EXPECT_EQ(send(1, proposals_address(), encode_approve_change(chain::AdoptRules{{9}})), 82'460U);
    EXPECT_EQ(decide(chain::AppointAdministrator{}), "account is zero");
    rules.engine = chain::EngineKind::hosted;
    EXPECT_EQ(refusal(1, proposals_address(),
                      encode_approve_change(chain::AddObserver{make_observer(7)})),
              "a private ledger has no observers");
}

TEST_F(GovernanceCalls, TheInstanceFollowsTheLedgersName) {
    EXPECT_EQ(send(0, proposals_address(), encode_instance_call()), 7'200U);
    rules.genesis = topic_of(77);
    EXPECT_EQ(trial(0, proposals_address(), encode_instance_call()).output,
              abi::Encoder().hash(genesis_hash).word(77).take());
}

TEST_F(GovernanceCalls, ASubmissionIsDecodedOnlyIfItIsOne) {
    const chain::Proposal proposal = draft(chain::AdoptRules{{9}});
    const std::vector responses{signed_response(proposal, 1), signed_response(proposal, 2)};
    const Bytes call = encode_submit(proposal, responses);
    EXPECT_EQ(decode_submit(call).value().proposal.id(), proposal.id());
    EXPECT_EQ(decode_submit(call).value().responses.size(), 2U);
    EXPECT_FALSE(decode_submit(ByteView(call).first(3)));
    for (const size_t place : {0U, 35U, 67U}) {  // the selector, and the two offsets
        Bytes changed = call;
        changed[place] ^= 1;
        EXPECT_FALSE(decode_submit(changed));
    }
    const Bytes first = encoded(proposal);
    abi::Encoder cut = abi::call_to("submit(bytes,bytes)");
    cut.word(64).word(64 + abi::size_of_bytes(first.size())).bytes(first).bytes(Bytes(5));
    EXPECT_FALSE(decode_submit(cut.take()));
}

TEST_F(GovernanceCalls, AProposalEndsAtItsDeadlineWhichIsAtMostADayBeyondTheLongest) {
    const auto why = [&](uint64_t deadline_s) {
        chain::Proposal proposal = draft(chain::AdoptRules{{9}});
        proposal.deadline_s = deadline_s;
        return refusal(0, proposals_address(),
                       encode_submit(proposal, std::vector{signed_response(proposal, 1)}));
    };
    const uint64_t latest = now_s() + (chain::proposal_days_max + 1) * chain::day_s;
    EXPECT_EQ(why(now_s()), "the deadline has passed");
    EXPECT_EQ(why(now_s() + 1), "");
    EXPECT_EQ(why(latest), "");
    EXPECT_EQ(why(latest + 1), "the proposal would be open too long");
}

TEST_F(GovernanceCalls, ADecisionNeedsALaterBlockAndValuesWithinTheirRange) {
    const LedgerView reader = chain.reader();
    StateAtHead at(reader, next_block_context(reader));
    Storage storage(at.state, at.meter, parameters_address());
    const auto why = [&](uint64_t from, const U256& value) {
        return refuse_decision(storage, rules, {Height(from), {{"gasLimit", value}}}).value_or("");
    };
    EXPECT_EQ(why(1, U256(40'000'000)), "the first block is too early");
    EXPECT_EQ(why(2, U256(40'000'000)), "");
    const auto range = chain::range_of("gasLimit", rules.engine).value();
    constexpr std::string_view outside = "a value is out of range";
    EXPECT_EQ(why(2, range.least - U256(1)), outside);
    EXPECT_NE(why(2, range.least), outside);
    EXPECT_NE(why(2, range.most), outside);
    EXPECT_EQ(why(2, range.most + U256(1)), outside);
}

TEST(ProposalIds, ComeFromTheLastLogOfTheContractThatHasOne) {
    const chain::Log own = event(proposals_address(), "", topic_of(1), {});
    chain::Log last = own, brief = own;
    last.topics = {{}, topic_of(2)};
    brief.topics.resize(1);
    const chain::Log foreign = event(plain_address(1), "", topic_of(3), {});
    EXPECT_EQ(read_proposal_id(Logs{own, last, brief, foreign}), topic_of(2));
    EXPECT_FALSE(read_proposal_id(Logs{foreign}));
}

TEST(ProposalRefusals, AreTemporaryOnlyIfTheMomentCausesThem) {
    EXPECT_TRUE(is_temporary(too_many_pending));
    EXPECT_TRUE(is_temporary(still_signing));
    EXPECT_TRUE(is_temporary(no_money_for_vote));
    EXPECT_FALSE(is_temporary("no such member"));
}

TEST(AbiInput, ThatDoesNotFitIsRefused) {
    const Bytes large = abi::Encoder().word(U256(0, 0, 1, 0)).take();
    abi::Decoder in(large);
    in.number64();
    EXPECT_FALSE(in.done());
    Bytes revert = abi::encode_revert("why");
    EXPECT_FALSE(abi::decode_revert(ByteView(revert).first(40)));
    revert[0] ^= 1;
    EXPECT_FALSE(abi::decode_revert(revert));
}

}  // namespace
}  // namespace holdfast::ledger::governance_calls_test
