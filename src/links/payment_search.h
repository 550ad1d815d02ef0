// Fetches the records for payment_list.h. It starts at the time of the backup, and reads further
// back only while the records do not add up to the totals.
#pragma once

#include "chain/members/recovery.h"
#include "chain/receipt.h"
#include "links/payment_list.h"

namespace holdfast::links {

/// The blocks of one ledger.
class LedgerHistory {
  public:
    struct Query {
        Address contract;
        std::vector<Hash32> events;
        std::vector<Hash32> subjects = {};  ///< the second topic; empty: any
    };
    struct Logs {
        std::vector<std::pair<Height, chain::Log>> all;  ///< in any order
        /// Above the requested first block if older ones may have logs, but are deleted.
        Height first;
    };

    LedgerHistory() = default;
    virtual ~LedgerHistory() = default;
    LedgerHistory(const LedgerHistory&) = delete;
    LedgerHistory& operator=(const LedgerHistory&) = delete;

    [[nodiscard]] virtual const Hash32& ledger() const = 0;
    /// It must be no older than any block that another client has seen.
    virtual Result<Height> newest() = 0;
    /// In seconds. 0: the node lacks even the header.
    virtual Result<uint64_t> time_at(Height block) = 0;
    /// Of the links contract, after one of the newest blocks.
    virtual Result<std::vector<U256>> slots(std::span<const Hash32> keys, Height block) = 0;
    virtual Result<Logs> logs(const Query& query, Height first, Height last) = 0;
};

struct PaymentSearch {
    LedgerHistory& here;  ///< the ledger that has lost blocks
    LedgerHistory& other;
    chain::Recoveries recoveries;  ///< of `here`
    std::set<Hash32> assets;       ///< all that have passed between the two
    bool has_other_restarted = false;
    /// The search goes no further back once it has read so many bundles.
    size_t bundles_max = 1'000'000;
};

struct FoundPayments {
    struct Blocks {
        Height first, last;  ///< that were read
        /// Set if the list needs blocks that the node has deleted: the newest of those.
        std::optional<Height> lacks_upto = {};
    };
    PaymentList list;
    Blocks here, other;
    uint64_t list_number = 0;  ///< that a list of these payments must have
    bool is_cut_off = false;   ///< by `bundles_max`
};
Result<FoundPayments> find_payments(const PaymentSearch& search);

}  // namespace holdfast::links
