// Passes events on, and keeps the trace and the record of them.
#include "sim/world/observer_list.h"

#include <cstring>

#include <fmt/format.h>

#include "consensus/engine.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"
#include "sim/world/skipping.h"

namespace holdfast::sim {
namespace {

// A rolling hash over an engine's inputs and effects: two runs with equal hashes did the same
// things.

// Mixes inputs and effects into 64 bits. FNV-1a by 8-byte words: fast, and good enough to tell runs
// apart. It need not be hard to forge.

constexpr uint64_t prime = 0x100000001b3;

class Mixer {
  public:
    explicit Mixer(uint64_t trace) : state_(trace ^ 0xcbf29ce484222325) {}

    void number(uint64_t value) { state_ = (state_ ^ value) * prime ^ (state_ >> 29); }
    void bytes(ByteView view) {
        number(view.size());
        while (view.size() >= 8) {
            uint64_t word = 0;
            std::memcpy(&word, view.data(), 8);
            number(word);
            view = view.subspan(8);
        }
        for (const uint8_t byte : view) number(byte);
    }
    void buffer(const Buffer& value) {
        if (value) bytes(*value);
    }
    void members(const consensus::Members& members) {
        number(members.epoch);
        for (const consensus::Voter& voter : members.voters) {
            number(voter.id.value);
            number(voter.weight);
        }
    }
    [[nodiscard]] uint64_t state() const { return state_; }

  private:
    uint64_t state_;
};

void mix_one(Mixer& /*to*/, const consensus::Tick& /*input*/) {}
void mix_one(Mixer& to, const consensus::Received& input) {
    to.number(input.from.value);
    to.buffer(input.bytes);
}
void mix_one(Mixer& to, const consensus::Durable& input) {
    to.number(input.token.value);
}
void mix_one(Mixer& to, const consensus::PayloadReady& input) {
    to.number(input.request_id.value);
    to.buffer(input.payload);
    to.number(input.time_ms);
    to.number(static_cast<uint64_t>(input.notice_delay.count()));
}
void mix_one(Mixer& to, const consensus::Checked& input) {
    to.number(input.request_id.value);
    to.number(static_cast<uint64_t>(input.verdict));
    to.number(input.time_ms);
}
void mix_one(Mixer& to, const consensus::Verified& input) {
    to.number(input.request_id.value);
    for (const bool valid : input.valid) to.number(valid ? 1 : 0);
}
void mix_one(Mixer& to, const consensus::Synced& input) {
    to.number(input.position.value);
    to.bytes(input.checkpoint);
    to.members(input.members);
}
void mix_one(Mixer& to, const consensus::MembersChanged& input) {
    to.number(input.boundary.value);
    to.members(input.members);
}
void mix_one(Mixer& to, const consensus::Read& input) {
    to.number(input.id.value);
}
void mix_one(Mixer& to, const consensus::Admin& input) {
    to.number(static_cast<uint64_t>(input.action));
    to.number(input.target.value);
}
void mix_one(Mixer& to, const consensus::Sealed& input) {
    to.number(input.nonce);
}
void mix_one(Mixer& to, const consensus::Neighbours& input) {
    for (const NodeId id : input.reachable) to.number(id.value);
}
void mix_one(Mixer& to, const consensus::SilentMembers& input) {
    for (const NodeId id : input.members) to.number(id.value);
}
void mix_one(Mixer& to, const consensus::TimingChanged& input) {
    to.number(static_cast<uint64_t>(input.election_timeout.count()));
    to.number(static_cast<uint64_t>(input.delta.count()));
    to.number(input.payload_bytes_max);
}

void mix_one(Mixer& to, const consensus::Signed& input) {
    to.number(input.request_id.value);
    to.bytes(input.signature.view());
}

void mix_one(Mixer& to, const consensus::Persist& effect) {
    to.number(effect.token.value);
    to.buffer(effect.record);
}
void mix_one(Mixer& to, const consensus::Send& effect) {
    to.number(effect.to.value);
    to.buffer(effect.bytes);
}
void mix_one(Mixer& to, const consensus::SetTimer& effect) {
    to.number(static_cast<uint64_t>(effect.at.time_since_epoch().count()));
}
void mix_one(Mixer& to, const consensus::NeedPayload& effect) {
    to.number(effect.request_id.value);
    to.number(effect.ancestors.size());
    to.number(effect.time_min_ms);
}
void mix_one(Mixer& to, const consensus::Check& effect) {
    to.number(effect.request_id.value);
    to.buffer(effect.payload);
}
void mix_one(Mixer& to, const consensus::Verify& effect) {
    to.number(effect.request_id.value);
    for (const consensus::VerifyItem& item : effect.items) to.bytes(item.signature.view());
}
void mix_one(Mixer& to, const consensus::Sign& effect) {
    to.number(effect.request_id.value);
    to.bytes(effect.message);
}
void mix_one(Mixer& to, const consensus::Cancel& effect) {
    to.number(effect.request_id.value);
}
void mix_one(Mixer& to, const consensus::Deliver& effect) {
    to.number(effect.position.value);
    to.buffer(effect.payload);
    to.bytes(effect.checkpoint);
}
void mix_one(Mixer& to, const consensus::Final& effect) {
    to.number(effect.upto.value);
}
void mix_one(Mixer& to, const consensus::Revert& effect) {
    to.number(effect.above.value);
}
void mix_one(Mixer& to, const consensus::CatchUp& effect) {
    to.number(effect.from.value);
    to.number(effect.upto.value);
}
void mix_one(Mixer& to, const consensus::Forget& effect) {
    to.number(effect.upto.value);
}
void mix_one(Mixer& to, const consensus::Seal& effect) {
    to.bytes(effect.header);
}
void mix_one(Mixer& to, const consensus::ReadAt& effect) {
    to.number(effect.id.value);
    to.number(effect.height.value);
}
void mix_one(Mixer& to, const consensus::ReadRefused& effect) {
    to.number(effect.id.value);
}
void mix_one(Mixer& to, const consensus::Accuse& effect) {
    to.bytes(effect.evidence);
}

template <class Variant>
uint64_t mix_variant(uint64_t trace, const Variant& value) {
    Mixer mixer(trace);
    mixer.number(value.index());
    std::visit([&mixer](const auto& one) { mix_one(mixer, one); }, value);
    return mixer.state();
}

uint64_t mix(uint64_t trace, const consensus::Input& input) {
    return mix_variant(trace, input);
}
uint64_t mix(uint64_t trace, const consensus::Effect& effect) {
    return mix_variant(trace, effect);
}

class Watched final : public consensus::Engine {
  public:
    Watched(std::unique_ptr<consensus::Engine> engine, NodeId node, ObserverList& watch,
            JournalDisk& disk, std::function<bool()> alive)
        : engine_(std::move(engine)),
          node_(node),
          watch_(watch),
          disk_(disk),
          alive_(std::move(alive)),
          misleads_(draw(watch.plan().seed, "misled", node.value)) {}

    void step(Instant now, consensus::Input input, consensus::Effects& out) override {
        const Plan& plan = watch_.plan();
        if (plan.misled_percent > 0 && misleads_.below(100) < plan.misled_percent) {
            consensus::SilentMembers silent;
            for (uint64_t id = 1; id <= plan.nodes; ++id)
                if (misleads_.chance(1, 2)) silent.members.emplace_back(id);
            step_on(now, silent, out);
        }
        if (plan.alarms_percent > 0 && misleads_.below(100) < plan.alarms_percent)
            step_on(now, false_alarm(node_, plan.nodes, engine_->leader(), misleads_), out);
        step_on(now, std::move(input), out);
    }
    void step_on(Instant now, consensus::Input input, consensus::Effects& out) {
        const bool is_unaware = Plan::is_in(watch_.plan().unaware, node_);
        if (is_unaware && is_unknown_to_older(input)) return;
        const bool alive = alive_();
        if (alive) watch_.input(node_, input);
        const size_t before = out.size();
        engine_->step(now, std::move(input), out);
        if (is_unaware) erase_unknown_to_older(out);
        if (!alive) return;
        const std::span effects = std::span(out).subspan(before);
        for (const consensus::Effect& effect : effects)
            if (const auto* persist = std::get_if<consensus::Persist>(&effect))
                disk_.expect(*persist);
        for (const consensus::Effect& effect : effects)
            if (const auto* timer = std::get_if<consensus::SetTimer>(&effect))
                watch_.notify(&Checker::on_timer, node_, timer->at - now);
        watch_.effects(node_, *engine_, effects);
    }
    [[nodiscard]] consensus::EngineStatus status() const override { return engine_->status(); }
    [[nodiscard]] NodeId leader() const override { return engine_->leader(); }
    [[nodiscard]] std::vector<NodeId> counted() const override { return engine_->counted(); }
    [[nodiscard]] consensus::Probe probe() const override { return engine_->probe(); }
    [[nodiscard]] std::optional<consensus::Proven> prove(ByteView parent,
                                                         ByteView checkpoint) const override {
        return engine_->prove(parent, checkpoint);
    }

  private:
    std::unique_ptr<consensus::Engine> engine_;
    NodeId node_;
    ObserverList& watch_;
    JournalDisk& disk_;
    std::function<bool()> alive_;
    Random misleads_;
};

std::string_view to_string(CrashCause why) {
    switch (why) {
        case CrashCause::killed:
            return "killed";
        case CrashCause::power_lost:
            return "lost power";
        case CrashCause::disk_failed:
            return "disk failed";
    }
    return "";
}

constexpr uint64_t role_is_looked_at_every = 8;  ///< steps of an engine

}  // namespace

std::unique_ptr<consensus::Engine> watched(std::unique_ptr<consensus::Engine> engine, NodeId node,
                                           ObserverList& watch, JournalDisk& disk,
                                           std::function<bool()> alive) {
    return std::make_unique<Watched>(std::move(engine), node, watch, disk, std::move(alive));
}

void ObserverList::note(uint64_t value) {
    trace_ = mix(trace_, value);
}

void ObserverList::violation(std::string_view checker, std::string what) {
    violations_.push_back(
        {.checker = std::string(checker), .what = std::move(what), .at = stage_.now()});
}

void ObserverList::started(NodeId node, const NodeStart& start) {
    note(mix(node.value, start.incarnation));
    up_since_[node] = stage_.now();
    if (recording())
        line(node, fmt::format("starts at block {} with {} records", start.base.applied,
                               start.records.size()));
    notify(&Checker::on_start, node, start);
}

void ObserverList::on_process_end(NodeId node, CrashCause why) {
    note(mix(node.value, static_cast<uint64_t>(why)));
    if (recorder_ != nullptr) {
        recorder_->boots.push_back({.from = up_since_[node],
                                    .to = stage_.now(),
                                    .node = node,
                                    .end = std::string(to_string(why))});
        line(node, std::string(to_string(why)));
    }
    roles_.erase(node);
    notify(&Checker::on_end, node, why);
}

void ObserverList::journal_lost(NodeId node) {
    line(node, "its journal is not what it was");
    notify(&Checker::on_journal_lost, node);
}

void ObserverList::input(NodeId node, const consensus::Input& input) {
    trace_ = mix(mix(trace_, node.value), input);
    ++engine_steps;
    notify(&Checker::on_input, node, input);
}

void ObserverList::effects(NodeId node, const consensus::Engine& engine,
                           std::span<const consensus::Effect> effects) {
    for (const consensus::Effect& effect : effects) trace_ = mix(trace_, effect);
    notify(&Checker::on_effects, node, engine, effects);
    if (engine_steps % role_is_looked_at_every != 0) return;
    const consensus::EngineStatus status = engine.status();
    if (status.role == "leader") views_led_.insert(status.view);
    // Validators take turns, which start again in each epoch.
    if (status.role == "validator" && status.leader == node)
        views_led_.insert(mix(status.members_epoch, status.view));
    if (recorder_ == nullptr) return;
    auto& known = roles_[node];
    if (known.first == status.role && known.second == status.view) return;
    known = {status.role, status.view};
    recorder_->roles.push_back(
        {.at = stage_.now(), .node = node, .role = status.role, .view = status.view});
    line(node, fmt::format("{} in view {}", status.role, status.view));
}

void ObserverList::sent(NodeId from, NodeId to, ByteView message) {
    if (stage_.plan().lies(from))
        each([&](Checker& it) { it.on_lie(from, to, message); });
    else
        each([&](Checker& it) { it.on_send(from, to, message); });
}

void ObserverList::block(NodeId node, const ledger::Executed& executed) {
    for (const uint8_t byte : executed.block.hash.bytes) note(byte);
    if (recorder_ != nullptr) {
        recorder_->progress.push_back(
            {.at = stage_.now(), .node = node, .height = executed.block.header.number});
        line(node, fmt::format("executes block {} with {} transactions",
                               executed.block.header.number, executed.block.transactions.size()));
    }
    notify(&Checker::on_block, node, executed);
}

void ObserverList::rolled_back(NodeId node, const ledger::RolledBack& taken) {
    note(mix(node.value, taken.blocks.size()));
    if (recording()) line(node, fmt::format("takes {} blocks back", taken.blocks.size()));
    notify(&Checker::on_rolled_back, node, taken);
}

void ObserverList::stopped(NodeId node, const Error& reason) {
    line(node, "stopped: " + describe(reason));
    if (stage_.plan().lies(node) || is_third_dishonest(stage_.plan())) return;
    violation("stopped", fmt::format("node {} stopped: {}", node, describe(reason)));
}

void ObserverList::made(const Hash32& transaction) {
    each([&](Checker& it) { it.on_made(transaction); });
}

void ObserverList::call(const Call& call) {
    each([&](Checker& it) { it.on_call(call); });
}

void ObserverList::responded(const Call& call, const CallResponse& response) {
    note(mix(call.id, response.height.value));
    each([&](Checker& it) { it.on_response(call, response); });
}

void ObserverList::fault(const Fault& fault, std::string why_not) {
    if (why_not.empty()) ++faults[std::string(sim::to_string(fault.kind))];
    if (recorder_ == nullptr) return;
    line(NodeId{}, describe(fault) + (why_not.empty() ? "" : " - not done: " + why_not));
    recorder_->faults.push_back({.at = stage_.now(),
                                 .duration = fault.duration,
                                 .fault = fault,
                                 .why_not = std::move(why_not)});
}

void ObserverList::line(NodeId node, std::string text) {
    if (recorder_ != nullptr) recorder_->line(stage_.now(), node, std::move(text));
}

void ObserverList::event_is_over() {
    each([](Checker& it) { it.after_event(); });
    each([this](Checker& it) {
        for (std::string& what : it.take_findings()) violation(it.name(), std::move(what));
    });
}

std::string ObserverList::waits_for() const {
    for (const auto& checker : checkers_)
        if (std::string text = checker->waits_for(); !text.empty()) return text;
    return {};
}

void ObserverList::end() {
    each([](Checker& it) { it.at_end(); });
    event_is_over();
    if (recorder_ == nullptr) return;
    for (const NodeId node : stage_.nodes())
        if (stage_.view(node).up)
            recorder_->boots.push_back(
                {.from = up_since_[node], .to = stage_.now(), .node = node, .end = {}});
}

}  // namespace holdfast::sim
