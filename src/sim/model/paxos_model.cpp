// Finds what is promised, accepted and chosen, from durable records and messages.
#include "sim/model/paxos_model.h"

#include <fmt/format.h>

#include "consensus/paxos/inspect.h"
#include "sim/model/fingerprint.h"

namespace holdfast::sim {
namespace {

uint64_t print_of(const paxos::Value& value) {
    return fingerprint(encoded(value));
}

}  // namespace

PaxosModel::PaxosModel(const chain::Genesis& genesis) : first_(genesis.first()) {
    paxos::Configuration founders;
    for (const chain::Member& member : genesis.members.members)
        founders.voters.push_back({.id = member.id, .incarnation = 0});
    schedule_[1] = std::move(founders);
}

// Opening a journal syncs its records, because the engine takes them for durable.
void PaxosModel::on_start(NodeId node, const std::vector<consensus::JournalRecord>& records,
                          uint64_t incarnation) {
    Node& now = nodes_[node];
    now.writing.clear();
    now.acceptor_id = {node, incarnation};
    acceptors_.try_emplace(now.acceptor_id);
    for (const auto& record : records)
        if (const auto decoded = paxos::decode_record(*record.bytes))
            apply(now.acceptor_id, *decoded, record.token.value);
}

void PaxosModel::on_persist(NodeId node, const consensus::Persist& persist) {
    auto record = paxos::decode_record(*persist.record);
    if (!record) return problems.promise.push_back("a record does not decode");
    nodes_[node].writing.emplace_back(persist.token.value, std::move(*record));
}

void PaxosModel::on_disk_synced(NodeId node, consensus::Token token) {
    Node& now = nodes_[node];
    while (!now.writing.empty() && now.writing.front().first <= token.value) {
        apply(now.acceptor_id, now.writing.front().second, now.writing.front().first);
        now.writing.pop_front();
    }
}

void PaxosModel::apply(const AcceptorId& acceptor_id, const paxos::Record& record, uint64_t token) {
    Acceptor& acceptor = acceptors_.at(acceptor_id);
    if (token <= acceptor.newest) return;
    acceptor.newest = token;
    if (record.hard_state && record.hard_state->identity.incarnation == acceptor_id.second) {
        if (record.hard_state->ballot < acceptor.promised)
            problems.promise.push_back(
                fmt::format("node {} takes a promise back", acceptor_id.first));
        acceptor.promised = record.hard_state->ballot;
        acceptor.rejoined = record.hard_state->identity.rejoined;
    }
    for (const paxos::Acceptance& one : record.accepted) accepted(acceptor_id, one);
    find_chosen();
}

void PaxosModel::accepted(const AcceptorId& acceptor_id, const paxos::Acceptance& one) {
    Acceptor& acceptor = acceptors_.at(acceptor_id);
    const uint64_t slot = one.slot.value;
    const ValueHash print = print_of(one.value);
    if (one.value.kind == paxos::Kind::configuration) configurations_.emplace(print, one.value);
    if (one.value.kind == paxos::Kind::payload)
        values_.emplace(print, Payload{fingerprint(*one.value.data), one.value.origin});
    const auto chosen = chosen_.find(slot);
    // If a node is told that a value is chosen, it may store the value with the sender's ballot.
    const bool is_learned = chosen != chosen_.end() && one.ballot >= chosen->second.first;
    if (one.ballot < acceptor.promise_sent && !is_learned)
        problems.promise.push_back(fmt::format("node {} accepts in ballot {}, and had promised {}",
                                               acceptor_id.first, paxos::describe(one.ballot),
                                               paxos::describe(acceptor.promise_sent)));
    HeldBallot& held = acceptor.accepted[slot];
    if (one.ballot < held.ballot)
        problems.promise.push_back(
            fmt::format("node {} goes back in slot {}", acceptor_id.first, slot));
    held = {one.ballot, one.ballot < acceptor.promised};
    accepted_[slot][one.ballot].insert(acceptor_id);
    if (proposed_.try_emplace({slot, one.ballot}, print).first->second != print)
        problems.chosen.push_back(
            fmt::format("ballot {} has two values in slot {}", paxos::describe(one.ballot), slot));
    if (is_learned && chosen->second.second != print)
        problems.chosen.push_back(
            fmt::format("slot {} is chosen in ballot {}, and ballot {} has another value", slot,
                        paxos::describe(chosen->second.first), paxos::describe(one.ballot)));
}

// What is chosen alpha slots before a slot decides who its voters are.
void PaxosModel::find_chosen() {
    for (uint64_t slot = settled_ + 1; slot <= settled_ + paxos::alpha_slots; ++slot)
        find_chosen(slot);
    while (chosen_.contains(settled_ + 1)) {
        const ValueHash print = chosen_.at(++settled_).second;
        if (const auto payload = values_.find(print); payload != values_.end())
            payloads_.push_back(payload->second);
        if (const auto change = configurations_.find(print); change != configurations_.end())
            schedule_[settled_ + paxos::alpha_slots] =
                *decoded<paxos::Configuration>(*change->second.data);
        if (settled_ % 64 == 0) accepted_.erase(accepted_.begin(), accepted_.lower_bound(settled_));
    }
}

void PaxosModel::find_chosen(uint64_t slot) {
    const auto ballots = accepted_.find(slot);
    if (ballots == accepted_.end()) return;
    const paxos::Configuration& configuration = configuration_at(slot);
    for (const auto& [ballot, acceptor_ids] : ballots->second) {
        const auto count = std::ranges::count_if(configuration.voters, [&](const auto& seat) {
            return std::ranges::any_of(acceptor_ids, [&](const AcceptorId& acceptor_id) {
                const bool rejoined = acceptors_.at(acceptor_id).rejoined;
                return acceptor_id.first == seat.id &&
                       matches_seat(seat, {acceptor_id.second, rejoined});
            });
        });
        if (2 * static_cast<size_t>(count) <= configuration.voters.size()) continue;
        const ValueHash print = proposed_.at({slot, ballot});
        const auto [chosen, is_new] = chosen_.try_emplace(slot, ballot, print);
        if (chosen->second.second != print)
            problems.chosen.push_back(fmt::format("two values are chosen in slot {}", slot));
    }
}

void PaxosModel::on_message(NodeId from, ByteView bytes) {
    constexpr uint8_t promise_kind = 3;
    constexpr uint8_t accepted_kind = 5;
    if (bytes.size() < 2 || (bytes[1] != promise_kind && bytes[1] != accepted_kind)) return;
    const auto message = paxos::decode(bytes);
    if (!message) return problems.promise.push_back("a message does not decode");
    const auto found = acceptors_.find({from, message->header.identity.incarnation});
    if (found == acceptors_.end()) return;  // a node that abstains permanently
    Acceptor& acceptor = found->second;
    const paxos::Ballot& ballot = message->header.ballot;
    if (acceptor.promised < ballot)
        problems.promise.push_back(fmt::format(
            "node {} speaks of ballot {} before it is on its disk", from, paxos::describe(ballot)));
    if (const auto* promise = std::get_if<paxos::Promise>(&message->body))
        on_promise(from, acceptor, ballot, *promise);
    if (const auto* response = std::get_if<paxos::Accepted>(&message->body))
        on_accepted(from, acceptor, ballot, *response);
}

// A promise must contain everything durable, unless it says that older slots were deleted.
void PaxosModel::on_promise(NodeId from, Acceptor& acceptor, const paxos::Ballot& ballot,
                            const paxos::Promise& promise) {
    if (!promise.granted) return;
    acceptor.promise_sent = std::max(acceptor.promise_sent, ballot);
    if (promise.start >= promise.first) return;
    const uint64_t upto =
        promise.more ? promise.accepted.back().slot.value : std::numeric_limits<uint64_t>::max();
    for (auto held = acceptor.accepted.lower_bound(promise.first.value);
         held != acceptor.accepted.end() && held->first <= upto; ++held) {
        // A promise is sent late. Values that were accepted in its ballot, or only reported as
        // chosen, may be newer than it.
        if (held->second.ballot >= ballot || held->second.is_learned) continue;
        const paxos::Slot slot(held->first);
        const auto reported =
            std::ranges::lower_bound(promise.accepted, slot, {}, &paxos::Acceptance::slot);
        if (reported == promise.accepted.end() || reported->slot != slot ||
            reported->ballot < held->second.ballot)
            problems.promise.push_back(
                fmt::format("node {} keeps back what it accepted in slot {}", from, held->first));
    }
}

bool PaxosModel::has(const Acceptor& acceptor, uint64_t slot, const paxos::Ballot& ballot) const {
    const auto held = acceptor.accepted.find(slot);
    return chosen_.contains(slot) ||
           (held != acceptor.accepted.end() && held->second.ballot >= ballot);
}

void PaxosModel::on_accepted(NodeId from, Acceptor& acceptor, const paxos::Ballot& ballot,
                             const paxos::Accepted& response) {
    if (!response.granted) return;
    acceptor.promise_sent = std::max(acceptor.promise_sent, ballot);
    const auto expect = [&](uint64_t slot) {
        if (!has(acceptor, slot, ballot))
            problems.promise.push_back(fmt::format(
                "node {} says that it accepted slot {}, and has it not on its disk", from, slot));
    };
    for (uint64_t i = 0; i < response.count; ++i) expect(response.first.value + i);
    for (uint64_t slot = settled_ + 1; slot <= response.durable.value; ++slot) expect(slot);
}

void PaxosModel::on_deliver(NodeId node, const consensus::Deliver& deliver) {
    const uint64_t height = deliver.position.value;
    if (height <= first_.value || height - first_.value > payloads_.size())
        return problems.order.push_back(
            fmt::format("node {} delivers {}, which is not chosen yet", node, height));
    const Payload& payload = payloads_[height - first_.value - 1];
    if (payload.data != fingerprint(*deliver.payload) || payload.origin != deliver.origin)
        problems.order.push_back(
            fmt::format("node {} delivers at {} what is not chosen there", node, height));
}

}  // namespace holdfast::sim
