// Addresses, metered storage, and the table of contracts.
#include "ledger/contracts/contract.h"

#include <algorithm>

#include "ledger/contracts/faults/evidence_contract.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/proposals/proposals.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/contracts/used_names.h"

namespace holdfast::ledger {
namespace {

void put_big_endian(Hash32& key, size_t at, uint64_t number) {
    for (size_t i = 0; i < 8; ++i) key.bytes[at + i] = static_cast<uint8_t>(number >> (56 - 8 * i));
}

void put_field(Hash32& key, uint16_t field) {
    key.bytes[30] = static_cast<uint8_t>(field >> 8);
    key.bytes[31] = static_cast<uint8_t>(field);
}

}  // namespace

Address native_address(uint8_t number) {
    return {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x48, 0x6f, 0x6c, 0x64, 0, 0, 0, number}};
}

Address validators_address() {
    return native_address(1);
}
Address staking_address() {
    return native_address(2);
}
Address faults_address() {
    return native_address(3);
}
Address links_address() {
    return native_address(4);
}

void put_native_code(Host& host, const Address& contract) {
    if (host.account(contract).code_hash != chain::new_account().code_hash) return;
    host.set_nonce(contract, 1);
    host.set_code(contract, to_bytes(ByteView(native_code_marker)));
}

std::span<const NativeContract> native_contracts() {
    static const std::array all{
        NativeContract{.address = validators_address(),
                       .is_there = [](const Rules&) { return true; },
                       .run = &call_validators},
        NativeContract{.address = staking_address(),
                       .is_there = [](const Rules& rules) { return rules.has_stakes(); },
                       .run = &call_staking},
        NativeContract{.address = faults_address(),
                       .is_there = [](const Rules& rules) { return rules.has_epochs(); },
                       .run = &call_faults},
        NativeContract{.address = links_address(),
                       .is_there = [](const Rules& rules) { return rules.has_links(); },
                       .run = &call_links},
        NativeContract{
            .address = rights_address(),
            .is_there =
                [](const Rules& rules) { return rules.set >= chain::first_rules_with_rights; },
            .run = &call_rights},
        NativeContract{
            .address = parameters_address(),
            .is_there = [](const Rules& rules) { return rules.set.changes_parameters(); },
            .run = &call_parameters},
        NativeContract{.address = proposals_address(),
                       .is_there = [](const Rules& rules) { return rules.set.has_proposals(); },
                       .run = &call_proposals},
        NativeContract{
            .address = names_address(),
            .is_there = [](const Rules& rules) { return rules.set.has_named_transactions(); },
            .run = &call_names},
    };
    return all;
}

const NativeContract* find_native(const Address& address, const Rules& rules) {
    for (const NativeContract& contract : native_contracts())
        if (contract.address == address) return contract.is_there(rules) ? &contract : nullptr;
    return nullptr;
}

void Meter::charge(uint64_t gas) {
    if (out_of_gas_ || gas > gas_left_) {
        out_of_gas_ = true;
        gas_left_ = 0;
        return;
    }
    gas_left_ -= gas;
}

U256 Storage::read(const Hash32& key) {
    meter_.charge(contract_gas::slot_read);
    return meter_.out_of_gas() ? U256{} : host_.storage(contract_, key);
}

void Storage::write(const Hash32& key, const U256& value) {
    if (read(key) == value) return;
    meter_.charge(contract_gas::slot_write);
    if (!meter_.out_of_gas()) host_.set_storage(contract_, key, value);
}

void Storage::emit(std::string_view event, const Hash32& first, const Hash32& second, Bytes data) {
    meter_.charge(contract_gas::log_base + contract_gas::log_byte * data.size());
    if (meter_.out_of_gas()) return;
    host_.emit({.address = contract_,
                .topics = {abi::topic(event), first, second},
                .data = std::move(data)});
}

Hash32 slot_key(uint8_t area, uint64_t high, uint64_t low, uint16_t field) {
    Hash32 key;
    key.bytes[0] = area;
    put_big_endian(key, 8, high);
    put_big_endian(key, 16, low);
    put_field(key, field);
    return key;
}

Hash32 hashed_slot(uint8_t area, const Hash32& hash, uint16_t field) {
    Hash32 key = slot_key(area, 0, field);
    std::copy_n(hash.bytes.begin(), Hash32::size_bytes - 3, key.bytes.begin() + 1);
    return key;
}

Hash32 account_slot_key(uint8_t area, const Address& account, uint64_t number, uint16_t field) {
    Hash32 key;
    key.bytes[0] = area;
    std::ranges::copy(account.bytes, key.bytes.begin() + 1);
    put_big_endian(key, 21, number);
    put_field(key, field);
    return key;
}

}  // namespace holdfast::ledger
