// Nodes with a backlog: many blocks to fetch or to delete, slow ones, or payloads on a long way.
#include "base/portion.h"
#include "ledger/verify/verify.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class Backlog : public NodeTest {
  protected:
    void TearDown() override { portion_factor = 0; }
    /// Node 3 misses so many blocks, after those that it has seen.
    void miss(uint64_t blocks, uint64_t catch_up_blocks_max = 0, uint64_t seen = 0) {
        make(3);
        machine(3).catch_up_blocks_max = catch_up_blocks_max;
        start_all();
        execute_each(0, seen);
        cut_.insert(3);
        execute_each(seen, seen + blocks);
        cut_.clear();
    }
    ledger::LedgerView reader(uint64_t id) {
        return ledger::LedgerView(machine(id).store.snapshot());
    }
    void expect_all_blocks_and_sound() {
        expect_same_heads();
        EXPECT_EQ(machine(3).status().certified, machine(1).status().certified);
        EXPECT_EQ(reader(3).lowest_block(), Height(0));
        EXPECT_EQ(ledger::verify(reader(3), genesis_, {}).problems, std::vector<std::string>{});
    }
};

TEST_F(Backlog, CertifiedBlocksAreNotAttestedAgain) {
    miss(100);
    pass(5s);
    expect_all_blocks_and_sound();
    EXPECT_LT(machine(3).status().counters.attestations_made, 10U);
    for (Height height(1); height <= Height(100); ++height)
        EXPECT_TRUE(reader(3).certificate(height)) << height.value;
}

TEST_F(Backlog, FetchedCertificatesThatDoNotHoldAreNotKept) {
    miss(40);
    size_t changed = 0;
    tamper_ = [&](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* reply = message ? std::get_if<BlocksReply>(&*message) : nullptr;
        if (reply == nullptr || reply->blocks.size() < 40) return;
        auto& blocks = reply->blocks;
        blocks[10].certificate.value().signatures.back().second.bytes[0] ^= 1;
        blocks[20].certificate.value().signatures.pop_back();
        blocks[30].certificate = blocks[29].certificate;
        item.bytes = encode_message(*message);
        ++changed;
    };
    pass(8s);
    EXPECT_GT(changed, 0U);
    expect_all_blocks_and_sound();
}

TEST_F(Backlog, BeyondItsLimitANodeTakesTheStateAndThenTheBlocks) {
    miss(100, 50);
    pass(15s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 1U);
    EXPECT_LT(machine(3).status().counters.blocks_synced, 10U);
    EXPECT_EQ(machine(3).balance(account(9)), U256(100));
    expect_all_blocks_and_sound();
}

TEST_F(Backlog, WithinItsLimitANodeExecutesEachBlock) {
    miss(40, 50);
    pass(5s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 0U);
    expect_all_blocks_and_sound();
}

TEST_F(Backlog, ANodeWithBlocksNeverGivesThemUpByChoice) {
    miss(100, 50, 1);
    pass(5s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 0U);
    expect_all_blocks_and_sound();
}

TEST_F(Backlog, ANodeDoesNotWaitForASnapshotThatNeedsItsOwnAttestation) {
    make(2);
    machine(2).catch_up_blocks_max = 5;
    start_all();
    cut_.insert(2);
    execute_each(0, 10);
    cut_.clear();
    pass(20s);
    expect_same_heads();
    EXPECT_GE(machine(1).status().certified, Height(10));
}

TEST_F(Backlog, ALateEmptyOfferDoesNotEndASnapshot) {
    miss(100, 50);
    tamper_ = [this](Wire::Item& item) {
        if (std::holds_alternative<ChunkReply>(decode_message(*item.bytes).value()))
            machine(3).node->on_message(item.from, encode_message(SnapshotOffer{}));
    };
    pass(20s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 1U);
}

TEST_F(Backlog, WithoutAGoodSnapshotANodeExecutesEachBlock) {
    miss(100, 50);
    tamper_ = [](Wire::Item& item) {
        auto message = decode_message(*item.bytes);
        auto* offer = message ? std::get_if<SnapshotOffer>(&*message) : nullptr;
        if (offer == nullptr) return;
        offer->members.members.pop_back();
        item.bytes = encode_message(*message);
    };
    pass(20s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 0U);
    expect_all_blocks_and_sound();
}

TEST_F(Backlog, ManyOldBlocksAreDeletedInStepsWithPaymentsBetween) {
    make(2);
    start_all();
    execute_each(0, 199);
    machine(2).crash();
    portion_factor = 1;
    machine(2).start(16);
    std::set<Height> lowest_at_receipts;
    for (uint64_t nonce = 199; nonce < 230; ++nonce) {
        ASSERT_TRUE(machine(1).node->submit(make_transaction(1, nonce, account(9), 1)));
        do machine(1).node->on_idle();
        while (machine(1).lanes.run_any());
        deliver();
        while (machine(2).balance(account(9)) == U256(nonce))
            ASSERT_TRUE(machine(2).lanes.run_any());
        lowest_at_receipts.insert(reader(2).lowest_block());
    }
    const auto is_halfway = [](Height lowest) { return lowest.value > 0 && lowest.value < 150; };
    EXPECT_GE(std::ranges::count_if(lowest_at_receipts, is_halfway), 3);
    run_until_idle();
    execute_each(230, 240);
    EXPECT_GT(reader(2).lowest_block(), Height(200));
    EXPECT_EQ(ledger::verify(reader(2), genesis_, {}).problems, std::vector<std::string>{});
}

TEST_F(Backlog, FewBlocksAreOrderedAheadOfASlowOne) {
    make(1);
    machine(1).start();
    uint64_t nonce = 0;
    // How many payloads are proposed while nothing is executed.
    const auto ordered_ahead = [&] {
        const uint64_t before = machine(1).status().counters.payloads_proposed;
        for (size_t count = 0; count < 40; ++count) {
            EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce++, account(9), 1)));
            machine(1).node->on_idle();
            while (machine(1).lanes.run_one(env::Lane::journal)) machine(1).node->on_idle();
        }
        return machine(1).status().counters.payloads_proposed - before;
    };
    EXPECT_GT(ordered_ahead(), 4U);
    run_until_idle();
    EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce++, account(9), 1)));
    machine(1).node->on_idle();
    while (machine(1).lanes.run_one(env::Lane::journal)) machine(1).node->on_idle();
    clock_.advance(500ms);
    run_and_deliver();
    EXPECT_EQ(ordered_ahead(), 2U);
    run_until_idle();
    EXPECT_EQ(machine(1).balance(account(9)), U256(nonce));
    EXPECT_GT(ordered_ahead(), 2U);
}

TEST_F(Backlog, APaymentDoesNotWaitForPayloadsThatWaitForTheNetwork) {
    make(1);
    consensus::NeedPayload request{
        .request_id = {}, .ancestors = {}, .bytes_max = chain::payload_bytes_max};
    const auto request_again = [&request](consensus::Effects& out) {
        ++request.request_id;
        out.emplace_back(request);
    };
    machine(1).restore = [&](const RestoreArguments& arguments) {
        request_again(arguments.effects);
        return std::make_unique<ScriptedEngine>([&](const auto& input, consensus::Effects& out) {
            const auto* ready = std::get_if<consensus::PayloadReady>(&input);
            if (ready == nullptr) return;
            request.ancestors.push_back(ready->payload);
            request_again(out);
        });
    };
    machine(1).start();
    for (uint64_t nonce = 0; nonce < 3; ++nonce) {
        ASSERT_TRUE(machine(1).node->submit(make_transaction(1, nonce, account(9), 1)));
        run_and_deliver();
    }
    EXPECT_EQ(request.ancestors.size(), 2U) << "one is too few to follow two";
    EXPECT_LE(machine(1).node->deadline().value(), clock_.now() + 10ms);
    run_until_idle();
    EXPECT_EQ(request.ancestors.size(), 3U);
    EXPECT_GT(machine(1).node->deadline().value(), clock_.now());
}

TEST_F(Backlog, RightAfterALargeBlockAFewPaymentsWaitBrieflyForOthers) {
    make(1);
    machine(1).start();
    uint64_t nonce = 0;
    // How many of all payments are not executed, if no time passes.
    const auto pay = [&](size_t count) {
        machine(1).node->together([&] {
            for (; count > 0; --count)
                EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce++, account(9), 1)));
        });
        run_and_deliver();
        return nonce - machine(1).balance(account(9)).low64();
    };
    EXPECT_EQ(pay(20), 0U);
    EXPECT_EQ(pay(9), 9U);
    EXPECT_EQ(pay(1), 0U) << "half of the block before";
    EXPECT_EQ(pay(1), 1U);
    EXPECT_LE(machine(1).node->deadline().value(), clock_.now() + 2ms);
    run_until_idle();
    EXPECT_EQ(pay(0), 0U);
    clock_.advance(2ms);
    EXPECT_EQ(pay(1), 0U) << "after a pause";
}

class FetchedEpochs : public Backlog {
  protected:
    /// Node 5 misses three epochs. Returns its head when it first asks for each one's blocks.
    std::map<uint64_t, uint64_t> heads_at_requests(bool members_change) {
        make(5, [](chain::Genesis& genesis) {
            genesis.engine = chain::EngineKind::bft;
            genesis.bft.epoch_blocks = 8;
            for (uint8_t voter = 2; voter <= 4; ++voter)
                genesis.alloc[account(voter)] = genesis.alloc.at(account(1));
        });
        start_all();
        cut_.insert(5);
        execute_each(0, 1);
        for (uint8_t voter = 1; members_change && voter <= 4; ++voter)
            EXPECT_TRUE(machine(1).node->submit(
                make_transaction(voter, voter == 1 ? 1 : 0, ledger::validators_address(), 0,
                                 ledger::encode_remove_member(NodeId(4)))));
        execute_each(members_change ? 2 : 1, 24);
        std::map<uint64_t, uint64_t> heads;
        tamper_ = [&](Wire::Item& item) {
            const auto message = decode_message(*item.bytes);
            const auto* request = message ? std::get_if<BlocksRequest>(&*message) : nullptr;
            if (request != nullptr && item.from == NodeId(5))
                heads.try_emplace(request->from.value, machine(5).status().head.value);
        };
        cut_.clear();
        slow_.insert(5);
        pass(8s);
        tamper_ = {};
        EXPECT_EQ(machine(5).status().head_hash, machine(1).status().head_hash);
        return heads;
    }
};

TEST_F(FetchedEpochs, TheNextIsRequestedAtOnceIfTheMembersStay) {
    EXPECT_LT(heads_at_requests(false).at(9), 8U);
}

TEST_F(FetchedEpochs, TheNextWaitsUntilNewMembersAreKnown) {
    const auto heads = heads_at_requests(true);
    EXPECT_EQ(heads.at(9), 8U);
    EXPECT_LT(heads.at(17), 16U);
}

TEST_F(Backlog, ACommitNoticeWaitsOnlyInARunOfPaymentsFromTheLeadersOwnClients) {
    make(1);
    std::vector<Duration> delays;
    consensus::NeedPayload request{
        .request_id = {}, .ancestors = {}, .bytes_max = chain::payload_bytes_max};
    const auto request_again = [&request](consensus::Effects& out) {
        ++request.request_id;
        out.emplace_back(request);
    };
    machine(1).restore = [&](const RestoreArguments& arguments) {
        request_again(arguments.effects);
        return std::make_unique<ScriptedEngine>([&](const auto& input, consensus::Effects& out) {
            const auto* ready = std::get_if<consensus::PayloadReady>(&input);
            if (ready == nullptr) return;
            delays.push_back(ready->notice_delay);
            out.emplace_back(
                consensus::Deliver{.position = Height(delays.size()), .payload = ready->payload});
            request_again(out);
        });
    };
    machine(1).start();
    const auto pay_after = [&](Duration pause, bool is_own) {
        clock_.advance(pause);
        const TransactionPtr payment = make_transaction(1, delays.size(), account(9), 1);
        if (is_own)
            EXPECT_TRUE(machine(1).node->submit(payment));
        else
            machine(1).node->on_message(NodeId(2), encode_message(Transactions{{payment->raw}}));
        run_and_deliver();
    };
    pay_after(10ms, true);
    pay_after(1ms, true);
    pay_after(1ms, false);
    pay_after(3ms, true);
    EXPECT_EQ(delays, (std::vector<Duration>{0ms, 2ms, 0ms, 0ms}));
}

}  // namespace
}  // namespace holdfast::node
