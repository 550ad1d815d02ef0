// The intake alone: what it admits, when it sends it to which peers, and the limits of gossip.
#include "chain/errors.h"
#include "ledger/history/block_records.h"
#include "ledger/testing/spread_ledgers.h"
#include "node/testing/pool_part_test.h"

namespace holdfast::node::testing::admission {

class Admission : public PoolPartTest {
  protected:
    using PoolPartTest::PoolPartTest;

    /// The number of transactions in each message to node 2.
    Numbers offered() {
        const auto all = sent<Transactions>();
        Numbers counts;
        for (size_t i = 0; i < all.to.size(); ++i)
            if (all.to[i] == 2) counts.push_back(all.messages[i].raw.size());
        return counts;
    }
    Numbers flushed(bool proposing = false) {
        intake_.flush(proposing);
        return offered();
    }
    void pass(Duration time) {
        clock_.advance(time);
        intake_.on_tick();
    }
    void gossip_garbage(size_t count) {
        const Bytes garbage{1, 2, 3};
        intake_.on_gossip({.raw = std::vector<ByteView>(count, garbage)});
    }
    [[nodiscard]] size_t jobs() const { return lanes_.waiting(env::Lane::verify); }
};

TEST_F(Admission, CountsWhatItAdmitsAndRefuses) {
    submit_all(payments(2));
    EXPECT_EQ(submit(payment(1, 0)), mempool::errc::already_known.name);
    const Counters& counters = context_.counters;
    EXPECT_EQ((Numbers{counters.transactions_admitted, counters.transactions_refused,
                       counters.signatures_recovered, admissions_}),
              (Numbers{2, 1, 3, 2}));
}

TEST_F(Admission, LeavesAPrivateLedgerTheBlocksThatItsRestartNeeds) {
    context_.genesis.engine = chain::EngineKind::hosted;
    uint64_t nonce = 0;
    const auto submit_at = [&](uint64_t head) {
        chain_.store->write({{env::Column::meta, to_bytes(ledger::keys::head),
                              ledger::encode_head({Height(head), {}})}});
        intake_.on_jumped();
        return submit(payment(1, nonce++));
    };
    EXPECT_EQ(submit_at(40'000), "") << "blocks alone need no certificates";
    env::Batch change;
    ledger::put_members(change, Height(11), context_.members);
    chain_.store->write(std::move(change));
    EXPECT_EQ(submit_at(10 + 32'768), "");
    EXPECT_EQ(submit_at(11 + 32'768), errc::reads_only.name);
    EXPECT_EQ(submit_at(10 + 65'536), errc::reads_only.name);
    EXPECT_EQ(submit_at(11 + 65'536), "");
    set_meta(ledger::keys::certified, 11);
    EXPECT_EQ(submit_at(40'000), "");
}

TEST_F(Admission, DropsWhatHasWaitedAnHourForAnEarlierNonce) {
    const TransactionPtr abandoned = payment(1, 2), helped = payment(2, 1);
    submit_all({payment(1, 0), abandoned, helped});
    pass(0s);
    pass(1h - 30s);
    submit_all({payment(2, 0)});
    EXPECT_EQ(intake_.pool().size(), 4U);
    pass(30s);
    EXPECT_EQ(intake_.pool().size(), 3U);
    EXPECT_EQ(intake_.pool().dropped_because(abandoned->hash).value().code, mempool::errc::expired);
    gossip({abandoned});
    run_lanes();
    EXPECT_FALSE(intake_.pool().contains(abandoned->hash)) << "a peer does not bring it back";
    EXPECT_EQ(submit(abandoned), "") << "its sender does";
    pass(1h - 30s);
    EXPECT_TRUE(intake_.pool().contains(abandoned->hash));
}

TEST_F(Admission, RepeatsForAPeerOnlyWhatALeaderCanUse) {
    const List two{payment(1, 0), payment(1, 2)};
    for (int times = 0; times < 2; ++times) {
        gossip(two);
        run_lanes();
    }
    EXPECT_TRUE(intake_.is_own(two[0]->hash));
    EXPECT_FALSE(intake_.is_own(two[1]->hash));
    pass(0s);
    pass(1h);
    EXPECT_EQ(intake_.pool().size(), 1U);
}

TEST_F(Admission, EndsWhenTheNodeStops) {
    context_.problem = "the disk has failed";
    EXPECT_EQ(submit(payment(1, 0)), errc::stopped.name);
    gossip(payments(2));
    EXPECT_EQ(intake_.recovering() + intake_.pool().size(), 0U);
}

TEST_F(Admission, NeedsAVoteOnAPrivateLedger) {
    context_.genesis.engine = chain::EngineKind::hosted;
    EXPECT_EQ(submit(payment(1, 0)), "");
    context_.members.members[0].weight = 0;
    EXPECT_EQ(submit(payment(1, 1)), errc::reads_only.name);
    be_node(6);
    EXPECT_EQ(submit(payment(1, 1)), errc::reads_only.name);
}

TEST_F(Admission, RefusesNewerTypesByTheFirstRules) {
    auto newer = std::make_shared<chain::RecoveredTransaction>(*payment(1, 1));
    newer->transaction.type = chain::TxType::set_code;
    context_.rules = {};
    EXPECT_EQ(submit(payment(1, 0)), "");
    EXPECT_EQ(submit(newer), chain::errc::tx_type_refused.name);
}

TEST_F(Admission, BlamesTheNonceBeforeTheFee) {
    intake_.on_executed(execute(payments(1)));
    const auto cheap = [](uint64_t nonce) {
        return ledger::testing::make_transaction(
            {.from = 1, .nonce = nonce, .to = Address{}, .tip = {}, .cap = {}});
    };
    EXPECT_EQ(submit(cheap(0)), mempool::errc::nonce_too_low.name);
    EXPECT_EQ(submit(cheap(1)), mempool::errc::underpriced.name);
}

TEST_F(Admission, UsesASenderThatAWorkerHasReadOnlyIfItKnowsThatState) {
    // These accounts have money only in what the worker has read.
    const auto rich = [](uint64_t account, uint64_t height) {
        return SenderRead{Height(height),
                          {ledger::testing::account_address(account), 0, ledger::testing::ether}};
    };
    const SenderRead now = rich(11, 0), ahead = rich(12, 1), replaceable = rich(13, 0);
    EXPECT_EQ(submit(payment(11, 0), &now), "");
    EXPECT_EQ(submit(payment(12, 0), &ahead), mempool::errc::insufficient_funds.name);
    context_.genesis.engine = chain::EngineKind::pow;
    EXPECT_EQ(submit(payment(13, 0), &replaceable), mempool::errc::insufficient_funds.name);
}

TEST_F(Admission, ReadsASenderAgainThatWasReadBeforeASnapshot) {
    const auto reads = read_senders(*chain_.store, payments(1));
    execute(payments(1));
    intake_.on_jumped();
    EXPECT_EQ(submit(payment(1, 0), &reads.at(0)), mempool::errc::nonce_too_low.name);
}

TEST_F(Admission, StartsAtTheFirstNonceOfItsPart) {
    context_.genesis.parameters.part = 1;
    const uint64_t first = context_.genesis.parameters.first_nonce();
    const auto reads = read_senders(*chain_.store, payments(1));
    EXPECT_EQ(submit(payment(1, first), &reads.at(0)), "");
    ledger::Executed executed = chain_.execute({});
    executed.changed = {reads[0].funds};
    intake_.on_executed(executed);
    EXPECT_EQ(intake_.pool().ready(), 1U);
}

TEST_F(Admission, DropsWhatABlockLeftOutUnlessItMayFitLater) {
    const List both{payment(1, 0), payment(2, 0)};
    submit_all(both);
    ledger::Executed executed = execute();
    executed.left_out = {{both[0], {errc::stopped, ""}, false},
                         {both[1], {errc::stopped, ""}, true}};
    intake_.on_executed(executed);
    EXPECT_EQ(intake_.pool().all(), List{both[1]});
    EXPECT_FALSE(intake_.is_own(both[0]->hash));
}

// ------------------------------------------------------------------------------------ sending

TEST_F(Admission, HoldsTransactionsForHalfASecondWhileItProposes) {
    submit(payment(1, 0));
    EXPECT_EQ(flushed(true), Numbers{});
    EXPECT_EQ(intake_.deadline(), in(500ms));
    pass(500ms - 1us);
    submit(payment(1, 1));
    gossip_garbage(1);
    EXPECT_EQ(flushed(true), Numbers{});
    pass(1us);
    EXPECT_EQ(flushed(true), Numbers{2});
    EXPECT_EQ(intake_.deadline(), in(1500ms));
    EXPECT_EQ(flushed(), Numbers{});
}

TEST_F(Admission, SendsAtOnceFromAnEighthOfThePool) {
    for (uint64_t nonce = 0; nonce < 7; ++nonce) add_to_pool(unsigned_payment(nonce));
    submit(payment(1, 0));
    EXPECT_EQ(flushed(), Numbers{1});
    submit(payment(1, 1));
    EXPECT_EQ(flushed(), Numbers{});
    EXPECT_EQ(intake_.deadline(), in(3ms));
}

TEST_F(Admission, DoesNotSendWhatItsOwnPayloadContains) {
    const List all = payments(3);
    submit_all({all[0], all[1]});
    intake_.on_proposed({all[0]->hash});
    EXPECT_EQ(flushed(), Numbers{1});
    submit(all[2]);
    intake_.flush(true);
    intake_.on_proposed({all[2]->hash});
    EXPECT_EQ(intake_.deadline(), in(2s));
}

TEST_F(Admission, DoesNotSendWhatASnapshotContains) {
    submit_all(payments(2));
    intake_.flush(true);
    execute(payments(1));
    intake_.on_jumped();
    EXPECT_EQ(intake_.deadline(), in(500ms));
    execute({payment(1, 1)});
    intake_.on_jumped();
    EXPECT_EQ(flushed(), Numbers{});
    pass(0s);
    EXPECT_FALSE(intake_.deadline());
}

TEST_F(Admission, SplitsMessagesByBytes) {
    for (uint64_t nonce = 0; nonce < 17; ++nonce)
        submit(unsigned_payment(nonce, gossip_bytes_max / 8));
    EXPECT_EQ(flushed(), (Numbers{8, 8, 1}));
}

TEST_F(Admission, RepeatsItsOwnTransactionsEveryTwoSecondsUntilTheyAreExecuted) {
    submit_all(payments(2));
    submit(payment(2, 0));
    flushed();
    intake_.on_executed(execute({payment(2, 0)}));
    for (int round = 0; round < 2; ++round) {
        EXPECT_EQ(intake_.deadline(), in(2s));
        pass(2s - 1us);
        EXPECT_EQ(offered(), Numbers{});
        pass(1us);
        EXPECT_EQ(offered(), Numbers{2});
    }
    intake_.on_executed(execute(payments(2)));
    EXPECT_FALSE(intake_.deadline());
}

TEST_F(Admission, Repeats2048TransactionsInOneTick) {
    for (uint64_t nonce = 0; nonce < 2049; ++nonce) submit(unsigned_payment(nonce));
    pass(2s);
    EXPECT_EQ(offered(), (Numbers{512, 512, 512, 512}));
    pass(0s);
    EXPECT_EQ(offered(), Numbers{1});
}

TEST_F(Admission, SendsToTheSourceOfItsBlocksFirstAndRepeatsToAll) {
    context_.outsiders.observers = {ledger::testing::make_member(7)};
    context_.feeder = NodeId(3);
    submit(payment(1, 0));
    intake_.flush(false);
    EXPECT_EQ(sent<Transactions>().to, Numbers{3});
    pass(2s);
    EXPECT_EQ(sent<Transactions>().to, (Numbers{2, 3, 4, 5}));
    context_.feeder = NodeId(7);
    pass(2s);
    EXPECT_EQ(sent<Transactions>().to, (Numbers{2, 3, 4, 5, 7}));
}

TEST_F(Admission, RepeatsTheTransactionsOfBlocksThatWereRolledBack) {
    const chain::Block block{.transactions = {payment(1, 0), payment(77, 0)}};
    intake_.on_rolled_back({.blocks = {block}, .receipts = {}});
    EXPECT_TRUE(intake_.is_own(block.transactions[0]->hash));
    EXPECT_FALSE(intake_.is_own(block.transactions[1]->hash)) << "its sender has no money";
}

// ------------------------------------------------------------------------------------ gossip

TEST_F(Admission, RecoversALoneTransactionAtOnceOnlyIfGossipIsRare) {
    gossip({payment(1, 0)});
    pass(500us);
    gossip({payment(1, 1)});
    EXPECT_EQ(intake_.pool().size(), 2U);
    pass(499us);
    gossip({payment(1, 2)});
    EXPECT_EQ(jobs(), 1U);
    pass(1s);
    gossip({payment(1, 3)});
    EXPECT_EQ(intake_.recovering(), 2U) << "it must not overtake the one on the workers";
    run_lanes();
    EXPECT_EQ(intake_.pool().size(), 4U);
    EXPECT_EQ(context_.counters.signatures_recovered, 4U);
    EXPECT_EQ(admissions_, 4U);
}

TEST_F(Admission, CountsGossipThatIsNoTransaction) {
    gossip_garbage(3);
    run_lanes();
    EXPECT_EQ(context_.counters.messages_refused, 3U);
    EXPECT_EQ(context_.counters.signatures_recovered + admissions_, 0U);
}

TEST_F(Admission, DropsAFloodBeforeItChecksSignatures) {
    gossip_garbage(16'383);
    EXPECT_FALSE(intake_.is_half_full());
    gossip_garbage(1);
    EXPECT_TRUE(intake_.is_half_full());
    gossip_garbage(16'384);
    EXPECT_EQ(context_.counters.messages_refused, 0U);
    gossip_garbage(1);
    EXPECT_EQ(context_.counters.messages_refused, 1U);
    EXPECT_EQ(intake_.recovering(), 32'768U);
}

TEST_F(Admission, ForwardsGossipOnlyIfAnyNodeMayJoin) {
    gossip(payments(2));
    run_lanes();
    EXPECT_EQ(flushed(), Numbers{});
    context_.genesis.engine = chain::EngineKind::pow;
    context_.neighbours = {NodeId(2)};
    gossip(payments(2, 2));
    run_lanes();
    EXPECT_EQ(flushed(), Numbers{2});
}

TEST_F(Admission, RelaysNewGossipAtOnceToAMemberCutOffFromItsSender) {
    const auto relayed = [this](const TransactionPtr& transaction, uint64_t from) {
        gossip({transaction}, NodeId(from));
        run_lanes();
        return wire_.items.empty() ? Numbers{} : sent<Transactions>().to;
    };
    const auto cut_off = [this](uint64_t member, std::vector<NodeId> others) {
        intake_.on_heartbeat(NodeId(member), {.unreachable = std::move(others)});
    };
    cut_off(4, {NodeId(3)});
    EXPECT_EQ(relayed(payment(1, 0), 3), Numbers{4});
    EXPECT_EQ(relayed(payment(1, 0), 3), Numbers{}) << "it is known";
    EXPECT_EQ(relayed(payment(1, 1), 2), Numbers{}) << "member 4 has it too";
    cut_off(4, {NodeId(1), NodeId(3)});
    EXPECT_EQ(relayed(payment(1, 2), 3), Numbers{}) << "member 2 relays it";
    context_.config.self = NodeId(5);
    EXPECT_EQ(relayed(payment(1, 3), 3), Numbers{}) << "member 2 relays it";
    cut_off(2, {NodeId(1), NodeId(3), NodeId(5)});
    EXPECT_EQ(relayed(payment(1, 4), 3), Numbers{4});
    cut_off(4, {});
    EXPECT_EQ(relayed(payment(1, 5), 3), Numbers{});
}

TEST_F(Admission, TakesOnRepeatedGossipUntilItRepeats1024Transactions) {
    for (uint64_t nonce = 0; nonce < 1023; ++nonce) submit(unsigned_payment(nonce));
    const List all = payments(3);
    gossip({all[1], all[2]});
    for (const TransactionPtr& one : all) add_to_pool(one);
    gossip({all[0], all[1]});
    run_lanes();
    EXPECT_TRUE(intake_.is_own(all[0]->hash));
    EXPECT_FALSE(intake_.is_own(all[1]->hash) || intake_.is_own(all[2]->hash));
}

TEST_F(Admission, CallsBackWhenTheGossipBeforeTheCallIsInThePool) {
    Numbers pooled;
    const auto note = [&] { pooled.push_back(intake_.pool().size()); };
    intake_.after_gossip(note);
    gossip(payments(2, 1));
    intake_.after_gossip(note);
    gossip(payments(2, 2));
    intake_.after_gossip(note);
    gossip(payments(2, 3));
    run_lanes();
    EXPECT_EQ(pooled, (Numbers{0, 2, 4}));
}

// ------------------------------------------------------------------------------------ quotas

class AdmissionWithQuota : public Admission {
  protected:
    AdmissionWithQuota() : Admission(with_administrator()) {
        const Bytes call = ledger::encode_limit({.gas = 2 * 21'000, .period_s = 1000});
        intake_.on_executed(execute({ledger::testing::make_transaction(
            {.to = ledger::rights_address(), .data = call, .gas_limit = 1'000'000})}));
    }
    static chain::Genesis with_administrator() {
        chain::Genesis genesis = five_members();
        genesis.alloc[ledger::rights_address()] =
            ledger::first_rights({ledger::testing::account_address(0)}, 0);
        return genesis;
    }
};

TEST_F(AdmissionWithQuota, LeavesKnownAndExecutedTransactionsToThePool) {
    submit_all(payments(2));
    EXPECT_NE(submit(payment(1, 2)), "");
    EXPECT_EQ(submit(payment(1, 1)), mempool::errc::already_known.name);
    intake_.on_executed(execute(payments(2)));
    EXPECT_EQ(submit(payment(1, 1)), mempool::errc::nonce_too_low.name);
}

TEST_F(AdmissionWithQuota, BeginsTheNextPeriodFourSecondsAfterItsOwnClock) {
    intake_.on_executed(execute(payments(2)));
    clock_.advance(1003s - 1ms);  // the clock began one second into a period
    EXPECT_NE(submit(payment(1, 2)), "");
    clock_.advance(1ms);
    EXPECT_EQ(submit(payment(1, 2)), "");
}

// ------------------------------------------------------------------------------------ homes

/// The first of three parts over which the accounts may be spread.
class AdmissionOnAPart : public ledger::testing::HomesTest {
  protected:
    struct Idle final : Events {
        void on_block(const std::shared_ptr<const ledger::Executed>& /*executed*/) override {}
        void on_peers(const PeerSet& /*peers*/) override {}
        void on_stopped(const Error& /*reason*/) override {}
    };
    void execute_empty_block() {
        const ledger::Executed executed = here_.chain.execute({});
        context_.head = executed.block.header;
        intake_.on_executed(executed);
    }
    std::string_view submit(const TransactionPtr& transaction) {
        return error_of(intake_.submit(transaction, mempool::Admit::any, nullptr));
    }

    ledger::testing::LinkedLedger& here_ = *parts[0];
    FakeClock clock_;
    ManualLanes lanes_;
    Wire wire_;
    WireTransport transport_{wire_, NodeId(1)};
    env::MemoryDevice device_;
    journal::Journal journal_{device_};
    Idle events_;
    Context context_{
        .ports = {transport_, lanes_, clock_, *here_.chain.store, journal_, events_, Logger{}},
        .rules = chain::newest_rules,
        .genesis = here_.chain.genesis()};
    Intake intake_{context_, [] {}};
};

TEST_F(AdmissionOnAPart, RefusesAccountsWhoseHomeIsElsewhere) {
    spread_all({1, 1, 1});
    execute_empty_block();
    EXPECT_EQ(submit(payment(here_, account_of_part(0))), "");
    const uint64_t elsewhere = account_of_part(1);
    EXPECT_EQ(submit(payment(here_, elsewhere)), ledger::errc::home_elsewhere.name);
    EXPECT_EQ(submit(payment(here_, elsewhere, ledger::skipped_nonces)),
              mempool::errc::nonce_too_far.name)
        << "this node may not know of a move yet";
}

TEST_F(AdmissionOnAPart, RemovesExecutedTransactions) {
    spread_all({1, 1, 1});
    execute_empty_block();
    const TransactionPtr paid = payment(here_, account_of_part(0));
    EXPECT_EQ(submit(paid), "");
    intake_.on_executed(here_.chain.execute({paid}));
    EXPECT_EQ(intake_.pool().size(), 0U);
}

TEST_F(AdmissionOnAPart, FollowsTheNoncesThatADecisionSkips) {
    spread_all({1, 0, 0});
    execute_empty_block();
    EXPECT_EQ(submit(payment(here_, 1)), "");
    spread_all({2, 0, 0});
    execute_empty_block();
    EXPECT_EQ(intake_.pool().size(), 0U);
    const TransactionPtr next = payment(here_, 1);
    const auto reads = read_senders(*here_.chain.store, {&next, 1});
    EXPECT_TRUE(intake_.submit(next, mempool::Admit::ready, &reads.at(0)));
}

}  // namespace holdfast::node::testing::admission
