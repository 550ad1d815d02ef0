// A request goes to a child through a socket as bytes, and the outcome comes back. A child's
// standard error goes to a file in memory: its last message is part of the outcome.
#include "sim/campaign/isolated.h"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <system_error>
#include <utility>

#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "base/codec.h"

namespace holdfast::sim {
namespace {

using Clock = std::chrono::steady_clock;

constexpr size_t frame_bytes_max = size_t{1} << 30;
constexpr size_t stderr_tail_bytes = 16'384;
constexpr int poll_ms = 200;
/// Caches of signatures grow with every run, so children are replaced now and then.
constexpr size_t runs_per_child_max = 5'000;

/// What a frame from a child is.
enum class ReportKind : uint8_t { finished, crash_report };

void throw_errno(const char* what) {
    throw std::system_error(errno, std::generic_category(), what);
}

bool send_all(int socket, ByteView bytes) {
    while (!bytes.empty()) {
        const ssize_t sent = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (sent < 0 && errno == EINTR) continue;
        if (sent <= 0) return false;
        bytes = bytes.subspan(static_cast<size_t>(sent));
    }
    return true;
}

bool send_frame(int socket, Bytes body) {
    CHECK(body.size() <= frame_bytes_max, "sim: a run's outcome is of moderate size");
    ByteWriter out(body.size() + 4);
    out.bytes(body);
    return send_all(socket, out.take());
}

bool receive_exactly(int socket, std::span<uint8_t> into) {
    while (!into.empty()) {
        const ssize_t got = ::recv(socket, into.data(), into.size(), 0);
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) return false;
        into = into.subspan(static_cast<size_t>(got));
    }
    return true;
}

// ------------------------------------------------------------------------------ the child's side

void respond(int socket, ReportKind report_kind, const Outcome& outcome, const Recorder* recorder) {
    ByteWriter out;
    out.u8(static_cast<uint8_t>(report_kind));
    out(outcome);
    out.boolean(recorder != nullptr);
    if (recorder != nullptr) out(*recorder);
    send_frame(socket, out.take());
}

void run_one_plan(int socket, const Plan& plan, bool record, const Runner& run) {
    Recorder recorder;
    RunOptions options;
    if (record) options.recorder = &recorder;
    const Recorder* recorded = options.recorder;
    options.last_outcome = [&](const Outcome& outcome) {
        respond(socket, ReportKind::crash_report, outcome, recorded);
    };
    Outcome outcome;
    try {
        outcome = run(plan, options);
    } catch (const std::exception& error) {
        outcome.verdict = Verdict::crash;
        outcome.violations = {{.checker = "exception", .what = error.what()}};
    }
    outcome.seed = plan.seed;
    respond(socket, ReportKind::finished, outcome, recorded);
}

[[noreturn]] void live_as_child(int socket, int stderr_fd, const Runner& run) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // if the parent ends, the answer is not needed
    constexpr rlimit no_core{.rlim_cur = 0, .rlim_max = 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
    ::dup2(stderr_fd, STDERR_FILENO);
    while (true) {
        std::array<uint8_t, 4> length{};
        if (!receive_exactly(socket, length)) ::_exit(0);
        Bytes body(ByteReader(length).u32());
        if (!receive_exactly(socket, body)) ::_exit(0);
        ByteReader in(body);
        const bool record = in.boolean();
        const Plan plan = in.read<Plan>();
        CHECK(in.finish().has_value(), "sim: parent and child speak alike");
        // Keep only what this run writes.
        if (::ftruncate(stderr_fd, 0) == 0) ::lseek(stderr_fd, 0, SEEK_SET);
        run_one_plan(socket, plan, record, run);
    }
}

std::string signal_name(int signal) {
    // glibc 2.28 has no list of the names.
    constexpr std::pair<int, std::string_view> names[] = {
        {SIGABRT, "ABRT"}, {SIGALRM, "ALRM"}, {SIGBUS, "BUS"},   {SIGFPE, "FPE"},
        {SIGILL, "ILL"},   {SIGINT, "INT"},   {SIGKILL, "KILL"}, {SIGPIPE, "PIPE"},
        {SIGSEGV, "SEGV"}, {SIGTERM, "TERM"}, {SIGTRAP, "TRAP"}, {SIGXCPU, "XCPU"}};
    for (const auto& [number, name] : names)
        if (number == signal) return fmt::format("signal SIG{}", name);
    return fmt::format("signal {}", signal);
}

/// The most informative line: a sanitizer's summary, or else the last one.
std::string most_relevant_line(std::string_view text) {
    std::string_view found;
    while (!text.empty()) {
        const size_t end = text.find('\n');
        const std::string_view line = text.substr(0, end);
        text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
        if (line.empty()) continue;
        if (line.starts_with("SUMMARY: ")) return std::string(line);
        if (line.find("runtime error: ") != std::string_view::npos) return std::string(line);
        found = line;
    }
    return std::string(found);
}

}  // namespace

// ----------------------------------------------------------------------------- the parent's side

class Pool::Child {
  public:
    explicit Child(const Runner& run) {
        std::array<int, 2> pair{};
        if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair.data()) != 0)
            throw_errno("a socket to a child");
        stderr_fd_ = ::memfd_create("last words", MFD_CLOEXEC);
        if (stderr_fd_ < 0) throw_errno("a file for a child's last words");
        // Buffered output must not be written twice.
        std::fflush(nullptr);
        pid_ = ::fork();
        if (pid_ < 0) throw_errno("a child process");
        if (pid_ == 0) {
            ::close(pair[0]);
            live_as_child(pair[1], stderr_fd_, run);
        }
        ::close(pair[1]);
        socket_ = pair[0];
    }
    ~Child() {
        if (!reaped_) {
            ::kill(pid_, SIGKILL);
            reap();
        }
        ::close(socket_);
        ::close(stderr_fd_);
    }
    Child(const Child&) = delete;
    Child& operator=(const Child&) = delete;

    void start(size_t number, const Request& request, Clock::time_point deadline) {
        number_ = number;
        seed_ = request.plan.seed;
        deadline_ = deadline;
        busy_ = true;
        stuck_ = false;
        in_.clear();
        crash_report_.reset();
        ++runs_;
        ByteWriter out;
        out.boolean(request.record);
        out(request.plan);
        send_frame(socket_, out.take());  // a child that is gone is noticed when reading
    }

    /// Reads what is there. Returns a result once the run is over, for whatever reason.
    std::optional<Finished> collect() {
        std::array<uint8_t, 65'536> chunk{};
        const ssize_t got = ::recv(socket_, chunk.data(), chunk.size(), MSG_DONTWAIT);
        if (got < 0 && (errno == EAGAIN || errno == EINTR)) return std::nullopt;
        if (got > 0) append(in_, ByteView(chunk).first(static_cast<size_t>(got)));
        if (auto whole = take_frame()) return whole;
        if (got > 0) return std::nullopt;
        return post_mortem();
    }
    /// Kills a child that is late; `collect` then finds it dead.
    void look_at(Clock::time_point now) {
        if (!busy_ || stuck_ || now < deadline_) return;
        stuck_ = true;
        ::kill(pid_, SIGKILL);
    }

    [[nodiscard]] int socket() const { return socket_; }
    [[nodiscard]] bool busy() const { return busy_; }
    [[nodiscard]] bool spent() const { return reaped_ || runs_ >= runs_per_child_max; }
    [[nodiscard]] size_t number() const { return number_; }

  private:
    std::optional<Finished> take_frame() {
        if (in_.size() < 4) return std::nullopt;
        ByteReader head(in_);
        const size_t length = head.u32();
        if (head.left() < length) return std::nullopt;
        ByteReader in(ByteView(in_).subspan(4, length));
        const auto report_kind = static_cast<ReportKind>(in.u8());
        Finished finished{.outcome = in.read<Outcome>(), .recorder = {}};
        if (in.boolean()) finished.recorder = in.read<Recorder>();
        CHECK(in.finish().has_value(), "sim: parent and child speak alike");
        in_.erase(in_.begin(), in_.begin() + static_cast<ptrdiff_t>(4 + length));
        if (report_kind == ReportKind::crash_report) {
            crash_report_ = std::move(finished);
            return std::nullopt;
        }
        busy_ = false;
        // Verdict and violations agree, whatever function runs the plan.
        Outcome& outcome = finished.outcome;
        if (outcome.verdict != Verdict::held && outcome.violations.empty())
            outcome.violations.push_back({.checker = "unnamed", .what = "no rule was named"});
        if (outcome.verdict == Verdict::held && !outcome.violations.empty())
            outcome.verdict = Verdict::safety;
        return finished;
    }

    Finished post_mortem() {
        const int status = reap();
        busy_ = false;
        Finished finished = crash_report_.value_or(Finished{});
        Outcome& outcome = finished.outcome;
        outcome.seed = seed_;
        outcome.verdict = Verdict::crash;
        if (!outcome.violations.empty()) return finished;
        const std::string cause = most_relevant_line(stderr_tail());
        Violation violation{.checker = {}, .what = cause, .at = outcome.simulated};
        if (stuck_) {
            violation.checker = "watchdog";
            violation.what = "the run did not end in time and was killed";
        } else if (WIFSIGNALED(status)) {
            violation.checker = signal_name(WTERMSIG(status));
            if (cause.starts_with(check_failed_prefix)) violation.checker = "CHECK";
        } else {
            violation.checker = fmt::format("exit {}", WEXITSTATUS(status));
        }
        if (violation.what.empty()) violation.what = "the process died without a word";
        outcome.violations.push_back(std::move(violation));
        return finished;
    }

    int reap() {
        int status = 0;
        while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
        }
        reaped_ = true;
        return status;
    }

    [[nodiscard]] std::string stderr_tail() const {
        const off_t size = ::lseek(stderr_fd_, 0, SEEK_END);
        if (size <= 0) return {};
        const auto tail = std::min(static_cast<size_t>(size), stderr_tail_bytes);
        std::string text(tail, '\0');
        const ssize_t got = ::pread(stderr_fd_, text.data(), tail, size - static_cast<off_t>(tail));
        text.resize(got < 0 ? 0 : static_cast<size_t>(got));
        return text;
    }

    pid_t pid_ = 0;
    int socket_ = -1, stderr_fd_ = -1;
    bool busy_ = false, stuck_ = false, reaped_ = false;
    size_t number_ = 0, runs_ = 0;
    uint64_t seed_ = 0;
    Clock::time_point deadline_;
    Bytes in_;
    std::optional<Finished> crash_report_;
};

Pool::Pool(IsolationOptions options) : options_(std::move(options)) {
    CHECK(options_.run && options_.jobs > 0, "sim: a pool has work and workers");
    children_.resize(options_.jobs);
}

Pool::~Pool() = default;

void Pool::wait_for_any() {
    std::vector<pollfd> sockets;
    for (const auto& child : children_)
        if (child && child->busy())
            sockets.push_back({.fd = child->socket(), .events = POLLIN, .revents = 0});
    ::poll(sockets.data(), sockets.size(), poll_ms);
    const auto now = Clock::now();
    for (const auto& child : children_)
        if (child) child->look_at(now);
}

void Pool::run(const Next& next, const Done& done) {
    size_t number = 0;
    bool more = true;
    while (true) {
        size_t busy = 0;
        for (auto& child : children_) {
            if (more && !(child && child->busy())) {
                const auto request = next();
                more = request.has_value();
                if (!more) continue;
                if (!child || child->spent()) {
                    child.reset();
                    child = std::make_unique<Child>(options_.run);
                    ++forked_;
                }
                child->start(number++, *request, Clock::now() + options_.stuck_after);
            }
            if (child && child->busy()) ++busy;
        }
        if (busy == 0) return;
        wait_for_any();
        for (auto& child : children_) {
            if (!child || !child->busy()) continue;
            auto finished = child->collect();
            if (!finished || done(child->number(), std::move(*finished))) continue;
            for (auto& other : children_)
                if (other && other->busy()) other.reset();
            return;
        }
    }
}

Finished Pool::run_one(Request request) {
    std::optional<Request> left(std::move(request));
    Finished result;
    run([&] { return std::exchange(left, std::nullopt); },
        [&](size_t, Finished finished) {
            result = std::move(finished);
            return true;
        });
    return result;
}

}  // namespace holdfast::sim
