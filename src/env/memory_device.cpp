// The disk in memory: the same promises as the real one, and no more.
#include "env/memory_device.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace holdfast::env {
namespace {

/// What most disks write as a unit.
constexpr size_t sector_bytes = 512;
/// A power failure could not distinguish more versions of the superblock, so older ones are
/// dropped.
constexpr size_t superblock_versions_max = 8;

/// One sector that was being written: all of it, nothing, or sometimes only its beginning reached
/// the disk.
void tear_sector(Bytes& into, ByteView before, ByteView after, size_t begin, size_t end,
                 Random& random) {
    size_t written = random.chance(1, 2) ? end : begin;
    if (random.chance(1, 16)) written = random.between(begin, end);
    for (size_t at = begin; at < end; ++at) {
        const ByteView from = at < written ? after : before;
        if (at < from.size()) into[at] = from[at];
    }
}

}  // namespace

void MemoryDevice::File::sync() {
    common = written.size();
    tail.clear();
}

Bytes MemoryDevice::File::synced() const {
    Bytes bytes(written.begin(), written.begin() + static_cast<ptrdiff_t>(common));
    holdfast::append(bytes, tail);
    return bytes;
}

void MemoryDevice::File::diverge(size_t at) {
    if (at >= common) return;
    tail.insert(tail.begin(), written.begin() + static_cast<ptrdiff_t>(at),
                written.begin() + static_cast<ptrdiff_t>(common));
    common = at;
}

void MemoryDevice::File::tear(Random& random) {
    const Bytes before = synced();
    if (before != written) {
        const size_t low = std::min(before.size(), written.size());
        const size_t high = std::max(before.size(), written.size());
        if (random.chance(1, 4)) {
            written = before;  // as if nothing had been written since: copy on write
        } else {
            // The size is metadata with its own fate: all, nothing or a part of the growth remains.
            const size_t size = random.chance(1, 2) ? written.size() : random.between(low, high);
            Bytes torn(size, 0);
            for (size_t at = 0; at < size; at += sector_bytes)
                tear_sector(torn, before, written, at, std::min(at + sector_bytes, size), random);
            written = std::move(torn);
        }
    }
    sync();
}

void MemoryDevice::Superblock::write(ByteView bytes) {
    // The oldest and the newest versions show most, so a middle one is dropped.
    if (older.size() == superblock_versions_max)
        older.erase(older.begin() + superblock_versions_max / 2);
    older.push_back(std::exchange(written, to_bytes(bytes)));
}

void MemoryDevice::Superblock::tear(Random& random) {
    if (older.empty()) return;
    older.push_back(written);
    const auto any = [&]() -> const Bytes& { return older[random.below(older.size())]; };
    Bytes torn = any();
    if (random.chance(1, 2))
        for (size_t at = 0; at < torn.size(); at += sector_bytes) {
            const Bytes& other = any();  // compilers evaluate arguments in different orders
            tear_sector(torn, any(), other, at, std::min(at + sector_bytes, torn.size()), random);
        }
    written = std::move(torn);
    older.clear();
}

bool MemoryDevice::alive() {
    if (dead()) return false;
    if (left_) --*left_;
    ++operations_;
    return true;
}

void MemoryDevice::sync_names() {
    removed_.clear();
    removed_superblock_.reset();
    for (auto& [number, file] : files_) file.is_named = true;
    superblock_.is_named = superblock_.is_there;
}

std::vector<uint64_t> MemoryDevice::list() const {
    std::vector<uint64_t> numbers;
    numbers.reserve(files_.size());
    for (const auto& [number, file] : files_) numbers.push_back(number);
    return numbers;
}

Bytes MemoryDevice::read(uint64_t file) const {
    const auto at = files_.find(file);
    return at == files_.end() ? Bytes{} : at->second.written;
}

void MemoryDevice::append(uint64_t file, ByteView bytes) {
    if (!files_.contains(file)) {
        // To create the file, sync its name and write to it are three steps. A crash can be between
        // any two.
        if (!alive()) return;
        files_[file] = {};
        if (!alive()) return;
        sync_names();
    }
    if (!alive()) return;
    holdfast::append(files_[file].written, bytes);
}

void MemoryDevice::sync(uint64_t file) {
    if (!alive()) return;
    const auto at = files_.find(file);
    CHECK(at != files_.end(), "sync of a file that is not there");
    at->second.sync();
}

void MemoryDevice::truncate(uint64_t file, uint64_t size_bytes) {
    if (!alive()) return;
    const auto at = files_.find(file);
    CHECK(at != files_.end(), "truncate of a file that is not there");
    CHECK(size_bytes <= at->second.written.size(), "truncate never lengthens");
    at->second.diverge(size_bytes);
    at->second.written.resize(size_bytes);
}

void MemoryDevice::remove(uint64_t file) {
    if (!alive()) return;
    if (auto gone = files_.extract(file); gone && gone.mapped().is_named)
        removed_.insert(std::move(gone));
    if (!alive()) return;
    sync_names();
}

void MemoryDevice::quarantine() {
    if (!alive()) return;
    if (superblock_.is_named) removed_superblock_ = std::move(superblock_);
    superblock_ = {};
    if (!alive()) return;
    sync_names();
    while (!files_.empty()) {
        if (!alive()) return;
        removed_.insert(files_.extract(files_.begin()));
        ++quarantined_;
    }
    if (!alive()) return;
    sync_names();
}

Bytes MemoryDevice::read_superblock() const {
    return superblock_.written;
}

void MemoryDevice::write_superblock(ByteView bytes) {
    if (!alive()) return;
    superblock_.is_there = true;
    superblock_.write(bytes);
}

void MemoryDevice::sync_superblock() {
    if (!alive()) return;
    superblock_.older.clear();
    if (superblock_.is_named) return;
    if (!alive()) return;
    sync_names();
}

void MemoryDevice::lose_power(Random& random) {
    left_.reset();
    restore_names(random);
    for (auto& [number, file] : files_) file.tear(random);
    superblock_.tear(random);
}

void MemoryDevice::restore_names(Random& random) {
    std::erase_if(files_,
                  [&](const auto& item) { return !item.second.is_named && random.chance(1, 2); });
    // If a number was used again, either file may have the name.
    for (auto& [number, file] : removed_)
        if (random.chance(1, 2)) files_.try_emplace(number, std::move(file));
    if (!superblock_.is_named && random.chance(1, 2)) superblock_ = {};
    if (removed_superblock_ && !superblock_.is_there && random.chance(1, 2))
        superblock_ = std::move(*removed_superblock_);
    sync_names();
}

void MemoryDevice::flip_bit(uint64_t file, uint64_t bit) {
    File& target = files_.at(file);
    target.written.at(bit / 8) ^= static_cast<uint8_t>(1U << (bit % 8));
    if (bit / 8 >= target.common) target.sync();
}

void MemoryDevice::overwrite(uint64_t file, uint64_t offset, ByteView bytes) {
    File& target = files_.at(file);
    CHECK(offset + bytes.size() <= target.written.size(), "it lands inside the file");
    std::ranges::copy(bytes, target.written.begin() + static_cast<ptrdiff_t>(offset));
    if (offset + bytes.size() > target.common) target.sync();
}

bool MemoryDevice::all_synced() const {
    return std::ranges::all_of(files_, [](const auto& item) {
        const File& file = item.second;
        return file.is_named && file.common == file.written.size() && file.tail.empty();
    });
}

size_t MemoryDevice::size_bytes(uint64_t file) const {
    const auto at = files_.find(file);
    return at == files_.end() ? 0 : at->second.written.size();
}

void MemoryDevice::flip_superblock_bit(uint64_t bit) {
    superblock_.written.at(bit / 8) ^= static_cast<uint8_t>(1U << (bit % 8));
    superblock_.older.clear();
}

void MemoryDevice::cut(uint64_t file, uint64_t size_bytes) {
    File& target = files_.at(file);
    target.written.resize(std::min<size_t>(size_bytes, target.written.size()));
    target.sync();
}

void MemoryDevice::lose_file(uint64_t file) {
    files_.erase(file);
}

void MemoryDevice::lose_superblock() {
    superblock_ = {};
}

void MemoryDevice::pad(uint64_t file, uint64_t zeros) {
    File& target = files_.at(file);
    target.written.resize(target.written.size() + zeros);
    target.sync();
}

}  // namespace holdfast::env
