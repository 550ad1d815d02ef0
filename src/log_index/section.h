// A file of the index: the accounts of a range of blocks, and the addresses and topics in its logs,
// as sorted numbers. Each has a fingerprint of 48 bits, then the block's place in the range.
#pragma once

#include <filesystem>
#include <memory>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "base/number.h"
#include "base/result.h"

namespace holdfast::log_index {

/// The fingerprint of a log's address, at place 0, or of a topic, from place 1 on.
uint64_t fingerprint_of(size_t place, ByteView value);
/// The fingerprint of an account. Its upper half is the start of the address, so that a part of an
/// address can be searched.
uint64_t fingerprint_of(const Address& account);
inline constexpr unsigned half_fingerprint_bits = 24;

struct IndexedRange {
    Height from, upto;
    Hash32 last;  ///< hash of the last block
    /// For block `from` + n and fingerprint m: m << place_bits | n. Ascending, without duplicates.
    std::vector<uint64_t> entries;
};
inline constexpr unsigned place_bits = 16;
inline constexpr uint64_t blocks_max = uint64_t{1} << place_bits;

class Section {
  public:
    /// Errors: storage::errc::cannot_read, storage::errc::damaged.
    static Result<std::shared_ptr<const Section>> open(const std::filesystem::path& file);
    static Status write(const std::filesystem::path& file, const IndexedRange& stretch);
    ~Section();
    Section(const Section&) = delete;
    Section& operator=(const Section&) = delete;

    [[nodiscard]] Height from() const { return from_; }
    [[nodiscard]] Height upto() const { return upto_; }
    [[nodiscard]] const Hash32& last() const { return last_; }
    /// False: an earlier release wrote the file, with logs only.
    [[nodiscard]] bool has_accounts() const { return has_accounts_; }
    [[nodiscard]] std::span<const uint64_t> entries() const { return entries_; }
    /// The blocks with at least one fingerprint of each group, ascending. A few may be false
    /// positives.
    [[nodiscard]] std::vector<Height> find(std::span<const std::vector<uint64_t>> groups) const;

  private:
    Section() = default;

    Height from_, upto_;
    Hash32 last_;
    bool has_accounts_ = false;
    std::span<const uint64_t> entries_;
    ByteView mapped_;
};

}  // namespace holdfast::log_index
