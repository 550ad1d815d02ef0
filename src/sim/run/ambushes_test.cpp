// Ambushes strike in their order and at their moments, and each habit of a plan is really reached.
#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "base/sometimes.h"
#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

/// The scenario, with twenty transfers a second.
Plan busy(const std::string& text) {
    auto plan = parse_plan(text);
    EXPECT_TRUE(plan) << plan.error().detail;
    if (!plan) return {};
    for (uint64_t i = 0; Duration(50ms) * i < plan->duration; ++i)
        plan->operations.push_back({.at = Duration(50ms) * i,
                                    .account = i % plan->accounts,
                                    .node = NodeId(1 + i % plan->nodes)});
    EXPECT_EQ(parse_plan(to_text(*plan)).value(), *plan);
    return *plan;
}

void expect_coverage(const std::string& scenario,
                     std::initializer_list<std::string_view> coverage) {
    const Outcome outcome = run_plan(busy(scenario));
    for (const Violation& it : outcome.violations) ADD_FAILURE() << it.checker << ": " << it.what;
    EXPECT_FALSE(outcome.unrecoverable);
    for (const std::string_view point : coverage)
        EXPECT_EQ(std::ranges::count(outcome.coverage, point), 1) << point;
}

TEST(Ambushes, EachFaultWaitsForTheOneBefore) {
    Recorder recorder;
    const Outcome outcome =
        run_plan(busy("lasts 8s\n"
                      "2s stall leader lane journal for 2s ambush 1\n"
                      "2s mute same for 1s after 60ms ambush 1\n"
                      "2s power-within same effects 1 upon sim.late_write ambush 1\n"
                      "2s die-within same effects 0 upon sim.start ambush 1\n"
                      "2s pause other for 10ms ambush 1\n"
                      "2s kill same upon no.such_mark ambush 1\n"
                      "2s power-all ambush 1\n"),
                 {.recorder = &recorder});
    EXPECT_EQ(outcome.verdict, Verdict::held);
    const auto& faults = recorder.faults;
    ASSERT_EQ(faults.size(), 5U);
    const NodeId victim = faults[0].fault.node;
    for (size_t i = 1; i < 4; ++i) EXPECT_EQ(faults[i].fault.node, victim) << i;
    EXPECT_NE(faults[4].fault.node, victim);
    EXPECT_EQ(faults[1].at, Duration(2060ms));
    EXPECT_GE(faults[2].at, Duration(4s)) << "when the write ends, under another leader";
    std::vector<std::string> ends;
    for (const Recorder::Boot& boot : recorder.boots)
        if (boot.node == victim) ends.push_back(boot.end);
    EXPECT_EQ(ends, (std::vector<std::string>{"lost power", "killed", ""}));
}

TEST(Ambushes, PlansWaitOnlyForCoveragePointsThatExist) {
    const std::vector<std::string> known = CoveragePoint::all();
    std::set<std::string> awaited;
    for (uint64_t seed = 1; seed <= 200; ++seed) {
        const auto plan = draw_plan({.profile = "all", .seed = seed, .load_per_second = 1});
        for (const Fault& fault : plan.value().faults)
            if (fault.ambush != 0 && !fault.point.empty()) awaited.insert(fault.point);
    }
    EXPECT_GE(awaited.size(), 20U);
    for (const std::string& point : awaited)
        EXPECT_EQ(std::ranges::count(known, point), 1) << point;
}

TEST(Habits, SmallPortionsCutASnapshotIntoChunks) {
    expect_coverage(
        "rules 7\nportions 1\nblocks-kept 8\nlog-bytes-retained 0\nslate-percent 30\nlasts 8s\n"
        "4s wipe 3 for 200ms ambush 1\n"
        "4s power-within same effects 8 upon sim.last_chunk ambush 1\n"
        "4s die-within same effects 2 upon sim.start ambush 1\n",
        {"sim.second_chunk", "sim.third_fault_of_an_ambush", "sim.slot_cleared",
         "sim.contract_created_again"});
}

TEST(Habits, ClientsRepeatNames) {
    expect_coverage("rules 9\nnames-percent 80\nlasts 4s\n1s split off 1 for 1s\n",
                    {"sim.name_repeated"});
}

TEST(Habits, ADishonestMemberAttestsSeveralBlocksToOneNode) {
    expect_coverage("engine bft\nnodes 4\nrules 7\nliars 2\nmore-lies 2\nlasts 2s\n",
                    {"sim.second_false_attestation"});
}

TEST(Habits, AnOperatorOfSeveralMembersHasOneVote) {
    std::string scenario = "seed 1\nnodes 3\nrules 7\noperators 2\nlasts 3s\n";
    for (int i = 1; i <= 6; ++i) scenario += std::to_string(400 * i) + "ms change-parameters all\n";
    expect_coverage(scenario, {"sim.lone_vote"});
}

TEST(Habits, ClientsThatWaitLoseNothingWithABlock) {
    expect_coverage(
        "engine pow\nseed 2\nnodes 4\nrules 7\nblock-interval 200ms\nfinal-depth 30\n"
        "patient-percent 100\nslate-percent 50\nlasts 4s\n1s split off 1,2 for 2s\n",
        {"sim.transaction_rolled_back", "sim.slot_cleared"});
}

// Node 2 has a third of the weight, so its forged report about a journal counts.
TEST(Habits, ADishonestThirdMayEndAJournal) {
    const auto plan = parse_plan(
        "engine bft\nseed 930053\nnodes 4\nweight-max 4\nliars 2\nstreams no\nlasts 2s\n");
    const Outcome outcome = run_plan(plan.value());
    EXPECT_EQ(outcome.verdict, Verdict::held);
    EXPECT_EQ(std::ranges::count(outcome.coverage, "node.older_copy_found"), 1);
}

class Calendar final : public Checker {
  public:
    explicit Calendar(std::set<uint64_t>& days) : days_(days) {}
    [[nodiscard]] std::string_view name() const override { return "calendar"; }
    void on_block(NodeId /*node*/, const ledger::Executed& executed) override {
        days_.insert((executed.block.header.timestamp - 1'700'000'000) / 86'400);
    }

  private:
    std::set<uint64_t>& days_;
};

TEST(Habits, ClocksStartLateAndLeap) {
    std::set<uint64_t> days;
    const Outcome outcome = run_plan(busy("age-ms 4294966296\nlasts 4s\n2s leap by 864000s\n"),
                                     {.onlooker = [&days](const RunView& /*stage*/) {
                                         return std::make_unique<Calendar>(days);
                                     }});
    EXPECT_EQ(outcome.verdict, Verdict::held);
    EXPECT_EQ(days, (std::set<uint64_t>{49, 59}));
}

}  // namespace
}  // namespace holdfast::sim
