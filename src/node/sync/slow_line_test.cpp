// Whole nodes that catch up over a slow line, or from a peer that sends slowly on purpose.
#include "node/testing/observers_test.h"

namespace holdfast::node::testing::slow_line_tests {
namespace {

constexpr uint64_t fragment_bytes = 32 << 10;
constexpr uint64_t large_data_bytes = 90'000, large_blocks = 90;
constexpr uint64_t missed_bytes = large_data_bytes * large_blocks;

/// The large messages to one node share its line. Each peer's messages keep their order.
class SlowLine : public ObservedCluster {
  protected:
    /// The node misses 8 MB of blocks, and is then started behind a line of this speed.
    void miss_blocks(uint64_t id, uint64_t kbit) {
        found();
        late_ = id;
        bytes_a_step_ = kbit * 1000 / 8 / 10;
        machine(id).crash();
        for (uint64_t nonce = 0; nonce < large_blocks; ++nonce) {
            EXPECT_TRUE(machine(1).node->submit(
                make_transaction(1, nonce, account(9), 1, Bytes(large_data_bytes))));
            run_until_idle();
        }
        machine(id).logger = Logger(
            [this](LogLevel, std::string_view part, std::string_view line) {
                if (part == "sync") (warnings_ += line) += '\n';
            },
            LogLevel::warn);
        tamper_ = [this](Wire::Item& item) {
            if (item.to.value != late_ || item.bytes->size() <= fragment_bytes) return;
            in_flight_[item.from.value].push_back({.bytes = item.bytes});
            item.to = NodeId(99);
        };
        restart(id);
    }
    void carry() {
        const auto senders = static_cast<uint64_t>(
            std::ranges::count_if(in_flight_, [](const auto& one) { return !one.second.empty(); }));
        for (auto& [from, queue] : in_flight_) {
            if (queue.empty()) continue;
            Transfer& first = queue.front();
            const uint64_t more = from == trickler_ ? fragment_bytes / 8 : bytes_a_step_ / senders;
            machine(late_).transport.bulk_bytes[from] +=
                (first.carried + more) / fragment_bytes - first.carried / fragment_bytes;
            first.carried += more;
            if (first.carried < first.bytes->size()) continue;
            received_ += first.bytes->size();
            machine(late_).node->on_message(NodeId(from), first.bytes);
            queue.pop_front();
        }
    }
    Duration time_to_catch_up() {
        const Instant began = clock_.now();
        while (machine(late_).balance(account(9)) != U256(large_blocks) &&
               clock_.now() < began + 600s) {
            carry();
            clock_.advance(80ms);
            run_until_idle();
            // The first peer that is asked becomes the dishonest one.
            if (has_trickler_ && trickler_ == 0 && !in_flight_.empty())
                trickler_ = in_flight_.begin()->first;
        }
        return clock_.now() - began;
    }

    struct Transfer {
        Buffer bytes;
        uint64_t carried = 0;
    };
    std::map<uint64_t, std::deque<Transfer>> in_flight_;
    uint64_t late_ = 0, bytes_a_step_ = 0, received_ = 0, trickler_ = 0;
    bool has_trickler_ = false;
    std::string warnings_;
};

/// Node 3 is a member, node 4 follows the members, and node 5 follows node 4.
class LateNode : public SlowLine, public ::testing::WithParamInterface<uint64_t> {};
INSTANTIATE_TEST_SUITE_P(Nodes, LateNode, ::testing::Values(3, 4, 5));

TEST_P(LateNode, FetchesEachBlockOnceAndBlamesNoPeer) {
    miss_blocks(GetParam(), 2000);
    EXPECT_LT(time_to_catch_up(), 45s) << "the line needs 33 s";
    EXPECT_LT(received_, missed_bytes + missed_bytes / 20);
    EXPECT_EQ(warnings_, "");
}

TEST_P(LateNode, RepeatsOneReplyIfItTakesMoreThanHalfAMinute) {
    miss_blocks(GetParam(), 400);
    EXPECT_LT(time_to_catch_up(), 230s) << "the line needs 163 s, and 44 s for one more reply";
    EXPECT_LT(received_, missed_bytes + reply_bytes_max + missed_bytes / 20);
    EXPECT_EQ(warnings_, "");
}

TEST_P(LateNode, LeavesAPeerThatTricklesAfterHalfAMinute) {
    has_trickler_ = true;
    miss_blocks(GetParam(), 100'000);
    EXPECT_LT(time_to_catch_up(), 40s) << "its first reply alone would take 53 s";
}

}  // namespace
}  // namespace holdfast::node::testing::slow_line_tests
