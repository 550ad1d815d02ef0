// The ledgers keep working between two requests, so no set of numbers is of one moment. The numbers
// are therefore read twice, before and after the open bundles. They are combined so that a payment
// in between can only hide a difference, and never invent one. An invented difference would be
// paid.
#include "links/comparison.h"

#include <algorithm>

#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/links_stock.h"
#include "links/cross_ledger_balance.h"
#include "links/listed_assets.h"
#include "links/open_payments.h"

namespace holdfast::links {
namespace {

using Outcome = Finding::Outcome;

U256 distance_of(const U256& one, const U256& other) {
    return excess_of(one, other) + excess_of(other, one);
}

NamedLedger name_of(const Books& books) {
    return {.ledger = books.ledger(), .name = books.name()};
}

U256 sum_of(const std::vector<Difference>& all, Difference::Kind kind) {
    U256 sum;
    for (const Difference& one : all)
        if (one.kind == kind) sum += one.amount;
    return sum;
}

/// Makes the differences of this kind add up to `sum`. In order, each keeps as much of its amount
/// as is left of the sum. If anything remains, it is added to the first one, which must exist.
void share_out(std::vector<Difference>& all, Difference::Kind kind, U256 sum) {
    for (Difference& one : all) {
        if (one.kind != kind) continue;
        one.amount = std::min(one.amount, sum);
        sum = sum - one.amount;
    }
    std::ranges::find(all, kind, &Difference::kind)->amount += sum;
}

/// The numbers of one asset.
struct Tally {
    struct Flow {
        U256 sent, received;
    };
    /// By the positions of payer and receiver in their group. `sent` is from the payer's books, and
    /// `received` from the receiver's.
    std::map<std::pair<size_t, size_t>, Flow> flows;
    /// One number for each ledger of the group: negative at the asset's home, for what it has sent
    /// abroad, and positive elsewhere. Empty: the stock is not counted.
    std::vector<U256> stock;

    [[nodiscard]] bool needs_bundles() const {
        return !stock.empty() || std::ranges::any_of(flows, [](const auto& one) {
            return one.second.sent != one.second.received;
        });
    }
};

/// All that was read about one asset, in the order of the fields.
struct Reading {
    const Tally& before;
    const std::vector<OpenPayment>* open;  ///< null: they were not read, or are too many
    const Tally& after;

    template <class Predicate>
    [[nodiscard]] U256 sum_of_open(const Predicate& counts) const {
        U256 sum;
        if (open == nullptr) return sum;
        for (const OpenPayment& it : *open)
            if (counts(it)) sum += it.amount;
        return sum;
    }

    // By how much more of the asset exists than should. It wraps around below zero if some is
    // missing.
    [[nodiscard]] U256 excess() const {
        U256 sum;
        for (const U256& number : before.stock) sum += number;
        return sum;
    }

    /// How much the numbers have changed between the two readings, which bounds the error of
    /// `excess`. It includes the totals, because two opposite payments cancel each other in the
    /// stock.
    [[nodiscard]] U256 moved() const {
        U256 sum;
        for (size_t i = 0; i < before.stock.size(); ++i)
            sum += distance_of(before.stock[i], after.stock[i]);
        for (const auto& [pair, flow] : before.flows)
            sum += distance_of(flow.sent, after.flows.at(pair).sent) +
                   distance_of(flow.received, after.flows.at(pair).received);
        return sum;
    }
};

/// The ledgers that have one stock together: the two that are compared, or all parts of one ledger.
struct LedgerGroup {
    std::vector<Books*> ledgers;
    std::set<Hash32> gone_back = {};  ///< those that have restarted or recovered
    bool counts_stock = false;
    /// Null if the group is for issued assets, or if its stock is not counted.
    std::optional<CrossLedgerBalance> money = {};
    // False if a ledger has gone back, the stock cannot be counted, and one ledger was founded
    // before rules 8. Its totals may then lack payments, so no missing money is reported.
    bool has_all_totals = true;
};

Status read_totals(const LedgerGroup& group, std::span<const Asset> assets,
                   std::vector<Tally>& into) {
    for (size_t at = 0; at < group.ledgers.size(); ++at)
        for (size_t peer = 0; peer < group.ledgers.size(); ++peer) {
            if (at == peer) continue;
            std::vector<Hash32> keys;
            for (const Asset& asset : assets)
                for (const auto total : {ledger::Total::sent, ledger::Total::received})
                    keys.push_back(
                        ledger::total_slot(group.ledgers[peer]->ledger(), asset.name, total));
            const auto values = TRY(group.ledgers[at]->slots(keys));
            for (size_t i = 0; i < assets.size(); ++i) {
                into[i].flows[{at, peer}].sent = values[2 * i];
                into[i].flows[{peer, at}].received = values[2 * i + 1];
            }
        }
    return {};
}

/// Appends one ledger's number to the stock of each asset. If the peer is the asset's home, that is
/// the ledger's supply. Otherwise it is the negative of what the ledger has sent to the peer.
Status read_issued_stock(Books& at, const Hash32& peer, std::span<const Asset> assets,
                         std::vector<Tally>& into) {
    std::vector<Hash32> keys;
    for (const Asset& asset : assets)
        keys.push_back(asset.home.ledger == peer ? ledger::supply_slot(asset.name)
                                                 : ledger::remote_balance_slot(peer, asset.name));
    const auto values = TRY(at.slots(keys));
    for (size_t i = 0; i < assets.size(); ++i)
        into[i].stock.push_back(assets[i].home.ledger == peer ? values[i] : U256{} - values[i]);
    return {};
}

Result<std::vector<Tally>> read_tallies(const LedgerGroup& group, std::span<const Asset> assets) {
    std::vector<Tally> all(assets.size());
    if (group.money) {
        all.front().stock = TRY(group.money->read());
    } else if (group.counts_stock) {
        TRY(read_issued_stock(*group.ledgers[0], group.ledgers[1]->ledger(), assets, all));
        TRY(read_issued_stock(*group.ledgers[1], group.ledgers[0]->ledger(), assets, all));
    }
    TRY(read_totals(group, assets, all));
    return all;
}

/// A debt and a missing amount for each direction, also where they are zero, since `fit_to_stock`
/// may raise them. Each compares the earlier reading of the larger total with the later reading of
/// the smaller one. So a payment that is made between the readings cannot add to it.
std::vector<Difference> by_totals(const LedgerGroup& group, const Asset& asset,
                                  const Reading& read) {
    std::vector<Difference> all;
    for (const auto& [pair, before] : read.before.flows) {
        const Tally::Flow& after = read.after.flows.at(pair);
        Difference one{.payer = name_of(*group.ledgers[pair.first]),
                       .receiver = name_of(*group.ledgers[pair.second]),
                       .asset = asset,
                       .amount = {}};
        const auto without = [&](const U256& amount, bool (*is_pending)(const OpenPayment&)) {
            const U256 pending = read.sum_of_open([&](const OpenPayment& it) {
                return it.payer == one.payer.ledger && it.receiver == one.receiver.ledger &&
                       is_pending(it);
            });
            return checked_sub(amount, pending).value_or(U256{});
        };
        one.amount = without(excess_of(before.received, after.sent), will_be_taken_again);
        all.push_back(one);
        one.kind = Difference::Kind::missing;
        one.amount = without(excess_of(before.sent, after.received), is_in_flight);
        all.push_back(one);
    }
    return all;
}

/// Changes the differences so that the debts minus the missing money equal the excess of the stock.
/// While payments are in flight, only bounds of that excess are known, `least` and `most`. Each sum
/// is then lowered to what is certain within these bounds, or raised to what the stock alone
/// proves. Missing money must never be too high, since releasing it would create money.
void fit_to_stock(const LedgerGroup& group, const Reading& read, std::vector<Difference>& all) {
    const U256 twice = read.sum_of_open(may_be_in_stock_twice),
               nowhere = read.sum_of_open(is_in_no_stock),
               in_flight = read.sum_of_open(is_in_flight), moved = read.moved();
    // An issuer can move so much that the bounds would wrap around.
    constexpr unsigned pending_bits_max = 250;
    if (std::max({twice, nowhere, in_flight, moved}).bit_length() > pending_bits_max)
        return share_out(all, Difference::Kind::missing, {});
    const U256 least = read.excess() + nowhere - twice - moved,
               most = read.excess() + in_flight + moved;
    const U256 debts = sum_of(all, Difference::Kind::debt),
               missing = sum_of(all, Difference::Kind::missing);
    // What the totals do not explain goes to the first entry, so a ledger that has gone back must
    // come first.
    std::ranges::stable_partition(
        all, [&](const Difference& one) { return group.gone_back.contains(one.debtor().ledger); });
    share_out(all, Difference::Kind::debt,
              std::max(std::min(debts, excess_of(missing + least, {})), excess_of(least, {})));
    share_out(all, Difference::Kind::missing,
              std::max(std::min(missing, excess_of(debts, most)), excess_of({}, most)));
}

/// Whether the totals differ by exactly the open payments that one side has counted already, and
/// the other side has not.
bool are_totals_explained(const LedgerGroup& group, const Reading& read) {
    for (const auto& [pair, flow] : read.before.flows) {
        U256 sent = flow.sent, received = flow.received;
        for (const OpenPayment& it : *read.open) {
            if (!it.is_counted || it.payer != group.ledgers[pair.first]->ledger() ||
                it.receiver != group.ledgers[pair.second]->ledger())
                continue;
            if (it.is_held() && it.has_arrived()) sent += it.amount;
            if (!it.is_held() && is_in_flight(it)) received += it.amount;
        }
        if (sent != received) return false;
    }
    return true;
}

/// The outcome if no difference is certain. To lie within the bounds is not enough for `agrees`,
/// because an open bundle could hide a loss.
Outcome outcome_without_difference(const LedgerGroup& group, const Reading& read) {
    if (read.before.stock.empty()) return Outcome::no_stock;
    if (read.open == nullptr) return Outcome::no_moves;
    const bool is_exact =
        read.moved().is_zero() &&
        read.excess() + read.sum_of_open(is_in_no_stock) == read.sum_of_open(is_in_stock_twice);
    // If no payment is pending, only payments under older rules can have left the totals apart. But
    // with pending ones, a debt and a missing amount may cancel each other in the stock.
    const bool may_cancel =
        !are_totals_explained(group, read) && std::ranges::any_of(*read.open, [](const auto& it) {
            return it.is_held() || is_in_flight(it);
        });
    return is_exact && !may_cancel ? Outcome::agrees : Outcome::unexplained;
}

Finding finding_of(const LedgerGroup& group, const Asset& asset, const Reading& read) {
    auto all = by_totals(group, asset, read);
    if (read.open == nullptr || !group.has_all_totals)
        share_out(all, Difference::Kind::missing, {});
    else if (group.counts_stock)
        fit_to_stock(group, read, all);
    std::erase_if(all, [](const Difference& one) { return one.amount.is_zero(); });
    Finding found{.asset = asset, .in_flight = read.sum_of_open(is_in_flight)};
    found.outcome = all.empty() ? outcome_without_difference(group, read) : Outcome::differs;
    found.differences = std::move(all);
    for (size_t i = 0; i < read.before.stock.size(); ++i)
        if (group.ledgers[i]->ledger() == asset.home.ledger)
            found.abroad = U256{} - read.before.stock[i];
    return found;
}

Status add_findings(const LedgerGroup& group, std::span<const Asset> assets, uint64_t open_max,
                    std::vector<Finding>& into) {
    const auto before = TRY(read_tallies(group, assets));
    auto after = before;
    std::optional<OpenPayments> open;
    if (std::ranges::any_of(before, &Tally::needs_bundles)) {
        std::set<Hash32> names;
        for (const Asset& asset : assets) names.insert(asset.name);
        const auto is_wanted = [&](const Hash32& name) { return names.contains(name); };
        open = TRY(open_payments(group.ledgers, is_wanted, open_max));
        after = TRY(read_tallies(group, assets));
    }
    for (size_t i = 0; i < assets.size(); ++i) {
        const auto* payments = open ? &(*open)[assets[i].name] : nullptr;
        into.push_back(finding_of(group, assets[i],
                                  {.before = before[i], .open = payments, .after = after[i]}));
    }
    return {};
}

Result<LedgerGroup> group_of(std::vector<Books*> ledgers, bool always_counts_stock) {
    LedgerGroup group{.ledgers = std::move(ledgers)};
    for (Books* one : group.ledgers)
        if (TRY(one->has_gone_back())) group.gone_back.insert(one->ledger());
    group.counts_stock = always_counts_stock || !group.gone_back.empty();
    return group;
}

/// The group in which this money is compared. Parts share one stock, so the group can have more
/// ledgers than the two. If the stock cannot be counted, only the totals are compared.
Result<LedgerGroup> group_for_money(const Comparison& it, LedgerGroup both, const Hash32& money) {
    if (!both.counts_stock) return both;
    if (auto stock = TRY(CrossLedgerBalance::between(it.one, it.other, money, it.all))) {
        auto group = TRY(group_of(stock->ledgers(), true));
        group.money = std::move(stock);
        return group;
    }
    both.counts_stock = false;
    if (both.gone_back.empty()) return both;
    for (Books* side : both.ledgers) {
        const Bytes genesis = TRY(side->encoded_genesis());
        if (!TRY(chain::decode_founding(genesis)).rules.counts_link_totals())
            both.has_all_totals = false;
    }
    return both;
}

// Compares the money of each of the two ledgers. Money of a third ledger cannot pass between them:
// see links_accounts.h.
Status compare_money(const Comparison& it, const LedgerGroup& both, std::vector<Finding>& into) {
    std::map<Hash32, std::string> homes;
    for (Books* side : both.ledgers) {
        const Hash32 money = TRY(side->money());
        homes.emplace(money, money == it.other.ledger() ? it.other.name() : side->name());
    }
    const auto is_of_both = [&](const NamedLedger& side) {
        return side.ledger == it.one.ledger() || side.ledger == it.other.ledger();
    };
    for (const auto& [money, name] : homes) {
        const Asset asset{.name = money, .home = {.ledger = money, .name = name}};
        const auto group = TRY(group_for_money(it, both, money));
        TRY(add_findings(group, {&asset, 1}, it.open_max, into));
        std::erase_if(into.back().differences, [&](const Difference& one) {
            return !is_of_both(one.payer) || !is_of_both(one.receiver);
        });
        if (both.counts_stock && into.back().outcome == Outcome::no_stock &&
            !TRY(can_money_pass(it.one, it.other, money)))
            into.pop_back();
    }
    return {};
}

Status compare_issued(const Comparison& it, const LedgerGroup& both,
                      const std::vector<Hash32>& names, std::vector<Finding>& into) {
    const auto descriptions = TRY(descriptions_of(names, {&it.one, &it.other}));
    for (const Hash32& name : names)
        if (!descriptions.contains(name))
            into.push_back({.asset = {.name = name, .home = {}, .kind = Asset::Kind::fungible}});
    std::vector<Asset> assets;
    for (const auto& [name, issued] : descriptions) {
        const auto home = std::ranges::find(it.all, issued.home, &Books::ledger);
        assets.push_back({.name = name,
                          .home = {.ledger = issued.home,
                                   .name = home == it.all.end() ? to_hex0x(issued.home.view())
                                                                : (*home)->name()},
                          .kind = issued.is_unique ? Asset::Kind::unique : Asset::Kind::fungible});
    }
    return add_findings(both, assets, it.open_max, into);
}

}  // namespace

std::vector<Difference> differences_in(const std::vector<Finding>& findings) {
    std::vector<Difference> all;
    for (const Finding& one : findings) std::ranges::copy(one.differences, std::back_inserter(all));
    return all;
}

Result<std::vector<Finding>> compare(const Comparison& comparison, const std::set<Hash32>& issued) {
    constexpr size_t assets_at_once = 1024;
    const auto both =
        TRY(group_of({&comparison.one, &comparison.other}, comparison.always_counts_stock));
    std::vector<Finding> found;
    TRY(compare_money(comparison, both, found));
    for (auto next = issued.begin(); next != issued.end();) {
        std::vector<Hash32> names;
        while (next != issued.end() && names.size() < assets_at_once) names.push_back(*next++);
        TRY(compare_issued(comparison, both, names, found));
    }
    return found;
}

}  // namespace holdfast::links
