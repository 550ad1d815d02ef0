// Measured in the place where the node would work.
#include "app/commands/doctor/try_machine.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include <unistd.h>

#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr size_t syncs = 7;
constexpr size_t sync_bytes = 4096;

}  // namespace

fs::path present(fs::path folder) {
    std::error_code error;
    folder = fs::absolute(folder);
    while (!fs::exists(folder, error) && folder.has_relative_path()) folder = folder.parent_path();
    return folder;
}

Result<double> sync_ms(const fs::path& folder) {
    const auto refuse = [&] { return storage::fail_at(storage::errc::cannot_write, folder); };
    std::string name = (folder / "doctor-XXXXXX").string();
    const storage::FileHandle file(::mkstemp(name.data()));
    if (!file) return refuse();
    ::unlink(name.c_str());
    const Bytes block(sync_bytes);
    std::vector<double> taken;
    for (size_t i = 0; i < syncs; ++i) {
        const auto began = std::chrono::steady_clock::now();
        if (!storage::write_all(file.fd(), block, i * sync_bytes) || ::fdatasync(file.fd()) != 0)
            return refuse();
        taken.push_back(Milliseconds(std::chrono::steady_clock::now() - began).count());
    }
    std::ranges::nth_element(taken, taken.begin() + syncs / 2);
    return taken[syncs / 2];
}

}  // namespace holdfast::app
