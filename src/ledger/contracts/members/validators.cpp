// The validators contract: its calls, and how operators approve a change. Deviation [Raft §6]: the
// ledger only defines the members. The engine decides when it switches to them.
#include "ledger/contracts/members/validators.h"

#include <algorithm>
#include <functional>

#include "chain/members/approval.h"
#include "crypto/hash.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/archive.h"
#include "ledger/contracts/events.h"
#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/member_changer.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/members/member_names.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/contracts/members/member_proposals.h"
#include "ledger/contracts/members/member_slots.h"
#include "ledger/contracts/members/observers.h"
#include "ledger/contracts/members/operator_replacement.h"
#include "ledger/contracts/members/own_member.h"
#include "ledger/contracts/members/validators_store.h"
#include "ledger/contracts/policy/policy.h"
#include "ledger/contracts/policy/policy_poa.h"
#include "ledger/contracts/proposals/voting.h"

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
          changer_(host, meter, rules),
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
    Reason on_observers(abi::Decoder& in);
    Reason on_replace_operator(abi::Decoder& in) { return replacer().on_replace(caller_, in); }
    Reason on_operator_of(abi::Decoder& in) { return replacer().on_operator_of(in, output); }
    Reason on_set_name(abi::Decoder& in);
    Reason on_name_of(abi::Decoder& in);

    /// For changes by the member's own operator.
    Reason on_own(NodeId id, const std::function<Reason(const chain::Member&)>& change);
    Reason on_own_number(abi::Decoder& in,
                         Reason (*take)(Storage&, const Address&, NodeId, uint64_t));
    Reason move_observer(chain::Member observer, std::string_view endpoint);
    Reason approve(Action action, const chain::Member& member);
    Reason approve_by_older_rules(Action action, const chain::Member& member);
    ObserverList observers() { return {store_.host(), store_.storage().meter(), rules_.set}; }
    OperatorReplacer replacer() { return {store_.host(), store_.storage().meter(), rules_}; }

    ValidatorsStore store_;
    MemberChanger changer_;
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
        {observers_signature, false, &Validators::on_observers},
        {replace_operator_signature, false, &Validators::on_replace_operator},
        {operator_of_signature, false, &Validators::on_operator_of},
        {set_name_signature, false, &Validators::on_set_name},
        {name_of_signature, false, &Validators::on_name_of},
    };
    return all;
}

Reason Validators::approve(Action action, const chain::Member& member) {
    if (!rules_.set.has_proposals() || !rules_.traits().has_operators)
        return approve_by_older_rules(action, member);
    ProposalStore proposals(store_.host(), store_.storage().meter(), rules_);
    return take_approval(proposals, caller_, change_of(action, member));
}

Reason Validators::approve_by_older_rules(Action action, const chain::Member& member) {
    if (rules_.has_stakes()) return chosen_by_stake;
    const Hash32 hash = crypto::keccak256(data_);
    const chain::MemberSet set = store_.members();
    const std::set<Address> operators = chain::operators_of(set);
    if (!operators.contains(caller_)) return "the caller operates no member";
    if (const Reason why = changer_.refuse(action, set, member)) return why;

    std::vector<MemberVote> proposals = open_member_votes(store_, operators, rules_);
    const auto is_callers = [this](const Approval& approval) {
        return approval.account == caller_;
    };
    const auto open = std::ranges::count_if(proposals, [&](const MemberVote& proposal) {
        return std::ranges::any_of(proposal.approvals, is_callers);
    });
    auto place = std::ranges::find(proposals, hash, &MemberVote::hash);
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
        changer_.execute(action, set, member);
        if (!rules_.has_epochs())
            drop_expired_approvals(proposals, chain::operators_of(store_.members()), now_,
                                   rules_.parameters.approval_blocks_max);
    }
    store_.set_proposals(proposals);
    return std::nullopt;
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
    output = encode_member_proposals(store_.host(), store_.storage().meter(), rules_);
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
    if (const auto observer = observers().find(id)) return move_observer(*observer, endpoint);
    return on_own(id, [&](const chain::Member& member) {
        return move_own(store_, rules_, member, endpoint);
    });
}

Reason Validators::move_observer(chain::Member observer, std::string_view endpoint) {
    if (observer.operator_account != caller_) return "the caller does not operate this member";
    observer.endpoint = endpoint;
    chain::Member as_member = observer;
    as_member.weight = 1;
    if (const Reason why = refuse_member(as_member, rules_)) return why;
    observers().move(observer);
    return std::nullopt;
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
    std::vector<chain::Member> all = changer_.expected();
    const auto place = std::ranges::find(all, id, &chain::Member::id);
    if (place == all.end()) return "no such member is expected";
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): `place` is erased below
    const chain::Member member = *place;
    if (const Reason why = refuse_arrival(store_.storage(), rules_, member, height, signature))
        return why;
    if (rules_.has_epochs() && store_.pending().size() >= pending_changes_max)
        return too_many_pending;
    all.erase(place);
    set_expected_members(store_.storage(), all);
    changer_.settle(Action::add, store_.members(), member);
    return std::nullopt;
}

Reason Validators::on_expected(abi::Decoder& in) {
    if (!rules_.set.accepts_member_reports()) return unknown_function;
    if (!in.done()) return "malformed arguments";
    output = encode_set({.epoch = store_.epoch(), .members = changer_.expected()});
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

Reason Validators::on_observers(abi::Decoder& in) {
    if (!rules_.set.has_proposals()) return unknown_function;
    if (!in.done()) return "malformed arguments";
    output = encode_set({.epoch = store_.epoch(), .members = observers().all()});
    return std::nullopt;
}

Reason Validators::on_set_name(abi::Decoder& in) {
    if (!rules_.set.has_member_names()) return unknown_function;
    const NodeId id(in.number64());
    in.expect(2 * abi::word_bytes);
    const std::string_view name = text_of(in.bytes(data_.size()));
    if (!in.done()) return "malformed arguments";
    return on_own(
        id, [&](const chain::Member&) { return take_name(store_.storage(), caller_, id, name); });
}

Reason Validators::on_name_of(abi::Decoder& in) {
    if (!rules_.set.has_member_names()) return unknown_function;
    const NodeId id(in.number64());
    if (!in.done()) return "malformed arguments";
    const std::string name =
        member_name([this](const Hash32& key) { return store_.storage().read(key); }, id);
    output = abi::Encoder().word(abi::word_bytes).bytes(view_of(name)).take();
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
