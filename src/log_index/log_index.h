// Which blocks have which logs and concern which accounts, in files next to the ledger's store. A
// thread extends this index as the ledger grows.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <thread>

#include "api/service/log_locator.h"
#include "base/log.h"
#include "base/mutex.h"
#include "ledger/ledger_view.h"
#include "ledger/queries/account_history.h"
#include "log_index/section.h"

namespace holdfast::log_index {

/// The memory that one entry takes while a file is built.
inline constexpr size_t build_entry_bytes = 32;

struct Limits {
    uint64_t blocks_at_once = 1024;
    size_t entries_max = 1 << 21;  ///< of a file or a step, but for those of its last block
};

/// Any thread may search it; one thread opens and extends it.
class LogIndex final : public api::LogLocator, public ledger::AccountIndex {
  public:
    explicit LogIndex(std::filesystem::path folder, const Limits& limits = {})
        : folder_(std::move(folder)), limits_(limits) {}

    /// Opens the files of this ledger, and removes all others. Errors: storage::errc::cannot_write.
    Status open(const ledger::LedgerView& reader);
    /// Adds the next few final blocks. False: there are not enough yet. Errors: those of `open`.
    Result<bool> index_next(const ledger::LedgerView& reader);

    // LogLocator
    [[nodiscard]] std::optional<LogLocator::Found> find(const api::LogFilter& filter,
                                                        Height from) const override;
    [[nodiscard]] uint64_t count_unknown(Height from, Height to) const override;
    [[nodiscard]] const ledger::AccountIndex* accounts() const override { return this; }

    // AccountIndex
    [[nodiscard]] std::optional<AccountIndex::Found> blocks_of(const Address& account,
                                                               Height height) const override;
    [[nodiscard]] std::vector<Height> blocks_with(const Prefix& prefix,
                                                  size_t count_max) const override;

  private:
    using SectionPtr = std::shared_ptr<const Section>;
    [[nodiscard]] std::filesystem::path file_of(Height from) const;
    [[nodiscard]] SectionPtr newest() const;
    [[nodiscard]] SectionPtr section_with(Height height) const;
    Status put(const IndexedRange& stretch);

    const std::filesystem::path folder_;
    const Limits limits_;
    mutable Mutex mutex_;
    std::map<Height, SectionPtr> sections_ GUARDED_BY(mutex_);  ///< by their first block
};

/// Extends the index as the ledger grows, on a thread of lower priority than all others.
class Follower {
  public:
    /// `read` returns the present ledger, on any thread. `index` and `read` outlive this.
    Follower(LogIndex& index, std::function<ledger::LedgerView()> read, Logger logger);

  private:
    void run(const std::stop_token& stop);
    Status follow(const std::stop_token& stop);

    LogIndex& index_;
    std::function<ledger::LedgerView()> read_;
    Logger logger_;
    Mutex mutex_;  ///< guards nothing: a wait needs one
    std::condition_variable_any waiting_;
    std::jthread thread_;  ///< ends before the rest of this
};

}  // namespace holdfast::log_index
