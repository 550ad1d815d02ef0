// Random runs of small clusters: loss, repetition, reordering, cuts, crashes that lose unsynced
// records, lost disks, epochs with other members and weights, late workers, slow signing devices,
// reads, members that ask to be skipped, and members with a twin that signs with the same key.
// Every invariant is checked after each step. At the end, all members must agree, and no honest one
// may be accused. A failure is a seed.
#include <gtest/gtest.h>

#include "consensus/bft/core.h"
#include "consensus/bft/inspect.h"
#include "consensus/bft/testing/family_test.h"
#include "consensus/testing/storm.h"
#include "crypto/signature_cache.h"

namespace holdfast::bft {
namespace {

using consensus::Machine;
using consensus::Members;

constexpr int chaos_steps = 20'000;
constexpr int converge_steps_max = 6000;
constexpr uint64_t epoch_blocks = 12;

class Chaos : public consensus::Storm {
  public:
    enum class DishonestMembers : uint8_t { none, some };
    /// Few: two or three of equal weight, which need each other for everything.
    enum class Size : uint8_t { several, few };

    Chaos(uint64_t seed, DishonestMembers byzantine, Size size)
        : Storm(family(),
                {{"seed", seed},
                 {"epoch", epoch_blocks},
                 {"journal", 3000},
                 {"kept", 200},
                 {"devices", seed % 3 == 0 ? UINT64_MAX : 0}},
                seed),
          size_(size) {
        nodes_ = size == Size::few ? random_.between(2, 3) : random_.between(4, 7);
        unrest_ = random_.below(4);
        const Members founding = some_members(1);
        for (uint64_t id = 1; id <= nodes_; ++id) {
            cluster_.add(NodeId(id), founding);
            Machine& machine = cluster_.machine(NodeId(id));
            machine.disk_waits = machine.store_waits = machine.workers_wait = true;
        }
        if (byzantine == DishonestMembers::none) return;
        const NodeId byzantine_node(random_.between(1, nodes_));
        const NodeId twin(byzantine_node.value + 100);
        twins_.emplace(twin, byzantine_node);
        cluster_.add(twin, founding);
    }

    void run() {
        for (int i = 0; i < chaos_steps && problems().empty(); ++i) disturb();
        if (problems().empty()) heal_and_converge();
        for (const std::string& problem : problems()) ADD_FAILURE() << problem;
        for (const Bytes& evidence : cluster_.accused())
            if (!is_byzantine(chain::decode_evidence(evidence)->offender))
                ADD_FAILURE() << "an honest member is accused: " << describe_evidence(evidence);
    }
    [[nodiscard]] size_t accusations() const { return cluster_.accused().size(); }
    [[nodiscard]] uint64_t epochs() const { return blocks() / epoch_blocks; }

  private:
    // Without any one member, two thirds are left: so a lost disk does not stop the others.
    static bool can_spare_any(const Members& members) {
        const consensus::Weight whole = consensus::total_weight(members);
        return std::ranges::all_of(members.voters, [&](const consensus::Voter& voter) {
            return consensus::more_than_two_thirds(whole - voter.weight, whole);
        });
    }
    Members some_members(uint64_t epoch) {
        Members members{.epoch = epoch, .voters = {}};
        for (uint64_t id = 1; id <= nodes_ && size_ == Size::few; ++id)
            members.voters.push_back(
                {.id = NodeId(id), .weight = 1, .voting_key = family().voting_key(NodeId(id))});
        if (size_ == Size::few) return members;
        while (members.voters.size() < 4 || !can_spare_any(members)) {
            members.voters.clear();
            for (uint64_t id = 1; id <= nodes_; ++id)
                if (random_.chance(3, 4))
                    members.voters.push_back(
                        {.id = NodeId(id),
                         .weight = random_.chance(1, 2) ? 1 : random_.between(1, 3),
                         .voting_key = family().voting_key(NodeId(id))});
        }
        return members;
    }

    [[nodiscard]] bool is_byzantine(NodeId id) const {
        return std::ranges::any_of(
            twins_, [&](const auto& twin) { return twin.first == id || twin.second == id; });
    }

    // A node that finds its key in other hands falls silent, but a dishonest one would not.
    void keep_misbehaving() {
        for (const auto& [twin, original] : twins_) {
            for (const NodeId id : {twin, original}) {
                const auto& engine = cluster_.machine(id).engine;
                if (engine && engine->status().role == "abstaining" && random_.chance(1, 50)) {
                    cluster_.crash(id);
                    cluster_.restart(id);
                }
            }
        }
    }

    void disturb() {
        const NodeId id = some_node();
        keep_misbehaving();
        if (random_.chance(unrest_, 100)) return cluster_.ring(id);
        const uint64_t roll = random_.below(10'000);
        Machine& machine = cluster_.machine(id);
        if (roll < 6500) {
            move_packet();
        } else if (roll < 7700) {
            cluster_.sync(id, random_.between(1, 5));
        } else if (roll < 8900) {
            cluster_.respond(id, random_.between(1, 8));
        } else if (roll < 9100) {
            ring_earliest();
        } else if (roll < 9600) {
            supply_payload(id, false);
        } else if (roll < 9620) {
            const bool lags = random_.chance(1, 3);
            cluster_.feed(id, consensus::Admin{lags ? consensus::AdminAction::execution_lags
                                                    : consensus::AdminAction::execution_ready,
                                               {}});
        } else if (roll < 9640) {
            if (machine.engine)
                cluster_.feed(id, consensus::Admin{consensus::AdminAction::proposal_overdue,
                                                   machine.engine->leader()});
        } else if (roll < 9700) {
            cluster_.flush(id);
        } else if (roll < 9750) {
            read(id);
        } else if (roll < 9850) {
            if (machine.catch_up) cluster_.copy_blocks(some_node(), id);
        } else if (roll < 9870) {
            crash_or_restart(id);
        } else if (roll < 9930) {
            if (!machine.engine) cluster_.restart(id);
        } else if (roll < 9940) {
            cut_off(id);
        } else if (roll < 9970) {
            cuts_.clear();
        } else if (roll < 9990) {
            cluster_.plan_members(some_members(++planned_));
        } else if (roll < 9995) {
            lose_power();
        } else {
            lose_disk(id);
        }
    }

    // One disk at a time: the next is lost only when the owner of the last one signs again and has
    // what may be final.
    void lose_disk(NodeId id) {
        if (!twins_.empty()) return;  // more than a third would be faulty
        for (auto& [other, machine] : cluster_.machines()) {
            if (machine.health == consensus::JournalHealth::intact) continue;
            if (!machine.engine || !machine.writing.empty()) return;
            std::map<std::string_view, uint64_t> probe;
            for (const auto& [name, value] : machine.engine->probe()) probe[name] = value;
            const EpochView now{.epoch = probe["epoch"], .view = probe["view"]};
            const EpochView floor{.epoch = probe["floor_epoch"], .view = probe["floor_view"]};
            if (probe["forgetful"] != 0 || now <= floor || probe["missing"] != 0) return;
            if (size_ != Size::few && machine.engine->status().role == "abstaining") return;
            if (probe["final_view"] != probe["delivered_view"]) return;
            if (size_ == Size::few && machine.flushed < machine.chain.size()) return;
        }
        lose_disk_of(id);
        // A session delivers nothing from before a restart once it has delivered something later.
        // Where the others need this node's vote at once, a late vote would contradict it.
        if (size_ == Size::few)
            std::erase_if(cluster_.packets(),
                          [id](const consensus::Packet& packet) { return packet.from == id; });
    }

    void heal_and_converge() {
        heal();
        // The dishonest members leave: they could hold up each view for as long as the timers
        // allow, which takes time, not steps.
        for (const auto& [twin, original] : twins_) {
            cluster_.crash(twin);
            cluster_.crash(original);
        }
        const size_t goal = cluster_.history().size() + 5;
        for (int i = 0; i < converge_steps_max && problems().empty(); ++i) {
            deliver_some(200);
            for (auto& [id, machine] : cluster_.machines()) {
                if (machine.catch_up) cluster_.copy_blocks(longest(), id);
                if (cluster_.history().size() < goal + 3) supply_payload(id, false);
            }
            if (settled(goal)) return;
            ring_earliest();
        }
        EXPECT_TRUE(settled(goal)) << picture(goal);
    }

    bool settled(size_t goal) {
        if (cluster_.history().size() < goal) return false;
        const Members members = cluster_.members_at(Height(cluster_.history().size()));
        return std::ranges::all_of(members.voters, [&](const consensus::Voter& voter) {
            const Machine& machine = cluster_.machine(voter.id);
            return is_byzantine(voter.id) || (machine.chain.size() == cluster_.history().size() &&
                                              machine.engine->status().role == "validator");
        });
    }

    std::string picture(size_t goal) {
        std::string text = fmt::format("goal {}\n", goal);
        for (auto& [id, machine] : cluster_.machines()) {
            if (!machine.engine) continue;
            const consensus::EngineStatus status = machine.engine->status();
            text += fmt::format("{} {} {}.{} chain {} {}", id, status.role, status.members_epoch,
                                status.view, machine.chain.size(), status.note);
            for (const auto& [name, value] : machine.engine->probe())
                text += fmt::format(" {}={}", name, value);
            text += "\n";
        }
        for (size_t i = 0; i < std::min<size_t>(cluster_.packets().size(), 60); ++i) {
            const auto& packet = cluster_.packets()[i];
            text += fmt::format("{} -> {}: {}\n", packet.from, packet.to,
                                describe_message(*packet.bytes));
        }
        return text;
    }

    Size size_;
    uint64_t nodes_ = 4;
    uint64_t planned_ = 1;
    uint64_t unrest_ = 0;
};

struct Totals {
    size_t blocks = 0, reads = 0, losses = 0, accusations = 0;
    uint64_t epochs = 0;
};

Totals run_all(consensus::Seeds seeds, Chaos::DishonestMembers byzantine,
               Chaos::Size size = Chaos::Size::several) {
    crypto::enable_signature_cache();
    Totals totals;
    for (uint64_t seed = seeds.first; seed < seeds.first + seeds.count; ++seed) {
        SCOPED_TRACE(fmt::format("HOLDFAST_SEED={}", seed));
        Chaos chaos(seed, byzantine, size);
        chaos.run();
        totals.blocks += chaos.blocks();
        totals.reads += chaos.reads();
        totals.losses += chaos.losses();
        totals.epochs += chaos.epochs();
        totals.accusations += chaos.accusations();
        if (testing::Test::HasFailure()) break;
    }
    fmt::print("blocks {}, reads {}, lost disks {}, epochs {}, accusations {}\n", totals.blocks,
               totals.reads, totals.losses, totals.epochs, totals.accusations);
    return totals;
}

// A test in which nothing happens tests nothing.
TEST(Chaos, ManySeeds) {
    const consensus::Seeds seeds = consensus::seeds_or(50);
    const Totals totals = run_all(seeds, Chaos::DishonestMembers::none);
    if (seeds.count < 50 || HasFailure()) return;
    EXPECT_GT(totals.blocks, seeds.count * 10);
    EXPECT_GT(totals.reads, seeds.count / 2);
    EXPECT_GT(totals.losses, seeds.count / 20);
    EXPECT_GT(totals.epochs, seeds.count / 3);
    EXPECT_EQ(totals.accusations, 0U);
}

TEST(Chaos, ManySeedsOfTwoOrThree) {
    const consensus::Seeds seeds = consensus::seeds_or(50);
    const Totals totals = run_all(seeds, Chaos::DishonestMembers::none, Chaos::Size::few);
    if (seeds.count < 50 || HasFailure()) return;
    EXPECT_GT(totals.blocks, seeds.count * 10);
    EXPECT_GT(totals.losses, seeds.count / 20);
    EXPECT_EQ(totals.accusations, 0U);
}

TEST(Chaos, ManySeedsWithAByzantineNode) {
    const consensus::Seeds seeds = consensus::seeds_or(50);
    const Totals totals = run_all(seeds, Chaos::DishonestMembers::some);
    if (seeds.count < 50 || HasFailure()) return;
    EXPECT_GT(totals.blocks, seeds.count * 5);
    EXPECT_GT(totals.accusations, seeds.count / 2);
}

}  // namespace
}  // namespace holdfast::bft
