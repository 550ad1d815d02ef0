// What each part of a node must forget or read again when a snapshot replaces the ledger: see
// CertifiedFinality::on_jumped. No block follows the snapshot in these tests, because executing one
// would renew most of the same state, and so hide a reset that is missing.
#include "ledger/contracts/proposals/proposals.h"
#include "ledger/testing/parameter_votes.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

/// Node 3 executes five blocks without getting their certificates, and is then cut off until the
/// others have deleted the blocks that it needs.
class AfterASnapshot : public NodeTest {
  protected:
    static constexpr Height left_at{5}, snapshot_at{130};

    void leave(chain::RuleSet rules = {}) {
        make(4, [&](chain::Genesis& genesis) {
            genesis.rules = rules;
            if (!seals_ranges_) return;
            genesis.parameters.archive_range_bytes = 8000;
            genesis.parameters.archive_timeout_s = 60;
        });
        for (auto& one : machines_) {
            if (seals_ranges_ && one->id != 3) {
                one->report_key = account_key(one->id == 1 ? 3 : static_cast<uint8_t>(one->id));
                one->block_bytes_kept = 10'000;
            }
            one->start(one->id == 3 || seals_ranges_ ? 0 : 16);
        }
        deaf_to_certificates_ = 3;
        execute_each(0, left_at.value);
        ASSERT_EQ(node().head(), left_at);
        cut_ = {3};
        tamper_ = [this](Wire::Item& item) { watch(item); };
    }
    void watch(Wire::Item& item) {
        const Message message = decode_message(*item.bytes).value();
        if (item.from == NodeId(3)) sent_.push_back(item.bytes);
        if (item.to != NodeId(3)) return;
        if (is_from_engine(item.bytes)) missed_payloads_.push_back(item.bytes);
        if (const auto* chunk = std::get_if<ChunkReply>(&message))
            has_last_chunk_ = chunk->next.empty();
    }

    /// Returns when node 3 has staged the whole state, and its next job installs it.
    void fetch_snapshot(Height height = snapshot_at) {
        cut_ = {3};
        while (machine(1).node->head() < height) {
            const uint64_t nonce = store_of(1).account_at_head(account(1)).nonce;
            execute_each(nonce, nonce + 1);
        }
        cut_ = {1};  // it is the only node that proposes
        has_last_chunk_ = false;
        for (int step = 0; step < 1200 && !has_last_chunk_; ++step) {
            clock_.advance(100ms);
            tick_all();
            do {
                for (auto& one : machines_)
                    while (one->lanes.run_any()) {
                    }
            } while (deliver() && !has_last_chunk_);
        }
        ASSERT_TRUE(has_last_chunk_);
        ASSERT_TRUE(machine(3).lanes.run_one(env::Lane::execute));
        ASSERT_LT(node().head(), height);
    }
    /// Nothing else happens afterwards: no job, no message and no tick.
    void install_snapshot() {
        const uint64_t before = status().counters.snapshots_synced;
        sent_.clear();
        ASSERT_TRUE(machine(3).lanes.run_one(env::Lane::execute));
        ASSERT_EQ(status().counters.snapshots_synced, before + 1);
    }
    void take_snapshot(Height height = snapshot_at) {
        ASSERT_NO_FATAL_FAILURE(fetch_snapshot(height));
        install_snapshot();
    }

    /// Each of these accounts sends the call as its first transaction.
    void call_from(std::initializer_list<uint8_t> senders, const Address& to, const Bytes& data) {
        for (const uint8_t sender : senders)
            EXPECT_TRUE(machine(1).node->submit(make_transaction(sender, 0, to, 0, data)));
        run_until_idle();
    }
    void change_parameters_after_the_snapshot(const std::vector<chain::NamedValue>& to) {
        call_from({2}, ledger::parameters_address(),
                  ledger::testing::approved_decision(
                      chain::genesis_hash(genesis_), 1, {.from = snapshot_at.next(), .changes = to},
                      {account_key(1), account_key(2), account_key(3)}));
    }
    /// The snapshot has another transaction with its nonce.
    static TransactionPtr outdated_payment() {
        return make_transaction(1, left_at.value, account(8), 7);
    }

    Node& node() { return *machine(3).node; }
    NodeStatus status() { return machine(3).status(); }
    ledger::LedgerView store_of(uint64_t id) {
        return ledger::LedgerView(machine(id).store.snapshot());
    }
    uint64_t queue_length(std::string_view name) {
        for (const auto& [queue, length] : status().queues)
            if (queue == name) return length;
        ADD_FAILURE() << "no queue " << name;
        return 0;
    }
    /// How many such messages node 3 has sent since its newest snapshot.
    template <class Kind>
    size_t count_sent() {
        return static_cast<size_t>(std::ranges::count_if(sent_, [](const Buffer& bytes) {
            return std::holds_alternative<Kind>(decode_message(*bytes).value());
        }));
    }

    bool seals_ranges_ = false;  ///< the others delete only blocks that are in the archive
    std::vector<Buffer> sent_;
    std::vector<Buffer> missed_payloads_;  ///< what the leader's engine has sent to node 3
    bool has_last_chunk_ = false;
};

TEST_F(AfterASnapshot, TheHeadIsItsBlockAndTheApplicationIsNotified) {
    leave();
    take_snapshot();
    EXPECT_EQ(node().head(), snapshot_at);
    EXPECT_EQ(status().head_hash, store_of(1).block_hash(snapshot_at));
    EXPECT_EQ(machine(3).jumped_to, snapshot_at);
}

TEST_F(AfterASnapshot, TheEngineContinuesAboveIt) {
    leave();
    take_snapshot();
    EXPECT_EQ(status().state, NodeState::running);
    run_and_deliver();
    EXPECT_EQ(machine(3).engine->next(), snapshot_at.next());
}

TEST_F(AfterASnapshot, TheMembersAndPeersAreThoseOfItsState) {
    leave();
    call_from({2, 3, 4}, ledger::validators_address(), ledger::encode_remove_member(NodeId(4)));
    ASSERT_EQ(machine(1).node->members().members.size(), 3U);
    take_snapshot();
    EXPECT_EQ(node().members(), machine(1).node->members());
    EXPECT_EQ(machine(3).membership.value().epoch, node().members().epoch);
}

TEST_F(AfterASnapshot, TheObserversAreThoseOfItsState) {
    leave(chain::newest_rules);
    chain::Member observer = member(5);
    observer.weight = 0;
    call_from({2, 3, 4}, ledger::proposals_address(),
              ledger::encode_approve_change(chain::AddObserver{observer}));
    take_snapshot();
    run_and_deliver();
    EXPECT_EQ(status().observers, std::vector{observer});
    EXPECT_EQ(machine(3).followers, std::vector{observer});
}

TEST_F(AfterASnapshot, TheRulesAreThoseOfItsNextBlock) {
    leave();
    vote_for_newest_rules(left_at.value);
    take_snapshot();
    EXPECT_EQ(status().rules, chain::newest_rules);
}

TEST_F(AfterASnapshot, TheParametersAreThoseOfItsNextBlock) {
    leave(chain::newest_rules);
    change_parameters_after_the_snapshot({{"gasLimit", U256(20'000'000)}});
    take_snapshot();
    EXPECT_EQ(machine(3).in_force.gas_limit, 20'000'000U);
}

TEST_F(AfterASnapshot, NoEarlierBlockWaitsForACertificate) {
    leave();
    fetch_snapshot();
    ASSERT_GE(queue_length("uncertified"), left_at.value);
    install_snapshot();
    EXPECT_EQ(queue_length("uncertified"), 0U);
    EXPECT_EQ(status().certified, snapshot_at);
}

TEST_F(AfterASnapshot, NoEarlierBlockWaitsForItsExecution) {
    leave();
    fetch_snapshot();
    node().on_message(NodeId(1), missed_payloads_.at(0));
    ASSERT_EQ(queue_length("pipeline"), 1U);
    install_snapshot();
    EXPECT_EQ(queue_length("pipeline"), 0U);
}

TEST_F(AfterASnapshot, NoReadWaitsForAnEarlierBlock) {
    leave();
    fetch_snapshot();
    node().on_message(NodeId(1), missed_payloads_.at(0));
    std::optional<Height> read_at;
    node().read([&](const Result<Height>& height) { read_at = height.value(); });
    ASSERT_FALSE(read_at);
    install_snapshot();
    EXPECT_EQ(read_at, snapshot_at);
}

// The empty reply makes the observer turn to a node that has the block.
TEST_F(AfterASnapshot, NoObserverWaitsForAnEarlierBlock) {
    leave();
    fetch_snapshot();
    node().on_message(NodeId(2), encode_message(FeedRequest{left_at.next()}));
    install_snapshot();
    run_until_idle();
    EXPECT_EQ(count_sent<FeedReply>(), 1U);
}

TEST_F(AfterASnapshot, ATransactionWithAUsedNonceIsDroppedAndNotGossiped) {
    leave();
    fetch_snapshot();
    ASSERT_TRUE(node().submit(outdated_payment()));
    install_snapshot();
    EXPECT_EQ(node().pool().size(), 0U);
    run_until_idle();
    EXPECT_EQ(count_sent<Transactions>(), 0U);
}

TEST_F(AfterASnapshot, ATransactionThatItsParametersForbidIsDropped) {
    leave(chain::newest_rules);
    const U256 fee(20'000'000'000);
    change_parameters_after_the_snapshot({{"baseFeePerGas", fee}, {"baseFeeMin", fee}});
    fetch_snapshot();
    ASSERT_TRUE(node().submit(make_transaction(4, 0, account(9), 1)));
    install_snapshot();
    EXPECT_EQ(node().pool().size(), 0U);
}

TEST_F(AfterASnapshot, SendersAreReadFromItsState) {
    leave();
    take_snapshot();
    EXPECT_FALSE(node().submit(outdated_payment()));
    EXPECT_TRUE(node().submit(make_transaction(1, snapshot_at.value, account(9), 1)));
}

TEST_F(AfterASnapshot, ASenderThatAWorkerReadBeforeIsReadAgain) {
    leave();
    fetch_snapshot();
    const std::vector payments{outdated_payment()};
    const SenderRead before = read_senders(machine(3).store, payments).at(0);
    install_snapshot();
    EXPECT_FALSE(node().submit(payments[0], mempool::Admit::any, &before));
}

TEST_F(AfterASnapshot, TheBlocksBelowItAreRequested) {
    leave();
    take_snapshot();
    pass(3s);
    EXPECT_GT(count_sent<EarlierRequest>(), 0U);
}

// Otherwise the node would request blocks from its peers that the archive has.
TEST_F(AfterASnapshot, ItsRangesAreReadBeforeTheNextRegularLook) {
    seals_ranges_ = true;
    leave(chain::newest_rules);
    execute_each(left_at.value, 65);
    pass(180s);  // until the archive does without node 3
    ASSERT_GT(machine(1).status().archive.ranges, 0U);
    fetch_snapshot(machine(1).node->head());
    clock_.advance(1s);
    node().on_tick();
    ASSERT_EQ(status().archive.ranges, 0U);
    install_snapshot();
    clock_.advance(100ms);
    node().on_tick();
    EXPECT_GT(status().archive.ranges, 0U);
}

// The job that installs a snapshot first writes this node's pieces of the blocks that it deletes.
TEST_F(AfterASnapshot, ThePiecesOnTheDiskAreListedAgain) {
    leave(chain::newest_rules);
    fetch_snapshot();
    const Bytes piece{1, 2, 3};
    ASSERT_TRUE(machine(3).pieces.write(crypto::sha256(piece), piece));
    install_snapshot();
    run_and_deliver();
    EXPECT_EQ(status().archive.files, 1U);
}

// A peer that lacks the body of its snapshot's block is passed over once, since another peer may
// have it. That holds for each snapshot, and not only for the first one.
TEST_F(AfterASnapshot, APeerThatLackedTheBodyIsPassedOverAgain) {
    leave();
    size_t offers = 0;
    tamper_ = [&](Wire::Item& item) {
        watch(item);
        if (item.to != NodeId(3)) return;
        Message message = decode_message(*item.bytes).value();
        if (std::holds_alternative<SnapshotOffer>(message)) ++offers;
        if (auto* reply = std::get_if<BlocksReply>(&message)) {
            *reply = {.lowest = reply->head.next(), .head = reply->head, .blocks = {}};
            item.bytes = encode_message(message);
            if (item.from != NodeId(2)) item.to = NodeId(99);
        }
    };
    take_snapshot();
    EXPECT_EQ(std::exchange(offers, 0), 2U);
    take_snapshot(Height(260));
    EXPECT_EQ(offers, 2U);
}

}  // namespace
}  // namespace holdfast::node
