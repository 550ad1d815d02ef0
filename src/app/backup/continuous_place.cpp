// No object lists the months or the segments: readers try the names that are possible.
#include "app/backup/continuous_place.h"

#include <algorithm>
#include <chrono>
#include <ranges>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/responses.h"
#include "app/config/keys.h"
#include "base/check.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr std::string_view bases_file = "bases.json";
/// No continuous backup is older. A clock that shows an earlier time writes to this month.
constexpr std::chrono::year_month earliest_month{std::chrono::year(2027), std::chrono::January};
constexpr size_t month_name_size = std::string_view("2027-01").size();
/// A short tail is quickly restored, whatever the size of its base.
constexpr uint64_t tail_bytes_for_base_min = 16 << 20;
/// So many neighbours of a missing or damaged segment are tried, one by one.
constexpr uint64_t neighbours_max = 16;

constexpr std::string_view continuous_notice =
    "A Holdfast node keeps its continuous backup here. Do not change, add or delete anything.\n"
    "list it:      holdfast backup list THIS_PLACE\n"
    "check it:     holdfast backup check THIS_PLACE\n"
    "restore it:   holdfast restore THIS_PLACE --out NEW_FOLDER\n"
    "If it is encrypted, add --identity FILE. After the loss of a quorum, run holdfast recover.\n";

std::chrono::year_month month_at(WallMillis time_ms) {
    const std::chrono::sys_time<std::chrono::milliseconds> time{std::chrono::milliseconds(time_ms)};
    const std::chrono::year_month_day day(std::chrono::floor<std::chrono::days>(time));
    return std::max(earliest_month, day.year() / day.month());
}

std::string name_of_month(std::chrono::year_month month) {
    return fmt::format("{:04}-{:02}", static_cast<int>(month.year()),
                       static_cast<unsigned>(month.month()));
}

bool is_name_of_month(std::string_view name) {
    const auto is_digit = [](char one) { return one >= '0' && one <= '9'; };
    return name.size() == month_name_size && name[4] == '-' &&
           std::ranges::count_if(name, is_digit) == month_name_size - 1;
}

std::string in_month(const std::string& month, std::string_view name) {
    return month.empty() ? std::string(name) : fmt::format("{}/{}", month, name);
}

/// A tail's name is its month, a dot, and its id.
TailFolder tail_folder_in(const std::string& month, const std::string& tail) {
    std::string id = tail.substr(std::min(tail.size(), month_name_size + 1));
    // The name comes from the place, and must not lead out of it.
    std::erase_if(id, [](char one) { return one == '/' || one == '.'; });
    return {.tail = tail, .path = in_month(month, "tail/" + id)};
}

std::string name_of_segment(const TailFolder& folder, uint64_t number) {
    return fmt::format("{}/{}", folder.path, number);
}

Result<bool> has_object(storage::Objects& place, std::string_view name) {
    return TRY(place.get(std::string(name))).has_value();
}

/// Each name that may be a month of the place, in order. A folder can also have later ones.
Result<std::vector<std::string>> possible_months(storage::Objects& place,
                                                 std::chrono::year_month last) {
    if (auto names = TRY(place.names_in(""))) {
        std::erase_if(*names, [](const std::string& name) { return !is_name_of_month(name); });
        return std::move(*names);
    }
    std::vector<std::string> names;
    for (auto month = earliest_month; month <= last; month += std::chrono::months(1))
        names.push_back(name_of_month(month));
    return names;
}

struct SavedBases {
    struct Base {
        std::string name;
        SavedTailStart tail;
        void read(Fields& json) { json("name", name)("tail", tail); }
    };
    std::vector<Base> bases;
    void read(Fields& json) { json("bases", bases); }
};

bool is_lost_list(const Error& error) {
    return error.code == errc::backup_damaged || error.code == errc::no_backup;
}

/// From both lists. A backup that a person has added to the month is no base.
Result<ContinuousBackup> read_month(storage::Objects& place, const std::string& month) {
    const auto vault = storage::objects_in(place, month);
    auto listed = list_backups(*vault);
    if (!listed && !is_lost_list(listed.error())) return std::unexpected(listed.error());
    BackupList list = listed.value_or(BackupList{});
    if (!listed && listed.error().code != errc::no_backup)
        list.problems.insert(listed.error().detail);
    std::map<std::string, BackupBase, std::greater<>> bases;
    for (const VaultBackup& backup : list.backups)
        if (backup.tail) bases[backup.name] = {.month = month, .backup = backup};

    const auto text = TRY(vault->get(std::string(bases_file)));
    const auto saved =
        text ? decode_text<SavedBases>(text_of(*text), bases_file, errc::backup_damaged)
             : SavedBases{};
    if (!saved) list.problems.insert(saved.error().detail);
    const auto named = saved.value_or(SavedBases{}).bases;
    for (const auto& [name, tail] : named) {
        if (bases.contains(name)) continue;
        const auto backup = find_backup(*vault, name);
        if (!backup && !is_lost_list(backup.error())) return std::unexpected(backup.error());
        if (!backup) list.problems.insert(fmt::format("backups/{} is missing or damaged", name));
        BackupBase& base = bases[name] = {
            .month = month, .backup = backup.value_or(VaultBackup{}), .is_lost = !backup};
        base.backup.name = name;
        base.backup.tail = tail;
    }
    ContinuousBackup found;
    for (auto& [name, base] : bases) found.bases.push_back(std::move(base));
    for (const std::string& problem : list.problems)
        found.problems.push_back({errc::backup_damaged, in_month(month, problem)});
    return found;
}

Status put_bases_file(storage::Objects& vault, const std::vector<BackupBase>& bases) {
    boost::json::array all;
    for (const BackupBase& base : bases)
        all.push_back(
            boost::json::object{{"name", base.backup.name}, {"tail", json_of(*base.backup.tail)}});
    const std::string text = boost::json::serialize(boost::json::object{{"bases", std::move(all)}});
    return vault.put(std::string(bases_file), view_of(text));
}

/// A number from `missing` on that has a segment. It tries each of the nearest, and then ever
/// fewer, up to more than a month can have.
Result<std::optional<uint64_t>> find_later_segment(storage::Objects& place,
                                                   const TailFolder& folder, uint64_t missing) {
    constexpr uint64_t distance_max = 1 << 24;
    for (uint64_t ahead = 0; ahead <= distance_max; ahead += ahead < neighbours_max ? 1 : ahead)
        if (TRY(has_object(place, name_of_segment(folder, missing + ahead))))
            return std::optional(missing + ahead);
    return std::optional<uint64_t>();
}

/// A number from `present` on that has a segment, though the next one has none.
Result<uint64_t> find_last_segment(storage::Objects& place, const TailFolder& folder,
                                   uint64_t present) {
    constexpr uint64_t step_max = uint64_t{1} << 32;
    const auto has = [&](uint64_t number) {
        return has_object(place, name_of_segment(folder, number));
    };
    uint64_t step = 1;
    for (; step < step_max && TRY(has(present + step)); step *= 2) present += step;
    for (step /= 2; step > 0; step /= 2)
        if (TRY(has(present + step))) present += step;
    return present;
}

Result<bool> reaches_beyond(storage::Objects& place, const std::vector<BackupBase>& bases,
                            const LedgerReach& reach) {
    for (const BackupBase& base : bases)
        if (TRY(find_tail_extent(place, base)).last.reach > reach) return true;
    return false;
}

/// The lists go first, so that no reader tries a base without its parts.
Status remove_month(storage::Objects& place, const std::string& month) {
    TRY(place.remove(in_month(month, bases_file)));
    TRY(place.remove(in_month(month, "latest")));
    TRY(place.remove_all(in_month(month, "backups")));
    return place.remove_all(month);
}

}  // namespace

Result<bool> is_continuous(storage::Objects& place) {
    if (TRY(has_object(place, continuous_marker))) return true;
    return has_object(place, bases_file);
}

Result<std::optional<ContinuousBackup>> find_continuous(storage::Objects& place,
                                                        WallMillis now_ms) {
    const bool is_marked = TRY(has_object(place, continuous_marker));
    if (!is_marked && TRY(has_object(place, bases_file))) {
        auto month = TRY(read_month(place, ""));
        return std::optional(std::move(month));
    }
    // The marker may be lost, so only the backups of an ordinary vault rule months out.
    if (!is_marked && TRY(has_object(place, "latest"))) return std::optional<ContinuousBackup>();
    const auto months = TRY(possible_months(place, month_at(now_ms) + std::chrono::months(1)));
    ContinuousBackup found;
    for (const std::string& name : months | std::views::reverse) {
        auto month = TRY(read_month(place, name));
        std::ranges::move(month.bases, std::back_inserter(found.bases));
        std::ranges::move(month.problems, std::back_inserter(found.problems));
    }
    if (!is_marked && found.bases.empty()) return std::optional<ContinuousBackup>();
    return std::optional(std::move(found));
}

Result<std::vector<const BackupBase*>> bases_to_restore(const ContinuousBackup& backup,
                                                        const std::string& name) {
    std::vector<const BackupBase*> bases;
    for (const BackupBase& base : backup.bases)
        if (!base.is_lost && (name.empty() || base.backup.name == name)) bases.push_back(&base);
    std::ranges::stable_sort(bases, std::greater<>(),
                             [](const BackupBase* base) { return base->backup.tail->reach(); });
    if (!bases.empty()) return bases;
    if (!backup.problems.empty()) return std::unexpected(backup.problems.front());
    return fail(errc::no_backup, name.empty()
                                     ? "the continuous backup there has no complete base yet"
                                     : "there is no backup " + name);
}

TailFolder tail_folder_of(const BackupBase& base) {
    return tail_folder_in(base.month, base.backup.tail.value().name);
}

TailFolder tail_folder_of(const std::string& tail) {
    return tail_folder_in(tail.substr(0, month_name_size), tail);
}

Result<StoredSegment> get_segment(storage::Objects& place, const TailFolder& folder,
                                  uint64_t number) {
    const std::string name = name_of_segment(folder, number);
    const auto bytes = TRY(place.get(name));
    if (!bytes) return fail(node::errc::segment_missing, name + " is missing");
    auto segment = TRY(storage::with_path(name, decode_stored_segment(*bytes)));
    if (segment.label.tail != folder.tail)
        return fail(node::errc::segment_foreign, name + " belongs to another backup");
    if (segment.label.number != number)
        return fail(node::errc::segment_foreign,
                    fmt::format("{} is a copy of segment {}", name, segment.label.number));
    return segment;
}

Status check_segments(storage::Objects& place, const TailFolder& folder, uint64_t first,
                      uint64_t last) {
    for (uint64_t number = first; number <= last; ++number) TRY(get_segment(place, folder, number));
    return {};
}

Result<TailExtent> find_tail_extent(storage::Objects& place, const BackupBase& base) {
    // Each round passes a gap. The limit also ends the pursuit of a node that writes quickly.
    constexpr int rounds_max = 16;
    const TailFolder folder = tail_folder_of(base);
    TailExtent extent;
    for (int round = 0; round < rounds_max; ++round) {
        const auto later = TRY(find_later_segment(place, folder, extent.segments + 1));
        if (!later) break;
        extent.segments = TRY(find_last_segment(place, folder, *later));
    }
    extent.last.reach = base.backup.tail->reach();
    extent.last.time_ms = base.backup.time_ms;
    for (uint64_t back = 0; back < std::min(extent.segments, neighbours_max); ++back) {
        auto segment = get_segment(place, folder, extent.segments - back);
        if (!segment && is_bad_segment(segment.error())) continue;
        extent.last = TRY(std::move(segment)).label;
        break;
    }
    return extent;
}

Result<ContinuousBackup> open_continuous(storage::Objects& place, const Hash32& genesis,
                                         NodeId node, WallMillis now_ms) {
    // A hash, because an encrypted backup does not reveal its ledger.
    ByteWriter owner;
    owner.text("holdfast/backup-owner");
    owner(genesis, node.value);
    const std::string line =
        fmt::format("owner:        {}\n", to_hex(crypto::sha256(owner.take()).view()));
    const std::string marker(continuous_marker);
    if (!TRY(has_object(place, marker))) {
        for (const std::string_view of_others : {"latest", "config.toml"})
            if (TRY(has_object(place, of_others)))
                return fail(errc::backup_not_empty,
                            "the place has other backups, and a continuous one needs its own");
        TRY(place.put_new(marker, view_of(std::string(continuous_notice) + line)));
    }
    const Bytes text = TRY(place.get(marker)).value_or(Bytes{});
    if (!text_of(text).contains(line))
        return fail(errc::backup_not_empty,
                    marker + " shows that the place belongs to another ledger or node");
    return TRY(find_continuous(place, now_ms)).value_or(ContinuousBackup{});
}

std::string new_tail_name(WallMillis now_ms) {
    return fmt::format("{}.{:016x}", name_of_month(month_at(now_ms)), random_number());
}

const BackupBase* find_base(const ContinuousBackup& backup, const std::string& tail) {
    for (const BackupBase& base : backup.bases)
        if (!base.is_lost && base.backup.tail->name == tail) return &base;
    return nullptr;
}

Result<bool> names_tail(storage::Objects& place, const std::string& tail) {
    const auto text = TRY(place.get(in_month(tail.substr(0, month_name_size), bases_file)));
    return text && text_of(*text).contains(tail);
}

Result<std::optional<Bytes>> put_segment(storage::Objects& place, const node::TailCursor& cursor,
                                         const node::TailUpload& upload, uint64_t tail_bytes,
                                         WallMillis now_ms, bool is_encrypted) {
    CHECK(!cursor.attempts.empty(), "the cursor has the upload as its last attempt");
    const node::TailPosition& position = cursor.attempts.back().position;
    const SegmentLabel label{.tail = cursor.tail.name,
                             .number = upload.number,
                             .reach = {.recoveries = position.recoveries,
                                       .newest = position.reach.newest.height,
                                       .certified = position.reach.certified.height},
                             .time_ms = now_ms,
                             .tail_bytes = tail_bytes + upload.bytes->size(),
                             .is_encrypted = is_encrypted};
    const TailFolder folder = tail_folder_of(cursor.tail.name);
    const Bytes bytes = encode_stored_segment(label, *upload.bytes);
    if (TRY(place.put_new(name_of_segment(folder, upload.number), bytes)))
        return std::optional<Bytes>();
    auto there = get_segment(place, folder, upload.number);
    if (there) return std::optional(std::move(there->content));
    // No attempt has these bytes, so the writer ends this tail.
    if (is_bad_segment(there.error())) return std::optional(Bytes{});
    return std::unexpected(there.error());
}

bool is_base_due(const BackupBase& base, uint64_t tail_bytes, WallMillis now_ms,
                 const PartCipher* cipher) {
    const auto& encrypted = base.backup.encrypted;
    return base.month != name_of_month(month_at(now_ms)) ||
           (encrypted ? encrypted->key : Hash32{}) !=
               (cipher == nullptr ? Hash32{} : cipher->key_name()) ||
           tail_bytes >= std::max(base.backup.bytes, tail_bytes_for_base_min);
}

Result<BackupBase> add_base(storage::Objects& place, const node::TailCursor& begun,
                            BackupOrigin& origin, WallMillis now_ms, const PartCipher* cipher) {
    const std::string month = begun.tail.name.substr(0, month_name_size);
    const auto vault = storage::objects_in(place, month);
    auto bases = TRY(read_month(place, month)).bases;
    // A damaged list must not stop all backups of the month. `bases.json` keeps the earlier names.
    if (const auto last = find_backup(*vault, {});
        !last && last.error().code == errc::backup_damaged) {
        TRY(put_bases_file(*vault, bases));
        TRY(vault->remove("latest"));
    }
    VaultBackup draft;
    draft.time_ms = now_ms;
    draft.tail = {.name = begun.tail.name,
                  .recoveries = begun.stored.recoveries,
                  .height = begun.tail.base.height};
    auto added = TRY(add_full_backup(*vault, origin, std::move(draft), [](uint64_t) {}, cipher));
    bases.insert(bases.begin(), {.month = month, .backup = std::move(added.backup)});
    TRY(put_bases_file(*vault, bases));
    return std::move(bases.front());
}

Status check_base(storage::Objects& place, const BackupBase& base) {
    const auto vault = storage::objects_in(place, base.month);
    const auto backup = find_backup(*vault, base.backup.name);
    if (!backup && backup.error().code == errc::no_backup)
        return fail(errc::backup_damaged,
                    in_month(base.month, "backups/" + base.backup.name) + " is missing");
    return check_backup(*vault, TRY(backup), [](uint64_t) {});
}

Result<std::vector<std::string>> remove_old_months(storage::Objects& place,
                                                   const BackupBase& current,
                                                   uint64_t months_kept) {
    std::vector<std::string> removed;
    if (months_kept == 0) return removed;
    const auto months = TRY(possible_months(place, month_at(current.backup.time_ms)));
    uint64_t kept = 1;
    std::optional<LedgerReach> reach;  // of `current`, once it is checked
    for (const std::string& month : months | std::views::reverse) {
        if (month >= current.month) continue;
        const auto bases = TRY(read_month(place, month)).bases;
        if (kept < months_kept) {
            kept += bases.empty() ? 0U : 1U;
            continue;
        }
        if (!bases.empty() && !reach) {
            TRY(check_base(place, current));
            reach = TRY(find_tail_extent(place, current)).last.reach;
        }
        if (reach && TRY(reaches_beyond(place, bases, *reach))) continue;
        // Also a month without bases: it may have the rest of an interrupted removal.
        TRY(remove_month(place, month));
        if (!bases.empty()) removed.push_back(month);
    }
    return removed;
}

}  // namespace holdfast::app
