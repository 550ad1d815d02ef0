// Watches a run, notes its events, adds what is known only at its end, and writes the whole.
#include "sim/report/record.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/time.h"
#include "consensus/bft/messages.h"
#include "ledger/ledger_view.h"
#include "node/shared/messages.h"
#include "sim/plan/fixture.h"
#include "sim/plan/observer.h"
#include "sim/run/run.h"

namespace holdfast::sim {
namespace {

std::string json_text(std::string_view text) {
    std::string safe = "\"";
    for (const char c : text)
        if (static_cast<unsigned char>(c) < ' ' || c == '"' || c == '\\')
            safe += fmt::format("\\u{:04x}", static_cast<int>(c));
        else
            safe += c;
    return safe + '"';
}

std::string json_ms(Duration time) {
    return fmt::format("{}.{:03}", time.count() / 1000, time.count() % 1000);
}

/// Enough digits to tell apart the hashes of one run, in quotes.
std::string json_hash(const Hash32& hash) {
    constexpr size_t shown_bytes = 6;
    return json_text(to_hex(hash.view().first(shown_bytes)));
}

/// The events of a recorded run. They may be added in any order, and are written by time.
class Timeline {
  public:
    explicit Timeline(size_t events_max) : events_max_(events_max) {}

    /// `keys`: the event's other members as JSON, such as `"member":3`.
    void add(Duration at, std::string_view type, std::string_view keys);
    void fact(Duration at, std::string_view name, std::string_view keys);
    /// Observers stop then. What they know only at the end of a run is still taken.
    [[nodiscard]] bool is_full() const { return events_.size() >= events_max_; }
    /// A JSON array of the first `events_max` events, one a line.
    [[nodiscard]] std::string json() const;

  private:
    struct Event {
        Duration at{};
        std::string text;
    };
    size_t events_max_;
    std::vector<Event> events_;
};

/// Finds the views in which a dishonest leader signed different proposals ("stories"), and what
/// came of them: which member got which, the votes, and the first certificate.
class Equivocations {
  public:
    /// A message of any node, as node/shared/messages.h encodes it.
    void observe_message(const RunView& stage, NodeId from, NodeId to, ByteView message);
    void write(Timeline& timeline) const;

  private:
    struct Fact {
        Duration at{};
        std::string_view name;
        std::string keys;
    };
    struct Round {
        std::set<Hash32> equivocations;
        std::set<std::string> known;  ///< messages are repeated, and go to several members
        std::vector<Fact> facts;
        bool is_decided = false;
        void note(Duration at, std::string_view name, const std::string& keys);
    };
    void decide(Duration now, const bft::Certificate& certificate);

    std::map<bft::EpochView, Round> rounds_;  ///< those in which a dishonest member proposed
};

/// Watches a run like a checker, and notes what the page shows: members, lines, blocks and the
/// transfers that were acknowledged. It reports no broken rule.
/// Outlives the run, which may end at any event.
struct EventLog {
    struct Transfer {
        Duration at{};  ///< when it was acknowledged
        Hash32 hash;
        Height height;
        std::optional<bool> is_found;  ///< at the end; empty if no node could be asked
    };
    Timeline timeline;
    Equivocations equivocations = {};
    std::vector<Transfer> transfers = {};
};

// States are read from the world, not from the plan: a planned fault may have no effect.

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

std::unique_ptr<Checker> make_event_logger(const RunView& stage, EventLog& event_log) {
    if (stage.plan().is_private_ledger()) return std::make_unique<Unrecorded>();
    return std::make_unique<EventLogger>(dynamic_cast<const Run&>(stage), event_log);
}

// Everything is read from the messages that nodes really send.

/// A vote to skip the view has no hash.
std::string story_of(const chain::Statement& vote) {
    return vote.kind == chain::StatementKind::skip ? "\"\"" : json_hash(vote.digest);
}

void Equivocations::Round::note(Duration at, std::string_view name, const std::string& keys) {
    if (known.insert(keys).second) facts.push_back({at, name, keys});
}

void Equivocations::observe_message(const RunView& stage, NodeId from, NodeId to,
                                    ByteView message) {
    const auto outer = node::decode_message(message);
    const auto* inner = outer ? std::get_if<node::EngineMessage>(&*outer) : nullptr;
    if (inner == nullptr) return;
    const auto body = bft::decode(inner->bytes);
    if (!body) return;
    const Plan& plan = stage.plan();
    if (const auto* propose = std::get_if<bft::Propose>(&*body)) {
        if (!plan.lies(from) || plan.lies(to)) return;
        const bft::Candidate& proposed_candidate = propose->candidate;
        Round& round = rounds_[proposed_candidate.proposal.place];
        if (round.is_decided) return;
        round.equivocations.insert(proposed_candidate.digest);
        round.note(
            stage.now(), "story",
            fmt::format(R"("member":{},"to":{},"height":{},"hash":{})", from, to,
                        proposed_candidate.proposal.height, json_hash(proposed_candidate.digest)));
    } else if (const auto* vote = std::get_if<bft::Vote>(&*body)) {
        const chain::Statement& voted = vote->signed_statement.statement;
        const auto round = rounds_.find(bft::place_of(voted));
        if (round == rounds_.end() || voted.kind == chain::StatementKind::finalize) return;
        round->second.note(stage.now(), "vote",
                           fmt::format(R"("member":{},"hash":{})", from, story_of(voted)));
    } else if (const auto* certified = std::get_if<bft::Certified>(&*body)) {
        if (!plan.lies(from)) decide(stage.now(), certified->certificate);
    }
}

void Equivocations::decide(Duration now, const bft::Certificate& certificate) {
    const auto round = rounds_.find(bft::place_of(certificate.statement));
    if (round == rounds_.end() || std::exchange(round->second.is_decided, true)) return;
    std::string signers;
    for (const auto& [signer, signature] : certificate.signatures)
        signers += fmt::format("{}{}", signers.empty() ? "" : ",", signer);
    round->second.note(
        now, "decided",
        fmt::format(R"("hash":{},"members":[{}])", story_of(certificate.statement), signers));
}

void Equivocations::write(Timeline& timeline) const {
    for (const auto& [place, round] : rounds_) {
        if (round.equivocations.size() < 2) continue;
        for (const Fact& fact : round.facts)
            timeline.fact(fact.at, fact.name,
                          fmt::format(R"("round":"{}.{}",{})", place.epoch, place.view, fact.keys));
    }
}

// Events of the same time keep the order in which they were added.

void Timeline::add(Duration at, std::string_view type, std::string_view keys) {
    events_.push_back({at, fmt::format(R"({{"t":{},"type":"{}"{}{}}})", json_ms(at), type,
                                       keys.empty() ? "" : ",", keys)});
}

void Timeline::fact(Duration at, std::string_view name, std::string_view keys) {
    add(at, "fact", fmt::format(R"("name":"{}",{})", name, keys));
}

std::string Timeline::json() const {
    std::vector<const Event*> sorted;
    sorted.reserve(events_.size());
    for (const Event& event : events_) sorted.push_back(&event);
    std::ranges::sort(sorted, {}, [](const Event* it) { return std::pair(it->at, it); });
    sorted.resize(std::min(sorted.size(), events_max_));
    std::string text = "[";
    for (const Event* event : sorted) text.append(text.size() > 1 ? ",\n" : "\n") += event->text;
    if (is_full() && !sorted.empty())
        text += fmt::format(",\n{{\"t\":{},\"type\":\"fact\",\"name\":\"cut_short\"}}",
                            json_ms(sorted.back()->at));
    return text + "\n]";
}

constexpr Duration load_every = 50ms;

/// "lost" is left out if the run ended before the transfers were looked up: it is not known.
void add_load(const std::vector<EventLog::Transfer>& transfers, Timeline& timeline) {
    const bool is_known =
        std::ranges::any_of(transfers, [](const auto& it) { return it.is_found.has_value(); });
    size_t found = 0, lost = 0;
    const auto add = [&](Duration at, size_t acknowledged) {
        timeline.add(at, "load",
                     fmt::format(R"("acknowledged":{},"checked":{}{})", acknowledged, found,
                                 is_known ? fmt::format(R"(,"lost":{})", lost) : ""));
    };
    add({}, 0);
    for (size_t i = 0; i < transfers.size(); ++i) {
        const EventLog::Transfer& it = transfers[i];
        if (it.is_found) ++(*it.is_found ? found : lost);
        if (i + 1 == transfers.size() || transfers[i + 1].at / load_every != it.at / load_every)
            add(it.at, i + 1);
    }
}

void add_faults(const Recorder& recorder, Timeline& timeline) {
    for (const Recorder::Done& done : recorder.faults) {
        if (!done.why_not.empty()) continue;
        // The sentence starts with the planned time, and the event has the real one.
        const std::string sentence = describe(done.fault);
        size_t start = 0;
        for (int word = 0; word < 3; ++word) start = sentence.find(' ', start) + 1;
        timeline.add(done.at, "fault",
                     fmt::format(R"("kind":{},"member":{},"peer":{},"text":{})",
                                 json_text(to_string(done.fault.kind)), done.fault.node,
                                 done.fault.peer, json_text(sentence.substr(start))));
    }
    if (recorder.healed_at != Duration{} && !recorder.faults.empty())
        timeline.add(recorder.healed_at, "heal", "");
}

/// Spare machines are members without weight, until a "seats" event gives them some.
std::string ledger_of(const Plan& plan) {
    std::string ids, weights;
    for (uint64_t id = 1; id <= plan.nodes + plan.spares; ++id) {
        const uint64_t weight = id <= plan.nodes ? member(plan, NodeId(id)).weight : 0;
        ids += fmt::format("{}{}", id == 1 ? "" : ",", id);
        weights += fmt::format("{}{}", id == 1 ? "" : ",", weight);
    }
    return fmt::format(R"({{"name":"A","engine":{},"members":[{}],"weights":[{}]}})",
                       json_text(plan.engine), ids, weights);
}

std::string whole_record(const Plan& plan, const Outcome& outcome, const Recorder& recorder,
                         EventLog& event_log, std::string_view command) {
    Timeline& timeline = event_log.timeline;
    for (uint64_t id = 1; id <= plan.nodes; ++id)
        if (plan.lies(NodeId(id)))
            timeline.fact({}, "dishonest", fmt::format(R"("member":{})", id));
    add_faults(recorder, timeline);
    add_load(event_log.transfers, timeline);
    event_log.equivocations.write(timeline);
    for (const Violation& it : outcome.violations)
        timeline.fact(
            it.at, "violated",
            fmt::format(R"("rule":{},"text":{})", json_text(it.checker), json_text(it.what)));
    return fmt::format(R"({{"format":"holdfast-run","version":1,"source":"sim","command":{},)"
                       R"("trace":"{:016x}","clients":{},"ledgers":[{}],"events":{}}})"
                       "\n",
                       json_text(command), outcome.trace, plan.accounts, ledger_of(plan),
                       timeline.json());
}

}  // namespace

Runner recording(Runner run, RecordOptions options) {
    return [run = std::move(run), options = std::move(options)](const Plan& plan,
                                                                const RunOptions& given) {
        Recorder recorder;
        EventLog event_log{.timeline = Timeline(options.events_max)};
        RunOptions observed = given;
        if (observed.recorder == nullptr) observed.recorder = &recorder;
        const auto save = [&](const Outcome& outcome) {
            options.save(
                whole_record(plan, outcome, *observed.recorder, event_log, options.command));
        };
        observed.onlooker = [&](const RunView& stage) {
            return make_event_logger(stage, event_log);
        };
        observed.last_outcome = [&](const Outcome& outcome) {
            save(outcome);
            if (given.last_outcome) given.last_outcome(outcome);
        };
        Outcome outcome = run(plan, observed);
        save(outcome);
        return outcome;
    };
}

}  // namespace holdfast::sim
