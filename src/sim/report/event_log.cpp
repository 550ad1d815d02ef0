// States are read from the world, not from the plan: a planned fault may have no effect.
#include "sim/report/event_log.h"

#include <fmt/format.h>

#include "ledger/ledger_view.h"
#include "sim/run/run.h"

namespace holdfast::sim {
namespace {

constexpr Duration look_every = 1ms;

class EventLogger final : public Checker {
  public:
    EventLogger(const Run& run, EventLog& event_log)
        : run_(run), event_log_(event_log), timeline_(event_log.timeline) {}
    [[nodiscard]] std::string_view name() const override { return "chronicle"; }

    void on_effects(NodeId /*node*/, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        if (timeline_.is_full()) return;
        for (const consensus::Effect& effect : effects)
            if (const auto* accuse = std::get_if<consensus::Accuse>(&effect))
                note_proof(accuse->evidence);
    }
    void on_send(NodeId from, NodeId to, ByteView message) override {
        if (!timeline_.is_full() && has_dishonest())
            event_log_.equivocations.observe_message(run_, from, to, message);
    }
    void on_lie(NodeId from, NodeId to, ByteView message) override { on_send(from, to, message); }
    void on_block(NodeId node, const ledger::Executed& executed) override;
    void on_rolled_back(NodeId node, const ledger::RolledBack& taken) override {
        if (timeline_.is_full() || taken.blocks.empty()) return;
        const chain::Header& lowest = taken.blocks.back().header;
        timeline_.fact(run_.now(), "taken_back",
                       fmt::format(R"("member":{},"blocks":{})", node, taken.blocks.size()));
        note_head(node, lowest.number.previous(), lowest.parent_hash);
    }
    void on_response(const Call& call, const CallResponse& response) override {
        if (call.kind == OperationKind::read || timeline_.is_full()) return;
        event_log_.transfers.push_back({.at = response.at,
                                        .hash = call.transaction,
                                        .height = response.height,
                                        .is_found = {}});
    }
    void after_event() override {
        if (run_.now() >= next_look_) look();
    }
    void at_end() override {
        look();
        look_up_transfers();
    }

  private:
    [[nodiscard]] bool has_dishonest() const {
        return std::ranges::any_of(run_.machines(),
                                   [this](const auto& it) { return run_.plan().lies(it.first); });
    }
    void look();
    void look_at_lines(NodeId from);
    void look_up_transfers();
    void note_head(NodeId node, Height height, const Hash32& hash);
    void note_seats(const chain::MemberSet& set);
    void note_proof(ByteView bytes);

    const Run& run_;
    EventLog& event_log_;
    Timeline& timeline_;
    Duration next_look_{};
    std::map<NodeId, std::string_view> states_;
    std::set<std::pair<NodeId, NodeId>> cut_;
    std::set<Hash32> blocks_;
    std::set<NodeId> proven_;
    NodeId leader_;
    uint64_t members_epoch_ = 0;
};

void EventLogger::on_block(NodeId node, const ledger::Executed& executed) {
    if (timeline_.is_full()) return;
    const chain::Block& block = executed.block;
    const Height height = block.header.number;
    if (blocks_.insert(block.hash).second) {
        const auto extra = chain::extra_of(block.header);
        const NodeId proposer = extra ? extra->origin.proposer : NodeId{};
        timeline_.add(
            run_.now(), "block",
            fmt::format(R"("height":{},"hash":{},"parent":{},"member":{},"transfers":{})", height,
                        json_hash(block.hash), json_hash(block.header.parent_hash), proposer,
                        block.transactions.size()));
        if (!run_.plan().is_pow() && executed.members.epoch > members_epoch_)
            note_seats(executed.members);
    }
    note_head(node, height, block.hash);
}

void EventLogger::note_head(NodeId node, Height height, const Hash32& hash) {
    timeline_.add(
        run_.now(), "head",
        fmt::format(R"("member":{},"height":{},"hash":{})", node, height, json_hash(hash)));
}

void EventLogger::note_seats(const chain::MemberSet& set) {
    members_epoch_ = set.epoch;
    std::string ids, weights;
    for (const chain::Member& seated : set.members) {
        ids += fmt::format("{}{}", ids.empty() ? "" : ",", seated.id);
        weights += fmt::format("{}{}", weights.empty() ? "" : ",", seated.weight);
    }
    timeline_.add(run_.now(), "seats",
                  fmt::format(R"("members":[{}],"weights":[{}])", ids, weights));
}

void EventLogger::note_proof(ByteView bytes) {
    const auto evidence = chain::decode_evidence(bytes);
    if (evidence && proven_.insert(evidence->offender).second)
        timeline_.fact(run_.now(), "proven", fmt::format(R"("member":{})", evidence->offender));
}

void EventLogger::look() {
    if (timeline_.is_full()) return;
    next_look_ = run_.now() + look_every;
    NodeId leader;
    uint64_t newest_view = 0;
    for (const auto& [id, machine] : run_.machines()) {
        const NodeView view = run_.view(id);
        const auto status = view.up ? view.engine->status() : consensus::EngineStatus{};
        std::string_view state = view.boots == 0 ? "starting" : "down";
        if (view.up) state = status.role == "abstaining" ? "repairing" : "up";
        if (view.up && view.paused) state = "paused";
        if (std::exchange(states_[id], state) != state)
            timeline_.add(run_.now(), "member",
                          fmt::format(R"("member":{},"state":"{}")", id, state));
        if (status.role == "leader" && status.view >= newest_view) {
            newest_view = status.view;
            leader = id;
        }
        look_at_lines(id);
    }
    if (std::exchange(leader_, leader) != leader)
        timeline_.add(run_.now(), "leader", fmt::format(R"("member":{})", leader));
}

void EventLogger::look_at_lines(NodeId from) {
    for (const auto& [to, machine] : run_.machines()) {
        if (to == from) continue;
        const bool is_open = run_.network().reaches(from, to);
        if (is_open ? cut_.erase({from, to}) == 0 : !cut_.emplace(from, to).second) continue;
        timeline_.add(
            run_.now(), "line",
            fmt::format(R"("from":{},"to":{},"state":"{}")", from, to, is_open ? "open" : "cut"));
    }
}

// In the store of the honest node that is furthest ahead, as far as it keeps those blocks.
void EventLogger::look_up_transfers() {
    const env::StateStore* newest = nullptr;
    for (const NodeId id : run_.nodes()) {
        const NodeView view = run_.view(id);
        if (!view.up) continue;
        if (newest == nullptr ||
            ledger::reader_at_head(*view.store).head() > ledger::reader_at_head(*newest).head())
            newest = view.store;
    }
    if (newest == nullptr) return;
    const ledger::LedgerView reader = ledger::reader_at_head(*newest);
    for (EventLog::Transfer& transfer : event_log_.transfers)
        if (transfer.height >= reader.lowest_block() && transfer.height <= reader.head())
            transfer.is_found = reader.place_of(transfer.hash).has_value();
}

/// For the private ledgers of a run: only the shared one is recorded.
class Unrecorded final : public Checker {
  public:
    [[nodiscard]] std::string_view name() const override { return "chronicle"; }
};

}  // namespace

std::unique_ptr<Checker> make_event_logger(const RunView& stage, EventLog& event_log) {
    if (stage.plan().is_private_ledger()) return std::make_unique<Unrecorded>();
    return std::make_unique<EventLogger>(dynamic_cast<const Run&>(stage), event_log);
}

}  // namespace holdfast::sim
