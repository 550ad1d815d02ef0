// Remembers acknowledged transfers, and counts what the members say of them later. A transfer is
// lost if a member has the block that acknowledged it, but no receipt. Thread-safe.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/mutex.h"

namespace holdfast::app {

class Audit {
  public:
    /// An hour of the lab's load. A member that is away for longer is not asked for older ones.
    static constexpr size_t remembered_max = 250'000;
    static constexpr size_t queries_max = 200;  ///< for one member at once

    explicit Audit(const std::vector<uint64_t>& members, size_t remembered = remembered_max);

    /// `waking`: the time between two acknowledgements is a pause only if this is the same.
    void acknowledge(const Hash32& hash, uint64_t height, uint64_t now_ms, uint64_t waking);

    struct Transfer {
        Hash32 hash;
        uint64_t height = 0;
    };
    struct Queries {
        uint64_t first = 0;  ///< number of the first transfer
        std::vector<Transfer> transfers;
    };
    /// What to ask a member next, whose blocks up to `height` are final.
    Queries queries(uint64_t member, uint64_t height) const;
    enum class Finding : uint8_t { found, missing, block_deleted };
    /// One for each query. Ignored if `recheck` came in between.
    void record_findings(uint64_t member, uint64_t first, const std::vector<Finding>& findings);
    /// The member has restarted: it has to show all transfers again.
    void recheck(uint64_t member);

    struct Totals {
        uint64_t acknowledged = 0;
        uint64_t checked = 0;     ///< found at more than half of the members, and missed at none
        uint64_t everywhere = 0;  ///< so many were looked up at each member since its last start
        uint64_t lost = 0;
        uint64_t pause_max_ms = 0;
    };
    Totals totals() const;

  private:
    struct Remembered {
        Transfer transfer;
        uint32_t found = 0;  ///< at so many members
        bool is_lost = false;
    };
    struct Progress {
        uint64_t next = 0;
        uint64_t counted = 0;  ///< earlier transfers have this member in `found` already
    };
    [[nodiscard]] bool is_checked(const Remembered& one) const REQUIRES(mutex_);

    size_t remembered_max_;
    mutable Mutex mutex_;
    std::deque<Remembered> remembered_ GUARDED_BY(mutex_);
    uint64_t first_ GUARDED_BY(mutex_) = 0;  ///< number of the first of them
    std::map<uint64_t, Progress> progress_ GUARDED_BY(mutex_);
    Totals totals_ GUARDED_BY(mutex_);
    uint64_t last_ms_ GUARDED_BY(mutex_) = 0;
    std::optional<uint64_t> last_waking_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::app
