// Recovery reads every file once, from start to end, and decides. Damage and a torn write look
// alike in the place itself. The difference is evidence that the bytes there were once durable: the
// superblock, the `synced` field of a later record, or the header of a later segment. A loss
// without such evidence is a torn write. [CTRL FAST'18] All this evidence is as old as the journal,
// so an older copy of a whole journal looks whole. Only `known`, which is stored elsewhere, exposes
// it.
#include "journal/recovery.h"

#include <fmt/format.h>

#include "base/sometimes.h"

namespace holdfast::journal {
namespace {

using consensus::Token;

/// A record after a bad one counts only if its token is this close: tokens grow by small steps, but
/// random bytes nearly always give a distant one.
constexpr uint64_t token_jump_max = uint64_t{1} << 48;

class Scanner {
  public:
    Scanner(const env::ByteDevice& device, const Identity& identity, const SyncPoint& known)
        : device_(device), identity_(identity), known_(known) {}

    Scan run() {
        result_.superblock = newest_superblock(device_.read_superblock());
        const auto files = kept_files();
        for (size_t i = 0; i < files.size() && !decided_; ++i)
            segment(files[i], i + 1 == files.size());
        if (!decided_) conclude();
        result_.last = last_;
        if (result_.finding != Finding::intact && result_.finding != Finding::damaged)
            result_.records.clear();
        return std::move(result_);
    }

  private:
    /// Without the files that an interrupted `forget` left behind.
    std::vector<uint64_t> kept_files() {
        std::vector<uint64_t> files;
        for (const uint64_t file : device_.list()) {
            if (result_.superblock && file < result_.superblock->oldest_segment)
                result_.leftovers.push_back(file);
            else
                files.push_back(file);
        }
        return files;
    }

    void segment(uint64_t file, bool newest) {
        const Bytes bytes = device_.read(file);
        any_bytes_ = any_bytes_ || !bytes.empty();
        const auto header = read_header(bytes);
        if (!header) return segment_without_header(file, bytes, newest);
        if (!admit(*header, file)) return;
        result_.newest_header = *header;
        walk(file, bytes, newest);
    }

    /// Header and first group are one write, so the newest file may have an incomplete header.
    void segment_without_header(uint64_t file, ByteView bytes, bool newest) {
        if (!newest) return damaged(fmt::format("segment {} has no readable header", file));
        if (!result_.segments.empty())
            search(bytes.subspan(std::min(bytes.size(), header_size_bytes)));
        result_.leftovers.push_back(file);
        dropped_ = bytes.size();
    }

    /// Whether this segment continues those before it.
    bool admit(const SegmentHeader& header, uint64_t file) {
        const bool first = result_.segments.empty();
        if (header.version != format_version)
            return decide(Finding::unsupported,
                          fmt::format("format version {} where this program knows {}",
                                      header.version, format_version));
        if (header.identity.genesis != identity_.genesis) {
            result_.newest_header = header;
            return decide(Finding::wrong_genesis, to_hex0x(header.identity.genesis.view()));
        }
        if (header.identity.node != identity_.node) {
            result_.newest_header = header;
            return decide(Finding::wrong_node, fmt::format("{}", header.identity.node));
        }
        if (header.number != file)
            return decide(Finding::damaged,
                          fmt::format("file {} holds segment {}", file, header.number));
        if (first) {
            last_ = header.after;
            seed_ = record_seed(header.incarnation);
            return true;
        }
        if (header.incarnation != result_.newest_header.incarnation ||
            header.join_mode != result_.newest_header.join_mode)
            return decide(Finding::damaged, fmt::format("segment {} is of another birth", file));
        if (file != result_.newest_header.number + 1)
            return decide(Finding::damaged,
                          fmt::format("segment {} is missing", result_.newest_header.number + 1));
        if (header.after != last_)
            return decide(
                Finding::damaged,
                fmt::format("segment {} follows token {}, but the one before it ends at {}", file,
                            header.after, last_));
        return true;
    }

    void walk(uint64_t file, ByteView bytes, bool newest) {
        size_t at = header_size_bytes;
        while (const auto record = read_record(bytes.subspan(at), seed_)) {
            // Complete, so not torn. But tokens only grow, and no durable record may be skipped.
            if (record->token <= last_ || record->synced > last_)
                return damaged(fmt::format("segment {} has token {} after token {} at offset {}",
                                           file, record->token, last_, at));
            last_ = record->token;
            witness(record->synced);
            result_.records.push_back({record->token, make_buffer(to_bytes(record->bytes))});
            at += record->size_bytes;
        }
        result_.segments.push_back({file, last_, at, bytes.size()});
        const ByteView rest = bytes.subspan(at);
        // Zeros are space that was allocated in advance.
        if (std::ranges::all_of(rest, [](uint8_t byte) { return byte == 0; })) return;
        if (!newest)
            return damaged(fmt::format("segment {} has a bad record after token {} at offset {}",
                                       file, last_, at));
        dropped_ = rest.size();
        search(rest);
    }

    /// Searches for records after a bad one. In one group, later pages may survive a torn write, so
    /// these records prove damage only by their `synced` field.
    void search(ByteView rest) {
        size_t at = 0;
        while (at < rest.size()) {
            const auto record = read_record(rest.subspan(at), seed_);
            const bool ours =
                record && record->token > last_ && record->token - last_ <= token_jump_max;
            if (ours) witness(record->synced);
            at += ours ? record->size_bytes : record_align_bytes;
        }
    }

    void witness(Token synced) { durable_ = std::max(durable_, synced); }

    void conclude() {
        if (!any_bytes_) {
            decide(Finding::missing, "no journal files, or nothing in them");
            return;
        }
        if (result_.segments.empty()) return damaged("the only segment has no readable header");
        if (!result_.superblock) return damaged("no readable mark beside the journal");
        const Superblock& superblock = *result_.superblock;
        if (superblock.incarnation != result_.newest_header.incarnation)
            return damaged("the mark is of another birth than the journal");
        if (superblock.oldest_segment != result_.segments.front().file)
            return damaged(fmt::format("segment {} is missing", superblock.oldest_segment));
        if (superblock.durable > last_)
            return damaged(fmt::format("token {} was durable, but the good records end at {}",
                                       superblock.durable, last_));
        if (durable_ > last_)
            return damaged(
                fmt::format("a bad record follows token {}, and a later one shows that "
                            "token {} was durable",
                            last_, durable_));
        if (known_.incarnation == result_.newest_header.incarnation && known_.last > last_)
            return put_back();
        // Forgetting always leaves a segment with records in it.
        if (result_.records.empty() && last_ > Token(0))
            return damaged(fmt::format("no records are left, but token {} was written", last_));
        if (dropped_ > 0) {
            HF_SOMETIMES("journal.torn_tail_dropped");
            result_.note = fmt::format(
                "dropped a torn write of up to {} bytes after token {}; it was "
                "never acknowledged",
                dropped_, last_);
        }
        result_.finding = Finding::intact;
    }

    void put_back() {
        HF_SOMETIMES("journal.older_copy_found");
        result_.is_stale_copy = true;
        const std::string further = known_.last == beyond_any
                                        ? "other members know of promises that are not in it"
                                        : fmt::format("it once reached token {}", known_.last);
        damaged(fmt::format("put back from a copy, it ends at token {}, and {}", last_, further));
    }

    bool decide(Finding finding, std::string note) {
        result_.finding = finding;
        result_.note = std::move(note);
        decided_ = true;
        return false;
    }
    void damaged(std::string note) { decide(Finding::damaged, std::move(note)); }

    const env::ByteDevice& device_;
    const Identity& identity_;
    const SyncPoint known_;
    Scan result_;
    uint32_t seed_ = 0;
    Token last_;     ///< of the valid records so far
    Token durable_;  ///< the highest that a record reports as synced
    size_t dropped_ = 0;
    bool any_bytes_ = false;
    bool decided_ = false;
};

}  // namespace

Scan scan(const env::ByteDevice& device, const Identity& identity, const SyncPoint& known) {
    return Scanner(device, identity, known).run();
}

}  // namespace holdfast::journal
