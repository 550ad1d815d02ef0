// The part of the validators contract about the archive: which ranges of blocks a quorum has cut
// into pieces, and which members keep these. From rules 4 on, if members sign blocks.
//
// Slots by area: 14 index 0: {placements, ranges}; range n at index n + 1: field 0 its manifest,
// field 1 {placement in force when it was sealed, upto, from}. 15 by placement, from 1 on: field 0
// {keepers, since height}, then for each {zone, weight, id}.
#pragma once

#include <functional>

#include "chain/proofs/sealed_range.h"
#include "ledger/contracts/contract.h"
#include "placement/ring.h"

namespace holdfast::ledger {

///   sealRange(uint64 number, uint64 from, uint64 upto, bytes32 manifest, bytes voices)
///                           voices: {signer, Ed25519 signature} of a quorum, 72 bytes each, by
///                           ascending signer. Also places pieces again if the keepers changed
///   placePieces()           new keepers: the members, except for those that were silent for
///                           too long
///   event RangeSealed(uint64 indexed number, bytes32 indexed manifest, uint64 from, uint64 upto)
///   event PiecesPlaced(uint64 indexed placement, uint64 indexed keepers)
inline constexpr std::string_view seal_range_signature =
    "sealRange(uint64,uint64,uint64,bytes32,bytes)";
inline constexpr std::string_view place_pieces_signature = "placePieces()";
Bytes encode_seal_range(const chain::SealedRange& range,
                        std::span<const chain::MemberSignature> signatures);
Bytes encode_place_pieces();

struct ArchiveCounts {
    uint64_t ranges = 0;
    uint64_t placements = 0;  ///< number of the newest one
    bool operator==(const ArchiveCounts&) const = default;
};
struct ArchivedRange {
    chain::SealedRange range;
    uint64_t placement = 0;  ///< in force when it was sealed
};

ArchiveCounts read_archive_counts(const ReadSlot& read);
ArchivedRange read_archived_range(const ReadSlot& read, uint64_t number);
std::vector<placement::Keeper> read_keepers(const ReadSlot& read, uint64_t placement);

struct MemberNote;
/// The member as a keeper of pieces.
placement::Keeper keeper_of(const MemberNote& note);
/// The members that would get pieces now, by ascending id.
std::vector<placement::Keeper> current_keepers(Storage& storage, const Rules& rules,
                                               const chain::MemberSet& members);

/// Whether the call is for this part of the contract.
bool is_about_archive(ByteView call, const Rules& rules);
RunResult call_archive(Host& host, const NativeCall& call, const Rules& rules);

}  // namespace holdfast::ledger
