// As in comparison.cpp, the reads are ordered so that a payment between two of them can only hide a
// loss, and never invent one.
#include "links/lost_payments.h"

#include <algorithm>

#include "ledger/contracts/links/links_stock.h"
#include "ledger/contracts/links/release_lists.h"
#include "links/linked_ledger.h"
#include "links/open_payments.h"

namespace holdfast::links {
namespace {

/// Tries several times, because a bundle that is cleared between two requests looks like one that
/// cannot be read.
Result<OpenPayments> all_open_payments(std::span<Books* const> all) {
    constexpr int tries_max = 3;
    const auto any_asset = [](const Hash32&) { return true; };
    for (int tries = 0; tries < tries_max; ++tries)
        if (auto open = TRY(open_payments(all, any_asset, UINT64_MAX))) return std::move(*open);
    return fail(errc::no_response, "a node does not show all of its open bundles");
}

/// The receiver holds the bundle, but its coordinator, the payer, has no record of it.
bool is_held_alone(const OpenPayment& it) {
    return it.payer_decides && it.at_payer == chain::BundleStatus::unknown &&
           it.at_receiver == chain::BundleStatus::held;
}

/// Whether the receiver would still credit the payment by the payer's proof. These conditions must
/// match those of the contract's `finish` and `acknowledge` for an unknown bundle after its
/// deadline.
Result<bool> can_arrive_again(const LosingLedger& receiver, const OpenPayment& it) {
    if (it.at_payer != chain::BundleStatus::committed || !it.is_cleared) return false;
    if (!it.receiver_decides && (!it.payer_decides || it.receiver_pays)) return false;
    const std::array keys{ledger::forgotten_slot(it.deadline), ledger::released_at_slot(),
                          ledger::window_end_slot(receiver.instance, it.payer),
                          ledger::corrected_slot(it.bundle)};
    const auto values = TRY(receiver.books.slots(keys));
    const uint64_t released_at = values[1].low64(), window_end = values[2].low64();
    return !ledger::is_forgotten_in(values[0], it.deadline) && it.deadline > released_at &&
           (window_end == 0 || window_end > receiver.time) && values[3].is_zero();
}

/// How much of what the receiver holds alone was really paid. The payer has no record of these
/// bundles, so it may have committed or aborted them. Only its total shows that: they were paid as
/// far as no other payment explains why it has sent more than has arrived.
Result<U256> paid_part_of_held(const LostPayments& lost, Books& payer, Books& receiver) {
    const U256 sent =
        TRY(payer.slot(ledger::total_slot(receiver.ledger(), lost.asset, ledger::Total::sent)));
    auto open = TRY(all_open_payments(std::array{&payer, &receiver}));
    const U256 received =
        TRY(receiver.slot(ledger::total_slot(lost.payer, lost.asset, ledger::Total::received)));
    U256 held, unexplained = excess_of(sent, received + lost.restorable);
    for (const OpenPayment& it : open[lost.asset]) {
        if (it.payer != lost.payer) continue;
        if (is_held_alone(it))
            held += it.amount;
        else if (is_in_flight(it))
            unexplained = checked_sub(unexplained, it.amount).value_or(U256{});
    }
    return std::min(held, unexplained);
}

}  // namespace

Result<std::vector<LostPayments>> lost_payments(const LosingLedger& receiver,
                                                std::span<Books* const> all) {
    const auto open = TRY(all_open_payments(all));
    std::vector<LostPayments> found;
    for (Books* payer : all)
        for (const auto& [asset, payments] : open) {
            LostPayments lost{.payer = payer->ledger(), .asset = asset};
            for (const OpenPayment& it : payments) {
                if (it.payer != lost.payer || it.receiver != receiver.books.ledger()) continue;
                if (TRY(can_arrive_again(receiver, it))) lost.restorable += it.amount;
                if (is_held_alone(it))
                    lost.held_until =
                        std::max(lost.held_until, it.deadline + ledger::loss_is_certain_after);
            }
            if (lost.held_until != 0)
                lost.held = TRY(paid_part_of_held(lost, *payer, receiver.books));
            if (!lost.restorable.is_zero() || !lost.held.is_zero()) found.push_back(lost);
        }
    return found;
}

}  // namespace holdfast::links
