// Passes everything that happens in a run, once, to all observers: the checkers, the trace and the
// recorder.
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "sim/plan/observer.h"
#include "sim/plan/outcome.h"
#include "sim/world/disk.h"

namespace holdfast::sim {

class ObserverList {
  public:
    ObserverList(const RunView& stage, Recorder* recorder,
                 std::vector<std::unique_ptr<Checker>> checkers)
        : stage_(stage), recorder_(recorder), checkers_(std::move(checkers)) {}

    void add(std::unique_ptr<Checker> checker) { checkers_.push_back(std::move(checker)); }
    /// Calls this hook of each checker. Of a dishonest node, checkers see only what others receive
    /// from it.
    template <class Hook, class... Args>
    void notify(Hook hook, NodeId node, const Args&... args) {
        if (plan().lies(node)) return;
        for (const auto& checker : checkers_) (*checker.*hook)(node, args...);
    }
    /// The same for a hook about two nodes, if both are honest.
    template <class Hook, class... Args>
    void notify_with_peer(Hook hook, NodeId node, NodeId peer, const Args&... args) {
        if (!plan().lies(peer)) notify(hook, node, peer, args...);
    }

    void started(NodeId node, const NodeStart& start);
    void on_process_end(NodeId node, CrashCause why);
    void journal_lost(NodeId node);
    void input(NodeId node, const consensus::Input& input);
    void effects(NodeId node, const consensus::Engine& engine,
                 std::span<const consensus::Effect> effects);
    void sent(NodeId from, NodeId to, ByteView message);
    void block(NodeId node, const ledger::Executed& executed);
    void rolled_back(NodeId node, const ledger::RolledBack& taken);
    void stopped(NodeId node, const Error& reason);
    void made(const Hash32& transaction);
    void call(const Call& call);
    void responded(const Call& call, const CallResponse& response);
    void fault(const Fault& fault, std::string why_not);
    void line(NodeId node, std::string text);
    void event_is_over();
    void end();
    /// What a checker waits for before the run may end; empty: nothing.
    [[nodiscard]] std::string waits_for() const;

    /// Adds any value to the trace.
    void note(uint64_t value);
    [[nodiscard]] uint64_t trace() const { return trace_; }
    [[nodiscard]] const Plan& plan() const { return stage_.plan(); }
    [[nodiscard]] bool recording() const { return recorder_ != nullptr; }
    [[nodiscard]] const std::vector<Violation>& violations() const { return violations_; }
    void violation(std::string_view checker, std::string what);
    /// The number of views in which a leader was seen.
    [[nodiscard]] uint64_t views_led() const { return views_led_.size(); }

    uint64_t engine_steps = 0;
    std::map<std::string, uint64_t> faults;

  private:
    template <class Call>
    void each(Call&& call) {
        for (const auto& checker : checkers_) call(*checker);
    }

    const RunView& stage_;
    Recorder* recorder_;
    std::vector<std::unique_ptr<Checker>> checkers_;
    std::vector<Violation> violations_;
    std::set<uint64_t> views_led_;
    std::map<NodeId, std::pair<std::string, uint64_t>> roles_;
    std::map<NodeId, Duration> up_since_;
    uint64_t trace_ = 0;
};

/// The production engine in a wrapper that passes everything on, and reports it to the watch.
/// Records to persist are announced to the disk. Once `alive` returns false, nothing is reported.
std::unique_ptr<consensus::Engine> watched(std::unique_ptr<consensus::Engine> engine, NodeId node,
                                           ObserverList& watch, JournalDisk& disk,
                                           std::function<bool()> alive);

}  // namespace holdfast::sim
