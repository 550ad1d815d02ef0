// The transfers that the load sends, from accounts with well-known seeds.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "crypto/secp256k1.h"

namespace holdfast::bench {

struct Sender {
    crypto::SecretKey key;
    Address address;
};

/// Keccak-256 of "bench sender <index>": anybody can spend from it, so only a bench's genesis funds
/// it.
Sender make_sender(size_t index);
std::vector<Sender> make_senders(size_t count);

/// Nobody has its key.
Address recipient(size_t index);

/// Where OpenZeppelin's ERC-20 keeps the balance.
Hash32 balance_slot(const Address& holder);

/// One account's transfers with consecutive nonces, ready to send: raw, in hex with "0x".
using SignedTransfers = std::vector<std::string>;
/// Gives the transfer with this number of a sender, once. Empty: it has no more.
using TransferSource = std::function<std::string(size_t sender, size_t number)>;

struct TransferPlan {
    uint64_t chain_id = 0;
    size_t each = 0;               ///< transfers a sender
    size_t recipients = 100;       ///< each transfer goes to a random one
    size_t data_bytes = 0;         ///< random ones that each takes along
    std::optional<Address> token;  ///< an ERC-20: its coins are sent, and no money
    bool is_named = false;         ///< each has the reference "<sender's index> <nonce>"
    size_t threads = 2;
};
std::string sign_transfer(const Sender& sender, size_t index, uint64_t nonce,
                          const TransferPlan& plan);
/// `nonces` are the next ones of `senders`.
std::vector<SignedTransfers> sign_transfers(const std::vector<Sender>& senders,
                                            const std::vector<uint64_t>& nonces,
                                            const TransferPlan& plan);

/// A recording has a transfer on each line, and the senders take turns. Both throw on errors.
void write_recording(const std::filesystem::path& file, const std::vector<SignedTransfers>& all);
std::vector<SignedTransfers> read_recording(const std::filesystem::path& file, size_t senders);

}  // namespace holdfast::bench
