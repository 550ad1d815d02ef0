// The keys and records of the state store. Numbers in keys are big-endian, so that keys sort by
// height. Numbers in values are little-endian, as everywhere in our own encodings.
//
//   meta          names below; "members" ~height -> the member set in force from that height on
//   blocks        part height -> header (hash, RLP), body, receipts, engine's checkpoint, state
//                 that was set for it (see dev_state.h), and data of reverts
//   hashes        block hash -> height; transaction hash -> height, index
//   certificates  height -> certificate; empty: a later one covers the block
//   accounts      Keccak(address) -> RLP account
//   slots         Keccak(address) Keccak(slot) -> value, big-endian without leading zeros
//   account_trie  path -> record of the node (see chain::NodeSource)
//   slot_trie     Keccak(address) path -> record of the node
//   undo          height shard -> what the block overwrote (see undo.h); older values: see past.h
//                 and recent_past.h
#pragma once

#include "base/bytes.h"
#include "base/number.h"

namespace holdfast::ledger::keys {

inline constexpr std::string_view genesis = "genesis";      ///< hash of the genesis object
inline constexpr std::string_view head = "head";            ///< height, block hash
inline constexpr std::string_view first_block = "first";    ///< see LedgerView::first; absent: 0
inline constexpr std::string_view lowest_block = "lowest";  ///< lowest height with a body
inline constexpr std::string_view state_from =
    "state_from";  ///< no state below: height of a snapshot
inline constexpr std::string_view undo_from = "undo_since";  ///< has all undo records from here on
inline constexpr std::string_view past_from = "past_since";  ///< absent: no old states are kept
/// Which tries never had records of nodes with few keys: one of the next two numbers. Absent: none.
inline constexpr std::string_view no_small_nodes = "no_small_nodes";
inline constexpr uint64_t of_accounts = 1, of_all_tries = 2;

inline constexpr std::string_view burnt = "burnt";    ///< base fees and stakes, since genesis
inline constexpr std::string_view issued = "issued";  ///< see LedgerView::issued; absent: nothing
inline constexpr std::string_view supply = "supply";  ///< sum of balances at genesis
inline constexpr std::string_view certified = "certified";      ///< see LedgerView::certified
inline constexpr std::string_view final = "final";              ///< see LedgerView::final
inline constexpr std::string_view rules_after = "rules_after";  ///< see put_rules_after
/// The block of another network that this ledger continues from: see forked_ledger.h.
inline constexpr std::string_view forked_from = "forked_from";
/// The recoveries after a lost quorum, and how many of them the head has reached.
inline constexpr std::string_view recoveries = "continuations";
inline constexpr std::string_view recoveries_reached = "continuations_held";
/// number -> the members whose operators decide on that recovery
inline constexpr std::string_view recovery_members = "continuation_members/";
inline constexpr std::string_view archived = "archived";  ///< blocks up to here are in the archive
/// For this many ranges of the archive, blocks and transactions are found by their hashes, though
/// the store begins with a snapshot.
inline constexpr std::string_view places_known = "places_known";
inline constexpr std::string_view importing = "importing";  ///< a verified snapshot to install
/// Root of the accounts that a new ledger will start with: see first_state.h.
inline constexpr std::string_view imported = "imported";
inline constexpr std::string_view import_piece = "import/";  ///< staged pieces of a snapshot
inline constexpr std::string_view import_change = "import_change/";  ///< staged changes of members
inline constexpr std::string_view members_prefix = "members/";
/// number of a range -> challenges to its keepers, see node/archive/piece_challenges.h
inline constexpr std::string_view challenges = "questions/";
inline constexpr std::string_view manifest = "manifest/";  ///< number of a range -> its manifest
/// Where journals ended, this node's own and those of others: see node/members/stale_copy.h.
inline constexpr std::string_view journal_ending = "journal_ending";
inline constexpr std::string_view peer_journals = "journals_heard/";

/// The part comes first in the key, so that bodies can be erased as one range while headers stay.
enum class BlockPart : uint8_t {
    header = 1,
    body = 2,
    receipts = 3,
    checkpoint = 4,
    given = 5,
    reverts = 6
};

inline void append_big_endian(Bytes& key, uint64_t number) {
    for (int shift = 56; shift >= 0; shift -= 8)
        key.push_back(static_cast<uint8_t>(number >> shift));
}
inline uint64_t read_big_endian(ByteView bytes) {
    uint64_t number = 0;
    for (const uint8_t byte : bytes.first(std::min<size_t>(8, bytes.size())))
        number = number << 8 | byte;
    return number;
}
inline Bytes of_height(Height height) {
    Bytes key;
    key.reserve(9);
    append_big_endian(key, height.value);
    return key;
}
inline Bytes block_part(BlockPart part, Height height) {
    Bytes key;
    key.reserve(9);
    key.push_back(static_cast<uint8_t>(part));
    append_big_endian(key, height.value);
    return key;
}
inline Bytes numbered(std::string_view prefix, uint64_t number) {
    Bytes key = to_bytes(prefix);
    append_big_endian(key, number);
    return key;
}
/// Heights are inverted: the first key at or after that of `height` is the last change up to it.
inline Bytes members_at(Height height) {
    return numbered(members_prefix, ~height.value);
}
inline Bytes recovery_members_at(uint64_t number) {
    return numbered(recovery_members, number);
}
inline Bytes import_piece_at(uint64_t number) {
    return numbered(import_piece, number);
}
inline Bytes import_change_at(uint64_t number) {
    return numbered(import_change, number);
}
inline Bytes manifest_at(uint64_t number) {
    return numbered(manifest, number);
}
inline Bytes challenges_at(uint64_t number) {
    return numbered(challenges, number);
}
inline Bytes peer_journals_of(NodeId node) {
    return numbered(peer_journals, node.value);
}
inline Bytes joined(ByteView first, ByteView second) {
    Bytes key;
    key.reserve(first.size() + second.size());
    append(key, first);
    append(key, second);
    return key;
}

}  // namespace holdfast::ledger::keys
