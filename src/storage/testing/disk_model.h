// For tests: what a folder tree holds now, and what of it POSIX promises to be on the disk. A sync
// of a file covers its bytes, and a sync of a folder the names in it. Neither covers the other.
#pragma once

#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "storage/posix.h"

namespace holdfast::storage::test {

struct ImageEntry {
    const std::string* bytes = nullptr;  ///< null: a folder. Equal bytes have equal addresses
    mode_t mode = 0;
    auto operator<=>(const ImageEntry&) const = default;
};
/// By the path below the root. Valid as long as its DiskModel.
using Image = std::map<std::string, ImageEntry>;

class DiskModel {
  public:
    enum class State : uint8_t { written, synced };

    /// All that is there now counts as synced.
    explicit DiskModel(std::filesystem::path root) : root_(std::move(root)) {
        look();
        synced_ = written_;
    }

    /// Reads the tree again.
    void look() {
        written_.clear();
        root_number_ = read(root_);
        std::error_code ignored;
        for (std::filesystem::recursive_directory_iterator at(root_, ignored), end; at != end;
             at.increment(ignored)) {
            const ino_t number = read(at->path());
            struct stat folder{};
            if (number != 0 && ::stat(at->path().parent_path().c_str(), &folder) == 0)
                written_[folder.st_ino].names[at->path().filename()] = number;
        }
    }

    /// The file or folder is on the disk as `look` last found it.
    void sync(ino_t number) {
        if (const auto found = written_.find(number); found != written_.end())
            synced_[number] = found->second;
    }

    [[nodiscard]] Image image(State names, State bytes) {
        Image all;
        std::vector<std::pair<std::string, ino_t>> folders{{"", root_number_}};
        while (!folders.empty()) {
            const auto [path, folder] = folders.back();
            folders.pop_back();
            for (const auto& [name, number] : table(names)[folder].names) {
                const mode_t mode = modes_.at(number);
                const std::string* content = table(bytes)[number].bytes;
                if (S_ISDIR(mode))
                    folders.emplace_back(path + name + "/", number);
                else if (content == nullptr)
                    content = &*contents_.emplace().first;
                all[path + name] = {.bytes = content, .mode = mode & ACCESSPERMS};
            }
        }
        return all;
    }

  private:
    struct Inode {
        const std::string* bytes = nullptr;
        std::map<std::string, ino_t> names;
    };
    std::map<ino_t, Inode>& table(State state) {
        return state == State::written ? written_ : synced_;
    }

    static int64_t nanoseconds(const timespec& time) {
        return time.tv_sec * 1'000'000'000 + time.tv_nsec;
    }
    static int64_t changed_ns(const struct stat& about) { return nanoseconds(about.st_ctim); }

    /// Returns the number of its inode; 0: it is gone.
    ino_t read(const std::filesystem::path& path) {
        FileHandle file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
        struct stat about{};
        if (!file || ::fstat(file.fd(), &about) != 0) return 0;
        modes_[about.st_ino] = about.st_mode;
        Inode& inode = written_[about.st_ino];
        if (const auto known = settled_.find(about.st_ino);
            known != settled_.end() && known->second.first == changed_ns(about)) {
            inode.bytes = known->second.second;
        } else if (S_ISREG(about.st_mode)) {
            timespec now{};
            ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
            std::string bytes(static_cast<size_t>(about.st_size), '\0');
            const ssize_t got = ::pread(file.fd(), bytes.data(), bytes.size(), 0);
            bytes.resize(static_cast<size_t>(std::max<ssize_t>(got, 0)));
            inode.bytes = &*contents_.insert(std::move(bytes)).first;
            if (nanoseconds(now) > changed_ns(about))
                settled_[about.st_ino] = {changed_ns(about), inode.bytes};
        }
        open_.try_emplace(about.st_ino, std::move(file));
        return about.st_ino;
    }

    std::filesystem::path root_;
    ino_t root_number_ = 0;
    std::map<ino_t, Inode> written_, synced_;
    std::map<ino_t, mode_t> modes_;
    std::map<ino_t, FileHandle> open_;  ///< so that no new file gets the number of a deleted one
    std::set<std::string> contents_;
    /// Files that were read after the clock's tick of their last change. The next change will show
    /// in their time, so they need not be read at each step.
    std::map<ino_t, std::pair<int64_t, const std::string*>> settled_;
};

/// Replaces all that is in `folder`.
inline void lay_out(const Image& image, const std::filesystem::path& folder) {
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    for (const auto& [path, entry] : image) {
        if (entry.bytes == nullptr)
            std::filesystem::create_directory(folder / path);
        else
            std::ofstream(folder / path, std::ios::binary) << *entry.bytes;
        ::chmod((folder / path).c_str(), entry.mode);
    }
}

}  // namespace holdfast::storage::test
