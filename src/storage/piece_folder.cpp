// A file that cannot be read or written counts as a missing piece: other members can restore it.
#include "storage/piece_folder.h"

#include <fmt/format.h>

#include "env/limits.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;

constexpr size_t piece_bytes_max = 1 << 30;
static_assert(piece_bytes_max >= env::stored_bytes_max);

class PieceFolder final : public env::PieceStore {
  public:
    explicit PieceFolder(fs::path folder) : folder_(std::move(folder)) {}

    [[nodiscard]] std::vector<Hash32> list() const override {
        std::vector<Hash32> names;
        std::error_code error;
        // The top folder of a disk has "lost+found", which only root may read.
        constexpr auto readable = fs::directory_options::skip_permission_denied;
        for (fs::recursive_directory_iterator at(folder_, readable, error), end;
             !error && at != end; at.increment(error)) {
            if (!at->is_regular_file(error)) continue;
            const std::string file = at->path().filename().string();
            if (const auto name = fixed_from_hex<Hash32>("0x" + file)) names.push_back(*name);
            // Of a write that a crash interrupted. The disk may have files of other programs too.
            else if (file.ends_with(".new") &&
                     fixed_from_hex<Hash32>("0x" + file.substr(0, file.find('.'))))
                fs::remove(at->path(), error);
        }
        return names;
    }
    [[nodiscard]] std::optional<Bytes> read(const Hash32& name) const override {
        auto bytes = read_file(path_of(name), piece_bytes_max);
        return bytes ? std::optional(std::move(*bytes)) : std::nullopt;
    }
    bool write(const Hash32& name, ByteView bytes) override {
        const fs::path path = path_of(name);
        std::error_code error;
        // All folders: the operator may have deleted them while the node runs.
        fs::create_directories(path.parent_path(), error);
        // Each time: a process that was killed may have created them, and not synced them.
        if (error || !sync_folders_up(folder_)) return false;
        return write_file(path, bytes, 0644).has_value();
    }
    void remove(const Hash32& name) override {
        std::error_code ignored;
        fs::remove(path_of(name), ignored);
    }

  private:
    [[nodiscard]] fs::path path_of(const Hash32& name) const {
        const std::string hex = to_hex(name.view());
        return folder_ / hex.substr(0, 2) / hex;
    }

    fs::path folder_;
};

}  // namespace

Result<std::unique_ptr<env::PieceStore>> open_piece_folder(const fs::path& folder) {
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) return fail_at(errc::cannot_write, folder, error);
    return std::make_unique<PieceFolder>(folder);
}

}  // namespace holdfast::storage
