// A slot: CRC-32C of the rest, the number of the record, the record. The number decides the slot.
#include "app/node/ring_file.h"

#include <algorithm>
#include <cerrno>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "base/check.h"
#include "base/codec.h"
#include "journal/format.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::app {

size_t RingFile::slot_bytes() const {
    return sizeof(uint32_t) + sizeof(uint64_t) + record_bytes_;
}

std::vector<Bytes> RingFile::read() {
    const int fd = ::open(file_.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) return {};
    std::vector<std::pair<uint64_t, Bytes>> found;
    constexpr size_t slots_at_once = 512;
    Bytes part(slots_at_once * slot_bytes());
    for (size_t first = 0; first < records_max_; first += slots_at_once) {
        const ssize_t got =
            ::pread(fd, part.data(), part.size(), static_cast<off_t>(first * slot_bytes()));
        const size_t slots = got < 0 ? 0 : static_cast<size_t>(got) / slot_bytes();
        for (size_t i = 0; i < slots; ++i) {
            const ByteView slot = ByteView(part).subspan(i * slot_bytes(), slot_bytes());
            ByteReader in(slot);
            if (in.u32() != journal::crc32c(slot.subspan(sizeof(uint32_t)))) continue;
            const uint64_t number = in.u64();
            if (number % records_max_ == first + i) found.emplace_back(number, to_bytes(in.rest()));
        }
    }
    ::close(fd);
    std::ranges::sort(found, {}, &std::pair<uint64_t, Bytes>::first);
    if (!found.empty()) next_ = found.back().first + 1;
    std::vector<Bytes> records;
    records.reserve(found.size());
    // A slot whose write was lost has a record of the round before.
    for (auto& [number, record] : found)
        if (next_ - number <= records_max_) records.push_back(std::move(record));
    return records;
}

Status RingFile::append(std::span<const Bytes> records) {
    if (records.empty()) return {};
    std::error_code ignored;
    std::filesystem::create_directory(file_.parent_path(), ignored);
    const int fd = ::open(file_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0644);
    int reason = fd < 0 ? errno : 0;
    for (size_t i = 0; i < records.size() && reason == 0; ++i) {
        CHECK(records[i].size() == record_bytes_, "all records of a ring have one size");
        ByteWriter rest, slot;
        rest.u64(next_);
        rest.raw(records[i]);
        const Bytes checked = rest.take();
        slot.u32(journal::crc32c(checked));
        slot.raw(checked);
        const Bytes bytes = slot.take();
        const auto at = static_cast<off_t>(next_++ % records_max_ * slot_bytes());
        const ssize_t written = ::pwrite(fd, bytes.data(), bytes.size(), at);
        if (written != static_cast<ssize_t>(bytes.size())) reason = written < 0 ? errno : ENOSPC;
    }
    if (fd >= 0) ::close(fd);
    if (reason == 0) return {};
    return storage::fail_at(storage::errc::cannot_write, file_, reason);
}

}  // namespace holdfast::app
