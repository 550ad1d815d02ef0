// Each engine gets the parameters of the genesis, and the keys and options of its node.
#include "node/engines/engines.h"

#include <set>

#include <gtest/gtest.h>

#include "node/shared/engine_view.h"

namespace holdfast::node::restored_engines {

using chain::EngineKind;

static crypto::NodeSeed seed_of(uint8_t id) {
    crypto::NodeSeed seed;
    seed.bytes[0] = id;
    return seed;
}

/// The engine of node 1, which is the only member unless a test adds others.
class RestoredEngine : public ::testing::Test {
  protected:
    RestoredEngine() {
        add_member(1);
        instance_.bytes.fill(7);
    }
    void add_member(uint8_t id) {
        first_.members.members.push_back({.id = NodeId(id),
                                          .voting_key = crypto::NodeKey(seed_of(id)).public_key(),
                                          .weight = 1});
    }
    void restore(EngineKind kind) {
        first_.engine = kind;
        if (present_) present_->engine = kind;
        base_.members = engine_members(first_.members);
        now_ = {};
        effects_.clear();
        records_.clear();
        request_.reset();
        engine_ = restore_engine(first_, options_,
                                 {.base = base_,
                                  .records = records_,
                                  .health = consensus::JournalHealth::intact,
                                  .incarnation = 42,
                                  .now = now_,
                                  .effects = effects_,
                                  .instance = instance_,
                                  .genesis = present_ ? &*present_ : nullptr});
        carry_out();
    }
    /// Plays the host: records are durable at once, and payloads are good.
    void carry_out() {
        while (!effects_.empty())
            for (const consensus::Effect& effect : std::exchange(effects_, {})) {
                if (const auto* it = std::get_if<consensus::SetTimer>(&effect)) timer_ = it->at;
                if (const auto* it = std::get_if<consensus::NeedPayload>(&effect)) request_ = *it;
                if (std::holds_alternative<consensus::Forget>(effect)) may_forget_ = true;
                if (const auto* it = std::get_if<consensus::Check>(&effect))
                    engine_->step(now_, consensus::Checked{it->request_id}, effects_);
                if (const auto* it = std::get_if<consensus::Persist>(&effect)) {
                    records_.push_back({it->token, it->record});
                    engine_->step(now_, consensus::Durable{it->token}, effects_);
                }
            }
    }
    void step(consensus::Input input) {
        engine_->step(now_, std::move(input), effects_);
        carry_out();
    }
    consensus::NeedPayload await_request() {
        for (int ticks = 0; ticks < 20 && !request_; ++ticks) {
            now_ = std::max(now_, timer_);
            step(consensus::Tick{});
        }
        return std::exchange(request_, {}).value();
    }
    void propose(const Bytes& payload) {
        step(consensus::PayloadReady{await_request().request_id, make_buffer(Bytes(payload))});
    }
    [[nodiscard]] uint64_t probed(std::string_view name) const {
        for (const auto& [one, value] : engine_->probe())
            if (one == name) return value;
        return UINT64_MAX;
    }
    [[nodiscard]] std::vector<Bytes> salvaged() const {
        const auto found =
            salvage_for(first_, instance_)(base_, {&records_, 1}, consensus::GapPolicy::refuse);
        std::vector<Bytes> payloads;
        for (const consensus::Ordered& one : found.value()) payloads.push_back(*one.payload);
        return payloads;
    }

    chain::Genesis first_;
    std::optional<chain::Genesis> present_;
    Hash32 instance_;
    EngineOptions options_{.self = NodeId(1), .voting_key = crypto::VotingKey(seed_of(1))};
    consensus::Base base_;
    Instant now_, timer_;
    bool may_forget_ = false;
    consensus::Effects effects_;
    consensus::JournalRecords records_;
    std::optional<consensus::NeedPayload> request_;
    std::unique_ptr<consensus::Engine> engine_;
};

TEST_F(RestoredEngine, IsTheOneThatTheGenesisNames) {
    for (const auto& [kind, field] :
         {std::pair(EngineKind::raft, "term"), std::pair(EngineKind::paxos, "round"),
          std::pair(EngineKind::bft, "final_view")}) {
        restore(kind);
        EXPECT_NE(probed(field), UINT64_MAX) << field;
    }
}

TEST_F(RestoredEngine, UsesThePresentParametersIfTheyHaveChanged) {
    first_.parameters.payload_bytes_max = 300'000;
    options_.mines = true;
    for (const auto kind :
         {EngineKind::raft, EngineKind::paxos, EngineKind::bft, EngineKind::pow}) {
        present_.reset();
        restore(kind);
        EXPECT_EQ(await_request().bytes_max, 300'000U) << to_string(kind);
        present_ = first_;
        present_->parameters.payload_bytes_max = 200'000;
        restore(kind);
        EXPECT_EQ(await_request().bytes_max, 200'000U) << to_string(kind);
    }
}

TEST_F(RestoredEngine, HasTheIncarnationOfItsJournal) {
    for (const auto kind : {EngineKind::raft, EngineKind::paxos}) {
        restore(kind);
        EXPECT_EQ(probed("incarnation"), 42U);
    }
}

TEST_F(RestoredEngine, DrawsItsElectionTimeoutFromTheGenesisAndTheSeed) {
    add_member(2);
    first_.parameters.election_timeout_ms = 7000;
    for (const auto kind : {EngineKind::raft, EngineKind::paxos}) {
        std::set<Instant> timers;
        for (options_.seed = 1; options_.seed <= 3; ++options_.seed) {
            restore(kind);
            EXPECT_TRUE(timer_ >= now_ + 7s && timer_ < now_ + 14s);
            timers.insert(timer_);
        }
        EXPECT_EQ(timers.size(), 3U);
    }
}

TEST_F(RestoredEngine, LeadsWithTheHeartbeatOfTheGenesis) {
    first_.parameters.heartbeat_ms = 70;
    for (const auto kind : {EngineKind::raft, EngineKind::paxos}) {
        restore(kind);
        await_request();
        EXPECT_EQ(timer_, now_ + 70ms);
    }
}

TEST_F(RestoredEngine, VotesWithTheKeyThatTheMembersKnow) {
    options_.other_voting_keys = {options_.voting_key};
    options_.voting_key = crypto::VotingKey(seed_of(9));
    restore(EngineKind::bft);
    propose({1, 2, 3});
    EXPECT_EQ(engine_->status().final, Height(1));
}

TEST_F(RestoredEngine, MinesOnlyIfItsNodeDoes) {
    restore(EngineKind::pow);
    EXPECT_EQ(engine_->status().role, "observer");
    options_.mines = true;
    restore(EngineKind::pow);
    EXPECT_EQ(engine_->status().role, "miner");
}

TEST_F(RestoredEngine, WritesAJournalFromWhichItsPayloadsAreSalvaged) {
    for (const auto kind : {EngineKind::raft, EngineKind::paxos, EngineKind::bft}) {
        restore(kind);
        propose({1, 2, 3});
        EXPECT_EQ(salvaged(), std::vector<Bytes>(1, {1, 2, 3})) << to_string(kind);
    }
}

TEST_F(RestoredEngine, SignsForTheInstanceOfItsLedger) {
    const auto last_record = [this] {
        restore(EngineKind::bft);
        propose({1, 2, 3});
        return *records_.back().bytes;
    };
    const Bytes before = last_record();
    EXPECT_EQ(last_record(), before);
    instance_.bytes.fill(8);
    EXPECT_NE(last_record(), before);
}

TEST_F(RestoredEngine, LetsTheJournalDropOldRecordsSoonerWithALimitOfItsNode) {
    for (const auto kind : {EngineKind::raft, EngineKind::paxos, EngineKind::bft})
        for (const bool has_limit : {false, true}) {
            options_.retained_bytes_max = has_limit ? std::optional<size_t>(1000) : std::nullopt;
            may_forget_ = false;
            restore(kind);
            for (uint8_t i = 0; i < 20; ++i) propose(Bytes(1000, i));
            EXPECT_EQ(may_forget_, has_limit) << to_string(kind);
        }
}

}  // namespace holdfast::node::restored_engines
