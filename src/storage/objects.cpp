// Objects in a folder. bucket.cpp has the others.
#include "storage/objects.h"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "storage/bucket.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;

class FolderObjects final : public Objects {
  public:
    explicit FolderObjects(fs::path folder) : folder_(std::move(folder)) {}
    Status put(const std::string& name, ByteView bytes) override {
        const fs::path path = folder_ / name;
        std::error_code error;
        fs::create_directories(path.parent_path(), error);
        if (error || !sync_folders_up(path.parent_path()))
            return fail(errc::cannot_write, path.parent_path().string());
        return write_file(path, bytes, 0644);
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        const fs::path path = folder_ / name;
        std::error_code error;
        const bool is_there = fs::exists(path, error);
        // The object may exist: without `latest`, the next backup would forget all earlier ones.
        if (error) return fail_at(errc::cannot_read, path, error);
        if (!is_there) return std::optional<Bytes>();
        return std::optional(TRY(read_file(path, object_bytes_max)));
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string& folder) override {
        const fs::path path = folder_ / folder;
        std::vector<std::string> names;
        std::error_code error;
        if (!fs::exists(path, error) && !error) return std::optional(std::move(names));
        fs::directory_iterator at(path, error);
        for (; !error && at != fs::directory_iterator(); at.increment(error))
            // `put` was interrupted before such a file got its final name.
            if (at->path().extension() != ".new") names.push_back(at->path().filename().string());
        if (error) return fail_at(errc::cannot_read, path, error);
        std::ranges::sort(names);
        return std::optional(std::move(names));
    }

  private:
    fs::path folder_;
};

}  // namespace

Result<std::unique_ptr<Objects>> open_objects(const std::string& place) {
    if (!is_bucket(place)) return std::make_unique<FolderObjects>(place);
    return open_bucket(place);
}

}  // namespace holdfast::storage
