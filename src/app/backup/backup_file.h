// A single encrypted backup: one file for `age`, with a tar archive of a vault that has only this
// backup. So nothing unencrypted touches a disk, and without Holdfast,
// `age -d -i IDENTITY FILE | tar x` unpacks a folder that `holdfast restore` also takes.
#pragma once

#include "app/backup/new_file.h"
#include "base/time.h"
#include "storage/objects.h"

namespace holdfast::app {

/// A vault in a new file, for add_backup. Its objects cannot be read while it is written.
class BackupFile final : public storage::Objects {
  public:
    BackupFile(NewFile file, WallMillis now_ms) : file_(std::move(file)), time_ms_(now_ms) {}
    /// Errors: those of NewFile.
    Status put(const std::string& name, ByteView bytes) override;
    Result<std::optional<Bytes>> get(const std::string&) override { return std::nullopt; }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string&) override {
        return std::nullopt;
    }
    [[nodiscard]] bool can_read_back() const override { return false; }
    Status finish();

  private:
    NewFile file_;
    WallMillis time_ms_;
};

/// Errors: errc::backup_locked without identities, errc::backup_damaged,
/// age::errc::wrong_identity, storage::errc::cannot_read.
Result<std::unique_ptr<storage::Objects>> open_backup_file(const std::filesystem::path& file,
                                                           const age::Identities& identities);

/// Whether this is a file, and not a folder or bucket.
bool is_backup_file(const std::string& place);
/// A vault in any of these. Errors: those of open_location and open_backup_file.
Result<std::unique_ptr<storage::Objects>> open_vault(const std::string& place,
                                                     const age::Identities& identities);

}  // namespace holdfast::app
