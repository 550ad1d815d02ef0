// Runs plans in child processes, so that a CHECK, a crash or an endless loop in production code is
// the outcome of one run, and does not end the others.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "base/codec.h"
#include "sim/plan/outcome.h"
#include "sim/plan/plan.h"
#include "sim/run/world.h"

namespace holdfast::sim {

using Runner = std::function<Outcome(const Plan&, const RunOptions&)>;

struct IsolationOptions {
    Runner run;  ///< usually `run_plan`
    size_t jobs = 1;
    /// Real time after which a run counts as stuck: a simulated hour takes seconds.
    std::chrono::milliseconds stuck_after = 300s;
};

struct Request {
    Plan plan;
    bool record = false;
};
struct Finished {
    Outcome outcome;
    std::optional<Recorder> recorder;  ///< if asked for; not for a run that died without a message
};

/// Each child runs one plan after another, so that it keeps its cache of signatures. A child that
/// died is replaced. Not for a process with threads, because this forks.
///
/// A run that broke a CHECK, crashed or did not end has the verdict crash, and its first violation
/// is "CHECK", "signal SIGSEGV", "exit 70", "exception" or "watchdog".
class Pool {
  public:
    explicit Pool(IsolationOptions options);
    ~Pool();
    Pool(const Pool&) = delete;
    Pool& operator=(const Pool&) = delete;

    using Next = std::function<std::optional<Request>()>;
    /// `number` counts the requests from 0. Returns false if no more runs are needed: children that
    /// still work are stopped.
    using Done = std::function<bool(size_t number, Finished finished)>;
    void run(const Next& next, const Done& done);

    Finished run_one(Request request);
    [[nodiscard]] size_t jobs() const { return options_.jobs; }
    /// The number of children started so far.
    [[nodiscard]] size_t forked() const { return forked_; }

  private:
    class Child;
    void wait_for_any();

    IsolationOptions options_;
    std::vector<std::unique_ptr<Child>> children_;
    size_t forked_ = 0;
};

// Plans, outcomes and recordings as bytes, for messages between a process and its children. They
// are never stored: both ends are the same program.

inline constexpr size_t text_max = size_t{1} << 20;
inline constexpr size_t count_max = size_t{1} << 26;

inline void text(ByteReader& in, std::string& it) {
    it = in.text(text_max);
}
/// A CHECK can print a whole message: longer ones are cut, not refused.
inline void text(ByteWriter& out, std::string_view it) {
    out.text(it.substr(0, text_max));
}

void fields(auto& codec, Like<Fault> auto& it) {
    codec(it.at);
    codec.one_of(it.kind, FaultKind{}, FaultKind(fault_kind_count - 1));
    codec(it.duration, it.node, it.peer, it.amount, it.ambush, it.wait);
    text(codec, it.point);
}
void fields(auto& codec, Like<Operation> auto& it) {
    codec(it.at);
    codec.one_of(it.kind, OperationKind{}, OperationKind(UINT8_MAX));
    codec(it.account, it.node, it.candidate, it.other, it.amount);
}
void fields(auto& codec, Like<Plan> auto& it) {
    text(codec, it.engine);
    text(codec, it.profile);
    text(codec, it.policy);
    codec(it.seed, it.nodes, it.spares, it.accounts, it.segment_bytes, it.blocks_kept,
          it.archive_range_bytes, it.block_bytes_kept, it.log_bytes_retained, it.rules, it.old,
          it.delay_us, it.jitter_percent, it.sync_us, it.execute_us, it.outbid_percent,
          it.calls_percent, it.epoch_blocks, it.delta_us, it.weight_max, it.byzantine, it.devices,
          it.reporters, it.evidence_epochs, it.misled_percent, it.alarms_percent, it.unaware,
          it.committee_max, it.unbonding_epochs, it.block_reward, it.slash_per_mille,
          it.accuser_per_mille, it.missed_per_mille, it.jail_epochs, it.offences_max,
          it.interval_us, it.half_life_us, it.final_depth, it.power_max, it.selfish_percent,
          it.core, it.duration, it.streams, it.private_ledgers, it.portions, it.pool_transactions,
          it.age_ms, it.operators, it.slate_percent, it.names_percent, it.no_resend_percent,
          it.more_lies, it.first_block);
    codec.list(it.faults, count_max);
    codec.list(it.operations, count_max);
}

void fields(auto& codec, Like<Violation> auto& it) {
    text(codec, it.checker);
    text(codec, it.what);
    codec(it.at);
}
void fields(auto& codec, Like<Outcome> auto& it) {
    codec.one_of(it.verdict, Verdict{}, Verdict::liveness);
    codec.list(it.violations, count_max);
    codec(it.seed, it.trace, it.events, it.engine_steps, it.blocks, it.transfers_acknowledged,
          it.transfers_unknown, it.reads_completed, it.elections, it.simulated, it.unrecoverable);
    std::vector<std::pair<std::string, uint64_t>> faults(it.faults.begin(), it.faults.end());
    codec.list(faults, count_max, [&](auto& one) {
        text(codec, one.first);
        codec(one.second);
    });
    if constexpr (requires { it.faults.clear(); }) it.faults = {faults.begin(), faults.end()};
    codec.list(it.coverage, count_max, [&](auto& one) { text(codec, one); });
}

void fields(auto& codec, Like<Recorder::Boot> auto& it) {
    codec(it.from, it.to, it.node);
    text(codec, it.end);
}
void fields(auto& codec, Like<Recorder::Role> auto& it) {
    codec(it.at, it.node, it.view);
    text(codec, it.role);
}
void fields(auto& codec, Like<Recorder::Done> auto& it) {
    codec(it.at, it.duration, it.fault);
    text(codec, it.why_not);
}
void fields(auto& codec, Like<Recorder::Progress> auto& it) {
    codec(it.at, it.node, it.height);
}
void fields(auto& codec, Like<Recorder::Line> auto& it) {
    codec(it.at, it.node);
    text(codec, it.text);
}
void fields(auto& codec, Like<Recorder> auto& it) {
    codec.list(it.boots, count_max);
    codec.list(it.roles, count_max);
    codec.list(it.faults, count_max);
    codec.list(it.progress, count_max);
    codec.list(it.lines, count_max);
    codec(it.healed_at);
}

}  // namespace holdfast::sim
