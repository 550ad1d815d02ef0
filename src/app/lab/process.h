// Child processes: the nodes that `holdfast local` and `holdfast tour` run.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "base/result.h"
#include "storage/posix.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc cannot_start{"process.cannot_start"};
}  // namespace errc

struct ProcessOptions {
    std::vector<std::string> environment = {};  ///< "NAME=VALUE", in addition to the parent's
    bool has_input = false;                     ///< `write_input` writes to its standard input
    bool is_disposable = false;  ///< it is killed when the parent ends, and not asked to stop
};

/// A child in its own process group, so that Ctrl-C reaches only the parent. It ends with the
/// thread that started it at the latest.
class Process {
  public:
    /// Starts this program with other arguments. Appends its output to `log`.
    static Result<Process> start(const std::vector<std::string>& arguments,
                                 const std::filesystem::path& log,
                                 const ProcessOptions& options = {});
    /// Starts a shell that runs `script` with `argument` as $1 if this process ends before the
    /// result is destroyed: that cleans up even after SIGKILL.
    static Result<Process> last_will(const std::string& script, const std::string& argument);
    Process(Process&& other) noexcept;
    Process& operator=(Process&& other) noexcept;
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;
    /// Kills the child if it still runs.
    ~Process();

    /// The wait status of an ended child; null while it runs.
    std::optional<int> ended();
    void send_signal(int signal) const;
    /// Never blocks. False if the child has no input, or does not read it.
    [[nodiscard]] bool write_input(std::string_view text) const;
    void kill();
    [[nodiscard]] pid_t pid() const { return pid_; }

  private:
    struct Plan;
    Process(pid_t pid, storage::FileHandle input) : pid_(pid), input_(std::move(input)) {}
    static Result<Process> spawn(Plan plan);
    pid_t pid_ = -1;
    storage::FileHandle input_;
    std::optional<int> status_;
};

/// "exit code 3", "signal 9".
std::string describe_end(int status);

}  // namespace holdfast::app
