// The file is replaced as a whole, so a crash leaves the old record or the new one.
#include "app/config/recovery_record.h"

#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::app {
namespace {

constexpr std::string_view recovery_record_name = "recovery-in-progress";
constexpr size_t recovery_record_bytes_max = 2 * node::attachment_bytes_max;

}  // namespace

Result<std::optional<node::RecoveryRecord>> read_recovery_record(
    const std::filesystem::path& data) {
    const auto file = data / recovery_record_name;
    if (!TRY(storage::path_exists(file))) return std::nullopt;
    auto record =
        node::decode_recovery_record(TRY(storage::read_file(file, recovery_record_bytes_max)));
    if (record) return std::move(*record);
    return fail(errc::recovery_unfinished,
                fmt::format("{} is damaged, and may have had a plan", file.string()),
                "find out from the other operators whether they have approved a plan. Then run "
                "`holdfast recover --abandon --config FILE`, and repeat `holdfast recover`");
}

Status write_recovery_record(const std::filesystem::path& data,
                             const node::RecoveryRecord& record) {
    return storage::write_file(data / recovery_record_name, node::encode(record), 0600);
}

Status delete_recovery_record(const std::filesystem::path& data) {
    const auto file = data / recovery_record_name;
    std::error_code error;
    if (!std::filesystem::remove(file, error) && !error) return {};
    if (error) return storage::fail_at(storage::errc::cannot_write, file, error);
    if (!storage::sync_folder(data)) return storage::fail_at(storage::errc::cannot_write, data);
    return {};
}

Status leave_recovery(const std::filesystem::path& data) {
    const auto record = TRY(read_recovery_record(data));
    if (!record) return {};
    if (!record->plan) return delete_recovery_record(data);
    return fail(errc::recovery_unfinished,
                fmt::format("the plan continues after block {}", record->plan->recovery.height));
}

}  // namespace holdfast::app
