// Presents the results of src/chain in the types of the library.
#include "holdfast/proof.h"

#include "base/overload.h"
#include "chain/proofs/proof.h"
#include "consensus/pow/work_proof.h"

namespace holdfast::proof {
namespace {

template <class Fixed>
std::string hex(const Fixed& bytes) {
    return to_hex0x(bytes.view());
}

Account to_public(const chain::ProvenAccount& proven) {
    const chain::Account account = proven.account.value_or(chain::Account{});
    return {.address = hex(proven.address),
            .exists = proven.account.has_value(),
            .balance = account.balance.to_decimal(),
            .nonce = account.nonce,
            .code_hash = hex(account.code_hash),
            .storage_root = hex(account.storage_root)};
}

Slot to_public(const chain::ProvenSlot& proven) {
    return {.address = hex(proven.address),
            .slot = hex(proven.slot),
            .value = to_hex0x(proven.value.to_big_endian())};
}

Receipt to_public(const chain::ProvenReceipt& proven) {
    const chain::Transaction& transaction = proven.transaction.transaction;
    Receipt receipt{.transaction = hex(proven.transaction.hash),
                    .from = hex(proven.transaction.sender),
                    .to = transaction.to ? hex(*transaction.to) : "",
                    .value = transaction.value.to_decimal(),
                    .nonce = transaction.nonce,
                    .succeeded = proven.receipt.success,
                    .logs = {}};
    for (const chain::Log& log : proven.receipt.logs) {
        Log& public_log = receipt.logs.emplace_back();
        public_log.address = hex(log.address);
        public_log.data = to_hex0x(log.data);
        for (const Hash32& topic : log.topics) public_log.topics.push_back(hex(topic));
    }
    return receipt;
}

}  // namespace

Checked check(std::string_view file, std::string_view genesis_hash) {
    Checked checked;
    const auto genesis = fixed_from_hex<Hash32>(genesis_hash);
    if (!genesis) {
        checked.problem = "the hash of the genesis is not 32 bytes in hex";
        return checked;
    }
    const auto proof = chain::parse_proof(file, chain::JsonStrictness::strict);
    const auto proven = proof ? chain::check_proof(*proof, *genesis, pow::check_work_proof)
                              : Result<chain::Proven>(std::unexpected(proof.error()));
    if (!proven) {
        checked.problem = describe(proven.error());
        return checked;
    }
    checked.block = proven->height.value;
    checked.block_hash = hex(proven->block_hash);
    checked.time_ms = proven->time_ms;
    if (proven->work)
        checked.work = Work{.blocks_on_top = proven->work->blocks,
                            .hashes = proven->work->hashes.to_decimal()};
    std::visit(Overload{[&](const chain::ProvenAccount& one) { checked.account = to_public(one); },
                        [&](const chain::ProvenSlot& one) { checked.slot = to_public(one); },
                        [&](const chain::ProvenReceipt& one) { checked.receipt = to_public(one); }},
               proven->value);
    return checked;
}

}  // namespace holdfast::proof
