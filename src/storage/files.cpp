// Folder locks and whole-file helpers.
#include "storage/files.h"

#include <atomic>
#include <cstdio>
#include <utility>

#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "base/check.h"
#include "storage/posix.h"

namespace holdfast::storage {

namespace {

bool is_about_the_path(int error) {
    return error == EACCES || error == EPERM || error == ELOOP || error == ENAMETOOLONG;
}

/// `fd` is the result of the `open` just before.
Result<FileHandle> lock_file(int fd, int how, const std::filesystem::path& path) {
    FileHandle file(fd);
    if (file && ::flock(fd, how | LOCK_NB) == 0) return file;
    if (file && errno == EWOULDBLOCK)
        return fail(errc::in_use,
                    fmt::format("{}: another process works in this folder; stop it, or give this "
                                "node a folder of its own",
                                path.native()));
    return fail_at(errc::cannot_open, path);
}

/// Gives a new file to the owner of the folder: after a command of root, the node's own user must
/// still be able to open it. One that exists may be a link, so it keeps its owner.
int open_lock(const std::filesystem::path& folder, const std::filesystem::path& path) {
    const int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0 && errno == EEXIST) return ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    struct stat about{};
    if (fd < 0 || ::geteuid() != 0 || ::stat(folder.c_str(), &about) != 0) return fd;
    // Some file systems have no owners.
    [[maybe_unused]] const int ignored = ::fchown(fd, about.st_uid, about.st_gid);
    return fd;
}

}  // namespace

std::unexpected<Error> fail_at(Errc code, const std::filesystem::path& path, std::string_view why) {
    return fail(code, fmt::format("{}: {}", path.native(), why));
}

std::unexpected<Error> fail_at(Errc code, const std::filesystem::path& path, int number) {
    return fail(code, fmt::format("{}: {}", path.native(), errno_text(number)),
                repair_of_errno(number));
}

std::unexpected<Error> fail_at(Errc code, const std::filesystem::path& path,
                               std::error_code error) {
    return fail_at(code, path, error.value());
}

std::string_view repair_of_errno(int number) {
    switch (number) {
        case EROFS:
            return "see in dmesg why the disk is read-only, check it, and mount it for writing; a "
                   "service may only write where its unit or container allows it";
        case EIO:
            return "the disk is failing: see dmesg, and check or replace it";
        case ENOSPC:
            return "free some space on that disk; if it has space, it lacks inodes: df -i";
        case EDQUOT:
            return "raise this user's quota, or free some space on that disk";
        case EACCES:
        case EPERM:
            return "give the file and its folder to the user who runs this";
        case EMFILE:
            return "allow more open files: ulimit -n, LimitNOFILE=";
        case ENFILE:
            return "allow the machine more open files: sysctl fs.file-max";
        default:
            return {};
    }
}

Result<std::filesystem::path> normal_path(const std::filesystem::path& path) {
    namespace fs = std::filesystem;
    fs::path normal = ".";
    for (const fs::path& part : path) {
        if (part == "..") {
            std::error_code error;
            const fs::file_status status = fs::symlink_status(normal, error);
            if (fs::is_symlink(status)) normal = fs::canonical(normal, error);
            if (error && status.type() != fs::file_type::not_found)
                return fail_at(errc::cannot_read, path, error);
        }
        normal = (normal / part).lexically_normal();
        if (!normal.has_filename()) normal = normal.parent_path();
    }
    return normal;
}

Result<bool> path_exists(const std::filesystem::path& path) {
    std::error_code error;
    const bool exists = std::filesystem::exists(path, error);
    if (error) return fail_at(errc::cannot_read, path, error);
    return exists;
}

Result<bool> is_taken(const std::filesystem::path& path) {
    const auto exists = path_exists(path);
    if (!exists) return fail(errc::cannot_write, exists.error().detail, exists.error().repair);
    return *exists;
}

bool is_there(const std::filesystem::path& path) {
    std::error_code error;
    const bool exists = std::filesystem::exists(path, error);
    // Callers create or replace what is not there.
    if (error && !is_about_the_path(error.value()))
        fatal(fmt::format("cannot look at {}: {}; check the disk", path.native(), error.message()));
    return exists;
}

Result<FolderLock> FolderLock::take(const std::filesystem::path& folder) {
    const auto path = folder / "LOCK";
    // Never removed: a process that had just opened it would lock a file without a name.
    const int fd = open_lock(folder, path);
    if (fd < 0 && errno == EROFS) return fail_at(errc::cannot_write, path);
    return FolderLock(TRY(lock_file(fd, LOCK_EX, path)));
}

Result<FolderLock> FolderLock::take_to_read(const std::filesystem::path& folder) {
    auto taken = take(folder);
    if (taken || taken.error().code != errc::cannot_write) return taken;
    const auto path = folder / "LOCK";
    const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT) return FolderLock(FileHandle());
    // A process with write access uses the same folder through another mount. An exclusive lock may
    // need a file that is open for writing.
    return FolderLock(TRY(lock_file(fd, LOCK_SH, path)));
}

Result<Bytes> read_file(const std::filesystem::path& path, size_t bytes_max) {
    const FileHandle file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file) return fail_at(errc::cannot_read, path);
    struct stat about{};
    if (::fstat(file.fd(), &about) != 0) return fail_at(errc::cannot_read, path);
    if (!S_ISREG(about.st_mode) && !S_ISFIFO(about.st_mode) && !S_ISCHR(about.st_mode))
        return fail_at(errc::cannot_read, path, "not a file");
    const auto too_large = [&] {
        return fail_at(errc::cannot_read, path, fmt::format("larger than {} bytes", bytes_max));
    };
    if (static_cast<size_t>(about.st_size) > bytes_max) return too_large();
    // The size from stat may be zero (pipes, /proc) or change meanwhile: read to the end.
    Bytes bytes;
    bytes.reserve(static_cast<size_t>(about.st_size));
    std::array<uint8_t, 65536> chunk{};
    for (;;) {
        const ssize_t got = retry([&] { return ::read(file.fd(), chunk.data(), chunk.size()); });
        if (got < 0) return fail_at(errc::cannot_read, path);
        if (got == 0) return bytes;
        if (bytes.size() + static_cast<size_t>(got) > bytes_max) return too_large();
        append(bytes, ByteView(chunk).first(static_cast<size_t>(got)));
    }
}

Status write_file(const std::filesystem::path& path, ByteView bytes, unsigned mode) {
    // A unique name, so that two writers of one file do not mix; the last rename wins.
    static std::atomic<unsigned> counter{0};
    auto temporary = path;
    temporary += fmt::format(".{}.{}.new", ::getpid(), counter.fetch_add(1));
    const auto refuse = [&](std::string_view step) {
        const int number = errno;
        ::unlink(temporary.c_str());
        return fail_at(errc::cannot_write, fmt::format("{}: {}", path.native(), step), number);
    };
    {
        // 0600 until the content is written: a key must not be readable for a moment.
        const FileHandle file(
            ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
        if (!file) return refuse("create");
        if (!write_all(file.fd(), bytes, 0)) return refuse("write");
        // Unlike with open, the umask does not restrict the mode of fchmod.
        if (::fchmod(file.fd(), static_cast<mode_t>(mode)) != 0) return refuse("set the mode");
        if (::fsync(file.fd()) != 0) return refuse("sync");
    }
    if (::rename(temporary.c_str(), path.c_str()) != 0) return refuse("rename");
    auto folder = path.parent_path();
    if (folder.empty()) folder = ".";
    if (!sync_folder(folder)) return refuse("sync the folder");
    return {};
}

std::error_code rename_durably(const std::filesystem::path& from, const std::filesystem::path& to) {
    std::error_code error, ignored;
    if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) != 0) {
        error = {errno, std::generic_category()};
        // Some network file systems do not have this flag.
        if (error != std::errc::invalid_argument) return error;
        if (std::filesystem::exists(std::filesystem::symlink_status(to, ignored)))
            return std::make_error_code(std::errc::file_exists);
        std::filesystem::rename(from, to, error);
        if (error) return error;
    }
    if (sync_folders_up(std::filesystem::absolute(to).parent_path()) &&
        sync_folder(std::filesystem::absolute(from).parent_path()))
        return {};
    error = {errno, std::generic_category()};
    std::filesystem::rename(to, from, ignored);
    return error;
}

}  // namespace holdfast::storage
