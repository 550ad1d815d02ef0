// No object lists the months or the segments, so the loss of one object hides no others. Readers
// try the names that are possible.
#include "app/backup/continuous_place.h"

#include <algorithm>
#include <chrono>
#include <ranges>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/responses.h"
#include "base/check.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr std::string_view month_file = "month.json";
/// No continuous backup is older. A clock that shows an earlier time writes to this month.
constexpr std::chrono::year_month earliest_month{std::chrono::year(2027), std::chrono::January};
/// A short tail is quickly restored, whatever the size of its base.
constexpr uint64_t tail_bytes_for_base_min = 16 << 20;

constexpr std::string_view continuous_notice =
    "A Holdfast node keeps its continuous backup here. Do not change, add or delete anything.\n"
    "list it:      holdfast backup list THIS_PLACE\n"
    "check it:     holdfast backup check THIS_PLACE\n"
    "restore it:   holdfast restore THIS_PLACE --out NEW_FOLDER\n"
    "If it is encrypted, add --identity FILE. After the loss of a quorum, run holdfast recover.\n";

std::chrono::year_month month_at(WallMillis time_ms) {
    using namespace std::chrono;
    const year_month_day day(floor<days>(sys_time<milliseconds>(milliseconds(time_ms))));
    return std::max(earliest_month, day.year() / day.month());
}

std::string name_of_month(std::chrono::year_month month) {
    return fmt::format("{:04}-{:02}", static_cast<int>(month.year()),
                       static_cast<unsigned>(month.month()));
}

bool is_name_of_month(std::string_view name) {
    const auto is_digit = [](char one) { return one >= '0' && one <= '9'; };
    return name.size() == 7 && name[4] == '-' && std::ranges::count_if(name, is_digit) == 6;
}

std::string in_month(const std::string& month, std::string_view name) {
    return month.empty() ? std::string(name) : fmt::format("{}/{}", month, name);
}

/// Each name that may be a month of the place, in order.
Result<std::vector<std::string>> possible_months(storage::Objects& place, WallMillis now_ms) {
    if (TRY(place.get(std::string(month_file)))) return std::vector<std::string>{""};
    if (auto names = TRY(place.names_in(""))) {
        std::erase_if(*names, [](const std::string& name) { return !is_name_of_month(name); });
        return std::move(*names);
    }
    std::vector<std::string> names;
    constexpr std::chrono::months one_month(1);
    for (auto month = earliest_month; month <= month_at(now_ms) + one_month; month += one_month)
        names.push_back(name_of_month(month));
    return names;
}

struct SavedMonth : BackupMonth {
    void read(Fields& json) { json("firstSegment", first_segment)("owner", owner); }
};

/// The newest first. A backup that a person has added to the month is no base.
Result<std::vector<BackupBase>> bases_in(storage::Objects& place, const std::string& month,
                                         std::vector<Error>& problems) {
    const auto note = [&](const std::string& problem) {
        problems.push_back({errc::backup_damaged, in_month(month, problem)});
    };
    std::vector<BackupBase> bases;
    auto list = list_backups(*storage::objects_in(place, month));
    if (!list && list.error().code == errc::backup_damaged)
        note(list.error().detail);
    else if (!list && list.error().code != errc::no_backup)
        return std::unexpected(list.error());
    if (!list) return bases;
    std::ranges::for_each(list->problems, note);
    for (VaultBackup& backup : list->backups)
        if (backup.first_segment) bases.push_back({.month = month, .backup = std::move(backup)});
    return bases;
}

/// Adds the month to `found`, if the place has it.
Status read_month(storage::Objects& place, const std::string& name, ContinuousBackup& found) {
    const std::string file = in_month(name, month_file);
    const auto text = TRY(place.get(file));
    const auto bases = TRY(bases_in(place, name, found.problems));
    if (!text && bases.empty()) return {};
    found.bases.insert(found.bases.begin(), bases.begin(), bases.end());
    auto saved = text ? decode_text<SavedMonth>(text_of(*text), file, errc::backup_damaged)
                      : fail(errc::backup_damaged, file + " is missing");
    if (saved) {
        saved->name = name;
        found.months.push_back(*saved);
        return {};
    }
    found.problems.push_back(saved.error());
    if (!bases.empty())
        found.months.push_back(
            {.name = name, .first_segment = *bases.back().backup.first_segment, .owner = {}});
    return {};
}

const BackupMonth& month_of_segment(const ContinuousBackup& backup, uint64_t number) {
    CHECK(!backup.months.empty(), "a continuous backup has a month");
    for (const BackupMonth& month : backup.months | std::views::reverse)
        if (month.first_segment <= number) return month;
    return backup.months.front();
}

Result<bool> has_segment(storage::Objects& place, const ContinuousBackup& backup, uint64_t number) {
    return TRY(place.get(name_of_segment(backup, number))).has_value();
}

/// A number from `missing` on that has a segment. It tries each of the nearest, and then ever
/// fewer, up to more than a month can have.
Result<std::optional<uint64_t>> find_later_segment(storage::Objects& place,
                                                   const ContinuousBackup& backup,
                                                   uint64_t missing) {
    constexpr uint64_t each_max = 16, distance_max = 1 << 25;
    for (uint64_t ahead = 0; ahead <= distance_max; ahead += ahead < each_max ? 1 : ahead / 2)
        if (TRY(has_segment(place, backup, missing + ahead))) return std::optional(missing + ahead);
    return std::optional<uint64_t>();
}

/// A number above `present` that has no segment, though the one before it has.
Result<uint64_t> find_missing_segment(storage::Objects& place, const ContinuousBackup& backup,
                                      uint64_t present) {
    constexpr uint64_t step_max = uint64_t{1} << 32;
    uint64_t step = 1;
    for (; step < step_max && TRY(has_segment(place, backup, present + step)); step *= 2)
        present += step;
    for (step /= 2; step > 0; step /= 2)
        if (TRY(has_segment(place, backup, present + step))) present += step;
    return present + 1;
}

/// The size of all segments so far. If the last one is lost, the count continues from the base.
uint64_t tail_bytes_of(const ContinuousBackup& backup) {
    return std::max(backup.last ? backup.last->tail_bytes : 0,
                    backup.bases.empty() ? 0 : backup.bases.front().backup.tail_bytes);
}

Status find_end_of_tail(storage::Objects& place, ContinuousBackup& backup) {
    // Each round passes a gap. The limit also ends the pursuit of a node that writes quickly.
    constexpr int rounds_max = 16;
    backup.next_segment = backup.months.back().first_segment;
    for (const BackupBase& base : backup.bases)
        backup.next_segment = std::max(backup.next_segment, *base.backup.first_segment);
    for (int round = 0; round < rounds_max; ++round) {
        const auto later = TRY(find_later_segment(place, backup, backup.next_segment));
        if (!later) break;
        backup.next_segment = TRY(find_missing_segment(place, backup, *later));
    }
    if (backup.next_segment <= 1) return {};
    auto last = get_segment(place, backup, backup.next_segment - 1);
    if (last) backup.last = std::move(last->label);
    return last || is_bad_segment(last.error()) ? Status() : std::unexpected(last.error());
}

}  // namespace

Hash32 backup_owner(const Hash32& genesis, NodeId node) {
    ByteWriter out;
    out.text("holdfast/backup-owner");
    out(genesis, node.value);
    return crypto::sha256(out.take());
}

Result<bool> is_continuous(storage::Objects& place) {
    if (TRY(place.get(std::string(continuous_marker)))) return true;
    return TRY(place.get(std::string(month_file))).has_value();
}

Result<std::optional<ContinuousBackup>> find_continuous(storage::Objects& place,
                                                        WallMillis now_ms) {
    // The marker may be lost, so only the backups of an ordinary vault rule months out.
    if (!TRY(is_continuous(place)))
        if (TRY(place.get("latest"))) return std::optional<ContinuousBackup>();
    ContinuousBackup found;
    const auto names = TRY(possible_months(place, now_ms));
    for (const std::string& name : names) TRY(read_month(place, name, found));
    if (found.months.empty()) return std::optional<ContinuousBackup>();
    TRY(find_end_of_tail(place, found));
    return std::optional(std::move(found));
}

std::string name_of_segment(const ContinuousBackup& backup, uint64_t number) {
    return in_month(month_of_segment(backup, number).name, fmt::format("tail/{}", number));
}

Result<StoredSegment> get_segment(storage::Objects& place, const ContinuousBackup& backup,
                                  uint64_t number) {
    const std::string name = name_of_segment(backup, number);
    const auto bytes = TRY(place.get(name));
    if (!bytes) return fail(errc::segment_missing, name + " is missing, but later ones are there");
    auto segment = TRY(storage::with_path(name, decode_stored_segment(*bytes)));
    const SegmentLabel& label = segment.label;
    if (label.owner != month_of_segment(backup, number).owner.value_or(label.owner))
        return fail(errc::segment_foreign, name + " belongs to another ledger or node");
    if (label.number != number)
        return fail(errc::segment_foreign,
                    fmt::format("{} is a copy of segment {}", name, label.number));
    return segment;
}

Status check_segments(storage::Objects& place, const ContinuousBackup& backup, uint64_t first) {
    for (uint64_t number = first; number < backup.next_segment; ++number)
        TRY(get_segment(place, backup, number));
    return {};
}

Result<ContinuousBackup> open_continuous(storage::Objects& place, const Hash32& owner,
                                         WallMillis now_ms) {
    const bool is_marked = TRY(place.get(std::string(continuous_marker))).has_value();
    if (!is_marked)
        for (const std::string_view name : {std::string_view("latest"), month_file})
            if (TRY(place.get(std::string(name))))
                return fail(errc::backup_not_empty,
                            "the place has other backups, and a continuous one needs its own");
    auto backup = TRY(find_continuous(place, now_ms)).value_or(ContinuousBackup{});
    for (const BackupMonth& month : backup.months)
        if (month.owner.value_or(owner) != owner)
            return fail(errc::backup_not_empty,
                        "the place has the continuous backup of another ledger or node");
    if (!is_marked) TRY(place.put(std::string(continuous_marker), view_of(continuous_notice)));
    if (backup.months.empty()) TRY(begin_month_if_due(place, backup, owner, now_ms));
    return backup;
}

Status begin_month_if_due(storage::Objects& place, ContinuousBackup& backup, const Hash32& owner,
                          WallMillis now_ms) {
    const std::string name = name_of_month(month_at(now_ms));
    if (!backup.months.empty() && name <= backup.months.back().name) return {};
    const std::string file = in_month(name, month_file);
    const std::string text = boost::json::serialize(boost::json::object{
        {"firstSegment", backup.next_segment}, {"owner", to_hex0x(owner.view())}});
    if (!TRY(place.put_new(file, view_of(text)))) {
        const Bytes there = TRY(place.get(file)).value_or(Bytes{});
        if (decode_text<SavedMonth>(text_of(there), file, errc::backup_damaged))
            return fail(errc::segment_foreign, file + " was written by another node");
        TRY(place.put(file, view_of(text)));
    }
    backup.months.push_back({.name = name, .first_segment = backup.next_segment, .owner = owner});
    return {};
}

Status append_segment(storage::Objects& place, ContinuousBackup& backup, const Hash32& owner,
                      const NewSegment& segment, const PartCipher* cipher) {
    CHECK(segment.note.size() <= segment_note_bytes_max, "a reader accepts the note");
    StoredSegment stored{.label = {.owner = owner,
                                   .number = backup.next_segment,
                                   .upto = segment.upto,
                                   .time_ms = segment.time_ms,
                                   .tail_bytes = tail_bytes_of(backup) + segment.content.size(),
                                   .content_hash = crypto::sha256(segment.content),
                                   .is_encrypted = cipher != nullptr,
                                   .note = segment.note},
                         .content = cipher == nullptr ? to_bytes(segment.content)
                                                      : cipher->encrypt(segment.content)};
    const std::string name = name_of_segment(backup, backup.next_segment);
    if (!TRY(place.put_new(name, encode_stored_segment(stored)))) {
        // Each encryption differs, so an earlier attempt has left other bytes.
        const auto there = get_segment(place, backup, backup.next_segment);
        if (!there && !is_bad_segment(there.error())) return std::unexpected(there.error());
        if (!there || there->label.content_hash != stored.label.content_hash)
            return fail(errc::segment_foreign, name + " is there already, with other content");
    }
    backup.last = std::move(stored.label);
    ++backup.next_segment;
    return {};
}

bool is_base_due(const ContinuousBackup& backup, const PartCipher* cipher) {
    if (backup.bases.empty() || backup.bases.front().month != backup.months.back().name)
        return true;
    const VaultBackup& base = backup.bases.front().backup;
    const Hash32 key = base.encrypted ? base.encrypted->key : Hash32{};
    if (key != (cipher == nullptr ? Hash32{} : cipher->key_name())) return true;
    return tail_bytes_of(backup) >= base.tail_bytes + std::max(base.bytes, tail_bytes_for_base_min);
}

Result<BackupBase> add_base(storage::Objects& place, const ContinuousBackup& backup,
                            BackupOrigin& origin, WallMillis now_ms, const PartCipher* cipher) {
    const std::string& month = backup.months.back().name;
    VaultBackup draft;
    draft.time_ms = now_ms;
    draft.first_segment = backup.next_segment;
    draft.tail_bytes = tail_bytes_of(backup);
    auto added = TRY(add_full_backup(
        *storage::objects_in(place, month), origin, std::move(draft), [](uint64_t) {}, cipher));
    return BackupBase{.month = month, .backup = std::move(added.backup)};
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
                                                   const ContinuousBackup& backup,
                                                   uint64_t months_kept) {
    std::vector<std::string> removed;
    if (months_kept == 0 || backup.months.size() <= months_kept || backup.bases.empty())
        return removed;
    const size_t old = backup.months.size() - months_kept;
    if (backup.bases.front().month < backup.months[old].name) return removed;
    TRY(check_base(place, backup.bases.front()));
    for (const BackupMonth& month : backup.months | std::views::take(old)) {
        // First the lists, so that no reader tries a base without parts. Last `month.json`, so that
        // the rest is found after an interruption.
        TRY(place.remove(in_month(month.name, "latest")));
        for (const std::string_view folder : {"backups", "chunks", "tail"})
            TRY(place.remove_all(in_month(month.name, folder)));
        TRY(place.remove_all(month.name));
        removed.push_back(month.name);
    }
    return removed;
}

}  // namespace holdfast::app
