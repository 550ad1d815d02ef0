// The records themselves determine where a chunk ends, not a fixed size: so a change in one place
// moves no boundary elsewhere.
#include "app/backup/vault_parts.h"

#include <fmt/format.h>

#include "age/file.h"
#include "app/backup/backup.h"
#include "archive/range.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "env/limits.h"
#include "ledger/history/block_records.h"
#include "ledger/state/store_layout.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

constexpr size_t chunk_bytes_min = 128 << 10, chunk_bytes_usual = 1 << 19,
                 chunk_bytes_max = 8 << 20;
constexpr size_t record_bytes_max = env::stored_bytes_max;
constexpr size_t parts_between_notes = 32;

std::string name_of_part(const Hash32& hash) {
    const std::string hex = to_hex(hash.view());
    return fmt::format("chunks/{}/{}", hex.substr(0, 2), hex);
}

/// A larger record ends a chunk more often, so chunks have the same size on average. `hash`: of the
/// record's key.
bool ends_chunk(const Hash32& hash, size_t record_bytes) {
    constexpr unsigned scale = 63 - 19;
    static_assert(chunk_bytes_usual == 1 << 19);
    const uint64_t roll = ByteReader(hash.view()).u64() / 2;
    return roll < uint64_t{std::min(record_bytes, chunk_bytes_usual)} << scale;
}

/// Checks them now: otherwise, an error would only show once they are needed.
Result<Bytes> fetch_from_origin(const archive::Manifest& range, const BackupOrigin& origin) {
    auto bytes = TRY(origin.old_blocks(range.from));
    const auto cut = archive::cut_range(range.number, range.from, range.upto, bytes, range.code());
    if (cut.manifest == range) return bytes;
    return fail(errc::backup_damaged, fmt::format("the answer has wrong data for blocks {} to {}",
                                                  range.from, range.upto));
}

}  // namespace

void HistoryRecords::look_at(ByteView key, ByteView value) {
    namespace keys = ledger::keys;
    const std::string_view name = text_of(key);
    if (name == keys::certified || name == keys::final)
        certified_ = std::max(certified_, Height(ByteReader(value).u64()));
    if (name == keys::recoveries || name == keys::recoveries_reached) append(recoveries_, value);
}

Hash32 HistoryRecords::hash_with(ByteView header) const {
    return crypto::sha256(ledger::keys::joined(header, recoveries_));
}

VaultParts::VaultParts(storage::Objects& vault, const VaultBackup* before, const PartCipher* cipher,
                       AddedBackup& made)
    : vault_(vault), cipher_(cipher), made_(made) {
    // With other ends, the sizes of the parts tell nothing about their content.
    if (cipher != nullptr) hash_of_key_ = crypto::PrefixedSha256(cipher->secret_for("ends").view());
    if (before == nullptr) return;
    if (before->encrypted) {
        // Otherwise a change there would spoil all later backups.
        if (cipher == nullptr ||
            before->encrypted->seal != cipher->seal(sealed_text(*before->encrypted)))
            return;
        known_ = before->encrypted->parts;
        known_ranges_ = before->encrypted->ranges;
        return;
    }
    for (const Hash32& chunk : before->chunks) known_.emplace(chunk, chunk);
    for (const VaultRange& range : before->ranges) known_ranges_.emplace(range.manifest, range);
}

Status VaultParts::begin(bool is_first) {
    const auto bytes = vault_.get(std::string(unfinished_parts));
    if (bytes && *bytes) {
        const EncryptedBackup noted = read_noted(**bytes);
        if (noted.key == key_name() && noted.seal == seal_of(noted)) new_parts_ = noted.parts;
        if (cipher_ == nullptr)
            std::erase_if(new_parts_, [](const auto& part) { return part.first != part.second; });
    }
    noted_parts_ = new_parts_.size();
    known_.insert(new_parts_.begin(), new_parts_.end());
    // Shows even after an interruption that there are parts in clear.
    return is_first && cipher_ == nullptr ? put_noted() : Status();
}

void VaultParts::finish() {
    // It only saves work.
    static_cast<void>(vault_.put(std::string(unfinished_parts), {}));
}

Hash32 VaultParts::seal_of(const EncryptedBackup& noted) const {
    return cipher_ == nullptr ? Hash32{} : cipher_->seal(sealed_text(noted));
}

Status VaultParts::put_noted() {
    EncryptedBackup noted{
        .list = {}, .key = key_name(), .ledger = {}, .parts = new_parts_, .ranges = {}, .seal = {}};
    noted.seal = seal_of(noted);
    return vault_.put(std::string(unfinished_parts), view_of(to_text(noted)));
}

Status VaultParts::note_parts() {
    if (noted_parts_ == new_parts_.size()) return {};
    noted_parts_ = new_parts_.size();
    return put_noted();
}

Hash32 VaultParts::key_name() const {
    return cipher_ == nullptr ? Hash32{} : cipher_->key_name();
}

Status VaultParts::add(ByteView piece) {
    ByteReader in(piece);
    while (in.left() > 0) {
        const size_t before = in.left();
        const auto column = static_cast<env::Column>(in.u8());
        const ByteView key = in.bytes(record_bytes_max), value = in.bytes(record_bytes_max);
        if (in.failed()) return fail(storage::errc::bad_copy, "a piece is malformed");
        if (column == env::Column::meta) {
            // A restore would finish it, and so delete the blocks that this backup lists.
            if (equal(key, view_of(ledger::keys::importing)))
                return fail(errc::backup_unfinished,
                            "the node has not finished installing a snapshot: let it run first");
            archived_.look_at(key, value);
            history_.look_at(key, value);
            if (equal(key, view_of(ledger::keys::head)))
                if (const auto head = ledger::decode_head(value))
                    made_.backup.height = head->height;
        }
        if (column == env::Column::blocks &&
            equal(key, block_part(ledger::keys::BlockPart::header, history_.certified())))
            made_.backup.end = {.certified = history_.certified(),
                                .history = label_of(history_.hash_with(value))};
        const size_t size = before - in.left();
        append(chunk_, piece.subspan(piece.size() - before, size));
        if (chunk_.size() >= chunk_bytes_max ||
            (chunk_.size() >= chunk_bytes_min && ends_chunk(hash_of_key_(key), size)))
            TRY(end_chunk());
    }
    return {};
}

Status VaultParts::end_records() {
    return chunk_.empty() ? Status() : end_chunk();
}

Status VaultParts::end_chunk() {
    const auto part = TRY(put(chunk_));
    if (cipher_ != nullptr) made_.backup.encrypted->parts.insert(part);
    made_.backup.bytes += chunk_.size();
    made_.backup.chunks.push_back(part.second);
    chunk_.clear();
    return {};
}

Hash32 VaultParts::label_of(const Hash32& hash) const {
    return cipher_ == nullptr ? hash : cipher_->label(hash);
}

// Only the content shows damage: the checksums of buckets are optional, and differ between servers.
// A part that cannot be read, as on a bad sector or in cold storage, is of no use to a restore.
Result<bool> VaultParts::is_intact(const Hash32& hash) {
    if (const auto seen = intact_.find(hash); seen != intact_.end()) return seen->second;
    const auto part = read_part(vault_, hash);
    if (!part && part.error().code == storage::errc::bucket_unreachable)
        return std::unexpected(part.error());
    if (!part) ++made_.lost_parts;
    intact_.emplace(hash, part.has_value());
    return part.has_value();
}

Result<std::pair<Hash32, Hash32>> VaultParts::put(ByteView bytes) {
    const Hash32 label = label_of(crypto::sha256(bytes));
    auto known = known_.find(label);
    if (known == known_.end() || !TRY(is_intact(known->second))) {
        const Hash32 hash = TRY(cipher_ == nullptr ? put_part(vault_, bytes)
                                                   : put_part(vault_, cipher_->encrypt(bytes)));
        made_.new_bytes += bytes.size();
        intact_.insert_or_assign(hash, true);
        known = known_.insert_or_assign(label, hash).first;
        new_parts_.insert_or_assign(label, hash);
        // Less often as the list grows, so that all lists together stay small.
        if (new_parts_.size() >= noted_parts_ + noted_parts_ / 4 + parts_between_notes)
            TRY(note_parts());
    }
    return *known;
}

// From the newest down, as they are restored. Ranges of an earlier backup stay listed, even if this
// node has them or cannot use them: so they are requested again only if the place loses them.
Status VaultParts::add_old_blocks(BackupOrigin& origin,
                                  const std::function<void(uint64_t)>& progress) {
    Height first = archived_.lowest_block();
    origin.store_bytes =
        std::max(origin.store_bytes, made_.backup.bytes + archived_.bytes_missing());
    Error why{.code = errc::backup_damaged, .detail = "the archive lacks earlier ones"};
    for (const auto& [from, range] : archived_.all()) {
        const bool is_next = from < first && range.manifest.upto.next() >= first;
        const Hash32 label = label_of(range.name);
        auto known = known_ranges_.find(label);
        if (known != known_ranges_.end() && !TRY(is_intact(known->second.hash)))
            known = known_ranges_.end();
        if (known == known_ranges_.end() && is_next) {
            const auto bytes = fetch_from_origin(range.manifest, origin);
            if (!bytes) {
                why = bytes.error();
                continue;
            }
            const Hash32 hash = TRY(put(*bytes)).second;
            const VaultRange added{.manifest = label,
                                   .hash = hash,
                                   .bytes = bytes->size(),
                                   .from = from,
                                   .upto = range.manifest.upto};
            known = known_ranges_.insert_or_assign(label, added).first;
        }
        if (known == known_ranges_.end()) continue;
        if (cipher_ != nullptr) made_.backup.encrypted->ranges.insert(*known);
        made_.backup.ranges.push_back(known->second);
        made_.backup.ranges.back().manifest = range.name;
        made_.backup.bytes += known->second.bytes;
        progress(made_.backup.bytes);
        if (is_next) first = from;
    }
    const bool is_complete = first <= archived_.founding_block().next();
    if (!is_complete) note_missing_blocks(origin, first, why);
    made_.backup.first_block = is_complete ? Height{} : first;
    return {};
}

Result<Hash32> put_part(storage::Objects& vault, ByteView bytes) {
    const Hash32 hash = crypto::sha256(bytes);
    TRY(vault.put(name_of_part(hash), bytes));
    return hash;
}

Result<Bytes> read_part(storage::Objects& vault, const Hash32& hash,
                        const age::Identities* identities) {
    auto part = TRY(vault.get(name_of_part(hash)));
    if (!part) return fail(errc::backup_damaged, name_of_part(hash) + " is missing");
    if (crypto::sha256(*part) != hash)
        return fail(errc::backup_damaged, name_of_part(hash) + " was changed");
    if (identities == nullptr) return std::move(*part);
    auto plain = age::decrypt(*part, *identities);
    if (!plain && plain.error().code == age::errc::damaged)
        return fail(errc::backup_damaged,
                    fmt::format("{}: {}", name_of_part(hash), plain.error().detail));
    return plain;
}

}  // namespace holdfast::app
