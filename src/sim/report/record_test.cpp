// Recording changes no run, and a record ends at its limit.
#include "sim/report/record.h"

#include <algorithm>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace holdfast::sim {
namespace {

Plan recorded_plan(const std::string& engine) {
    PlanOptions options;
    options.engine = engine;
    options.nodes = 4;
    options.duration = 2s;
    return draw_plan(options).value();
}

TEST(Record, ChangesNoRun) {
    for (const char* engine : {"raft", "bft"}) {
        const Plan plan = recorded_plan(engine);
        std::string json;
        const Runner run =
            recording(run_plan, {.command = "a \"b\"\n", .save = [&](auto& it) { json = it; }});
        const Outcome plain = run_plan(plan);
        EXPECT_EQ(run(plan, {}).trace, plain.trace) << engine;
        EXPECT_TRUE(json.contains(R"("command":"a \u0022b\u0022\u000a")"));
        EXPECT_TRUE(json.contains(fmt::format(R"("acknowledged":{0},"checked":{0},"lost":0)",
                                              plain.transfers_acknowledged)));
        EXPECT_FALSE(json.contains("cut_short"));
    }
}

TEST(Record, EndsAtItsLimitAndReportsIt) {
    constexpr size_t events_max = 20;
    std::string json;
    const Runner run = recording(
        run_plan, {.command = "", .save = [&](auto& it) { json = it; }, .events_max = events_max});
    run(recorded_plan("raft"), {});
    // A line for each event, and those of the head, of the notice and of the end.
    EXPECT_EQ(std::ranges::count(json, '\n'), events_max + 3);
    EXPECT_TRUE(json.ends_with("\"name\":\"cut_short\"}\n]}\n"));
}

}  // namespace
}  // namespace holdfast::sim
