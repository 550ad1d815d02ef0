// Fills the store of a stopped development node with blocks, for bench/explorer.mjs and
// bench/years.mjs. The ledger executes each block as a node does. Only the engine is left out: no
// journal is written, and the node certifies the newest block when it starts.
//
// usage: holdfast_long_ledger GENESIS STORE BLOCKS KEY EVERY
// Block 1 has a payment that KEY signs, and then one block in EVERY. The others are empty.
#include <fmt/format.h>

#include "app/config/genesis_file.h"
#include "crypto/hash.h"
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "storage/buffered_store.h"
#include "storage/rocks_store.h"

namespace holdfast {
namespace {

constexpr uint64_t receivers = 10'000, certified_every = 1'000;
constexpr size_t buffer_bytes = 8 << 20;

/// The last 20 bytes of the Keccak-256 of "receiver NUMBER".
Address receiver(uint64_t number) {
    const Hash32 hash = crypto::keccak256(view_of(fmt::format("receiver {}", number)));
    return *Address::from(hash.view().last(Address::size_bytes));
}

/// Receiver 0 gets the first payment only. The others take turns.
Result<ledger::TransactionPtr> payment(uint64_t nonce, const chain::Genesis& genesis,
                                       const crypto::SecretKey& key, const Address& sender) {
    auto one = std::make_shared<chain::RecoveredTransaction>();
    one->transaction.chain_id = genesis.chain_id;
    one->transaction.nonce = nonce;
    one->transaction.max_fee_per_gas = genesis.fees.base_fee_initial;
    one->transaction.gas_limit = 21'000;
    one->transaction.to = receiver(nonce == 0 ? 0 : 1 + (nonce + 1) % receivers);
    one->transaction.value = U256(1'000'000'000'000);
    if (auto done = chain::sign_transaction(one->transaction, key); !done)
        return std::unexpected(done.error());
    one->raw = chain::encode_transaction(one->transaction);
    one->hash = crypto::keccak256(one->raw);
    one->sender = sender;
    return one;
}

ledger::OrderedPayload payload_at(Height height, const chain::Genesis& genesis,
                                  std::vector<ledger::TransactionPtr> transactions) {
    ledger::OrderedPayload payload;
    payload.height = height;
    payload.time_ms = genesis.timestamp * 1000;
    payload.origin = {.proposer = NodeId(1), .epoch = 0, .view = 1};
    payload.transactions = std::move(transactions);
    payload.payload_hash = crypto::sha256(
        chain::encode_payload(chain::Payload{payload.time_ms, {}, payload.transactions}));
    return payload;
}

Status fill(const char* genesis_file, const char* folder, uint64_t blocks,
            const crypto::SecretKey& key, uint64_t every) {
    const auto genesis = TRY(app::read_genesis(genesis_file));
    const auto store =
        storage::buffer_store(TRY(storage::open_rocks_store(folder, {})), buffer_bytes);
    const auto ledger = TRY(ledger::Ledger::open(*store, genesis));
    const Address sender = crypto::address_of(crypto::public_key(key).value());
    for (Height height = ledger->head().next(); height.value <= blocks; ++height) {
        std::vector<ledger::TransactionPtr> payments;
        if (const uint64_t before = height.value - 1; before % every == 0)
            payments.push_back(TRY(payment(before / every, genesis, key, sender)));
        const auto executed = ledger->execute(payload_at(height, genesis, std::move(payments)));
        if (!executed.left_out.empty()) return std::unexpected(executed.left_out.front().reason);
        if (height.value % certified_every == 0 || height.value == blocks)
            ledger::vouch(*store, height.previous());
    }
    store->flush();
    return {};
}

}  // namespace
}  // namespace holdfast

int main(int argc, char** argv) {
    using namespace holdfast;
    const auto key = argc == 6 ? fixed_from_hex<crypto::SecretKey>(argv[4]) : std::nullopt;
    const auto blocks = key ? U256::parse(argv[3]) : std::nullopt;
    const auto every = key ? U256::parse(argv[5]) : std::nullopt;
    if (!blocks || !every || every->low64() == 0 || !crypto::public_key(*key)) {
        fmt::print(stderr, "usage: holdfast_long_ledger GENESIS STORE BLOCKS KEY EVERY\n");
        return 64;
    }
    const Status done = fill(argv[1], argv[2], blocks->low64(), *key, every->low64());
    if (!done) fmt::print(stderr, "{}\n", describe(done.error()));
    return done ? 0 : 1;
}
