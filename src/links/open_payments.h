// What open bundles move between ledgers, and how far each side has booked it.
#pragma once

#include "links/books.h"

namespace holdfast::links {

/// One move of an open bundle between two ledgers. The statuses are those of the newest certified
/// blocks, which can be older than the totals. Where a certified block does not know the bundle,
/// the newest block counts.
struct OpenPayment {
    Hash32 bundle, payer, receiver;
    U256 amount;
    uint64_t deadline = 0;
    chain::BundleStatus at_payer = chain::BundleStatus::unknown,
                        at_receiver = chain::BundleStatus::unknown;
    bool payer_decides = false, receiver_decides = false;  ///< that ledger is the coordinator
    bool receiver_pays = false;                            ///< in another move of the bundle
    /// A side that has committed the move has added it to its totals. That needs rules 8 on both
    /// ledgers.
    bool is_counted = false;
    bool is_awaited = false;  ///< the receiver waits for the payer's commit
    /// The receiver is past the deadline, and does not know the bundle. It has either forgotten it
    /// or lost it. So the payment is not in flight: if it was lost, it shows as missing.
    bool is_cleared = false;
    /// By its newest block, the receiver has not reserved the money, although it can still arrive.
    /// So the receiver's number in the stock does not include it.
    bool is_unreserved = false;
    /// The payer has committed as the coordinator, but the receiver has refused or aborted, by the
    /// newest blocks of both. The payer takes the money back when it gets that proof.
    bool will_return = false;

    /// Whether the payer has taken the money from the account, but has not committed yet.
    [[nodiscard]] bool is_held() const {
        return at_payer == chain::BundleStatus::preparing || at_payer == chain::BundleStatus::held;
    }
    [[nodiscard]] bool has_arrived() const {
        return at_receiver == chain::BundleStatus::committed && !is_awaited;
    }
    [[nodiscard]] bool is_over_at_receiver() const {
        return is_cleared || (ledger::is_over(at_receiver) && !is_awaited);
    }
};

/// By how much `one` is above `other`, or zero if it is not. Totals wrap around, so a difference
/// with the highest bit set counts as negative.
U256 excess_of(const U256& one, const U256& other);

/// Whether the payer holds money for a bundle that is over at the receiver, as after a restart from
/// a backup. If the receiver has credited it, the payer will commit again. So it is no debt.
bool will_be_taken_again(const OpenPayment& it);
/// Whether the payer may have taken the money, and the receiver can still credit it. Such an amount
/// is not missing.
bool is_in_flight(const OpenPayment& it);
/// Whether the numbers of both ledgers include the money. That is normal for a while, because the
/// receiver reserves money before the payer gives it up.
bool is_in_stock_twice(const OpenPayment& it);
/// An upper bound of the same. It is also true if the receiver may have changed since its certified
/// block, or has lost blocks.
bool may_be_in_stock_twice(const OpenPayment& it);
/// Whether the payer has given the money up, and the receiver has not reserved it. It lowers the
/// stock's excess, and is added back. Otherwise it could hide a debt, and that same debt can keep
/// it from arriving or returning.
bool is_in_no_stock(const OpenPayment& it);

using OpenPayments = std::map<Hash32, std::vector<OpenPayment>>;  ///< by asset
/// The open payments between any two of these ledgers, in each asset that `is_wanted`. Returns null
/// if a ledger has more than `open_max` open bundles, or cannot show the moves of one.
Result<std::optional<OpenPayments>> open_payments(
    std::span<Books* const> ledgers, const std::function<bool(const Hash32&)>& is_wanted,
    uint64_t open_max);

/// A payer forgets a bundle at its deadline, by its own clock. If the receiver has lost that bundle
/// and its clock is behind, the payment seems missing but can still arrive. Returns for how many
/// more seconds that is possible.
Result<uint64_t> seconds_until_forgotten_expire(Books& payer, uint64_t payer_time,
                                                uint64_t receiver_time);

}  // namespace holdfast::links
