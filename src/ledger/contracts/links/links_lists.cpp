// Pays the pages of a list: see release_lists.h. An entry that cannot be paid is skipped, so that
// no single payment stops the others.
#include "ledger/contracts/links/links_contract.h"
#include "ledger/contracts/links/links_homes.h"

namespace holdfast::ledger {
namespace {

constexpr uint64_t all_moves = (uint64_t{1} << chain::bundle_moves_max) - 1;

/// Whether a bundle with this record has not paid the move, and no step of it can, except for a
/// late arrival. A failed bundle still pays what a participant proves to have taken.
bool is_left_unpaid(const StatusRecord& record, const chain::Bundle& bundle,
                    const chain::Move& move) {
    using enum chain::BundleStatus;
    if (record.status == unknown) return true;
    const bool has_failed = record.status == aborted || record.status == refused;
    return has_failed && move.from_ledger == bundle.coordinator();
}

}  // namespace

bool Links::is_corrected(const chain::Bundle& bundle) {
    return rules_.set.has_release_lists() &&
           !store_.storage().read(corrected_slot(bundle.name())).is_zero();
}

void Links::mark_as_corrected(const chain::Bundle& bundle) {
    if (rules_.set.has_release_lists())
        store_.storage().write(corrected_slot(bundle.name()), all_moves);
}

void Links::count_repayment(const Hash32& ledger, const Hash32& asset, const Address& account,
                            const U256& amount) {
    if (!rules_.set.has_release_lists()) return;
    const Hash32 slot = repaid_slot(ledger, asset, account);
    store_.storage().write(slot, store_.storage().read(slot) + amount);
}

void Links::advance_lists(const Hash32& ledger, const Hash32& next_page) {
    if (!rules_.set.has_release_lists()) return;
    Storage& storage = store_.storage();
    const Hash32 number = list_number_slot(rules_.genesis, ledger);
    storage.write(number, storage.read(number) + 1);
    storage.write(next_page_slot(rules_.genesis, ledger), abi::number_of(next_page));
}

Reason Links::on_release_list(abi::Decoder& in) {
    constexpr uint64_t heads = 4 * abi::word_bytes;
    ReleaseList list{.ledger = in.hash(), .number = in.number64(), .pages = {}};
    in.expect(heads);
    const uint64_t second = in.number64();
    const ByteView bytes = in.bytes(links::argument_bytes_max);
    const ByteView approvals = in.bytes(links::argument_bytes_max);
    if (!in.done() || second != heads + abi::size_of_bytes(bytes.size())) return links::malformed;
    auto decoded = decode_list_page(bytes);
    if (!decoded) return "malformed page";
    const ListPage& page = list.pages.emplace_back(std::move(*decoded));
    if (!store_.link(list.ledger)) return "this ledger is not known here";
    Storage& storage = store_.storage();
    if (storage.read(list_number_slot(rules_.genesis, list.ledger)) != U256(list.number))
        return "another correction came first";
    const bool is_next =
        storage.read(next_page_slot(rules_.genesis, list.ledger)) == abi::number_of(page.hash());
    if (!is_next)
        if (const Reason why =
                refuse_correction(approvals, release_list_text(rules_.genesis, list)))
            return why;
    advance_lists(list.ledger, page.next);
    for (const ListEntry& entry : page.entries) {
        if (storage.out_of_gas()) break;
        if (const Reason why = release_entry(list.ledger, entry)) return why;
    }
    return std::nullopt;
}

std::optional<SkipReason> Links::reason_to_skip(const BundleStep& step, const ListEntry& entry) {
    const chain::Move& move = entry.bundle.moves[entry.move];
    if (is_corrected_in(store_.storage().read(corrected_slot(step.name)), entry.move))
        return SkipReason::corrected;
    if (!is_left_unpaid(step.record, step.bundle, move)) return SkipReason::known;
    if (!is_past_deadline(step)) return SkipReason::before_deadline;
    // The payer can have lost this attempt too, and have repeated the transfer.
    if (const Hash32 owner = key_owner(step.bundle); !owner.is_zero() && owner != step.name)
        return SkipReason::repeated;
    if (entry.offset.is_zero()) return std::nullopt;
    const auto repaid =
        checked_add(store_.storage().read(repaid_slot(move.from_ledger, move.asset, entry.debtor)),
                    entry.offset);
    if (!repaid || *repaid > entry.repaid_max) return SkipReason::repaid;
    return std::nullopt;
}

Reason Links::release_entry(const Hash32& ledger, const ListEntry& entry) {
    chain::Move credit = entry.bundle.moves[entry.move];
    if (credit.from_ledger != ledger || credit.to_ledger != here_)
        return "an entry is no payment from that ledger to this one";
    credit.amount = credit.amount - entry.offset - entry.released;
    BundleStep step;
    step.bundle = entry.bundle;
    step.name = entry.bundle.name();
    step.record = store_.status(step.name);

    std::optional<SkipReason> skipped = reason_to_skip(step, entry);
    if (!skipped && !credit.amount.is_zero()) {
        const size_t before = store_.host().snapshot();
        const Reason refusal = accounts_.repeat_credit(credit);
        // A skip would let any account spoil the list, by sending it before the description.
        if (refusal == asset_not_described) return refusal;
        if (refusal) {
            store_.host().revert_to(before);
            skipped = SkipReason::refused;
        }
    }
    abi::Encoder log;
    log.word(uint64_t{entry.move});
    if (skipped) {
        log.word(static_cast<uint64_t>(*skipped));
    } else {
        record_entry(step, entry, credit);
        log.address(credit.to).hash(credit.asset).word(credit.amount);
        log.word(entry.offset).word(entry.released);
    }
    store_.storage().emit(skipped ? payment_skipped_event : payment_released_event, step.name,
                          ledger, log.take());
    return std::nullopt;
}

void Links::record_entry(const BundleStep& step, const ListEntry& entry,
                         const chain::Move& credit) {
    const Hash32 slot = corrected_slot(step.name);
    store_.storage().write(slot, store_.storage().read(slot).low64() | uint64_t{1} << entry.move);
    // The operators may also have approved a `release` of this payment.
    store_.add_total(credit.from_ledger, credit.asset, Total::releases, 1);
    if (!is_coordinator(step)) record_arrival(step, chain::BundleStatus::committed);
    if (!entry.offset.is_zero()) {
        offset_debt(credit.from_ledger, credit.asset, entry.offset);
        count_repayment(credit.from_ledger, credit.asset, entry.debtor, entry.offset);
    } else if (!credit.amount.is_zero()) {
        // With an offset, the account has left this part again.
        record_move(store_, accounts_, rules_, credit);
    }
}

}  // namespace holdfast::ledger
