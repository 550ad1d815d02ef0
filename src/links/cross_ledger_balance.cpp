// A token has a supply. A ledger of the family has paid out what its reserve has lost.
#include "links/cross_ledger_balance.h"

#include <algorithm>

#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_stock.h"

namespace holdfast::links {
namespace {

Result<ledger::PartitionMap> spread_at(LinkedLedger& at) {
    Status requested;
    ledger::PartitionMap spread = ledger::read_spread([&](const Hash32& key) {
        const auto slot = at.slot(key);
        if (!slot) requested = std::unexpected(slot.error());
        return slot.value_or(U256{});
    });
    TRY(requested);
    return spread;
}

Result<U256> paid_out_at(LinkedLedger& at, const Hash32& asset) {
    if (TRY(at.money()) != asset) return at.slot(ledger::supply_slot(asset));
    const U256 first = TRY(at.first_reserve());
    const auto contract = TRY(at.accounts({ledger::links_address()}));
    if (contract.empty()) return fail(errc::no_response);
    return first - contract.front().balance + TRY(at.slot(ledger::owed_slot()));
}

}  // namespace

Result<std::optional<CrossLedgerBalance>> CrossLedgerBalance::between(
    LinkedLedger& one, LinkedLedger& other, const Hash32& asset,
    std::span<LinkedLedger* const> all) {
    const auto named = [&](const Hash32& name) -> LinkedLedger* {
        const auto found = std::ranges::find(all, name, &LinkedLedger::ledger);
        return found == all.end() ? nullptr : *found;
    };
    LinkedLedger* home = named(asset);
    if (home == nullptr) return std::nullopt;
    LinkedLedger& far = home == &one ? other : one;
    const auto parts = TRY(spread_at(*home)).parts;
    const bool is_part =
        std::ranges::find(parts, far.ledger(), &ledger::Part::ledger) != parts.end();
    std::vector<LinkedLedger*> ledgers{home};
    if (!is_part) ledgers.push_back(&far);
    for (const ledger::Part& part : parts)
        if (is_part && part.ledger != asset) ledgers.push_back(named(part.ledger));
    if (std::ranges::count(ledgers, nullptr) != 0 || std::ranges::count(ledgers, &one) == 0 ||
        std::ranges::count(ledgers, &other) == 0)
        return std::nullopt;
    for (LinkedLedger* at : ledgers) {
        const U256 steward = TRY(at->slot(ledger::steward_slot()));
        if (!steward.is_zero() && TRY(at->money()) == asset) return std::nullopt;
    }
    return CrossLedgerBalance(asset, is_part ? ledger::parts_account() : far.ledger(),
                              std::move(ledgers));
}

Result<std::vector<U256>> CrossLedgerBalance::read() const {
    const U256 sent = TRY(ledgers_.front()->slot(ledger::remote_balance_slot(holder_, asset_)));
    std::vector<U256> numbers{U256{} - sent};
    for (LinkedLedger* at : std::span(ledgers_).subspan(1))
        numbers.push_back(TRY(paid_out_at(*at, asset_)));
    return numbers;
}

}  // namespace holdfast::links
