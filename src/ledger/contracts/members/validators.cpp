// The validators contract: its calls, and how operators approve a change. Deviation [Raft §6]: the
// ledger only defines the members. The engine decides when it switches to them.
#include "ledger/contracts/members/validators.h"

#include <algorithm>
#include <functional>

#include "chain/members/operator_approval.h"
#include "crypto/hash.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/archive.h"
#include "ledger/contracts/events.h"
#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/contracts/members/member_slots.h"
#include "ledger/contracts/members/own_member.h"
#include "ledger/contracts/members/validators_store.h"
#include "ledger/contracts/policy/policy.h"
#include "ledger/contracts/policy/policy_poa.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view members_signature = "members()";
constexpr std::string_view next_members_signature = "nextMembers()";
constexpr std::string_view proposals_signature = "proposals()";
constexpr std::string_view pending_signature = "pending()";
constexpr std::string_view add_signature =
    "addMember(uint64,bytes32,bytes32,address,string,uint64)";
constexpr std::string_view remove_signature = "removeMember(uint64)";

Bytes encode_set(const chain::MemberSet& set) {
    std::vector<Bytes> tuples;
    tuples.reserve(set.members.size());
    for (const chain::Member& member : set.members) tuples.push_back(member_tuple(member));
    abi::Encoder out;
    out.word(set.epoch).word(2 * abi::word_bytes).array(tuples);
    return out.take();
}

class Validators {
  public:
    Validators(Host& host, Meter& meter, const NativeCall& call, const Rules& rules)
        : store_(host, meter),
          caller_(call.caller),
          data_(call.data),
          now_(host.block().number),
          rules_(rules) {}

    static std::span<const Method<Validators>> methods();
    Bytes output;

  private:
    Reason on_members(abi::Decoder& in);
    Reason on_next_members(abi::Decoder& in);
    Reason on_proposals(abi::Decoder& in);
    Reason on_pending(abi::Decoder& in);
    Reason on_add(abi::Decoder& in);
    Reason on_remove(abi::Decoder& in);
    Reason on_move(abi::Decoder& in);
    Reason on_change_keys(abi::Decoder& in);
    Reason on_set_zone(abi::Decoder& in);
    Reason on_set_away(abi::Decoder& in) { return on_own_number(in, &take_absence); }
    Reason on_set_capacity(abi::Decoder& in) { return on_own_number(in, &take_capacity); }
    Reason on_notes(abi::Decoder& in);
    Reason on_arrive(abi::Decoder& in);
    Reason on_expected(abi::Decoder& in);
    Reason on_report(abi::Decoder& in);
    Reason on_faults(abi::Decoder& in);

    /// For changes by the member's own operator.
    Reason on_own(NodeId id, const std::function<Reason(const chain::Member&)>& change);
    Reason on_own_number(abi::Decoder& in,
                         Reason (*take)(Storage&, const Address&, NodeId, uint64_t));
    Reason approve(Action action, const chain::Member& member);
    /// Approved members without a seat.
    std::vector<chain::Member> expected() { return all_expected(store_.storage(), rules_); }
    void settle(Action action, const chain::MemberSet& set, const chain::Member& member);
    void expect(const chain::Member& member);
    bool part_with_expected(NodeId id);
    Reason refuse(Action action, const chain::MemberSet& set, const chain::Member& member);
    void decide(Action action, const chain::MemberSet& set, const chain::Member& member);
    void take_effect(Action action, const chain::MemberSet& set, const chain::Member& member);
    Bytes encode_proposals();

    ValidatorsStore store_;
    Address caller_;
    ByteView data_;
    Height now_;
    const Rules& rules_;
};

std::span<const Method<Validators>> Validators::methods() {
    static constexpr Method<Validators> all[] = {
        {members_signature, false, &Validators::on_members},
        {next_members_signature, false, &Validators::on_next_members},
        {proposals_signature, false, &Validators::on_proposals},
        {pending_signature, false, &Validators::on_pending},
        {add_signature, false, &Validators::on_add},
        {remove_signature, false, &Validators::on_remove},
        {move_signature, false, &Validators::on_move},
        {change_keys_signature, false, &Validators::on_change_keys},
        {set_zone_signature, false, &Validators::on_set_zone},
        {set_away_signature, false, &Validators::on_set_away},
        {set_capacity_signature, false, &Validators::on_set_capacity},
        {notes_signature, false, &Validators::on_notes},
        {arrive_signature, false, &Validators::on_arrive},
        {expected_signature, false, &Validators::on_expected},
        {report_signature, false, &Validators::on_report},
        {faults_signature, false, &Validators::on_faults},
    };
    return all;
}

Bytes Validators::encode_proposals() {
    const std::set<Address> operators = chain::operators_of(store_.members());
    std::vector<Proposal> proposals = store_.proposals();
    drop_expired_approvals(proposals, operators, now_, rules_.parameters.approval_blocks_max);
    std::vector<Bytes> tuples;
    for (const Proposal& proposal : proposals) {
        const Bytes member = member_tuple(proposal.member);
        constexpr size_t head_bytes = 5 * abi::word_bytes;
        uint64_t newest = 0;
        for (const Approval& approval : proposal.approvals)
            newest = std::max(newest, approval.at.value);
        abi::Encoder out;
        out.hash(proposal.hash)
            .word(static_cast<uint64_t>(proposal.action))
            .word(head_bytes)
            .word(head_bytes + member.size())
            .word(newest + rules_.parameters.approval_blocks_max)
            .raw(member)
            .word(proposal.approvals.size());
        for (const Approval& approval : proposal.approvals) out.address(approval.account);
        tuples.push_back(out.take());
    }
    abi::Encoder out;
    out.word(abi::word_bytes).array(tuples);
    return out.take();
}

Reason Validators::refuse(Action action, const chain::MemberSet& set, const chain::Member& member) {
    chain::MemberSet all = set, next = set;
    if (rules_.has_epochs()) {
        const auto pending = store_.pending();
        if (pending.size() >= pending_changes_max) return "too many pending changes";
        next = next_by_authority(set, pending).members;
        for (const chain::Member& coming : next.members) {
            const chain::Member* now = set.find(coming.id);
            if (now == nullptr || *now != coming) all.members.push_back(coming);
        }
    }
    const std::vector<chain::Member> coming = expected();
    if (action == Action::add) {
        for (chain::MemberSet* one : {&all, &next})
            one->members.insert(one->members.end(), coming.begin(), coming.end());
        return refuse_to_add(all, next, member, store_.was_used(member.id), rules_);
    }
    if (std::ranges::find(coming, member.id, &chain::Member::id) != coming.end())
        return std::nullopt;
    const chain::Member* leaving = next.find(member.id);
    if (leaving == nullptr) return "no such member";
    if (next.total_weight() == leaving->weight) return "the last member cannot be removed";
    return refuse_private_removal(store_.storage(), rules_, set, *leaving);
}

Reason Validators::approve(Action action, const chain::Member& member) {
    if (rules_.has_stakes()) return "members are chosen by stake";
    const Hash32 hash = crypto::keccak256(data_);
    const chain::MemberSet set = store_.members();
    const std::set<Address> operators = chain::operators_of(set);
    if (!operators.contains(caller_)) return "the caller operates no member";
    if (const Reason why = refuse(action, set, member)) return why;

    std::vector<Proposal> proposals = store_.proposals();
    drop_expired_approvals(proposals, operators, now_, rules_.parameters.approval_blocks_max);
    const auto is_callers = [this](const Approval& approval) {
        return approval.account == caller_;
    };
    const auto open = std::ranges::count_if(proposals, [&](const Proposal& proposal) {
        return std::ranges::any_of(proposal.approvals, is_callers);
    });
    auto place = std::ranges::find(proposals, hash, &Proposal::hash);
    if (place != proposals.end() && std::ranges::any_of(place->approvals, is_callers))
        return "already approved by the caller";
    if (static_cast<size_t>(open) >= open_approvals_max) return "too many open proposals";
    if (place == proposals.end())
        place = proposals.insert(
            place, {.hash = hash, .action = action, .member = member, .approvals = {}});
    place->approvals.push_back({caller_, now_});

    const size_t approvals = place->approvals.size(), needed = operators.size() / 2 + 1;
    abi::Encoder data;
    data.word(approvals).word(needed);
    store_.storage().emit(approved_event, hash, abi::word_of(caller_), data.take());
    if (approvals >= needed) {
        proposals.erase(place);
        if (rules_.members_arrive() && action == Action::add)
            expect(member);
        else if (!part_with_expected(member.id))
            settle(action, set, member);
        if (!rules_.has_epochs())
            drop_expired_approvals(proposals, chain::operators_of(store_.members()), now_,
                                   rules_.parameters.approval_blocks_max);
    }
    store_.set_proposals(proposals);
    return std::nullopt;
}

void Validators::settle(Action action, const chain::MemberSet& set, const chain::Member& member) {
    // Without gas, the list of expected members reads as empty, so the member to remove may not
    // have joined yet.
    if (store_.storage().out_of_gas()) return;
    if (rules_.has_epochs())
        decide(action, set, member);
    else
        take_effect(action, set, member);
}

void Validators::expect(const chain::Member& member) {
    std::vector<chain::Member> all = expected();
    all.push_back(member);
    set_expected_members(store_.storage(), all);
    store_.mark_used(member.id);
    store_.storage().emit(expected_event, abi::word_of(member.id.value),
                          abi::word_of(member.operator_account), {});
}

// Operators can remove a member before it has arrived. False: it is not expected.
bool Validators::part_with_expected(NodeId id) {
    std::vector<chain::Member> all = expected();
    const auto place = std::ranges::find(all, id, &chain::Member::id);
    if (place == all.end()) return false;
    store_.storage().emit(removed_event, abi::word_of(id.value),
                          abi::word_of(place->operator_account),
                          to_bytes(abi::word_of(store_.epoch()).view()));
    all.erase(place);
    set_expected_members(store_.storage(), all);
    return true;
}

// The id is used at once: a member that is added and removed in one epoch cannot return with it.
void Validators::decide(Action action, const chain::MemberSet& set, const chain::Member& member) {
    auto pending = store_.pending();
    chain::Member changed = member;
    if (action == Action::add) {
        store_.mark_used(member.id);
    } else {
        const chain::MemberSet next = next_by_authority(set, pending).members;
        // Null only if gas ran out in between. Then the call fails.
        if (const chain::Member* leaving = next.find(member.id)) changed = *leaving;
    }
    pending.push_back({.action = action, .member = member});
    store_.set_pending(pending);
    abi::Encoder data;
    data.word(static_cast<uint64_t>(action)).word(rules_.boundary_of(now_).value);
    store_.storage().emit(decided_event, abi::word_of(changed.id.value),
                          abi::word_of(changed.operator_account), data.take());
}

void Validators::take_effect(Action action, const chain::MemberSet& set,
                             const chain::Member& member) {
    const uint64_t epoch = set.epoch + 1;
    const chain::Member changed = action == Action::add ? member : *set.find(member.id);
    if (action == Action::add) {
        store_.add_member(member);
    } else {
        store_.remove_member(member.id);
    }
    store_.set_epoch(epoch);
    note_private_change(store_.storage(), rules_, action, changed);
    store_.storage().emit(action == Action::add ? added_event : removed_event,
                          abi::word_of(changed.id.value), abi::word_of(changed.operator_account),
                          to_bytes(abi::word_of(epoch).view()));
}

Reason Validators::on_members(abi::Decoder& in) {
    if (!in.done()) return "malformed arguments";
    output = encode_set(store_.members());
    return std::nullopt;
}

Reason Validators::on_next_members(abi::Decoder& in) {
    if (!rules_.has_epochs()) return unknown_function;
    if (!in.done()) return "malformed arguments";
    output =
        encode_set(next_members(store_.host(), store_.storage().meter(), store_.members(), rules_));
    return std::nullopt;
}

Reason Validators::on_proposals(abi::Decoder& in) {
    if (!in.done()) return "malformed arguments";
    output = encode_proposals();
    return std::nullopt;
}

Reason Validators::on_pending(abi::Decoder& in) {
    if (!rules_.has_epochs()) return unknown_function;
    if (!in.done()) return "malformed arguments";
    std::vector<Bytes> tuples;
    for (const PendingChange& change : store_.pending()) {
        abi::Encoder tuple;
        tuple.word(static_cast<uint64_t>(change.action))
            .word(2 * abi::word_bytes)
            .raw(member_tuple(change.member));
        tuples.push_back(tuple.take());
    }
    abi::Encoder out;
    out.word(rules_.boundary_of(now_).value).word(2 * abi::word_bytes).array(tuples);
    output = out.take();
    return std::nullopt;
}

Reason Validators::on_add(abi::Decoder& in) {
    const auto member = read_member_tuple(in);
    if (!member) return "malformed arguments";
    return approve(Action::add, *member);
}

Reason Validators::on_remove(abi::Decoder& in) {
    const chain::Member member{.id = NodeId(in.number64()),
                               .voting_key = {},
                               .transport_key = {},
                               .operator_account = {},
                               .endpoint = {},
                               .weight = 0};
    if (!in.done()) return "malformed arguments";
    return approve(Action::remove, member);
}

Reason Validators::on_own(NodeId id, const std::function<Reason(const chain::Member&)>& change) {
    if (!rules_.set.accepts_member_reports()) return unknown_function;
    const auto member = own_member(store_, rules_, caller_, id);
    return member ? change(*member) : Reason(member.error());
}

Reason Validators::on_move(abi::Decoder& in) {
    const NodeId id(in.number64());
    in.expect(2 * abi::word_bytes);
    const std::string_view endpoint = text_of(in.bytes(chain::endpoint_bytes_max));
    if (!in.done()) return "malformed arguments";
    return on_own(id, [&](const chain::Member& member) {
        return move_own(store_, rules_, member, endpoint);
    });
}

Reason Validators::on_change_keys(abi::Decoder& in) {
    chain::KeyChange change{.id = NodeId(in.number64()), .voting_key = {}, .transport_key = {}};
    change.voting_key.bytes = in.hash().bytes;
    change.transport_key.bytes = in.hash().bytes;
    in.expect(4 * abi::word_bytes);
    const ByteView proof = in.bytes(chain::KeyProof::size_bytes);
    if (!in.done()) return "malformed arguments";
    return on_own(change.id, [&](const chain::Member& member) {
        return change_own_keys(store_, rules_, member, change, proof);
    });
}

Reason Validators::on_set_zone(abi::Decoder& in) {
    const NodeId id(in.number64());
    const Hash32 zone = in.hash();
    if (!in.done()) return "malformed arguments";
    return on_own(
        id, [&](const chain::Member&) { return take_zone(store_.storage(), caller_, id, zone); });
}

// For calls with an id and a number.
Reason Validators::on_own_number(abi::Decoder& in,
                                 Reason (*take)(Storage&, const Address&, NodeId, uint64_t)) {
    const NodeId id(in.number64());
    const uint64_t number = in.number64();
    if (!in.done()) return "malformed arguments";
    return on_own(
        id, [&](const chain::Member&) { return take(store_.storage(), caller_, id, number); });
}

Reason Validators::on_notes(abi::Decoder& in) {
    if (!rules_.set.accepts_member_reports()) return unknown_function;
    if (!in.done()) return "malformed arguments";
    output = list_notes(store_.storage(), store_.members());
    return std::nullopt;
}

Reason Validators::on_arrive(abi::Decoder& in) {
    if (!rules_.set.accepts_member_reports()) return unknown_function;
    const NodeId id(in.number64());
    const Height height(in.number64());
    in.expect(3 * abi::word_bytes);
    const ByteView signature = in.bytes(crypto::NodeSignature::size_bytes);
    if (!in.done()) return "malformed arguments";
    if (expects_candidates(rules_))
        return take_candidate_arrival(store_.storage(), rules_, id, height, signature);
    std::vector<chain::Member> all = expected();
    const auto place = std::ranges::find(all, id, &chain::Member::id);
    if (place == all.end()) return "no such member is expected";
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): `place` is erased below
    const chain::Member member = *place;
    if (const Reason why = refuse_arrival(store_.storage(), rules_, member, height, signature))
        return why;
    if (rules_.has_epochs() && store_.pending().size() >= pending_changes_max)
        return "too many pending changes";
    all.erase(place);
    set_expected_members(store_.storage(), all);
    settle(Action::add, store_.members(), member);
    return std::nullopt;
}

Reason Validators::on_expected(abi::Decoder& in) {
    if (!rules_.set.accepts_member_reports()) return unknown_function;
    if (!in.done()) return "malformed arguments";
    output = encode_set({.epoch = store_.epoch(), .members = expected()});
    return std::nullopt;
}

Reason Validators::on_report(abi::Decoder& in) {
    if (!rules_.set.accepts_member_reports()) return unknown_function;
    const NodeId about(in.number64());
    const uint64_t condition = in.number64(), number = in.number64();
    in.expect(4 * abi::word_bytes);
    const ByteView signatures = in.bytes(chain::member_signature_bytes * chain::members_max);
    if (!in.done() || condition < 1 || condition > 2 ||
        signatures.size() % chain::member_signature_bytes != 0)
        return "malformed arguments";
    return take_report(store_.storage(), rules_, store_.members(),
                       {.about = about,
                        .condition = static_cast<chain::Reachability>(condition),
                        .number = number},
                       signatures);
}

Reason Validators::on_faults(abi::Decoder& in) {
    if (!rules_.set.accepts_member_reports()) return unknown_function;
    if (!in.done()) return "malformed arguments";
    output = list_faults(store_.storage());
    return std::nullopt;
}

}  // namespace

Bytes encode_add_member(const chain::Member& member) {
    return abi::call_to(add_signature).raw(member_tuple(member)).take();
}

Bytes encode_remove_member(NodeId id) {
    return abi::call_to(remove_signature).word(id.value).take();
}

Bytes encode_members_call() {
    return abi::call_to(members_signature).take();
}

Bytes encode_proposals_call() {
    return abi::call_to(proposals_signature).take();
}

Bytes encode_next_members_call() {
    return abi::call_to(next_members_signature).take();
}

Bytes encode_pending_call() {
    return abi::call_to(pending_signature).take();
}

RunResult call_validators(Host& host, const NativeCall& call, const Rules& rules) {
    if (is_about_archive(call.data, rules)) return call_archive(host, call, rules);
    return run_contract<Validators>(host, validators_address(), call, rules);
}

void store_genesis_members(Host& host, const chain::MemberSet& members) {
    Meter meter(unlimited_gas);
    ValidatorsStore store(host, meter);
    for (const chain::Member& member : members.members) store.add_member(member);
    store.set_epoch(members.epoch);
}

chain::MemberSet load_members(Host& host) {
    Meter meter(unlimited_gas);
    return ValidatorsStore(host, meter).members();
}

uint64_t load_members_epoch(Host& host) {
    Meter meter(unlimited_gas);
    return ValidatorsStore(host, meter).epoch();
}

}  // namespace holdfast::ledger
