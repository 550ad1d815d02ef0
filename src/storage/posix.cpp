// System calls, repeated until all work is done.
#include "storage/posix.h"

#include <cstdlib>
#include <system_error>

#include <sys/stat.h>

namespace holdfast::storage {

std::string variable(const char* name, std::string otherwise) {
    const char* value = std::getenv(name);
    return value == nullptr || *value == '\0' ? std::move(otherwise) : std::string(value);
}

std::string errno_text(int number) {
    return std::generic_category().message(number);
}

bool write_all(int fd, ByteView bytes, uint64_t offset) {
    while (!bytes.empty()) {
        const ssize_t done = retry(
            [&] { return ::pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset)); });
        if (done < 0) return false;
        if (done == 0) {
            // Not expected for a regular file. Without this line, it would be an endless loop.
            errno = EIO;
            return false;
        }
        bytes = bytes.subspan(static_cast<size_t>(done));
        offset += static_cast<uint64_t>(done);
    }
    return true;
}

bool sync_folder(const std::filesystem::path& folder) {
    const FileHandle handle(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    return handle && ::fsync(handle.fd()) == 0;
}

bool sync_folders_up(const std::filesystem::path& folder) {
    struct stat first{}, about{};
    if (::stat(folder.c_str(), &first) != 0) return false;
    std::error_code error;
    auto at = std::filesystem::canonical(folder, error);
    if (error) {
        errno = error.value();
        return false;
    }
    if (!sync_folder(at)) return false;
    while (at.has_relative_path()) {
        at = at.parent_path();
        if (::stat(at.c_str(), &about) != 0 || about.st_dev != first.st_dev) return true;
        if (!sync_folder(at)) return errno == EACCES || errno == EPERM;
    }
    return true;
}

}  // namespace holdfast::storage
