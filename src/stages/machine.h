// How much of the machine this process may use. `root` is where the system's files are.
#pragma once

#include <cstdint>
#include <filesystem>

namespace holdfast::stages {

/// The processors that it may run on, or fewer if a control group limits its time. At least one.
size_t usable_cores(const std::filesystem::path& root = "/");
/// The lowest limit of the machine and of each control group that it is in.
uint64_t usable_memory_bytes(const std::filesystem::path& root = "/");

}  // namespace holdfast::stages
