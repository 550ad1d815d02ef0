// What the state records about the faults of members, read outside execution.
#include "ledger/queries/member_faults.h"

#include "ledger/contracts/faults/evidence_contract.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {

// Reads slots of the validators contract.

MemberFaults faults_of(const LedgerView& reader, NodeId member) {
    return decode_member_faults(validators_slots(reader)(member_faults_slot(member)));
}

MemberNote note_of(const LedgerView& reader, NodeId member) {
    const ReadSlot slot = validators_slots(reader);
    return decode_note(member, slot(zone_slot(member)), slot(away_slot(member)),
                       slot(capacity_slot(member)));
}

// Each lie has one slot.

bool was_proven(const LedgerView& reader, const chain::Evidence& evidence) {
    const chain::Statement& offence = evidence.first.statement;
    const auto slot =
        reader.slot(faults_address(), offence_slot(evidence.offender, offence.epoch, offence.view),
                    reader.head());
    return slot && !slot->is_zero();
}

}  // namespace holdfast::ledger
