// The ledgers keep working between two questions. The order of the questions makes sure that this
// only hides a difference, and never invents one.
#include "links/differences.h"

#include "ledger/contracts/links_store.h"
#include "links/linked_ledger.h"

namespace holdfast::links {
namespace {

/// How much `one` is above `other`. Totals wrap around, so half of all differences are negative.
U256 excess_of(const U256& one, const U256& other) {
    constexpr unsigned bits_max = 255;
    const U256 difference = one - other;
    return difference.bit_length() > bits_max ? U256{} : difference;
}

/// Payments of one asset, in one direction.
class Flow {
  public:
    Flow(LinkedLedger& payer, LinkedLedger& receiver, const Hash32& asset)
        : payer_(payer), receiver_(receiver), asset_(asset) {}

    Result<U256> debt() {
        const U256 before = TRY(received());
        const U256 after = TRY(sent());
        return excess_of(before, after);
    }

    Result<U256> missing(uint64_t open_max) {
        const U256 before = TRY(sent());
        const U256 so_far = TRY(received());
        if (excess_of(before, so_far).is_zero()) return U256{};
        const auto pending = TRY(in_flight(open_max));
        if (!pending) return U256{};
        const U256 after = TRY(received());
        return checked_sub(excess_of(before, after), *pending).value_or(U256{});
    }

  private:
    Result<U256> sent() {
        return payer_.slot(ledger::total_slot(receiver_.ledger(), asset_, ledger::Total::sent));
    }
    Result<U256> received() {
        return receiver_.slot(ledger::total_slot(payer_.ledger(), asset_, ledger::Total::received));
    }

    [[nodiscard]] U256 amount_in(const chain::Bundle& bundle) const {
        U256 sum;
        for (const chain::Move& move : bundle.moves)
            if (move.from_ledger == payer_.ledger() && move.to_ledger == receiver_.ledger() &&
                move.asset == asset_)
                sum += move.amount;
        return sum;
    }

    /// What the payer has taken, and can still arrive or return. Null: not all bundles can be read.
    Result<std::optional<U256>> in_flight(uint64_t open_max) {
        std::map<Hash32, chain::Bundle> open;
        for (LinkedLedger* side : {&payer_, &receiver_}) {
            const U256 count = TRY(side->slot(ledger::open_count_slot()));
            if (count > U256(open_max)) return std::nullopt;
            auto found = TRY(side->open_bundles([](const Hash32&) { return false; }));
            if (U256(found.size()) < count) return std::nullopt;
            open.merge(found);
        }
        std::vector<Hash32> names;
        for (const auto& [name, bundle] : open)
            if (!amount_in(bundle).is_zero()) names.push_back(name);
        const auto paid = TRY(payer_.reports(names));
        const auto credited = TRY(receiver_.reports(names));
        U256 sum;
        for (size_t i = 0; i < names.size(); ++i) {
            const chain::Bundle& bundle = open.at(names[i]);
            const ledger::FateRecord& end = credited[i].part.record;
            // A certified block can be older than the total, so `held` may be `committed` by now.
            // And a coordinator forgets a bundle that the receiver holds again after a restart.
            const chain::Fate start = paid[i].part.record.fate;
            const bool may_be_taken =
                start == chain::Fate::unknown
                    ? bundle.coordinator() == payer_.ledger() && end.fate == chain::Fate::held
                    : start != chain::Fate::aborted && start != chain::Fate::refused;
            const bool has_arrived = end.fate == chain::Fate::committed && end.awaited == 0;
            if (may_be_taken && !has_arrived) sum += amount_in(bundle);
        }
        return sum;
    }

    LinkedLedger& payer_;
    LinkedLedger& receiver_;
    Hash32 asset_;
};

Difference::Side side_of(const LinkedLedger& ledger) {
    return {.ledger = ledger.ledger(), .name = ledger.name()};
}

}  // namespace

std::string_view to_string(Difference::Kind kind) {
    return kind == Difference::Kind::debt ? "debt" : "missing";
}

// Money of a third ledger cannot pass between two others: see links_accounts.h.
Result<std::vector<Difference>> differences_between(LinkedLedger& one, LinkedLedger& other,
                                                    uint64_t open_max) {
    std::map<Hash32, std::string> assets;
    for (LinkedLedger* side : {&one, &other}) {
        const Hash32 money = TRY(side->money());
        assets.emplace(money, money == other.ledger() ? other.name() : side->name());
    }
    std::vector<Difference> all;
    for (const auto& [asset, name] : assets)
        for (const auto& [payer, receiver] : {std::pair(&one, &other), std::pair(&other, &one)}) {
            Flow flow(*payer, *receiver, asset);
            const U256 debt = TRY(flow.debt());
            const U256 missing = TRY(flow.missing(open_max));
            if (debt.is_zero() && missing.is_zero()) continue;
            all.push_back(
                {.kind = debt.is_zero() ? Difference::Kind::missing : Difference::Kind::debt,
                 .payer = side_of(*payer),
                 .receiver = side_of(*receiver),
                 .money = {.ledger = asset, .name = name},
                 .amount = debt.is_zero() ? missing : debt});
        }
    return all;
}

}  // namespace holdfast::links
