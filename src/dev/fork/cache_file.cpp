// A title, then records: length, checksum, key, value.
#include "dev/fork/cache_file.h"

#include <fmt/format.h>

#include "base/codec.h"
#include "crypto/hash.h"
#include "storage/files.h"

namespace holdfast::dev::fork {
namespace {

constexpr std::string_view title = "holdfast fork 1\n";
constexpr size_t file_bytes_max = size_t{1} << 30;
constexpr size_t record_bytes_max = 64 << 20;

uint64_t checksum_of(ByteView record) {
    return holdfast::ByteReader(crypto::sha256(record).view()).u64();
}

}  // namespace

std::unique_ptr<CacheFile> CacheFile::open(const std::filesystem::path& path, const Take& take,
                                           Report report) {
    std::error_code error;
    std::filesystem::create_directories(path.parent_path(), error);
    constexpr unsigned mode = 0600;
    storage::FileHandle file(::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, mode));
    if (!file) {
        report(fmt::format("{}: {}. What is read from the other network is not kept.",
                           path.string(), storage::errno_text()));
        return nullptr;
    }
    std::unique_ptr<CacheFile> cache(new CacheFile(path, std::move(file), std::move(report)));
    cache->load(take);
    return cache;
}

void CacheFile::load(const Take& take) {
    const auto bytes = storage::read_file(path_, file_bytes_max);
    const ByteView all = bytes ? ByteView(*bytes) : ByteView();
    const bool has_title = all.size() >= title.size() && text_of(all.first(title.size())) == title;
    size_t good_bytes = has_title ? title.size() : 0;
    if (has_title) {
        holdfast::ByteReader in(all.subspan(title.size()));
        while (in.left() > 0) {
            const size_t size = in.u32();
            const uint64_t checksum = in.u64();
            const ByteView record = in.raw(size);
            if (in.failed() || checksum_of(record) != checksum) break;
            holdfast::ByteReader parts(record);
            std::string key = parts.text(record_bytes_max);
            std::optional<Bytes> value;
            if (parts.boolean()) value = parts.bytes_copy(record_bytes_max);
            if (!parts.finish()) break;
            take(std::move(key), std::move(value));
            good_bytes = all.size() - in.left();
        }
    }
    if (good_bytes < all.size() || !bytes) {
        report_(fmt::format("{}: damaged from byte {} on. That part is ignored and read again.",
                            path_.string(), good_bytes));
        if (::ftruncate(file_.fd(), static_cast<off_t>(good_bytes)) != 0) file_ = {};
    }
    if (good_bytes == 0) append_bytes(view_of(title));
}

void CacheFile::add(std::string_view key, const std::optional<Bytes>& value) {
    ByteWriter record;
    record.text(key);
    record.boolean(value.has_value());
    if (value) record.bytes(*value);
    const Bytes content = record.take();
    ByteWriter out(content.size() + 12);
    out.u32(static_cast<uint32_t>(content.size()));
    out.u64(checksum_of(content));
    out.raw(content);
    append_bytes(out.take());
}

/// In one call: then no other process writes in between.
void CacheFile::append_bytes(ByteView bytes) {
    if (!file_) return;
    const auto written =
        storage::retry([&] { return ::write(file_.fd(), bytes.data(), bytes.size()); });
    if (written == static_cast<ssize_t>(bytes.size())) return;
    report_(fmt::format("{}: {}. Nothing more is written to it.", path_.string(),
                        written < 0 ? storage::errno_text() : "the disk is full"));
    file_ = {};
}

}  // namespace holdfast::dev::fork
