// A folder and ports for a ledger that lives for minutes.
#pragma once

#include <memory>

#include "app/lab/process.h"

namespace holdfast::app {

/// The first of `count` ports that are free now. They are below the kernel's range for outgoing
/// connections, so that a killed node finds its port free when it restarts, and above those of the
/// functional tests.
uint16_t free_port_base(uint16_t count);

/// A folder that is deleted with this object, or after this process was killed.
class TemporaryFolder {
  public:
    /// Errors: errc::cannot_start.
    static Result<std::unique_ptr<TemporaryFolder>> create(std::string_view prefix);
    ~TemporaryFolder();
    TemporaryFolder(const TemporaryFolder&) = delete;
    TemporaryFolder& operator=(const TemporaryFolder&) = delete;
    [[nodiscard]] const std::filesystem::path& path() const { return path_; }

  private:
    explicit TemporaryFolder(std::filesystem::path path) : path_(std::move(path)) {}
    std::filesystem::path path_;
    std::optional<Process> will_;
};

}  // namespace holdfast::app
