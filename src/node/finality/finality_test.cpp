// Both kinds of finality in one whole node, whose engine and peers the test plays: what the engine
// learns and when, what holds proposals back, what is deleted, and what stops the node.
#include "ledger/contracts/staking/staking.h"
#include "ledger/testing/parameter_votes.h"
#include "node/finality/uncertified.h"
#include "node/members/observing.h"
#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::finality_tests {
namespace {

using consensus::RequestId;

/// Remembers its inputs, and emits the effects that the test has prepared with the next one.
struct PlayedEngine final : consensus::Engine {
    void step(Instant /*now*/, consensus::Input input, consensus::Effects& out) override {
        inputs.push_back(std::move(input));
        out = std::exchange(prepared, {});
    }
    [[nodiscard]] consensus::EngineStatus status() const override { return {.leader = known}; }
    [[nodiscard]] consensus::Probe probe() const override { return {}; }

    std::vector<consensus::Input> inputs;
    consensus::Effects prepared;
    std::optional<NodeId> known;  ///< its leader
};

class NodeWithPlayedEngine : public MachineAmongPeers {
  protected:
    void start(EngineKind engine = EngineKind::raft, uint64_t self = 1) {
        make(engine, self);
        restart();
    }
    void restart(uint64_t blocks_kept = 0) {
        machine_->crash();
        machine_->restore = [this](const RestoreArguments& arguments) {
            auto made = std::make_unique<PlayedEngine>();
            engine_ = made.get();
            base_ = arguments.base;
            return made;
        };
        machine_->start(blocks_kept);
        run_lanes();
    }
    Node& node() { return *machine_->node; }
    void emit(consensus::Effects effects) {
        engine_->prepared = std::move(effects);
        EXPECT_TRUE(node().transfer_leadership({}));
    }
    /// The peers' block at that height, which is empty unless they have one already.
    consensus::Deliver delivery(uint64_t height) {
        peer_->grow_to(height);
        const chain::Block block = peer_->reader().block(Height(height)).value();
        Bytes payload = chain::encode_payload(
            chain::Payload{.time_ms = peer_->time_ms, .transactions = block.transactions});
        if (const ByteView parent = block.header.parent_hash.view(); genesis_.is_pow())
            payload.insert(payload.begin(), parent.begin(), parent.end());
        return {.position = Height(height),
                .payload = make_buffer(std::move(payload)),
                .origin = {.proposer = NodeId(2)},
                .checkpoint = TestLedger::checkpoint(height)};
    }
    void execute_to(uint64_t height) {
        while (node().engine().delivered().value < height) {
            emit({delivery(node().engine().delivered().value + 1)});
            run_lanes();
        }
    }
    void receive(uint64_t from, const Message& message) {
        node().on_message(NodeId(from), encode_message(message));
    }
    void fetch(const BlocksReply& reply) {
        emit({consensus::CatchUp{node().head().next(), reply.head, NodeId(2)}});
        receive(2, reply);
    }
    /// The inputs of this kind that the engine has got.
    template <class Kind>
    [[nodiscard]] std::vector<Kind> got() const {
        std::vector<Kind> all;
        for (const consensus::Input& input : engine_->inputs)
            if (const auto* one = std::get_if<Kind>(&input)) all.push_back(*one);
        return all;
    }
    /// Whether the engine gets a payload if it needs one.
    bool proposes() {
        const size_t before = got<consensus::PayloadReady>().size();
        emit({consensus::NeedPayload{.request_id = ++request_id_, .bytes_max = 1000}});
        clock_.advance(2s);
        node().on_tick();
        const bool has_proposed = got<consensus::PayloadReady>().size() > before;
        emit({consensus::Cancel{request_id_}});
        return has_proposed;
    }
    /// Wakes the node at its deadlines only, for at most 30 seconds.
    Duration time_until_sent(std::string_view kind) {
        const Instant began = now();
        wire_.items.clear();
        for (int step = 0; step < 2000 && now() < began + 30s && !sent().contains(kind); ++step) {
            clock_.advance(std::clamp<Duration>(node().deadline().value_or(now() + 30s) - now(), 0s,
                                                began + 30s - now()));
            node().on_tick();
        }
        return now() - began;
    }
    [[nodiscard]] uint64_t refused() const { return machine_->status().counters.messages_refused; }

    PlayedEngine* engine_ = nullptr;
    consensus::Base base_;
    RequestId request_id_;
};

using FinalityByCertificates = NodeWithPlayedEngine;

TEST_F(FinalityByCertificates, AnEngineRestartsAtTheHeadWithItsCheckpointAndMembers) {
    start();
    peer_->add_removal_of(4);
    execute_to(2);
    EXPECT_EQ(machine_->status().counters.transactions_executed, 3U);
    EXPECT_EQ(machine_->blocks.size(), 2U);
    restart();
    EXPECT_EQ(base_.applied, Height(2));
    EXPECT_EQ(base_.checkpoint, TestLedger::checkpoint(2));
    EXPECT_EQ(base_.members.voters.size(), 3U);
    EXPECT_EQ(base_.origin, consensus::Origin{.proposer = NodeId(2)});
}

TEST_F(FinalityByCertificates, TheEngineLearnsOfNewMembersOnceAndOnlyByTheirBlocksCertificate) {
    start();
    peer_->add();
    peer_->add_removal_of(4);
    execute_to(3);
    const auto changes_after = [this](uint64_t height) {
        receive(2, peer_->certificate(height));
        run_lanes();
        return got<consensus::MembersChanged>().size();
    };
    EXPECT_EQ(changes_after(1), 0U);
    EXPECT_EQ(changes_after(2), 1U);
    ASSERT_EQ(changes_after(3), 1U);
    EXPECT_EQ(got<consensus::MembersChanged>()[0].boundary, Height(2));
    EXPECT_FALSE(logged("this node is no member"));
}

TEST_F(FinalityByCertificates, ARemovedMemberWarnsItsOperator) {
    start(EngineKind::raft, 4);
    peer_->add_removal_of(4);
    execute_to(1);
    EXPECT_TRUE(logged("this node is no member"));
    EXPECT_FALSE(machine_->status().is_member);
}

TEST_F(FinalityByCertificates, AnEngineThatRestartsBelowTheEndOfAnEpochLearnsOfItsCertificate) {
    genesis_.bft.epoch_blocks = 4;
    start(EngineKind::bft);
    execute_to(4);
    restart();
    EXPECT_EQ(base_.applied, Height(3));
    EXPECT_EQ(base_.checkpoint, TestLedger::checkpoint(3));
    receive(2, peer_->certificate(4));
    run_lanes();
    ASSERT_EQ(got<consensus::Synced>().size(), 1U);
    EXPECT_EQ(got<consensus::Synced>()[0].position, Height(4));
    EXPECT_TRUE(got<consensus::MembersChanged>().empty());
}

TEST_F(FinalityByCertificates, AnEpochWithTheSameMembersWaitsOnlyForTheFlushOfTheEpochBefore) {
    genesis_.bft.epoch_blocks = 4;
    start(EngineKind::bft);
    machine_->lanes.stalled = env::Lane::bulk;
    const auto epochs_after = [this](uint64_t height) {
        execute_to(height);
        receive(2, peer_->certificate(height));
        run_lanes();
        return got<consensus::MembersChanged>().size();
    };
    EXPECT_EQ(epochs_after(4), 1U);
    EXPECT_EQ(epochs_after(8), 1U);
    machine_->lanes.stalled.reset();
    run_lanes();
    ASSERT_EQ(got<consensus::MembersChanged>().size(), 2U);
    EXPECT_EQ(got<consensus::MembersChanged>()[1].boundary, Height(8));
}

TEST_F(FinalityByCertificates, MembersThatNeedEachOtherFlushAtTheEndOfEachEpoch) {
    genesis_.bft.epoch_blocks = 4;
    genesis_.members.members.pop_back();
    start(EngineKind::bft);
    machine_->lanes.stalled = env::Lane::bulk;
    execute_to(4);
    receive(2, peer_->certificate(4));
    run_lanes();
    EXPECT_TRUE(got<consensus::MembersChanged>().empty());
    machine_->lanes.stalled.reset();
    run_lanes();
    EXPECT_EQ(got<consensus::MembersChanged>().size(), 1U);
}

TEST_F(FinalityByCertificates, CheckpointsAreReplacedTwoEpochsBelowTheNewestCertifiedBlock) {
    genesis_.bft.epoch_blocks = 4;
    start(EngineKind::bft);
    const auto checkpoint = [this](uint64_t height) {
        return ledger::LedgerView(machine_->store.snapshot()).checkpoint(Height(height));
    };
    execute_to(16);
    EXPECT_EQ(checkpoint(1), TestLedger::checkpoint(1)) << "no block is certified";
    for (uint64_t height = 1; height <= 13; ++height) receive(2, peer_->certificate(height));
    execute_to(20);
    EXPECT_EQ(checkpoint(0), Bytes{});
    EXPECT_EQ(checkpoint(1), unchecked_checkpoint());
    EXPECT_EQ(checkpoint(4), unchecked_checkpoint());
    EXPECT_EQ(checkpoint(5), TestLedger::checkpoint(5));
}

TEST_F(FinalityByCertificates, TheEngineLearnsOfOtherMembersOnceTheirBlockIsFlushed) {
    start();
    peer_->add_removal_of(4);
    execute_to(1);
    machine_->lanes.stalled = env::Lane::bulk;
    receive(2, peer_->certificate(1));
    run_lanes();
    EXPECT_TRUE(got<consensus::MembersChanged>().empty());
    machine_->lanes.stalled.reset();
    run_lanes();
    EXPECT_EQ(got<consensus::MembersChanged>().size(), 1U);
}

TEST_F(FinalityByCertificates, TheEngineLearnsOfFetchedBlocksOnceTheyAreFlushed) {
    start();
    peer_->add_removal_of(4);
    peer_->grow_to(2);
    machine_->lanes.stalled = env::Lane::bulk;
    fetch(peer_->reply(1, 2));
    run_lanes();
    EXPECT_TRUE(got<consensus::Synced>().empty());
    machine_->lanes.stalled.reset();
    run_lanes();
    const consensus::Synced synced = got<consensus::Synced>().at(0);
    EXPECT_EQ(synced.position, Height(2));
    EXPECT_EQ(synced.checkpoint, TestLedger::checkpoint(2));
    EXPECT_EQ(synced.members.voters.size(), 3U);
    EXPECT_EQ(synced.origin, consensus::Origin{.proposer = NodeId(2)});
}

TEST_F(FinalityByCertificates, TheEngineContinuesNeitherAtGenesisNorAtAnUncheckedCheckpoint) {
    start();
    fetch({.lowest = Height(1)});
    peer_->grow_to(1);
    BlocksReply reply = peer_->reply(1, 1);
    reply.blocks[0].checkpoint = unchecked_checkpoint();
    fetch(reply);
    run_lanes();
    EXPECT_EQ(node().head(), Height(1));
    EXPECT_TRUE(got<consensus::Synced>().empty());
}

TEST_F(FinalityByCertificates, AFetchedBlockThatExecutesToAnotherHashStopsTheNode) {
    start();
    peer_->grow_to(1);
    BlocksReply reply = peer_->reply(1, 1);
    reply.blocks[0].header.state_root = other_hash;
    fetch(reply);
    run_lanes();
    ASSERT_TRUE(machine_->stopped);
    EXPECT_EQ(machine_->stopped->code, errc::diverged);
    EXPECT_TRUE(machine_->stopped->detail.contains(
        "here, not to " + to_hex0x(header_hash(reply.blocks[0].header).view())));
    EXPECT_TRUE(machine_->blocks.empty());
}

TEST_F(FinalityByCertificates, ABlockOfAPeerThatStillUsesTheFirstRulesStopsNothing) {
    start();
    peer_->add_vote_for_newest_rules();
    peer_->grow_to(2);
    BlocksReply reply = peer_->reply(1, 2);
    chain::Header& outdated = reply.blocks[1].header;
    put_extra(outdated, extra_of(outdated).value(), {});
    fetch(reply);
    run_lanes();
    EXPECT_FALSE(machine_->stopped);
    EXPECT_EQ(machine_->status().head_hash, peer_->hash(2));
}

TEST_F(FinalityByCertificates, AFetchedCertificateThatDoesNotHoldIsCountedAndItsBlockAttested) {
    start();
    peer_->grow_to(1);
    BlocksReply reply = peer_->reply(1, 1);
    reply.blocks[0].certificate = peer_->certificate(1, {2, 3});
    fetch(reply);
    run_lanes();
    EXPECT_EQ(refused(), 1U);
    EXPECT_EQ(machine_->status().counters.attestations_made, 1U);
}

TEST_F(FinalityByCertificates, TheBaseFeeForProposalsFollowsTheHead) {
    start();
    chain::Transaction cheap = make_transaction(1, 0, account(9), 1)->transaction;
    cheap.max_fee_per_gas = U256(600'000'000);
    ASSERT_TRUE(chain::sign_transaction(cheap, account_key(1)));
    execute_to(4);  // each empty block lowers the fee by an eighth
    EXPECT_TRUE(node().submit(std::make_shared<const chain::RecoveredTransaction>(
        chain::recover_transaction(encode_transaction(cheap), genesis_.tx_rules()).value())));
    ASSERT_TRUE(proposes());
    const Buffer payload = got<consensus::PayloadReady>().back().payload;
    EXPECT_EQ(chain::decode_payload(*payload)->transactions.size(), 1U);
}

TEST_F(FinalityByCertificates, AtTheLastBlockBeforeARecoveryTheNodeIsToStartAgain) {
    make(EngineKind::raft, 1);
    peer_->grow_to(2);
    ASSERT_TRUE(TestLedger(machine_->store, genesis_).ledger().adopt({peer_->recovery_without(4)}));
    machine_->device.quarantine();
    ASSERT_TRUE(journal::Journal::create(
        machine_->device, {.genesis = peer_->recovery_without(4).name(), .node = NodeId(1)},
        journal::JoinMode::newborn, 1));
    machine_->start();
    clock_.advance(2s);
    node().on_tick();
    receive(2, peer_->reply(1, 1));
    run_lanes();
    EXPECT_FALSE(machine_->is_to_start_again);
    clock_.advance(2s);
    node().on_tick();
    receive(3, peer_->reply(2, 2));
    run_lanes();
    EXPECT_TRUE(machine_->is_to_start_again);
}

TEST_F(FinalityByCertificates, RulesThatTheProgramDoesNotKnowStopTheNode) {
    make(EngineKind::raft, 1);
    --machine_->newest_rules.number;
    restart();
    peer_->add_vote_for_newest_rules();
    execute_to(1);
    ASSERT_TRUE(machine_->stopped);
    EXPECT_EQ(machine_->stopped->code, ledger::errc::unknown_rules);
}

class NewParameters : public NodeWithPlayedEngine {
  protected:
    /// Block 1 decides on a gas limit for block 3.
    consensus::TimingChanged change_gas_limit(EngineKind engine) {
        genesis_.rules = chain::newest_rules;
        genesis_.bft.epoch_blocks = 2;
        genesis_.bft.delta_ms = 200;
        start(engine);
        peer_->add(
            {peer_->call(1, ledger::parameters_address(),
                         ledger::testing::approved_decision(
                             chain::genesis_hash(genesis_), 1,
                             {.from = Height(3), .changes = {{"gasLimit", U256(10'000'000)}}},
                             {account_key(1), account_key(2), account_key(3)}))});
        execute_to(1);
        EXPECT_TRUE(got<consensus::TimingChanged>().empty());
        execute_to(2);
        return got<consensus::TimingChanged>().at(0);
    }
};

TEST_F(NewParameters, ReachTheEngineTheApplicationAndTheLog) {
    const consensus::TimingChanged timing = change_gas_limit(EngineKind::raft);
    EXPECT_EQ(timing.election_timeout, 300ms);
    EXPECT_EQ(timing.heartbeat, 50ms);
    EXPECT_EQ(timing.empty_interval, 1s);
    EXPECT_EQ(timing.payload_bytes_max, 1'000'000U);
    EXPECT_EQ(machine_->in_force.gas_limit, 10'000'000U);
    EXPECT_TRUE(logged("from block 3 on gasLimit is 10000000, not 30000000"));
}

TEST_F(NewParameters, LimitTheGasOfPendingTransactions) {
    change_gas_limit(EngineKind::raft);
    chain::RecoveredTransaction large = *make_transaction(2, 0, account(9), 0);
    large.transaction.gas_limit = 10'000'001;
    EXPECT_FALSE(node().submit(std::make_shared<const chain::RecoveredTransaction>(large)));
    EXPECT_TRUE(node().submit(make_transaction(2, 0, account(9), 0)));
}

TEST_F(NewParameters, GiveAByzantineEngineATimeOutOfTwoDeltas) {
    const consensus::TimingChanged timing = change_gas_limit(EngineKind::bft);
    EXPECT_EQ(timing.delta, 200ms);
    EXPECT_EQ(timing.election_timeout, 400ms);
}

TEST_F(FinalityByCertificates, ProposalsEndAboveTheLargestLagAndResumeWithACertificate) {
    genesis_.parameters.certificate_lag_max = 4;
    start();
    execute_to(4);
    EXPECT_TRUE(proposes());
    execute_to(5);
    EXPECT_FALSE(proposes());
    emit({consensus::NeedPayload{.request_id = RequestId(9), .bytes_max = 1000}});
    clock_.advance(2s);
    receive(2, peer_->certificate(1));
    EXPECT_EQ(got<consensus::PayloadReady>().size(), 2U);
}

TEST_F(FinalityByCertificates, ADisputedBlockEndsProposals) {
    start();
    execute_to(1);
    for (const uint8_t from : {uint8_t{2}, uint8_t{3}, uint8_t{4}})
        receive(from, Attestations{{peer_->attestation(from, 1, Hash32{{from}})}});
    run_lanes();
    EXPECT_FALSE(proposes());
    EXPECT_TRUE(logged("different hashes for block 1"));
}

TEST_F(FinalityByCertificates, WithSixteenBlocksToExecuteProposalsWaitForTheNextExecution) {
    start();
    for (uint64_t height = 1; height <= 15; ++height) emit({delivery(height)});
    EXPECT_TRUE(proposes());
    emit({delivery(16)});
    EXPECT_FALSE(proposes());
    EXPECT_TRUE(node().submit(make_transaction(1, 0, account(9), 1)));
    emit({consensus::NeedPayload{.request_id = RequestId(9), .bytes_max = 1000}});
    run_lanes();
    EXPECT_EQ(got<consensus::PayloadReady>().size(), 2U);
}

TEST_F(FinalityByCertificates, JournalRecordsAreForgottenOnceTheirBlocksAreExecutedAndFlushed) {
    start();
    emit({delivery(1), consensus::Forget{consensus::Token(1)}});
    EXPECT_EQ(jobs(env::Lane::bulk), 0U);
    while (machine_->lanes.run_one(env::Lane::execute)) {
    }
    EXPECT_EQ(jobs(env::Lane::journal), 0U);
    ASSERT_TRUE(machine_->lanes.run_one(env::Lane::bulk));
    EXPECT_EQ(jobs(env::Lane::journal), 1U);
    machine_->lanes.stalled = env::Lane::bulk;
    execute_to(2);
    EXPECT_EQ(jobs(env::Lane::bulk), 0U);
    emit({consensus::Forget{consensus::Token(2)}});
    EXPECT_EQ(jobs(env::Lane::bulk), 1U);
}

TEST_F(FinalityByCertificates, OldBlocksAreDeletedEvery64BlocksIfTheyAreCertified) {
    make(EngineKind::raft, 1);
    restart(16);
    const auto lowest_at = [this](uint64_t certified, uint64_t head) {
        execute_to(head - 1);
        ledger::vouch(machine_->store, Height(certified));
        restart(16);
        execute_to(head);
        return stored().lowest_block().value;
    };
    EXPECT_EQ(lowest_at(62, 63), 0U);
    EXPECT_EQ(lowest_at(62, 64), 48U);
    EXPECT_EQ(lowest_at(100, 128), 100U);
}

TEST_F(FinalityByCertificates, ManyOldBlocksAreDeletedInStepsWithoutWaitingForNewOnes) {
    start();
    execute_to(99);
    ledger::vouch(machine_->store, Height(99));
    restart(16);
    portion_factor = 1;
    emit({delivery(100)});
    while (stored().lowest_block() == Height(0)) ASSERT_TRUE(machine_->lanes.run_any());
    EXPECT_LT(stored().lowest_block(), Height(42));
    run_lanes();
    EXPECT_EQ(stored().lowest_block(), Height(84));
}

TEST_F(FinalityByCertificates, DeletionBeginsAgainAfterItsLastStep) {
    start();
    execute_to(19);
    ledger::vouch(machine_->store, Height(19));
    restart(16);
    portion_factor = 1;
    for (uint64_t height = 20; height <= 24; ++height) emit({delivery(height)});
    run_lanes();
    EXPECT_EQ(stored().lowest_block(), Height(8));
}

TEST_F(FinalityByCertificates, AWaitingFeedRequestIsServedByACertificateAndAfterARestart) {
    start();
    execute_to(1);
    receive(3, FeedRequest{Height(1)});
    receive(2, peer_->certificate(1));
    node().on_tick();
    run_lanes();
    EXPECT_TRUE(sent().contains("FeedReply [1] to 3"));
    restart();
    receive(3, FeedRequest{Height(1)});
    run_lanes();
    EXPECT_TRUE(sent().contains("FeedReply [1] to 3"));
}

TEST_F(FinalityByCertificates, AMemberExploresAfterTwoSecondsOrWithALeaderAfterFourIntervals) {
    start();
    const auto explores_after = [this](Duration time) {
        clock_.advance(time);
        node().on_tick();
        const bool has_requested = sent().contains("BlocksRequest");
        for (const uint64_t from : {2U, 3U, 4U}) receive(from, BlocksReply{});
        return has_requested;
    };
    clock_.advance(1s);
    execute_to(1);
    EXPECT_FALSE(explores_after(2s - moment));
    EXPECT_TRUE(explores_after(moment));
    engine_->known = NodeId(2);
    EXPECT_FALSE(explores_after(4s - moment));
    EXPECT_TRUE(explores_after(moment));
}

TEST_F(FinalityByCertificates, TheWaitBeforeExploringBeginsWhenAFetchEnds) {
    start();
    emit({consensus::CatchUp{Height(1), Height(0), NodeId(2)}});
    clock_.advance(1500ms);
    node().on_tick();
    receive(2, BlocksReply{});
    clock_.advance(1500ms);
    wire_.items.clear();
    node().on_tick();
    EXPECT_EQ(sent(), "");
}

TEST_F(FinalityByCertificates, ANodeWithoutASeatWakesToExploreAndSoonerAfterItFoundBlocks) {
    start(EngineKind::raft, 5);
    peer_->grow_to(1);
    peer_->certify(1);
    EXPECT_EQ(time_until_sent("BlocksRequest"), 1s);
    clock_.advance(7ms);
    receive(1, peer_->reply(1, 1));
    run_lanes();
    EXPECT_EQ(time_until_sent("BlocksRequest"), 250ms);
}

TEST_F(FinalityByCertificates, ANodeWakesToSendItsAttestationAndToRepeatARequest) {
    start();
    node().on_tick();
    clock_.advance(7ms);
    execute_to(1);
    EXPECT_EQ(time_until_sent("Attestations"), 20ms);
    emit({consensus::CatchUp{Height(2), Height(9), NodeId(2)}});
    EXPECT_EQ(time_until_sent("BlocksRequest"), 2s);
}

TEST_F(FinalityByCertificates, AMemberOfAPrivateLedgerNeverExplores) {
    start(EngineKind::hosted);
    clock_.advance(1h);
    node().on_tick();
    EXPECT_EQ(sent(), "");
}

TEST_F(FinalityByCertificates, ANodeWithoutASeatIsSyncingOnlyBeyond256Blocks) {
    start(EngineKind::raft, 5);
    emit({consensus::CatchUp{Height(1), Height(256), NodeId(2)}});
    EXPECT_EQ(machine_->status().state, NodeState::running);
    EXPECT_EQ(machine_->status().sync_target, Height(256));
    emit({consensus::CatchUp{Height(1), Height(257), NodeId(2)}});
    EXPECT_EQ(machine_->status().state, NodeState::syncing);
}

TEST_F(FinalityByCertificates, AMemberOfAPrivateLedgerIsInTouchAtTheHeadOrForFiveSeconds) {
    start(EngineKind::hosted);
    execute_to(2);
    const auto attestation = [this](uint64_t from, uint64_t height) {
        return peer_->attestation(from, height, peer_->hash(height));
    };
    receive(4, Attestations{});
    EXPECT_EQ(machine_->status().members_in_touch, 1U);
    receive(2, Attestations{{attestation(2, 1), attestation(2, 2)}});
    receive(3, Attestations{{attestation(3, 1)}});
    clock_.advance(5s - moment);
    EXPECT_EQ(machine_->status().members_in_touch, 3U);
    clock_.advance(moment);
    EXPECT_EQ(machine_->status().members_in_touch, 2U);
}

TEST_F(FinalityByCertificates, TheStatusCountsBlocksWithoutCertificates) {
    start();
    execute_to(3);
    receive(2, peer_->certificate(1));
    const NodeStatus status = machine_->status();
    EXPECT_EQ(status.certified, Height(1));
    EXPECT_TRUE(status.is_member && !status.is_observer);
    EXPECT_TRUE(std::ranges::any_of(status.queues, [](const auto& queue) {
        return queue.first == "uncertified" && queue.second == 2;
    }));
}

TEST_F(FinalityByCertificates, AnObserverRequestsBlocksAtOnceAndReportsItsPosition) {
    make(EngineKind::raft, 5);
    machine_->observer.on = true;
    restart();
    node().on_neighbours(nodes({1, 2, 3}));
    EXPECT_EQ(sent(), "FeedRequest 1 to 3");
    peer_->add();
    peer_->add_removal_of(4);
    peer_->certify(2);
    receive(3, FeedReply{.from = Height(1), .blocks = peer_->blocks(1, 2)});
    run_lanes();
    EXPECT_EQ(sent(), "FeedRequest 3 to 3");
    const NodeStatus status = machine_->status();
    EXPECT_TRUE(status.is_observer);
    EXPECT_EQ(status.agreement.final, Height(2));
    EXPECT_EQ(status.agreement.last, Height(2));
    EXPECT_EQ(status.agreement.members_epoch, 1U);
    EXPECT_FALSE(logged("this node is no member"));
    clock_.advance(7ms);
    node().on_tick();
    EXPECT_EQ(time_until_sent("BlocksRequest max"), 1s);
}

TEST_F(FinalityByCertificates, ABusyNodeRefusesRequestsOfAFollowerButNotItsBlocks) {
    genesis_ = make_genesis(3);
    genesis_.bft.policy = chain::Policy::pos;
    start(EngineKind::bft);
    const chain::Member four = member(4);
    peer_->add({make_transaction(
        4, 0, ledger::staking_address(), 1'000'000'000'000'000'000,
        ledger::encode_bond(four.id, four.voting_key, four.transport_key, four.endpoint))});
    execute_to(1);
    ASSERT_EQ(machine_->followers.size(), 1U);
    for (int i = 0; i < 32; ++i) receive(4, BlocksRequest{Height(1)});
    receive(2, BlocksRequest{Height(1)});
    receive(4, BlocksReply{});
    receive(4, Transactions{{make_transaction(1, 0, account(9), 1)->raw}});
    EXPECT_EQ(refused(), 0U);
    receive(4, BlocksRequest{Height(1)});
    EXPECT_EQ(refused(), 1U);
    run_lanes();
    receive(4, Attestations{});
    EXPECT_EQ(refused(), 2U);
}

class FinalityByWork : public NodeWithPlayedEngine {
  protected:
    void SetUp() override {
        genesis_.pow.final_depth = 3;
        start(EngineKind::pow);
    }
    static consensus::Seal seal(uint64_t id) {
        consensus::Seal work{.request_id = RequestId(id), .header = Bytes(80)};
        work.target.fill(0xff);
        return work;
    }
    consensus::Check check(uint64_t id, uint64_t height) {
        return {.request_id = RequestId(id), .payload = delivery(height).payload};
    }
};

TEST_F(FinalityByWork, OnlyItsOwnCancellationStopsASearch) {
    emit({seal(1), consensus::Cancel{RequestId(2)}});
    machine_->miner.find();
    EXPECT_EQ(got<consensus::Sealed>().at(0).request_id, RequestId(1));
    emit({seal(3), consensus::Cancel{RequestId(3)}});
    EXPECT_FALSE(machine_->miner.is_busy());
}

TEST_F(FinalityByWork, ANonceThatIsFoundAfterTheCancellationIsDropped) {
    emit({seal(1)});
    HandMiner late = machine_->miner;
    emit({consensus::Cancel{RequestId(1)}});
    late.find();
    EXPECT_TRUE(got<consensus::Sealed>().empty());
}

TEST_F(FinalityByWork, ACheckWaitsForAllDeliveredBlocksAndIsDoneOnce) {
    emit({delivery(1), delivery(2), check(7, 3), consensus::Cancel{RequestId(6)}});
    EXPECT_TRUE(got<consensus::Checked>().empty());
    run_lanes();
    execute_to(3);
    ASSERT_EQ(got<consensus::Checked>().size(), 1U);
    EXPECT_EQ(got<consensus::Checked>()[0].verdict, consensus::Verdict::ok);
}

TEST_F(FinalityByWork, ACheckWaitsForADeliveryThatWaitsForTheJournal) {
    emit({consensus::Persist{consensus::Token(1), make_buffer({1})}, delivery(1)});
    emit({check(7, 2)});
    run_lanes();
    EXPECT_EQ(got<consensus::Checked>().at(0).verdict, consensus::Verdict::ok);
}

TEST_F(FinalityByWork, ACancelledCheckIsNotDone) {
    emit({delivery(1), check(7, 2), consensus::Cancel{RequestId(7)}});
    run_lanes();
    EXPECT_TRUE(got<consensus::Checked>().empty());
}

TEST_F(FinalityByWork, ForgettingAndFetchingWaitUntilTheLedgerIsLevel) {
    execute_to(1);
    emit({consensus::Revert{Height(0)}, consensus::Forget{consensus::Token(1)},
          consensus::CatchUp{Height(1), Height(9), NodeId(2)}});
    EXPECT_EQ(jobs(env::Lane::bulk), 0U);
    EXPECT_EQ(sent(), "");
    machine_->lanes.run_one(env::Lane::execute);
    EXPECT_EQ(jobs(env::Lane::bulk), 1U);
    EXPECT_EQ(sent(), "BlocksRequest 1 to 2");
    EXPECT_EQ(machine_->status().sync_target, Height(9));
}

TEST_F(FinalityByWork, AProposalWaitsUntilTheLedgerIsLevel) {
    EXPECT_TRUE(node().submit(make_transaction(1, 0, account(9), 1)));
    emit({delivery(1), consensus::NeedPayload{.request_id = RequestId(9), .bytes_max = 1000}});
    EXPECT_TRUE(got<consensus::PayloadReady>().empty());
    run_lanes();
    EXPECT_EQ(got<consensus::PayloadReady>().size(), 1U);
}

TEST_F(FinalityByWork, ARollBackMovesTheHeadAndReturnsTheTransactions) {
    peer_->add();
    peer_->add_payment();
    execute_to(3);
    EXPECT_EQ(machine_->status().counters.transactions_executed, 1U);
    EXPECT_EQ(machine_->blocks.size(), 3U);
    emit({consensus::Revert{Height(1)}});
    run_lanes();
    const NodeStatus status = machine_->status();
    EXPECT_EQ(status.head_hash, peer_->hash(1));
    EXPECT_EQ(status.counters.blocks_rolled_back, 2U);
    EXPECT_EQ(status.pending_transactions, 1U);
    EXPECT_EQ(machine_->rolled_back.at(0)->blocks.size(), 2U);
}

TEST_F(FinalityByWork, NewRulesComeAndGoWithTheBlockThatCountsTheVotes) {
    const chain::RuleSet wanted = ledger::next_to_signal({}, chain::newest_rules);
    const Height counting(ledger::work_vote(genesis_).blocks + genesis_.pow.final_depth);
    peer_->time_ms = ledger::signalling_time(peer_->time_ms, wanted);
    execute_to(counting.value);
    EXPECT_EQ(machine_->status().rules, wanted);
    emit({consensus::Revert{counting.previous()}});
    run_lanes();
    EXPECT_EQ(machine_->status().rules, chain::RuleSet{});
}

TEST_F(FinalityByWork, ARollBackThatTheLedgerRefusesStopsTheNode) {
    execute_to(2);
    ledger::put_final(machine_->store, Height(2));
    emit({consensus::Revert{Height(1)}});
    run_lanes();
    ASSERT_TRUE(machine_->stopped);
    EXPECT_EQ(machine_->stopped->code, ledger::errc::already_final);
    EXPECT_EQ(node().head(), Height(2));
}

TEST_F(FinalityByWork, AnEngineRestartsWithTheCheckpointsFromTheFinalBlockOn) {
    execute_to(4);
    emit({consensus::Final{Height(2)}});
    run_lanes();
    restart();
    EXPECT_EQ(base_.applied, Height(4));
    EXPECT_EQ(base_.final, Height(2));
    EXPECT_EQ(base_.checkpoint, TestLedger::checkpoint(4));
    EXPECT_EQ(base_.earlier, (std::vector{TestLedger::checkpoint(2), TestLedger::checkpoint(3)}));
}

TEST_F(FinalityByWork, OnlyFinalBlocksAreDeleted) {
    restart(16);
    execute_to(63);
    emit({consensus::Final{Height(40)}});
    execute_to(64);
    EXPECT_EQ(stored().lowest_block(), Height(40));
}

TEST_F(FinalityByWork, TheEngineLearnsOfNeighboursAndOfTheSwitchForMining) {
    node().on_neighbours(nodes({2, 3}));
    EXPECT_EQ(got<consensus::Neighbours>().at(0).reachable, nodes({2, 3}));
    EXPECT_TRUE(node().set_mining(true) && node().set_mining(false));
    EXPECT_EQ(got<consensus::Admin>().at(0).action, consensus::AdminAction::start_mining);
    EXPECT_EQ(got<consensus::Admin>().at(1).action, consensus::AdminAction::stop_mining);
}

TEST_F(FinalityByWork, CertificatesAreRefusedAndEachNodeCountsAsAMember) {
    receive(2, Certificates{});
    EXPECT_EQ(refused(), 1U);
    EXPECT_TRUE(machine_->status().is_member);
    EXPECT_TRUE(std::ranges::any_of(machine_->status().queues, [](const auto& queue) {
        return queue.first == "uncertified" && queue.second == 0;
    }));
}

TEST_F(FinalityByWork, TheStatusNamesTheRepairIfNoPeerKeepsTheMissingBlocks) {
    EXPECT_FALSE(machine_->status().agreement.note.contains("holdfast restore"));
    fetch({.lowest = Height(5), .head = Height(9)});
    EXPECT_TRUE(machine_->status().agreement.note.contains("holdfast restore"));
}

/// The peers have blocks 1 to 4.
class ExaminedBlocks : public MachineAmongPeers {
  protected:
    void SetUp() override {
        make(EngineKind::bft, 1);
        peer_->grow_to(4);
        blocks_ = peer_->blocks(2, 3);
    }
    CheckedBlocks examined(std::optional<uint64_t> named = {}) {
        std::optional<Context::RecoveryPoint> point;
        if (named) point = {.height = Height(*named), .block = peer_->hash(*named)};
        return examine(blocks_, Height(2), Height(9), genesis_.members,
                       chain::genesis_hash(genesis_), point);
    }
    std::vector<SyncBlock> blocks_;
};

TEST_F(ExaminedBlocks, ABlockThatOperatorsNamedCountsOnlyWithinTheReply) {
    EXPECT_EQ(examined(1).certified, 0U);
    EXPECT_EQ(examined(2).certified, 1U);
    EXPECT_EQ(examined(3).certified, 2U);
    EXPECT_EQ(examined(4).certified, 0U);
    EXPECT_EQ(examined(1).error + examined(4).error, "");
}

TEST_F(ExaminedBlocks, CertificatesPlayNoPartUpToABlockThatOperatorsNamed) {
    blocks_[0].certificate = peer_->certificate(2);
    EXPECT_EQ(examined(3).certified, 2U);
}

TEST_F(ExaminedBlocks, TheNewestCertificateDecides) {
    blocks_[0].certificate = peer_->certificate(2);
    EXPECT_EQ(examined().certified, 1U);
    blocks_[1].certificate = peer_->certificate(3);
    EXPECT_EQ(examined().certified, 2U);
}

TEST_F(ExaminedBlocks, AValidCertificateOfAnotherHeightOrHashIsAnError) {
    for (const auto& certificate : {peer_->certificate(2, {1, 2, 3}, peer_->hash(3)),
                                    peer_->certificate(3, {1, 2, 3}, other_hash)}) {
        blocks_[1].certificate = certificate;
        EXPECT_EQ(examined().error, "it sent a certificate that does not hold");
    }
}

TEST_F(ExaminedBlocks, ABlockOfAnotherHeightIsAnError) {
    blocks_ = peer_->blocks(3, 4);
    EXPECT_EQ(examined().error, "it sent blocks out of order");
}

TEST_F(ExaminedBlocks, WhereAMajorityCertifiesAMajorityMustHaveExecutedABlock) {
    const std::vector<Hash32> hashes = examined().hashes;
    UncertifiedBlocks reports;
    const auto believed_after = [&](uint64_t from) {
        reports.note(NodeId(from), Height(2), hashes);
        return reports.believed(Height(2), hashes, genesis_.members, chain::QuorumRule::majority);
    };
    EXPECT_EQ(believed_after(1), 0U);
    EXPECT_EQ(believed_after(2), 0U);
    EXPECT_EQ(believed_after(3), 2U);
    reports.forget(Height(2));
    EXPECT_EQ(reports.believed(Height(2), hashes, genesis_.members), 2U);
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::finality_tests
