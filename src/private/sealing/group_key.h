// The key that a group shares. It seals what the group posts, and is itself handed out in boxes,
// one for each receiver. All of it is deterministic: a holder of the key can make every box again,
// and compare.
#pragma once

#include <optional>
#include <span>

#include "private/sealing/sealing_key.h"

namespace holdfast::sealing {

/// A group key, sealed for one receiver. It is all zeros if the receiver's key is a point of small
/// order, for which anyone could open the box.
using Box = FixedBytes<80, struct BoxTag>;

/// How many bytes sealing adds: the nonce and the authentication tag.
inline constexpr size_t seal_bytes = 40;

/// Wiped from memory when it is destroyed, and so is each copy. Never store or print it: the
/// sealing key opens it again (see `open_key`).
class GroupKey {
  public:
    /// `previous`: what the key post names, see `KeyPost`. `random`: 32 bytes from the operating
    /// system, or from the simulator. The list of receivers and the maker's own secret are part of
    /// the key, so that a copied machine, whose random bytes repeat, cannot give one key to two
    /// groups.
    static GroupKey create(const Hash32& previous, std::span<const ReceiverKey> receivers,
                           const Hash32& random, const SealingKey& maker);
    explicit GroupKey(const Hash32& secret);
    GroupKey(const GroupKey&) = default;
    GroupKey& operator=(const GroupKey&) = default;
    ~GroupKey();
    /// Takes the same time for all keys.
    bool operator==(const GroupKey& other) const;

    /// A public value that identifies the key. A key post names it, so all receivers know that they
    /// have the same key. The cipher alone does not ensure that: one ciphertext can open under two
    /// keys.
    [[nodiscard]] const Hash32& check() const { return keys_.check; }

    /// Encrypts `text`, and binds it to `bound`, which is not part of the result but is needed by
    /// `open`. The nonce is a hash of both, so it never serves two texts. `bound` must determine
    /// its own length, as the start of a post does. Otherwise its end could be taken for the start
    /// of the text.
    [[nodiscard]] Bytes seal(ByteView bound, ByteView text) const;
    /// Null unless `seal` returns exactly these bytes for the text.
    [[nodiscard]] std::optional<Bytes> open(ByteView bound, ByteView sealed) const;

    /// This key for one receiver, in a post that names `previous`.
    [[nodiscard]] Box box(const Hash32& previous, const ReceiverKey& receiver) const;
    /// Null: the box is not for this receiver. Compare `check` before you use the key.
    static std::optional<GroupKey> unbox(const Box& box, const SealingKey& receiver);

    /// For the next key post, which contains it.
    [[nodiscard]] const Hash32& secret() const { return keys_.secret; }

  private:
    struct Keys {
        /// `secret` is the group key itself. The others are derived from it, one for each use.
        Hash32 secret, check, nonces, cipher, boxes;
    };
    Keys keys_;
};

}  // namespace holdfast::sealing
