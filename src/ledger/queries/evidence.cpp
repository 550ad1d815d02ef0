// Each lie has one slot.
#include "ledger/queries/evidence.h"

#include "ledger/contracts/faults/evidence_contract.h"

namespace holdfast::ledger {

bool was_proven(const LedgerView& reader, const chain::Evidence& evidence) {
    const chain::Statement& offence = evidence.first.statement;
    const auto slot =
        reader.slot(faults_address(), offence_slot(evidence.offender, offence.epoch, offence.view),
                    reader.head());
    return slot && !slot->is_zero();
}

}  // namespace holdfast::ledger
