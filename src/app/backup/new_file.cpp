// After an error, the file is deleted, so that the command can be repeated.
#include "app/backup/new_file.h"

#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "app/backup/backup.h"
#include "storage/disk_space.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr size_t write_bytes = 1 << 20;

/// Whether the file with this name is still the open one.
bool is_open_there(const storage::FileHandle& file, const std::filesystem::path& name) {
    struct stat here{}, there{};
    return ::fstat(file.fd(), &here) == 0 && ::stat(name.c_str(), &there) == 0 &&
           here.st_dev == there.st_dev && here.st_ino == there.st_ino;
}

}  // namespace

Result<NewFile> NewFile::create(const std::filesystem::path& file,
                                const age::Recipients& recipients) {
    std::error_code error;
    if (std::filesystem::exists(std::filesystem::symlink_status(file, error)))
        return fail(errc::backup_not_empty,
                    std::filesystem::is_directory(file, error)
                        ? file.string() + " is a folder; name a new file, such as FOLDER/backup.age"
                        : file.string() + " already exists");
    const std::filesystem::path unfinished = file.string() + ".new";
    storage::FileHandle out(::open(unfinished.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0666));
    // A command that was interrupted left the file, but no lock. One that has just finished has
    // renamed it.
    const bool is_locked = out && ::flock(out.fd(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    if (is_locked || (out && !is_open_there(out, unfinished)))
        return fail(errc::backup_not_empty,
                    unfinished.string() + " belongs to another command that runs now");
    NewFile made(file, unfinished, std::move(out));
    if (!made.out_ || ::ftruncate(made.out_.fd(), 0) != 0) return made.failed();
    if (!recipients.empty()) made.encryption_.emplace(recipients);
    return made;
}

NewFile::NewFile(std::filesystem::path file, std::filesystem::path unfinished,
                 storage::FileHandle out)
    : file_(std::move(file)), unfinished_(std::move(unfinished)), out_(std::move(out)) {}

NewFile::~NewFile() {
    if (!out_) return;
    std::error_code ignored;
    std::filesystem::remove(unfinished_, ignored);
}

Status NewFile::add(ByteView bytes) {
    bytes_ += bytes.size();
    if (encryption_)
        encryption_->add(bytes, waiting_);
    else
        append(waiting_, bytes);
    return waiting_.size() < write_bytes ? Status() : write(std::exchange(waiting_, {}));
}

Status NewFile::finish() {
    if (encryption_) encryption_->finish(waiting_);
    TRY(write(waiting_));
    if (::fsync(out_.fd()) != 0) return failed();
    if (const auto error = storage::rename_durably(unfinished_, file_)) {
        errno = error.value();
        return failed();
    }
    out_ = {};
    return {};
}

Status NewFile::write(ByteView bytes) {
    if (!storage::write_all(out_.fd(), bytes, written_)) return failed();
    written_ += bytes.size();
    return {};
}

std::unexpected<Error> NewFile::failed() const {
    const bool is_full = errno == ENOSPC || errno == EDQUOT;
    return storage::fail_at(is_full ? storage::errc::no_space : storage::errc::cannot_write, file_);
}

}  // namespace holdfast::app
