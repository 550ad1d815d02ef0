// Reads only the parts of the file that it needs, since chunks can be decrypted at any place.
#include "app/backup/backup_file.h"

#include <map>

#include <fmt/format.h>
#include <sys/stat.h>

#include "app/backup/vault_parts.h"
#include "base/check.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

/// All names are in this folder, so that unpacking spills no files elsewhere.
constexpr std::string_view top = "holdfast-backup/";
constexpr size_t block_bytes = 512;
constexpr size_t object_bytes_max = size_t{1} << 30;

// The fields of a tar header that are read or written here, in the format `ustar` of POSIX.
constexpr size_t name_size = 100, size_place = 124, size_size = 12, sum_place = 148, sum_size = 8;

void put_octal(Bytes& header, size_t place, size_t size, uint64_t number) {
    const std::string text = fmt::format("{:0{}o}", number, size - 1);
    std::ranges::copy(text, header.begin() + static_cast<ptrdiff_t>(place));
}

uint64_t read_octal(ByteView header, size_t place, size_t size) {
    uint64_t number = 0;
    for (const uint8_t digit : header.subspan(place, size)) {
        if (digit < '0' || digit > '7') break;
        number = number * 8 + (digit - '0');
    }
    return number;
}

/// The sum of all bytes, with spaces in place of the sum itself.
uint64_t sum_of(ByteView header) {
    uint64_t sum = 0;
    for (size_t i = 0; i < header.size(); ++i)
        sum += i - sum_place < sum_size ? uint8_t{' '} : header[i];
    return sum;
}

Bytes tar_header(const std::string& name, size_t bytes, WallMillis time_ms) {
    constexpr size_t mode_place = 100, user_place = 108, group_place = 116, time_place = 136,
                     kind_place = 156, format_place = 257;
    Bytes header(block_bytes);
    CHECK(name.size() < name_size, "names of a vault are short");
    std::ranges::copy(name, header.begin());
    put_octal(header, mode_place, 8, 0644);
    put_octal(header, user_place, 8, 0);
    put_octal(header, group_place, 8, 0);
    put_octal(header, size_place, size_size, bytes);
    put_octal(header, time_place, 12, time_ms / 1000);
    header[kind_place] = '0';
    std::ranges::copy(std::string_view("ustar\00000", 8), header.begin() + format_place);
    put_octal(header, sum_place, sum_size - 1, sum_of(header));
    header[sum_place + sum_size - 1] = ' ';
    return header;
}

size_t padded(size_t bytes) {
    return (bytes + block_bytes - 1) / block_bytes * block_bytes;
}

/// The decrypted bytes of a file, at any place.
class EncryptedBytes {
  public:
    static Result<EncryptedBytes> open(const std::filesystem::path& path,
                                       const age::Identities& identities) {
        storage::FileHandle file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
        struct stat about{};
        if (!file || ::fstat(file.fd(), &about) != 0)
            return storage::fail_at(storage::errc::cannot_read, path);
        const auto size = static_cast<uint64_t>(about.st_size);
        const Bytes beginning =
            TRY(read_at(file, path, 0, std::min<uint64_t>(size, age::header_bytes_max + 16)));
        auto decryption = age::Decryption::begin(beginning, size, identities);
        if (!decryption) return std::unexpected(named(path, decryption.error()));
        EncryptedBytes bytes(path, std::move(file), *decryption);
        // Only the last chunk shows whether the file is complete.
        TRY(bytes.load(bytes.decryption_.chunks() - 1));
        return bytes;
    }

    [[nodiscard]] uint64_t size() const { return decryption_.plain_bytes(); }
    /// Errors: errc::backup_damaged, storage::errc::cannot_read.
    Result<Bytes> read(uint64_t from, size_t size) {
        Bytes result;
        result.reserve(size);
        while (result.size() < size) {
            const uint64_t at = from + result.size();
            TRY(load(at / age::chunk_bytes));
            const ByteView rest = ByteView(chunk_).subspan(at % age::chunk_bytes);
            append(result, rest.first(std::min(rest.size(), size - result.size())));
        }
        return result;
    }

  private:
    EncryptedBytes(std::filesystem::path path, storage::FileHandle file,
                   const age::Decryption& decryption)
        : path_(std::move(path)), file_(std::move(file)), decryption_(decryption) {}

    static Error named(const std::filesystem::path& path, const Error& error) {
        return {.code = error.code == age::errc::damaged ? errc::backup_damaged : error.code,
                .detail = fmt::format("{}: {}", path.string(), error.detail),
                .repair = error.repair};
    }
    static Result<Bytes> read_at(const storage::FileHandle& file, const std::filesystem::path& path,
                                 uint64_t offset, size_t size) {
        Bytes bytes(size);
        for (size_t done = 0; done < size;) {
            const ssize_t got = storage::retry([&] {
                return ::pread(file.fd(), bytes.data() + done, size - done,
                               static_cast<off_t>(offset + done));
            });
            if (got < 0) return storage::fail_at(storage::errc::cannot_read, path);
            if (got == 0)
                return storage::fail_at(storage::errc::cannot_read, path, "it became shorter");
            done += static_cast<size_t>(got);
        }
        return bytes;
    }
    Status load(uint64_t number) {
        if (number == loaded_) return {};
        if (number >= decryption_.chunks())
            return fail(errc::backup_damaged, path_.string() + ": its archive is malformed");
        const auto [offset, bytes] = decryption_.place_of(number);
        auto chunk = decryption_.open(number, TRY(read_at(file_, path_, offset, bytes)));
        if (!chunk) return std::unexpected(named(path_, chunk.error()));
        chunk_ = std::move(*chunk);
        loaded_ = number;
        return {};
    }

    std::filesystem::path path_;
    storage::FileHandle file_;
    age::Decryption decryption_;
    Bytes chunk_;
    uint64_t loaded_ = UINT64_MAX;
};

class OpenedBackupFile final : public storage::Objects {
  public:
    explicit OpenedBackupFile(EncryptedBytes bytes) : bytes_(std::move(bytes)) {}

    /// Finds all names.
    Status list() {
        for (uint64_t at = 0; at + block_bytes <= bytes_.size();) {
            const Bytes header = TRY(bytes_.read(at, block_bytes));
            const std::string_view field = text_of(header).substr(0, name_size);
            const std::string_view name = field.substr(0, field.find('\0'));
            const uint64_t size = read_octal(header, size_place, size_size);
            if (name.empty()) return {};
            at += block_bytes;
            if (read_octal(header, sum_place, sum_size) != sum_of(header) ||
                !name.starts_with(top) || size > object_bytes_max || size > bytes_.size() - at)
                return fail(errc::backup_damaged, "this is an encrypted file, but not a backup");
            objects_[std::string(name.substr(top.size()))] = {at, size};
            at += padded(size);
        }
        return {};
    }

    Status put(const std::string& name, ByteView) override {
        return fail(storage::errc::cannot_write, name + ": a backup file cannot be changed");
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        const auto found = objects_.find(name);
        if (found == objects_.end()) return std::optional<Bytes>();
        return std::optional(TRY(bytes_.read(found->second.first, found->second.second)));
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string& folder) override {
        std::vector<std::string> names;
        for (const auto& [name, place] : objects_)
            if (name.starts_with(folder + "/")) names.push_back(name.substr(folder.size() + 1));
        return std::optional(std::move(names));
    }

  private:
    EncryptedBytes bytes_;
    std::map<std::string, std::pair<uint64_t, size_t>> objects_;  ///< place and size
};

}  // namespace

Status BackupFile::put(const std::string& name, ByteView bytes) {
    if (name == unfinished_parts) return {};  // an incomplete file is deleted
    TRY(file_.add(tar_header(std::string(top) + name, bytes.size(), time_ms_)));
    TRY(file_.add(bytes));
    return file_.add(Bytes(padded(bytes.size()) - bytes.size()));
}

Status BackupFile::finish() {
    TRY(file_.add(Bytes(2 * block_bytes)));
    return file_.finish();
}

Result<std::unique_ptr<storage::Objects>> open_backup_file(const std::filesystem::path& file,
                                                           const age::Identities& identities) {
    if (identities.empty()) return fail(errc::backup_locked, file.string());
    auto opened = std::make_unique<OpenedBackupFile>(TRY(EncryptedBytes::open(file, identities)));
    TRY(opened->list());
    return opened;
}

bool is_backup_file(const std::string& place) {
    std::error_code error;
    return !storage::is_bucket(place) && std::filesystem::is_regular_file(place, error);
}

Result<std::unique_ptr<storage::Objects>> open_vault(const std::string& place,
                                                     const age::Identities& identities) {
    if (is_backup_file(place)) return open_backup_file(place, identities);
    return open_location(place);
}

}  // namespace holdfast::app
