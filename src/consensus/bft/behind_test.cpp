// A node that is behind gets what it missed, and enters the next epoch, whether its ledger or its
// engine is first at the end of the last one.
#include <gtest/gtest.h>

#include "consensus/bft/inspect.h"
#include "consensus/bft/messages.h"
#include "consensus/bft/records.h"
#include "consensus/bft/testing/family_test.h"

namespace holdfast::bft {
namespace {

using consensus::Machine;
using consensus::MembersChanged;

constexpr uint64_t nodes = 4;
constexpr int rings_max = 20;
const NodeId behind(4);
const Height boundary(1);

consensus::Members everybody(uint64_t epoch) {
    consensus::Members members{.epoch = epoch, .voters = {}};
    for (uint64_t id = 1; id <= nodes; ++id)
        members.voters.push_back(
            {.id = NodeId(id), .weight = 1, .voting_key = family().voting_key(NodeId(id))});
    return members;
}

/// Three of four nodes continue, while nothing reaches the fourth.
class Behind : public testing::Test {
  protected:
    explicit Behind(std::map<std::string, uint64_t, std::less<>> options = {})
        : cluster(family(), std::move(options), {}) {
        const consensus::Members members = everybody(1);
        for (const consensus::Voter& voter : members.voters) cluster.add(voter.id, members);
    }
    void deliver_all(bool cut) {
        while (!cluster.packets().empty()) {
            const consensus::Packet& packet = cluster.packets().front();
            if (cut && (packet.to == behind || packet.from == behind))
                cluster.packets().pop_front();
            else
                cluster.deliver_packet(0);
        }
    }
    void advance_others(size_t blocks) {
        while (cluster.history().size() < blocks) {
            deliver_all(true);
            for (uint64_t id = 1; id < nodes; ++id) {
                Machine& machine = cluster.machine(NodeId(id));
                if (!machine.need) {
                    cluster.ring(NodeId(id));  // when it is the turn of the node behind
                    continue;
                }
                const consensus::RequestId request_id = machine.need->request_id;
                machine.need.reset();
                cluster.feed(
                    NodeId(id),
                    consensus::PayloadReady{request_id, make_buffer(to_bytes(fmt::to_string(id)))});
            }
        }
        deliver_all(true);
    }
    consensus::Cluster cluster;
};

TEST_F(Behind, HasAHundredCandidatesWithinNoTime) {
    constexpr size_t blocks = 100;
    advance_others(blocks);
    Machine& machine = cluster.machine(behind);
    ASSERT_TRUE(machine.chain.empty());
    for (int rings = 0; machine.chain.empty() && rings < rings_max; ++rings) {
        cluster.ring(behind);
        deliver_all(false);
    }
    EXPECT_GE(machine.chain.size(), blocks);
    EXPECT_TRUE(cluster.problems().empty());
}

TEST_F(Behind, StopsRepeatingItsRequestsWhileItCatchesUp) {
    advance_others(3);
    Machine& machine = cluster.machine(behind);
    size_t requests = 0;
    // The candidates are still on a slow line.
    const auto deliver = [&] {
        while (!cluster.packets().empty()) {
            const auto body = decode(*cluster.packets().front().bytes);
            if (body && std::holds_alternative<Fetch>(*body)) ++requests;
            if (body && std::holds_alternative<Fetched>(*body))
                cluster.packets().pop_front();
            else
                cluster.deliver_packet(0);
        }
    };
    const auto wait_until = [&](Instant end) {
        for (; cluster.now() < end; deliver()) cluster.ring(behind);
    };
    const Instant start = cluster.now();
    wait_until(start + 25s);
    EXPECT_TRUE(machine.catch_up);
    EXPECT_EQ(requests, 7U);
    wait_until(start + 55s);
    EXPECT_EQ(requests, 8U) << "perhaps no ledger has the block";
    const Buffer report = encode(ProgressReport{.floor = {}, .current = 99, .final = {}});
    for (const size_t expected : {8U, 9U}) {
        cluster.feed(behind, consensus::Received{NodeId(2), report});
        cluster.feed(behind, consensus::Tick{});
        deliver();
        EXPECT_EQ(requests, expected) << "only a second report shows a standstill";
    }
    cluster.copy_blocks(NodeId(1), behind);
    advance_others(4);
    for (int rings = 0; machine.chain.size() < 4 && rings < rings_max; ++rings) {
        cluster.ring(behind);
        deliver_all(false);
    }
    EXPECT_EQ(machine.chain.size(), 4U) << "it fetches again";
    EXPECT_TRUE(cluster.problems().empty());
}

/// The node behind has taken the others' blocks from a dishonest peer, which forged the checkpoint
/// of the newest.
class ForgedCheckpoint : public Behind {
  protected:
    static constexpr View far = 1'000;
    static constexpr size_t more = 3;
    static constexpr int rounds_max = 200;

    explicit ForgedCheckpoint(std::map<std::string, uint64_t, std::less<>> options = {})
        : Behind(std::move(options)) {}
    [[nodiscard]] Bytes far_ahead() {
        Checkpoint checkpoint =
            decoded<Checkpoint>(cluster.machine(NodeId(1)).chain.back().checkpoint).value();
        checkpoint.proposal.place.view = checkpoint.certificate.statement.view = far;
        checkpoint.certificate.statement.digest =
            checkpoint.proposal.digest();  // which no member has signed
        return encoded(checkpoint);
    }
    static Certificate signed_by_three(const Statement& statement) {
        Certificate certificate{.statement = statement, .signatures = {}};
        for (uint64_t id = 1; id < nodes; ++id)
            certificate.signatures.emplace_back(
                id, key_of(NodeId(id)).sign(chain::statement_bytes({}, statement)));
        return certificate;
    }
    Machine& take_blocks() {
        Machine& machine = cluster.machine(behind);
        machine.chain = cluster.machine(NodeId(1)).chain;
        machine.flushed = machine.chain.size();
        return machine;
    }
    void restart_with(const Bytes& checkpoint) {
        cluster.crash(behind);
        take_blocks().chain.back().checkpoint = checkpoint;
        cluster.restart(behind);
    }
    void learn_of(const Bytes& checkpoint) {
        const Height position(take_blocks().chain.size());
        cluster.feed(behind, consensus::Synced{.position = position,
                                               .checkpoint = checkpoint,
                                               .members = cluster.machine(behind).founding,
                                               .origin = take_blocks().chain.back().origin});
    }
    /// One is gone permanently, so the others need the node behind. They know no more than the
    /// checkpoints in their own ledgers.
    void restart_the_others() {
        for (uint64_t id = 1; id < nodes; ++id) cluster.crash(NodeId(id));
        cluster.restart(NodeId(1));
        cluster.restart(NodeId(2));
    }
    [[nodiscard]] uint64_t probe(std::string_view name) {
        for (const auto& [key, value] : cluster.machine(behind).engine->probe())
            if (key == name) return value;
        return 0;
    }
    [[nodiscard]] std::string note() { return cluster.machine(behind).engine->status().note; }
    /// The node behind must take part in new blocks.
    void expect_progress() {
        const size_t goal = cluster.history().size() + more;
        Machine& machine = cluster.machine(behind);
        for (int rounds = 0; machine.chain.size() < goal && rounds < rounds_max; ++rounds) {
            deliver_all(false);
            for (auto& [id, one] : cluster.machines()) {
                if (one.catch_up) cluster.copy_blocks(NodeId(1), id);
                if (!one.need) {
                    cluster.ring(id);
                    continue;
                }
                const consensus::RequestId request_id = one.need->request_id;
                one.need.reset();
                cluster.feed(id,
                             consensus::PayloadReady{request_id, make_buffer(to_bytes("next"))});
            }
        }
        EXPECT_GE(machine.chain.size(), goal);
        EXPECT_EQ(note(), "");
        EXPECT_TRUE(cluster.problems().empty());
    }
};

TEST_F(ForgedCheckpoint, IsNotBelievedAfterARestart) {
    advance_others(1);
    restart_with(far_ahead());
    EXPECT_LT(probe("final_view"), far);
    EXPECT_LT(probe("floor_view"), far);
    EXPECT_NE(note(), "");
    expect_progress();
}

TEST_F(ForgedCheckpoint, IsReplacedByThatOfAnotherPeer) {
    advance_others(1);
    restart_the_others();
    restart_with(far_ahead());
    expect_progress();
}

// The node may know which proposal is final, while no peer can send it the proposal.
TEST_F(ForgedCheckpoint, IsReplacedWhenTheCertificateIsKnown) {
    advance_others(1);
    const Checkpoint checkpoint =
        decoded<Checkpoint>(cluster.machine(NodeId(1)).chain.back().checkpoint).value();
    restart_the_others();
    restart_with(far_ahead());
    cluster.feed(behind,
                 consensus::Received{
                     NodeId(3),
                     encode(Certified{signed_by_three({.kind = StatementKind::finalize,
                                                       .epoch = 0,
                                                       .view = checkpoint.proposal.place.view,
                                                       .digest = checkpoint.proposal.digest()})})});
    cluster.packets().clear();  // sent before it knew the certificate
    EXPECT_EQ(probe("final_view"), checkpoint.proposal.place.view);
    expect_progress();
}

TEST_F(ForgedCheckpoint, IsReplacedWhileTheNodeRuns) {
    advance_others(1);
    restart_the_others();
    learn_of(far_ahead());
    EXPECT_LT(probe("final_view"), far);
    EXPECT_NE(note(), "");
    expect_progress();
}

// A quorum notarized another proposal at this height, in a view that was skipped.
class CheckpointOfARival : public ForgedCheckpoint {
  protected:
    CheckpointOfARival() {
        Checkpoint checkpoint;
        while (checkpoint.proposal.place.view <= checkpoint.proposal.parent_view + 1) {
            advance_others(cluster.history().size() + 1);
            checkpoint =
                decoded<Checkpoint>(cluster.machine(NodeId(1)).chain.back().checkpoint).value();
        }
        --checkpoint.proposal.place.view;
        checkpoint.proposal.payload_hash.bytes[0] ^= 1;
        checkpoint.certificate = signed_by_three({.kind = StatementKind::notarize,
                                                  .epoch = 0,
                                                  .view = checkpoint.proposal.place.view,
                                                  .digest = checkpoint.proposal.digest()});
        rival = encoded(checkpoint);
    }
    Bytes rival;
};

TEST_F(CheckpointOfARival, IsRefusedAfterARestart) {
    restart_the_others();
    restart_with(rival);
    expect_progress();
}

TEST_F(CheckpointOfARival, IsRefusedWhileTheNodeRuns) {
    restart_the_others();
    learn_of(rival);
    expect_progress();
}

// The dishonest member answers first.
TEST_F(CheckpointOfARival, IsRefusedAsAResponse) {
    restart_the_others();
    restart_with(far_ahead());
    cluster.feed(behind, consensus::Received{NodeId(3),
                                             encode(CheckpointHint{*decoded<Checkpoint>(rival)})});
    EXPECT_NE(note(), "");
    expect_progress();
}

TEST_F(CheckpointOfARival, GivesWayToThatOfALaterBlock) {
    advance_others(cluster.history().size() + 1);
    restart_the_others();
    restart_with(far_ahead());
    cluster.feed(behind, consensus::Received{NodeId(3),
                                             encode(CheckpointHint{*decoded<Checkpoint>(rival)})});
    expect_progress();
}

// The same in a later view: the ledger's block is final only because a later one builds on it.
// Nothing that follows the ledger builds on such a checkpoint.
TEST_F(ForgedCheckpoint, MayBeOfALaterViewThanWhatFollows) {
    advance_others(3);
    const auto& chain = cluster.machine(NodeId(1)).chain;
    ASSERT_GE(chain.size(), 3U);
    Checkpoint checkpoint = decoded<Checkpoint>(chain.front().checkpoint).value();
    checkpoint.proposal.place.view =
        decoded<Checkpoint>(chain[1].checkpoint).value().proposal.place.view;
    checkpoint.proposal.payload_hash.bytes[0] ^= 1;
    checkpoint.certificate = signed_by_three({.kind = StatementKind::notarize,
                                              .epoch = 0,
                                              .view = checkpoint.proposal.place.view,
                                              .digest = checkpoint.proposal.digest()});
    cluster.crash(behind);
    Machine& machine = cluster.machine(behind);
    machine.chain = {chain.front()};
    machine.chain.front().checkpoint = encoded(checkpoint);
    machine.flushed = 1;
    cluster.restart(behind);
    expect_progress();
}

// A node that knows its place keeps it.
TEST_F(ForgedCheckpoint, MovesNoNodeThatKnowsItsPlace) {
    advance_others(1);
    const Bytes good = cluster.machine(NodeId(1)).chain.back().checkpoint;
    restart_with(good);
    const uint64_t place = probe("delivered_view");
    Checkpoint rival = decoded<Checkpoint>(good).value();
    ++rival.proposal.place.view;
    rival.certificate = signed_by_three({.kind = StatementKind::notarize,
                                         .epoch = 0,
                                         .view = rival.proposal.place.view,
                                         .digest = rival.proposal.digest()});
    cluster.feed(behind, consensus::Received{NodeId(3), encode(CheckpointHint{rival})});
    EXPECT_EQ(probe("delivered_view"), place);
}

// An empty checkpoint means that the views start at this block.
TEST_F(ForgedCheckpoint, MayBeEmpty) {
    advance_others(2);
    restart_the_others();
    restart_with({});
    expect_progress();
}

class ForgedCheckpointOfALaterEpoch : public ForgedCheckpoint {
  protected:
    ForgedCheckpointOfALaterEpoch() : ForgedCheckpoint({{"epoch", 4}}) {}
};

// The node learns from its ledger that an epoch has ended, but not how far the next one is.
TEST_F(ForgedCheckpointOfALaterEpoch, IsReplacedWhileTheNodeRuns) {
    advance_others(5);
    ASSERT_NE(cluster.history().size() % 4, 0U);
    restart_the_others();
    learn_of(far_ahead());
    expect_progress();
}

class EndOfEpoch : public Behind {
  protected:
    EndOfEpoch() : Behind({{"epoch", boundary.value}}) {}
    /// The next voters were announced already: a ledger executes a block once.
    void respond_to_all_but_members(Machine& machine) {
        const auto is_members_changed = [](const consensus::Input& input) {
            return std::holds_alternative<MembersChanged>(input);
        };
        while (std::erase_if(machine.responses, is_members_changed), !machine.responses.empty())
            cluster.respond(behind, 1);
    }
    [[nodiscard]] uint64_t number() {
        return cluster.machine(behind).engine->status().members_epoch;
    }
};

// The ledger synced the last block from a peer, and announced the next voters before the engine was
// there. Then the engine got there by its peers' candidates, before it heard of the sync.
TEST_F(EndOfEpoch, BeginsAlthoughTheLedgerWasThereFirst) {
    advance_others(boundary.value);
    Machine& machine = cluster.machine(behind);
    ASSERT_TRUE(machine.chain.empty());
    const consensus::Members next = cluster.members_at(boundary);
    cluster.feed(behind, MembersChanged{.boundary = boundary, .members = next});
    machine.workers_wait = true;
    for (int rings = 0; machine.chain.empty() && rings < rings_max; ++rings) {
        cluster.ring(behind);
        deliver_all(false);
        respond_to_all_but_members(machine);
    }
    ASSERT_EQ(machine.chain.size(), boundary.value);
    ASSERT_EQ(number(), 0U);
    cluster.feed(behind, consensus::Synced{.position = boundary,
                                           .checkpoint = machine.chain.back().checkpoint,
                                           .members = next});
    EXPECT_EQ(number(), 1U);
    EXPECT_TRUE(cluster.problems().empty());
}

/// Three nodes continue at their pace. The fourth has a seat from the end of the first epoch on,
/// and its ledger gets there somewhat later. Time passes, the same for every message.
class Latecomer : public testing::Test {
  protected:
    static constexpr Duration delay{2'000};
    static constexpr Duration pace{15'000};  ///< from a request for a payload to the payload
    static constexpr Duration lag{35'000};
    static constexpr uint64_t epoch_blocks = 8;

    Latecomer() : cluster(family(), {{"epoch", epoch_blocks}}, {}) {
        const consensus::Members all = everybody(2);
        consensus::Members founding = all;
        founding.epoch = 1;
        founding.voters.pop_back();
        cluster.plan_members(all);
        for (const consensus::Voter& voter : all.voters) cluster.add(voter.id, founding);
        for (const consensus::Packet& packet : cluster.packets())
            if (packet.from == behind) old.push_back(packet);
    }
    [[nodiscard]] uint64_t epoch_of(NodeId id) {
        return cluster.machine(id).engine->status().members_epoch;
    }
    void give_payload(NodeId id) {
        const consensus::RequestId request_id = cluster.machine(id).need->request_id;
        cluster.machine(id).need.reset();
        requested.erase(id);
        cluster.feed(id, consensus::PayloadReady{request_id, make_buffer(to_bytes("a"))});
    }
    /// No node listens to the engine of a node without a seat.
    void deliver_first() {
        due.pop_front();
        const consensus::Packet& packet = cluster.packets().front();
        if (packet.from == behind && epoch_of(packet.to) == 0)
            cluster.packets().pop_front();
        else
            cluster.deliver_packet(0);
    }
    /// The next event, if it comes before the limit.
    void step(Instant limit) {
        while (due.size() < cluster.packets().size()) due.push_back(cluster.now() + delay);
        Instant at = due.empty() ? limit : due.front();
        std::function<void()> act;
        if (!due.empty()) act = [this] { deliver_first(); };
        for (auto& [id, machine] : cluster.machines()) {
            if (machine.need) requested.try_emplace(id, cluster.now() + pace);
            if (!machine.need) requested.erase(id);
            if (machine.alarm && *machine.alarm < at) {
                at = *machine.alarm;
                act = [this, id] { cluster.ring(id); };
            }
            if (const auto payload = requested.find(id);
                payload != requested.end() && payload->second < at) {
                at = payload->second;
                act = [this, id] { give_payload(id); };
            }
        }
        cluster.set_now(std::min(at, limit));
        if (at < limit) act();
    }
    void run_until(const std::function<bool()>& done) {
        const Instant limit = cluster.now() + 10s;
        while (!done() && cluster.now() < limit) step(limit);
    }
    void run_for(Duration time) {
        const Instant limit = cluster.now() + time;
        while (cluster.now() < limit) step(limit);
    }
    void sync_the_boundary() {
        Machine& machine = cluster.machine(behind);
        const auto& chain = cluster.machine(NodeId(1)).chain;
        machine.chain.assign(chain.begin(), chain.begin() + epoch_blocks);
        cluster.feed(behind,
                     consensus::Synced{.position = Height(epoch_blocks),
                                       .checkpoint = machine.chain.back().checkpoint,
                                       .members = cluster.members_at(Height(epoch_blocks))});
    }
    [[nodiscard]] bool has_voted() {
        return std::ranges::any_of(cluster.packets(), [](const consensus::Packet& packet) {
            const auto body = decode(*packet.bytes);
            return packet.from == behind &&
                   (std::holds_alternative<Vote>(*body) || std::holds_alternative<Propose>(*body));
        });
    }
    consensus::Cluster cluster;
    std::vector<consensus::Packet> old;   ///< sent in its first moment, when no node listened
    std::deque<Instant> due;              ///< of the packets, in their order
    std::map<NodeId, Instant> requested;  ///< when the payload arrives
};

TEST_F(Latecomer, TakesPartAtOnce) {
    run_until([&] { return epoch_of(NodeId(1)) == 1; });
    run_for(lag);
    sync_the_boundary();
    const Instant seated = cluster.now();
    run_until([&] { return has_voted(); });
    EXPECT_LE(cluster.now() - seated, pace + 5 * delay);
    EXPECT_TRUE(cluster.problems().empty());
}

// A message of the epoch before had just come from it, and a node that asks is helped rarely.
TEST_F(Latecomer, TakesPartAtOnceAlthoughItHadSentARequestBefore) {
    run_until([&] { return epoch_of(NodeId(1)) == 1; });
    run_for(lag);
    for (const consensus::Packet& packet : old)
        cluster.feed(packet.to, consensus::Received{packet.from, packet.bytes});
    sync_the_boundary();
    const Instant seated = cluster.now();
    run_until([&] { return has_voted(); });
    EXPECT_LE(cluster.now() - seated, pace + 5 * delay);
    EXPECT_TRUE(cluster.problems().empty());
}

}  // namespace
}  // namespace holdfast::bft
