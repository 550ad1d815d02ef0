// Input and output are files in memory, not pipes: so neither side can block the other.
#include "app/commands/develop/run_compiler.h"

#include <chrono>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/lab/process.h"
#include "storage/posix.h"

namespace holdfast::app {
namespace {

constexpr size_t output_bytes_max = 512 * 1024 * 1024;
constexpr std::chrono::milliseconds between_looks{10};

size_t size_of(const storage::FileHandle& file) {
    struct stat facts{};
    return ::fstat(file.fd(), &facts) == 0 ? static_cast<size_t>(facts.st_size) : 0;
}

Result<pid_t> spawn(std::string program, int input, int output) {
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    std::string option = "--standard-json";
    const std::array<char*, 3> arguments{program.data(), option.data(), nullptr};
    pid_t child = 0;
    const int error =
        ::posix_spawnp(&child, program.c_str(), &actions, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) return fail(errc::no_compiler, program + ": " + std::strerror(error));
    return child;
}

/// The wait status. Null: it was killed for taking too long, or for printing too much.
std::optional<int> wait_for(pid_t child, const storage::FileHandle& output, uint64_t timeout_ms) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
    int status = 0;
    while (::waitpid(child, &status, WNOHANG) == 0) {
        if (std::chrono::steady_clock::now() > deadline || size_of(output) > output_bytes_max) {
            ::kill(child, SIGKILL);
            ::waitpid(child, &status, 0);
            return std::nullopt;
        }
        std::this_thread::sleep_for(between_looks);
    }
    return status;
}

}  // namespace

Result<std::string> run_compiler(const std::string& program, std::string_view input,
                                 uint64_t timeout_ms) {
    const storage::FileHandle in(::memfd_create("input", MFD_CLOEXEC));
    const storage::FileHandle out(::memfd_create("output", MFD_CLOEXEC));
    if (!in || !out ||
        std::cmp_not_equal(::pwrite(in.fd(), input.data(), input.size(), 0), input.size()))
        return fail(errc::no_compiler, "no memory for its input: " + storage::errno_text());
    const pid_t child = TRY(spawn(program, in.fd(), out.fd()));
    const auto status = wait_for(child, out, timeout_ms);
    if (size_of(out) > output_bytes_max)
        return fail(errc::no_compiler,
                    fmt::format("{} printed more than {} bytes", program, output_bytes_max));
    if (!status)
        return fail(errc::no_compiler,
                    fmt::format("{} did not end within {} ms (--wait-ms)", program, timeout_ms));
    if (*status != 0)
        return fail(errc::no_compiler,
                    fmt::format("{} ended with {}", program, describe_end(*status)));
    std::string output(size_of(out), '\0');
    if (std::cmp_not_equal(::pread(out.fd(), output.data(), output.size(), 0), output.size()))
        return fail(errc::no_compiler, "cannot read its output: " + storage::errno_text());
    return output;
}

}  // namespace holdfast::app
