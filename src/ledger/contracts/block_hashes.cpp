// [EIP-2935]
#include "ledger/contracts/block_hashes.h"

namespace holdfast::ledger {
namespace {

/// Returns the hash of the block with the given number, and reverts for blocks that are not kept.
constexpr std::string_view contract_code =
    "3373fffffffffffffffffffffffffffffffffffffffe14604657602036036042575f356001430381116042"
    "57611fff81430311604257611fff9006545f5260205ff35b5f5ffd5b5f35611fff60014303065500";

Hash32 slot_of(uint64_t number) {
    return {U256(number % block_hashes_kept).to_big_endian()};
}

}  // namespace

Address block_hashes_address() {
    return {{0x00, 0x00, 0xf9, 0x08, 0x27, 0xf1, 0xc5, 0x3a, 0x10, 0xcb,
             0x7a, 0x02, 0x33, 0x5b, 0x17, 0x53, 0x20, 0x00, 0x29, 0x35}};
}

void keep_block_hash(Host& host, Height number, const Hash32& hash) {
    const Address contract = block_hashes_address();
    if (host.account(contract).code_hash == chain::new_account().code_hash) {
        host.set_nonce(contract, 1);
        host.set_code(contract, from_hex(contract_code).value());
    }
    host.set_storage(contract, slot_of(number.value),
                     U256::from_big_endian(hash.view()).value_or(U256{}));
}

void keep_parent_hash(Host& host, const Hash32& parent) {
    keep_block_hash(host, Height(host.block().number.value - 1), parent);
}

Hash32 kept_block_hash(Host& host, uint64_t number) {
    return {host.storage(block_hashes_address(), slot_of(number)).to_big_endian()};
}

}  // namespace holdfast::ledger
