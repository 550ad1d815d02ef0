// The lists of backups: each names the previous one, and all its parts.
#include "app/backup/vault.h"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>

#include "age/file.h"
#include "app/backup/vault_parts.h"
#include "base/time.h"
#include "base/web_text.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr std::string_view latest = "latest";

constexpr std::string_view encryption_notice =
    "The backups of a Holdfast ledger are here, encrypted in the format of the program `age`.\n"
    "list them:     holdfast backup list THIS_PLACE\n"
    "check them:    holdfast backup check THIS_PLACE\n"
    "restore one:   holdfast restore THIS_PLACE --identity FILE --out NEW_FOLDER\n"
    "FILE has the secret key for one of the recipients. Nothing else opens them.\n";

/// "2026-12-20T23-59-58.123-4711": sorts by time, and is a valid file name everywhere.
std::string name_for(WallMillis time_ms, Height height) {
    std::string time = utc_text(time_ms).substr(0, std::string_view("2026-12-20 23:59:58").size());
    std::ranges::replace(time, ' ', 'T');
    std::ranges::replace(time, ':', '-');
    return fmt::format("{}.{:03}-{}", time, time_ms % 1000, height);
}

bool is_damage(const Error& error) {
    return error.code == errc::backup_damaged || error.code == errc::no_backup;
}

/// Only the missing entry names the one before it. So this reads all that are there.
Result<BackupList> list_without(Error missing, BackupList newer, storage::Objects& vault) {
    if (!is_damage(missing)) return std::unexpected(std::move(missing));
    const auto names = TRY(vault.names_in("backups"));
    const bool has_latest = missing.code == errc::backup_damaged || !newer.backups.empty();
    BackupList list;
    if (!names) {
        list = std::move(newer);
        if (has_latest)
            missing.detail += "; a program for S3 can list earlier backups, in the folder backups";
    } else {
        for (const std::string& name : *names | std::views::reverse) {
            auto backup = find_backup(vault, name);
            if (backup)
                list.backups.push_back(std::move(*backup));
            else if (is_damage(backup.error()))
                list.problems.insert(backup.error().detail);
            else
                return std::unexpected(backup.error());
        }
    }
    if (list.backups.empty()) return std::unexpected(std::move(missing));
    list.problems.insert(has_latest ? missing.detail : "`latest` is missing");
    return list;
}

/// The newest backup whose parts this machine can recognise. Null: there is none among the newest,
/// or those in between are damaged.
Result<std::optional<VaultBackup>> find_known(storage::Objects& vault,
                                              std::optional<VaultBackup> newest,
                                              const PartCipher& cipher) {
    constexpr int looked_at_max = 100;
    for (int i = 0; newest && newest->encrypted->key != cipher.key_name(); ++i) {
        if (i == looked_at_max || newest->previous.empty()) return std::optional<VaultBackup>();
        auto earlier = find_backup(vault, newest->previous);
        if (!earlier && !is_damage(earlier.error())) return std::unexpected(earlier.error());
        newest = earlier && earlier->encrypted ? std::optional(std::move(*earlier)) : std::nullopt;
    }
    return newest;
}

/// The full backup that `backup` is or needs: only that has parts to share. Null: it is lost.
Result<std::optional<VaultBackup>> find_full(storage::Objects& vault, const VaultBackup& backup) {
    auto needed = backups_needed_by(vault, backup);
    if (needed) return std::optional(std::move(needed->front()));
    if (is_damage(needed.error())) return std::optional<VaultBackup>();
    return std::unexpected(needed.error());
}

/// Whether the next backup can be written to a vault with this newest one. An encrypted vault
/// starts with its marker: even after an interruption, no other backup is written there.
Status prepare(storage::Objects& vault, const VaultBackup* newest, const PartCipher* cipher) {
    const bool is_encrypted =
        newest != nullptr ? newest->encrypted.has_value() : TRY(is_encrypted_vault(vault));
    if (cipher == nullptr)
        return is_encrypted ? fail(errc::no_recipient, "the backups there are encrypted")
                            : Status();
    if (is_encrypted) return {};
    const auto parts = TRY(vault.names_in("chunks"));
    const auto begun = TRY(vault.get(std::string(unfinished_parts)));
    if (newest != nullptr || (parts && !parts->empty()) || (begun && !begun->empty()))
        return fail(errc::backup_not_empty, "the backups there are not encrypted");
    return vault.put(std::string(encrypted_marker), view_of(encryption_notice));
}

/// Fails unless the place has the backup's list, as `text`, and an encrypted one's own list too.
Status read_back_list(storage::Objects& vault, const VaultBackup& backup, std::string_view text) {
    if (!vault.can_read_back()) return {};
    const auto found = TRY(vault.get("backups/" + backup.name));
    if (!found || text_of(*found) != text)
        return fail(
            errc::backup_damaged,
            fmt::format("backups/{} was written, but the place does not return it", backup.name));
    if (backup.encrypted) TRY(read_part(vault, backup.encrypted->list));
    return {};
}

/// Finds the backup as `restore` does, which also shows whether this program can read the list.
Status read_back_latest(storage::Objects& vault, const std::string& name) {
    if (!vault.can_read_back()) return {};
    const auto found = find_backup(vault, {});
    if (!found && !is_damage(found.error())) return std::unexpected(found.error());
    if (found && found->name == name) return {};
    return fail(errc::backup_damaged,
                fmt::format("`latest` was written, but does not lead to backup {}: {}", name,
                            found ? "it names " + found->name : found.error().detail));
}

/// Before `latest` names it: a missing list there would stop all later backups.
Status put_list(storage::Objects& vault, VaultBackup& backup, const PartCipher* cipher) {
    std::string text = to_text(backup);
    if (cipher != nullptr) {
        backup.encrypted->list = TRY(put_part(vault, cipher->encrypt(view_of(text))));
        backup.encrypted->seal = cipher->seal(sealed_text(*backup.encrypted));
        text = public_text(backup);
    }
    TRY(vault.put("backups/" + backup.name, view_of(text)));
    return read_back_list(vault, backup, text);
}

Result<VaultBackup> unlock(storage::Objects& vault, VaultBackup locked,
                           const age::Identities& identities) {
    const Bytes text = TRY(read_part(vault, locked.encrypted->list, &identities));
    VaultBackup backup = TRY(read_backup(locked.name, text));
    if (backup.is_locked) return fail(errc::backup_damaged, "backups/" + locked.name);
    backup.encrypted = std::move(locked.encrypted);
    return backup;
}

}  // namespace

Result<std::unique_ptr<storage::Objects>> open_location(const std::string& place) {
    auto as_written = TRY(storage::open_objects(place));
    const std::string decoded = percent_decoded(place);
    if (!storage::is_bucket(place) || decoded == place) return as_written;
    const auto has_backups = [](storage::Objects& vault) -> Result<bool> {
        const auto newest = vault.get(std::string(latest));
        if (newest) return newest->has_value();
        // The keys may be valid for one of the two folders only.
        if (newest.error().code == storage::errc::bucket_refused) return false;
        return std::unexpected(newest.error());
    };
    if (TRY(has_backups(*as_written))) return as_written;
    auto earlier = TRY(storage::open_objects(decoded));
    if (TRY(has_backups(*earlier))) return earlier;
    return as_written;
}

Result<AddedBackup> add_backup(storage::Objects& vault, BackupOrigin& origin, WallMillis now_ms,
                               const std::function<void(uint64_t)>& progress,
                               const PartCipher* cipher) {
    VaultBackup draft;
    draft.time_ms = now_ms;
    return add_full_backup(vault, origin, std::move(draft), progress, cipher);
}

Result<AddedBackup> add_full_backup(storage::Objects& vault, BackupOrigin& origin,
                                    VaultBackup draft,
                                    const std::function<void(uint64_t)>& progress,
                                    const PartCipher* cipher) {
    auto found = find_backup(vault, {});
    if (!found && found.error().code != errc::no_backup) return std::unexpected(found.error());
    std::optional<VaultBackup> last;
    if (found) last = std::move(*found);
    TRY(prepare(vault, last ? &*last : nullptr, cipher));
    AddedBackup added{.backup = std::move(draft)};
    added.backup.previous = last ? last->name : "";
    const Hash32 genesis = chain::genesis_hash(origin.genesis);
    bool is_other = last && !cipher && chain::genesis_hash(last->genesis) != genesis;
    if (cipher != nullptr) {
        const bool is_same = !last || last->encrypted->key == cipher->key_name();
        const bool has_backups = last.has_value();
        last = TRY(find_known(vault, std::move(last), *cipher));
        added.is_stranger = has_backups && !last;
        added.has_other_recipients = !is_same && last.has_value();
        is_other = last && last->encrypted->ledger != cipher->label(genesis);
        added.backup.encrypted = {.key = cipher->key_name(), .ledger = cipher->label(genesis)};
    }
    if (is_other) return fail(errc::backup_not_empty, "the backups there belong to another ledger");
    if (last) last = TRY(find_full(vault, *last));
    added.backup.genesis = origin.genesis;
    added.backup.config = without_passes(origin.config);
    VaultParts parts(vault, last ? &*last : nullptr, cipher, added);
    TRY(parts.begin(added.backup.previous.empty()));
    const Status copied = each_piece(origin, [&](ByteView piece) -> Status {
        TRY(parts.add(piece));
        progress(added.backup.bytes);
        return {};
    });
    // If the place itself failed, the parts were noted before.
    if (!copied) static_cast<void>(parts.note_parts());
    TRY(copied);
    TRY(parts.end_records());
    TRY(parts.add_old_blocks(origin, progress));
    TRY(publish_backup(vault, added.backup, cipher));
    parts.finish();
    return added;
}

Status publish_backup(storage::Objects& vault, VaultBackup& backup, const PartCipher* cipher) {
    backup.name = name_for(backup.time_ms, backup.height);
    TRY(put_list(vault, backup, cipher));
    TRY(vault.put(std::string(latest), view_of(backup.name)));
    return read_back_latest(vault, backup.name);
}

Result<VaultBackup> find_backup(storage::Objects& vault, const std::string& name,
                                const age::Identities& identities) {
    std::string wanted = name;
    if (wanted.empty()) {
        const auto newest = TRY(vault.get(std::string(latest)));
        if (!newest) return fail(errc::no_backup, "there is no backup there");
        wanted = text_of(*newest);
    }
    const auto bytes = TRY(vault.get("backups/" + wanted));
    // A place with a damaged list is not an empty one: add_backup would forget the other backups.
    if (!bytes && name.empty())
        return fail(errc::backup_damaged,
                    fmt::format("backups/{} is missing, which `latest` names", wanted));
    if (!bytes) return fail(errc::no_backup, "there is no backup " + wanted);
    auto backup = TRY(read_backup(wanted, *bytes));
    if (!backup.is_locked || identities.empty()) return backup;
    return unlock(vault, std::move(backup), identities);
}

Result<std::vector<VaultBackup>> backups_needed_by(storage::Objects& vault,
                                                   const VaultBackup& backup,
                                                   const age::Identities& identities) {
    std::vector<VaultBackup> needed{backup};
    std::set<std::string> seen{"", backup.name};
    while (needed.back().is_increment) {
        const std::string name = needed.back().previous;
        if (!seen.insert(name).second)
            return fail(errc::backup_damaged, "backups/" + name + " is listed twice");
        auto earlier = find_backup(vault, name, identities);
        if (!earlier && earlier.error().code == errc::no_backup)
            return fail(
                errc::backup_damaged,
                fmt::format("backups/{} is missing, which backup {} needs", name, backup.name));
        needed.push_back(TRY(std::move(earlier)));
    }
    std::ranges::reverse(needed);
    return needed;
}

Result<BackupList> list_backups(storage::Objects& vault) {
    BackupList list;
    std::set<std::string> seen;
    for (std::string next; list.backups.empty() || !next.empty();) {
        auto backup = find_backup(vault, next);
        if (!backup) return list_without(std::move(backup.error()), std::move(list), vault);
        next = backup->previous;
        list.backups.push_back(std::move(*backup));
        // A list that leads back to itself has no end.
        if (!next.empty() && !seen.insert(next).second)
            return fail(errc::backup_damaged, "backups/" + next + " is listed twice");
    }
    return list;
}

Result<BackupOrigin> origin_in_vault(std::shared_ptr<storage::Objects> vault,
                                     const VaultBackup& backup, const age::Identities& identities) {
    if (backup.is_locked) return fail(errc::backup_locked, "backup " + backup.name);
    const auto read = [vault = std::move(vault), identities,
                       is_encrypted = backup.encrypted.has_value()](const Hash32& part) {
        return read_part(*vault, part, is_encrypted ? &identities : nullptr);
    };
    return BackupOrigin{
        .name = "backup " + backup.name,
        .genesis = backup.genesis,
        .config = backup.config,
        .store_bytes = backup.bytes,
        .note = {},
        .next = [read, chunks = backup.chunks,
                 at = size_t{0}]() mutable -> Result<std::optional<Bytes>> {
            if (at == chunks.size()) return std::optional<Bytes>();
            return std::optional(TRY(read(chunks[at++])));
        },
        .old_blocks = [read, ranges = backup.ranges](Height height) -> Result<Bytes> {
            const auto range = std::ranges::find_if(ranges, [height](const VaultRange& one) {
                return one.from <= height && height <= one.upto;
            });
            if (range != ranges.end()) return read(range->hash);
            return fail(errc::backup_damaged, "this backup was made without those before it");
        }};
}

Status check_backup(storage::Objects& vault, const VaultBackup& backup,
                    const std::function<void(uint64_t)>& progress,
                    const age::Identities& identities) {
    std::vector<Hash32> parts = backup.chunks;
    for (const VaultRange& range : backup.ranges) parts.push_back(range.hash);
    if (backup.is_locked) parts.push_back(backup.encrypted->list);
    const bool is_open = backup.encrypted && !backup.is_locked;
    uint64_t read = 0;
    for (const Hash32& hash : parts) {
        const auto part = TRY(read_part(vault, hash, is_open ? &identities : nullptr));
        progress(read += part.size());
    }
    return {};
}

Result<bool> is_encrypted_vault(storage::Objects& vault) {
    return TRY(vault.get(std::string(encrypted_marker))).has_value();
}

Error as_backup_error(Error error) {
    if (error.code == storage::errc::damaged) error.code = errc::backup_damaged;
    return error;
}

}  // namespace holdfast::app
