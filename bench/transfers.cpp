// Keys and signatures of the load.
#include "transfers.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <fstream>
#include <thread>

#include "base/check.h"
#include "base/random.h"
#include "chain/transactions/transaction.h"
#include "chain/transactions/transaction_name.h"
#include "crypto/hash.h"

namespace holdfast::bench {
namespace {

constexpr uint64_t gas_of_byte = 40;  ///< [EIP-7623]
constexpr uint64_t gas_of_token = 100'000;
constexpr uint64_t gas_of_name = 22'100 + gas_of_byte * chain::name_tag_bytes;

/// `transfer(address,uint256)` in the place of a payment.
void send_coin(chain::Transaction& transaction, const Address& token) {
    constexpr size_t word_bytes = 32, selector_bytes = 4;
    transaction.data.assign(selector_bytes + 2 * word_bytes, 0);
    std::ranges::copy(std::to_array<uint8_t>({0xa9, 0x05, 0x9c, 0xbb}), transaction.data.begin());
    std::ranges::copy(transaction.to->bytes,
                      transaction.data.begin() + selector_bytes + word_bytes - 20);
    transaction.data.back() = 1;
    transaction.to = token;
    transaction.value = U256{};
    transaction.gas_limit = gas_of_token;
}

}  // namespace

std::string sign_transfer(const Sender& sender, size_t index, uint64_t nonce,
                          const TransferPlan& plan) {
    Random random(index << 32 | nonce);
    chain::Transaction transaction;
    transaction.type = chain::TxType::dynamic_fee;
    transaction.chain_id = plan.chain_id;
    transaction.nonce = nonce;
    transaction.max_priority_fee_per_gas = U256(1'000'000'000);
    transaction.max_fee_per_gas = U256(1'000'000'000'000);  // a rising base fee never stops it
    transaction.gas_limit = 21'000 + gas_of_byte * plan.data_bytes;
    transaction.to = recipient(random.below(plan.recipients));
    transaction.value = U256(1);
    transaction.data.resize(plan.data_bytes);
    for (uint8_t& byte : transaction.data) byte = static_cast<uint8_t>(random.next());
    if (plan.token) send_coin(transaction, *plan.token);
    if (plan.is_named) {
        const std::string reference = std::to_string(index) + " " + std::to_string(nonce);
        transaction.data = chain::with_name(transaction.data, chain::name_of_reference(reference));
        transaction.gas_limit += gas_of_name;
    }
    CHECK(chain::sign_transaction(transaction, sender.key).has_value(), "the keys are good");
    return to_hex0x(chain::encode_transaction(transaction));
}

Sender make_sender(size_t index) {
    const std::string seed = "bench sender " + std::to_string(index);
    const auto key = crypto::SecretKey::from(crypto::keccak256(view_of(seed)).view());
    const auto public_key = crypto::public_key(*key);
    CHECK(public_key.has_value(), "a hash is a good key");
    return {*key, crypto::address_of(*public_key)};
}

std::vector<Sender> make_senders(size_t count) {
    std::vector<Sender> senders;
    senders.reserve(count);
    for (size_t index = 0; index < count; ++index) senders.push_back(make_sender(index));
    return senders;
}

Address recipient(size_t index) {
    Address address;
    address.bytes[0] = 0xbe;
    for (size_t i = 0; i < 4; ++i)
        address.bytes[19 - i] = static_cast<uint8_t>((index + 1) >> (8 * i));
    return address;
}

Hash32 balance_slot(const Address& holder) {
    Bytes words(64);  // the key, and the mapping's own slot 0
    std::ranges::copy(holder.bytes, words.begin() + 12);
    return crypto::keccak256(words);
}

std::vector<SignedTransfers> sign_transfers(const std::vector<Sender>& senders,
                                            const std::vector<uint64_t>& nonces,
                                            const TransferPlan& plan) {
    std::vector<SignedTransfers> result(senders.size());
    std::atomic<size_t> next = 0;
    const auto work = [&] {
        for (size_t index = next++; index < senders.size(); index = next++)
            for (uint64_t nonce = nonces[index]; nonce < nonces[index] + plan.each; ++nonce)
                result[index].push_back(sign_transfer(senders[index], index, nonce, plan));
    };
    std::vector<std::thread> threads;
    for (size_t count = 0; count < plan.threads; ++count) threads.emplace_back(work);
    for (std::thread& thread : threads) thread.join();
    return result;
}

void write_recording(const std::filesystem::path& file, const std::vector<SignedTransfers>& all) {
    const std::filesystem::path unfinished = file.string() + ".new";
    std::ofstream out(unfinished);
    out.exceptions(std::ios::failbit | std::ios::badbit);
    for (size_t number = 0; number < all.front().size(); ++number)
        for (const SignedTransfers& of_sender : all) out << of_sender[number] << '\n';
    out.close();
    std::filesystem::rename(unfinished, file);
}

std::vector<SignedTransfers> read_recording(const std::filesystem::path& file, size_t senders) {
    std::ifstream in(file);
    if (!in) throw std::runtime_error("cannot read " + file.string());
    std::vector<SignedTransfers> all(senders);
    size_t turn = 0;
    for (std::string line; std::getline(in, line);) all[turn++ % senders].push_back(line);
    return all;
}

}  // namespace holdfast::bench
