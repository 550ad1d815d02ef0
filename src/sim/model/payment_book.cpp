// It shares no code with the commands that make lists, and reads no bit of a corrected bundle.
#include "sim/model/payment_book.h"

#include <fmt/format.h>

#include "ledger/contracts/links/links.h"

namespace holdfast::sim {

PaymentBook::PaymentBook(std::map<Hash32, Ledger> ledgers) : ledgers_(std::move(ledgers)) {
    for (auto& [id, one] : ledgers_) {
        std::erase_if(one.logs,
                      [](const chain::Log& log) { return log.address != ledger::links_address(); });
        for (const chain::Log& log : one.logs) learn_bundle(log);
    }
    for (const auto& [id, one] : ledgers_)
        for (const chain::Log& log : one.logs) {
            const auto entry = ledger::read_entry_result(log);
            entry ? read_entry(id, *entry) : read_step(id, log);
        }
}

void PaymentBook::learn_bundle(const chain::Log& log) {
    if (log.topics[0] != ledger::abi::topic(ledger::bundle_begun_event)) return;
    ledger::abi::Decoder in(log.data);
    in.number();
    const chain::Bundle bundle = chain::decode_bundle(in.bytes(chain::bundle_bytes_max)).value();
    bundles_[log.topics[1]] = bundle;
    for (size_t i = 0; i < bundle.moves.size(); ++i)
        if (!bundle.moves[i].amount.is_zero())
            payments_[{log.topics[1], i}] = {.move = bundle.moves[i]};
}

void PaymentBook::read_step(const Hash32& here, const chain::Log& log) {
    using enum chain::BundleStatus;
    const bool is_status = log.topics[0] == ledger::abi::topic(ledger::bundle_status_event);
    if (!is_status && log.topics[0] != ledger::abi::topic(ledger::bundle_paid_event)) return;
    const Hash32 &name = log.topics[1], &other = log.topics[2];
    const auto status =
        static_cast<chain::BundleStatus>(is_status ? ledger::abi::number_of(log.topics[2]).low64()
                                                   : ledger::abi::Decoder(log.data).number64());
    const Hash32& coordinator = bundles_.at(name).coordinator();
    for (auto it = payments_.lower_bound({name, 0});
         it != payments_.end() && it->first.first == name; ++it) {
        const chain::Move& move = it->second.move;
        const bool is_paid_here = move.from_ledger == here, is_for_here = move.to_ledger == here;
        if (status == committed) {
            if (is_status && is_paid_here) it->second.is_taken = true;
            const bool comes_with_commit = is_paid_here || move.from_ledger == coordinator;
            if (is_for_here && (is_status ? comes_with_commit : move.from_ledger == other))
                credit(it->first);
        } else if (!is_status && status != unknown && here == coordinator && is_paid_here &&
                   move.to_ledger == other) {
            it->second.is_taken = false;  // the coordinator has refunded its payer
        }
    }
}

void PaymentBook::read_entry(const Hash32& here, const ledger::EntryResult& entry) {
    if (entry.skipped) return;
    const Place place{entry.bundle, entry.move};
    const chain::Move logged{.from_ledger = entry.ledger,
                             .from = {},
                             .to_ledger = here,
                             .to = entry.to,
                             .asset = entry.asset,
                             .amount = entry.paid + entry.offset + entry.released};
    // The payer can have lost the bundle since.
    Payment& payment = payments_.try_emplace(place, Payment{.move = logged}).first->second;
    chain::Move meant = payment.move;
    meant.from = {};
    if (meant != logged)
        problems_.push_back(fmt::format("a list has paid {} to {}, which is no move of its bundle",
                                        logged.amount.to_decimal(), to_hex0x(logged.to.view())));
    payment.offset = entry.offset;
    credit(place);
}

void PaymentBook::credit(const Place& place) {
    Payment& payment = payments_.at(place);
    if (std::exchange(payment.is_credited, true))
        problems_.push_back(
            fmt::format("{} has got the {} of bundle {} twice", to_hex0x(payment.move.to.view()),
                        payment.move.amount.to_decimal(), to_hex(place.first.view().first(4))));
}

U256 PaymentBook::gain(const Hash32& ledger, const Hash32& asset, const Address& account) const {
    U256 sum;
    for (const auto& [place, it] : payments_) {
        if (it.move.asset != asset) continue;
        if (it.is_credited && it.move.to_ledger == ledger && it.move.to == account)
            sum = sum + it.move.amount - it.offset;
        if (it.is_taken && it.move.from_ledger == ledger && it.move.from == account)
            sum = sum - it.move.amount;
    }
    return sum;
}

bool PaymentBook::is_over(const Hash32& ledger, const Hash32& bundle) const {
    const Ledger& at = ledgers_.at(ledger);
    const auto record = ledger::decode_status(at.slots(ledger::status_slot(bundle)));
    return bundles_.contains(bundle) && at.time >= bundles_.at(bundle).deadline &&
           (record.status == chain::BundleStatus::unknown || record.is_kept);
}

std::vector<ledger::ListEntry> PaymentBook::lost(const Hash32& payer, const Hash32& receiver,
                                                 bool offsets) const {
    // By asset and account: all that it has ever owed, and the part that lists have offset.
    std::map<std::pair<Hash32, Address>, U256> owed, offset;
    for (const auto& [place, it] : payments_) {
        const chain::Move& move = it.move;
        if (move.from_ledger == payer && move.to_ledger == receiver)
            offset[{move.asset, move.to}] += it.offset;
        if (offsets && move.from_ledger == receiver && move.to_ledger == payer && it.is_credited &&
            !it.is_taken && is_over(receiver, place.first))
            owed[{move.asset, move.from}] += move.amount;
    }
    std::vector<ledger::ListEntry> entries;
    for (const auto& [place, it] : payments_) {
        const chain::Move& move = it.move;
        if (move.from_ledger != payer || move.to_ledger != receiver || !it.is_taken ||
            it.is_credited || !is_over(receiver, place.first))
            continue;
        // While the receiver can prove a failure, the payer can still refund the money.
        const bool has_failed =
            !ledgers_.at(receiver).slots(ledger::status_slot(place.first)).is_zero();
        if (has_failed && !is_over(payer, place.first)) continue;
        const std::pair key{move.asset, move.to};
        const U256 part = std::min(move.amount, checked_sub(owed[key], offset[key]).value_or(0));
        offset[key] += part;
        entries.push_back({.bundle = bundles_.at(place.first),
                           .move = static_cast<uint8_t>(place.second),
                           .offset = part,
                           .released = {},
                           .debtor = move.to,
                           .repaid_max = owed[key]});
    }
    return entries;
}

}  // namespace holdfast::sim
