// A short encoding stands for the same chain, and can express nothing else.
#include "consensus/pow/headers/header_chain.h"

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
Sealed sealed_on(HeaderVerifier& header_verifier, uint64_t after_ms) {
    Sealed next{.payload = {{9}},
                .miner = NodeId(4),
                .time_ms = header_verifier.checkpoint().header.time_ms + after_ms,
                .nonce = 0};
    while (!header_verifier.verify_next(next)) ++next.nonce;
    return next;
}

TEST(HeaderChain, AChainGivenInShortIsTheSameChain) {
    const Rules rules = run_rules();
    HeaderVerifier header_verifier(rules, {});
    std::optional<Checkpoint> before;
    for (int i = 0; i < 30; ++i) {
        sealed_on(header_verifier, i % 3 == 0 ? 5000 : 200);
        EXPECT_TRUE(follows(rules, before, header_verifier.checkpoint())) << i;
        EXPECT_EQ(header_verifier.hash(), hash_of(header_verifier.checkpoint().header));
        before = header_verifier.checkpoint();
    }
    EXPECT_EQ(decoded<Checkpoint>(encoded(header_verifier.checkpoint())),
              header_verifier.checkpoint());
}

TEST(HeaderChain, NothingIsTakenWithoutWorkOrInThePast) {
    const Rules rules = run_rules();
    HeaderVerifier header_verifier(rules, {});
    for (int i = 0; i < 12; ++i) sealed_on(header_verifier, 1000);
    const Checkpoint checkpoint = header_verifier.checkpoint();
    HeaderVerifier other(rules, checkpoint);
    Sealed next = sealed_on(other, 1000);
    // One of the next nonces seals nothing.
    while (true) {
        ++next.nonce;
        HeaderVerifier trial(rules, checkpoint);
        if (!trial.verify_next(next)) break;
    }
    EXPECT_FALSE(header_verifier.verify_next(next));
    next.time_ms = checkpoint.times[5];  // the median of eleven
    for (next.nonce = 0; next.nonce < 100; ++next.nonce)
        EXPECT_FALSE(header_verifier.verify_next(next));
    EXPECT_EQ(header_verifier.checkpoint(), checkpoint);
}

TEST(HeaderChain, ComesBackUnchanged) {
    const Rules rules = run_rules();
    HeaderVerifier header_verifier(rules, {});
    pow::HeaderChain run{.from = {}, .headers = {sealed_on(header_verifier, 1000)}};
    EXPECT_EQ(decode_run(encode(run)), run);
    const Checkpoint from = header_verifier.checkpoint();
    run = {.from = from,
           .headers = {sealed_on(header_verifier, 1000), sealed_on(header_verifier, 1000)}};
    const Bytes bytes = encode(run);
    EXPECT_EQ(decode_run(bytes), run);
    for (size_t size = 0; size < bytes.size(); ++size)
        EXPECT_FALSE(decode_run(ByteView(bytes).first(size))) << size;
    run.headers.clear();
    EXPECT_FALSE(decode_run(encode(run))) << "it says nothing";
}

}  // namespace
}  // namespace holdfast::pow
