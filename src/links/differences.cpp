// The ledgers keep working between two questions. The order of the questions makes sure that this
// only hides a difference, and never invents one.
#include "links/differences.h"

#include "ledger/contracts/links_sources.h"
#include "links/linked_ledger.h"

namespace holdfast::links {
namespace {

using chain::Fate;

/// How much `one` is above `other`. Totals wrap around, so half of all differences are negative.
U256 excess_of(const U256& one, const U256& other) {
    constexpr unsigned bits_max = 255;
    const U256 difference = one - other;
    return difference.bit_length() > bits_max ? U256{} : difference;
}

/// As the newest certified blocks have it, which can be older than the totals.
struct OpenPayment {
    Fate at_payer = Fate::unknown, at_receiver = Fate::unknown;
    bool payer_decides = false;
    bool is_awaited = false;  ///< the receiver waits for the payer's commit
    bool is_cleared = false;  ///< the receiver has forgotten it, or lost it: `release` then ends it

    [[nodiscard]] bool is_held() const {
        return at_payer == Fate::preparing || at_payer == Fate::held;
    }
    [[nodiscard]] bool has_arrived() const { return at_receiver == Fate::committed && !is_awaited; }
};

/// The payer's backup holds what the receiver has credited, so no account has that money twice.
bool will_be_taken_again(const OpenPayment& it) {
    return it.is_held() && (it.is_cleared || (ledger::is_over(it.at_receiver) && !it.is_awaited));
}

/// A coordinator can have forgotten a bundle that the receiver holds again after a restart.
bool is_in_flight(const OpenPayment& it) {
    const bool may_be_taken =
        it.is_held() || it.at_payer == Fate::committed ||
        (it.at_payer == Fate::unknown && it.payer_decides && it.at_receiver == Fate::held);
    return may_be_taken && !it.has_arrived() && !it.is_cleared;
}

/// Payments of one asset, in one direction.
class Flow {
  public:
    Flow(LinkedLedger& payer, LinkedLedger& receiver, const Hash32& asset)
        : payer_(payer), receiver_(receiver), asset_(asset) {}

    Result<U256> debt(uint64_t open_max) {
        const U256 credited = TRY(received());
        const U256 so_far = TRY(sent());
        if (excess_of(credited, so_far).is_zero()) return U256{};
        const auto pending = TRY(sum_of_open(open_max, will_be_taken_again));
        const U256 taken = TRY(sent());
        return checked_sub(excess_of(credited, taken), pending.value_or(U256{})).value_or(U256{});
    }

    Result<U256> missing(uint64_t open_max) {
        const U256 taken = TRY(sent());
        const U256 so_far = TRY(received());
        if (excess_of(taken, so_far).is_zero()) return U256{};
        const auto pending = TRY(sum_of_open(open_max, is_in_flight));
        if (!pending) return U256{};
        const U256 credited = TRY(received());
        return checked_sub(excess_of(taken, credited), *pending).value_or(U256{});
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

    /// Null: not all open bundles can be read.
    Result<std::optional<U256>> sum_of_open(uint64_t open_max, bool (*counts)(const OpenPayment&)) {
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
            const ledger::BundlePart& end = credited[i].part;
            const uint64_t payer_bit = ledger::participant_bit(bundle, payer_.ledger());
            if (counts({.at_payer = paid[i].part.record.fate,
                        .at_receiver = end.record.fate,
                        .payer_decides = payer_bit == 0,
                        .is_awaited = (end.record.awaited & payer_bit) != 0,
                        .is_cleared =
                            end.record.fate == Fate::unknown && end.time >= bundle.deadline}))
                sum += amount_in(bundle);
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
            const U256 debt = TRY(flow.debt(open_max));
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
