// Damage that a restore could do without still ends both commands with an error, because each copy
// that is lost leaves less to fall back on.
#include "app/commands/backup/continuous_report.h"

#include <boost/json.hpp>

#include "app/backup/segment_reader.h"
#include "app/commands/verbs.h"

namespace holdfast::app {
namespace {

ExitCode print_lost_lists(const ContinuousBackup& backup) {
    for (const Error& problem : backup.problems)
        print_err("holdfast: the list is incomplete: {}\n", problem.detail);
    return backup.problems.empty() ? ExitCode::ok : ExitCode::bad_data;
}

boost::json::object base_json(const BackupBase& base, const TailExtent& tail) {
    const VaultBackup& backup = base.backup;
    return {{"name", backup.name},
            {"time_ms", backup.time_ms},
            {"height", backup.tail->height.value},
            {"first_block", backup.first_block.value_or(Height{}).value},
            {"bytes", backup.bytes},
            {"month", base.month},
            {"tail",
             {{"segments", tail.segments},
              {"height", tail.last.reach.newest.value},
              {"certified", tail.last.reach.certified.value},
              {"time_ms", tail.last.time_ms},
              {"bytes", tail.last.tail_bytes}}}};
}

void print_base(const BackupBase& base, const TailExtent& tail) {
    const VaultBackup& backup = base.backup;
    const Height first = backup.first_block.value_or(Height{});
    if (base.is_lost)
        print_out("{}  this base is lost\n", backup.name);
    else
        print_out("{}  {}  base up to block {}, {}{}\n", backup.name, utc_text(backup.time_ms),
                  backup.tail->height, size_text(backup.bytes),
                  first == Height{} ? "" : fmt::format(", without blocks before {}", first));
    if (tail.segments != 0)
        print_out("  its tail  {}  up to block {}, {} in {} segments\n",
                  utc_text(tail.last.time_ms), tail.last.reach.newest,
                  size_text(tail.last.tail_bytes), tail.segments);
}

Status check_tail(const BackupBase& base, const TailExtent& tail, const BackupChoice& choice) {
    const TailFolder folder = tail_folder_of(base);
    TRY(each_segment(choice.place, folder, tail.segments,
                     choice.identities.empty() ? nullptr : &choice.identities,
                     [](ByteView) { return Status(); }));
    print_out("{}: all {} segments are intact, {}, up to block {}, stored at {}\n", folder.path,
              tail.segments, size_text(tail.last.tail_bytes), tail.last.reach.newest,
              utc_text(tail.last.time_ms));
    return {};
}

}  // namespace

Result<ExitCode> list_continuous(storage::Objects& place, const ContinuousBackup& backup,
                                 bool is_json) {
    if (backup.bases.empty()) return std::unexpected(bases_to_restore(backup, {}).error());
    boost::json::array list;
    for (const BackupBase& base : backup.bases) {
        const TailExtent tail = TRY(find_tail_extent(place, base));
        if (is_json)
            list.push_back(base_json(base, tail));
        else
            print_base(base, tail);
    }
    if (is_json) print_json(list);
    return print_lost_lists(backup);
}

Result<ExitCode> check_continuous(storage::Objects& place, const ContinuousBackup& backup,
                                  const BackupChoice& choice) {
    const BackupBase& base = *TRY(bases_to_restore(backup, choice.name)).front();
    const auto vault = storage::objects_in(place, base.month);
    const auto opened = TRY(find_backup(*vault, base.backup.name, choice.identities));
    TRY(check_backup(*vault, opened, [](uint64_t) {}, choice.identities));
    print_out("base {}: all {} parts are intact, {}, up to block {}\n", opened.name,
              opened.chunks.size(), size_text(opened.bytes), base.backup.tail->height);
    const TailExtent own = TRY(find_tail_extent(place, base));
    TRY(check_tail(base, own, choice));
    for (const BackupBase& other : backup.bases) {
        if (&other == &base) continue;
        const TailExtent tail = TRY(find_tail_extent(place, other));
        if (tail.last.reach > own.last.reach) TRY(check_tail(other, tail, choice));
    }
    return print_lost_lists(backup);
}

}  // namespace holdfast::app
