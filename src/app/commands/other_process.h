// Finds the process that holds a lock or a port, and its load, through /proc.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "sockets/endpoint.h"

namespace holdfast::app {

struct OtherProcess {
    int pid = 0;
    std::string name;
    bool is_suspended = false;  ///< by SIGSTOP, or a debugger
};

/// Null: there is none, or this user may not see it.
std::optional<OtherProcess> find_lock_holder(const std::filesystem::path& lock_file);
/// Ignores processes that have this port at another address.
std::optional<OtherProcess> find_port_owner(const sockets::Endpoint& endpoint);
/// At any address, and also if the process belongs to another user.
bool is_port_in_use(uint16_t port);

/// The largest part of the next second that one thread runs or waits for a processor. So it is also
/// high if other programs or a quota take the processors. Null: the kernel does not report it.
std::optional<uint64_t> busiest_thread_percent(int pid);

}  // namespace holdfast::app
