// What a run leaves behind: its result, and its history for a report.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "sim/plan/plan.h"

namespace holdfast::sim {

/// In the order of the exit codes of `holdfast sim`.
enum class Verdict : uint8_t { held, crash, safety, liveness };

struct Violation {
    std::string checker;  ///< "agreement", "raft-one-vote", "CHECK <the rule>", "liveness", …
    std::string what;     ///< one line
    Duration at{};        ///< simulated time since the start
    bool operator==(const Violation&) const = default;
};

/// The result of a run: plain values, small enough to send from a worker process to its parent.
struct Outcome {
    uint64_t seed = 0;
    Verdict verdict = Verdict::held;
    std::vector<Violation> violations;  ///< the first is the one that ended the run
    uint64_t trace = 0;                 ///< rolling hash over every event, input and effect
    Duration simulated{};
    uint64_t events = 0;
    uint64_t engine_steps = 0;
    uint64_t blocks = 0;  ///< the greatest final height
    uint64_t transfers_acknowledged = 0, transfers_unknown = 0, reads_completed = 0;
    uint64_t elections = 0;      ///< views that had a leader
    bool unrecoverable = false;  ///< no progress was demanded: the fault atlas found it impossible
    std::map<std::string, uint64_t> faults;  ///< that took effect, by kind
    std::vector<std::string> coverage;       ///< coverage points hit, sorted
};

/// "held", "crash", "safety", "liveness".
std::string_view to_string(Verdict verdict);

/// The history of a run, for its report: which nodes were up, which led, each fault, the progress
/// of each node, and the last events before the end.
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
