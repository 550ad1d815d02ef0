// Each key has its own slot, so that `bond` and `changeKeys` need not read the list.
#include "ledger/contracts/members/observers.h"

#include "crypto/hash.h"
#include "ledger/contracts/events.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t observer_list_area = 18, observer_area = 19, observer_key_area = 20;
constexpr std::string_view observer_promoted_event = "ObserverPromoted(uint64,address)";
constexpr std::string_view observer_moved_event = "ObserverMoved(uint64,address)";

Hash32 observer_list_slot(uint64_t index) {
    return slot_key(observer_list_area, index, 0);
}
Hash32 observer_slot(NodeId id) {
    return slot_key(observer_area, id.value, 0);
}
std::array<Hash32, 2> observer_key_slots(const chain::Member& node) {
    return {hashed_slot(observer_key_area, crypto::sha256(node.voting_key.view())),
            hashed_slot(observer_key_area, crypto::sha256(node.transport_key.view()))};
}

}  // namespace

Bytes encode_observers_call() {
    return abi::call_to(observers_signature).take();
}

uint64_t ObserverList::count() {
    return exists_ ? storage_.read(observer_list_slot(0)).low64() : 0;
}

std::vector<chain::Member> ObserverList::all() {
    std::vector<chain::Member> found;
    for (uint64_t index = count(); index > 0 && !storage_.out_of_gas(); --index) {
        const uint64_t id = storage_.read(observer_list_slot(index)).low64();
        found.push_back(read_member(storage_, observer_area, id, 0));
    }
    std::ranges::sort(found, {}, &chain::Member::id);
    return found;
}

std::optional<chain::Member> ObserverList::find(NodeId id) {
    if (!exists_ || !member_is_present(storage_.read(observer_slot(id)))) return std::nullopt;
    return read_member(storage_, observer_area, id.value, 0);
}

bool ObserverList::was_listed(NodeId id) {
    return exists_ && member_was_used(storage_.read(observer_slot(id)));
}

bool ObserverList::has_key_of(const chain::Member& node) {
    return exists_ && std::ranges::any_of(observer_key_slots(node), [this](const Hash32& slot) {
               return !storage_.read(slot).is_zero();
           });
}

void ObserverList::add(const chain::Member& observer) {
    const uint64_t index = count() + 1;
    storage_.write(observer_list_slot(0), index);
    storage_.write(observer_list_slot(index), observer.id.value);
    write_member(storage_, observer_area, observer.id.value, 0, observer);
    for (const Hash32& slot : observer_key_slots(observer)) storage_.write(slot, 1);
    emit(observer_added_event, observer);
}

void ObserverList::update(const chain::Member& observer) {
    write_member(storage_, observer_area, observer.id.value, 0, observer);
}

void ObserverList::move(const chain::Member& observer) {
    update(observer);
    emit(observer_moved_event, observer);
}

void ObserverList::remove(const chain::Member& observer) {
    erase(observer);
    ValidatorsStore(storage_.host(), storage_.meter()).mark_used(observer.id);
    emit(observer_removed_event, observer);
}

void ObserverList::promote(const chain::Member& observer) {
    erase(observer);
    emit(observer_promoted_event, observer);
}

void ObserverList::erase(const chain::Member& observer) {
    const uint64_t last = count();
    for (uint64_t index = 1; index <= last; ++index) {
        if (storage_.read(observer_list_slot(index)).low64() != observer.id.value) continue;
        storage_.write(observer_list_slot(index), storage_.read(observer_list_slot(last)));
        storage_.write(observer_list_slot(last), {});
        storage_.write(observer_list_slot(0), last - 1);
        break;
    }
    clear_member(storage_, observer_area, observer.id.value, 0);
    storage_.write(observer_slot(observer.id), used_member_slot(observer.id));
    for (const Hash32& slot : observer_key_slots(observer)) storage_.write(slot, {});
}

void ObserverList::emit(std::string_view event, const chain::Member& observer) {
    storage_.emit(event, abi::word_of(observer.id.value), abi::word_of(observer.operator_account),
                  {});
}

}  // namespace holdfast::ledger
