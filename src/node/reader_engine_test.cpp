// Whatever a reader receives, it sends nothing and promises nothing.
#include "node/reader_engine.h"

#include <gtest/gtest.h>

namespace holdfast::node {
namespace {

TEST(ReaderEngine, SendsNothingAndKnowsWhereItIs) {
    const consensus::Base base{.applied = Height(7), .checkpoint = {}, .members = {}};
    const std::vector<consensus::JournalRecord> records;
    consensus::Effects effects;
    const auto engine = reader_engine()({.base = base,
                                         .records = records,
                                         .health = consensus::JournalHealth::intact,
                                         .incarnation = 1,
                                         .now = Instant{},
                                         .effects = effects});
    const std::vector<consensus::Input> inputs{
        consensus::Tick{},
        consensus::Received{.from = NodeId(2), .bytes = make_buffer(Bytes{1, 2, 3})},
        consensus::Admin{.action = consensus::AdminAction::transfer_leadership, .target = {}},
        consensus::MembersChanged{.boundary = Height(8), .members = {.epoch = 3, .voters = {}}},
        consensus::Synced{
            .position = Height(9), .checkpoint = {}, .members = {.epoch = 4, .voters = {}}},
    };
    for (const consensus::Input& input : inputs) engine->step(Instant{}, input, effects);
    EXPECT_TRUE(effects.empty());
    EXPECT_EQ(engine->status().final, Height(9));
    EXPECT_EQ(engine->status().members_epoch, 4U);
    EXPECT_EQ(engine->leader(), NodeId{});

    // No engine here can give a read its position.
    engine->step(Instant{}, consensus::Read{consensus::ReadId(5)}, effects);
    ASSERT_EQ(effects.size(), 1U);
    EXPECT_TRUE(std::holds_alternative<consensus::ReadRefused>(effects[0]));
}

}  // namespace
}  // namespace holdfast::node
