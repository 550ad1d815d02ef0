// The codec of reports, attachments and the record on disk.
#include "node/recover/report.h"

#include "crypto/hash.h"
#include "journal/journal.h"

namespace holdfast::node {
namespace {

/// Members, followers and observers together.
constexpr size_t participants_max = 2 * chain::members_max;
constexpr size_t journal_records_max = 1 << 26;

void journal_fields(auto& codec, auto& journals) {
    codec.list(journals, reported_journals_max, [&](auto& records) {
        codec.list(records, journal_records_max, [&](auto& one) {
            codec(one.token);
            codec.bytes(one.bytes, journal::record_bytes_max);
        });
    });
}

/// Whether the plan's name covers its list of numbers.
bool has_numbers_of(const SharedPlan& plan) {
    return chain::is_restart(plan.recovery)
               ? plan.recovery.between.back() == number_of_restart(plan.numbers)
               : plan.numbers.empty();
}

}  // namespace

void fields(auto& codec, Like<AttachmentName> auto& it) {
    codec(it.hash, it.length_bytes);
    codec.expect([&] { return it.length_bytes <= attachment_bytes_max; }, codec_errc::too_long);
}
void fields(auto& codec, Like<ResumePoint> auto& it) {
    codec(it.height);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
}
void fields(auto& codec, Like<SharedPlan> auto& it) {
    codec(it.recovery);
    // Recovery::block_at relies on the number of hashes.
    codec.expect([&] {
        return chain::decode_recoveries(chain::encode_recoveries({it.recovery})).has_value();
    });
    codec.list(it.numbers, participants_max);
    codec(it.blocks, it.needs_restart);
    codec.expect([&] { return has_numbers_of(it); });
}
void fields(auto& codec, Like<Report> auto& it) {
    codec(it.run, it.serial, it.number, it.certified, it.head, it.is_complete, it.blocks,
          it.journals, it.resume, it.resume_by_observer, it.has_unread_journal, it.has_damaged_copy,
          it.keeps_votes);
    codec.list(it.voting_keys, reported_keys_max);
    codec.bytes(it.address, chain::endpoint_bytes_max);
    codec.list(it.lost, participants_max);
    codec.list(it.without, participants_max);
    codec.list(it.addresses, participants_max, [&](auto& one) {
        codec(one.first);
        codec.bytes(one.second, chain::endpoint_bytes_max);
    });
    codec(it.plan, it.stored, it.will_vote, it.is_done);
    codec.expect([&] { return !it.stored || it.plan == it.stored->recovery.name(); });
}
void fields(auto& codec, Like<AttachmentRequest> auto& it) {
    codec(it.hash, it.offset);
}
void fields(auto& codec, Like<AttachmentPart> auto& it) {
    codec(it.hash, it.offset);
    codec.bytes(it.bytes, chunk_bytes);
}
void fields(auto& codec, Like<RecoveryRecord> auto& it) {
    codec(it.number, it.plan);
    codec.list(it.blocks, chain::uncertified_max);
    codec(it.may_be_signed, it.is_approved, it.will_vote);
}

Hash32 number_of_restart(std::span<const Hash32> numbers) {
    ByteWriter out;
    out.list(numbers, participants_max);
    return crypto::sha256(out.take());
}

Buffer encode_exchange_message(const ExchangeMessage& message) {
    ByteWriter out;
    out.tag(message);
    out(message);
    const Bytes content = out.take();
    return encode_message(RecoveryMessage{content});
}

Result<ExchangeMessage> decode_exchange_message(ByteView bytes) {
    ByteReader in(bytes);
    ExchangeMessage message;
    in.tag(message);
    in(message);
    TRY(in.finish());
    return message;
}

Bytes encode_blocks(std::span<const SyncBlock> blocks) {
    ByteWriter out;
    out.list(blocks, chain::uncertified_max);
    return out.take();
}

Result<std::vector<SyncBlock>> decode_blocks(ByteView bytes) {
    ByteReader in(bytes);
    std::vector<SyncBlock> blocks;
    in.list(blocks, chain::uncertified_max);
    TRY(in.finish());
    return blocks;
}

Bytes encode_journals(std::span<const consensus::JournalRecords> journals) {
    ByteWriter out;
    journal_fields(out, journals);
    return out.take();
}

Result<std::vector<consensus::JournalRecords>> decode_journals(ByteView bytes) {
    ByteReader in(bytes);
    std::vector<consensus::JournalRecords> journals;
    journal_fields(in, journals);
    TRY(in.finish());
    return journals;
}

Bytes encode(const RecoveryRecord& record) {
    const Bytes content = encoded(record);
    ByteWriter out;
    out(crypto::sha256(content));
    out.raw(content);
    return out.take();
}

Result<RecoveryRecord> decode_recovery_record(ByteView bytes) {
    ByteReader in(bytes);
    const auto checksum = in.read<Hash32>();
    const ByteView content = in.rest();
    if (checksum != crypto::sha256(content)) return fail(codec_errc::bad_value, "wrong checksum");
    return decoded<RecoveryRecord>(content);
}

}  // namespace holdfast::node
