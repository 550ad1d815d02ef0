// A node that started with a snapshot, and the blocks below it.
#include "ledger/verify/verify.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class BeganWithASnapshot : public NodeTest {
  protected:
    /// Nodes 1 and 2 keep the newest blocks only, and so node 4 gets a snapshot. Node 3 keeps all.
    void begin(const std::function<void()>& first = {}) {
        make(4, [](chain::Genesis& genesis) {
            genesis.parameters.payload_bytes_max = 4 << 20;
            genesis.gas_limit = 1'000'000'000;
        });
        for (uint64_t id = 1; id <= 4; ++id) machine(id).start(id < 3 ? 16 : 0);
        cut_ = {4};
        if (first) first();
        execute_each(0, 130);
        ASSERT_GT(lowest_at(1), Height(64));
        cut_ = {3, 4};
        pass(1s);
        cut_ = {3};
        pass(10s);
        ASSERT_EQ(machine(4).status().counters.snapshots_synced, 1U);
        ASSERT_EQ(machine(4).status().head, machine(1).status().head);
    }
    ledger::LedgerView reader_of(uint64_t id) {
        return ledger::LedgerView(machine(id).store.snapshot());
    }
    Height lowest_at(uint64_t id) { return reader_of(id).lowest_block(); }
    /// What is said of earlier blocks is changed on its way; counts how often it is.
    template <class Kind>
    void on_the_way(const std::function<void(const Wire::Item&, Kind&)>& change) {
        tamper_ = [this, change](Wire::Item& item) {
            auto message = decode_message(*item.bytes);
            auto* it = message ? std::get_if<Kind>(&*message) : nullptr;
            if (it == nullptr) return;
            ++count_;
            change(item, *it);
            item.bytes = encode_message(*message);
        };
    }
    size_t count_ = 0;
    Buffer held_;
};

TEST_F(BeganWithASnapshot, GetsTheBlocksBelowIt) {
    begin();
    EXPECT_EQ(lowest_at(4), lowest_at(1)) << "as far down as a peer in reach has them";
    cut_.clear();
    pass(60s);
    EXPECT_EQ(lowest_at(4), Height{});
    EXPECT_EQ(reader_of(4).receipts(Height(5)), reader_of(3).receipts(Height(5)));
    EXPECT_TRUE(ledger::verify(reader_of(4), genesis_, {}).problems.empty());
    count_ = 0;
    on_the_way<EarlierRequest>([](const Wire::Item& /*item*/, EarlierRequest& /*it*/) {});
    pass(60s);
    EXPECT_EQ(count_, 0U) << "nothing is lacking";
}

TEST_F(BeganWithASnapshot, PassesOverAPeerThatSendsByteByByte) {
    begin();
    on_the_way<EarlierReply>([](const Wire::Item& /*item*/, EarlierReply& it) {
        it.total = 1000;
        it.bytes = {0};
    });
    pass(40s);
    EXPECT_GT(count_, 0U);
    EXPECT_LT(count_, 10U);
}

TEST_F(BeganWithASnapshot, WaitsForAReplyThatIsArriving) {
    begin();
    cut_.clear();
    tamper_ = [this](Wire::Item& item) {
        const Message message = decode_message(*item.bytes).value();
        if (item.from != NodeId(3) || !std::holds_alternative<EarlierReply>(message)) return;
        if (count_++ == 0) held_ = item.bytes;
        item.to = NodeId(99);
    };
    for (int second = 0; second < 60 && !held_; ++second) pass(1s);
    ASSERT_TRUE(held_);
    for (int second = 0; second < 15; ++second) {
        ++machine(4).transport.bulk_bytes[3];
        pass(1s);
    }
    machine(4).node->on_message(NodeId(3), held_);
    run_until_idle();
    EXPECT_EQ(lowest_at(4), Height{});
}

TEST_F(BeganWithASnapshot, PassesItOnThoughItHasAllBlocks) {
    begin();
    cut_.clear();
    pass(60s);
    ASSERT_EQ(lowest_at(4), Height{});
    for (uint64_t id = 1; id <= 3; ++id) machine(id).crash();
    machines_[2] = std::make_unique<Machine>(genesis_, 3, wire_, clock_);
    machine(3).start();
    pass(20s);
    EXPECT_EQ(machine(3).status().counters.snapshots_synced, 1U)
        << "it has them without the engine's marks, so no peer can continue from those";
    EXPECT_EQ(machine(3).status().head, machine(4).status().head);
}

TEST_F(BeganWithASnapshot, TrustsNoPeerWithABlock) {
    begin();
    const Height before = lowest_at(4);
    const auto lie = [](const Wire::Item& /*item*/, EarlierReply& it) {
        if (!it.bytes.empty()) it.bytes[it.bytes.size() / 2] ^= 1;
    };
    on_the_way<EarlierReply>(lie);
    cut_.clear();
    pass(60s);
    EXPECT_GT(count_, 1U);
    EXPECT_LT(count_, 20U) << "a dishonest peer is not asked for a while";
    EXPECT_EQ(lowest_at(4), before);
    on_the_way<EarlierReply>([&](const Wire::Item& item, EarlierReply& it) {
        if (item.from != NodeId(3)) lie(item, it);
    });
    pass(60s);
    EXPECT_EQ(lowest_at(4), Height{});
    EXPECT_TRUE(ledger::verify(reader_of(4), genesis_, {}).problems.empty());
}

TEST_F(BeganWithASnapshot, QueriesOthersThanThoseThatSendNothing) {
    begin();
    // As a program does that knows no such question.
    on_the_way<EarlierRequest>([](const Wire::Item& item, EarlierRequest& it) {
        if (item.to != NodeId(3)) it.upto = {};
    });
    cut_.clear();
    pass(90s);
    EXPECT_EQ(lowest_at(4), Height{});
}

TEST_F(BeganWithASnapshot, DoesNotKeepRequestingWhatNoPeerHas) {
    begin();
    const Height before = lowest_at(4);
    on_the_way<EarlierRequest>([](const Wire::Item& /*item*/, EarlierRequest& /*it*/) {});
    pass(60s);
    EXPECT_EQ(lowest_at(4), before);
    EXPECT_LT(count_, 12U);
}

TEST_F(BeganWithASnapshot, GetsALargeBlockInParts) {
    constexpr size_t transactions = 15, data_bytes = 90'000;
    begin([&] {
        machine(1).node->together([&] {
            for (uint64_t nonce = 0; nonce < transactions; ++nonce)
                EXPECT_TRUE(machine(1).node->submit(
                    make_transaction(2, nonce, account(9), 0, Bytes(data_bytes))));
        });
        run_until_idle();
    });
    const auto large = reader_of(3).block(Height(1));
    ASSERT_TRUE(large);
    ASSERT_EQ(large->transactions.size(), transactions);
    cut_.clear();
    pass(60s);
    EXPECT_EQ(lowest_at(4), Height{});
}

/// Five nodes of which three have lost everything, and came back by a snapshot.
TEST_F(NodeTest, SealingContinuesThoughMostBeganWithASnapshot) {
    make(5, [](chain::Genesis& genesis) {
        genesis.rules = chain::newest_rules;
        genesis.parameters.archive_range_bytes = 20'000;
    });
    const auto prepare = [this](uint64_t id) {
        machine(id).report_key = account_key(static_cast<uint8_t>(id));
        machine(id).block_bytes_kept = 20'000;
        machine(id).start();
    };
    for (uint64_t id = 1; id <= 5; ++id) prepare(id);
    uint64_t nonce = 0;
    const auto execute = [&](int count) {
        for (; count > 0; --count) {
            const ledger::LedgerView reader(machine(2).store.snapshot());
            nonce = reader.account(account(4), reader.head())->nonce;
            EXPECT_TRUE(machine(1).node->submit(make_transaction(4, nonce, account(9), 1)));
            run_until_idle();
        }
    };
    execute(120);
    pass(30s);
    execute(10);  // not enough for another range
    const auto ranges = [this] { return machine(1).status().archive.ranges; };
    const uint64_t before = ranges();
    ASSERT_GT(ledger::LedgerView(machine(1).store.snapshot()).lowest_block(), Height(1));
    for (const uint64_t id : {3U, 4U, 5U}) {
        machine(id).crash();
        machines_[id - 1] = std::make_unique<Machine>(genesis_, id, wire_, clock_);
    }
    for (const uint64_t id : {3U, 4U, 5U}) prepare(id);
    pass(10s);
    for (const uint64_t id : {3U, 4U, 5U})
        ASSERT_EQ(machine(id).status().counters.snapshots_synced, 1U) << id;
    execute(100);
    pass(30s);
    EXPECT_GT(ranges(), before + 1);
}

}  // namespace
}  // namespace holdfast::node
