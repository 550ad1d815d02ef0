// The links contract's functions for issued assets and for allowances: see issued_assets.h.
#include "ledger/contracts/links/links_contract.h"

namespace holdfast::ledger {
namespace {

constexpr U256 unlimited_allowance{UINT64_MAX, UINT64_MAX, UINT64_MAX, UINT64_MAX};

/// The arguments of `issue` and `redeem`.
struct SupplyChange {
    IssuedAsset asset;
    Address account;
    U256 amount;
};

SupplyChange read_supply_change(abi::Decoder& in, const Hash32& home, const Address& issuer) {
    return {.asset = {.home = home, .issuer = issuer, .id = in.hash(), .is_unique = in.flag()},
            .account = in.address(),
            .amount = in.number()};
}

}  // namespace

using links::malformed;

// A description changes how an asset is counted, so none of it may be here yet. Under rules 5, a
// dishonest coordinator could create tokens with any name, also that of a future asset.
Reason Links::describe(const IssuedAsset& asset, const Hash32& name) {
    Storage& storage = store_.storage();
    const auto slots = description_slots(name);
    if (!storage.read(slots.front()).is_zero()) return std::nullopt;
    if (name == accounts_.money() || !store_.supply(name).is_zero())
        return "money with that name is here";
    const auto values = encode_description(asset);
    for (size_t i = 0; i < slots.size(); ++i) storage.write(slots[i], values[i]);
    storage.emit(described_event, name, abi::word_of(asset.issuer),
                 abi::Encoder().hash(asset.home).hash(asset.id).flag(asset.is_unique).take());
    return std::nullopt;
}

Reason Links::on_describe(abi::Decoder& in) {
    const IssuedAsset asset{
        .home = in.hash(), .issuer = in.address(), .id = in.hash(), .is_unique = in.flag()};
    if (!in.done() || asset.home.is_zero()) return malformed;
    const Hash32 name = asset.name();
    output = to_bytes(name.view());
    return describe(asset, name);
}

Reason Links::on_issue(abi::Decoder& in) {
    const auto [asset, to, amount] = read_supply_change(in, here_, caller_);
    if (!in.done()) return malformed;
    const Hash32 name = asset.name();
    if (const Reason why = describe(asset, name)) return why;
    if (const Reason why = accounts_.issue(name, to, amount)) return why;
    store_.storage().emit(issued_event, name, abi::word_of(to), abi::Encoder().word(amount).take());
    output = to_bytes(name.view());
    return std::nullopt;
}

Reason Links::on_redeem(abi::Decoder& in) {
    const auto [asset, from, amount] = read_supply_change(in, here_, caller_);
    if (!in.done()) return malformed;
    const Hash32 name = asset.name();
    if (const Reason why = accounts_.redeem(name, from, amount)) return why;
    store_.storage().emit(redeemed_event, name, abi::word_of(from),
                          abi::Encoder().word(amount).take());
    output = to_bytes(name.view());
    return std::nullopt;
}

Reason Links::on_approve(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    const Address spender = in.address();
    const U256 amount = in.number();
    if (!in.done()) return malformed;
    if (!can_pay(caller_)) return links::native_payer;
    store_.storage().write(allowance_slot(asset, caller_, spender), amount);
    store_.storage().emit(allowed_event, asset, abi::word_of(caller_),
                          abi::Encoder().address(spender).word(amount).take());
    return std::nullopt;
}

Reason Links::on_send_from(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    const Address from = in.address(), to = in.address();
    const U256 amount = in.number();
    if (!in.done()) return malformed;
    // It could not leave a native contract, nor one that pays out any asset with `send`.
    if (asset == accounts_.money() && (to == caller_ || find_native(to, rules_) != nullptr))
        return links::own_money;
    const Hash32 slot = allowance_slot(asset, from, caller_);
    const U256 allowed = store_.storage().read(slot);
    if (allowed < amount) return "insufficient allowance";
    if (allowed != unlimited_allowance) store_.storage().write(slot, allowed - amount);
    return send(asset, from, to, amount);
}

Reason Links::on_allowance(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    const Address owner = in.address(), spender = in.address();
    if (!in.done()) return malformed;
    const U256 allowed = store_.storage().read(allowance_slot(asset, owner, spender));
    output = abi::Encoder().word(allowed).take();
    return std::nullopt;
}

Reason Links::on_description_of(abi::Decoder& in) {
    const Hash32 name = in.hash();
    if (!in.done()) return malformed;
    const IssuedAsset it = read_description(store_.reader(), name).value_or(IssuedAsset{});
    output = abi::Encoder().hash(it.home).address(it.issuer).hash(it.id).flag(it.is_unique).take();
    return std::nullopt;
}

Reason Links::on_this_ledger(abi::Decoder& in) {
    if (!in.done()) return malformed;
    output = abi::Encoder().hash(here_).hash(accounts_.money()).take();
    return std::nullopt;
}

Reason Links::list_assets(abi::Decoder& in, const AssetList& list) {
    const uint64_t from = in.number64();
    if (!in.done()) return malformed;
    output = encode_asset_page(read_assets(store_.reader(), list, from));
    return std::nullopt;
}

Reason Links::on_assets_of(abi::Decoder& in) {
    const Address account = in.address();
    return list_assets(in, AssetList::of_account(account, in.flag()));
}

Reason Links::on_assets_with(abi::Decoder& in) {
    const Hash32 ledger = in.hash();
    return list_assets(in, AssetList::of_ledger(ledger, in.flag()));
}

}  // namespace holdfast::ledger
