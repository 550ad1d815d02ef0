// What two linked ledgers have recorded about their payments to each other. payment_search.h
// fetches these records, and payment_list.h computes from them what one of the ledgers has lost.
#pragma once

#include <map>
#include <set>

#include "ledger/queries/next_steps.h"

namespace holdfast::links {

/// What one ledger has recorded about one bundle.
struct BundleTrace {
    // From its logs.
    std::optional<Height> begun = {};  ///< the block in which the bundle became known there
    chain::BundleStatus status = chain::BundleStatus::unknown;  ///< the last one
    std::map<Hash32, chain::BundleStatus> reported = {};        ///< how other ledgers have ended

    bool is_unread = false;  ///< no log shows its beginning, and older blocks are deleted

    // From its state, and only for a bundle that the two ledgers have ended differently.
    ledger::StatusRecord record = {};
    bool may_be_forgotten = false;

    /// Whether only deleted blocks could show how the bundle has ended there.
    [[nodiscard]] bool is_end_deleted() const {
        return is_unread && !ledger::is_over(status) &&
               (record.status == chain::BundleStatus::unknown ? may_be_forgotten
                                                              : ledger::is_over(record.status));
    }
};

/// One `repay`, one `release`, or one entry of a list.
struct CorrectionTrace {
    enum class Kind : uint8_t { repaid, released, listed };
    Kind kind = Kind::repaid;
    Hash32 asset;
    Address account = {};
    U256 amount = {};  ///< that the account has paid or got
    U256 offset = {};  ///< a `release` with an offset names no account
    // Only of an entry.
    U256 released = {};
    std::pair<Hash32, uint64_t> move = {};  ///< the bundle's name, and the index in it
};

/// All fields describe the ledger after one block.
struct LedgerRecords {
    struct Totals {
        U256 sent, received;
    };
    Hash32 ledger;
    uint64_t time = 0;                          ///< in seconds
    std::map<Hash32, Totals> totals = {};       ///< with the other ledger, by asset
    std::map<Hash32, BundleTrace> traces = {};  ///< by the bundle's name
    std::vector<CorrectionTrace> corrections = {};

    [[nodiscard]] const BundleTrace& trace_of(const Hash32& bundle) const {
        static const BundleTrace none;
        const auto found = traces.find(bundle);
        return found == traces.end() ? none : found->second;
    }
};

struct PaymentRecords {
    LedgerRecords here;  ///< the ledger that has lost blocks
    /// Its block must not be newer than that of `here`. Otherwise a payment between the two blocks
    /// would look lost.
    LedgerRecords other;
    std::map<Hash32, chain::Bundle> bundles = {};  ///< by name
    std::set<Address> holders = {};                ///< accounts that may own a mailbox
    uint64_t released_at = 0, window_end = 0;      ///< of `here`: see LinksStore
    /// Deleted blocks of `here` may have corrected what looks lost.
    bool lacks_blocks = false;
    /// Then the losses of the two ledgers can cancel each other, so equal totals prove nothing.
    bool has_other_restarted = false;
};

}  // namespace holdfast::links
