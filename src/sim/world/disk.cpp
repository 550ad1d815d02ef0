// Finds the journal's records on the disk, and damages them.
#include "sim/world/disk.h"

#include <algorithm>

#include "sim/plan/draw.h"

namespace holdfast::sim {

void JournalDisk::append(uint64_t file, ByteView bytes) {
    HF_SOMETIMES("sim.journal_append");
    if (!allow_effect()) return;
    if (full_ && kill_switch_ != nullptr) return kill_switch_->end(CrashCause::disk_failed);
    device_.append(file, bytes);
    locate(file, bytes);
}

// The records of a group arrive in their order, each complete.
void JournalDisk::locate(uint64_t file, ByteView bytes) {
    auto from = bytes.begin();
    while (!expected_.empty()) {
        const Bytes& record = *expected_.front().record;
        const auto at = std::search(from, bytes.end(), record.begin(), record.end());
        if (at == bytes.end() && !record.empty()) return;
        from = at + static_cast<ptrdiff_t>(record.size());
        written_.push_back({.file = file, .token = expected_.front().token});
        expected_.pop_front();
    }
}

bool JournalDisk::sync_fails() {
    if (!fail_next_sync_ || kill_switch_ == nullptr) return false;
    fail_next_sync_ = false;
    kill_switch_->end(CrashCause::disk_failed);
    return true;
}

void JournalDisk::sync(uint64_t file) {
    if (!allow_effect() || sync_fails()) return;
    device_.sync(file);
    synced_[file] = device_.size_bytes(file);
    consensus::Token reached;
    while (!written_.empty() && written_.front().file == file) {
        reached = written_.front().token;
        written_.pop_front();
    }
    if (reached == consensus::Token{}) return;
    // Each record states how much was durable when it was written, as the superblock did.
    vouched_ = in_superblock_;
    if (listener_) listener_(reached);
}

void JournalDisk::truncate(uint64_t file, uint64_t size_bytes) {
    HF_SOMETIMES("sim.journal_cut");
    if (!allow_effect()) return;
    device_.truncate(file, size_bytes);
    for (auto* sizes : {&synced_, &in_superblock_, &vouched_}) {
        const auto at = sizes->find(file);
        if (at != sizes->end()) at->second = std::min<size_t>(at->second, size_bytes);
    }
}

void JournalDisk::remove(uint64_t file) {
    HF_SOMETIMES("sim.journal_remove");
    if (!allow_effect()) return;
    device_.remove(file);
    for (auto* sizes : {&synced_, &in_superblock_, &vouched_}) sizes->erase(file);
}

void JournalDisk::quarantine() {
    HF_SOMETIMES("sim.journal_set_aside");
    if (!allow_effect()) return;
    device_.quarantine();
    for (auto* sizes : {&synced_, &in_superblock_, &vouched_}) sizes->clear();
}

void JournalDisk::write_superblock(ByteView bytes) {
    if (!allow_effect()) return;
    device_.write_superblock(bytes);
    in_superblock_ = synced_;
}

void JournalDisk::sync_superblock() {
    if (!allow_effect() || sync_fails()) return;
    device_.sync_superblock();
    vouched_ = in_superblock_;
}

void JournalDisk::process_ended() {
    kill_switch_ = nullptr;
    expected_.clear();
    written_.clear();
}

void JournalDisk::lose_power(Random& random) {
    device_.lose_power(random);
    in_superblock_ = vouched_;
}

void JournalDisk::clear() {
    device_ = env::MemoryDevice();
    for (auto* sizes : {&synced_, &in_superblock_, &vouched_}) sizes->clear();
}

std::optional<std::pair<uint64_t, size_t>> JournalDisk::vouched_for(Random& random) const {
    std::vector<std::pair<uint64_t, size_t>> files;
    for (const auto& [file, size] : vouched_)
        if (size != 0) files.emplace_back(file, size);
    if (files.empty()) return std::nullopt;
    return files[random.below(files.size())];
}

bool JournalDisk::flip_a_bit(Random& random) {
    const auto place = vouched_for(random);
    if (!place) return false;
    device_.flip_bit(place->first, random.below(place->second * 8));
    return true;
}

bool JournalDisk::misdirect_a_write(Random& random) {
    constexpr size_t stray_bytes = 64;
    const auto place = vouched_for(random);
    if (!place || place->second < 2 * stray_bytes) return false;
    const auto& [file, size] = *place;
    const Bytes whole = device_.read(file);
    const size_t from = random.below(size - stray_bytes);
    const size_t to = random.below(size - stray_bytes);
    const ByteView stray = ByteView(whole).subspan(from, stray_bytes);
    if (std::ranges::equal(stray, ByteView(whole).subspan(to, stray_bytes))) return false;
    device_.overwrite(file, to, stray);
    return true;
}

// A write of several steps has steps that look like no usual block. So ambushes find them by their
// shape, without a coverage point in the code: the columns, and the names of notes that are set or
// deleted.
void StoreDisk::write(env::Batch batch) {
    constexpr size_t name_bytes = 5;
    constexpr unsigned rare_times = 3;
    uint64_t shape = 0;
    for (const env::BatchItem& item : batch) {
        const bool is_note = item.column == env::Column::meta;
        const auto name = text_of(item.key).substr(0, is_note ? name_bytes : 0);
        const uint64_t kind = mix(static_cast<uint64_t>(item.column), is_note && !item.value);
        shape |= uint64_t{1} << mix(kind, name_hash(name)) % 64;
    }
    if (++shapes_[shape] <= rare_times) HF_SOMETIMES("sim.rare_write");
    note_end();
    const bool needs_flush = needs_flush_ != nullptr && needs_flush_(batch);
    store_->write(std::move(batch));
    if (needs_flush) flush();
}

bool PiecesDisk::write(const Hash32& name, ByteView bytes) {
    HF_SOMETIMES("sim.piece_write");
    if (!allow_effect()) return true;
    if (!pieces_.write(name, bytes)) return false;
    if (kill_switch_ != nullptr) listener_(name, &bytes);
    return true;
}

void PiecesDisk::remove(const Hash32& name) {
    HF_SOMETIMES("sim.piece_remove");
    if (!allow_effect()) return;
    if (kill_switch_ != nullptr) listener_(name, nullptr);
    pieces_.remove(name);
}

}  // namespace holdfast::sim
