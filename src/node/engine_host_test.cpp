// The host's side of the contract: what waits for what, and which broken rules end the process.
#include "node/engine_host.h"

#include <gtest/gtest.h>

#include "base/overload.h"
#include "node/testing/engines_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using consensus::Deliver;
using consensus::Effects;
using consensus::Final;
using consensus::Input;
using consensus::Persist;
using consensus::Send;
using consensus::Token;

/// Writes down, in order, what it is asked to do.
class Recorder final : public EngineClient {
  public:
    std::vector<std::string> seen;
    void on_effect(const consensus::Effect& effect) override {
        seen.push_back(std::visit(
            Overload{
                [](const Send& it) { return fmt::format("send {}", it.to); },
                [](const consensus::NeedPayload& it) {
                    return fmt::format("need {}", it.request_id);
                },
                [](const Deliver& it) { return fmt::format("deliver {}", it.position); },
                [](const Final& it) { return fmt::format("final {}", it.upto); },
                [](const consensus::Revert& it) { return fmt::format("revert {}", it.above); },
                [](const consensus::CatchUp& it) { return fmt::format("catch up {}", it.upto); },
                [](const auto&) { return std::string("another"); },
            },
            effect));
    }
};

class EngineHostTest : public ::testing::Test {
  protected:
    EngineHostTest() : journal_(device_), host_(journal_, lanes_, clock_, recorder_) {
        const journal::Identity identity{.genesis = {}, .node = NodeId(1)};
        EXPECT_TRUE(journal::Journal::create(device_, identity, journal::JoinMode::newborn, 7));
        EXPECT_TRUE(journal_.open(identity, 8));
    }
    /// Makes the engine answer each Tick with the next of these lists. `final`: it may revert.
    void script(std::vector<Effects> lists, std::optional<Height> final = {}) {
        auto left = std::make_shared<std::deque<Effects>>(lists.begin(), lists.end());
        host_.start(
            std::make_unique<ScriptedEngine>([this, left](const Input& input, Effects& out) {
                if (const auto* durable = std::get_if<consensus::Durable>(&input))
                    recorder_.seen.push_back(fmt::format("durable {}", durable->token));
                if (std::holds_alternative<consensus::Synced>(input))
                    recorder_.seen.emplace_back("synced");
                if (std::holds_alternative<consensus::Received>(input))
                    recorder_.seen.emplace_back("received");
                if (!std::holds_alternative<consensus::Tick>(input) || left->empty()) return;
                out = left->front();
                left->pop_front();
            }),
            {}, final.value_or(Height(0)), final);
    }
    void tick() { host_.step(consensus::Tick{}); }
    std::vector<std::string> take() { return std::exchange(recorder_.seen, {}); }

    static Persist persist(uint64_t token) {
        return {.token = Token(token), .record = make_buffer({1, 2, 3})};
    }
    static Send send(uint64_t to, Duration delay_max = {}) {
        return {.to = NodeId(to), .bytes = make_buffer({}), .delay_max = delay_max};
    }
    static Deliver deliver(uint64_t position) {
        return {.position = Height(position),
                .payload = make_buffer({}),
                .origin = {},
                .checkpoint = {}};
    }

    env::MemoryDevice device_;
    journal::Journal journal_;
    ManualLanes lanes_;
    FakeClock clock_;
    Recorder recorder_;
    EngineHost host_;
};

using Seen = std::vector<std::string>;

TEST_F(EngineHostTest, WhatStandsBehindAPersistWaitsForTheDisk) {
    script({{persist(1), send(2)}});
    tick();
    EXPECT_EQ(take(), Seen{});
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(take(), (Seen{"send 2", "durable 1"}));
}

TEST_F(EngineHostTest, MeasuresHowLongRecordsWaitForTheDisk) {
    script({{persist(1)}, {persist(2)}, {persist(3)}});
    for (int records = 0; records < 3; ++records) {
        tick();
        clock_.advance(10ms);
    }
    EXPECT_EQ(host_.journal_wait(), 30ms);
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(host_.journal_wait(), 20ms);
    clock_.advance(1min);
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(host_.journal_wait(), 0ms);
    const SyncTimes& times = host_.sync_times();
    EXPECT_EQ(times.sum_us, 60'030'000U);
    EXPECT_EQ(times.counts.at(7), 1U) << "up to " << SyncTimes::bounds_us.at(7);
    EXPECT_EQ(times.counts.back(), 1U);
}

TEST_F(EngineHostTest, WhatStandsBeforeAPersistGoesAtOnce) {
    script({{send(2), persist(1)}});
    tick();
    EXPECT_EQ(take(), Seen{"send 2"});
}

TEST_F(EngineHostTest, AnotherListDoesNotWaitForAnEarlierPersist) {
    script({{persist(1), send(2)}, {send(3)}});
    tick();
    tick();
    EXPECT_EQ(take(), Seen{"send 3"});
}

TEST_F(EngineHostTest, AMessageThatMayWaitLeavesWithTheNextOneToItsNode) {
    script({{send(2, 5ms), send(3, 5ms), persist(1), send(2)}, {send(3)}});
    tick();
    EXPECT_EQ(take(), Seen{});
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(take(), (Seen{"send 2", "send 2", "durable 1"}));
    tick();
    EXPECT_EQ(take(), (Seen{"send 3", "send 3"}));
    EXPECT_EQ(host_.deadline(), std::nullopt);
}

TEST_F(EngineHostTest, NeitherASlowDiskNorLaterMessagesMakeItWaitLonger) {
    script({{send(2, 5ms), persist(1), send(2)}, {send(3, 5ms)}});
    tick();
    clock_.advance(4ms);
    tick();
    host_.on_tick();
    EXPECT_EQ(take(), Seen{});
    clock_.advance(1ms);
    EXPECT_EQ(host_.deadline(), clock_.now());
    host_.on_tick();
    EXPECT_EQ(take(), (Seen{"send 2", "send 3"}));
}

TEST_F(EngineHostTest, AStoppedHostDropsWaitingMessages) {
    script({{send(2, 5ms)}});
    tick();
    host_.stop();
    clock_.advance(5ms);
    host_.on_tick();
    EXPECT_EQ(take(), Seen{});
    EXPECT_EQ(host_.deadline(), std::nullopt);
}

TEST_F(EngineHostTest, DeliveriesKeepTheirOrderAcrossLists) {
    script({{persist(1), deliver(1)}, {deliver(2), send(3)}});
    tick();
    tick();
    EXPECT_EQ(take(), Seen{"send 3"});
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(take(), (Seen{"deliver 1", "deliver 2", "durable 1"}));
}

TEST_F(EngineHostTest, RecordsGatherWhileAGroupIsBeingSynced) {
    script({{persist(1), send(1)}, {persist(2), send(2)}, {persist(3), send(3)}});
    tick();
    tick();
    tick();
    EXPECT_EQ(lanes_.waiting(env::Lane::journal), 1U);
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(take(), (Seen{"send 1", "durable 1"}));
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(take(), (Seen{"send 2", "send 3", "durable 3"}));
    EXPECT_EQ(host_.journal_syncs(), 2U);
}

TEST_F(EngineHostTest, TheTimerIsOneDeadlineReplacedByTheNext) {
    const Instant soon = clock_.now() + 10ms;
    script({{consensus::SetTimer{soon + 5ms}, consensus::SetTimer{soon}}, {send(9)}});
    tick();
    EXPECT_EQ(host_.deadline(), soon);
    host_.on_tick();
    EXPECT_EQ(take(), Seen{});
    clock_.advance(10ms);
    host_.on_tick();
    EXPECT_EQ(take(), Seen{"send 9"});
    EXPECT_FALSE(host_.deadline());
}

TEST_F(EngineHostTest, AStoppedHostReleasesNothing) {
    script({{persist(1), send(2)}});
    tick();
    host_.stop();
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(take(), Seen{});
}

TEST_F(EngineHostTest, BlocksAreTakenBackInTheOrderOfDelivery) {
    script({{deliver(1), deliver(2), persist(1), Final{Height(1)}},
            {consensus::Revert{Height(1)}, deliver(2)}},
           Height(0));
    tick();
    tick();
    EXPECT_EQ(take(), (Seen{"deliver 1", "deliver 2"}));
    EXPECT_TRUE(host_.holds_orders());
    lanes_.run_one(env::Lane::journal);
    EXPECT_EQ(take(), (Seen{"final 1", "revert 1", "deliver 2", "durable 1"}));
    EXPECT_FALSE(host_.holds_orders());
}

TEST_F(EngineHostTest, WhileTheLedgerMovesWithoutItAnEngineReceivesNothing) {
    script({{persist(1), send(2)}, {deliver(6)}}, Height(0));
    tick();
    host_.pause();
    lanes_.run_one(env::Lane::journal);
    host_.step(consensus::Received{.from = NodeId(2), .bytes = make_buffer({})});
    EXPECT_EQ(take(), Seen{"send 2"});
    host_.resume({.position = Height(5), .checkpoint = {}, .members = {}});
    EXPECT_EQ(take(), (Seen{"synced", "durable 1"}));
    tick();
    EXPECT_EQ(take(), Seen{"deliver 6"});
}

using EngineHostDeathTest = EngineHostTest;

TEST_F(EngineHostDeathTest, WhatIsFinalIsNeverTakenBack) {
    script({{deliver(1), deliver(2), Final{Height(2)}}, {consensus::Revert{Height(1)}}}, Height(0));
    tick();
    EXPECT_DEATH(tick(), "rolls back what is final");
}

TEST_F(EngineHostDeathTest, TokensMustGrow) {
    script({{persist(2)}, {persist(2)}});
    tick();
    EXPECT_DEATH(tick(), "tokens must strictly increase");
}

TEST_F(EngineHostDeathTest, DeliveryMustNotSkip) {
    script({{deliver(2)}});
    EXPECT_DEATH(tick(), "skipped or repeated a position");
}

TEST_F(EngineHostDeathTest, FinalityMustNotRunAheadOrBack) {
    script({{deliver(1), Final{Height(1)}}, {Final{Height(0)}}, {}});
    tick();
    EXPECT_DEATH(tick(), "finality went backwards");
}

TEST_F(EngineHostDeathTest, AnEngineThatMayNotRevertMustNot) {
    script({{consensus::Revert{Height(0)}}});
    EXPECT_DEATH(tick(), "reverts");
}

}  // namespace
}  // namespace holdfast::node
