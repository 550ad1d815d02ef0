// A5 and A6 for Byzantine agreement. A restarted node has every durable record that it had not
// deleted, and the payload of every block that it had shown and had on disk. While it runs, neither
// its view nor its final place goes back. When a block is first delivered anywhere, validators with
// more than two thirds of the weight, counting dishonest ones, have its payload on disk.
#include <deque>

#include <fmt/format.h>

#include "sim/check/checkers.h"
#include "sim/check/journal_check.h"

namespace holdfast::sim {
namespace {

class BftStability final : public Checker {
  public:
    [[nodiscard]] std::string_view name() const override { return "bft-stability"; }

    void on_start(NodeId node, const NodeStart& start) override;
    void on_journal_lost(NodeId node) override { machines_[node].lost = true; }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> effects) override;
    void on_disk_synced(NodeId node, consensus::Token token) override {
        Machine& machine = machines_[node];
        machine.on_disk = std::max(machine.on_disk, token);
        note_held(machine);
    }
    void on_block(NodeId node, const ledger::Executed& executed) override {
        Machine& machine = machines_[node];
        machine.shown = std::max(machine.shown, executed.block.header.number);
        note_held(machine);
    }

  private:
    struct Record {
        consensus::JournalRecord stored;
        Height highest;  ///< the highest block with a payload in it
    };
    struct Machine {
        bool began = false, lost = false;
        uint64_t incarnation = 0;
        std::deque<Record> records;  ///< written and not deleted
        consensus::Token on_disk;
        Height shown;  ///< executed, so visible to clients
        Height held;   ///< shown, and its payload was durable
        bft::EpochView view, final;
        Height delivered;
    };
    static Record read(const consensus::JournalRecord& stored);
    static void note_held(Machine& machine);

    std::map<NodeId, Machine> machines_;
};

BftStability::Record BftStability::read(const consensus::JournalRecord& stored) {
    Record record{.stored = stored, .highest = {}};
    if (const auto decoded = bft::decode_record(*stored.bytes))
        for (const bft::Candidate& candidate : decoded->candidates)
            record.highest = std::max(record.highest, candidate.proposal.height);
    return record;
}

void BftStability::note_held(Machine& machine) {
    for (auto at = machine.records.rbegin(); at != machine.records.rend(); ++at) {
        if (at->highest == Height{}) continue;
        if (at->highest <= machine.held) return;
        if (at->stored.token > machine.on_disk || at->highest > machine.shown) continue;
        machine.held = at->highest;
        return;
    }
}

void BftStability::on_start(NodeId node, const NodeStart& start) {
    Machine& machine = machines_[node];
    // A journal stays "lost" for its whole lifetime, so only its incarnation shows that it is new.
    const bool is_new_journal = start.health == consensus::JournalHealth::damaged ||
                                start.incarnation != machine.incarnation;
    if (machine.began && !machine.lost) {
        if (is_new_journal)
            violated(fmt::format("node {} starts a new journal, though it was not harmed", node));
        if (const auto lost =
                lost_record(machine.records, machine.on_disk, start.records, &Record::stored);
            !lost.empty())
            violated(fmt::format("node {} comes back {}", node, lost));
        Height reaches = start.base.applied;
        for (const consensus::JournalRecord& stored : start.records)
            reaches = std::max(reaches, read(stored).highest);
        if (reaches < machine.held)
            violated(fmt::format("node {} comes back with blocks up to {}, and has shown {}", node,
                                 reaches, machine.held));
    }
    if (machine.lost || is_new_journal) machine = {};
    machine.began = true;
    machine.incarnation = start.incarnation;
    machine.view = machine.final = {};
    machine.delivered = {};
    machine.records.clear();
    for (const auto& stored : start.records) {
        machine.records.push_back(read(stored));
        machine.on_disk = std::max(machine.on_disk, stored.token);
    }
}

void BftStability::on_effects(NodeId node, const consensus::Engine& engine,
                              std::span<const consensus::Effect> effects) {
    Machine& machine = machines_[node];
    for (const consensus::Effect& effect : effects) {
        if (const auto* persist = std::get_if<consensus::Persist>(&effect))
            machine.records.push_back(read({persist->token, persist->record}));
        if (const auto* forget = std::get_if<consensus::Forget>(&effect)) {
            while (!machine.records.empty() && machine.records.front().stored.token <= forget->upto)
                machine.records.pop_front();
        }
    }
    bft::EpochView view, final;
    Height delivered;
    for (const auto& [name, value] : engine.probe()) {
        if (name == "epoch") view.epoch = final.epoch = value;
        if (name == "view") view.view = value;
        if (name == "final_view") final.view = value;
        if (name == "delivered") delivered = Height(value);
    }
    if (view < machine.view || final < machine.final || delivered < machine.delivered)
        violated(
            fmt::format("node {} goes back from view {}.{}, final {}, block {} to {}.{}, {}, "
                        "{}",
                        node, machine.view.epoch, machine.view.view, machine.final.view,
                        machine.delivered, view.epoch, view.view, final.view, delivered));
    machine.view = view;
    machine.final = final;
    machine.delivered = delivered;
}

class BftDurability final : public Checker {
  public:
    explicit BftDurability(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-durability"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            const auto* deliver = std::get_if<consensus::Deliver>(&effect);
            if (deliver == nullptr || deliver->position <= delivered_) continue;
            delivered_ = deliver->position;
            if (const auto checkpoint = decoded<bft::Checkpoint>(deliver->checkpoint))
                check(node, deliver->position, checkpoint->proposal);
        }
    }

  private:
    void check(NodeId node, Height position, const bft::Proposal& proposal) {
        const chain::MemberSet* set = bft_->set(proposal.place.epoch);
        if (set == nullptr || !bft_->is_sound(*set)) return;
        const std::set<NodeId>& holders = bft_->holders(proposal.digest());
        uint64_t part = 0, whole = 0;
        for (const chain::Member& member : set->members) {
            whole += member.weight;
            if (bft_->is_byzantine(member.id) || holders.contains(member.id)) part += member.weight;
        }
        if (!is_quorum(part, whole))
            violated(
                fmt::format("node {} delivers {}, whose payload a weight of {} of {} has on "
                            "disk",
                            node, position, part, whole));
    }
    std::shared_ptr<BftModel> bft_;
    Height delivered_;
};

}  // namespace

CheckerPtr make_bft_stability(const Models& /*models*/) {
    return std::make_unique<BftStability>();
}
CheckerPtr make_bft_durability(const Models& models) {
    return std::make_unique<BftDurability>(models);
}

}  // namespace holdfast::sim
