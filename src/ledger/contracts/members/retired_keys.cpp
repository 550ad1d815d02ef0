// Keys in the order in which they ended.
#include "ledger/contracts/members/retired_keys.h"

#include "ledger/contracts/members/member_slots.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t retired_area = 11;
constexpr uint16_t key_field = 0, height_field = 1;

Hash32 slot_of(NodeId id, uint64_t place, uint16_t field) {
    return slot_key(retired_area, id.value, place, field);
}

}  // namespace

void retire_key(Storage& storage, NodeId id, const crypto::NodePublicKey& key) {
    const Hash32 count = slot_of(id, 0, 0);
    const uint64_t place = storage.read(count).low64() + 1;
    storage.write(count, place);
    storage.write(slot_of(id, place, key_field), number_of_bytes(key.view()));
    storage.write(slot_of(id, place, height_field), storage.host().block().number.value);
}

std::optional<crypto::NodePublicKey> retired_key(Storage& storage, const Rules& rules, NodeId id,
                                                 uint64_t epoch) {
    uint64_t found = 0;
    for (uint64_t place = storage.read(slot_of(id, 0, 0)).low64();
         place > 0 && !storage.out_of_gas(); --place) {
        const Height ended(storage.read(slot_of(id, place, height_field)).low64());
        if (rules.epoch_of(ended) < epoch) break;
        found = place;
    }
    if (found == 0) return std::nullopt;
    return key_of_slot<crypto::NodePublicKey>(storage.read(slot_of(id, found, key_field)));
}

}  // namespace holdfast::ledger
