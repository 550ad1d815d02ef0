// A5: a restarted node has what was durable: every record that it had not deleted, every block that
// it had shown and had on disk, and no lower term than it has sent. A journal that a fault took or
// damaged is excused: the node returns as another voter.
#include "sim/check/stability.h"

#include <fmt/format.h>

#include "sim/check/checkers.h"
#include "sim/check/engines/raft_wire.h"

namespace holdfast::sim {
namespace {

class Stability final : public Checker {
  public:
    explicit Stability(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "stability"; }

    void on_start(NodeId node, const NodeStart& start) override;
    void on_journal_lost(NodeId node) override { machines_[node].lost = true; }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> effects) override;
    void on_send(NodeId from, NodeId to, ByteView message) override;
    void on_disk_synced(NodeId node, consensus::Token token) override;
    void on_block(NodeId node, const ledger::Executed& executed) override {
        Machine& machine = machines_[node];
        machine.shown = std::max(machine.shown, executed.block.header.number);
        note_held(node, machine);
    }

  private:
    struct Machine {
        bool began = false, lost = false;
        uint64_t incarnation = 0;
        std::deque<consensus::JournalRecord> records;  ///< written and not deleted
        consensus::Token on_disk;
        Height shown;  ///< executed, so visible to clients
        Height held;   ///< shown, and its entry was durable
        uint64_t sent_term = 0;
        NodeId sent_vote;  ///< the candidate with its vote, in that term
        uint64_t term = 0;
    };
    void note_held(NodeId node, Machine& machine);

    std::shared_ptr<const RaftModel> raft_;
    RaftWire messages_;
    std::map<NodeId, Machine> machines_;
};

void Stability::note_held(NodeId node, Machine& machine) {
    const auto place = raft_->nodes().find(node);
    if (place == raft_->nodes().end()) return;
    const ModelLog& log = place->second.log;
    // Only entries count: a log's start only says that the ledger had it, flushed or not.
    for (uint64_t index = log.last(); index > log.start() && machine.held < machine.shown;
         --index) {
        const ModelEntry& entry = *log.at(index);
        if (entry.position <= machine.held.value) return;
        if (entry.token > place->second.on_disk || entry.position > machine.shown.value) continue;
        machine.held = Height(entry.position);
        return;
    }
}

void Stability::on_start(NodeId node, const NodeStart& start) {
    Machine& machine = machines_[node];
    // A journal stays "lost" for its whole lifetime, so only its incarnation shows that it is new.
    const bool is_new_journal = start.health == consensus::JournalHealth::damaged ||
                                start.incarnation != machine.incarnation;
    if (machine.began && !machine.lost) {
        if (is_new_journal)
            violated(fmt::format("node {} starts a new journal, though it was not harmed", node));
        if (const auto lost = lost_record(machine.records, machine.on_disk, start.records);
            !lost.empty())
            violated(fmt::format("node {} comes back {}", node, lost));
        const ModelLog& log = raft_->node(node).log;
        const Height reaches(std::max(start.base.applied.value, log.last_position()));
        if (reaches < machine.held)
            violated(fmt::format("node {} comes back knowing blocks up to {}, and has shown {}",
                                 node, reaches, machine.held));
    }
    if (machine.lost || is_new_journal) machine = {};
    machine.began = true;
    machine.incarnation = start.incarnation;
    machine.records.assign(start.records.begin(), start.records.end());
    machine.term = 0;
    for (const auto& record : start.records)
        machine.on_disk = std::max(machine.on_disk, record.token);
}

void Stability::on_effects(NodeId node, const consensus::Engine& /*engine*/,
                           std::span<const consensus::Effect> effects) {
    Machine& machine = machines_[node];
    for (const consensus::Effect& effect : effects) {
        if (const auto* persist = std::get_if<consensus::Persist>(&effect))
            machine.records.push_back({persist->token, persist->record});
        if (const auto* forget = std::get_if<consensus::Forget>(&effect)) {
            while (!machine.records.empty() && machine.records.front().token <= forget->upto)
                machine.records.pop_front();
        }
    }
    const ModelProbe& now = raft_->step().after;
    if (now.term < machine.term)
        violated(fmt::format("node {} goes from term {} back to {}", node, machine.term, now.term));
    if (machine.term == 0 && now.term < machine.sent_term)
        violated(fmt::format("node {} comes back in term {}, and has spoken in {}", node, now.term,
                             machine.sent_term));
    if (now.term == machine.sent_term && machine.sent_vote != NodeId{} &&
        now.vote != machine.sent_vote.value)
        violated(fmt::format("node {} voted for node {} in term {}, and now has voted for {}", node,
                             machine.sent_vote, now.term, now.vote));
    machine.term = now.term;
}

void Stability::on_send(NodeId from, NodeId to, ByteView message) {
    const auto parsed = messages_.read(message);
    if (!parsed) return;
    Machine& machine = machines_[from];
    if (parsed->header.term.value > machine.sent_term) {
        machine.sent_term = parsed->header.term.value;
        machine.sent_vote = {};
    }
    const auto* reply = std::get_if<raft::VoteReply>(&parsed->body);
    if (reply != nullptr && reply->granted && reply->ballot == raft::Ballot::vote &&
        parsed->header.term.value == machine.sent_term)
        machine.sent_vote = to;
}

void Stability::on_disk_synced(NodeId node, consensus::Token token) {
    Machine& machine = machines_[node];
    machine.on_disk = std::max(machine.on_disk, token);
    note_held(node, machine);
}

}  // namespace

CheckerPtr make_stability(const Models& models) {
    return std::make_unique<Stability>(models);
}

}  // namespace holdfast::sim
