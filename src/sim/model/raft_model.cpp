// Builds logs from effects: a second implementation of consensus/raft/records.cpp.
#include "sim/model/raft_model.h"

#include <fmt/format.h>

#include "sim/model/fingerprint.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
namespace {

uint64_t print_of(const raft::Entry& entry) {
    uint64_t hash = mix(entry.term.value, static_cast<uint64_t>(entry.kind));
    hash = mix(mix(hash, entry.position.value), entry.proposer.value);
    return mix(mix(hash, entry.epoch), fingerprint(*entry.data));
}

raft::Checkpoint checkpoint_of(const consensus::Base& base) {
    if (auto checkpoint = decoded<raft::Checkpoint>(base.checkpoint)) return *checkpoint;
    raft::Configuration founders{.epoch = base.members.epoch, .voters = {}, .outgoing = {}};
    for (const consensus::Voter& voter : base.members.voters)
        founders.voters.push_back({.id = voter.id, .incarnation = 0});
    return {.index = {}, .term = {}, .position = base.applied, .configuration = founders};
}

}  // namespace

bool sits(const raft::Seat& seat, const VoterId& voter_id) {
    if (seat.id != voter_id.node) return false;
    return seat.incarnation == 0 ? !voter_id.rejoined : seat.incarnation == voter_id.incarnation;
}

std::string to_string(const VoterId& voter_id) {
    return fmt::format("node {}/{:x}{}", voter_id.node, voter_id.incarnation,
                       voter_id.rejoined ? " (rejoined)" : "");
}

// ----------------------------------------------------------------------------------------- logs

void ModelLog::reset(const raft::Checkpoint& start) {
    entries_.clear();
    start_ = start.index.value;
    start_term_ = start.term.value;
    start_position_ = start.position.value;
    configurations_.clear();
    configurations_.emplace_back(start_,
                                 std::make_shared<const raft::Configuration>(start.configuration));
}

void ModelLog::drop_through(const raft::Checkpoint& start) {
    while (start_ < start.index.value && !entries_.empty()) {
        entries_.pop_front();
        ++start_;
    }
    start_term_ = start.term.value;
    start_position_ = start.position.value;
    while (!configurations_.empty() && configurations_.front().first <= start_)
        configurations_.pop_front();
    configurations_.emplace_front(start_,
                                  std::make_shared<const raft::Configuration>(start.configuration));
}

std::optional<uint64_t> ModelLog::term_at(uint64_t index) const {
    if (index == start_) return start_term_;
    const ModelEntry* entry = at(index);
    return entry == nullptr ? std::nullopt : std::optional(entry->term);
}

const ModelEntry* ModelLog::at(uint64_t index) const {
    if (index <= start_ || index > last()) return nullptr;
    return &entries_[index - start_ - 1];
}

uint64_t ModelLog::last_position() const {
    return entries_.empty() ? start_position_ : entries_.back().position;
}

void ModelLog::truncate(uint64_t from) {
    while (last() >= from && !entries_.empty()) entries_.pop_back();
    while (configurations_.size() > 1 && configurations_.back().first >= from)
        configurations_.pop_back();
}

void ModelLog::append(const ModelEntry& entry, ConfigurationPtr configuration) {
    entries_.push_back(entry);
    if (configuration) configurations_.emplace_back(last(), std::move(configuration));
}

bool ModelLog::take(const raft::Record& record, uint64_t token, bool replaying) {
    if (record.start && record.start->index.value >= start_) {
        const raft::Checkpoint& checkpoint = *record.start;
        const bool nameless = !start_term_ && checkpoint.index.value == start_;
        if (!nameless && term_at(checkpoint.index.value) != checkpoint.term.value) {
            reset(checkpoint);
        } else if (!replaying || !start_term_) {
            drop_through(checkpoint);
        }
    }
    return record.entries.empty() || take_entries(record, token, replaying);
}

bool ModelLog::take_entries(const raft::Record& record, uint64_t token, bool replaying) {
    const uint64_t first = record.first.value;
    if (first == 0) return false;
    if (first > last() + 1 || first <= start_) {
        if (!replaying) return false;
        // Older records were deleted. Later records or the ledger's store say what is before these
        // entries.
        raft::Checkpoint unknown{.index = record.first.previous(),
                                 .term = {},
                                 .position = {},
                                 .configuration = *configuration()};
        reset(unknown);
        start_term_.reset();
    }
    truncate(first);
    for (const raft::Entry& entry : record.entries) {
        ConfigurationPtr configuration;
        if (entry.kind == raft::EntryKind::configuration) {
            auto change = decoded<raft::Change>(*entry.data);
            if (!change) return false;
            configuration =
                std::make_shared<const raft::Configuration>(std::move(change->configuration));
        }
        append({entry.term.value, entry.position.value, print_of(entry), token},
               std::move(configuration));
    }
    return true;
}

void ModelLog::join(const raft::Checkpoint& applied) {
    if (start_term_ && applied.index.value < start_) return;
    const bool nameless = !start_term_ && applied.index.value == start_;
    if (!nameless && term_at(applied.index.value) != applied.term.value) {
        reset(applied);
    } else if (!start_term_) {
        drop_through(applied);
    }
}

// ---------------------------------------------------------------------------------------- nodes

ModelProbe read_probe(const consensus::Probe& probe) {
    ModelProbe seen;
    VoterId peer;
    for (const auto& [name, value] : probe) {
        if (name == "role")
            seen.leads = value == 3;
        else if (name == "term")
            seen.term = value;
        else if (name == "vote")
            seen.vote = value;
        else if (name == "start")
            seen.start = value;
        else if (name == "last")
            seen.last = value;
        else if (name == "last_term")
            seen.last_term = value;
        else if (name == "commit")
            seen.commit = value;
        else if (name == "delivered")
            seen.delivered = value;
        else if (name == "durable")
            seen.durable = value;
        else if (name == "reads")
            seen.reads = value;
        else if (name == "peer")
            peer = {NodeId(value), 0, false};
        else if (name == "peer_incarnation")
            peer.incarnation = value;
        else if (name == "peer_rejoined")
            peer.rejoined = value != 0;
        else if (name == "peer_match")
            seen.matches.emplace_back(peer, value);
    }
    return seen;
}

bool ModelNode::has(uint64_t index) const {
    if (index <= log.start()) return true;
    const ModelEntry* entry = log.at(index);
    return entry != nullptr && entry->token <= on_disk;
}

const ModelNode* RaftModel::find(const VoterId& voter_id) const {
    const auto live = nodes_.find(voter_id.node);
    if (live != nodes_.end() && live->second.has_identity && live->second.voter_id == voter_id)
        return &live->second;
    const auto gone = retired_.find(voter_id);
    return gone == retired_.end() ? nullptr : &gone->second;
}

void RaftModel::on_start(NodeId id, const NodeStart& start) {
    ModelNode& node = nodes_[id];
    // A journal stays "lost" for its whole lifetime, so only its incarnation shows that it is new.
    const bool damaged = start.health == consensus::JournalHealth::damaged;
    const bool is_new_journal = damaged || node.incarnation != start.incarnation;
    if (is_new_journal && node.has_identity) retired_.insert_or_assign(node.voter_id, node);
    if (is_new_journal) node = {};
    node.incarnation = start.incarnation;
    node.promises.clear();
    node.probe = {};
    node.hard_state = node.durable_promise = {};
    const raft::Checkpoint applied = checkpoint_of(start.base);
    if (damaged || start.records.empty()) {
        node.log.reset(applied);
    } else {
        raft::Checkpoint founding = applied;
        founding.index = {};
        founding.term = {};
        ModelLog log;
        log.reset(founding);
        for (const consensus::JournalRecord& stored : start.records) {
            const auto record = raft::decode_record(*stored.bytes);
            if (!record || !log.take(*record, stored.token.value, true)) {
                problems_.push_back(fmt::format(
                    "node {}: record {} does not follow on those before it", id, stored.token));
                break;
            }
            if (record->hard_state) node.durable_promise = *record->hard_state;
        }
        log.join(applied);
        node.log = std::move(log);
        node.hard_state = node.durable_promise;
    }
    // Records that were torn off never counted as durable, so their tokens are used again.
    node.written = 0;
    for (const consensus::JournalRecord& stored : start.records)
        node.written = std::max(node.written, stored.token.value);
    // Opening a journal syncs its records, because the engine takes them for durable.
    node.on_disk = node.written;
    started_ = id;
}

void RaftModel::on_end(NodeId id) {
    nodes_[id].probe = {};
}

void RaftModel::on_input(NodeId id, const consensus::Input& input) {
    synced_.reset();
    if (std::holds_alternative<consensus::Synced>(input)) synced_ = id;
}

void RaftModel::take_record(NodeId id, ModelNode& node, const consensus::Persist& persist) {
    const auto complain = [&](std::string_view what) {
        problems_.push_back(fmt::format("node {}: record {} {}", id, persist.token, what));
    };
    if (persist.token.value <= node.written) complain("is not newer than those before it");
    node.written = std::max(node.written, persist.token.value);
    const auto record = raft::decode_record(*persist.record);
    if (!record) return complain("does not decode");
    if (record->hard_state) {
        node.hard_state = *record->hard_state;
        node.promises.emplace_back(persist.token.value, node.hard_state);
        const raft::SenderId& identity = node.hard_state.identity;
        const VoterId voter_id{id, identity.incarnation, identity.rejoined};
        if (node.has_identity && node.voter_id != voter_id)
            complain("speaks as another than before");
        node.voter_id = voter_id;
        node.has_identity = true;
    }
    if (!record->entries.empty()) {
        step_.appended = record->first.value;
        step_.truncated = record->first.value <= node.log.last();
    }
    if (!node.log.take(*record, persist.token.value, false))
        complain("leaves a gap in the log, or reaches before its start");
}

void RaftModel::on_effects(NodeId id, const consensus::Engine& engine,
                           std::span<const consensus::Effect> effects) {
    ModelNode& node = nodes_[id];
    step_ = {.before = std::move(node.probe),
             .after = read_probe(engine.probe()),
             .last_before = node.log.last(),
             .configuration_before = node.log.configuration(),
             .configuration_index_before = node.log.configuration_index(),
             .first_of_boot = started_ == id,
             .synced = synced_ == id};
    started_.reset();
    synced_.reset();
    for (const consensus::Effect& effect : effects)
        if (const auto* persist = std::get_if<consensus::Persist>(&effect))
            take_record(id, node, *persist);
    node.probe = step_.after;
    if (node.log.last() != node.probe.last || node.log.last_term() != node.probe.last_term) {
        problems_.push_back(fmt::format(
            "node {}: its log ends at {} of term {}, its records say {} of term {}", id,
            node.probe.last, node.probe.last_term, node.log.last(), node.log.last_term()));
    }
}

void RaftModel::on_disk_synced(NodeId id, consensus::Token token) {
    ModelNode& node = nodes_[id];
    node.on_disk = std::max(node.on_disk, token.value);
    while (!node.promises.empty() && node.promises.front().first <= node.on_disk) {
        node.durable_promise = node.promises.front().second;
        node.promises.pop_front();
    }
}

}  // namespace holdfast::sim
