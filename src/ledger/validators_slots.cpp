// Each slot is read when it is needed.
#include "ledger/validators_slots.h"

namespace holdfast::ledger {

ReadSlot slots_of(const LedgerView& reader, const Address& contract) {
    return [&reader, contract, head = reader.head()](const Hash32& key) {
        return reader.slot(contract, key, head).value_or(U256{});
    };
}

ReadSlot validators_slots(const LedgerView& reader) {
    return slots_of(reader, validators_address());
}

ReadSlot links_slots(const LedgerView& reader) {
    return slots_of(reader, links_address());
}

}  // namespace holdfast::ledger
