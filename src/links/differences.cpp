// The ledgers keep working between two questions. The order of the questions makes sure that this
// only hides a difference, and never invents one.
#include "links/differences.h"

#include <algorithm>
#include <set>

#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/links_sources.h"
#include "links/cross_ledger_balance.h"

namespace holdfast::links {
namespace {

using chain::BundleStatus;

/// How much `one` is above `other`. Totals wrap around, so half of all differences are negative.
U256 excess_of(const U256& one, const U256& other) {
    constexpr unsigned bits_max = 255;
    const U256 difference = one - other;
    return difference.bit_length() > bits_max ? U256{} : difference;
}

/// As the newest certified blocks have it, which can be older than the totals.
struct OpenPayment {
    BundleStatus at_payer = BundleStatus::unknown, at_receiver = BundleStatus::unknown;
    bool payer_decides = false, receiver_decides = false;
    bool is_awaited = false;  ///< the receiver waits for the payer's commit
    bool is_cleared = false;  ///< the receiver has forgotten it, or lost it: `release` then ends it
    bool is_unreserved = false;  ///< by the receiver's newest block, and it can still arrive
    bool will_return = false;    ///< by the newest blocks of both

    [[nodiscard]] bool is_held() const {
        return at_payer == BundleStatus::preparing || at_payer == BundleStatus::held;
    }
    [[nodiscard]] bool has_arrived() const {
        return at_receiver == BundleStatus::committed && !is_awaited;
    }
    [[nodiscard]] bool is_over_at_receiver() const {
        return is_cleared || (ledger::is_over(at_receiver) && !is_awaited);
    }
};

/// The payer's backup holds what the receiver has credited, so no account has that money twice.
bool will_be_taken_again(const OpenPayment& it) {
    return it.is_held() && it.is_over_at_receiver();
}

/// A coordinator can have forgotten a bundle that the receiver holds again after a restart.
bool is_in_flight(const OpenPayment& it) {
    const bool may_be_taken = it.is_held() || it.at_payer == BundleStatus::committed ||
                              (it.at_payer == BundleStatus::unknown && it.payer_decides &&
                               it.at_receiver == BundleStatus::held);
    return may_be_taken && !it.has_arrived() && !it.is_cleared;
}

/// The receiver reserves money before the payer gives it up. Only amounts that a payer has held
/// count: any account can name any other amount in a bundle.
bool is_in_stock_twice(const OpenPayment& it) {
    const bool is_reserved = it.payer_decides ? it.at_receiver == BundleStatus::held
                                              : it.receiver_decides && it.is_awaited &&
                                                    it.at_receiver == BundleStatus::committed;
    if (it.is_held() && !it.is_unreserved) return true;
    return will_be_taken_again(it) || (is_reserved && it.at_payer != BundleStatus::committed);
}

/// A debt can keep it from arriving or returning, so it must not hide that debt.
bool is_in_no_stock(const OpenPayment& it) {
    return it.will_return ||
           (it.at_payer == BundleStatus::committed && it.is_unreserved && !it.is_cleared);
}

/// A coordinator takes its money back when it hears that the receiver has ended differently.
bool awaits_refund(const ledger::StatusRecord& at_coordinator, uint64_t receiver_bit) {
    return at_coordinator.status == BundleStatus::committed && !at_coordinator.is_kept &&
           (at_coordinator.counting & ~at_coordinator.reporters & receiver_bit) != 0;
}

/// See links_accounts.h.
bool is_unreserved(const ledger::StatusRecord& at_receiver, const OpenPayment& it,
                   uint64_t payer_bit) {
    if (at_receiver.status == BundleStatus::unknown) return true;
    if (!at_receiver.is_late || it.payer_decides) return false;
    if (at_receiver.status == BundleStatus::preparing) return true;
    if (it.receiver_decides)
        return at_receiver.status == BundleStatus::aborted &&
               (at_receiver.reporters & payer_bit) == 0;
    return at_receiver.status == BundleStatus::held || (at_receiver.awaited & payer_bit) != 0;
}

Difference::Side side_of(const LinkedLedger& ledger) {
    return {.ledger = ledger.ledger(), .name = ledger.name()};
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

    Result<U256> sent() {
        return payer_.slot(ledger::total_slot(receiver_.ledger(), asset_, ledger::Total::sent));
    }
    Result<U256> received() {
        return receiver_.slot(ledger::total_slot(payer_.ledger(), asset_, ledger::Total::received));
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
            OpenPayment it{.at_payer = paid[i].part.record.status,
                           .at_receiver = end.record.status,
                           .payer_decides = payer_bit == 0,
                           .receiver_decides = bundle.coordinator() == receiver_.ledger(),
                           .is_awaited = (end.record.awaited & payer_bit) != 0,
                           .is_cleared = end.record.status == BundleStatus::unknown &&
                                         end.time >= bundle.deadline};
            if (it.is_held() || (it.at_payer == BundleStatus::committed && !it.has_arrived()))
                TRY(add_newest(bundle, it));
            if (counts(it)) sum += amount_in(bundle);
        }
        return sum;
    }

  private:
    Status add_newest(const chain::Bundle& bundle, OpenPayment& it) {
        const Hash32 slot = ledger::status_slot(bundle.name());
        const ledger::StatusRecord end = ledger::decode_status(TRY(receiver_.slot(slot)));
        it.is_unreserved = is_unreserved(end, it, ledger::participant_bit(bundle, payer_.ledger()));
        if (it.payer_decides &&
            (end.status == BundleStatus::refused || end.status == BundleStatus::aborted))
            it.will_return = awaits_refund(ledger::decode_status(TRY(payer_.slot(slot))),
                                           ledger::participant_bit(bundle, receiver_.ledger()));
        return {};
    }

    [[nodiscard]] U256 amount_in(const chain::Bundle& bundle) const {
        U256 sum;
        for (const chain::Move& move : bundle.moves)
            if (move.from_ledger == payer_.ledger() && move.to_ledger == receiver_.ledger() &&
                move.asset == asset_)
                sum += move.amount;
        return sum;
    }

    LinkedLedger& payer_;
    LinkedLedger& receiver_;
    Hash32 asset_;
};

/// Of one asset, between each two of some ledgers.
class Comparison {
  public:
    Comparison(std::vector<LinkedLedger*> ledgers, Difference::Side money, uint64_t open_max)
        : ledgers_(std::move(ledgers)), money_(std::move(money)), open_max_(open_max) {}

    /// Also those of amount zero.
    Result<std::vector<Difference>> by_totals() const {
        std::vector<Difference> all;
        for (const auto& [payer, receiver] : pairs()) {
            Flow flow(*payer, *receiver, money_.ledger);
            const U256 debt = TRY(flow.debt(open_max_));
            Difference one{.payer = side_of(*payer),
                           .receiver = side_of(*receiver),
                           .money = money_,
                           .amount = debt};
            all.push_back(one);
            one.kind = Difference::Kind::missing;
            one.amount = TRY(flow.missing(open_max_));
            all.push_back(std::move(one));
        }
        return all;
    }

    /// Debts less missing money must be the excess of the stock. While payments are in flight, only
    /// its bounds are known. Then missing money is the least, since releasing more would create it.
    Result<std::vector<Difference>> fitted_to(const CrossLedgerBalance& stock) const {
        std::set<Hash32> gone_back;
        for (LinkedLedger* one : ledgers_)
            if (TRY(one->has_gone_back())) gone_back.insert(one->ledger());
        const auto before = TRY(numbers_of(stock));
        auto all = TRY(by_totals());
        const auto twice = TRY(sum_of_open(is_in_stock_twice));
        const auto nowhere = TRY(sum_of_open(is_in_no_stock));
        const auto in_flight = TRY(sum_of_open(is_in_flight));
        const auto after = TRY(numbers_of(stock));
        if (!twice || !nowhere || !in_flight) return without_missing(std::move(all));
        U256 excess, moved;
        for (size_t i = 0; i < before.size(); ++i) {
            if (i < ledgers_.size()) excess += before[i];
            moved += excess_of(after[i], before[i]) + excess_of(before[i], after[i]);
        }
        const U256 least = excess + *nowhere - *twice - moved, most = excess + *in_flight + moved;
        const U256 debts = sum_of(all, Difference::Kind::debt),
                   missing = sum_of(all, Difference::Kind::missing);
        std::ranges::stable_partition(
            all, [&](const Difference& one) { return gone_back.contains(one.debtor().ledger); });
        share_out(all, Difference::Kind::debt,
                  std::max(std::min(debts, excess_of(missing + least, {})), excess_of(least, {})));
        share_out(all, Difference::Kind::missing,
                  std::max(std::min(missing, excess_of(debts, most)), excess_of({}, most)));
        return all;
    }

    static std::vector<Difference> without_missing(std::vector<Difference> all) {
        share_out(all, Difference::Kind::missing, {});
        return all;
    }

  private:
    [[nodiscard]] std::vector<std::pair<LinkedLedger*, LinkedLedger*>> pairs() const {
        std::vector<std::pair<LinkedLedger*, LinkedLedger*>> all;
        for (LinkedLedger* payer : ledgers_)
            for (LinkedLedger* receiver : ledgers_)
                if (payer != receiver) all.emplace_back(payer, receiver);
        return all;
    }

    /// After those of the stock come the totals, in which no two payments cancel each other.
    Result<std::vector<U256>> numbers_of(const CrossLedgerBalance& stock) const {
        auto numbers = TRY(stock.read());
        for (const auto& [payer, receiver] : pairs()) {
            Flow flow(*payer, *receiver, money_.ledger);
            numbers.push_back(TRY(flow.sent()));
            numbers.push_back(TRY(flow.received()));
        }
        return numbers;
    }

    Result<std::optional<U256>> sum_of_open(bool (*counts)(const OpenPayment&)) const {
        U256 sum;
        for (const auto& [payer, receiver] : pairs()) {
            Flow flow(*payer, *receiver, money_.ledger);
            const auto some = TRY(flow.sum_of_open(open_max_, counts));
            if (!some) return std::nullopt;
            sum += *some;
        }
        return sum;
    }

    static U256 sum_of(const std::vector<Difference>& all, Difference::Kind kind) {
        U256 sum;
        for (const Difference& one : all)
            if (one.kind == kind) sum += one.amount;
        return sum;
    }

    /// Each keeps its amount as long as `sum` lasts. The first one gets the rest.
    static void share_out(std::vector<Difference>& all, Difference::Kind kind, U256 sum) {
        for (Difference& one : all) {
            if (one.kind != kind) continue;
            one.amount = std::min(one.amount, sum);
            sum = sum - one.amount;
        }
        std::ranges::find(all, kind, &Difference::kind)->amount += sum;
    }

    std::vector<LinkedLedger*> ledgers_;
    Difference::Side money_;
    uint64_t open_max_;
};

Result<std::vector<Difference>> differences_in(const Difference::Side& money, LinkedLedger& one,
                                               LinkedLedger& other,
                                               std::span<LinkedLedger* const> all,
                                               uint64_t open_max) {
    const Comparison of_two({&one, &other}, money, open_max);
    const bool has_one_gone_back = TRY(one.has_gone_back());
    if (!has_one_gone_back && !TRY(other.has_gone_back())) return of_two.by_totals();
    const auto stock = TRY(CrossLedgerBalance::between(one, other, money.ledger, all));
    if (stock) return Comparison(stock->ledgers(), money, open_max).fitted_to(*stock);
    auto found = TRY(of_two.by_totals());
    for (LinkedLedger* side : {&one, &other}) {
        const Bytes genesis = TRY(side->encoded_genesis());
        if (!TRY(chain::decode_founding(genesis)).rules.counts_link_totals())
            return Comparison::without_missing(std::move(found));
    }
    return found;
}

}  // namespace

std::string_view to_string(Difference::Kind kind) {
    return kind == Difference::Kind::debt ? "debt" : "missing";
}

// Money of a third ledger cannot pass between two others: see links_accounts.h.
Result<std::vector<Difference>> differences_between(LinkedLedger& one, LinkedLedger& other,
                                                    std::span<LinkedLedger* const> all,
                                                    uint64_t open_max) {
    std::map<Hash32, std::string> assets;
    for (LinkedLedger* side : {&one, &other}) {
        const Hash32 money = TRY(side->money());
        assets.emplace(money, money == other.ledger() ? other.name() : side->name());
    }
    const auto is_of_both = [&](const Difference::Side& side) {
        return side.ledger == one.ledger() || side.ledger == other.ledger();
    };
    std::vector<Difference> found;
    for (const auto& [asset, name] : assets) {
        const Difference::Side money{.ledger = asset, .name = name};
        auto some = TRY(differences_in(money, one, other, all, open_max));
        for (Difference& it : some)
            if (!it.amount.is_zero() && is_of_both(it.payer) && is_of_both(it.receiver))
                found.push_back(std::move(it));
    }
    return found;
}

}  // namespace holdfast::links
