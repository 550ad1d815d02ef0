// Reads slots of the validators contract.
#include "ledger/queries/member_faults.h"

#include "ledger/validators_slots.h"

namespace holdfast::ledger {

MemberFaults faults_of(const LedgerView& reader, NodeId member) {
    return decode_member_faults(validators_slots(reader)(member_faults_slot(member)));
}

MemberNote note_of(const LedgerView& reader, NodeId member) {
    const ReadSlot slot = validators_slots(reader);
    return decode_note(member, slot(zone_slot(member)), slot(away_slot(member)),
                       slot(capacity_slot(member)));
}

}  // namespace holdfast::ledger
