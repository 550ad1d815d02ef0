// The public halves of a member's spare sealing keys. A ledger that admits the member lists one of
// them, so no group key is sealed for a key that the member needs elsewhere. The member need not be
// present for that. The secret halves are in its stock: key_stock.h.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "base/codec.h"
#include "base/number.h"
#include "private/sealing/errors.h"
#include "private/sealing/sealing_key.h"

namespace holdfast::sealing {

inline constexpr size_t spare_keys_max = 32;
/// With so many confirmed keys, an offer still fits into the creation of a contract.
inline constexpr size_t confirmed_keys_max = 1024;
/// A member uses one key for each ledger, and one for each return to a ledger.
inline constexpr size_t stock_keys_max = 16'384;

struct KeyOffer {
    NodeId member;                             ///< its number on the shared ledger
    uint64_t number = 0;                       ///< the offer with the highest one is in force
    uint64_t key_count = 0;                    ///< how many keys the stock has derived so far
    std::vector<crypto::NodePublicKey> spare;  ///< each keeps its position until it is taken
    /// Further keys of the member, which no earlier offer names. Others must not pick them.
    std::vector<crypto::NodePublicKey> confirmed;
    bool operator==(const KeyOffer&) const = default;

    [[nodiscard]] bool names(const crypto::NodePublicKey& key) const;
    /// The first spare key that is not among `used`. Members do not see what the others pick, so
    /// each starts in its own part of the offer: `part` of `parts`. Null: all are used.
    [[nodiscard]] std::optional<crypto::NodePublicKey> pick(
        size_t part, size_t parts, std::span<const crypto::NodePublicKey> used) const;
};
void fields(auto& codec, Like<KeyOffer> auto& it) {
    codec(it.member, it.number, it.key_count);
    codec.list(it.spare, spare_keys_max);
    codec.list(it.confirmed, confirmed_keys_max);
    codec.expect([&] { return it.key_count <= stock_keys_max; });
}

/// `signer`: the sealing key of the member's card. `shared`: identity of the shared ledger.
Bytes offer_post(const KeyOffer& offer, const Hash32& shared, const SealingKey& signer);
/// Does not verify it. Errors: errc::malformed.
Result<KeyOffer> read_offer(ByteView post);
/// Errors: errc::malformed, errc::bad_signature.
Status verify_offer(ByteView post, const Hash32& shared, const crypto::NodePublicKey& signer);

}  // namespace holdfast::sealing
