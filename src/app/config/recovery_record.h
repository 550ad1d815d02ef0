// The file in which `holdfast recover` keeps its random number, and the plan that this member has
// accepted (node/recover/report.h). While it has a plan, the member must not vote in the old
// instance of the ledger, and must accept no other plan.
#pragma once

#include <filesystem>

#include "node/recover/report.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc recovery_unfinished{"recovery.unfinished"};
}  // namespace errc

/// Null if there is none. Errors: storage::errc::cannot_read; errc::recovery_unfinished if the file
/// is damaged, since it may have had a plan.
Result<std::optional<node::RecoveryRecord>> read_recovery_record(const std::filesystem::path& data);
/// Errors of these two: storage::errc::cannot_write.
Status write_recovery_record(const std::filesystem::path& data, const node::RecoveryRecord& record);
Status delete_recovery_record(const std::filesystem::path& data);

/// For all that would start the node, or would accept another plan. It deletes a record without a
/// plan. Errors: errc::recovery_unfinished, and those above.
Status leave_recovery(const std::filesystem::path& data);

}  // namespace holdfast::app
