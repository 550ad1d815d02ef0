// Acts like a new proposer with the promises of these acceptors: takes the value with the highest
// ballot in each slot. [PMS §2.2]
#include <map>

#include "consensus/paxos/paxos.h"
#include "consensus/paxos/records.h"

namespace holdfast::paxos {
namespace {

struct Salvaged {
    bool is_chosen = false;
    Ballot ballot;
    Value value;
};

bool prevails(const Salvaged& one, const Salvaged& other) {
    if (one.is_chosen != other.is_chosen) return one.is_chosen;
    return one.ballot > other.ballot;
}

}  // namespace

Result<std::vector<consensus::Ordered>> salvage(const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap) {
    const Checkpoint applied = checkpoint_of(base);
    std::map<Slot, Salvaged> accepted;
    for (const consensus::JournalRecords& records : journals) {
        if (records.empty()) continue;
        const auto restored = restore_state(applied, records, alpha_slots);
        const bool is_far = restored && restored->slots.start().slot > applied.slot;
        if ((!restored || is_far) && gap == consensus::GapPolicy::accept) continue;
        if (!restored) return fail(consensus::errc::salvage_gap, describe(restored.error()));
        const Slots& slots = restored->slots;
        if (is_far)
            return fail(consensus::errc::salvage_gap,
                        fmt::format("a journal begins after slot {}", slots.start().slot));
        for (Slot slot = applied.slot.next(); slot <= slots.last(); ++slot) {
            const Slots::Cell* cell = slots.find(slot);
            if (cell == nullptr) continue;
            const Salvaged one{
                .is_chosen = slot <= slots.chosen(), .ballot = cell->ballot, .value = cell->value};
            const auto [at, fresh] = accepted.try_emplace(slot, one);
            if (!fresh && prevails(one, at->second)) at->second = one;
        }
    }
    std::vector<consensus::Ordered> ordered;
    Slot next = applied.slot.next();
    for (const auto& [slot, one] : accepted) {
        // Votes on slots run in parallel: the missing voters may have chosen this one alone.
        if (slot != next && gap == consensus::GapPolicy::accept) break;
        if (slot != next)
            return fail(consensus::errc::salvage_gap,
                        fmt::format("slot {} was voted for, and {} is nowhere", slot, next));
        next = slot.next();
        if (one.value.kind == Kind::payload)
            ordered.push_back({.payload = one.value.data, .origin = one.value.origin});
    }
    return ordered;
}

}  // namespace holdfast::paxos
