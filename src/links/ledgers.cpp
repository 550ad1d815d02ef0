// Each place has one slot, which holds its ledger while that is connected.
#include "links/ledgers.h"

#include <algorithm>

namespace holdfast::links {
namespace {

constexpr Duration first_pause = 500ms, longest_pause = 10s;

}  // namespace

Ledgers::Ledgers(std::vector<Connector> places, std::string own) : own_(std::move(own)) {
    for (Connector& place : places) {
        slots_.emplace_back();
        slots_.back().place = std::move(place);
    }
}

std::vector<Hash32> Ledgers::connect(Instant now, std::vector<Problem>& problems) {
    std::vector<Hash32> back;
    for (Slot& slot : slots_) {
        if (slot.ledger) continue;
        if (now >= slot.try_at) {
            auto ledger = slot.place.connect();
            if (ledger && slot.place.name == own_) own_ledger_ = (*ledger)->ledger();
            if (ledger && (slot.place.name == own_ || (*ledger)->ledger() != own_ledger_)) {
                slot.ledger = std::move(*ledger);
                slot.pause = {};
                back.push_back(slot.ledger->ledger());
                continue;
            }
            slot.reason = ledger ? std::nullopt : std::optional(ledger.error());
            slot.pause = std::clamp(2 * slot.pause, first_pause, longest_pause);
            slot.try_at = now + slot.pause;
        }
        if (slot.reason) problems.push_back({slot.place.name, *slot.reason});
    }
    return back;
}

void Ledgers::drop(const LinkedLedger& ledger, const Error& reason,
                   std::vector<Problem>& problems) {
    const auto slot =
        std::ranges::find_if(slots_, [&](const Slot& one) { return one.ledger.get() == &ledger; });
    if (slot == slots_.end()) return;
    problems.push_back({slot->place.name, reason});
    slot->reason = reason;
    slot->ledger.reset();
}

std::vector<LinkedLedger*> Ledgers::all() const {
    std::vector<LinkedLedger*> found;
    for (const Slot& slot : slots_)
        if (slot.ledger) found.push_back(slot.ledger.get());
    return found;
}

LinkedLedger* Ledgers::find(const Hash32& ledger) const {
    const auto slot = std::ranges::find_if(
        slots_, [&](const Slot& one) { return one.ledger && one.ledger->ledger() == ledger; });
    return slot == slots_.end() ? nullptr : slot->ledger.get();
}

bool Ledgers::is_any_away() const {
    return std::ranges::any_of(slots_, [](const Slot& one) { return !one.ledger && one.reason; });
}

bool Ledgers::is_own(const Hash32& ledger) const {
    return own_.empty() || (ledger == own_ledger_ && find(ledger) != nullptr);
}

}  // namespace holdfast::links
