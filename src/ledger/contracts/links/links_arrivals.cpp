// One slot for each key, with the name of its bundle.
#include "ledger/contracts/links/links_arrivals.h"

#include "crypto/hash.h"
#include "ledger/contracts/links/links_contract.h"

namespace holdfast::ledger {
namespace {

Hash32 arrival_slot(const ArrivalKey& key) {
    constexpr uint8_t area = 19;
    abi::Encoder all;
    all.hash(key.ledger).address(key.from).address(key.to).word(key.salt);
    return hashed_slot(area, crypto::sha256(all.take()));
}

/// Null: its salt is no key.
std::optional<Hash32> arrival_slot(const chain::Bundle& bundle) {
    if (!is_key_salt(bundle.salt)) return std::nullopt;
    const chain::Move& first = bundle.moves.front();
    return arrival_slot(
        {.ledger = first.from_ledger, .from = first.from, .to = first.to, .salt = bundle.salt});
}

}  // namespace

Bytes encode_arrival_of(const ArrivalKey& key) {
    abi::Encoder out = abi::call_to(arrival_of_signature);
    return out.hash(key.ledger).address(key.from).address(key.to).word(key.salt).take();
}

Hash32 key_owner(Storage& storage, const chain::Bundle& bundle) {
    const auto slot = arrival_slot(bundle);
    return slot ? Hash32{storage.read(*slot).to_big_endian()} : Hash32{};
}

// Two bundles can be here at once: this ledger's backup holds an aborted one, and the commit of the
// next one arrives again. That commit must outlast the abort.
void record_arrival(Storage& storage, const chain::Bundle& bundle, chain::BundleStatus status) {
    const auto slot = arrival_slot(bundle);
    if (!slot) return;
    const U256 name = U256::from_big_endian(bundle.name().view()).value_or(U256{});
    if (status == chain::BundleStatus::held || status == chain::BundleStatus::committed)
        storage.write(*slot, name);
    else if (storage.read(*slot) == name)
        storage.write(*slot, {});
}

Reason Links::on_arrival_of(abi::Decoder& in) {
    if (!rules_.set.counts_link_totals()) return unknown_function;
    const ArrivalKey key{
        .ledger = in.hash(), .from = in.address(), .to = in.address(), .salt = in.number64()};
    if (!in.done()) return links::malformed;
    output = abi::Encoder().word(store_.storage().read(arrival_slot(key))).take();
    return std::nullopt;
}

}  // namespace holdfast::ledger
