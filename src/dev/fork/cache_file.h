// What was read from another network at one block, on disk. Records are appended, each with a
// checksum. So several processes can share a file, and a crash loses the last record at most.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "storage/posix.h"

namespace holdfast::dev::fork {

class CacheFile {
  public:
    using Take = std::function<void(std::string key, std::optional<Bytes> value)>;
    using Report = std::function<void(const std::string& problem)>;

    /// Passes all records to `take`. Deletes those from the first damaged one on, with a report.
    /// Null, with a report: the file cannot be used.
    static std::unique_ptr<CacheFile> open(const std::filesystem::path& path, const Take& take,
                                           Report report);
    /// After a failed write, it reports that and writes nothing more.
    void add(std::string_view key, const std::optional<Bytes>& value);

  private:
    CacheFile(std::filesystem::path path, storage::FileHandle file, Report report)
        : path_(std::move(path)), file_(std::move(file)), report_(std::move(report)) {}
    void load(const Take& take);
    void append_bytes(ByteView bytes);

    std::filesystem::path path_;
    storage::FileHandle file_;
    Report report_;
};

}  // namespace holdfast::dev::fork
