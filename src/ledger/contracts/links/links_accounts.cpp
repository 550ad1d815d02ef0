// Holds, settles and undoes moves.
#include "ledger/contracts/links/links_accounts.h"

#include <algorithm>

#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links_sources.h"

namespace holdfast::ledger {
namespace {

/// This limits the supply of a token, so that no sum of balances exceeds 256 bits.
constexpr unsigned supply_bits_max = 255;
/// The price of two cold accounts, and of a payment that creates one of them. [EIP-2929], [YP §App.
/// G]
constexpr uint64_t money_send_gas = 2 * 2'600 + 9'000 + 25'000;

/// Whether incoming money is reserved as soon as the bundle is held.
bool is_reserved_early(const chain::Bundle& bundle, const chain::Move& move,
                       bool defers_reservation) {
    return !defers_reservation || move.from_ledger == bundle.coordinator();
}

}  // namespace

LinkAccounts::LinkAccounts(LinksStore& store, const Rules& rules)
    : store_(store), here_(rules.ledger), rules_(rules.set) {
    const U256 family = store.storage().read(family_slot());
    money_ = family.is_zero() ? here_ : Hash32{family.to_big_endian()};
}

U256 LinkAccounts::family_reserve() {
    const U256 owed = store_.owed();
    // Without gas, `owed` reads as zero, and money with an owner would be paid out again.
    if (store_.storage().out_of_gas()) return {};
    const U256 balance = store_.host().account(links_address()).balance;
    return checked_sub(balance, owed).value_or(U256{});
}

// These reads cost no gas, so that a payment of money costs the same as under older rules. Their
// number is bounded, because each caller also pays for other slots.
std::optional<IssuedAsset> LinkAccounts::description(const Hash32& asset) {
    if (!rules_.has_issued_assets() || asset == money_) return std::nullopt;
    return read_description(
        [this](const Hash32& key) { return store_.host().storage(links_address(), key); }, asset);
}

Hash32 LinkAccounts::origin_of(const Hash32& asset) {
    const auto issued = description(asset);
    return issued ? issued->home : asset;
}

bool LinkAccounts::lacks_description(const Hash32& asset) {
    return rules_.has_issued_assets() && asset != money_ && !description(asset) &&
           !store_.link(asset);
}

Reason LinkAccounts::add_supply(const Hash32& asset, const U256& amount) {
    const auto supply = checked_add(store_.supply(asset), amount);
    if (!supply || supply->bit_length() > supply_bits_max) return "more than can be counted";
    const auto issued = description(asset);
    if (issued && issued->is_unique && *supply > U256(1)) return asset_exists_already;
    store_.put_supply(asset, *supply);
    return std::nullopt;
}

Reason LinkAccounts::take_tokens(const Hash32& asset, const Address& from, const U256& amount) {
    const auto left = checked_sub(store_.balance(asset, from), amount);
    if (!left) return "insufficient funds";
    store_.put_balance(asset, from, *left);
    return std::nullopt;
}

void LinkAccounts::give_tokens(const Hash32& asset, const Address& to, const U256& amount) {
    store_.put_balance(asset, to, store_.balance(asset, to) + amount);
    if (const auto issued = description(asset); issued && !amount.is_zero())
        AssetList::of_account(to, issued->is_unique).add(store_.storage(), asset);
}

void LinkAccounts::list_exchange(const Hash32& ledger, const chain::Move& move) {
    if (const auto issued = description(move.asset); issued && !move.amount.is_zero())
        AssetList::of_ledger(ledger, issued->is_unique).add(store_.storage(), move.asset);
}

Reason LinkAccounts::hold_debit(const chain::Move& move) {
    if (move.asset == money_) {
        if (!move_money(store_.host(), move.from, links_address(), move.amount))
            return "insufficient funds";
        store_.put_owed(store_.owed() + move.amount);
        return std::nullopt;
    }
    // An issued asset passes between two other ledgers only through its home. The destination would
    // refuse it too, but neither `repay` nor a dishonest coordinator waits for the destination.
    if (const auto issued = description(move.asset); issued && !move.amount.is_zero())
        if (!is_here(move.to_ledger) && !is_here(issued->home) && issued->home != move.to_ledger)
            return "send the asset home first";
    return take_tokens(move.asset, move.from, move.amount);
}

Hash32 LinkAccounts::counterparty(const Hash32& other, const Hash32& asset) {
    if (asset != money_ || !is_part(store_.reader(), other)) return other;
    return is_here(money_) ? parts_account() : money_;
}

Reason LinkAccounts::reserve_credit(const chain::Move& move) {
    if (is_here(move.from_ledger)) return std::nullopt;  // what is held here is paid out here
    const Hash32 other = counterparty(move.from_ledger, move.asset);
    if (origin_of(move.asset) != other) {
        const auto left = checked_sub(store_.there(other, move.asset), move.amount);
        if (!left) return lacks_description(move.asset) ? asset_not_described : returns_too_much;
        store_.put_there(other, move.asset, *left);
        return std::nullopt;
    }
    if (move.asset == money_) {
        if (family_reserve() < move.amount) return "more than the reserve";
        store_.put_owed(store_.owed() + move.amount);
        return std::nullopt;
    }
    list_exchange(other, move);
    return add_supply(move.asset, move.amount);
}

Reason LinkAccounts::hold(const chain::Bundle& bundle, bool defers_reservation) {
    for (const chain::Move& move : bundle.moves) {
        if (is_here(move.from_ledger))
            if (const Reason why = hold_debit(move)) return why;
        if (is_here(move.to_ledger) && is_reserved_early(bundle, move, defers_reservation))
            if (const Reason why = reserve_credit(move)) return why;
    }
    return std::nullopt;
}

std::vector<chain::Move> LinkAccounts::participant_credits(const chain::Bundle& bundle) const {
    std::vector<chain::Move> credits;
    std::ranges::copy_if(bundle.moves, std::back_inserter(credits), [&](const chain::Move& move) {
        return is_here(move.to_ledger) && !is_here(move.from_ledger) &&
               move.from_ledger != bundle.coordinator();
    });
    return credits;
}

Reason LinkAccounts::check_participant_credits(const chain::Bundle& bundle) {
    const auto credits = participant_credits(bundle);
    for (const chain::Move& move : credits)
        if (const Reason why = reserve_credit(move)) return why;
    for (const chain::Move& move : credits) book_outgoing(move.from_ledger, move);
    return std::nullopt;
}

Reason LinkAccounts::reserve_participant_credits(const chain::Bundle& bundle) {
    const auto credits = participant_credits(bundle);
    for (auto next = credits.begin(); next != credits.end(); ++next) {
        const Reason why = reserve_credit(*next);
        if (!why) continue;
        for (auto move = credits.begin(); move != next; ++move)
            book_outgoing(move->from_ledger, *move);
        return why;
    }
    return std::nullopt;
}

void LinkAccounts::pay(const Hash32& asset, const Address& to, const U256& amount) {
    if (asset == money_) {
        store_.put_owed(store_.owed() - amount);
        store_.host().take_balance(links_address(), amount);
        store_.host().add_balance(to, amount);
    } else {
        give_tokens(asset, to, amount);
    }
}

void LinkAccounts::book_outgoing(const Hash32& ledger, const chain::Move& move) {
    const Hash32 other = counterparty(ledger, move.asset);
    list_exchange(other, move);
    if (origin_of(move.asset) != other)
        store_.put_there(other, move.asset, store_.there(other, move.asset) + move.amount);
    else if (move.asset == money_)
        store_.put_owed(store_.owed() - move.amount);
    else
        store_.put_supply(move.asset, store_.supply(move.asset) - move.amount);
}

void LinkAccounts::add_to_totals(const chain::Move& move) {
    if (move.amount.is_zero()) return;
    if (is_here(move.from_ledger))
        store_.add_total(move.to_ledger, move.asset, Total::sent, move.amount);
    else if (is_here(move.to_ledger))
        store_.add_total(move.from_ledger, move.asset, Total::received, move.amount);
}

void LinkAccounts::settle(const chain::Bundle& bundle, uint64_t total_keepers) {
    for (const chain::Move& move : bundle.moves) {
        if (has_own_source(bundle, move, total_keepers)) continue;
        if (is_counted(bundle, move, total_keepers)) add_to_totals(move);
        if (is_here(move.to_ledger))
            pay(move.asset, move.to, move.amount);
        else if (is_here(move.from_ledger))
            book_outgoing(move.to_ledger, move);
    }
}

bool LinkAccounts::has_own_source(const chain::Bundle& bundle, const chain::Move& move,
                                  uint64_t total_keepers) const {
    return rules_.verifies_each_source() &&
           ledger::has_own_source(bundle, move, here_, total_keepers);
}

uint64_t LinkAccounts::awaited_sources(const chain::Bundle& bundle, bool is_committed,
                                       uint64_t total_keepers) const {
    if (!rules_.verifies_each_source()) return 0;
    return sources_of(bundle, here_, is_committed, total_keepers);
}

Reason LinkAccounts::receive(const chain::Bundle& bundle, const Hash32& source, bool is_reserved,
                             uint64_t total_keepers) {
    for (const chain::Move& move : bundle.moves) {
        if (move.from_ledger != source || !is_here(move.to_ledger)) continue;
        if (!is_reserved)
            if (const Reason why = reserve_credit(move)) return why;
        pay(move.asset, move.to, move.amount);
        if (is_counted(bundle, move, total_keepers)) add_to_totals(move);
    }
    return std::nullopt;
}

Reason LinkAccounts::take_back(const chain::Bundle& bundle, const Hash32& destination) {
    for (const chain::Move& move : bundle.moves) {
        if (!is_here(move.from_ledger) || move.to_ledger != destination) continue;
        chain::Move back = move;
        std::swap(back.from_ledger, back.to_ledger);
        if (const Reason why = reserve_credit(back)) return why;
        pay(move.asset, move.from, move.amount);
        store_.add_total(destination, move.asset, Total::sent, U256{} - move.amount);
    }
    return std::nullopt;
}

Reason LinkAccounts::repeat_debit(const chain::Move& move) {
    if (const Reason why = hold_debit(move)) return why;
    book_outgoing(move.to_ledger, move);
    add_to_totals(move);
    return std::nullopt;
}

Reason LinkAccounts::repeat_credit(const chain::Move& move) {
    if (const Reason why = reserve_credit(move)) return why;
    pay(move.asset, move.to, move.amount);
    add_to_totals(move);
    return std::nullopt;
}

void LinkAccounts::free_reservations(const chain::Bundle& bundle, const Hash32& source) {
    for (const chain::Move& move : bundle.moves)
        if (move.from_ledger == source && is_here(move.to_ledger)) book_outgoing(source, move);
}

void LinkAccounts::undo(const chain::Bundle& bundle, bool defers_reservation) {
    for (const chain::Move& move : bundle.moves) {
        if (is_here(move.from_ledger))
            pay(move.asset, move.from, move.amount);
        else if (is_here(move.to_ledger) && is_reserved_early(bundle, move, defers_reservation))
            book_outgoing(move.from_ledger, move);
    }
}

Reason LinkAccounts::allow(const Hash32& ledger, const U256& amount) {
    if (family_reserve() < amount) return "more than the reserve";
    store_.put_owed(store_.owed() + amount);
    store_.put_there(ledger, money_, store_.there(ledger, money_) + amount);
    return std::nullopt;
}

void LinkAccounts::join(const Hash32& ledger) {
    const U256 amount = store_.there(ledger, money_);
    store_.put_there(ledger, money_, {});
    if (is_here(money_))
        store_.put_there(parts_account(), money_, store_.there(parts_account(), money_) + amount);
    else
        store_.put_owed(store_.owed() - amount);
}

Reason LinkAccounts::send(const Hash32& asset, const Address& from, const Address& to,
                          const U256& amount) {
    if (asset == money_) {
        store_.storage().meter().charge(money_send_gas);
        if (!move_money(store_.host(), from, to, amount)) return "insufficient funds";
        return std::nullopt;
    }
    if (const Reason why = take_tokens(asset, from, amount)) return why;
    give_tokens(asset, to, amount);
    return std::nullopt;
}

Reason LinkAccounts::issue(const Hash32& asset, const Address& to, const U256& amount) {
    if (const Reason why = add_supply(asset, amount)) return why;
    give_tokens(asset, to, amount);
    return std::nullopt;
}

Reason LinkAccounts::redeem(const Hash32& asset, const Address& from, const U256& amount) {
    if (!description(asset)) return asset_not_described;
    if (const Reason why = take_tokens(asset, from, amount)) return why;
    store_.put_supply(asset, store_.supply(asset) - amount);
    return std::nullopt;
}

}  // namespace holdfast::ledger
