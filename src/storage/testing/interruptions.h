// For tests: runs some work on a folder once, and then shows what a killed process or a power cut
// would have left at each of its steps. It replaces functions of the C library, so it sees RocksDB
// too, and a test program cannot also have sync_watch.h.
#pragma once

#include <functional>
#include <mutex>
#include <optional>

#include <gtest/gtest.h>
#include <sys/syscall.h>

#include "base/random.h"
#include "storage/testing/disk_model.h"

namespace holdfast::storage::test {

struct Leftover {
    Image image;
    size_t promises = 0;  ///< that the work had made by then
    std::string cause;

    [[nodiscard]] bool has(const std::string& path) const { return image.contains(path); }
};

class Interruptions {
  public:
    /// Runs `work`, which writes below `root`. Its return is one more promise.
    Interruptions(std::filesystem::path root, const std::function<void()>& work)
        : root_(std::move(root)), disk_(root_) {
        watch(this);
        work();
        promise();
        watch(nullptr);
    }

    /// For the work: its caller could now rely on what it has done so far.
    static void promise() {
        const std::lock_guard lock(mutex());
        ++active()->promises_;
        step("promise");
    }

    /// Puts each leftover in place of the root, and calls `check`, until a test fails. Most steps
    /// change only paths with one of the texts `inner`, whose owners have tests of their own. Of
    /// those it takes a sample, unless HOLDFAST_EVERY_STEP is set.
    void each(const std::function<void(const Leftover&)>& check,
              const std::vector<std::string>& inner = {}) const {
        constexpr uint64_t one_in = 60;
        const bool is_sample = std::getenv("HOLDFAST_EVERY_STEP") == nullptr;
        Random random(1);
        std::set<std::pair<size_t, Image>> seen;
        for (const Leftover& left : leftovers_) {
            Image outer = left.image;
            std::erase_if(outer, [&](const auto& one) {
                return std::ranges::any_of(
                    inner, [&](const std::string& text) { return one.first.contains(text); });
            });
            const bool is_new = seen.emplace(left.promises, std::move(outer)).second;
            if (is_sample && !is_new && !left.cause.ends_with("promise") &&
                !random.chance(1, one_in))
                continue;
            SCOPED_TRACE(left.cause);
            lay_out(left.image, root_);
            check(left);
            if (::testing::Test::HasFailure()) return;
        }
    }

    /// Runs a system call as one step. `synced`: the file that it syncs.
    template <class Call>
    static long intercept(const std::string& what, int synced, const Call& call) {
        std::unique_lock lock(mutex());
        if (active() == nullptr) {
            lock.unlock();
            return call();
        }
        step(what);
        struct stat about{};
        if (synced >= 0 && ::fstat(synced, &about) == 0) active()->disk_.sync(about.st_ino);
        return call();
    }

    static std::string name_of(int fd) {
        std::error_code ignored;
        return std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd), ignored);
    }

  private:
    static std::recursive_mutex& mutex() {
        static std::recursive_mutex one;
        return one;
    }
    static Interruptions*& active() {
        static Interruptions* one = nullptr;
        return one;
    }
    static void watch(Interruptions* one) {
        const std::lock_guard lock(mutex());
        active() = one;
    }

    static void step(const std::string& what) {
        using enum DiskModel::State;
        Interruptions& self = *active();
        self.disk_.look();
        self.keep(self.disk_.image(written, written), "a kill at " + what);
        self.keep(self.disk_.image(synced, synced), "a power cut at " + what);
        self.keep(self.disk_.image(written, synced), "a power cut that spares names at " + what);
    }
    void keep(Image image, std::string cause) {
        if (known_.emplace(promises_, image).second)
            leftovers_.push_back({std::move(image), promises_, std::move(cause)});
    }

    std::filesystem::path root_;
    DiskModel disk_;
    size_t promises_ = 0;
    std::set<std::pair<size_t, Image>> known_;
    std::vector<Leftover> leftovers_;
};

template <class... Arguments>
int as_step(const std::string& what, int synced, long number, Arguments... arguments) {
    return static_cast<int>(
        Interruptions::intercept(what, synced, [&] { return ::syscall(number, arguments...); }));
}

}  // namespace holdfast::storage::test

extern "C" {

[[gnu::used]] inline int fsync(int fd) {
    using namespace holdfast::storage::test;  // NOLINT(google-build-using-namespace)
    return as_step("the sync of " + Interruptions::name_of(fd), fd, SYS_fsync, fd);
}
[[gnu::used]] inline int fdatasync(int fd) {
    return fsync(fd);
}
[[gnu::used]] inline ssize_t pwrite(int fd, const void* bytes, size_t size, off_t offset) {
    using namespace holdfast::storage::test;  // NOLINT(google-build-using-namespace)
    return as_step("a write to " + Interruptions::name_of(fd), -1, SYS_pwrite64, fd, bytes, size,
                   offset);
}
[[gnu::used]] inline int renameat2(int from_folder, const char* from, int to_folder, const char* to,
                                   unsigned flags) noexcept {
    return holdfast::storage::test::as_step(std::string("the renaming of ") + from, -1,
                                            SYS_renameat2, from_folder, from, to_folder, to, flags);
}
[[gnu::used]] inline int rename(const char* from, const char* to) noexcept {
    return renameat2(AT_FDCWD, from, AT_FDCWD, to, 0);
}
[[gnu::used]] inline int unlinkat(int folder, const char* name, int flags) noexcept {
    return holdfast::storage::test::as_step(std::string("the removal of ") + name, -1, SYS_unlinkat,
                                            folder, name, flags);
}
[[gnu::used]] inline int unlink(const char* name) noexcept {
    return unlinkat(AT_FDCWD, name, 0);
}

}  // extern "C"
