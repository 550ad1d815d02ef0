// The links contract's functions for issued assets and allowances (issued_assets.h), and for
// installing their issuers (links_install.h).
#include "chain/transactions/contract_address.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/links/links_contract.h"
#include "ledger/contracts/links/links_install.h"

namespace holdfast::ledger {
namespace {

constexpr U256 unlimited_allowance{UINT64_MAX, UINT64_MAX, UINT64_MAX, UINT64_MAX};

constexpr uint64_t install_gas = 32'000, installed_byte_gas = 200;  // [YP §7]

bool may_deploy(Host& host, Meter& meter, const Address& account) {
    Storage rights(host, meter, rights_address());
    const ReadSlot read = [&rights](const Hash32& key) { return rights.read(key); };
    return (read_rights_rules(read).demanded & deployer_role) == 0 ||
           read_rights(read, account).has(deployer_role);
}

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

Address installed_address(ByteView code) {
    return chain::contract_address(links_address(), Hash32{}, code);
}

Bytes encode_install(ByteView code) {
    return abi::call_to(install_signature).word(abi::word_bytes).bytes(code).take();
}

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
    return succeed_with(abi::number_of(name));
}

Reason Links::on_redeem(abi::Decoder& in) {
    const auto [asset, from, amount] = read_supply_change(in, here_, caller_);
    if (!in.done()) return malformed;
    const Hash32 name = asset.name();
    if (const Reason why = accounts_.redeem(name, from, amount)) return why;
    store_.storage().emit(redeemed_event, name, abi::word_of(from),
                          abi::Encoder().word(amount).take());
    return succeed_with(abi::number_of(name));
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
    return succeed_with(store_.storage().read(allowance_slot(asset, owner, spender)));
}

Reason Links::on_description_of(abi::Decoder& in) {
    const Hash32 name = in.hash();
    if (!in.done()) return malformed;
    const IssuedAsset asset = read_description(store_.reader(), name).value_or(IssuedAsset{});
    output = abi::Encoder()
                 .hash(asset.home)
                 .address(asset.issuer)
                 .hash(asset.id)
                 .flag(asset.is_unique)
                 .take();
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

// Installed code has the price and the limits of any new contract.
Reason Links::on_install(abi::Decoder& in) {
    in.expect(abi::word_bytes);
    const ByteView code = in.bytes(links::argument_bytes_max);
    if (!in.done()) return malformed;
    if (code.size() > rules_.parameters.code_bytes_max) return "the code is too large";
    if (!is_own_code(code)) return "no contract can have this code";
    Host& host = store_.host();
    Meter& meter = store_.storage().meter();
    const Address address = installed_address(code);
    output = abi::Encoder().address(address).take();
    if (host.account(address).code_hash != chain::new_account().code_hash) return std::nullopt;
    if (!may_deploy(host, meter, caller_)) return needs_deployer;
    meter.charge(install_gas + installed_byte_gas * code.size());
    if (meter.out_of_gas()) return std::nullopt;
    host.set_nonce(address, 1);
    host.set_code(address, to_bytes(code));
    store_.storage().emit(installed_event, abi::word_of(address), abi::word_of(caller_), {});
    return std::nullopt;
}

}  // namespace holdfast::ledger
