// Names each payment that a ledger has lost in a restart from a backup, and what its accounts are
// owed or owe. It reads nothing, and never assigns an amount that the records do not explain.
//
// For each account and asset, lost receipts are offset against lost payments, after the earlier
// corrections of both. So a round trip pays nothing. docs/reference/link-corrections.md has the
// cases.
#pragma once

#include "ledger/contracts/links/release_lists.h"
#include "links/payment_records.h"

namespace holdfast::links {

/// A move that the other ledger has taken, and that this ledger has not credited.
struct MissingPayment {
    enum class Next : uint8_t {
        release,   ///< a list pays it
        relay,     ///< a relayer brings it, or returns it to its payer
        wait,      ///< its bundle has to end first
        exchange,  ///< what was given for it has returned to its payer
        review,    ///< the records do not prove that it is still owed
        single,    ///< only a `release` of its own can pay it
    };
    chain::Bundle bundle;
    uint8_t index = 0;   ///< of the move
    Address account;     ///< the receiver, or the owner of its mailbox
    U256 released = {};  ///< this part was corrected by a `release`
    U256 offset = {};    ///< the account has sent this part back, in blocks that are lost too
    Next next = Next::release;
    uint64_t until = 0;       ///< the end of a wait, in seconds
    bool can_arrive = false;  ///< by a relayer, although it was lost
    /// Also true for some that a relayer can bring: only the first of the two would pay.
    bool can_be_listed = false;

    [[nodiscard]] const chain::Move& move() const { return bundle.moves[index]; }
    [[nodiscard]] U256 payout() const { return move().amount - released - offset; }
};
std::string_view to_string(MissingPayment::Next next);

/// A move that the other ledger has credited, and that this ledger has not taken.
struct UndonePayment {
    Hash32 bundle;
    uint8_t index = 0;
    Address account;  ///< the payer, or the owner of its mailbox
    U256 amount;
};

struct AssetPayments {
    Hash32 asset;
    std::vector<MissingPayment> missing = {};
    std::vector<UndonePayment> undone = {};  ///< only of the accounts in `owed`
    /// What each account has to give back, before the offsets in `missing`.
    std::map<Address, U256> owed = {};
    /// What remains of that after those offsets. Empty if other accounts have repaid it all.
    std::map<Address, U256> debts = {};
    /// Until then, the ledger can take a lost payment again that these accounts would repay.
    std::map<Address, uint64_t> debts_wait_until = {};
    U256 repaid_by_others = {};  ///< for any of `debts`
    /// So much is still to be given back for payments that cannot be taken again.
    U256 past_deadline = {};
    /// By the totals, so much more is missing or owed than these payments explain.
    U256 unexplained_missing = {}, unexplained_debt = {};
    /// By the totals, so much less is missing or owed, as after a release to the wrong account.
    U256 excess_missing = {}, excess_debt = {};
    /// Whether the records add up to the totals in both directions, so older ones are not needed.
    bool is_complete = false;

    /// Until then, `payer` must not repay. 0: it need not wait.
    [[nodiscard]] uint64_t wait_of(const Address& payer) const;
    /// The most that `payer` can repay without paying twice, for itself or for other accounts.
    /// Unexplained debts do not count, because their deadlines are not known.
    [[nodiscard]] U256 repayable_by(const Address& payer) const;
};

/// For each asset of `records.here.totals` in which the ledgers can differ.
std::vector<AssetPayments> list_payments(const PaymentRecords& records);

/// Whether the logs show that only one of the two ledgers has booked a move between them, or that
/// only the other ledger knows the bundle. Its traces then need their fields from the state.
bool is_one_sided(const PaymentRecords& records, const Hash32& name);

struct PaymentList {
    std::vector<AssetPayments> assets;
    /// By asset and account: the value in `ledger::repaid_slot`, for the accounts with offsets.
    std::map<std::pair<Hash32, Address>, U256> repaid = {};
};

/// The payments whose next step is a release. `with_late`: also those that a relayer could bring.
std::vector<ledger::ListEntry> entries_of(const PaymentList& list, bool with_late = false);

/// Why these entries must not be paid, a line for each reason. Leave out those whose bit is set,
/// because the contract skips them. Payments that the entries lack are no reason: they can be in a
/// later list.
std::vector<std::string> objections_to(std::span<const ledger::ListEntry> entries,
                                       const PaymentList& list);

}  // namespace holdfast::links
