// A member's sealing keys, one for each private ledger. They come from a chain of hashes, of which
// the stock keeps only the end. So an old copy of the stock derives all later keys, and no stock
// derives a key that it has destroyed.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "private/sealing/key_offer.h"

namespace holdfast::sealing {

/// Unused keys beyond the spare ones. Offers confirm them in advance, so they are known even if the
/// shared ledger loses its newest offers.
inline constexpr size_t reserve_keys = 16;

/// Wiped from memory when it is destroyed, and so is each copy.
class KeyStock {
  public:
    /// `random`: 32 bytes from the operating system.
    explicit KeyStock(const Hash32& random);
    KeyStock(const KeyStock&) = default;
    KeyStock& operator=(const KeyStock&) = default;
    ~KeyStock();

    /// For a file, which is then as well protected as that of `guard`.
    [[nodiscard]] Bytes seal(const SealingKey& guard) const;
    /// Errors: errc::does_not_open.
    static Result<KeyStock> open(ByteView sealed, const SealingKey& guard);

    /// All keys, whether they are taken or not, except the destroyed ones.
    [[nodiscard]] std::vector<SealingKey> keys() const;

    /// Brings an old copy of the stock up to date. Here and below, `published` has the member's
    /// offers, by ascending number.
    void follow(std::span<const KeyOffer> published);
    /// The offer to publish next. Null: the last one is still right.
    [[nodiscard]] std::optional<KeyOffer> next_offer(NodeId member,
                                                     std::span<const KeyOffer> published) const;

    /// A ledger has this key, so it is no longer offered. Ignores keys from elsewhere.
    void take(const crypto::NodePublicKey& key);
    /// Takes a key that no other member can pick. Null: the stock is used up.
    std::optional<SealingKey> take_from_reserve();
    /// Erases the secret of this key, also if this copy of the stock has yet to derive it. Keys
    /// from elsewhere are ignored.
    void destroy(const crypto::NodePublicKey& key);

  private:
    struct Entry {
        crypto::NodePublicKey listed;
        std::optional<SealingKey> key;  ///< null: destroyed
        bool is_taken = false;          ///< a ledger has the key, so it is never offered again
    };

    KeyStock() = default;
    Entry* find(const crypto::NodePublicKey& key);
    /// The oldest first.
    [[nodiscard]] std::vector<crypto::NodePublicKey> unused() const;
    /// False: the stock is full.
    bool derive();
    void refill();

    /// The end of the hash chain, from which the next key is derived. Each derivation overwrites it
    /// with its hash, so the stock cannot derive an earlier key again.
    Hash32 chain_;
    /// Every key derived so far, in order. A destroyed key keeps its entry, so the position of an
    /// entry is the same in all copies of the stock.
    std::vector<Entry> entries_;
};

}  // namespace holdfast::sealing
