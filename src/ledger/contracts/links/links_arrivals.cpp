// Each key has one slot, which holds the name of its bundle.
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

Hash32 arrival_slot(const chain::Bundle& bundle) {
    const chain::Move& first = bundle.moves.front();
    return arrival_slot(
        {.ledger = first.from_ledger, .from = first.from, .to = first.to, .salt = bundle.salt});
}

}  // namespace

Bytes encode_arrival_of(const ArrivalKey& key) {
    abi::Encoder out = abi::call_to(arrival_of_signature);
    return out.hash(key.ledger).address(key.from).address(key.to).word(key.salt).take();
}

bool Links::has_key(const chain::Bundle& bundle) const {
    return rules_.set.counts_link_totals() && is_key_salt(bundle.salt);
}

Hash32 Links::key_owner(const chain::Bundle& bundle) {
    if (!has_key(bundle)) return {};
    return {store_.storage().read(arrival_slot(bundle)).to_big_endian()};
}

// Two bundles can be here at once: this ledger's backup holds an aborted one, and the commit of the
// next one arrives again. That commit must outlast the abort.
void Links::record_arrival(const BundleStep& step, chain::BundleStatus status) {
    if (!has_key(step.bundle)) return;
    const Hash32 slot = arrival_slot(step.bundle);
    const U256 name = abi::number_of(step.name);
    if (status == chain::BundleStatus::held || status == chain::BundleStatus::committed)
        store_.storage().write(slot, name);
    else if (store_.storage().read(slot) == name)
        store_.storage().write(slot, {});
}

Reason Links::on_arrival_of(abi::Decoder& in) {
    const ArrivalKey key{
        .ledger = in.hash(), .from = in.address(), .to = in.address(), .salt = in.number64()};
    if (!in.done()) return links::malformed;
    return succeed_with(store_.storage().read(arrival_slot(key)));
}

}  // namespace holdfast::ledger
