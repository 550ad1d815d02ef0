// A record is permanent, as ids are. So a recovery, which drops pending changes, keeps it.
#include "ledger/contracts/members/operators.h"

#include "ledger/contracts/members/member_slots.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t operator_area = 21;
constexpr uint16_t replacements_field = 0, present_account_field = 1, previous_account_field = 2;

Hash32 operator_slot(NodeId id, uint16_t field) {
    return slot_key(operator_area, id.value, field);
}

}  // namespace

OperatorRecord read_operator_record(const ReadSlot& validators, NodeId id) {
    if (id == NodeId{}) return {};
    return {.replacements = validators(operator_slot(id, replacements_field)).low64(),
            .account = address_of_slot(validators(operator_slot(id, present_account_field))),
            .previous = address_of_slot(validators(operator_slot(id, previous_account_field)))};
}

void record_operator(Storage& validators, NodeId id, const Address& previous,
                     const Address& account) {
    const Hash32 count = operator_slot(id, replacements_field);
    validators.write(count, validators.read(count).low64() + 1);
    validators.write(operator_slot(id, present_account_field), number_of_bytes(account.view()));
    validators.write(operator_slot(id, previous_account_field), number_of_bytes(previous.view()));
    validators.write(operator_slot({}, replacements_field), 1);
}

chain::MemberSet with_present_operators(const ReadSlot& validators, chain::MemberSet set) {
    if (set.members.empty() || validators(operator_slot({}, replacements_field)).is_zero())
        return set;
    for (chain::Member& member : set.members) {
        const U256 present = validators(operator_slot(member.id, present_account_field));
        if (!present.is_zero()) member.operator_account = address_of_slot(present);
    }
    return set;
}

chain::MemberSet with_present_operators(Host& host, chain::MemberSet set) {
    return with_present_operators(
        [&host](const Hash32& key) { return host.storage(validators_address(), key); },
        std::move(set));
}

}  // namespace holdfast::ledger
