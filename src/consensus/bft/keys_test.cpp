// Which of its keys a node signs with.
#include <gtest/gtest.h>

#include "consensus/bft/bft.h"

namespace holdfast::bft {
namespace {

crypto::NodeSeed filled_with(uint8_t byte) {
    crypto::NodeSeed seed;
    seed.bytes.fill(byte);
    return seed;
}

// The ledger names another key from the next epoch on. Until that starts, the others expect votes
// with the key that they know.
TEST(VotingKeys, AreThoseOfTheEpoch) {
    Config config;
    config.self = NodeId(1);
    config.voting_key = crypto::VotingKey(filled_with(2));
    config.other_voting_keys = {crypto::VotingKey(filled_with(1))};
    config.incarnation = 1;
    consensus::Base base{.applied = {}, .checkpoint = {}, .members = {.epoch = 1, .voters = {}}};
    base.members.voters = {{.id = config.self,
                            .weight = 1,
                            .voting_key = crypto::NodeKey(filled_with(1)).public_key()}};
    consensus::Effects effects;
    const auto engine =
        restore(config, base, {}, consensus::JournalHealth::intact, Instant{}, effects);
    EXPECT_EQ(engine->status().role, "validator");
}

}  // namespace
}  // namespace holdfast::bft
