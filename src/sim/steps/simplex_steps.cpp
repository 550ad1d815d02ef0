// The steps of consensus/bft/simplex.qnt. They come from the records that an engine writes, the
// disk's reports, the messages that leave a node, and deliveries. No engine is asked for its state.
#include <deque>
#include <set>

#include <fmt/ranges.h>

#include "crypto/hash.h"
#include "sim/model/bft_model.h"
#include "sim/steps/steps.h"

namespace holdfast::sim {
namespace {

using chain::Statement;
using chain::StatementKind;

std::string place_text(bft::EpochView place) {
    return fmt::format("{{epoch: {}, view: {}}}", place.epoch, place.view);
}

std::string committee_text(const chain::MemberSet& set) {
    std::vector<std::string> seats;
    seats.reserve(set.members.size());
    for (const chain::Member& it : set.members)
        seats.push_back(fmt::format("{{id: {}, weight: {}}}", it.id, it.weight));
    return fmt::format("[{}]", fmt::join(seats, ", "));
}

/// The constants of the instance. The last two are known only at the end of the run.
struct SimplexBounds {
    std::set<NodeId> honest, dishonest;
    std::string founders;
    uint64_t epoch_blocks = 0, epochs = 1, views = 1;
};

class SimplexObserver final : public Checker {
  public:
    SimplexObserver(const RunView& stage, StepList& steps, SimplexBounds& bounds)
        : stage_(stage),
          steps_(steps),
          bounds_(bounds),
          model_(stage),
          genesis_(chain::genesis_hash(stage.genesis())) {}
    [[nodiscard]] std::string_view name() const override { return "simplex-steps"; }

    void on_start(NodeId node, const NodeStart& start) override {
        // A record may have reached the disk without a report.
        if (!start.records.empty()) on_disk_synced(node, start.records.back().token);
        Journal& journal = journals_[node];
        for (const Written& erased : journal.unsynced)
            for (const Statement& it : erased.statements) journal.statements.erase(it);
        journal.unsynced.clear();
        add(fmt::format("restart({}, {})", node, start.base.applied));
    }
    void on_end(NodeId node, CrashCause /*why*/) override { add(fmt::format("crash({})", node)); }
    void on_journal_lost(NodeId node) override {
        journals_[node] = {.statements = {}, .unsynced = {}, .is_lost = true};
        add(fmt::format("loseJournal({})", node));
    }
    void on_input(NodeId node, const consensus::Input& input) override {
        if (const auto* synced = std::get_if<consensus::Synced>(&input))
            add(fmt::format("fetch({}, {})", node, synced->position));
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* it = std::get_if<consensus::Persist>(&effect)) write(node, *it);
            if (const auto* it = std::get_if<consensus::Deliver>(&effect)) deliver(node, *it);
        }
    }
    void on_disk_synced(NodeId node, consensus::Token token) override;
    void on_send(NodeId from, NodeId to, ByteView message) override;
    void on_block(NodeId /*node*/, const ledger::Executed& executed) override {
        model_.on_block(executed);
    }

  private:
    struct Written {
        consensus::Token token;
        std::vector<Statement> statements;  ///< not the ones that the journal already has
        std::optional<bft::EpochView> rejoins_above;
        bool is_added = false;
    };
    struct Journal {
        std::set<Statement> statements;
        std::deque<Written> unsynced;
        bool is_lost = false;  ///< until a record that ends the silence is on disk
    };

    void add(std::string_view step, std::string_view note = {}) {
        steps_.add(stage_.now(), step, note);
    }
    void write(NodeId node, const consensus::Persist& persist);
    void add_statements(NodeId node);
    void rejoin(NodeId node, Written& record);
    void sign(NodeId node, const Statement& statement);
    void deliver(NodeId node, const consensus::Deliver& delivery);
    void send(NodeId from, const Statement& statement);
    void send(NodeId from, const bft::Certificate& certificate);
    void reach(bft::EpochView place);
    size_t number_of(const Hash32& hash) { return hash.is_zero() ? 0 : numbers_.of(hash); }
    std::string text_of(const Statement& statement);
    std::string text_of(const bft::Proposal& proposal);

    const RunView& stage_;
    StepList& steps_;
    SimplexBounds& bounds_;
    BftModel model_;  ///< decodes messages, and finds committees in the ledger
    Hash32 genesis_;
    Numbering numbers_;
    uint64_t epochs_begun_ = 1;
    std::map<NodeId, Journal> journals_;
    std::map<Hash32, bft::Proposal> proposals_;
    // What the steps so far contain. A repetition is no step.
    std::set<Hash32> proposed_;
    std::set<std::pair<NodeId, Statement>> sent_;
    std::set<std::pair<Statement, std::vector<NodeId>>> certificates_sent_;
};

std::string SimplexObserver::text_of(const Statement& statement) {
    constexpr std::array kinds{"Propose", "Notarize", "Skip", "Finalize"};
    reach(bft::place_of(statement));
    return fmt::format("{{kind: {}, at: {}, digest: {}}}",
                       kinds.at(static_cast<size_t>(statement.kind)),
                       place_text(bft::place_of(statement)), number_of(statement.digest));
}

std::string SimplexObserver::text_of(const bft::Proposal& proposal) {
    const bool is_first = proposal.parent == bft::root_digest(genesis_, proposal.place.epoch);
    const size_t parent = is_first ? 0 : numbers_.of(proposal.parent);
    return fmt::format("{{at: {}, parentView: {}, parent: {}, height: {}, payload: {}}}",
                       place_text(proposal.place), proposal.parent_view, parent, proposal.height,
                       number_of(proposal.payload_hash));
}

// An epoch begins before the first step in it. If no ledger has its committee, it does not.
void SimplexObserver::reach(bft::EpochView place) {
    bounds_.epochs = std::max(bounds_.epochs, place.epoch + 1);
    bounds_.views = std::max(bounds_.views, place.view);
    for (; epochs_begun_ <= place.epoch; ++epochs_begun_) {
        const chain::MemberSet* set = model_.set(epochs_begun_);
        if (set == nullptr) return;
        add(fmt::format("beginEpoch({})", committee_text(*set)),
            fmt::format("epoch {}", epochs_begun_));
    }
}

// ------------------------------------------------------------------------------------- journals

void SimplexObserver::write(NodeId node, const consensus::Persist& persist) {
    const auto record = bft::decode_record(*persist.record);
    if (!record) return;  // the checker `bft-records` reports that
    for (const bft::Candidate& it : record->candidates)
        proposals_.try_emplace(it.proposal.digest(), it.proposal);
    Journal& journal = journals_[node];
    Written written{.token = persist.token, .statements = {}, .rejoins_above = {}};
    for (const chain::SignedStatement& it : record->statements)
        if (journal.statements.insert(it.statement).second)
            written.statements.push_back(it.statement);
    if (journal.is_lost && record->floor && !record->forgetful)
        written.rejoins_above = std::max(*record->floor, record->closed.value_or(bft::EpochView{}));
    journal.unsynced.push_back(std::move(written));
    add_statements(node);
}

// A member rejoins only when that record is on disk. The steps of later records wait for it.
void SimplexObserver::add_statements(NodeId node) {
    for (Written& record : journals_[node].unsynced) {
        if (record.rejoins_above) return;
        if (std::exchange(record.is_added, true)) continue;
        for (const Statement& it : record.statements) sign(node, it);
    }
}

// What the record has beyond the views of the silence and one early skip are ordinary votes.
void SimplexObserver::rejoin(NodeId node, Written& record) {
    const bft::EpochView last = *std::exchange(record.rejoins_above, std::nullopt);
    if (std::exchange(journals_[node].is_lost, false)) {
        const Statement early = bft::skip_in({.epoch = last.epoch, .view = last.view + 1});
        std::vector<std::string> again;
        std::erase_if(record.statements, [&](const Statement& it) {
            if (bft::place_of(it) > last && it != early) return false;
            again.push_back(text_of(it));
            return true;
        });
        add(fmt::format("rejoin({}, {}, Set({}))", node, place_text(last), fmt::join(again, ", ")));
    }
    add_statements(node);
}

void SimplexObserver::on_disk_synced(NodeId node, consensus::Token token) {
    auto& unsynced = journals_[node].unsynced;
    size_t count = 0;
    for (; !unsynced.empty() && unsynced.front().token <= token; unsynced.pop_front()) {
        if (unsynced.front().rejoins_above) rejoin(node, unsynced.front());
        count += unsynced.front().statements.size();
    }
    if (count > 0) add(fmt::format("sync({}, {})", node, count));
}

void SimplexObserver::sign(NodeId node, const Statement& statement) {
    const bft::EpochView place = bft::place_of(statement);
    reach(place);
    const std::string at = place_text(place);
    if (statement.kind == StatementKind::skip) return add(fmt::format("skip({}, {})", node, at));
    const size_t digest = number_of(statement.digest);
    if (statement.kind == StatementKind::finalize)
        return add(fmt::format("finalize({}, {}, {})", node, at, digest));
    // Without a record of the proposal, no step can show it, and the specification refuses.
    const auto known = proposals_.find(statement.digest);
    if (known != proposals_.end()) {
        const bool is_new = proposed_.insert(statement.digest).second;
        if (statement.kind == StatementKind::propose)
            return add(fmt::format("propose({}, {}, {})", node, digest, text_of(known->second)));
        if (is_new) add(fmt::format("forge({}, {})", digest, text_of(known->second)));
    }
    add(fmt::format("notarize({}, {}, {})", node, at, digest));
}

// ---------------------------------------------------------------------- messages and deliveries

void SimplexObserver::on_send(NodeId from, NodeId /*to*/, ByteView message) {
    model_.on_send(message);
    const bft::Body* body = model_.message();
    if (body == nullptr) return;
    if (const auto* it = std::get_if<bft::Vote>(body)) send(from, it->signed_statement.statement);
    if (const auto* it = std::get_if<bft::Certified>(body)) send(from, it->certificate);
    if (const auto* it = std::get_if<bft::InquiryReply>(body); it != nullptr && it->certificate)
        send(from, *it->certificate);
    if (const auto* it = std::get_if<bft::Fetched>(body); it != nullptr && it->certificate)
        send(from, *it->certificate);
    if (const auto* it = std::get_if<bft::CheckpointHint>(body))
        send(from, it->checkpoint.certificate);
    if (const auto* it = std::get_if<bft::Propose>(body)) {
        send(from, proposal_statement(it->candidate));
        for (const bft::Certificate& one : it->justification) send(from, one);
    }
}

void SimplexObserver::send(NodeId from, const Statement& statement) {
    if (sent_.emplace(from, statement).second)
        add(fmt::format("send({}, {})", from, text_of(statement)));
}

void SimplexObserver::send(NodeId from, const bft::Certificate& certificate) {
    std::vector<NodeId> signers;
    signers.reserve(certificate.signatures.size());
    for (const auto& [signer, signature] : certificate.signatures) signers.push_back(signer);
    if (certificates_sent_.emplace(certificate.statement, signers).second)
        add(fmt::format("sendCertificate({}, {}, Set({}))", from, text_of(certificate.statement),
                        fmt::join(signers, ", ")));
}

void SimplexObserver::deliver(NodeId node, const consensus::Deliver& delivery) {
    const auto checkpoint = decoded<bft::Checkpoint>(delivery.checkpoint);
    const size_t digest = checkpoint ? number_of(checkpoint->proposal.digest()) : 0;
    add(fmt::format("deliver({}, {}, {}, {})", node, delivery.position, digest,
                    number_of(crypto::sha256(*delivery.payload))),
        fmt::format("epoch {}, view {}", delivery.origin.epoch, delivery.origin.view));
}

class SimplexWriter final : public StepWriter {
  public:
    explicit SimplexWriter(StepList& steps) : steps_(steps) {}

    std::unique_ptr<Checker> observe(const RunView& stage) override {
        const Plan& plan = stage.plan();
        for (uint64_t id = 1; id <= plan.nodes + plan.spares; ++id)
            (plan.lies(NodeId(id)) ? bounds_.dishonest : bounds_.honest).emplace(id);
        bounds_.founders = committee_text(stage.genesis().members);
        bounds_.epoch_blocks = stage.genesis().bft.epoch_blocks;
        return std::make_unique<SimplexObserver>(stage, steps_, bounds_);
    }
    [[nodiscard]] std::string heading() const override {
        return fmt::format(
            "import simplex\nHONEST = Set({})\nDISHONEST = Set({})\nFOUNDERS = {}\n"
            "EPOCH_BLOCKS = {}\nEPOCHS = {}\nVIEWS = {}\n",
            fmt::join(bounds_.honest, ", "), fmt::join(bounds_.dishonest, ", "), bounds_.founders,
            bounds_.epoch_blocks, bounds_.epochs, bounds_.views);
    }

  private:
    StepList& steps_;
    SimplexBounds bounds_;
};

}  // namespace

std::unique_ptr<StepWriter> make_simplex_writer(StepList& steps) {
    return std::make_unique<SimplexWriter>(steps);
}

}  // namespace holdfast::sim
