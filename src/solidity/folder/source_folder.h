// The verified contracts of a node: one file for each, named by the hash of its code.
#pragma once

#include <filesystem>
#include <list>

#include "base/mutex.h"
#include "solidity/verified.h"

namespace holdfast::solidity {

class SourceFolder final : public Sources {
  public:
    /// Of the records that stay in memory, counted as files.
    static constexpr size_t cached_max = 256, cached_bytes_max = 2 * record_bytes_max;

    /// The folder is created with the first record.
    explicit SourceFolder(std::filesystem::path folder) : folder_(std::move(folder)) {}

    /// A damaged file counts as missing: the operator verifies the contract again.
    [[nodiscard]] std::shared_ptr<const Verified> find(const Hash32& code_hash) const override;
    /// Errors: storage::errc::cannot_write, errc::bad_record.
    Status keep(const Verified& verified) override;

  private:
    struct Cached {
        std::shared_ptr<const Verified> record;
        size_t bytes = 0;
    };
    [[nodiscard]] std::filesystem::path file_of(const Hash32& code_hash) const;

    const std::filesystem::path folder_;
    Mutex writing_;        ///< one thread at a time writes files
    mutable Mutex mutex_;  ///< never held while a file is read or written
    uint64_t kept_ GUARDED_BY(mutex_) = 0;
    mutable std::list<Cached> cached_ GUARDED_BY(mutex_);  ///< the most recently used first
};

}  // namespace holdfast::solidity
