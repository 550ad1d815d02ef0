// A file with the newest records of a series, each in a slot of fixed size. It is never synced, and
// damage costs only the records that it touches: so keep nothing here that a node needs.
#pragma once

#include <filesystem>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace holdfast::app {

class RingFile {
  public:
    RingFile(std::filesystem::path file, size_t record_bytes, size_t records_max)
        : file_(std::move(file)), record_bytes_(record_bytes), records_max_(records_max) {}

    /// The records that are whole, the oldest first. None if the file cannot be read. Call it
    /// before `append`.
    std::vector<Bytes> read();
    /// Creates the file and its own folder if they are missing. Errors:
    /// storage::errc::cannot_write.
    Status append(std::span<const Bytes> records);

  private:
    [[nodiscard]] size_t slot_bytes() const;

    std::filesystem::path file_;
    size_t record_bytes_, records_max_;
    uint64_t next_ = 0;  ///< counts all records ever written
};

}  // namespace holdfast::app
