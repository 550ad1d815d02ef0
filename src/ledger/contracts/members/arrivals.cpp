// Which members are expected, and how their signatures are checked.
#include "ledger/contracts/members/arrivals.h"

#include "ledger/contracts/block_hashes.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t count_area = 9, expected_area = 10;
constexpr std::string_view arrived_event = "MemberArrived(uint64,address)";

}  // namespace

Bytes encode_arrive(const chain::Arrival& arrival, const crypto::NodeSignature& signature) {
    return abi::call_to(arrive_signature)
        .word(arrival.id.value)
        .word(arrival.height.value)
        .word(3 * abi::word_bytes)
        .bytes(signature.view())
        .take();
}

Bytes encode_expected_call() {
    return abi::call_to(expected_signature).take();
}

std::vector<chain::Member> expected_members(Storage& storage) {
    std::vector<chain::Member> members;
    const uint64_t count = storage.read(slot_key(count_area, 0, 0)).low64();
    for (uint64_t i = 0; i < count && !storage.out_of_gas(); ++i)
        members.push_back(read_member(storage, expected_area, i, 0));
    return members;
}

void set_expected_members(Storage& storage, const std::vector<chain::Member>& members) {
    const Hash32 count = slot_key(count_area, 0, 0);
    const uint64_t before = storage.read(count).low64();
    storage.write(count, members.size());
    for (uint64_t i = 0; i < members.size() && !storage.out_of_gas(); ++i)
        write_member(storage, expected_area, i, 0, members[i]);
    for (uint64_t i = members.size(); i < before && !storage.out_of_gas(); ++i)
        clear_member(storage, expected_area, i, 0);
}

void expect_arrival(StakingStore& store, const Rules& rules, NodeId id) {
    if (!expects_candidates(rules)) return;
    CandidateState standing = store.standing(id);
    standing.expected = true;
    standing.expected_since = store.storage().host().block().number;
    store.set_candidate_state(id, standing);
}

std::vector<chain::Member> all_expected(Storage& validators, const Rules& rules) {
    if (!rules.set.accepts_member_reports()) return {};
    if (!expects_candidates(rules)) return expected_members(validators);
    StakingStore store(validators.host(), validators.meter());
    std::vector<chain::Member> members;
    for (const NodeId id : store.listed()) {
        const CandidateState standing = store.standing(id);
        if (standing.expected && !standing.is_barred()) members.push_back(store.member(id));
    }
    return members;
}

Reason take_candidate_arrival(Storage& validators, const Rules& rules, NodeId id, Height height,
                              ByteView signature) {
    StakingStore store(validators.host(), validators.meter());
    CandidateState standing = store.standing(id);
    if (!standing.expected || standing.is_barred()) return "no such member is expected";
    if (height < standing.expected_since) return "signed before it was expected";
    const chain::Member member = store.member(id);
    if (const Reason why = refuse_arrival(validators, rules, member, height, signature)) return why;
    standing.expected = false;
    standing.expected_since = {};
    store.set_candidate_state(id, standing);
    validators.emit(arrived_event, abi::word_of(id.value), abi::word_of(member.operator_account),
                    {});
    return std::nullopt;
}

Reason refuse_arrival(Storage& storage, const Rules& rules, const chain::Member& member,
                      Height height, ByteView signature) {
    const Height now = storage.host().block().number;
    if (height >= now || now - height > arrival_age_max) return "not of a recent block";
    storage.meter().charge(contract_gas::signature + contract_gas::slot_read);
    const auto signed_by = crypto::NodeSignature::from(signature);
    if (storage.out_of_gas() || !signed_by) return "not signed by the member";
    const chain::Arrival arrival{
        .id = member.id, .height = height, .block = kept_block_hash(storage.host(), height.value)};
    if (!chain::verify(arrival, *signed_by, member.voting_key, rules.genesis))
        return "not signed by the member";
    return std::nullopt;
}

}  // namespace holdfast::ledger
