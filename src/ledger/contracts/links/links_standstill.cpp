// One slot, which changes once a second at most.
#include "ledger/contracts/links/links_standstill.h"

namespace holdfast::ledger {

Hash32 standstill_slot() {
    constexpr uint8_t area = 1;
    constexpr uint16_t field = 7;
    return slot_key(area, 0, field);
}

uint64_t standstill_s(const ReadSlot& read) {
    return read(standstill_slot()).limbs[1];
}

void count_standstill(Host& host, const Rules& rules) {
    /// Beyond the pause of an idle ledger: enough to replace a leader.
    constexpr uint64_t grace_s = 20;
    if (!rules.set.counts_link_totals()) return;
    const U256 slot = host.storage(links_address(), standstill_slot());
    const uint64_t before = slot.limbs[0], now = host.block().timestamp;
    if (now <= before) return;
    const uint64_t usual = grace_s + rules.parameters.empty_interval_ms / 1000;
    const uint64_t stood = before != 0 && now - before > usual ? now - before - usual : 0;
    host.set_storage(links_address(), standstill_slot(), {0, 0, slot.limbs[1] + stood, now});
}

}  // namespace holdfast::ledger
