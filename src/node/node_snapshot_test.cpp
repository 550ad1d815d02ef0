// Snapshots across changes of members: a node that took one can prove the members to others, and
// trusts no peer about them.
#include "ledger/queries/prove.h"
#include "ledger/verify/verify.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

/// Six nodes, of which the sixth is cut off while first the fifth and then the fourth are voted
/// out, and until the others have pruned all that.
class SnapshotTest : public NodeTest, public ::testing::WithParamInterface<chain::EngineKind> {
  protected:
    void SetUp() override {
        make(6, [](chain::Genesis& genesis) {
            genesis.engine = GetParam();
            for (uint8_t voter = 1; voter <= 6; ++voter)
                genesis.alloc[account(voter)] = genesis.alloc.at(account(1));
            if (GetParam() == chain::EngineKind::bft) genesis.bft.epoch_blocks = 8;
        });
        for (uint64_t id = 1; id <= 6; ++id) machine(id).start(id < 6 ? 16 : 0);
        cut_.insert(6);
        vote_out(5, 0, {2, 3, 4, 5});
        execute_each(0, 10);
        vote_out(4, 1, {2, 3, 4});
        execute_each(10, 130);
        ASSERT_EQ(machine(1).node->members().members.size(), 4U);
        ASSERT_EQ(machine(1).status().certified, machine(1).status().head);
        ASSERT_GT(reader(1).lowest_block(), Height(16));
        ASSERT_EQ(changes(1).size(), 2U);
    }
    void vote_out(uint64_t id, uint64_t nonce, std::initializer_list<uint8_t> voters) {
        for (const uint8_t voter : voters)
            EXPECT_TRUE(machine(1).node->submit(
                make_transaction(voter, nonce, ledger::validators_address(), 0,
                                 ledger::encode_remove_member(NodeId(id)))));
        run_until_idle();
    }
    ledger::LedgerView reader(uint64_t id) {
        return ledger::LedgerView(machine(id).store.snapshot());
    }
    std::vector<chain::MemberChange> changes(uint64_t id) {
        const auto found = ledger::member_changes(reader(id), reader(id).head());
        EXPECT_TRUE(found) << describe(found.error());
        return found.value_or(std::vector<chain::MemberChange>{});
    }
    /// What the `byzantine` nodes send of one kind is changed; counts how often.
    template <class Kind>
    void lies(const std::set<uint64_t>& byzantine, const std::function<void(Kind&)>& change) {
        tamper_ = [this, byzantine, change, before = tamper_](Wire::Item& item) {
            if (before) before(item);
            if (!byzantine.contains(item.from.value)) return;
            auto message = decode_message(*item.bytes);
            auto* it = message ? std::get_if<Kind>(&*message) : nullptr;
            if (it == nullptr) return;
            ++lies_;
            change(*it);
            item.bytes = encode_message(*message);
        };
    }
    void sign(chain::CertifiedHeader& block, uint64_t epoch, uint64_t signer) {
        block.signatures = {
            {NodeId(signer), chain::attest(crypto::NodeKey(node_seed(signer, 1)), NodeId(signer),
                                           chain::genesis_hash(genesis_), epoch,
                                           block.header.number, chain::header_hash(block.header))
                                 .signature}};
    }
    void expect_caught_up() {
        EXPECT_EQ(machine(6).status().state, NodeState::running);
        EXPECT_EQ(machine(6).status().counters.snapshots_synced, 1U);
        EXPECT_EQ(machine(6).status().head, machine(1).status().head);
        EXPECT_EQ(machine(6).status().head_hash, machine(1).status().head_hash);
        EXPECT_EQ(changes(6), changes(1));
        EXPECT_TRUE(ledger::verify(reader(6), genesis_, {}).problems.empty());
    }
    /// The ledger recovers at its newest block, once without each of the `lost` members; 0 stands
    /// for a restart. While node 6 is behind, node 1 alone certifies no later block.
    void recover_without(std::initializer_list<uint64_t> lost,
                         std::initializer_list<uint64_t> running = {1, 6}) {
        const NodeStatus last = machine(1).status();
        chain::Recovery next{.instance = chain::genesis_hash(genesis_),
                             .certified = last.head,
                             .height = last.head,
                             .block = last.head_hash,
                             .members = machine(1).node->members()};
        chain::Recoveries all;
        for (const uint64_t id : lost) {
            ++next.members.epoch;
            if (id == 0) {
                next.between = {last.head_hash};  // as its random number
            } else {
                next.lost = {*next.members.find(NodeId(id))};
                std::erase(next.members.members, next.lost.front());
            }
            all.push_back(next);
            for (uint8_t voter = 1; voter <= 6; ++voter)
                all.back().approvals.push_back(
                    crypto::sign(chain::digest_of_text(next.text()), account_key(voter)).value());
            next.instance = next.name();
        }
        for (auto& one : machines_) one->crash();
        for (const uint64_t id : running) {
            Machine& one = machine(id);
            const Status adopted = ledger::Ledger::open(one.store, genesis_).value()->adopt(all);
            ASSERT_TRUE(adopted) << describe(adopted.error());
            one.device.quarantine();
            ASSERT_TRUE(journal::Journal::create(one.device,
                                                 {.genesis = next.instance, .node = NodeId(id)},
                                                 journal::JoinMode::newborn, id));
            one.start();
        }
    }
    void expect_snapshot_of_the_head() {
        const Height head = reader(1).head();
        cut_.clear();
        for (int step = 0; step < 600 && !machine(6).is_to_start_again; ++step) pass(100ms);
        ASSERT_TRUE(machine(6).is_to_start_again);
        machine(6).crash();
        ASSERT_NO_FATAL_FAILURE(machine(6).start());
        ASSERT_EQ(reader(6).head(), head);
        EXPECT_TRUE(ledger::verify(reader(6), genesis_, {}).problems.empty());
        EXPECT_EQ(reader(6).members(head), reader(1).members(head));
        EXPECT_EQ(changes(6), changes(1));
        EXPECT_EQ(reader(6).certificate(head), reader(1).certificate(head).value());
    }

    size_t lies_ = 0;
};

TEST_P(SnapshotTest, BringsTheHistoryAndIsPassedOn) {
    cut_.clear();
    pass(10s);
    expect_caught_up();
    // Node 3 comes back without anything, and only the newcomer is there.
    for (uint64_t id = 1; id <= 5; ++id) machine(id).crash();
    machines_[2] = std::make_unique<Machine>(genesis_, 3, wire_, clock_);
    machine(3).start(0, {.epoch = 1, .members = {NodeId(6)}});
    pass(10s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 1U);
    EXPECT_EQ(machine(3).status().head, machine(6).status().head);
    EXPECT_EQ(changes(3), changes(6));
    EXPECT_EQ(machine(3).status().members, machine(6).status().members);
}

// The operators' approval would prove that block without the history.
TEST_P(SnapshotTest, OfTheBlockOfARecoveryBringsTheHistoryToo) {
    recover_without({2});
    expect_snapshot_of_the_head();
}

TEST_P(SnapshotTest, OfABlockWithTwoRecoveriesHasTheMembersOfTheSecond) {
    recover_without({2, 3});
    expect_snapshot_of_the_head();
}

TEST_P(SnapshotTest, AfterARecoveryBringsTheHistoryToo) {
    recover_without({0}, {1, 2, 3, 6});
    const Height recovered = reader(1).head();
    execute_each(130, 132);
    ASSERT_GT(reader(1).certified(), recovered);
    for (const uint64_t id : {2U, 3U}) machine(id).crash();
    expect_snapshot_of_the_head();
}

TEST_P(SnapshotTest, AnInvalidHistoryBeforeARecoveryIsRequestedAgain) {
    recover_without({2});
    lies<HistoryReply>({1}, [&](HistoryReply& reply) {
        if (lies_ == 1) reply.changes.at(0).block.signatures.clear();
    });
    expect_snapshot_of_the_head();
}

// Early releases send the members of the recovery as a change of its block.
TEST_P(SnapshotTest, OfTheBlockOfARecoveryComesFromAnOldProgramToo) {
    recover_without({2});
    const chain::MemberChange wrong{.block = ledger::prove_block(reader(1), {}).value().block,
                                    .members = machine(1).node->members()};
    lies<HistoryReply>({1}, [&](HistoryReply& reply) { reply.changes.push_back(wrong); });
    expect_snapshot_of_the_head();
    EXPECT_GT(lies_, 0U);
}

TEST_P(SnapshotTest, WhoHandsTheLedgerToHimselfIsNotBelieved) {
    // A block that no node has, attested by the dishonest member alone, after a change that makes
    // it the only member. The state is the true one, so all else is right.
    const chain::MemberSet own{.epoch = 99, .members = {member(2)}};
    chain::Header offered;
    lies<SnapshotOffer>({1, 2, 3, 4, 5}, [&](SnapshotOffer& offer) {
        if (!offer.block) return;
        offer.block->header.beneficiary = account(3);
        sign(*offer.block, 99, 2);
        offered = offer.block->header;
    });
    lies<HistoryReply>({1, 2, 3, 4, 5}, [&](HistoryReply& reply) {
        chain::MemberChange change{.block = {.header = offered, .signatures = {}}, .members = own};
        change.block.header.number = offered.number.previous();
        auto extra = chain::extra_of(offered).value();
        extra.next_members_hash = own.hash();
        chain::put_extra(change.block.header, extra, extra.next_rules);
        sign(change.block, machine(1).node->members().epoch, 2);
        reply.changes.push_back(change);
    });
    cut_.clear();
    pass(10s);
    EXPECT_GT(lies_, 1U);
    EXPECT_EQ(machine(6).status().head, Height(0));
    EXPECT_EQ(machine(6).status().counters.snapshots_synced, 0U);
    // Some are honest.
    lies_ = 0;
    tamper_ = {};
    pass(10s);
    expect_caught_up();
}

TEST_P(SnapshotTest, AGapInTheHistoryIsNotJumped) {
    lies<HistoryReply>({1, 2, 4, 5}, [](HistoryReply& reply) {
        if (!reply.changes.empty()) reply.changes.erase(reply.changes.begin());
    });
    cut_.clear();
    pass(20s);
    expect_caught_up();
    EXPECT_GT(lies_, 0U);
}

TEST_P(SnapshotTest, APeerThatSendsNothingOfTheHistoryIsLeft) {
    lies<HistoryReply>({1, 2, 4, 5}, [](HistoryReply& reply) { reply.changes.clear(); });
    lies<SnapshotOffer>({4}, [](SnapshotOffer& offer) { offer.members = {}; });
    cut_.clear();
    pass(20s);
    expect_caught_up();
    EXPECT_GT(lies_, 0U);
}

TEST_P(SnapshotTest, TheHistoryComesInPiecesIfNeedBe) {
    lies<HistoryReply>({1, 2, 3, 4, 5}, [](HistoryReply& reply) {
        if (!reply.changes.empty()) reply.changes.resize(1);
    });
    cut_.clear();
    pass(10s);
    expect_caught_up();
    EXPECT_EQ(lies_, 2U);
}

TEST_P(SnapshotTest, AHistoryIsRefusedBeyondItsBounds) {
    const auto some = changes(1);
    HistoryReply reply{.after = Height(7), .changes = {}};
    for (size_t i = 0; i < history_changes_max; ++i) reply.changes.push_back(some[0]);
    const auto read = decode_message(*encode_message(reply));
    ASSERT_TRUE(read);
    EXPECT_EQ(std::get<HistoryReply>(*read).changes, reply.changes);
    reply.changes.push_back(some[0]);
    EXPECT_FALSE(decode_message(*encode_message(reply)));
    reply.changes.pop_back();
    chain::MemberSet& large = reply.changes[0].members;
    for (uint64_t id = 1; id <= chain::members_max; ++id) {
        large.members.resize(id, member(1));
        large.members.back().id = NodeId(id);
        large.members.back().endpoint.assign(chain::endpoint_bytes_max, 'x');
    }
    EXPECT_TRUE(decode_message(*encode_message(reply)));
    for (chain::MemberChange& change : reply.changes) change.members = large;
    EXPECT_FALSE(decode_message(*encode_message(reply)));
}

/// Under the first rules, a node counts the approvals in the snapshot's block itself. Two operators
/// are a majority of three members, but not of four.
class VoteInSnapshot : public SnapshotTest {
  protected:
    void vote_with_two_approvals(uint64_t nonce) {
        ledger::RulesVote vote{.rules = chain::newest_rules, .until = Height(1000)};
        const Hash32 digest =
            ledger::approval_digest(chain::genesis_hash(genesis_), vote.rules, vote.until);
        for (const auto& key : {account_key(1), account_key(2)})
            vote.approvals.push_back(crypto::sign(digest, key).value());
        ASSERT_TRUE(machine(1).node->submit(make_transaction(2, nonce, ledger::rules_address(), 0,
                                                             ledger::encode_rules_vote(vote))));
    }
};

TEST_P(VoteInSnapshot, IsCountedByTheMembersBeforeItsBlock) {
    vote_out(3, 2, {2, 3});
    // While this payment is executed, the two calls wait for the next block.
    ASSERT_TRUE(machine(1).node->submit(make_transaction(1, 130, account(9), 1)));
    vote_with_two_approvals(3);
    vote_out(3, 0, {6});
    ASSERT_EQ(reader(1).block(reader(1).head())->transactions.size(), 2U);
    recover_without({2});
    expect_snapshot_of_the_head();
    EXPECT_EQ(machine(6).status().rules, chain::RuleSet{});
}

TEST_P(VoteInSnapshot, IsCountedByTheMembersOfAnEarlierRecovery) {
    recover_without({3}, {1, 2, 6});
    vote_with_two_approvals(2);
    run_until_idle();
    machine(2).crash();
    expect_snapshot_of_the_head();
    EXPECT_EQ(machine(6).status().rules, chain::newest_rules);
}

INSTANTIATE_TEST_SUITE_P(Majority, VoteInSnapshot, ::testing::Values(chain::EngineKind::raft),
                         [](const auto& one) { return std::string(to_string(one.param)); });
INSTANTIATE_TEST_SUITE_P(Engines, SnapshotTest,
                         ::testing::Values(chain::EngineKind::raft, chain::EngineKind::bft),
                         [](const auto& one) { return std::string(to_string(one.param)); });

}  // namespace
}  // namespace holdfast::node
