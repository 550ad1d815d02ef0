// Checks the journals of Byzantine agreement: they keep every promise, and stay within bounds.
#include <deque>

#include <fmt/format.h>

#include "sim/check/checkers.h"
#include "sim/check/stability.h"

namespace holdfast::sim {
namespace {

// A5 and A6 for Byzantine agreement. A restarted node has every durable record that it had not
// deleted, and the payload of every block that it had shown and had on disk. While it runs, neither
// its view nor its final place goes back. When a block is first delivered anywhere, validators with
// more than two thirds of the weight, counting dishonest ones, have its payload on disk.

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

// Journals of Byzantine agreement can be read, and their tokens only grow. Keeps the model that the
// other checkers read.

namespace {

class BftRecords final : public Checker {
  public:
    explicit BftRecords(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-records"; }

    void on_start(NodeId node, const NodeStart& start) override {
        bft_->on_start(node, start.records);
        violated_all(bft_->take_problems());
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        bft_->on_effects(node, effects);
        violated_all(bft_->take_problems());
    }
    void on_disk_synced(NodeId node, consensus::Token token) override {
        bft_->on_disk_synced(node, token);
    }
    void on_send(NodeId /*from*/, NodeId /*to*/, ByteView message) override {
        bft_->on_send(message);
    }
    void on_lie(NodeId /*from*/, NodeId /*to*/, ByteView message) override {
        bft_->on_send(message);
    }
    void on_block(NodeId /*node*/, const ledger::Executed& executed) override {
        bft_->on_block(executed);
    }

  private:
    std::shared_ptr<BftModel> bft_;
};

}  // namespace

CheckerPtr make_bft_records(const Models& models) {
    return std::make_unique<BftRecords>(models);
}

// I11, I12 and I15: what an engine stores, and what it sends while it makes no progress, stays
// below generous, fixed limits. No timer is set for longer than its cap.

namespace {

constexpr uint64_t verifying_max = 4200;
constexpr uint64_t fetching_max = 80;
constexpr uint64_t reads_max = 2100;
constexpr uint64_t views_ahead_max = 9;
/// The longest wait is 16 * 4 * 8 times the time that a message may need.
constexpr int64_t deltas_of_a_timer_max = 512;
constexpr Duration extra_wait_max = 10s;
/// To each peer: at once, and in each time that a message may need.
constexpr uint64_t messages_at_once = 1000, messages_in_a_delta = 200;

class BftBounds final : public Checker {
  public:
    explicit BftBounds(const Models& models) : stage_(models.stage), bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-bounds"; }

    void on_start(NodeId node, const NodeStart& /*start*/) override {
        boots_[node] = {.since = stage_.now()};
    }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> effects) override;
    void on_timer(NodeId node, Duration wait) override {
        const Duration delta(static_cast<int64_t>(stage_.plan().delta_us));
        if (wait > delta * deltas_of_a_timer_max + extra_wait_max)
            violated(fmt::format("node {} sets its timer to {} ms", node, wait / 1ms));
    }

  private:
    struct Boot {
        std::pair<uint64_t, uint64_t> view;
        uint64_t delivered = 0;
        Duration since{};
        uint64_t messages_sent = 0;  ///< since then
    };
    void expect(NodeId node, std::string_view what, uint64_t value, uint64_t max) {
        if (value > max)
            violated(fmt::format("node {}: {} is {}, at most {}", node, what, value, max));
    }

    const RunView& stage_;
    std::shared_ptr<const BftModel> bft_;
    std::map<NodeId, Boot> boots_;
};

void BftBounds::on_effects(NodeId node, const consensus::Engine& engine,
                           std::span<const consensus::Effect> effects) {
    // This runs after every event of every node, so it builds no map.
    const consensus::Probe probe = engine.probe();
    const auto value_of = [&probe](std::string_view name) {
        const auto at = std::ranges::find(probe, name, &consensus::Probe::value_type::first);
        return at == probe.end() ? 0 : at->second;
    };
    expect(node, "signatures being checked", value_of("verifying"), verifying_max);
    expect(node, "candidates being fetched", value_of("fetching"), fetching_max);
    expect(node, "reads in the engine", value_of("reads"), reads_max);
    // Certificates of any view are accepted, but honest members have been in that view.
    const std::pair view(value_of("epoch"), value_of("view"));
    const uint64_t highest = std::max(view.second, bft_->highest_view(view.first));
    const uint64_t delivered_view = value_of("delivered_view");
    if (highest > delivered_view)
        expect(node, "views with books", value_of("slots"),
               highest - delivered_view + views_ahead_max);

    Boot& boot = boots_[node];
    const uint64_t delivered = value_of("delivered");
    if (view != boot.view || delivered != boot.delivered)
        boot = {.view = view, .delivered = delivered, .since = stage_.now(), .messages_sent = 0};
    for (const consensus::Effect& effect : effects)
        if (std::holds_alternative<consensus::Send>(effect)) ++boot.messages_sent;
    const auto deltas = static_cast<uint64_t>((stage_.now() - boot.since).count()) /
                        std::max<uint64_t>(1, stage_.plan().delta_us);
    expect(node, "messages sent while it stands still", boot.messages_sent,
           stage_.nodes().size() * (messages_at_once + deltas * messages_in_a_delta));
}

}  // namespace

CheckerPtr make_bft_bounds(const Models& models) {
    return std::make_unique<BftBounds>(models);
}

}  // namespace holdfast::sim
