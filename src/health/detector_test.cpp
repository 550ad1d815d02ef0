// Small clusters of detectors with a simulated clock: which node notices what, and when.
#include "health/detector.h"

#include <deque>
#include <set>

#include <gtest/gtest.h>

namespace holdfast::health {
namespace {

constexpr Duration step = 10ms, on_the_way = 20ms;

class Cluster {
  public:
    explicit Cluster(uint64_t nodes) {
        for (uint64_t id = 1; id <= nodes; ++id) start(NodeId(id), 1);
    }
    void start(NodeId id, uint64_t incarnation) {
        all_.insert(id);
        nodes_.insert_or_assign(id, Node{Detector(id, incarnation, now_), {}});
        for (auto& [one, node] : nodes_) node.detector.watch(now_, others_of(one));
    }
    void kill(NodeId id) { nodes_.erase(id); }
    void pause(NodeId id) { paused_.insert(id); }
    void resume(NodeId id) { paused_.erase(id); }
    /// Messages from `from` no longer reach `to`.
    void cut(uint64_t from, uint64_t to) { cuts_.emplace(NodeId(from), NodeId(to)); }
    void heal() { cuts_.clear(); }
    /// Every node regularly sends a message to every other.
    void chatter(Duration gap) { chatter_ = gap; }

    void run(Duration duration) {
        for (const Instant end = now_ + duration; now_ < end; now_ += step) {
            deliver();
            for (auto& [id, node] : nodes_) {
                if (paused_.contains(id)) continue;
                if (chatter_ && now_.time_since_epoch() % *chatter_ < step)
                    for (const NodeId to : others_of(id)) transmit(id, to, std::nullopt);
                if (now_ < node.detector.deadline()) continue;
                for (const auto& beat : node.detector.tick(now_, node.last_sent_at))
                    transmit(id, beat.to, beat.heartbeat);
            }
        }
    }
    Detector& of(uint64_t id) { return nodes_.at(NodeId(id)).detector; }
    Liveness liveness(uint64_t by, uint64_t about) { return of(by).liveness(NodeId(about)); }
    [[nodiscard]] size_t sent_count() const { return sent_count_; }
    [[nodiscard]] Instant now() const { return now_; }

  private:
    struct Node {
        Detector detector;
        std::map<NodeId, Instant> last_sent_at;
    };
    struct Packet {
        Instant at;
        NodeId from, to;
        std::optional<Heartbeat> heartbeat;
    };
    [[nodiscard]] std::vector<NodeId> others_of(NodeId id) const {
        std::vector<NodeId> others(all_.begin(), all_.end());
        std::erase(others, id);
        return others;
    }
    void transmit(NodeId from, NodeId to, std::optional<Heartbeat> heartbeat) {
        ++sent_count_;
        nodes_.at(from).last_sent_at[to] = now_;
        if (!cuts_.contains({from, to}))
            packets_.push_back({now_ + on_the_way, from, to, std::move(heartbeat)});
    }
    void deliver() {
        const auto is_due = [this](const Packet& packet) {
            return packet.at <= now_ && !paused_.contains(packet.to);
        };
        for (const Packet& packet : packets_) {
            const auto at = nodes_.find(packet.to);
            if (!is_due(packet) || at == nodes_.end()) continue;
            at->second.detector.on_message(now_, packet.from);
            if (packet.heartbeat)
                at->second.detector.on_heartbeat(now_, packet.from, *packet.heartbeat);
        }
        std::erase_if(packets_, is_due);
    }

    Instant now_{1h};
    std::set<NodeId> all_, paused_;
    std::map<NodeId, Node> nodes_;
    std::set<std::pair<NodeId, NodeId>> cuts_;
    std::deque<Packet> packets_;
    std::optional<Duration> chatter_;
    size_t sent_count_ = 0;
};

TEST(Detector, WhoIsGoneIsSilentForAllOthersInTwoSeconds) {
    for (uint64_t nodes = 2; nodes <= 7; ++nodes) {
        Cluster cluster(nodes);
        cluster.run(10s);
        for (uint64_t by = 1; by < nodes; ++by)
            EXPECT_EQ(cluster.liveness(by, nodes), Liveness::alive);
        cluster.kill(NodeId(nodes));
        cluster.run(2s);
        for (uint64_t by = 1; by < nodes; ++by)
            EXPECT_EQ(cluster.liveness(by, nodes), Liveness::silent) << by << " of " << nodes;
        for (uint64_t by = 2; by < nodes; ++by) EXPECT_EQ(cluster.liveness(by, 1), Liveness::alive);
    }
}

TEST(Detector, ABrokenLinkIsNoDeath) {
    Cluster cluster(4);
    cluster.run(5s);
    cluster.cut(4, 1);
    cluster.run(5s);
    EXPECT_EQ(cluster.liveness(1, 4), Liveness::unreachable);
    EXPECT_EQ(cluster.liveness(2, 4), Liveness::alive);
    cluster.cut(4, 2);
    cluster.cut(4, 3);
    cluster.run(5s);
    for (uint64_t by = 1; by < 4; ++by) EXPECT_EQ(cluster.liveness(by, 4), Liveness::silent) << by;
    EXPECT_EQ(cluster.liveness(4, 1),
              Liveness::alive);  // it hears the others, which do not hear it
    cluster.heal();
    cluster.run(1s);
    for (uint64_t by = 1; by < 4; ++by) EXPECT_EQ(cluster.liveness(by, 4), Liveness::alive) << by;
}

// When all nodes exchange messages anyway, heartbeats are rare, and one may be lost.
TEST(Detector, AStatementThatWasLostIsSentAgain) {
    Cluster cluster(3);
    cluster.chatter(100ms);
    cluster.run(5s);
    cluster.cut(3, 2);
    cluster.run(200ms);
    cluster.kill(NodeId(3));
    cluster.run(1500ms);
    EXPECT_EQ(cluster.liveness(2, 3), Liveness::unreachable);  // node 1 still hears it
    cluster.cut(1, 2);
    cluster.run(300ms);
    cluster.heal();
    cluster.run(2s);
    EXPECT_EQ(cluster.liveness(2, 3), Liveness::silent);
}

// A suspended node could not hear its peers. The others notice that it is suspended.
TEST(Detector, ItsOwnPauseIsNobodysSilence) {
    Cluster cluster(3);
    cluster.run(5s);
    cluster.pause(NodeId(1));
    cluster.run(20s);
    EXPECT_EQ(cluster.liveness(2, 1), Liveness::silent);
    cluster.resume(NodeId(1));
    cluster.run(step * 2);
    EXPECT_EQ(cluster.liveness(1, 2), Liveness::alive);
    EXPECT_EQ(cluster.liveness(1, 3), Liveness::alive);
    cluster.run(100ms);
    EXPECT_EQ(cluster.liveness(2, 1), Liveness::alive);
}

TEST(Detector, ALostLinkCountsAtOnceUnlessItComesBack) {
    Cluster cluster(2);
    cluster.run(5s);
    cluster.of(1).on_links(cluster.now(), {});
    cluster.run(Limits::relink / 2);
    EXPECT_EQ(cluster.liveness(1, 2), Liveness::alive);
    cluster.of(1).on_links(cluster.now(), {NodeId(2)});
    cluster.run(2s);
    EXPECT_EQ(cluster.liveness(1, 2), Liveness::alive);
    cluster.of(1).on_links(cluster.now(), {});
    cluster.run(Limits::relink + 100ms);
    EXPECT_NE(cluster.liveness(1, 2), Liveness::alive);
}

// However regular or busy the peer was before. [known bugs: no floor under the deviation]
TEST(Detector, ARegularPeerMayBeLateOnce) {
    for (const Duration gap : {Duration(20ms), Duration(500ms)}) {
        Cluster cluster(2);
        cluster.chatter(gap);
        cluster.run(60s);
        cluster.pause(NodeId(2));
        cluster.run(1s);
        EXPECT_EQ(cluster.liveness(1, 2), Liveness::alive) << gap.count();
        cluster.run(2s);
        EXPECT_EQ(cluster.liveness(1, 2), Liveness::silent) << gap.count();
    }
}

TEST(Detector, APeerThatIsOftenLateIsGivenMoreTime) {
    Cluster cluster(2);
    for (int i = 0; i < 40; ++i) {
        cluster.pause(NodeId(2));
        cluster.run(2s);
        cluster.resume(NodeId(2));
        cluster.run(1s);
    }
    cluster.pause(NodeId(2));
    cluster.run(2s);
    EXPECT_EQ(cluster.liveness(1, 2), Liveness::alive);
}

// One heartbeat in two seconds if the nodes exchange messages anyway, and four if they do not.
TEST(Detector, HeartbeatsGoWhereNothingElseWasSent) {
    Cluster busy(3);
    busy.chatter(100ms);
    busy.run(1s);
    const size_t before = busy.sent_count();
    busy.run(10s);
    EXPECT_LE(busy.sent_count() - before, 100 * 6 + 5 * 6);
    Cluster idle(3);
    idle.run(10s);
    EXPECT_LE(idle.sent_count(), 22 * 6);
}

TEST(Detector, AReportedMemberIsSilentUntilItSendsAMessage) {
    const Instant now{};
    Detector detector(NodeId(1), 1, now);
    detector.watch(now, {NodeId(2), NodeId(3)}, {NodeId(3)});
    std::ignore = detector.tick(now, {});
    EXPECT_EQ(detector.liveness(NodeId(2)), Liveness::alive);
    EXPECT_EQ(detector.liveness(NodeId(3)), Liveness::silent);
    detector.on_message(now + step, NodeId(3));
    std::ignore = detector.tick(now + step, {});
    EXPECT_EQ(detector.liveness(NodeId(3)), Liveness::alive);
}

// So a node's incarnation never falls, and a suspicion about one run does not count for another.
TEST(Detector, ANodeThatLearnsItIsSuspectedContinuesUnderAHigherNumber) {
    Cluster cluster(3);
    cluster.start(NodeId(3), 7);
    cluster.run(5s);
    cluster.kill(NodeId(3));
    cluster.run(5s);
    cluster.start(NodeId(3), 1);  // its clock was set back
    cluster.run(1s);
    EXPECT_GT(cluster.of(3).incarnation(), 7U);
    EXPECT_EQ(cluster.liveness(1, 3), Liveness::alive);
    EXPECT_EQ(cluster.of(1).incarnation_of(NodeId(3)), cluster.of(3).incarnation());

    // No node has failed, but one link is broken: the new number shows that node 2 is alive.
    const uint64_t before = cluster.of(2).incarnation();
    cluster.cut(2, 1);
    cluster.run(5s);
    EXPECT_EQ(cluster.of(2).incarnation(), before + 1);
}

TEST(PhiAccrual, TimeoutEndsWherePhiPredicts) {
    constexpr Duration gap_min = 1ms, deviation_min = 1ms;
    for (const Duration spread : {Duration(5ms), Duration(50ms), Duration(200ms)}) {
        PhiAccrual accrual;
        for (int i = 0; i < 100; ++i) accrual.add(300ms + (i % 2 == 0 ? spread : -spread));
        const Duration timeout = accrual.timeout(gap_min, deviation_min);
        EXPECT_NEAR(accrual.phi(timeout, gap_min, deviation_min), Limits::phi_max, 0.1);
        EXPECT_LT(accrual.phi(300ms, gap_min, deviation_min), 1);
    }
    EXPECT_EQ(PhiAccrual().timeout(gap_min, deviation_min), Duration(6620));
}

}  // namespace
}  // namespace holdfast::health
