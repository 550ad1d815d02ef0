// A model of Raft for the checkers: for each journal, past or present, the log and the promise in
// its records, and how much of them is durable. The checker `raft-records` builds it from effects
// alone; the others read it.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "consensus/engine.h"
#include "consensus/raft/records.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

/// A voter in Raft's sense: a journal, not a machine. See crash_faults/README.md.
struct VoterId {
    NodeId node;
    uint64_t incarnation = 0;
    bool rejoined = false;
    auto operator<=>(const VoterId&) const = default;
};
bool sits(const raft::Seat& seat, const VoterId& voter_id);
std::string to_string(const VoterId& voter_id);

using ConfigurationPtr = std::shared_ptr<const raft::Configuration>;

struct ModelEntry {
    uint64_t term = 0;
    uint64_t position = 0;
    uint64_t print = 0;  ///< hash of everything in it
    uint64_t token = 0;  ///< of the record that holds it
};

/// A log, as its records describe it.
class ModelLog {
  public:
    void reset(const raft::Checkpoint& start);
    void drop_through(const raft::Checkpoint& start);
    /// Null outside [start, last], or if only the start's index is known.
    [[nodiscard]] std::optional<uint64_t> term_at(uint64_t index) const;
    /// Null outside (start, last].
    [[nodiscard]] const ModelEntry* at(uint64_t index) const;
    [[nodiscard]] uint64_t start() const { return start_; }
    [[nodiscard]] uint64_t last() const { return start_ + entries_.size(); }
    [[nodiscard]] uint64_t last_term() const { return term_at(last()).value_or(0); }
    [[nodiscard]] uint64_t last_position() const;
    [[nodiscard]] ConfigurationPtr configuration() const { return configurations_.back().second; }
    [[nodiscard]] uint64_t configuration_index() const { return configurations_.back().first; }
    /// (index, configuration), oldest first; the first is in force at the start.
    [[nodiscard]] const auto& configurations() const { return configurations_; }
    void truncate(uint64_t from);
    void append(const ModelEntry& entry, ConfigurationPtr configuration);

    /// False if the entries do not follow the log. In a replay, the first ones may be missing.
    bool take(const raft::Record& record, uint64_t token, bool replaying);
    /// The ledger's store is trusted, and gives a log its start if it has none.
    void join(const raft::Checkpoint& applied);

  private:
    bool take_entries(const raft::Record& record, uint64_t token, bool replaying);

    uint64_t start_ = 0, start_position_ = 0;
    std::optional<uint64_t> start_term_;
    std::deque<ModelEntry> entries_;
    std::deque<std::pair<uint64_t, ConfigurationPtr>> configurations_{
        {0, std::make_shared<const raft::Configuration>()}};
};

/// The numbers of an engine's probe that checkers use.
struct ModelProbe {
    bool leads = false;
    uint64_t term = 0, vote = 0, start = 0, last = 0, last_term = 0, commit = 0, delivered = 0,
             durable = 0, reads = 0;
    /// Of a leader: each peer's journal, and the index up to which it is known to match.
    std::vector<std::pair<VoterId, uint64_t>> matches;
};
ModelProbe read_probe(const consensus::Probe& probe);

struct ModelNode {
    VoterId voter_id;
    bool has_identity = false;  ///< `voter_id` is known, from the first record
    uint64_t incarnation = 0;   ///< of the journal, as the node reported it at its start
    ModelLog log;
    uint64_t written = 0;                                       ///< newest token
    uint64_t on_disk = 0;                                       ///< newest durable token
    raft::HardState hard_state;                                 ///< as last written
    raft::HardState durable_promise;                            ///< the durable one
    std::deque<std::pair<uint64_t, raft::HardState>> promises;  ///< not durable yet
    ModelProbe probe;

    /// Whether the log up to `index` is durable, in the journal or in the ledger's store.
    [[nodiscard]] bool has(uint64_t index) const;
};

/// The current step.
struct ModelStep {
    ModelProbe before, after;
    uint64_t last_before = 0;
    ConfigurationPtr configuration_before;
    uint64_t configuration_index_before = 0;
    uint64_t appended = 0;  ///< first index appended; 0: none
    bool truncated = false;
    bool first_of_boot = false;
    bool synced = false;  ///< its input was Synced
};

class RaftModel {
  public:
    void on_start(NodeId node, const NodeStart& start);
    void on_end(NodeId node);
    void on_input(NodeId node, const consensus::Input& input);
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> effects);
    void on_disk_synced(NodeId node, consensus::Token token);

    [[nodiscard]] const ModelNode& node(NodeId id) const { return nodes_.at(id); }
    [[nodiscard]] const std::map<NodeId, ModelNode>& nodes() const { return nodes_; }
    [[nodiscard]] const ModelStep& step() const { return step_; }
    /// Null if no journal ever spoke with this identity.
    [[nodiscard]] const ModelNode* find(const VoterId& voter_id) const;
    /// If a majority of voters, and of a joint configuration's outgoing ones, satisfy `has`.
    template <class F>
    [[nodiscard]] bool quorum(const raft::Configuration& configuration, F has) const;

    std::vector<std::string> take_problems() { return std::exchange(problems_, {}); }

  private:
    void take_record(NodeId id, ModelNode& node, const consensus::Persist& persist);
    template <class F>
    [[nodiscard]] bool majority_of(const std::vector<raft::Seat>& seats, F has) const;

    std::map<NodeId, ModelNode> nodes_;
    std::map<VoterId, ModelNode> retired_;  ///< journals that are gone, as they were last seen
    ModelStep step_;
    std::optional<NodeId> started_, synced_;
    std::vector<std::string> problems_;
};

template <class F>
bool RaftModel::majority_of(const std::vector<raft::Seat>& seats, F has) const {
    size_t count = 0;
    for (const raft::Seat& seat : seats) {
        bool found = false;
        const auto live = nodes_.find(seat.id);
        if (live != nodes_.end() && live->second.has_identity && sits(seat, live->second.voter_id))
            found = has(live->second);
        for (auto it = retired_.lower_bound({seat.id, 0, false});
             !found && it != retired_.end() && it->first.node == seat.id; ++it)
            found = sits(seat, it->first) && has(it->second);
        count += found ? 1 : 0;
    }
    return 2 * count > seats.size();
}

template <class F>
bool RaftModel::quorum(const raft::Configuration& configuration, F has) const {
    if (configuration.voters.empty() || !majority_of(configuration.voters, has)) return false;
    return configuration.outgoing.empty() || majority_of(configuration.outgoing, has);
}

}  // namespace holdfast::sim
