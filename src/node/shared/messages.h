// The messages between nodes, in addition to those of their engines: one tag byte, then the body.
// All sizes are limited. A message that cannot be decoded is counted and dropped.
#pragma once

#include <variant>
#include <vector>

#include "chain/arrival.h"
#include "chain/block.h"
#include "chain/members/approval.h"
#include "chain/members/certificate.h"
#include "chain/members/fault_report.h"
#include "chain/members/member_history.h"
#include "chain/proofs/sealed_range.h"
#include "health/heartbeat.h"
#include "node/shared/journal_sync_point.h"

namespace holdfast::node {

// The messages between nodes that are about old blocks. See node/shared/messages.h.

/// A member's signature for old blocks that it has cut into pieces: see node/archive/sealer.h.
struct SealVote {
    chain::SealedRange range;
    chain::MemberSignature member_signature;
};
/// The ranges of which the sender has all its pieces: see node/archive/piece_keeper.h.
struct PieceInventory {
    uint64_t placement = 0;  ///< the one that names its pieces
    Bytes ranges;            ///< a bit for each, the lowest first
    [[nodiscard]] bool has(uint64_t range) const {
        return range / 8 < ranges.size() && (ranges[range / 8] >> (range % 8) & 1) != 0;
    }
};
struct PieceId {
    static constexpr uint8_t manifest = 255;  ///< instead of a piece: the list of their hashes
    uint64_t range = 0;
    uint8_t piece = 0;
    auto operator<=>(const PieceId&) const = default;
};
struct PieceRequest {
    PieceId id;
    uint64_t offset = 0;
};
struct PieceReply {
    PieceId id;
    uint64_t offset = 0, total = 0;
    Bytes bytes;  ///< from there on; empty: the sender has none
};

/// Whether a keeper has a piece, and its answer: see node/archive/piece_challenges.h.
struct PieceChallenge {
    PieceId id;
    Hash32 nonce;
};
struct ChallengeReply {
    PieceId id;
    Hash32 hash;
};

/// For the blocks below a snapshot: see node/archive/earlier_blocks.h.
struct EarlierRequest {
    Height upto;
    uint64_t offset = 0;
};
/// As many blocks as fit into chunk_bytes, but at least one, the last of them `upto`.
struct EarlierReply {
    Height upto;
    uint64_t offset = 0, total = 0;
    Bytes bytes;  ///< from there on, of what archive::decode_range takes; empty: there are none
};

inline constexpr size_t gossip_transactions_max = 512;
inline constexpr size_t gossip_bytes_max = 1 << 20;
inline constexpr size_t attestations_max = 256;
inline constexpr size_t certificates_max = 256;
inline constexpr size_t reply_blocks_max = 256;
inline constexpr size_t reply_bytes_max = 2 << 20;  ///< a reply closes once it is past this
inline constexpr size_t chunk_bytes = 1 << 20;
inline constexpr size_t checkpoint_bytes_max = 64 * 1024;
inline constexpr size_t history_changes_max = 64;
inline constexpr size_t history_bytes_max = 4 << 20;
inline constexpr size_t piece_bytes_max = 256 << 20;
inline constexpr size_t kept_bytes_max = 1 << 20;
inline constexpr size_t envelope_bytes_max = 64 * 1024;

struct EngineMessage {
    ByteView bytes;  ///< aliases the message it was decoded from
};
struct Transactions {
    std::vector<ByteView> raw;  ///< aliases the message
};
struct Attestations {
    std::vector<chain::Attestation> attestations;
};
struct BlocksRequest {
    Height from;
};
/// A block with all that its execution needs. Transactions that were left out have no effect.
struct SyncBlock {
    chain::Header header;
    Bytes checkpoint;
    std::optional<chain::Certificate> certificate;
    std::vector<Bytes> transactions;
};
struct BlocksReply {
    Height lowest;  ///< first block still kept there
    Height head;
    std::vector<SyncBlock> blocks;
};
struct SnapshotRequest {};
/// Empty block: none certified just now, ask again.
struct SnapshotOffer {
    std::optional<chain::CertifiedHeader> block;
    chain::MemberSet members;  ///< in the state after it
    Bytes checkpoint;
};
struct ChunkRequest {
    Height height;
    Bytes cursor;
};
struct ChunkReply {
    Height height;
    Bytes cursor;  ///< that was asked for
    Bytes next;    ///< empty: this was the last
    Bytes chunk;
};
/// The sender still has no certificate for this block. A node that has it sends it.
struct AttestationRetry {
    chain::Attestation attestation;
};
/// For a node with many blocks without certificates, such as one that has just joined.
struct CertificatesRequest {
    Height from;
};
struct Certificates {
    std::vector<chain::Certificate> certificates;
};
/// From a node that trusts the members of `after`, and has an offer for the block after `upto`.
struct HistoryRequest {
    Height after, upto;
};
struct HistoryReply {
    Height after;                              ///< that was asked for
    std::vector<chain::MemberChange> changes;  ///< the oldest first; empty: no more are known
};
/// Which rules of execution the sender knows, see node/members/known_rules.h.
struct RulesKnown {
    chain::RuleSet newest;
};

/// A member's statement that another one is silent, or back: see node/members/fault_reports.h.
struct FaultVote {
    chain::FaultReport report;
    chain::MemberSignature member_signature;
};

/// From a future member: see node/members/arrivals.h.
struct ArrivalNotice {
    chain::Arrival arrival;
    crypto::NodeSignature signature;
};

/// Detects older copies of journals: see node/members/stale_copy.h.
struct JournalNotice {
    JournalBoot mine;
    JournalBoot yours;  ///< by its last report to the sender
};

/// Measures a round trip: see node/members/latency_tracker.h.
struct Echo {
    uint64_t number = 0;
    bool is_reply = false;
};

/// Answered when that block is certified: see node/observers/feed_server.h.
struct FeedRequest {
    Height from;
};
struct FeedReply {
    Height from;                    ///< that was asked for
    std::vector<SyncBlock> blocks;  ///< each with its certificate; empty: the sender lacks one
};

/// For the linearizable reads of an observer: see node/observers/observer_reads.h.
struct ReadRequest {
    uint64_t round = 0;
};
struct ReadReply {
    uint64_t round = 0;
    Height height;  ///< it has all that was acknowledged before the request
};

/// The sender can rebuild short proposals: see node/short_proposals.h.
struct ShortWelcome {};
/// An engine's message, in which the transactions of a payload are replaced by parts of hashes.
struct ShortProposal {
    uint64_t number = 0;
    ByteView before, after;  ///< the message around the transactions
    /// For each transaction, the first 8 bytes of its hash; 0: it is the next of `included`.
    std::vector<uint64_t> prefixes;
    std::vector<ByteView> included;
    Hash32 checksum;  ///< SHA-256 of the whole hashes of those that are not included
};
/// Asks for a short proposal again, with these transactions included too.
struct MissingRequest {
    uint64_t number = 0;
    std::vector<uint32_t> indexes;  ///< empty: all
};

/// Between the participants of `holdfast recover`: see node/recover/report.h. A node ignores it.
struct RecoveryMessage {
    ByteView bytes;  ///< aliases the message
};

using Message =
    std::variant<EngineMessage, Transactions, Attestations, chain::Certificate, BlocksRequest,
                 BlocksReply, SnapshotRequest, SnapshotOffer, ChunkRequest, ChunkReply,
                 AttestationRetry, CertificatesRequest, Certificates, HistoryRequest, HistoryReply,
                 RulesKnown, health::Heartbeat, FaultVote, ArrivalNotice, SealVote, PieceInventory,
                 PieceRequest, PieceReply, PieceChallenge, ChallengeReply, EarlierRequest,
                 EarlierReply, JournalNotice, Echo, FeedRequest, FeedReply, ReadRequest, ReadReply,
                 ShortWelcome, ShortProposal, MissingRequest, RecoveryMessage>;

/// The sender repeats this message, or asks another peer. So it is dropped first under load.
bool can_be_missed(ByteView message);

/// Members of a private ledger have no connections. These few messages reach the others as posts on
/// the shared ledger.
bool is_worth_a_post(ByteView message);

/// Errors: codec_errc and chain::errc. `bytes` must outlive the result where it aliases.
Result<Message> decode_message(ByteView bytes);
Buffer encode_message(const Message& message);

}  // namespace holdfast::node
