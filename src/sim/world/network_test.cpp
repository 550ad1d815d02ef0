// Which faults of the network end when some of the nodes are healed.
#include "sim/world/network.h"

#include <gtest/gtest.h>

namespace holdfast::sim {
namespace {

class Listener final : public Socket {
  public:
    explicit Listener(const Schedule& schedule) : schedule_(schedule) {}
    [[nodiscard]] bool listening() const override { return true; }
    [[nodiscard]] bool knows(NodeId /*peer*/) const override { return true; }
    void on_message(NodeId from, Buffer /*message*/) override { arrived[from] = schedule_.now(); }
    void on_connected(NodeId /*peer*/, ConnectionId /*connection*/) override {}
    void on_dial_failed(NodeId /*peer*/) override {}
    void on_bytes(NodeId /*peer*/, ConnectionId /*connection*/, Buffer /*bytes*/) override {}
    void on_writable(NodeId /*peer*/, ConnectionId /*connection*/) override {}
    void on_broken(NodeId /*peer*/, ConnectionId /*connection*/) override {}

    std::map<NodeId, Duration> arrived;

  private:
    const Schedule& schedule_;
};

constexpr NodeId one{1}, two{2}, other{3};

class HealedNetwork : public testing::Test {
  protected:
    HealedNetwork() {
        plan_.jitter_percent = 0;
        network_.plug(one, at_one_);
        network_.plug(two, at_two_);
        network_.plug(other, at_other_);
    }
    void send_to_all(NodeId from) {
        for (const NodeId to : {one, two, other})
            if (to != from) network_.send(from, to, make_buffer({1}));
        while (const Schedule::Action next = schedule_.take()) next();
    }

    Plan plan_;
    Schedule schedule_;
    Network network_{plan_, schedule_};
    Listener at_one_{schedule_}, at_two_{schedule_}, at_other_{schedule_};
};

TEST_F(HealedNetwork, KeepsTheDelayOfOtherNodes) {
    constexpr Duration late = 70ms;
    network_.begin({.kind = FaultKind::delay, .amount = static_cast<uint64_t>(late / Duration(1))});
    network_.heal({one, two});
    send_to_all(one);
    EXPECT_EQ(at_two_.arrived[one], Duration(static_cast<int64_t>(plan_.delay_us)));
    EXPECT_EQ(at_other_.arrived[one], late);
}

TEST_F(HealedNetwork, KeepsWaitingForOtherNodesUntilTheyAreHealedToo) {
    network_.begin({.kind = FaultKind::clog});
    send_to_all(one);
    network_.heal({one, two});
    send_to_all(two);
    EXPECT_TRUE(at_two_.arrived.contains(one));
    EXPECT_TRUE(at_one_.arrived.contains(two));
    EXPECT_TRUE(at_other_.arrived.empty());
    network_.heal({one, two, other});
    send_to_all(one);
    EXPECT_EQ(at_other_.arrived.size(), 2U);
}

TEST_F(HealedNetwork, KeepsOtherNodesCutOff) {
    network_.begin({.kind = FaultKind::isolate, .node = other});
    network_.begin({.kind = FaultKind::isolate, .node = two});
    network_.heal({one, two});
    EXPECT_TRUE(network_.reaches(one, two));
    EXPECT_FALSE(network_.reaches(one, other));
    EXPECT_FALSE(network_.reaches(other, two));
    network_.heal({one, two, other});
    EXPECT_TRUE(network_.reaches(one, other));
}

}  // namespace
}  // namespace holdfast::sim
