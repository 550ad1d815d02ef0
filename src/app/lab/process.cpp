// Starts child processes with fork and exec.
#include "app/lab/process.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace holdfast::app {

struct Process::Plan {
    const char* program = nullptr;
    std::vector<std::string> argv, environment = {};
    std::filesystem::path log;
    bool has_input = false;
    int parent_signal = 0;  ///< sent to the child when the parent ends; 0: none
};

namespace {

/// Where the system cannot close all at once.
constexpr int inherited_files_max = 4096;

std::vector<char*> pointers_to(std::vector<std::string>& argv) {
    std::vector<char*> pointers;
    pointers.reserve(argv.size() + 1);
    for (std::string& entry : argv) pointers.push_back(entry.data());
    pointers.push_back(nullptr);
    return pointers;
}

/// `added`, and all variables of this process with other names.
std::vector<std::string> whole_environment(const std::vector<std::string>& added) {
    std::vector<std::string> all = added;
    for (char** one = environ; *one != nullptr; ++one) {
        const std::string_view text(*one), name = text.substr(0, text.find('=') + 1);
        if (std::ranges::none_of(added, [&](const auto& own) { return own.starts_with(name); }))
            all.emplace_back(text);
    }
    return all;
}

/// Between fork and exec, call no function that takes a lock.
void prepare_child(int input, int log, int parent_signal, pid_t parent) {
    setpgid(0, 0);
    prctl(PR_SET_PDEATHSIG, parent_signal);
    if (parent_signal != 0 && getppid() != parent) _exit(127);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    if (input < 0) input = open("/dev/null", O_RDONLY);
    if (input < 0) _exit(127);
    dup2(input, STDIN_FILENO);
    dup2(log, STDOUT_FILENO);
    dup2(log, STDERR_FILENO);
    // A socket of the parent would stay open for as long as the child runs.
    constexpr long close_range_number = 436;  // glibc 2.28 does not know this call
    if (syscall(close_range_number, STDERR_FILENO + 1, ~0U, 0) != 0)
        for (int file = STDERR_FILENO + 1; file < inherited_files_max; ++file) close(file);
}

}  // namespace

Result<Process> Process::start(const std::vector<std::string>& arguments,
                               const std::filesystem::path& log, const ProcessOptions& options) {
    Plan plan{.program = "/proc/self/exe",
              .argv = {"holdfast"},
              .environment = options.environment,
              .log = log,
              .has_input = options.has_input,
              .parent_signal = options.is_disposable ? SIGKILL : SIGTERM};
    plan.argv.insert(plan.argv.end(), arguments.begin(), arguments.end());
    return spawn(std::move(plan));
}

// Its input ends when this process does.
Result<Process> Process::last_will(const std::string& script, const std::string& argument) {
    return spawn({.program = "/bin/sh",
                  .argv = {"sh", "-c", "read -r line; " + script, "holdfast", argument},
                  .log = "/dev/null",
                  .has_input = true});
}

Result<Process> Process::spawn(Plan plan) {
    const storage::FileHandle log(
        open(plan.log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
    if (!log)
        return fail(errc::cannot_start, fmt::format("{} cannot be written", plan.log.string()));
    std::array<int, 2> ends{-1, -1};
    if (plan.has_input && socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return fail(errc::cannot_start, "too many open files");
    storage::FileHandle input(ends[0]);
    const storage::FileHandle child_input(ends[1]);
    auto environment = whole_environment(plan.environment);
    const auto argv = pointers_to(plan.argv), variables = pointers_to(environment);
    const pid_t parent = getpid(), pid = fork();
    if (pid == 0) {
        prepare_child(child_input.fd(), log.fd(), plan.parent_signal, parent);
        execve(plan.program, argv.data(), variables.data());
        _exit(127);
    }
    if (pid < 0) return fail(errc::cannot_start, "fork failed");
    return Process(pid, std::move(input));
}

Process::Process(Process&& other) noexcept
    : pid_(std::exchange(other.pid_, -1)),
      input_(std::move(other.input_)),
      status_(other.status_) {}

Process& Process::operator=(Process&& other) noexcept {
    std::swap(pid_, other.pid_);
    std::swap(input_, other.input_);
    std::swap(status_, other.status_);
    return *this;
}

Process::~Process() {
    if (pid_ > 0) kill();
}

bool Process::write_input(std::string_view text) const {
    return input_ && send(input_.fd(), text.data(), text.size(), MSG_DONTWAIT | MSG_NOSIGNAL) ==
                         static_cast<ssize_t>(text.size());
}

std::optional<int> Process::ended() {
    if (status_ || pid_ <= 0) return status_;
    int status = 0;
    if (waitpid(pid_, &status, WNOHANG) == pid_) status_ = status;
    return status_;
}

void Process::send_signal(int signal) const {
    if (!status_ && pid_ > 0) ::kill(pid_, signal);
}

void Process::kill() {
    if (ended()) return;
    send_signal(SIGKILL);
    int status = 0;
    if (waitpid(pid_, &status, 0) == pid_) status_ = status;
}

std::string describe_end(int status) {
    if (WIFEXITED(status)) return fmt::format("exit code {}", WEXITSTATUS(status));
    if (WIFSIGNALED(status)) return fmt::format("signal {}", WTERMSIG(status));
    return "an unknown end";
}

}  // namespace holdfast::app
