// First the moves and corrections are booked by asset and account. Then each account's earlier
// corrections and its lost payments are spread over its missing ones.
#include "links/payment_list.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/typed_address.h"
#include "ledger/contracts/links/links_sources.h"
#include "links/open_payments.h"
#include "links/token_link.h"

namespace holdfast::links {
namespace {

using chain::BundleStatus;
using Next = MissingPayment::Next;

/// Why a payment is not credited. Offsets go to payments in this order, because an offset is lost
/// if its payment arrives after all.
enum class Standing : uint8_t {
    cleared,     ///< nothing else can bring it
    restorable,  ///< past its deadline, but the payer still remembers it
    early,       ///< before its deadline
    held,        ///< the backup holds it, and the payer has cleared it
    exchanged,   ///< gets no offset
    unawaited,   ///< the receiver has recorded that it was not paid, so a list would skip it
    in_flight,   ///< is not lost
};

struct BookedPayment {
    MissingPayment payment;
    Standing standing = Standing::cleared;
    Hash32 name;
    Height begun;  ///< on the other ledger
    bool is_remembered = false;
};

struct AccountBook {
    std::vector<BookedPayment> missing;
    U256 sent;      ///< lost payments, less their corrections once those are subtracted
    U256 repaid;    ///< with the offsets of lists
    U256 released;  ///< by `release`
    U256 settled;   ///< the part of earlier releases that lists have used up
    /// Until then, an old transaction or proof can complete a payment of this account that is lost
    /// here. That would change its offset.
    uint64_t undecided_until = 0;
    uint64_t retaken_until = 0;  ///< the same, for payments in `sent`

    [[nodiscard]] U256 missing_below(Standing end) const {
        U256 sum;
        for (const BookedPayment& it : missing)
            if (it.standing < end) sum += it.payment.move().amount - it.payment.released;
        return sum;
    }
    /// What remains of `sent` after the offsets.
    [[nodiscard]] U256 debt() const { return excess_of(sent, missing_below(Standing::exchanged)); }
};

struct AssetBook {
    std::map<Address, AccountBook> accounts;
    std::vector<UndonePayment> undone;
    /// For each direction, sent minus received by the totals, less all that the records explain.
    /// They wrap around below zero.
    U256 rest_in, rest_out;
    U256 offset;  ///< by releases, which name no account
    /// What accounts have got or repaid beyond their own lost payments.
    U256 stray_releases, stray_repayments;

    [[nodiscard]] U256 debts() const {
        U256 sum;
        for (const auto& [account, book] : accounts) sum += book.debt();
        return sum;
    }
};
using AssetBooks = std::map<Hash32, AssetBook>;

/// Lowers `from` by at most `wanted`, and returns by how much.
U256 draw(U256& from, const U256& wanted) {
    const U256 drawn = std::min(from, wanted);
    from -= drawn;
    return drawn;
}

bool is_failure(BundleStatus status) {
    return status == BundleStatus::refused || status == BundleStatus::aborted;
}

bool is_undecided(BundleStatus status) {
    return status == BundleStatus::preparing || status == BundleStatus::held;
}

BundleStatus report_of(const BundleTrace& trace, const Hash32& ledger) {
    const auto found = trace.reported.find(ledger);
    return found == trace.reported.end() ? BundleStatus::unknown : found->second;
}

/// A coordinator takes its money back if the receiver has ended differently.
bool has_taken(const BundleTrace& payer, const chain::Bundle& bundle, const chain::Move& move) {
    return payer.status == BundleStatus::committed &&
           (move.from_ledger != bundle.coordinator() ||
            !is_failure(report_of(payer, move.to_ledger)));
}

bool logs_show_credit(const BundleTrace& receiver, const chain::Bundle& bundle,
                      const chain::Move& move) {
    const bool comes_with_decision = move.from_ledger == bundle.coordinator();
    return (comes_with_decision ? receiver.status : report_of(receiver, move.from_ledger)) ==
           BundleStatus::committed;
}

/// Under older rules, a commit credits the money of a participant without waiting for it.
bool has_credited(const BundleTrace& receiver, const chain::Bundle& bundle,
                  const chain::Move& move) {
    return logs_show_credit(receiver, bundle, move) ||
           (receiver.status == BundleStatus::committed &&
            !receiver.reported.contains(move.from_ledger) &&
            (receiver.record.awaited & ledger::participant_bit(bundle, move.from_ledger)) == 0);
}

bool goes(const chain::Move& move, const LedgerRecords& from, const LedgerRecords& to) {
    return move.from_ledger == from.ledger && move.to_ledger == to.ledger && !move.amount.is_zero();
}

/// The other ledger holds a bundle that its coordinator, this ledger, has lost.
bool is_orphan(const PaymentRecords& records, const Hash32& name, const chain::Bundle& bundle) {
    return bundle.coordinator() == records.here.ledger &&
           records.here.trace_of(name).status == BundleStatus::unknown &&
           records.other.trace_of(name).status == BundleStatus::held;
}

class PaymentLister {
  public:
    explicit PaymentLister(const PaymentRecords& records)
        : records_(records), here_(records.here), other_(records.other) {}

    std::vector<AssetPayments> list() {
        find_owners();
        for (const auto& [asset, totals] : here_.totals) {
            books_[asset].rest_in = other_.totals.at(asset).sent - totals.received;
            books_[asset].rest_out = totals.sent - other_.totals.at(asset).received;
        }
        book_corrections();
        for (const auto& [name, bundle] : records_.bundles)
            for (size_t i = 0; i < bundle.moves.size(); ++i) book_move(name, bundle, i);
        for (auto& [asset, book] : books_) subtract_corrections(book);
        while (hold_back_exchanges()) {
        }
        std::vector<AssetPayments> all;
        for (auto& [asset, book] : books_) {
            const auto &own = here_.totals.at(asset), &theirs = other_.totals.at(asset);
            if (records_.has_other_restarted || own.sent != theirs.received ||
                own.received != theirs.sent)
                all.push_back(payments_of(asset, book));
        }
        return all;
    }

  private:
    void find_owners() {
        std::set<Address> known = records_.holders;
        for (const CorrectionTrace& it : here_.corrections) known.insert(it.account);
        for (const auto& [name, bundle] : records_.bundles)
            for (const chain::Move& move : bundle.moves) known.insert({move.from, move.to});
        for (const Address& it : known) owners_.emplace(token_link::mailbox_of(it), it);
    }

    /// Tokens travel between mailboxes, while corrections name their owners.
    [[nodiscard]] Address owner_of(const Address& account) const {
        const auto found = owners_.find(account);
        return found == owners_.end() ? account : found->second;
    }

    void book_corrections() {
        for (const LedgerRecords* side : {&here_, &other_})
            for (const CorrectionTrace& it : side->corrections) {
                const auto found = books_.find(it.asset);
                if (found == books_.end()) continue;
                AssetBook& book = found->second;
                const bool is_own = side == &here_,
                           is_repaid = it.kind == CorrectionTrace::Kind::repaid;
                (is_own ? book.rest_out : book.rest_in) -= is_repaid ? it.amount : it.offset;
                if (!is_repaid) (is_own ? book.rest_in : book.rest_out) += it.amount + it.offset;
                if (is_own) book_own_correction(book, it);
                // An entry proves that its move was taken, also if the blocks of that are deleted.
                if (it.kind != CorrectionTrace::Kind::listed) continue;
                (is_own ? book.rest_in : book.rest_out) -= it.amount + it.offset + it.released;
                listed_.insert(it.move);
            }
    }

    void book_own_correction(AssetBook& book, const CorrectionTrace& it) {
        AccountBook& account = book.accounts[owner_of(it.account)];
        switch (it.kind) {
            case CorrectionTrace::Kind::repaid:
                account.repaid += it.amount;
                return;
            case CorrectionTrace::Kind::released:
                account.released += it.amount;
                book.offset += it.offset;
                return;
            case CorrectionTrace::Kind::listed:
                account.repaid += it.offset;
                account.settled += it.released;
                return;
        }
    }

    void book_move(const Hash32& name, const chain::Bundle& bundle, size_t index) {
        const chain::Move& move = bundle.moves[index];
        const bool is_in = goes(move, other_, here_);
        const auto found = books_.find(move.asset);
        if (found == books_.end() || (!is_in && !goes(move, here_, other_))) return;
        AssetBook& book = found->second;
        const BundleTrace &own = here_.trace_of(name), &theirs = other_.trace_of(name);
        // If a move with a deleted end is lost, it stays unexplained.
        if (listed_.contains({name, index}) || own.is_end_deleted() || theirs.is_end_deleted())
            return;
        const bool is_taken = has_taken(is_in ? theirs : own, bundle, move),
                   is_credited = has_credited(is_in ? own : theirs, bundle, move);
        U256& rest = is_in ? book.rest_in : book.rest_out;
        if (is_taken) rest -= move.amount;
        if (is_credited) rest += move.amount;

        const Address account = owner_of(is_in ? move.to : move.from);
        const auto position = static_cast<uint8_t>(index);
        if (is_in && is_taken && !is_credited)
            book.accounts[account].missing.push_back(
                {.payment = {.bundle = bundle, .index = position, .account = account},
                 .standing = standing_of(name, bundle),
                 .name = name,
                 .begun = theirs.begun.value_or(Height{}),
                 .is_remembered = theirs.record.status == BundleStatus::committed});
        if (is_in) return;
        // Money that a bundle holds here is not back with its payer.
        if (is_credited && !is_taken && !is_undecided(own.status)) {
            AccountBook& payer = book.accounts[account];
            payer.sent += move.amount;
            if (own.status == BundleStatus::unknown && here_.time < bundle.deadline) {
                payer.retaken_until = std::max(payer.retaken_until, bundle.deadline);
                payer.undecided_until = std::max(payer.undecided_until, bundle.deadline);
            }
            book.undone.push_back({name, position, account, move.amount});
        }
        if (is_orphan(records_, name, bundle)) {
            uint64_t& until = book.accounts[account].undecided_until;
            until = std::max(until, bundle.deadline + ledger::loss_is_certain_after);
        }
    }

    [[nodiscard]] Standing standing_of(const Hash32& name, const chain::Bundle& bundle) const {
        const BundleTrace& own = here_.trace_of(name);
        const ledger::StatusRecord& theirs = other_.trace_of(name).record;
        const bool is_remembered = theirs.status == BundleStatus::committed,
                   payer_decides = bundle.coordinator() == other_.ledger;
        if (is_undecided(own.status)) return is_remembered ? Standing::in_flight : Standing::held;
        const bool pays_here =
            std::ranges::contains(bundle.moves, here_.ledger, &chain::Move::from_ledger);
        // Only the first statement of a source counts, and a kept bundle has had it. `link release`
        // also needs the payer to have cleared the bundle.
        if (own.record.is_kept && !payer_decides && (!is_remembered || theirs.is_kept))
            return pays_here && is_failure(own.status) ? Standing::exchanged : Standing::unawaited;
        if (own.record.status != BundleStatus::unknown && !payer_decides)
            return Standing::in_flight;  // it comes with the payer's own statement
        if (is_failure(own.status) && is_remembered && payer_decides && !theirs.is_kept &&
            (theirs.reporters & ledger::participant_bit(bundle, here_.ledger)) == 0)
            return Standing::in_flight;  // back to its payer
        if (here_.time < bundle.deadline) return Standing::early;
        // These conditions are those of the contract's `may_be_over`.
        const auto entry = listed_.lower_bound({name, 0});
        const bool may_be_over = own.may_be_forgotten || bundle.deadline <= records_.released_at ||
                                 (records_.window_end != 0 && records_.window_end <= here_.time) ||
                                 (entry != listed_.end() && entry->first == name);
        const bool can_arrive = is_remembered && payer_decides && !may_be_over &&
                                own.status == BundleStatus::unknown && !pays_here;
        return can_arrive ? Standing::restorable : Standing::cleared;
    }

    /// Marks as much of the account's missing payments as released, and returns what is left over.
    static U256 spread_release(AccountBook& account, U256 amount) {
        for (BookedPayment& it : account.missing)
            if (it.standing != Standing::in_flight)
                it.payment.released += draw(amount, it.payment.move().amount - it.payment.released);
        return amount;
    }

    static void subtract_corrections(AssetBook& book) {
        for (auto& [address, account] : book.accounts) {
            // A release goes first to the payments for which one is advised. Otherwise it would be
            // advised again, and would pay one that must wait.
            std::ranges::sort(account.missing, {}, [](const BookedPayment& it) {
                return std::tuple(it.standing != Standing::unawaited, it.standing, it.begun,
                                  it.name, it.payment.index);
            });
            // What lists have used up beyond the account's own releases was its share of offsets.
            account.settled -= draw(account.released, account.settled);
            account.repaid += draw(book.offset, account.settled);
            U256 stray = spread_release(account, account.released);
            account.repaid -= draw(account.sent, account.repaid);
            // To repay for others, and to get that amount released, is the same as an offset.
            const U256 both = draw(stray, account.repaid);
            book.offset += both;
            book.stray_releases += stray;
            book.stray_repayments += account.repaid - both;
        }
        // Any round trip can take an offset: the balances that result are the same.
        for (auto& [address, account] : book.accounts) {
            const U256 round_trip =
                std::min(account.sent, account.missing_below(Standing::in_flight));
            const U256 share = draw(book.offset, round_trip);
            spread_release(account, share);
            account.sent -= share;
        }
        book.stray_releases += book.offset;
        book.stray_repayments += book.offset;
    }

    /// Whether the account still has what it gave in this move. That is assumed for any move that
    /// the totals of these two ledgers do not count, since no repayment of it can be seen.
    [[nodiscard]] bool is_kept_by_payer(const BookedPayment& exchange, const chain::Move& move,
                                        const std::set<Hash32>& with_debts) const {
        const auto found = books_.find(move.asset);
        if (!goes(move, here_, other_) || found == books_.end() ||
            !found->second.rest_out.is_zero() ||
            !has_credited(other_.trace_of(exchange.name), exchange.payment.bundle, move))
            return true;
        const auto payer = found->second.accounts.find(owner_of(move.from));
        return with_debts.contains(move.asset) && payer != found->second.accounts.end() &&
               payer->second.sent > payer->second.missing_below(Standing::exchanged);
    }

    /// An exchange that waits offsets nothing, which can leave the debt of another exchange. So
    /// call this until it returns false.
    bool hold_back_exchanges() {
        std::set<Hash32> with_debts;
        for (const auto& [asset, book] : books_)
            if (book.debts() > book.stray_repayments) with_debts.insert(asset);
        bool has_changed = false;
        for (auto& [asset, book] : books_)
            for (auto& [address, account] : book.accounts)
                for (BookedPayment& it : account.missing) {
                    const auto is_kept = [&](const chain::Move& move) {
                        return move.from_ledger == here_.ledger &&
                               is_kept_by_payer(it, move, with_debts);
                    };
                    if (it.standing >= Standing::held ||
                        std::ranges::none_of(it.payment.bundle.moves, is_kept))
                        continue;
                    it.standing = Standing::exchanged;
                    has_changed = true;
                }
        return has_changed;
    }

    static MissingPayment with_next_step(const BookedPayment& it, const AccountBook& account,
                                         bool needs_review) {
        MissingPayment payment = it.payment;
        // A relayer would bring the whole amount.
        const bool is_whole = payment.payout() == payment.move().amount;
        const auto wait_until = [&](uint64_t time) {
            payment.next = Next::wait;
            payment.until = time;
        };
        if (it.standing == Standing::exchanged)
            payment.next = Next::exchange;
        else if (it.standing == Standing::in_flight)
            payment.next = Next::relay;  // NOLINT(bugprone-branch-clone): before the waits
        else if (it.standing == Standing::unawaited)
            payment.next = needs_review ? Next::review : Next::single;
        else if (it.standing == Standing::held)
            wait_until(payment.bundle.deadline + ledger::loss_is_certain_after);
        else if (account.undecided_until != 0)
            wait_until(account.undecided_until);
        else if (it.standing == Standing::early && !(is_whole && it.is_remembered))
            wait_until(payment.bundle.deadline);
        else if (it.standing != Standing::cleared && is_whole)
            payment.next = Next::relay;
        else if (needs_review)
            payment.next = Next::review;
        payment.can_arrive = it.standing == Standing::restorable ||
                             (it.standing == Standing::early && it.is_remembered);
        payment.can_be_listed =
            it.standing <= Standing::restorable && account.undecided_until == 0 && !needs_review;
        return payment;
    }

    static void add_deadlines(AssetPayments& all, const AssetBook& book) {
        U256 sent, debts;
        uint64_t latest = 0;
        for (const auto& [address, account] : book.accounts) {
            latest = std::max(latest, account.retaken_until);
            if (account.retaken_until != 0) {
                all.debts_wait_until[address] = account.retaken_until;
                continue;
            }
            sent += account.sent;
            debts += account.debt();
        }
        // A repayment names no payment. So while some may be taken again, it must fit the debts
        // that a list will not offset, and that no other repayment can have paid.
        const bool is_all_due = latest == 0 && all.unexplained_debt.is_zero();
        all.past_deadline =
            excess_of(is_all_due ? sent : excess_of(debts, excess_of(book.rest_out, {})),
                      book.stray_repayments);
        for (const auto& [address, amount] : all.debts)
            if (latest != 0 && amount > all.past_deadline)
                all.debts_wait_until.try_emplace(address, latest);
    }

    AssetPayments payments_of(const Hash32& asset, AssetBook& book) const {
        AssetPayments all{.asset = asset,
                          .unexplained_missing = excess_of(book.rest_in, book.stray_releases),
                          .unexplained_debt = excess_of({}, book.rest_out),
                          .excess_missing = excess_of(book.stray_releases, book.rest_in),
                          .excess_debt = excess_of(book.rest_out, {}),
                          .is_complete = book.rest_in.is_zero() && book.rest_out.is_zero()};
        const U256 debts = book.debts();
        if (debts > book.stray_repayments) all.repaid_by_others = book.stray_repayments;
        // An unexplained debt can be the second half of any account's round trip.
        const bool needs_review =
            records_.lacks_blocks || !book.rest_out.is_zero() || !all.excess_missing.is_zero();
        // Others have repaid this much of the round trips, so as many offsets lack their debt.
        U256 overpaid = excess_of(book.stray_repayments, debts);
        all.excess_debt += overpaid - std::min(overpaid, all.unexplained_debt);
        all.unexplained_debt -= std::min(overpaid, all.unexplained_debt);
        // Commands are printed for these two, so they never exceed the totals.
        const auto &own = here_.totals.at(asset), &theirs = other_.totals.at(asset);
        all.unexplained_missing =
            std::min(all.unexplained_missing, excess_of(theirs.sent, own.received));
        all.unexplained_debt = std::min(all.unexplained_debt, excess_of(theirs.received, own.sent));
        for (auto& [address, account] : book.accounts) {
            const U256 offsets = std::min(account.sent, account.missing_below(Standing::exchanged));
            const bool lacks_debt = !draw(overpaid, offsets).is_zero();
            U256 left = account.sent;
            for (BookedPayment& it : account.missing) {
                if (it.payment.payout().is_zero()) continue;
                if (it.standing < Standing::exchanged)
                    it.payment.offset = draw(left, it.payment.payout());
                all.missing.push_back(with_next_step(it, account, needs_review || lacks_debt));
            }
            const bool has_debt = !left.is_zero() && debts > book.stray_repayments;
            if (has_debt) all.debts[address] = left;
            if (has_debt || left != account.sent) all.owed[address] = account.sent;
        }
        add_deadlines(all, book);
        for (const UndonePayment& it : book.undone)
            if (all.owed.contains(it.account)) all.undone.push_back(it);
        return all;
    }

    const PaymentRecords& records_;
    const LedgerRecords &here_, &other_;
    std::map<Address, Address> owners_;  ///< by mailbox
    std::set<std::pair<Hash32, uint64_t>> listed_;
    AssetBooks books_;
};

ledger::ListEntry entry_for(const MissingPayment& it, const AssetPayments& asset,
                            const PaymentList& list) {
    ledger::ListEntry entry{
        .bundle = it.bundle, .move = it.index, .offset = it.offset, .released = it.released};
    if (it.offset.is_zero()) return entry;
    entry.debtor = it.account;
    entry.repaid_max = list.repaid.at({asset.asset, it.account}) + asset.owed.at(it.account);
    return entry;
}

}  // namespace

std::string_view to_string(MissingPayment::Next next) {
    constexpr std::array names{"release", "relay", "wait", "exchange", "review", "single"};
    return names.at(static_cast<size_t>(next));
}

// An account is listed by its mailbox if no record names the owner.
uint64_t AssetPayments::wait_of(const Address& payer) const {
    for (const Address& account : {payer, token_link::mailbox_of(payer)})
        if (const auto found = debts_wait_until.find(account); found != debts_wait_until.end())
            return found->second;
    return 0;
}

U256 AssetPayments::repayable_by(const Address& payer) const {
    return wait_of(payer) == 0 ? past_deadline : U256{};
}

std::vector<AssetPayments> list_payments(const PaymentRecords& records) {
    return PaymentLister(records).list();
}

bool is_one_sided(const PaymentRecords& records, const Hash32& name) {
    const chain::Bundle& bundle = records.bundles.at(name);
    const BundleTrace &own = records.here.trace_of(name), &theirs = records.other.trace_of(name);
    return std::ranges::any_of(bundle.moves, [&](const chain::Move& move) {
        if (goes(move, records.other, records.here))
            return has_taken(theirs, bundle, move) != logs_show_credit(own, bundle, move);
        return goes(move, records.here, records.other) &&
               (has_taken(own, bundle, move) != logs_show_credit(theirs, bundle, move) ||
                is_orphan(records, name, bundle));
    });
}

std::vector<ledger::ListEntry> entries_of(const PaymentList& list, bool with_late) {
    std::vector<ledger::ListEntry> entries;
    for (const AssetPayments& asset : list.assets)
        for (const MissingPayment& it : asset.missing)
            if (it.can_be_listed && (with_late || it.next == Next::release))
                entries.push_back(entry_for(it, asset, list));
    return entries;
}

// Which of an account's payments bears an offset depends on when the list was computed. So offsets
// are compared by account, and all else by entry.
std::vector<std::string> objections_to(std::span<const ledger::ListEntry> entries,
                                       const PaymentList& list) {
    using Found = std::pair<const AssetPayments*, const MissingPayment*>;
    std::map<std::pair<Hash32, uint8_t>, Found> unused;
    for (const AssetPayments& asset : list.assets)
        for (const MissingPayment& it : asset.missing)
            unused[{it.bundle.name(), it.index}] = {&asset, &it};
    struct Sums {
        U256 owed, missing, offset;
    };
    std::map<std::pair<Hash32, Address>, Sums> accounts;
    std::vector<std::string> lines;
    for (const ledger::ListEntry& entry : entries) {
        const auto object = [&](std::string_view why) {
            lines.push_back(fmt::format("move {} of bundle {} {}", entry.move,
                                        to_hex0x(entry.bundle.name().view()), why));
        };
        const auto found = unused.extract({entry.bundle.name(), entry.move});
        if (found.empty()) {
            object("is not missing");
            continue;
        }
        const auto [asset, it] = found.mapped();
        const std::pair key(asset->asset, it->account);
        Sums& sums = accounts[key];
        if (asset->owed.contains(it->account)) sums.owed = asset->owed.at(it->account);
        sums.missing += it->move().amount - it->released;
        sums.offset += entry.offset;
        const auto repaid = list.repaid.find(key);
        if (!it->can_be_listed)
            object(fmt::format("cannot be released now: its next step is \"{}\"",
                               to_string(it->next)));
        else if (entry.released != it->released)
            object("has another amount that was released before");
        else if (!entry.offset.is_zero() && repaid != list.repaid.end() &&
                 (entry.debtor != it->account || entry.repaid_max > repaid->second + sums.owed))
            object("offsets another debt than that of its receiver");
    }
    for (const auto& [key, sums] : accounts)
        if (const U256 right = std::min(sums.owed, sums.missing); sums.offset != right)
            lines.push_back(
                fmt::format("{} must have an offset of {} in the asset {}, but the list has {}",
                            crypto::with_checksum(key.second), right.to_decimal(),
                            to_hex0x(key.first.view()), sums.offset.to_decimal()));
    return lines;
}

}  // namespace holdfast::links
