// The gas, logs and records of each function of the validators contract.
#include "ledger/contracts/archive.h"
#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/contracts/members/member_slots.h"
#include "ledger/contracts/members/observers.h"
#include "ledger/contracts/members/own_member.h"
#include "ledger/contracts/policy/policy_poa.h"
#include "ledger/contracts/view_results.h"
#include "ledger/testing/candidate_arrivals.h"
#include "ledger/testing/traced_calls.h"

namespace holdfast::ledger::validators_calls_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

constexpr std::string_view approved = "Approved(bytes32,address,uint64,uint64)";

struct Validators : TracedChain {
    using TracedChain::TracedChain;
    uint64_t by(uint64_t from, const Bytes& data) { return send(from, validators_address(), data); }
    std::string why(uint64_t from, const Bytes& data) {
        return refusal(from, validators_address(), data);
    }
    std::vector<chain::MemberSignature> signatures(const auto& statement, const Ids& signers) {
        std::vector<chain::MemberSignature> all;
        for (const uint64_t id : signers)
            all.push_back(
                {NodeId(id), member_key(id).sign(chain::bytes_to_sign(statement, genesis_hash))});
        return all;
    }
    uint64_t gas_of(const Bytes& data) { return trial(0, validators_address(), data).gas_used; }
};
chain::Log about(std::string_view signature, uint64_t id, const Words& words = {}) {
    return event(validators_address(), signature, topic_of(id), topic_of_account(id), words);
}
Bytes new_keys(uint64_t id) {
    const crypto::NodeKey voting = member_key(21), transport = member_key(22);
    return encode_change_keys({NodeId(id), voting.public_key(), transport.public_key()},
                              chain::prove_keys(NodeId(id), voting, transport));
}

TEST(ValidatorsCalls, AMemberIsApprovedExpectedAndSeated) {
    Validators net;
    const Bytes add = encode_add_member(make_member(5));
    EXPECT_EQ(net.by(1, add), 105'836U);
    EXPECT_EQ(net.logs().back(), event(validators_address(), approved, crypto::keccak256(add),
                                       topic_of_account(1), {1, 3}));
    EXPECT_EQ(net.why(1, add), "already approved by the caller");
    EXPECT_EQ(net.by(2, add), 37'624U);
    EXPECT_EQ(net.by(3, add), 100'336U);
    EXPECT_EQ(std::ranges::count(net.logs(), about("MemberExpected(uint64,address)", 5)), 1);
    EXPECT_TRUE(read_approval(net.logs()).value().is_expected);
    EXPECT_EQ(net.by(0, encode_expected_call()), 3'400U);
    EXPECT_EQ(read_members(net.output).value().members, std::vector{make_member(5)});
    EXPECT_EQ(net.by(0, arrival_of(net, 5, member_key(5))), 92'356U);
    EXPECT_EQ(net.logs(), Logs{about("MemberAdded(uint64,address,uint64)", 5, {1})});
    EXPECT_EQ(net.slot(validators_address(), slot_key(10, 0, 0)), U256{}) << "no longer expected";
    EXPECT_EQ(net.by(0, encode_members_call()), 8'400U);
    EXPECT_EQ(read_members(net.output), net.chain.ledger().members());
}

TEST(ValidatorsCalls, AMemberIsRemovedBeforeOrAfterItsArrival) {
    Validators net;
    net.decide(chain::AddMember{make_member(5)});
    const auto remove = [&](uint64_t id, uint64_t epoch) {
        for (const uint64_t from : {1U, 2U}) net.by(from, encode_remove_member(NodeId(id)));
        const uint64_t gas = net.by(3, encode_remove_member(NodeId(id)));
        const chain::Log removed = about("MemberRemoved(uint64,address,uint64)", id, {epoch});
        EXPECT_EQ(std::ranges::count(net.logs(), removed), 1);
        return gas;
    };
    EXPECT_EQ(remove(5, 0), 96'592U);
    EXPECT_EQ(remove(2, 1), 115'792U);
    EXPECT_EQ(net.ids(), (Ids{1, 3, 4}));
}

TEST(ValidatorsCalls, OlderApprovalsExpireByBlocks) {
    chain::Genesis genesis = under_rules(7);
    genesis.parameters.approval_blocks_max = 777;
    Validators net(genesis);
    const Bytes add = encode_add_member(make_member(5));
    EXPECT_EQ(net.by(1, add), 58'212U);
    EXPECT_EQ(net.by(2, add), 25'212U);
    EXPECT_EQ(net.logs(), Logs{event(validators_address(), approved, crypto::keccak256(add),
                                     topic_of_account(2), {2, 3})});
    EXPECT_EQ(net.by(0, encode_proposals_call()), 9'200U);
    const OpenProposal shown = read_proposals(net.output).value().at(0);
    EXPECT_EQ(shown.expires, Height(779));
    EXPECT_EQ(shown.member, make_member(5));
    EXPECT_EQ(net.by(3, add), 110'312U);
}

TEST(ValidatorsCalls, OfSeveralProposalsOfOneChangeTheMostApprovedIsShown) {
    Validators net;
    const chain::AddMember add{make_member(5)};
    net.respond(net.draft(set_one("gasLimit", U256(40'000'000))), {1});
    net.respond(net.draft(add, 1), {1});
    const chain::Proposal best = net.draft(add, 2);
    net.respond(best, {2, 3});
    net.respond(best, {4}, chain::Verdict::reject);
    net.respond(net.draft(add, 4), {4, 1});
    EXPECT_EQ(net.by(0, encode_proposals_call()), 30'200U);
    const auto shown = read_proposals(net.output).value();
    ASSERT_EQ(shown.size(), 1U);
    EXPECT_EQ(shown[0].member, make_member(5));
    EXPECT_TRUE(std::ranges::is_permutation(shown[0].approvals,
                                            std::vector{account_address(2), account_address(3)}));
}

TEST(ValidatorsCalls, WithEpochsAChangeWaitsAndEndsTheApprovalsOfWhoLeaves) {
    chain::Genesis genesis = under_rules(7, epoch_genesis(chain::Policy::poa));
    genesis.bft.epoch_blocks = 16;
    Validators net(genesis);
    net.by(4, encode_add_member(make_member(5)));
    const Bytes remove = encode_remove_member(NodeId(4));
    for (const uint64_t from : {1U, 2U}) net.by(from, remove);
    EXPECT_EQ(net.by(3, remove), 70'424U);
    EXPECT_EQ(net.logs().back(), about("ChangeDecided(uint64,address,uint64,uint64)", 4, {2, 16}));
    EXPECT_EQ(net.by(2, encode_move_member(NodeId(2), "moved:1")), 50'756U);
    EXPECT_EQ(net.logs(), Logs{about("MemberMoved(uint64,address,uint64)", 2, {16})});
    EXPECT_EQ(net.by(0, encode_pending_call()), 4'400U);
    EXPECT_EQ(read_pending(net.output).value().changes.size(), 2U);
    EXPECT_EQ(net.by(0, encode_next_members_call()), 9'600U);
    net.end_epoch();
    EXPECT_EQ(read_members(net.output), net.chain.ledger().members());
    const LedgerView reader = net.chain.reader();
    StateAtHead at(reader);
    EXPECT_TRUE(ValidatorsStore(at.state, at.meter).proposals().empty());
}

TEST(ValidatorsCalls, AFullListOfPendingChangesTakesNoMore) {
    chain::Genesis genesis = under_rules(7, epoch_genesis(chain::Policy::poa));
    genesis.bft.epoch_blocks = 100;
    Validators net(genesis);
    for (const uint64_t from : {1U, 2U, 3U}) net.by(from, encode_add_member(make_member(5)));
    const Bytes move = encode_move_member(NodeId(2), "moved:1");
    for (size_t i = 0; i < pending_changes_max; ++i)
        ASSERT_TRUE(net.call(2, validators_address(), move));
    const std::string full = net.why(2, move);
    EXPECT_TRUE(full.contains("too many"));
    EXPECT_EQ(net.why(1, encode_remove_member(NodeId(4))), full);
    EXPECT_EQ(net.why(0, arrival_of(net, 5, member_key(5))), full);
}

TEST(ValidatorsCalls, PendingChangesForOtherMembersHaveNoEffect) {
    const chain::MemberSet now{0, {make_member(1), make_member(3)}};
    chain::Member again = make_member(4);
    again.id = NodeId(3);
    const std::vector<PendingChange> pending{{Action::move, make_member(2)},
                                             {Action::change_keys, make_member(2)},
                                             {Action::remove, make_member(2)},
                                             {Action::add, again}};
    EXPECT_EQ(next_by_authority(now, pending).members, now);
}

TEST(ValidatorsCalls, AnOperatorMovesItsMemberAndChangesItsKeys) {
    Validators net;
    EXPECT_EQ(net.by(2, encode_move_member(NodeId(2), "moved:65535")), 31'956U);
    EXPECT_EQ(net.logs(), Logs{about("MemberMoved(uint64,address,uint64)", 2, {1})});
    for (const char* bad :
         {"a:", ":1", "a:01", "a:65536", "a:100000", "a:1/", "a:1;", "a b:1", "\x7f:1"})
        EXPECT_EQ(net.why(2, encode_move_member(NodeId(2), bad)), "endpoint is not host:port");
    EXPECT_EQ(net.why(2, encode_move_member(NodeId(2), "!~:90")), "");
    const crypto::NodePublicKey key = member_key(21).public_key();
    EXPECT_EQ(net.why(2, encode_change_keys({NodeId(2), key, key}, {})),
              "the two keys are the same");
    EXPECT_EQ(net.why(2, encode_change_keys({NodeId(2), key, member_key(22).public_key()}, {})),
              "not signed by both new keys");
    EXPECT_EQ(net.by(2, new_keys(2)), 65'356U);
    EXPECT_EQ(net.logs(), Logs{about("MemberKeysChanged(uint64,address,uint64)", 2, {2})});
}

TEST(ValidatorsCalls, EachNoteIsLoggedWithTheOthers) {
    Validators net;
    const NodeId id(2);
    const uint64_t until = net.now_s() + 100;
    const U256 zone(uint64_t{0x217e} << 48, 0, 0, 0);
    const auto noted = [&](uint64_t away, uint64_t capacity) {
        return Logs{
            about("MemberNoted(uint64,address,bytes32,uint64,uint64)", 2, {zone, away, capacity})};
    };
    EXPECT_EQ(net.by(2, encode_set_zone(id, "!~")), 15'268U);
    EXPECT_EQ(net.logs(), noted(0, 0));
    EXPECT_EQ(net.by(2, encode_set_away(id, until)), 15'268U);
    EXPECT_EQ(net.logs(), noted(until, 0));
    const uint64_t since = net.now_s();
    EXPECT_EQ(net.by(2, encode_set_capacity(id, capacity_gb_max)), 15'268U);
    EXPECT_EQ(net.logs(), noted(until, capacity_gb_max + 1));
    EXPECT_EQ(net.by(0, encode_notes_call()), 9'600U);
    EXPECT_EQ(read_notes(net.output).value().at(1),
              (MemberNote{id, "!~", since, until, capacity_gb_max}));
    EXPECT_FALSE(read_notes(ByteView(net.output).first(net.output.size() - 32)));
    EXPECT_NE(net.why(2, encode_set_capacity(id, capacity_gb_max + 1)), "");
    for (const std::string_view bad : {std::string_view("\x7f"), std::string_view("a\0b", 3)})
        EXPECT_NE(net.why(2, encode_set_zone(id, bad)), "");
    EXPECT_EQ(net.why(2, encode_set_away(id, since + away_seconds_max)), "");
    EXPECT_EQ(net.why(2, encode_set_away(id, since + away_seconds_max + 1)), "too long an absence");
}

TEST(ValidatorsCalls, AReportPaysForEachSignature) {
    Validators net;
    chain::FaultReport report{NodeId(2), chain::Reachability::silent, 0};
    const auto call = [&](const Ids& signers) {
        return encode_report(report, net.signatures(report, signers));
    };
    EXPECT_EQ(net.gas_of(call({1, 3})) - net.gas_of(call({1})), contract_gas::signature);
    EXPECT_EQ(net.by(0, call({1, 3, 4})), 43'212U);
    EXPECT_EQ(net.logs(),
              Logs{event(validators_address(), "FaultReported(uint64,uint64,uint64,uint64)",
                         topic_of(2), topic_of(1), {0, 3})});
    report = {NodeId(2), chain::Reachability::back, 1};
    EXPECT_EQ(net.by(0, call({1, 3, 4})), 43'212U);
    EXPECT_EQ(net.by(0, encode_faults_call()), 2'600U);
    EXPECT_EQ(net.words(), (Words{32, 2, 2, 2, 2, 2, 1, 1}));
    EXPECT_FALSE(read_faults(ByteView(net.output).first(96)));
    EXPECT_FALSE(read_faults(ByteView(net.output).first(63)));
    report.about = NodeId(9);
    EXPECT_EQ(net.why(0, call({})), "no such member");
    for (const uint8_t condition : Bytes{0, 3}) {
        report.condition = chain::Reachability{condition};
        EXPECT_EQ(net.why(0, call({})), "malformed arguments");
    }
}

TEST(ValidatorsCalls, ASealPaysForEachSignatureAndEndsBeforeItsBlock) {
    Validators net;
    for (int i = 0; i < 3; ++i) net.next();
    const Hash32 manifest = topic_of(77);
    const auto call = [&](uint64_t from, uint64_t upto, const Ids& signers = {1, 2, 3}) {
        const chain::SealedRange range{0, Height(from), Height(upto), manifest};
        return encode_seal_range(range, net.signatures(range, signers));
    };
    EXPECT_EQ(net.gas_of(call(1, 3, {1, 2})) - net.gas_of(call(1, 3, {1})),
              contract_gas::signature);
    for (const Bytes& bad : {call(0, 3), call(3, 2), call(1, 4)})
        EXPECT_EQ(net.why(0, bad), "the range does not follow the one before it");
    EXPECT_EQ(net.why(0, call(3, 3)), "");
    EXPECT_EQ(net.by(0, call(1, 3)), 69'512U);
    const auto placed = [](uint64_t number) {
        return event(validators_address(), "PiecesPlaced(uint64,uint64)", topic_of(number),
                     topic_of(4));
    };
    EXPECT_EQ(net.logs(), (Logs{placed(1), event(validators_address(),
                                                 "RangeSealed(uint64,bytes32,uint64,uint64)",
                                                 topic_of(0), manifest, {1, 3})}));
    net.by(2, encode_set_zone(NodeId(2), "north"));
    EXPECT_EQ(net.by(0, encode_place_pieces()), 39'900U);
    EXPECT_EQ(net.logs(), Logs{placed(2)});
    EXPECT_EQ(net.slot(validators_address(), slot_key(15, 2, 0)), U256(0, 0, 4, 6));
}

TEST(ValidatorsCalls, ObserversAreLoggedAsTheyComeMoveAndGo) {
    Validators net;
    const auto logs_once = [&](std::string_view signature, uint64_t id) {
        return std::ranges::count(net.logs(), about(signature, id)) == 1;
    };
    for (const uint64_t id : {5U, 6U}) net.decide(chain::AddObserver{make_observer(id)});
    EXPECT_TRUE(logs_once("ObserverAdded(uint64,address)", 6));
    EXPECT_EQ(net.by(5, encode_move_member(NodeId(5), "moved:1")), 17'100U);
    EXPECT_TRUE(logs_once("ObserverMoved(uint64,address)", 5));
    EXPECT_EQ(net.by(0, encode_observers_call()), 4'800U);
    net.decide(chain::RemoveMember{NodeId(5)});
    EXPECT_TRUE(logs_once("ObserverRemoved(uint64,address)", 5));
    net.decide(chain::PromoteObserver{NodeId(6), 1});
    EXPECT_TRUE(logs_once("ObserverPromoted(uint64,address)", 6));
}

TEST(ValidatorsCalls, OlderRulesKnowNoLaterFunctions) {
    Validators net(under_rules(3));
    for (const Bytes& call :
         {encode_notes_call(), encode_expected_call(), encode_faults_call(),
          encode_observers_call(), encode_arrive({}, {}), encode_report({}, {}),
          encode_place_pieces(), new_keys(1), encode_pending_call(), encode_next_members_call()})
        EXPECT_EQ(net.why(1, call), unknown_function);
}

TEST(ValidatorsCalls, AnApprovalIsReadOnlyFromTheContractsOwnLogs) {
    const chain::Log own = event(validators_address(), approved, topic_of(7), {}, {1, 3});
    chain::Log foreign = own, brief = own;
    foreign.address = plain_address(1);
    brief.topics.resize(1);
    const chain::Log added = about("MemberAdded(uint64,address,uint64)", 5);
    EXPECT_FALSE(read_approval(Logs{foreign, brief, added}));
    brief.topics.push_back(topic_of(8));
    const Approved found = read_approval(Logs{added, brief, foreign}).value();
    EXPECT_EQ(found.proposal, topic_of(8));
    EXPECT_FALSE(found.is_in_force);
}

}  // namespace
}  // namespace holdfast::ledger::validators_calls_test
