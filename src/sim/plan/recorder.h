// The history of a run, for its report: which nodes were up, which led, each fault, the progress of
// each node, and the last events before the end.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "sim/plan/outcome.h"
#include "sim/plan/plan.h"

namespace holdfast::sim {

struct Recorder {
    struct Boot {
        Duration from{}, to{};
        NodeId node;
        std::string end;  ///< why it ended; empty if it did not
    };
    struct Role {
        Duration at{};
        NodeId node;
        std::string role;
        uint64_t view = 0;
    };
    struct Done {
        Duration at{};
        Duration duration{};
        Fault fault;
        std::string why_not;  ///< empty if it took effect; else what the atlas or the world said
    };
    struct Progress {
        Duration at{};
        NodeId node;
        Height height;
    };
    struct Line {
        Duration at{};
        NodeId node;  ///< 0: the world
        std::string text;
    };
    static constexpr size_t lines_max = 400;

    std::vector<Boot> boots;
    std::vector<Role> roles;
    std::vector<Done> faults;
    std::vector<Progress> progress;  ///< of each node, each time that its head moves
    std::deque<Line> lines;          ///< the last ones: log lines, inputs and effects as text
    Duration healed_at{};            ///< when the faults ended and progress was demanded; 0: never

    void line(Duration at, NodeId node, std::string text) {
        if (lines.size() == lines_max) lines.pop_front();
        lines.push_back({at, node, std::move(text)});
    }
};

}  // namespace holdfast::sim
