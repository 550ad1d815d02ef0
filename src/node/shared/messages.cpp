// The codec of node messages.
#include "node/shared/messages.h"

#include "node/shared/sync_block.h"

namespace holdfast::node {
namespace {

constexpr size_t cursor_bytes_max = 256;

}  // namespace

void fields(auto& codec, Like<EngineMessage> auto& it) {
    codec.rest(it.bytes);
}
void fields(auto& codec, Like<Transactions> auto& it) {
    codec.list(it.raw, gossip_transactions_max,
               [&](auto& raw) { codec.bytes(raw, chain::transaction_bytes_max); });
}
void fields(auto& codec, Like<Attestations> auto& it) {
    codec.list(it.attestations, attestations_max);
}
void fields(auto& codec, Like<BlocksRequest> auto& it) {
    codec(it.from);
}
void fields(auto& codec, Like<BlocksReply> auto& it) {
    codec(it.lowest, it.head);
    codec.list(it.blocks, reply_blocks_max);
}
void fields(auto& codec, Like<SnapshotOffer> auto& it) {
    codec(it.block);
    if (!it.block) return;
    codec(it.members);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
}
void fields(auto& codec, Like<ChunkRequest> auto& it) {
    codec(it.height);
    codec.bytes(it.cursor, cursor_bytes_max);
}
void fields(auto& codec, Like<ChunkReply> auto& it) {
    codec(it.height);
    codec.bytes(it.cursor, cursor_bytes_max);
    codec.bytes(it.next, cursor_bytes_max);
    codec.bytes(it.chunk, 4 * chunk_bytes);
}
void fields(auto& codec, Like<AttestationRetry> auto& it) {
    codec(it.attestation);
}
void fields(auto& codec, Like<CertificatesRequest> auto& it) {
    codec(it.from);
}
void fields(auto& codec, Like<Certificates> auto& it) {
    codec.list(it.certificates, certificates_max);
}
void fields(auto& codec, Like<HistoryRequest> auto& it) {
    codec(it.after, it.upto);
}
void fields(auto& codec, Like<HistoryReply> auto& it) {
    codec(it.after);
    codec.list(it.changes, history_changes_max);
}
void fields(auto& codec, Like<RulesKnown> auto& it) {
    codec(it.newest.number);
}
void fields(auto& codec, Like<FaultVote> auto& it) {
    codec(it.report, it.member_signature);
}
void fields(auto& codec, Like<ArrivalNotice> auto& it) {
    codec(it.arrival, it.signature);
}
void fields(auto& codec, Like<SealVote> auto& it) {
    codec(it.range, it.member_signature);
}
void fields(auto& codec, Like<PieceInventory> auto& it) {
    codec(it.placement);
    codec.bytes(it.ranges, kept_bytes_max);
}
void fields(auto& codec, Like<PieceId> auto& it) {
    codec(it.range, it.piece);
}
void fields(auto& codec, Like<PieceRequest> auto& it) {
    codec(it.id, it.offset);
}
void fields(auto& codec, Like<PieceReply> auto& it) {
    codec(it.id, it.offset, it.total);
    codec.bytes(it.bytes, chunk_bytes);
}
void fields(auto& codec, Like<PieceChallenge> auto& it) {
    codec(it.id, it.nonce);
}
void fields(auto& codec, Like<ChallengeReply> auto& it) {
    codec(it.id, it.hash);
}
void fields(auto& codec, Like<EarlierRequest> auto& it) {
    codec(it.upto, it.offset);
}
void fields(auto& codec, Like<EarlierReply> auto& it) {
    codec(it.upto, it.offset, it.total);
    codec.bytes(it.bytes, chunk_bytes);
}
void fields(auto& codec, Like<JournalNotice> auto& it) {
    codec(it.mine, it.yours);
}
void fields(auto& codec, Like<Echo> auto& it) {
    codec(it.number, it.is_reply);
}
void fields(auto& codec, Like<FeedRequest> auto& it) {
    codec(it.from);
}
void fields(auto& codec, Like<FeedReply> auto& it) {
    codec(it.from);
    codec.list(it.blocks, reply_blocks_max);
}
void fields(auto& codec, Like<ReadRequest> auto& it) {
    codec(it.round);
}
void fields(auto& codec, Like<ReadReply> auto& it) {
    codec(it.round, it.height);
}
void fields(auto& codec, Like<ShortProposal> auto& it) {
    codec(it.number);
    codec.bytes(it.before, envelope_bytes_max);
    codec.bytes(it.after, envelope_bytes_max);
    codec.list(it.prefixes, chain::payload_transactions_max);
    codec.list(it.included, chain::payload_transactions_max,
               [&](auto& raw) { codec.bytes(raw, chain::transaction_bytes_max); });
    codec(it.checksum);
    codec.expect([&] { return std::ranges::count(it.prefixes, 0U) == std::ssize(it.included); });
}
void fields(auto& codec, Like<MissingRequest> auto& it) {
    codec(it.number);
    codec.list(it.indexes, chain::payload_transactions_max);
}
void fields(auto& codec, Like<RecoveryMessage> auto& it) {
    codec.rest(it.bytes);
}

Result<Message> decode_message(ByteView bytes) {
    ByteReader in(bytes);
    Message message;
    in.tag(message);
    const bool fits =
        !std::holds_alternative<HistoryReply>(message) || in.left() <= history_bytes_max;
    if (!fits) in.fail_with(codec_errc::bad_value);
    in(message);
    TRY(in.finish());
    return message;
}

Buffer encode_message(const Message& message) {
    ByteWriter out(256);
    out.tag(message);
    out(message);
    return make_buffer(out.take());
}

namespace {

template <class Kind, size_t at = 0>
constexpr size_t tag_of() {
    if constexpr (std::is_same_v<std::variant_alternative_t<at, Message>, Kind>)
        return at;
    else
        return tag_of<Kind, at + 1>();
}

template <class... Kinds>
bool is_any_of(size_t tag) {
    return ((tag == tag_of<Kinds>()) || ...);
}

}  // namespace

bool can_be_missed(ByteView message) {
    return !message.empty() &&
           is_any_of<Transactions, BlocksRequest, SnapshotRequest, ChunkRequest,
                     CertificatesRequest, HistoryRequest, PieceRequest, EarlierRequest>(
               message.front());
}

bool is_worth_a_post(ByteView message) {
    return !message.empty() &&
           is_any_of<Attestations, chain::Certificate, AttestationRetry, CertificatesRequest,
                     Certificates, RulesKnown>(message.front());
}

}  // namespace holdfast::node
