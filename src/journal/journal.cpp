// Writing the journal, and opening it according to the findings of recovery.
#include "journal/journal.h"

#include <fmt/format.h>

#include "base/check.h"
#include "base/sometimes.h"
#include "journal/format.h"
#include "journal/recovery.h"

namespace holdfast::journal {

using consensus::JournalHealth;
using consensus::Token;

namespace {

constexpr std::string_view repair =
    "if this node's disk was lost or replaced, run `holdfast init --rejoin`: it then abstains "
    "until "
    "it has caught up";

Status refuse(const Scan& found, const Identity& identity) {
    switch (found.finding) {
        case Finding::missing:
            return fail(errc::missing, fmt::format("{}; {}", found.note, repair));
        case Finding::wrong_node:
            return fail(errc::wrong_node,
                        fmt::format("the journal is node {}'s, and this is node {}; put the right "
                                    "data folder back, or, {}",
                                    found.note, identity.node, repair));
        case Finding::wrong_genesis:
            return fail(errc::wrong_genesis,
                        fmt::format("the journal belongs to the ledger with genesis {}, not {}; "
                                    "use that ledger's genesis file, or, {}",
                                    found.note, to_hex0x(identity.genesis.view()), repair));
        case Finding::unsupported:
            return fail(errc::unsupported,
                        fmt::format("{}; start the version of holdfast that wrote it", found.note));
        case Finding::intact:
        case Finding::damaged:
            break;
    }
    return {};
}

}  // namespace

Status Journal::create(env::ByteDevice& device, const Identity& identity, JoinMode join_mode,
                       uint64_t incarnation) {
    const auto files = device.list();
    const bool begun =
        std::ranges::any_of(files, [&](uint64_t file) { return !device.read(file).empty(); });
    if (begun && join_mode == JoinMode::newborn)
        return fail(errc::exists,
                    "there is a journal here already, and a second birth would forget what it "
                    "promised; start the node, or, to give the journal up, run `holdfast init "
                    "--rejoin`");
    if (begun || !device.read_superblock().empty()) device.quarantine();
    Journal(device).begin(identity, join_mode, incarnation);
    return {};
}

void Journal::begin(const Identity& identity, JoinMode join_mode, uint64_t incarnation) {
    CHECK(incarnation != 0, "an incarnation is random and not zero");
    identity_ = identity;
    join_mode_ = join_mode;
    incarnation_ = incarnation;
    seed_ = record_seed(incarnation);
    segments_.clear();
    durable_ = {};
    superblock_file_.clear();
    superblock_sequence_ = 0;

    // Only empty files are left here. They may have the number of the first segment.
    const auto files = device_.list();
    for (const uint64_t file : files) device_.remove(file);
    Bytes header;
    start_segment(header);
    segments_.back().size_bytes = header.size();
    // The superblock comes first: a journal without a superblock counts as damaged, a superblock
    // alone as missing.
    commit_superblock();
    device_.append(segments_.back().file, header);
    sync(segments_.back().file);
}

void Journal::start_segment(Bytes& out) {
    const uint64_t number = segments_.empty() ? 1 : segments_.back().file + 1;
    append_header(out, {.identity = identity_,
                        .incarnation = incarnation_,
                        .join_mode = join_mode_,
                        .number = number,
                        .after = durable_});
    segments_.push_back({.file = number, .last = durable_, .size_bytes = 0});
}

Recovered Journal::begin_after_damage(const Identity& identity, uint64_t fresh_incarnation,
                                      Scan found, Salvage salvage) {
    HF_SOMETIMES("journal.damage_found");
    device_.quarantine();
    begin(identity, JoinMode::rejoin, fresh_incarnation);
    if (salvage == Salvage::nothing) found.records.clear();
    std::vector<consensus::Persist> saved;
    saved.reserve(found.records.size());
    for (const auto& record : found.records) saved.push_back({record.token, record.bytes});
    append_group(saved);
    const std::string then =
        salvage == Salvage::nothing
            ? "this node abstains until it has caught up from its peers (as after `holdfast init "
              "--rejoin`)"
            : fmt::format("{} records before the damage are kept", saved.size());
    return {.health = JournalHealth::damaged,
            .join_mode = JoinMode::rejoin,
            .incarnation = fresh_incarnation,
            .records = std::move(found.records),
            .note = fmt::format("the journal is {}: {}. Its files were set aside; {}{}",
                                found.is_stale_copy ? "too old" : "damaged", found.note, then,
                                found.is_stale_copy ? "" : "; check the disk")};
}

Result<Recovered> Journal::open(const Identity& identity, uint64_t fresh_incarnation,
                                Salvage salvage, const SyncPoint& known) {
    CHECK(segments_.empty(), "a journal is opened once");
    Scan found = scan(device_, identity, known);
    TRY(refuse(found, identity));
    if (found.finding == Finding::damaged)
        return begin_after_damage(identity, fresh_incarnation, std::move(found), salvage);

    identity_ = identity;
    join_mode_ = found.newest_header.join_mode;
    incarnation_ = found.newest_header.incarnation;
    seed_ = record_seed(incarnation_);
    durable_ = found.last;
    superblock_file_ = device_.read_superblock();
    superblock_sequence_ = found.superblock->sequence;
    for (const auto& segment : found.segments)
        segments_.push_back({segment.file, segment.last, segment.good_bytes});

    // Appending continues right after the last valid record. A process that died before its sync
    // may have left that record in memory only. The engine will rely on it, so it must be synced.
    // The superblock must be durable too, before the files that it no longer counts are deleted.
    const auto& newest = found.segments.back();
    if (newest.found_bytes > newest.good_bytes) device_.truncate(newest.file, newest.good_bytes);
    sync(newest.file);
    commit_superblock();
    for (const uint64_t file : found.leftovers) device_.remove(file);

    // This never changes: the journal cannot know when the engine is past the lost promises. The
    // engine can, and has its own record for it.
    const bool lost = join_mode_ == JoinMode::rejoin;
    return Recovered{.health = lost ? JournalHealth::lost : JournalHealth::intact,
                     .join_mode = join_mode_,
                     .incarnation = incarnation_,
                     .records = std::move(found.records),
                     .note = std::move(found.note)};
}

Token Journal::append_group(const std::vector<consensus::Persist>& group) {
    CHECK(!segments_.empty(), "open the journal before appending");
    if (group.empty()) return durable_;
    group_bytes_.clear();
    size_t size = 0;
    for (const auto& persist : group) size += record_size_bytes(persist.record->size());
    const auto& current = segments_.back();
    const bool fits = current.size_bytes + size <= rotate_bytes_;
    const bool holds_records = current.size_bytes > header_size_bytes;
    group_bytes_.reserve(size + header_size_bytes);
    const bool turns = !fits && holds_records;
    if (turns) {
        HF_SOMETIMES("journal.segment_begun");
        start_segment(group_bytes_);
    }
    Token last = durable_;
    for (const auto& persist : group) {
        CHECK(persist.token > last, "tokens only grow");
        append_record(group_bytes_, seed_, persist.token, durable_, *persist.record);
        last = persist.token;
    }
    auto& segment = segments_.back();
    device_.append(segment.file, group_bytes_);
    sync(segment.file);
    segment.size_bytes += group_bytes_.size();
    segment.last = last;
    durable_ = last;
    // Only now, after the sync: a superblock ahead of the journal would call an honest tear damage.
    advance_superblock();
    // Once a segment, so that the newest file cannot go missing unnoticed.
    if (turns) sync_superblock();
    return durable_;
}

void Journal::forget(Token upto) {
    size_t drop = 0;
    while (drop + 1 < segments_.size() && segments_[drop].last <= upto) ++drop;
    if (drop == 0) return;
    std::vector<uint64_t> files;
    for (; drop > 0; --drop) {
        files.push_back(segments_.front().file);
        segments_.pop_front();
    }
    // Durable before a file goes: else its absence would look like damage.
    commit_superblock();
    for (const uint64_t file : files) device_.remove(file);
}

void Journal::write_superblock(uint64_t sequence) {
    superblock_sequence_ = sequence;
    put_superblock(superblock_file_, {.incarnation = incarnation_,
                                      .sequence = sequence,
                                      .durable = durable_,
                                      .oldest_segment = segments_.front().file});
    device_.write_superblock(superblock_file_);
}

void Journal::advance_superblock() {
    // By two, so it writes the same slot: a power failure may damage it, but not the other one.
    write_superblock(superblock_sequence_ + 2);
}

void Journal::commit_superblock() {
    // Both slots are never unsynced at the same time: the newest one is synced first.
    sync_superblock();
    for (int slot = 0; slot < 2; ++slot) {
        write_superblock(superblock_sequence_ + 1);
        sync_superblock();
    }
}

void Journal::sync_superblock() {
    device_.sync_superblock();
    ++syncs_;
}

void Journal::sync(uint64_t file) {
    device_.sync(file);
    ++syncs_;
}

uint64_t Journal::size_bytes() const {
    uint64_t total = 0;
    for (const auto& segment : segments_) total += segment.size_bytes;
    return total;
}

}  // namespace holdfast::journal
