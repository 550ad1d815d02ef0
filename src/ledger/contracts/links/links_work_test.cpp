// Following ledgers with proof of work: which blocks count, and what is replaced or refused.
#include "ledger/contracts/links/links_work.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "chain/members/approval.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/testing/mined_ledger.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::BundleStatus;

constexpr uint64_t payer = 1, any_sender = 3, depth = 3;

chain::Genesis make_mined() {
    chain::Genesis genesis = make_genesis();
    genesis.chain_id = 1101;
    genesis.engine = chain::EngineKind::pow;
    genesis.rules = chain::newest_rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    genesis.pow = {.hashes = 64,
                   .hashes_min = 2,
                   .interval_ms = 1000,
                   .half_life_ms = 20'000,
                   .final_depth = depth,
                   .block_reward = {}};
    return genesis;
}

chain::Genesis make_home() {
    chain::Genesis genesis = make_genesis();
    genesis.chain_id = 1102;
    genesis.rules = chain::newest_rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    return genesis;
}

class LinksWorkTest : public ::testing::Test {
  protected:
    LinksWorkTest() {
        EXPECT_EQ(home.call(0, encode_admit(chain::encode_genesis(mined.chain.genesis()), {})), "");
        EXPECT_TRUE(mined.call(0, encode_admit(chain::encode_genesis(home.chain.genesis()), {})));
        rival.call(0, encode_admit(chain::encode_genesis(home.chain.genesis()), {}));
        bundle.moves = {{.from_ledger = mined.id,
                         .from = account_address(payer),
                         .to_ledger = home.id,
                         .to = account_address(payer),
                         .asset = mined.id,
                         .amount = ether}};
        bundle.deadline = mined.chain.genesis().timestamp + 3600;
    }
    std::string follow(const pow::HeaderChain& run) {
        return home.call(any_sender, encode_follow_work(mined.id, encode(run)));
    }
    /// As the contract would read it now.
    TrackedChain tracked() {
        const LedgerView reader = home.chain.reader();
        auto found = read_tracked_chain(
            [&](const Hash32& key) {
                return reader.slot(links_address(), key, reader.head()).value();
            },
            mined.id);
        found->advance_finality(home.chain.ledger().head_block().header.timestamp);
        return *found;
    }
    Height final() { return tracked().milestones[tracked().final].height; }
    std::string prepare(const chain::StorageProof& proof) {
        return home.call(any_sender, encode_prepare(bundle, proof));
    }
    /// The call that makes the link continue from this block of `mined`.
    Bytes reopening_at(Height height, std::initializer_list<uint64_t> operators) {
        const Link known = read_link(links_slots(home.chain.reader()), mined.id).value();
        Link next = known;
        next.height = height;
        next.members = next.instance = name_of_checkpoint(mined.run(height).from.value());
        const Hash32 digest = chain::digest_of_text(reopen_text(home.id, mined.id, known, next));
        std::vector<crypto::RecoverableSignature> approvals;
        for (const uint64_t key : operators)
            approvals.push_back(crypto::sign(digest, secret_key(key)).value());
        return encode_reopen(mined.id, next, approvals);
    }
    /// Headers without blocks, on top of `tip`, which moves to the last one.
    pow::HeaderChain extend(std::optional<pow::Checkpoint>& tip, uint64_t count,
                            uint64_t after_ms = 1000) {
        pow::HeaderChain run{.from = tip, .headers = {}};
        pow::HeaderVerifier verifier(mined.rules(), tip);
        while (run.headers.size() < count) {
            pow::Sealed next{.payload = {},
                             .miner = {},
                             .time_ms = verifier.checkpoint().header.time_ms + after_ms,
                             .nonce = 0};
            while (!verifier.verify_next(next)) ++next.nonce;
            run.headers.push_back(next);
        }
        tip = verifier.checkpoint();
        return run;
    }
    /// Long enough for the chain to count.
    void wait() { home.pass(depth); }

    LinkedLedger home{make_home()};
    MinedLedger mined{make_mined()}, rival{make_mined()};
    chain::Bundle bundle;
};

TEST_F(LinksWorkTest, ABlockCountsOnceItIsBuriedAndWasKnownForAWhile) {
    ASSERT_TRUE(mined.call(payer, encode_begin(bundle)));
    const Height begun = mined.chain.ledger().head();
    mined.mine_many(1);
    ASSERT_EQ(follow(mined.run()), "");
    mined.mine_many(depth);
    const chain::StorageProof proof = mined.proof(bundle.name(), begun);
    wait();
    EXPECT_EQ(prepare(proof), "not final, as far as that is known here") << "nothing is on top";
    ASSERT_EQ(follow(mined.run(begun.next())), "");
    EXPECT_EQ(final(), begun.next()) << "it has been known for long enough";
    EXPECT_EQ(prepare(proof), "");
    EXPECT_EQ(home.status(bundle.name()), BundleStatus::held);
}

TEST_F(LinksWorkTest, WhatComesAtOnceHasToWait) {
    ASSERT_TRUE(mined.call(payer, encode_begin(bundle)));
    const Height begun = mined.chain.ledger().head();
    mined.mine_many(1 + depth);
    ASSERT_EQ(follow(mined.run()), "");
    const chain::StorageProof proof = mined.proof(bundle.name(), begun);
    EXPECT_EQ(final(), Height{});
    EXPECT_EQ(prepare(proof), "not final, as far as that is known here");
    wait();
    EXPECT_EQ(prepare(proof), "") << "without more headers";
}

TEST_F(LinksWorkTest, AHeavierChainReplacesALighterOneThatDoesNotCountYet) {
    rival.mine_many(6, 900);
    mined.mine_many(8);
    ASSERT_EQ(follow(rival.run()), "");
    ASSERT_EQ(follow(mined.run()), "");
    EXPECT_EQ(tracked().milestones.back().height, mined.chain.ledger().head());
    EXPECT_EQ(follow(rival.run()), "as much work is known already");
    EXPECT_EQ(follow(mined.run()), "as much work is known already");
    wait();
    EXPECT_EQ(final(), mined.chain.ledger().head() - depth);
}

// While 2,000 headers wait, the true chain cannot show that it is longer.
TEST_F(LinksWorkTest, AFalseEndOfAFullStepCanBeReplacedBeforeItCounts) {
    home.pass(5000);
    std::optional<pow::Checkpoint> fork;
    ASSERT_EQ(follow(extend(fork, 1990)), "");
    auto forged = fork, honest = fork;
    ASSERT_EQ(follow(extend(forged, 10, 500)), "");
    const pow::HeaderChain truth = extend(honest, 100);
    ASSERT_EQ(follow(truth), "what is known has to become final first");
    wait();
    EXPECT_EQ(final(), Height(1000));
    EXPECT_EQ(follow(truth), "");
}

TEST_F(LinksWorkTest, AtMostAThousandBlocksBecomeFinalInOneWait) {
    home.pass(50'000);
    Random random(1);
    std::optional<pow::Checkpoint> tip;
    for (int round = 0; round < 20; ++round) {
        const Height before = final();
        const uint64_t space = pow::run_headers_max - (tracked().milestones.back().height - before);
        if (space > 0) {
            ASSERT_EQ(follow(extend(tip, space - random.next() % (space / 2 + 1))), "");
        }
        home.pass(1);
        EXPECT_LE(final() - before, 1000U) << round;
        EXPECT_LE(tracked().milestones.size(), milestones_max);
    }
    for (int i = 0; i < 3; ++i) wait();
    EXPECT_LE(tracked().milestones.back().height - final(), 500 + depth);
}

// The follower may restart from a backup, and need old headers again.
TEST_F(LinksWorkTest, ALedgerCanBeFollowedFromBlocksThatItHasDeleted) {
    mined.mine_many(20);
    mined.chain.ledger().prune(Height(15));
    ASSERT_GT(mined.chain.reader().lowest_block(), Height(1));
    EXPECT_EQ(follow(mined.run()), "");
}

// No relayer could replace the false chain while the ledger made no blocks.
TEST(LinksWorkStandstill, IsNoPartOfTheWait) {
    for (const uint64_t rules : {7U, 8U}) {
        chain::Genesis slow = make_mined(), genesis = make_home();
        slow.pow.interval_ms = 20'000;
        slow.pow.half_life_ms = 400'000;
        genesis.rules = {rules};
        LinkedLedger home{genesis};
        MinedLedger mined{slow}, rival{slow};
        const auto follow = [&](MinedLedger& one) {
            return home.call(0, encode_follow_work(mined.id, encode(one.run())));
        };
        const auto final = [&] {
            auto tracked = read_tracked_chain(links_slots(home.chain.reader()), mined.id).value();
            tracked.advance_finality(home.chain.ledger().head_block().header.timestamp);
            return tracked.milestones[tracked.final].height;
        };
        home.pass(121);
        EXPECT_EQ(standstill_s(links_slots(home.chain.reader())) > 0, rules == 8)
            << "also before any headers, since older rules may have left milestones";
        ASSERT_EQ(home.call(0, encode_admit(chain::encode_genesis(mined.chain.genesis()), {})), "");
        rival.mine_many(6, 900);
        mined.mine_many(8);
        ASSERT_EQ(follow(rival), "");
        home.pass(86'400);
        ASSERT_EQ(follow(mined).empty(), rules == 8);
        if (rules == 7) continue;

        // The wait is 60 seconds. A pause counts for at most 21.
        for (const uint64_t pause : {86'400U, 20U, 14U}) home.pass(pause);
        EXPECT_EQ(final(), Height{});
        home.pass(6);
        const Height buried = mined.chain.ledger().head() - depth;
        EXPECT_EQ(final(), buried);
        home.pass(86'400);
        EXPECT_EQ(final(), buried) << "what has counted stays";
        home.chain.certify_all();
        home.chain.expect_sound();
    }
}

// The other ledger was restored from a backup, and has mined other blocks since.
TEST_F(LinksWorkTest, OperatorsReopenALinkToAChainThatWentBack) {
    rival.mine_many(12);
    ASSERT_EQ(follow(rival.run()), "");
    wait();
    const Height height = final();
    mined.mine_many(height - mined.chain.ledger().head(), 1100);
    ASSERT_TRUE(mined.call(payer, encode_begin(bundle)));
    mined.mine_many(1 + depth, 1100);
    ASSERT_NE(follow(mined.run(height)), "");

    EXPECT_NE(home.call(0, reopening_at(height, {})), "");
    const Bytes reopening = reopening_at(height, {1, 2, 3});
    ASSERT_EQ(home.call(0, reopening), "");

    rival.mine_many(12);
    EXPECT_NE(follow(rival.run(height)), "") << "the discarded chain is heavier, but void";
    ASSERT_EQ(follow(mined.run(height)), "");
    wait();
    EXPECT_EQ(prepare(mined.proof(bundle.name(), height.next())), "");
    EXPECT_NE(home.call(0, reopening), "");
}

TEST_F(LinksWorkTest, AReopenedChainNeedNotOutweighTheDiscardedOne) {
    rival.mine_many(12);
    ASSERT_EQ(follow(rival.run()), "");
    mined.mine_many(5, 1100);
    ASSERT_EQ(home.call(0, reopening_at(Height(3), {1, 2, 3})), "");
    EXPECT_EQ(follow(mined.run(Height(3))), "");
}

TEST_F(LinksWorkTest, WhatCountsStays) {
    rival.mine_many(6, 900);
    mined.mine_many(12);
    ASSERT_EQ(follow(rival.run()), "");
    wait();
    EXPECT_EQ(follow(mined.run()), "it leaves below what is final, or begins at an unknown block");
    EXPECT_EQ(final(), rival.chain.ledger().head() - depth);
}

// An attacker far behind the schedule mines blocks quickly, and may submit them first.
TEST_F(LinksWorkTest, ManyEasyBlocksWeighLessThanAFewThatWereHard) {
    constexpr uint64_t long_after_ms = 20'000;
    rival.mine_many(2, long_after_ms);
    rival.mine_many(20, 10);
    ASSERT_EQ(follow(rival.run()), "");
    mined.mine_many(12);
    ASSERT_EQ(follow(mined.run()), "");
    EXPECT_EQ(tracked().milestones.back().height, mined.chain.ledger().head());
}

TEST_F(LinksWorkTest, WhatIsKnownOfAHeavierChainWasKnownBefore) {
    mined.mine_many(4);
    const Height known = mined.chain.ledger().head();
    ASSERT_EQ(follow(mined.run()), "");
    wait();
    mined.mine_many(depth);
    ASSERT_EQ(follow(mined.run(final())), "") << "shown from what is final again";
    EXPECT_EQ(final(), known) << "this causes no delay";
}

TEST_F(LinksWorkTest, NothingCanBeMadeUp) {
    mined.mine_many(5);
    pow::HeaderChain forged = mined.run();
    forged.headers.back().payload.bytes[0] ^= 1;
    while (true) {  // some nonce seals it by chance
        pow::HeaderVerifier header_verifier(mined.rules(), {});
        bool is_good = true;
        for (const pow::Sealed& one : forged.headers) is_good = header_verifier.verify_next(one);
        if (!is_good) break;
        ++forged.headers.back().nonce;
    }
    EXPECT_EQ(follow(forged), "nobody worked for that block");
    forged = mined.run(Height(2));
    forged.from->work += U256(1) << 200;
    EXPECT_EQ(follow(forged), "it leaves below what is final, or begins at an unknown block");
    EXPECT_EQ(home.call(any_sender, encode_follow_work(mined.id, Bytes{1, 2})), "malformed step");
    EXPECT_EQ(home.call(any_sender, encode_follow_work({{1}}, encode(mined.run()))),
              "this ledger is not known here");
    mined.mine({}, 100'000);
    EXPECT_EQ(follow(mined.run()), "a block from the future");
}

TEST_F(LinksWorkTest, AWordIsOfTheBlockThatWorkWasDoneOn) {
    ASSERT_TRUE(mined.call(payer, encode_begin(bundle)));
    mined.mine_many(1 + depth);
    ASSERT_EQ(follow(mined.run()), "");
    wait();
    const chain::StorageProof proof = mined.proof(bundle.name(), final().previous());
    chain::StorageProof other = proof;
    other.block.header.state_root.bytes[0] ^= 1;
    EXPECT_EQ(prepare(other), "that work was done on top of another block");
    other = proof;
    other.next->payload.bytes[0] ^= 1;
    EXPECT_EQ(prepare(other), "that work was done on top of another block");
    other = proof;
    other.slot_proof.pop_back();
    EXPECT_EQ(prepare(other), "does not lead to the block");
    other = proof;
    other.next->checkpoint.pop_back();
    EXPECT_EQ(prepare(other), "malformed word");
    EXPECT_EQ(prepare(proof), "");
}

TEST_F(LinksWorkTest, AFollowerKeepsLittleHoweverOftenItIsUpdated) {
    for (int i = 0; i < 60; ++i) {
        mined.mine_many(1 + static_cast<uint64_t>(i) % 4, 200);
        ASSERT_EQ(follow(mined.run(tracked().milestones.back().height)), "");
        ASSERT_LE(tracked().milestones.size(), milestones_max);
        if (i > 20) {
            EXPECT_GT(final(), Height(20));
        }
    }
}

TEST_F(LinksWorkTest, ALedgerWhoseBlocksAreFinalTooLateIsNotFollowed) {
    chain::Genesis slow = make_mined();
    slow.pow.final_depth = linked_depth_max + 1;
    EXPECT_EQ(home.call(0, encode_admit(chain::encode_genesis(slow), {})),
              "its blocks are final too late");
    slow.pow.hashes = 0;
    EXPECT_EQ(home.call(0, encode_admit(chain::encode_genesis(slow), {})), "malformed genesis");
}

}  // namespace
}  // namespace holdfast::ledger
