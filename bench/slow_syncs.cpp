// holdfast_slow_syncs: runs a program, and delays each of its calls of fsync and fdatasync.
//   holdfast_slow_syncs DELAY_FILE PROGRAM ARGUMENTS
// The kernel holds these calls with a seccomp filter. Unlike a preloaded library, this also reaches
// programs in Go. Unlike a tracer, it stops no other call. The program keeps this process's id.
// delay_file.h describes the file. Needs Linux 5.5.
#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <map>

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "delay_file.h"

namespace holdfast::bench {
namespace {

using Clock = std::chrono::steady_clock;

/// Returns the descriptor that reports each held call, or -1.
int hold_syncs() {
    std::array<sock_filter, 5> rules{{
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    }};
    const sock_fprog filter{.len = rules.size(), .filter = rules.data()};
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
    return static_cast<int>(
        ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter));
}

/// Lets each held call continue when its delay is over.
[[noreturn]] void release_syncs(int listener, const std::string& delay_file) {
    std::multimap<Clock::time_point, uint64_t> held;  // by the time at which each is due
    for (;;) {
        for (; !held.empty() && held.begin()->first <= Clock::now(); held.erase(held.begin())) {
            seccomp_notif_resp response{.id = held.begin()->second,
                                        .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            // This fails if a signal has interrupted the call. The program then repeats the call.
            ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
        }
        int wait_ms = -1;
        if (!held.empty()) {
            const auto left = held.begin()->first - Clock::now();
            wait_ms = std::max(
                0, static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(left).count()));
        }
        pollfd source{.fd = listener, .events = POLLIN};
        seccomp_notif call{};
        if (::poll(&source, 1, wait_ms) > 0 &&
            ::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0)
            held.emplace(Clock::now() + take_delay(delay_file), call.id);
    }
}

}  // namespace
}  // namespace holdfast::bench

int main(int argc, char** argv) {
    if (argc < 3) return 64;
    const int listener = holdfast::bench::hold_syncs();
    const pid_t child = listener < 0 ? -1 : ::fork();
    if (child < 0) {
        std::perror("holdfast_slow_syncs");
        return 1;
    }
    if (child == 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        holdfast::bench::release_syncs(listener, argv[1]);
    }
    ::execvp(argv[2], &argv[2]);
    std::perror(argv[2]);
    return 1;
}
