// Keys and records of the links contract.
#include "ledger/contracts/links/links_store.h"

#include "crypto/hash.h"
#include "ledger/contracts/links/links_stock.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t globals_area = 1, link_area = 2, link_list_area = 3, there_area = 4,
                  status_area = 5, consent_area = 6, supply_area = 7, token_area = 8, open_area = 9,
                  second_area = 14, total_area = 15, window_area = 20;
constexpr uint16_t owed_field = 2, links_field = 3, open_field = 4, released_field = 6;

/// Bits of a StatusRecord. Before rules 6, it has only a status and `reporters`.
constexpr uint64_t status_mask = 0xff, partial_bit = 0x100, kept_bit = 0x200, defers_bit = 0x400;
constexpr unsigned places_bits = 32;
constexpr uint64_t places_mask = (uint64_t{1} << places_bits) - 1;
static_assert(2 * chain::bundle_moves_max <= places_bits, "a bit for each ledger of a bundle");

template <class First, class Second>
Hash32 slot_of_both(uint8_t area, const First& first, const Second& second, uint16_t field = 0) {
    ByteWriter both;
    both.fixed(first);
    both.fixed(second);
    return hashed_slot(area, crypto::sha256(both.take()), field);
}

constexpr uint64_t seconds_in_slot = 256;
/// The limb of its slot, and the bit in that limb.
std::pair<size_t, uint64_t> place_of_second(uint64_t time) {
    constexpr uint64_t limb_bits = 64;
    const uint64_t place = time % seconds_in_slot;
    return {place / limb_bits, uint64_t{1} << place % limb_bits};
}

}  // namespace

Hash32 family_slot() {
    return slot_key(globals_area, 0, 0);
}
Hash32 steward_slot() {
    return slot_key(globals_area, 0, 1);
}
Hash32 consent_slot(const Hash32& bundle, const Address& account) {
    return slot_of_both(consent_area, bundle, account);
}
Hash32 status_slot(const Hash32& bundle) {
    return hashed_slot(status_area, bundle);
}

Hash32 forgotten_slot(uint64_t deadline) {
    return slot_key(second_area, deadline / seconds_in_slot, 0);
}
bool is_forgotten_in(const U256& slot, uint64_t deadline) {
    const auto [limb, bit] = place_of_second(deadline);
    return (slot.limbs[limb] & bit) != 0;
}

Hash32 released_at_slot() {
    return slot_key(globals_area, 0, released_field);
}
Hash32 window_end_slot(const Hash32& instance, const Hash32& source) {
    return slot_of_both(window_area, instance, source);
}

Hash32 remote_balance_slot(const Hash32& ledger, const Hash32& asset) {
    return slot_of_both(there_area, ledger, asset);
}
Hash32 supply_slot(const Hash32& asset) {
    return hashed_slot(supply_area, asset);
}
Hash32 owed_slot() {
    return slot_key(globals_area, 0, owed_field);
}

Hash32 token_slot(const Hash32& asset, const Address& owner) {
    return slot_of_both(token_area, asset, owner);
}

Hash32 total_slot(const Hash32& ledger, const Hash32& asset, Total total) {
    return slot_of_both(total_area, ledger, asset, static_cast<uint16_t>(total));
}

Hash32 link_members_slot(const Hash32& ledger) {
    return hashed_slot(link_area, ledger, 1);
}

Hash32 link_instance_slot(const Hash32& ledger) {
    return hashed_slot(link_area, ledger, 2);
}

StatusRecord decode_status(const U256& slot) {
    return {.status = static_cast<chain::BundleStatus>(slot.limbs[0] & status_mask),
            .reporters = slot.limbs[1] & places_mask,
            .awaited = slot.limbs[1] >> places_bits,
            .is_partial = (slot.limbs[0] & partial_bit) != 0,
            .is_kept = (slot.limbs[0] & kept_bit) != 0,
            .defers_reservation = (slot.limbs[0] & defers_bit) != 0,
            .total_keepers = slot.limbs[0] >> places_bits,
            .place = slot.limbs[2],
            .since = Height(slot.limbs[3])};
}
U256 encode_status(const StatusRecord& record) {
    return {record.since.value, record.place, record.awaited << places_bits | record.reporters,
            static_cast<uint64_t>(record.status) | (record.is_partial ? partial_bit : 0) |
                (record.is_kept ? kept_bit : 0) | (record.defers_reservation ? defers_bit : 0) |
                record.total_keepers << places_bits};
}
chain::BundleStatus StatusRecord::visible_state() const {
    if (is_partial) return chain::BundleStatus::aborted;
    return status == chain::BundleStatus::committed && awaited != 0 ? chain::BundleStatus::held
                                                                    : status;
}
Hash32 open_count_slot() {
    return slot_key(globals_area, 0, open_field);
}
Hash32 open_slot(uint64_t place) {
    return slot_key(open_area, place, 0);
}

std::optional<Link> read_link(const ReadSlot& read, const Hash32& ledger) {
    const U256 first = read(hashed_slot(link_area, ledger));
    if (first.is_zero()) return std::nullopt;
    return Link{.engine = static_cast<chain::EngineKind>(first.limbs[1] - 1),
                .height = Height(first.limbs[0]),
                .members = {read(link_members_slot(ledger)).to_big_endian()},
                .instance = {read(link_instance_slot(ledger)).to_big_endian()},
                .part = first.limbs[2]};
}

std::vector<Hash32> read_linked_ledgers(const ReadSlot& read) {
    std::vector<Hash32> found;
    const uint64_t count = read(slot_key(globals_area, 0, links_field)).low64();
    for (uint64_t i = 0; i < count; ++i)
        found.push_back({read(slot_key(link_list_area, i, 0)).to_big_endian()});
    return found;
}

void LinksStore::put_link(const Hash32& ledger, const Link& link) {
    const Hash32 first = hashed_slot(link_area, ledger);
    if (storage_.read(first).is_zero()) {
        const Hash32 count_slot = slot_key(globals_area, 0, links_field);
        const U256 count = storage_.read(count_slot);
        storage_.write(slot_key(link_list_area, count.low64(), 0), abi::number_of(ledger));
        storage_.write(count_slot, count + 1);
    }
    storage_.write(first,
                   {0, link.part, static_cast<uint64_t>(link.engine) + 1, link.height.value});
    storage_.write(link_members_slot(ledger), abi::number_of(link.members));
    storage_.write(link_instance_slot(ledger), abi::number_of(link.instance));
}

bool LinksStore::is_known_total_keeper(const Hash32& ledger) {
    return !storage_.read(hashed_slot(link_area, ledger, 3)).is_zero();
}
void LinksStore::put_known_total_keeper(const Hash32& ledger) {
    storage_.write(hashed_slot(link_area, ledger, 3), 1);
}

void LinksStore::put_status(const Hash32& bundle, const StatusRecord& next) {
    const StatusRecord before = status(bundle);
    StatusRecord record = next;
    record.place = before.place;
    record.since = before.since;
    if (before.status == chain::BundleStatus::unknown) {
        record.place = storage_.read(open_count_slot()).low64();
        record.since = host().block().number;
        storage_.write(open_slot(record.place), abi::number_of(bundle));
        storage_.write(open_count_slot(), record.place + 1);
    }
    storage_.write(status_slot(bundle), encode_status(record));
}

// The last open bundle takes the free place.
void LinksStore::forget(const Hash32& bundle, uint64_t deadline, bool is_kept) {
    U256 seconds = storage_.read(forgotten_slot(deadline));
    const auto [limb, bit] = place_of_second(deadline);
    seconds.limbs[limb] |= bit;
    storage_.write(forgotten_slot(deadline), seconds);
    const uint64_t last = storage_.read(open_count_slot()).low64() - 1;
    const StatusRecord old = status(bundle);
    const uint64_t place = old.place;
    const U256 moved = storage_.read(open_slot(last));
    const Hash32 moved_slot = status_slot({moved.to_big_endian()});
    StatusRecord record = decode_status(storage_.read(moved_slot));
    record.place = place;
    storage_.write(moved_slot, encode_status(record));
    storage_.write(open_slot(place), moved);
    storage_.write(open_slot(last), {});
    storage_.write(open_count_slot(), last);
    const StatusRecord statement{.status = old.status,
                                 .is_partial = old.is_partial,
                                 .is_kept = true,
                                 .total_keepers = old.total_keepers};
    storage_.write(status_slot(bundle), is_kept ? encode_status(statement) : U256{});
}

bool LinksStore::may_have_forgotten(uint64_t deadline) {
    return is_forgotten_in(storage_.read(forgotten_slot(deadline)), deadline);
}

uint64_t LinksStore::released_at() {
    return storage_.read(released_at_slot()).low64();
}
void LinksStore::put_released_at(uint64_t time) {
    storage_.write(released_at_slot(), time);
}

uint64_t LinksStore::window_end(const Hash32& instance, const Hash32& source) {
    return storage_.read(window_end_slot(instance, source)).low64();
}
void LinksStore::put_window_end(const Hash32& instance, const Hash32& source, uint64_t time) {
    storage_.write(window_end_slot(instance, source), time);
}

Consent LinksStore::consent(const Hash32& bundle, const Address& account) {
    return static_cast<Consent>(storage_.read(consent_slot(bundle, account)).low64());
}
void LinksStore::put_consent(const Hash32& bundle, const Address& account, Consent consent) {
    storage_.write(consent_slot(bundle, account), static_cast<uint64_t>(consent));
}

U256 LinksStore::there(const Hash32& ledger, const Hash32& asset) {
    return storage_.read(remote_balance_slot(ledger, asset));
}
void LinksStore::put_there(const Hash32& ledger, const Hash32& asset, const U256& amount) {
    storage_.write(remote_balance_slot(ledger, asset), amount);
}
U256 LinksStore::supply(const Hash32& asset) {
    return storage_.read(supply_slot(asset));
}
void LinksStore::put_supply(const Hash32& asset, const U256& amount) {
    storage_.write(supply_slot(asset), amount);
}
U256 LinksStore::balance(const Hash32& asset, const Address& owner) {
    return storage_.read(token_slot(asset, owner));
}
void LinksStore::put_balance(const Hash32& asset, const Address& owner, const U256& amount) {
    storage_.write(token_slot(asset, owner), amount);
}
U256 LinksStore::total(const Hash32& ledger, const Hash32& asset, Total which) {
    return storage_.read(total_slot(ledger, asset, which));
}
void LinksStore::add_total(const Hash32& ledger, const Hash32& asset, Total which,
                           const U256& amount) {
    storage_.write(total_slot(ledger, asset, which), total(ledger, asset, which) + amount);
}
U256 LinksStore::owed() {
    return storage_.read(owed_slot());
}
void LinksStore::put_owed(const U256& amount) {
    storage_.write(owed_slot(), amount);
}

}  // namespace holdfast::ledger
