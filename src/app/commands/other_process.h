// Finds the process that holds a lock or a port, through /proc.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

namespace holdfast::app {

struct OtherProcess {
    int pid = 0;
    std::string name;
    bool is_suspended = false;  ///< by SIGSTOP, or a debugger
};

/// Null: there is none, or this user may not see it.
std::optional<OtherProcess> find_lock_holder(const std::filesystem::path& lock_file);
std::optional<OtherProcess> find_port_owner(uint16_t port);
/// Also if the process belongs to another user.
bool is_port_in_use(uint16_t port);

}  // namespace holdfast::app
