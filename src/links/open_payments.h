// What open bundles move between ledgers, and how far each side has booked it.
#pragma once

#include "links/books.h"

namespace holdfast::links {

/// As the newest certified blocks have it, which can be older than the totals. Where these do not
/// know the bundle, the newest block counts.
struct OpenPayment {
    Hash32 payer, receiver;
    U256 amount;
    uint64_t deadline = 0;
    chain::BundleStatus at_payer = chain::BundleStatus::unknown,
                        at_receiver = chain::BundleStatus::unknown;
    bool payer_decides = false, receiver_decides = false;
    bool receiver_pays = false;  ///< in another move of the bundle
    bool is_counted = false;     ///< in the totals of a side that has committed it
    bool is_awaited = false;     ///< the receiver waits for the payer's commit
    bool is_cleared = false;  ///< the receiver has forgotten it, or lost it: `release` then ends it
    bool is_unreserved = false;  ///< by the receiver's newest block, and it can still arrive
    bool will_return = false;    ///< by the newest blocks of both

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

/// How much `one` is above `other`. Totals wrap around, so half of all differences are negative.
U256 excess_of(const U256& one, const U256& other);

/// The payer's backup holds what the receiver has credited, so no account has that money twice.
bool will_be_taken_again(const OpenPayment& it);
bool is_in_flight(const OpenPayment& it);
/// The receiver reserves money before the payer gives it up.
bool is_in_stock_twice(const OpenPayment& it);
/// Also if the receiver has changed since its certified block, or has lost blocks.
bool may_be_in_stock_twice(const OpenPayment& it);
/// A debt can keep it from arriving or returning, so it must not hide that debt.
bool is_in_no_stock(const OpenPayment& it);

using OpenPayments = std::map<Hash32, std::vector<OpenPayment>>;  ///< by asset
/// Between any two of these ledgers, in each asset that `is_wanted`. Null: one has more than
/// `open_max` open bundles, or lacks the moves of one.
Result<std::optional<OpenPayments>> open_payments(
    std::span<Books* const> ledgers, const std::function<bool(const Hash32&)>& is_wanted,
    uint64_t open_max);

/// A payer forgets a bundle at its deadline, by its own clock. If the receiver has lost it and has
/// an earlier time, the payment seems missing but can still arrive. Returns for how many seconds.
Result<uint64_t> seconds_until_forgotten_expire(Books& payer, uint64_t payer_time,
                                                uint64_t receiver_time);

}  // namespace holdfast::links
