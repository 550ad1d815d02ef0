// The acceptor's memory.
#include "consensus/paxos/slots.h"

#include "base/check.h"

namespace holdfast::paxos {

Slots::Slots(Checkpoint start, size_t alpha)
    : alpha_(alpha), start_(std::move(start)), chosen_(start_.slot), schedule_(start_.terms) {}

const Slots::Cell* Slots::find(Slot slot) const {
    if (slot <= start_.slot || slot - start_.slot > cells_.size()) return nullptr;
    const auto& cell = cells_[slot - start_.slot - 1];
    return cell ? &*cell : nullptr;
}

Height Slots::position_at(Slot slot) const {
    CHECK(slot >= start_.slot && slot <= chosen_, "only what is chosen has a place in the ledger");
    if (slot == start_.slot) return start_.position;
    const Cell* cell = find(slot);
    CHECK(cell != nullptr, "what is chosen has no gaps");
    return cell->position;
}

Checkpoint Slots::checkpoint_at(Slot slot) const {
    return {slot, position_at(slot), schedule_.as_of(slot, alpha_)};
}

void Slots::accept(Slot slot, const Ballot& ballot, Value value, Token token) {
    CHECK(slot > chosen_, "what is chosen stays");
    const uint64_t place = slot - start_.slot;
    if (cells_.size() < place) cells_.resize(place);
    cells_[place - 1] = Cell{
        .ballot = ballot, .value = std::move(value), .token = token, .position = {}, .bytes = 0};
}

void Slots::move_to(Token token, Slot slot) {
    CHECK(find(slot) != nullptr, "only what is accepted is in a record");
    cells_[slot - start_.slot - 1]->token = token;
}

void Slots::choose() {
    const Slot slot = chosen_.next();
    const Height before = chosen_position();
    const uint64_t bytes_before = bytes_start_ + bytes_through(chosen_);
    CHECK(find(slot) != nullptr, "a slot without a value cannot be chosen");
    Cell& cell = *cells_[slot - start_.slot - 1];
    // Heights count payloads when they are chosen: a filler below may have replaced an ancestor of
    // this payload.
    cell.position = cell.value.kind == Kind::payload ? before.next() : before;
    cell.bytes = bytes_before + value_overhead_bytes + cell.value.data->size();
    chosen_ = slot;
    if (cell.value.kind != Kind::configuration) return;
    auto configuration = decoded<Configuration>(*cell.value.data);
    CHECK(configuration.has_value(), "configurations are checked before they are accepted");
    schedule_.add({slot + alpha_, std::move(*configuration)});
}

void Slots::restart_at(Checkpoint checkpoint) {
    CHECK(checkpoint.slot >= chosen_, "what is chosen stays");
    const uint64_t gone = std::min<uint64_t>(checkpoint.slot - start_.slot, cells_.size());
    cells_.erase(cells_.begin(), cells_.begin() + static_cast<std::ptrdiff_t>(gone));
    start_ = std::move(checkpoint);
    chosen_ = start_.slot;
    schedule_ = Schedule(start_.terms);
}

void Slots::drop_through(Slot slot) {
    Checkpoint start = checkpoint_at(slot);
    const uint64_t bytes = bytes_start_ + bytes_through(slot);
    cells_.erase(cells_.begin(), cells_.begin() + static_cast<std::ptrdiff_t>(slot - start_.slot));
    bytes_start_ = bytes;
    start_ = std::move(start);
    schedule_.drop_before(slot.next());
}

std::optional<Token> Slots::oldest_token() const {
    std::optional<Token> oldest;
    for (const auto& cell : cells_)
        if (cell && (!oldest || cell->token < *oldest)) oldest = cell->token;
    return oldest;
}

size_t Slots::bytes_through(Slot slot) const {
    if (slot <= start_.slot) return 0;
    return find(slot)->bytes - bytes_start_;
}

}  // namespace holdfast::paxos
