// Payments on several ledgers, all or none: see docs/develop/linked-ledgers.md. The name of a
// bundle is the hash of its bytes, and ledgers store only this name.
#pragma once

#include <vector>

#include "base/codec.h"
#include "base/number.h"
#include "base/u256.h"

namespace holdfast::chain {

/// A ledger is named by the hash of its genesis, and money by the ledger where it was created. An
/// asset that a contract has issued is named by the hash of its description.
struct Move {
    Hash32 from_ledger;
    Address from;
    Hash32 to_ledger;
    Address to;
    Hash32 asset;
    U256 amount;  ///< zero: only the consent of `from` is needed
    bool operator==(const Move&) const = default;
};

inline constexpr size_t bundle_moves_max = 16;
inline constexpr size_t bundle_bytes_max = 4096;

struct Bundle {
    uint64_t deadline = 0;  ///< in seconds, by the coordinator's blocks; then it may abort
    uint64_t salt = 0;      ///< gives otherwise equal bundles different names
    std::vector<Move> moves;
    bool operator==(const Bundle&) const = default;

    [[nodiscard]] Hash32 name() const;
    /// The ledger that decides: the one of the first debit.
    [[nodiscard]] const Hash32& coordinator() const { return moves.front().from_ledger; }
    /// The other ledgers, each once, in the order of the moves.
    [[nodiscard]] std::vector<Hash32> participants() const;
};

Bytes encode(const Bundle& bundle);
/// Errors: codec_errc. A bundle has at least one move.
Result<Bundle> decode_bundle(ByteView bytes);

/// The state of a bundle on a ledger. It never returns to an earlier one.
enum class BundleStatus : uint8_t {
    unknown = 0,
    preparing = 1,  ///< at the coordinator: it waits for the others' proofs
    held = 2,       ///< elsewhere: all is reserved until the coordinator's decision arrives
    refused = 3,    ///< elsewhere: it will never be held
    committed = 4,
    aborted = 5,
};
std::string_view to_string(BundleStatus status);

}  // namespace holdfast::chain
