// One whole node with an engine that the test plays: each effect, and each call from outside.
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "node/reader_engine.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node::testing::node_effects {

using consensus::Verdict;

class NodeEffects : public NodeTest {
  protected:
    NodeEffects() {
        make(3);
        machine(1).restore = [this](const RestoreArguments&) {
            return std::make_unique<ScriptedEngine>(
                [this](const consensus::Input& input, consensus::Effects& out) {
                    inputs_.push_back(input);
                    if (std::holds_alternative<consensus::Admin>(input))
                        out = std::exchange(effects_, {});
                });
        };
        machine(1).start();
    }
    Node& node() { return *machine(1).node; }
    /// The engine has these effects at its next input from an operator.
    void perform(consensus::Effects effects) {
        effects_ = std::move(effects);
        EXPECT_TRUE(node().transfer_leadership(NodeId(2)));
    }
    void run_lanes() {
        while (machine(1).lanes.run_any()) {
        }
    }
    template <class Kind>
    std::vector<Kind> inputs() const {
        std::vector<Kind> found;
        for (const consensus::Input& input : inputs_)
            if (const auto* it = std::get_if<Kind>(&input)) found.push_back(*it);
        return found;
    }
    Verdict verdict_on(const Bytes& payload) {
        inputs_.clear();
        perform({consensus::Check{consensus::RequestId(4), nullptr, make_buffer(Bytes(payload))}});
        run_lanes();
        const consensus::Checked checked = inputs<consensus::Checked>().at(0);
        EXPECT_EQ(checked.request_id, consensus::RequestId(4));
        return checked.verdict;
    }
    static Bytes payload(WallMillis time_ms, std::vector<ByteView> raw = {}) {
        return chain::encode_payload(chain::RawPayload{time_ms, {}, std::move(raw)});
    }
    void read() {
        node().read([this](const Result<Height>& it) { reads_.push_back(it); });
    }
    uint64_t queue(std::string_view name) {
        for (const auto& [one, depth] : node().status().queues)
            if (one == name) return depth;
        return UINT64_MAX;
    }

    consensus::Effects effects_;
    std::vector<consensus::Input> inputs_;
    std::vector<Result<Height>> reads_;
};

TEST_F(NodeEffects, PassesATransferOfLeadershipToTheEngine) {
    EXPECT_TRUE(node().transfer_leadership(NodeId(3)));
    const consensus::Admin admin = inputs<consensus::Admin>().at(0);
    EXPECT_EQ(admin.action, consensus::AdminAction::transfer_leadership);
    EXPECT_EQ(admin.target, NodeId(3));
}

TEST_F(NodeEffects, HandsOverBeforeItStopsAndIsNoLongerReady) {
    node().hand_over();
    EXPECT_EQ(inputs<consensus::Admin>().at(0).action, consensus::AdminAction::hand_over);
    const NodeStatus status = node().status();
    EXPECT_FALSE(status.is_ready);
    EXPECT_EQ(status.phase, Phase::stopping);
    EXPECT_EQ(status.problems.back().kind, ProblemKind::stopping);
    EXPECT_TRUE(node().submit(make_transaction(1, 0, account(9), 1))) << "of a request in flight";
}

TEST_F(NodeEffects, OffersItsClientsTransactionsBeforeItStops) {
    const TransactionPtr next = make_transaction(1, 0, account(9), 1);
    ASSERT_TRUE(node().submit(next));
    ASSERT_TRUE(node().submit(make_transaction(1, 5, account(9), 1)));
    wire_.items.clear();
    EXPECT_EQ(node().offer_own_transactions(), std::vector{next->hash}) << "not behind a gap";
    ASSERT_EQ(wire_.items.size(), 2U) << "one for each other member";
    for (const auto& item : wire_.items)
        EXPECT_EQ(std::get<Transactions>(decode_message(*item.bytes).value()).raw.size(), 2U);
}

TEST_F(NodeEffects, ChecksTheFormAndTheSignaturesOfAPayload) {
    const TransactionPtr paid = make_transaction(1, 0, account(9), 1);
    const Bytes garbage{1, 2, 3};
    EXPECT_EQ(verdict_on(garbage), Verdict::bad);
    EXPECT_EQ(verdict_on(payload(0, {paid->raw})), Verdict::ok);
    EXPECT_EQ(verdict_on(payload(0, {paid->raw, garbage})), Verdict::bad);
}

TEST_F(NodeEffects, PostponesAPayloadThatIsTooFarAheadOfTheClock) {
    const WallMillis latest = clock_.wall_millis() + genesis_.parameters.clock_ahead_max_ms;
    EXPECT_EQ(verdict_on(payload(latest)), Verdict::ok);
    EXPECT_EQ(verdict_on(payload(latest + 1)), Verdict::later);
}

TEST_F(NodeEffects, VerifiesUpToFourGoodSignaturesWithoutAWorker) {
    const crypto::NodeKey key(node_seed(2, 1));
    const consensus::VerifyItem item{key.public_key(), {1}, key.sign(Bytes{1})};
    perform({consensus::Verify{consensus::RequestId(1), std::vector(5, item)}});
    EXPECT_TRUE(inputs<consensus::Verified>().empty());
    run_lanes();
    perform({consensus::Verify{consensus::RequestId(2), std::vector(4, item)}});
    EXPECT_EQ(inputs<consensus::Verified>().at(1).valid, std::vector(4, true));
    EXPECT_EQ(node().status().counters.signatures_verified, 9U);
}

/// A device that signs, or refuses to.
class Device final : public crypto::VotingDevice {
  public:
    [[nodiscard]] const crypto::NodePublicKey& public_key() const override {
        return key.public_key();
    }
    [[nodiscard]] Result<crypto::NodeSignature> sign(ByteView message) const override {
        if (is_locked) return fail(errc::overloaded, "the device is locked");
        return key.sign(message);
    }
    crypto::NodeKey key{node_seed(1, 1)};
    bool is_locked = false;
};

class NodeEffectsWithADevice : public NodeEffects {
  protected:
    NodeEffectsWithADevice() {
        machine(1).crash();
        machine(1).voting_key = crypto::VotingKey(device_);
        machine(1).start();
    }
    consensus::Sign statement(uint8_t number) {
        return {consensus::RequestId(number), device_->public_key(), {number}};
    }
    std::shared_ptr<Device> device_ = std::make_shared<Device>();
};

TEST_F(NodeEffectsWithADevice, SignsWhatTheEngineHasNotCancelled) {
    perform({statement(1), statement(2), consensus::Cancel{consensus::RequestId(2)}});
    run_lanes();
    const auto all = inputs<consensus::Signed>();
    ASSERT_EQ(all.size(), 1U);
    EXPECT_EQ(all[0].request_id, consensus::RequestId(1));
    EXPECT_EQ(all[0].signature, device_->key.sign(Bytes{1}));
}

TEST_F(NodeEffectsWithADevice, ShowsARefusalAndTriesAgain) {
    device_->is_locked = true;
    perform({statement(1)});
    run_lanes();
    EXPECT_FALSE(node().status().can_sign);
    EXPECT_NE(node().status().agreement.note, "");
    device_->is_locked = false;
    pass(10s);
    EXPECT_EQ(inputs<consensus::Signed>().size(), 1U);
    EXPECT_TRUE(node().status().can_sign);
}

TEST_F(NodeEffects, ProposesNothingForACancelledRequest) {
    perform({consensus::NeedPayload{consensus::RequestId(1), {}, 1000},
             consensus::Cancel{consensus::RequestId(1)}});
    EXPECT_TRUE(node().submit(make_transaction(1, 0, account(9), 1)));
    EXPECT_TRUE(inputs<consensus::PayloadReady>().empty());
}

TEST_F(NodeEffects, ProposesAtOnceAgainAfterAGroupOfTransactions) {
    node().together([] {});
    perform({consensus::NeedPayload{consensus::RequestId(1), {}, 1000}});
    EXPECT_TRUE(node().submit(make_transaction(1, 0, account(9), 1)));
    EXPECT_EQ(inputs<consensus::PayloadReady>().size(), 1U);
}

TEST_F(NodeEffects, FailsAReadThatIsRefusedOrNotConfirmedInTime) {
    read();
    read();
    EXPECT_EQ(queue("reads"), 2U);
    perform({consensus::ReadRefused{inputs<consensus::Read>().at(0).id, "no leader is known"}});
    EXPECT_EQ(reads_.at(0).error().code, errc::no_leader);
    clock_.advance(5s);
    node().on_tick();
    EXPECT_EQ(reads_.at(1).error().code, errc::read_timeout);
}

TEST_F(NodeEffects, RefusesEverythingOnceItHasStopped) {
    read();
    node().stop({errc::diverged, "first"});
    node().stop({errc::overloaded, "second"});
    EXPECT_EQ(machine(1).stopped.value().code, errc::diverged);
    EXPECT_EQ(reads_.at(0).error().code, errc::stopped);
    EXPECT_EQ(node().transfer_leadership(NodeId(2)).error().code, errc::stopped);
    EXPECT_EQ(node().set_mining(true).error().code, errc::stopped);
    EXPECT_FALSE(node().deadline());
    inputs_.clear();
    wire_.items.clear();
    node().on_message(NodeId(2), encode_message(EngineMessage{Bytes{1}}));
    clock_.advance(10s);
    node().on_tick();
    EXPECT_TRUE(inputs_.empty() && wire_.items.empty());
}

// The node of a private ledger reads its earlier posts again.
TEST_F(NodeEffects, TakesOnlyAttestationsFromItself) {
    perform({consensus::Deliver{Height(1), make_buffer(payload(1)), {}, {}},
             consensus::Final{Height(1)}});
    run_lanes();
    inputs_.clear();
    node().on_message(NodeId(1), encode_message(EngineMessage{Bytes{1}}));
    EXPECT_TRUE(inputs_.empty());
    const chain::Attestation forged{Height(1), node().status().head_hash, NodeId(2), {}};
    node().on_message(NodeId(1), encode_message(Attestations{{forged}}));
    run_lanes();
    EXPECT_GT(node().status().counters.messages_refused, 0U) << "it has checked the signature";
    EXPECT_EQ(node().status().counters.messages_received, 2U);
}

TEST_F(NodeEffects, ShowsItsPoolAndItsQueues) {
    const TransactionPtr ready = make_transaction(1, 0, account(9), 1);
    EXPECT_TRUE(node().submit(ready));
    EXPECT_TRUE(node().submit(make_transaction(1, 2, account(9), 1)));
    const Bytes garbage{1};
    node().on_message(NodeId(2), encode_message(Transactions{std::vector<ByteView>(4, garbage)}));
    EXPECT_EQ(queue("recovering"), 4U);
    perform({consensus::Deliver{Height(1), make_buffer(payload(clock_.wall_millis())), {}, {}},
             consensus::Persist{consensus::Token(1), make_buffer({1})},
             consensus::Persist{consensus::Token(2), make_buffer({2})}});
    EXPECT_EQ(queue("journal"), 2U);
    EXPECT_EQ(queue("pipeline"), 1U);
    run_lanes();
    const NodeStatus status = node().status();
    EXPECT_EQ(status.self, NodeId(1));
    EXPECT_EQ(status.engine, "raft");
    EXPECT_EQ(status.agreement.role, "scripted");
    EXPECT_EQ(status.head_time_ms, clock_.wall_millis());
    EXPECT_EQ(status.sync_target, Height(1));
    EXPECT_EQ(status.pending_transactions, 2U);
    EXPECT_EQ(status.ready_transactions, 1U);
    EXPECT_EQ(status.pending_bytes, node().pool().size_bytes());
    EXPECT_EQ(status.journal_bytes, machine(1).journal->size_bytes());
    EXPECT_EQ(status.counters.journal_syncs, 1U);
    EXPECT_EQ(status.counters.journal_records, 2U);
    EXPECT_EQ(status.members, genesis_.members);
    EXPECT_EQ(status.rules, genesis_.rules);
    EXPECT_EQ(status.newest_rules, chain::newest_rules);
}

TEST_F(NodeEffects, OffersReadsOnlyWithASeatAndAnEngineOrAsAnObserver) {
    EXPECT_TRUE(node().offers_reads());
    machine(2).restore = reader_engine();
    machine(2).start();
    EXPECT_FALSE(machine(2).node->offers_reads());
    for (const bool observes : {false, true}) {
        Machine outsider(genesis_, 4, wire_, clock_);
        outsider.observer.on = observes;
        outsider.start();
        EXPECT_EQ(outsider.node->offers_reads(), observes);
    }
}

TEST_F(NodeEffects, GivesTheEngineItsTickAndShowsItAsTheDeadline) {
    run_until_idle();
    perform({consensus::SetTimer{clock_.now() + 1us}});
    EXPECT_EQ(node().deadline(), clock_.now() + 1us);
    clock_.advance(1us);
    node().on_tick();
    EXPECT_EQ(inputs<consensus::Tick>().size(), 1U);
}

TEST_F(NodeEffects, ShowsTheRulesThatAPeerKnows) {
    node().on_message(NodeId(2), encode_message(RulesKnown{chain::newest_rules}));
    const auto known = node().status().peers_know;
    EXPECT_EQ(std::ranges::count(known, std::pair(NodeId(2), chain::newest_rules)), 1);
}

TEST_F(NodeEffects, KeepsOldStatesOnlyIfItIsConfiguredTo) {
    for (const bool keeps : {true, false}) {
        machine(1).crash();
        machine(1).old_states = keeps;
        machine(1).start();
        EXPECT_EQ(ledger::meta_number(machine(1).store, ledger::keys::past_from).has_value(),
                  keeps);
    }
}

class GossipOfANode : public NodeTest {
  protected:
    /// Whether a new transaction leaves the node at once. No payload takes it meanwhile.
    bool gossips_at_once(uint64_t id) {
        machine(id).engine->leader_known = true;
        EXPECT_TRUE(machine(id).node->submit(make_transaction(1, nonce_++, account(9), 1)));
        wire_.items.clear();
        machine(id).node->on_idle();
        return !wire_.items.empty();
    }
    void begin(chain::EngineKind engine) {
        make(3, [engine](chain::Genesis& genesis) { genesis.engine = engine; });
        start_all();
        EXPECT_FALSE(gossips_at_once(1)) << "its first payload has the transaction";
    }
    uint64_t nonce_ = 0;
};

TEST_F(GossipOfANode, WaitsOnlyAtTheLeader) {
    begin(chain::EngineKind::raft);
    EXPECT_FALSE(gossips_at_once(1));
    EXPECT_TRUE(gossips_at_once(2));
}

TEST_F(GossipOfANode, DoesNotWaitAtALeaderThatHasUsedItsTurn) {
    begin(chain::EngineKind::bft);
    EXPECT_TRUE(gossips_at_once(1));
}

TEST(ReaderWithoutAVote, ReportsTheNewestMembersAndNeverAnEarlierPosition) {
    const consensus::Base base{.applied = Height(7), .checkpoint = {}, .members = {.epoch = 2}};
    consensus::Effects effects;
    const auto engine = reader_engine("it only reads")(
        {base, {}, consensus::JournalHealth::intact, 1, Instant{}, effects});
    EXPECT_EQ(engine->status().members_epoch, 2U);
    engine->step({}, consensus::Synced{Height(6), {}, {.epoch = 2}}, effects);
    engine->step({}, consensus::MembersChanged{Height(7), {.epoch = 3}}, effects);
    EXPECT_EQ(engine->status().members_epoch, 3U);
    EXPECT_EQ(engine->status().last, Height(7));
    EXPECT_EQ(engine->status().note, "it only reads");
}

/// The host alone. Each input of an operator has the given effects.
class HostOfAnEngine : public ::testing::Test, private EngineClient {
  protected:
    HostOfAnEngine() {
        const journal::Identity identity{.genesis = {}, .node = NodeId(1)};
        EXPECT_TRUE(journal::Journal::create(device_, identity, journal::JoinMode::newborn, 7));
        EXPECT_TRUE(journal_.open(identity, 8));
        const auto script = [this](const consensus::Input& input, consensus::Effects& out) {
            if (std::holds_alternative<consensus::Tick>(input)) ++ticks_;
            if (std::holds_alternative<consensus::Admin>(input)) out = std::exchange(effects_, {});
        };
        host_.start(std::make_unique<ScriptedEngine>(script), {}, Height(5));
    }
    void perform(consensus::Effects effects) {
        effects_ = std::move(effects);
        host_.step(consensus::Admin{});
    }
    static consensus::Send send(Duration delay_max = {}) {
        return {NodeId(2), make_buffer({}), delay_max};
    }
    static consensus::Persist persist(uint64_t token) {
        return {consensus::Token(token), make_buffer({1})};
    }

    size_t ticks_ = 0, carried_out_ = 0;
    std::function<void()> at_each_effect_ = [] {};
    consensus::Effects effects_;
    FakeClock clock_;
    ManualLanes lanes_;
    env::MemoryDevice device_;
    journal::Journal journal_{device_};
    EngineHost host_{journal_, lanes_, clock_, *this};

  private:
    void on_effect(const consensus::Effect& /*effect*/) override {
        ++carried_out_;
        at_each_effect_();
    }
};

TEST_F(HostOfAnEngine, HasNoTimerWhileItIsPaused) {
    perform({consensus::SetTimer{clock_.now()}});
    host_.pause();
    EXPECT_FALSE(host_.deadline());
    host_.on_tick();
    host_.resume({Height(9), {}, {}});
    EXPECT_EQ(ticks_, 0U);
    host_.on_tick();
    EXPECT_EQ(ticks_, 1U);
}

TEST_F(HostOfAnEngine, CountsSyncedBlocksAsDeliveredAndFinal) {
    EXPECT_EQ(host_.final(), Height(5));
    for (const uint64_t position : {9U, 7U}) {
        host_.step(consensus::Synced{Height(position), {}, {}});
        EXPECT_EQ(host_.delivered(), Height(9));
        EXPECT_EQ(host_.final(), Height(9));
    }
}

TEST_F(HostOfAnEngine, DelaysAtMost256Messages) {
    perform(consensus::Effects(256, send(1s)));
    EXPECT_EQ(carried_out_, 0U);
    perform({send(1s)});
    EXPECT_EQ(carried_out_, 257U);
    EXPECT_FALSE(host_.deadline());
}

TEST_F(HostOfAnEngine, StopsInTheMiddleOfAList) {
    at_each_effect_ = [this] { host_.stop(); };
    perform({send(), send()});
    EXPECT_EQ(carried_out_, 1U);
}

TEST_F(HostOfAnEngine, StopsInTheMiddleOfReleasedEffects) {
    at_each_effect_ = [this] { host_.stop(); };
    perform({persist(1), send(), send()});
    lanes_.run_any();
    EXPECT_EQ(carried_out_, 1U);
}

TEST_F(HostOfAnEngine, GivesTheNextInputOnlyAfterAllReleasedEffects) {
    at_each_effect_ = [this] {
        EXPECT_EQ(ticks_, 0U);
        host_.step(consensus::Tick{});
    };
    perform({persist(1), send(), consensus::Final{Height(5)}});
    EXPECT_TRUE(host_.holds_orders());
    lanes_.run_any();
    EXPECT_EQ(ticks_, 2U);
    EXPECT_FALSE(host_.holds_orders());
    EXPECT_EQ(host_.durable(), consensus::Token(1));
}

}  // namespace holdfast::node::testing::node_effects
