// A short encoding stands for the same chain, and can express nothing else.
#include "consensus/pow/headers/run.h"

#include <gtest/gtest.h>

#include "consensus/pow/headers/difficulty.h"

namespace holdfast::pow {
namespace {

Rules run_rules() {
    Rules rules;
    rules.genesis.bytes[0] = 7;
    rules.genesis_time_ms = 1'700'000'000'000;
    rules.target_max = U256(1) << 255;
    rules.genesis_target = U256(1) << 253;
    rules.interval_ms = 1000;
    rules.half_life_ms = 20'000;
    rules.final_depth = 3;
    return rules;
}

/// With the first nonce that seals it.
Sealed sealed_on(Climber& climber, uint64_t after_ms) {
    Sealed next{.payload = {{9}},
                .miner = NodeId(4),
                .time_ms = climber.checkpoint().header.time_ms + after_ms,
                .nonce = 0};
    while (!climber.climb(next)) ++next.nonce;
    return next;
}

TEST(Run, AChainToldInShortIsTheSameChain) {
    const Rules rules = run_rules();
    Climber climber(rules, {});
    std::optional<Checkpoint> before;
    for (int i = 0; i < 30; ++i) {
        sealed_on(climber, i % 3 == 0 ? 5000 : 200);
        EXPECT_TRUE(follows(rules, before, climber.checkpoint())) << i;
        EXPECT_EQ(climber.hash(), hash_of(climber.checkpoint().header));
        before = climber.checkpoint();
    }
    EXPECT_EQ(decoded<Checkpoint>(encoded(climber.checkpoint())), climber.checkpoint());
}

TEST(Run, NothingIsTakenWithoutWorkOrInThePast) {
    const Rules rules = run_rules();
    Climber climber(rules, {});
    for (int i = 0; i < 12; ++i) sealed_on(climber, 1000);
    const Checkpoint checkpoint = climber.checkpoint();
    Climber other(rules, checkpoint);
    Sealed next = sealed_on(other, 1000);
    // One of the next nonces seals nothing.
    while (true) {
        ++next.nonce;
        Climber trial(rules, checkpoint);
        if (!trial.climb(next)) break;
    }
    EXPECT_FALSE(climber.climb(next));
    next.time_ms = checkpoint.times[5];  // the median of eleven
    for (next.nonce = 0; next.nonce < 100; ++next.nonce) EXPECT_FALSE(climber.climb(next));
    EXPECT_EQ(climber.checkpoint(), checkpoint);
}

TEST(Run, ComesBackUnchanged) {
    const Rules rules = run_rules();
    Climber climber(rules, {});
    pow::Run run{.from = {}, .headers = {sealed_on(climber, 1000)}};
    EXPECT_EQ(decode_run(encode(run)), run);
    const Checkpoint from = climber.checkpoint();
    run = {.from = from, .headers = {sealed_on(climber, 1000), sealed_on(climber, 1000)}};
    const Bytes bytes = encode(run);
    EXPECT_EQ(decode_run(bytes), run);
    for (size_t size = 0; size < bytes.size(); ++size)
        EXPECT_FALSE(decode_run(ByteView(bytes).first(size))) << size;
    run.headers.clear();
    EXPECT_FALSE(decode_run(encode(run))) << "it says nothing";
}

}  // namespace
}  // namespace holdfast::pow
