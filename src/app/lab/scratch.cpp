// Asks the system for ports and folders that are not in use.
#include "app/lab/scratch.h"

#include <cstdlib>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/private/free_port.h"

namespace holdfast::app {

uint16_t free_port_base(uint16_t count) {
    constexpr uint16_t first = 30'000, last = 32'760;
    constexpr int attempts_max = 200;
    for (int attempt = 0; attempt < attempts_max; ++attempt) {
        const uint64_t choices = uint64_t{last} - first - count;
        const auto base = static_cast<uint16_t>(first + random_number() % choices);
        bool all = true;
        for (uint16_t port = base; all && port < base + count; ++port) all = is_port_free(port);
        if (all) return base;
    }
    return first;
}

Result<std::unique_ptr<TemporaryFolder>> TemporaryFolder::create(std::string_view prefix) {
    std::error_code error;
    std::string pattern =
        (std::filesystem::temp_directory_path(error) / fmt::format("{}-XXXXXX", prefix)).string();
    if (error || mkdtemp(pattern.data()) == nullptr)
        return fail(errc::cannot_start, "no temporary folder can be created: check TMPDIR");
    std::unique_ptr<TemporaryFolder> folder(new TemporaryFolder(pattern));
    // The nodes end with this process too, and may write until they have.
    folder->will_ = TRY(Process::last_will(R"(sleep 1; rm -rf -- "$1")", pattern));
    return folder;
}

TemporaryFolder::~TemporaryFolder() {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
}

}  // namespace holdfast::app
