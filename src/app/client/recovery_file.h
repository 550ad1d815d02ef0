// The file with a recovery plan and its approvals. Operators pass it on to each other.
#pragma once

#include <filesystem>
#include <vector>

#include "app/config/config.h"
#include "crypto/account_key.h"
#include "node/members/recovery.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc recovery_no_operator{"recovery.no_operator"};  ///< not even of a lost member
}  // namespace errc

inline constexpr std::string_view recovery_format = "holdfast/recovery/v1";
/// A plan can contain blocks. Every other file that operators sign is small.
inline constexpr size_t recovery_bytes_max = size_t{1} << 30,
                        proposal_file_bytes_max = size_t{2} << 20;
/// Whether a file is too large for a proposal, and does not begin like a recovery plan. It reads
/// only the file's start, because a tree of JSON needs up to thirty times the memory of its text.
bool is_large_and_no_plan(const std::filesystem::path& file);

struct RecoveryFile {
    node::RecoveryPlan recovery;
    /// Members that used this plan to restart from a backup. None may use it twice: it may have
    /// voted since the first time.
    std::vector<uint64_t> restarted = {};
    /// Hashes of the journals whose blocks the plan keeps. The operators do not sign them.
    std::vector<std::string> journals = {};

    [[nodiscard]] chain::Recovery& decision() { return recovery.newest(); }
    [[nodiscard]] const chain::Recovery& decision() const { return recovery.newest(); }
    /// Ignores an approval that it already has.
    void add(const crypto::RecoverableSignature& approval);
};

/// Signs with an operator's key. Errors: errc::recovery_no_operator, those of crypto::sign.
Result<crypto::RecoverableSignature> add_approval(RecoveryFile& file,
                                                  const crypto::AccountKey& key);

/// The plan of a restart from a backup, next to genesis.json. Each member adds its operator's
/// approval.
inline constexpr std::string_view restart_file_name = "refound.json";

Status write_recovery_file(const std::filesystem::path& file, const RecoveryFile& content);
/// Errors: node::errc::recovery_malformed, those of storage.
Result<RecoveryFile> read_recovery_file(const std::filesystem::path& file);

/// Deletes the restart plan of `instance`, once the node starts with it. After a later loss of its
/// data, the node must not use the plan again and forget its votes.
void forget_restart_file(const Config& config, const Hash32& instance);

}  // namespace holdfast::app
