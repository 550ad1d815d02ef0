// The promises of docs/develop/linked-ledgers.md. A restart from a backup takes some of them back,
// as it says there.
#include "sim/payments/rules.h"

#include <bit>

#include <fmt/format.h>

#include "base/check.h"
#include "ledger/contracts/links/links.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim::payments {
namespace {

using chain::BundleStatus;

constexpr std::string_view all_or_none = "payments-all-or-none", final_rule = "payments-final",
                           money_rule = "payments-money", paid_once = "payments-paid-once",
                           escrow_rule = "payments-escrow", books_rule = "payments-books",
                           end_rule = "payments-end", possible_rule = "payments-possible";

Finding unsafe(std::string_view rule, std::string what) {
    return Counterexample{.rule = std::string(rule), .what = std::move(what)};
}
Finding stuck(std::string_view rule, std::string what) {
    return Counterexample{
        .kind = Counterexample::Kind::progress, .rule = std::string(rule), .what = std::move(what)};
}

/// The number of the first bundle in a set, as people count.
int first_of(unsigned bundles) {
    return std::countr_zero(bundles) + 1;
}

bool has_taken(BundleStatus status) {
    return status == BundleStatus::preparing || status == BundleStatus::held ||
           status == BundleStatus::committed;
}

int64_t small(const U256& amount) {
    return static_cast<int64_t>(amount.low64());
}

int64_t gain_of(std::span<const ObservedLedger> all, size_t funds) {
    int64_t gain = 0;
    for (const ObservedLedger& one : all) gain += one.summary->gains[funds];
    return gain;
}

bool has_restarted(std::span<const ObservedLedger> all) {
    return std::ranges::any_of(all, [](const ObservedLedger& one) {
        return one.history->backup == History::Backup::used;
    });
}

}  // namespace

PaymentRules::PaymentRules(const ScenarioSetup& setting) : setting_(setting) {
    const Scenario& scenario = setting.scenario;
    CHECK(scenario.funds.size() <= funds_max, "sim: a summary has room for all funds");
    for (size_t bundle = 0; bundle < scenario.deals.size(); ++bundle)
        for (const Payment& payment : scenario.deals[bundle].payments) {
            const size_t from = scenario.funds[payment.funds].ledger;
            parts_[from] |= 1U << bundle;
            parts_[payment.to] |= 1U << bundle;
            if (payment.amount == 0) continue;
            pays_[from] |= 1U << bundle;
            if (scenario.restarts == payment.to) is_receiver_excused_ = scenario.excuses_restart;
        }
}

bool PaymentRules::may_lack_money(std::span<const ObservedLedger> all) const {
    return is_receiver_excused_ && has_restarted(all);
}

bool PaymentRules::may_have_made_money(std::span<const ObservedLedger> all) const {
    if (setting_.rules.credits_only_commits()) return false;
    const size_t decides = setting_.coordinator(0);
    const Summary& decided = *all[decides].summary;
    return may_lack_money(all) && setting_.scenario.restarts == decides &&
           (decided.ever_committed & decided.ever_failed) != 0;
}

Summary PaymentRules::summarize(size_t ledger, const LedgerState& state,
                                const History& history) const {
    const Scenario& scenario = setting_.scenario;
    Summary summary;
    for (size_t number = 0; number < statements_max; ++number) {
        if ((history.published >> number & 1) == 0) continue;
        const Statement published = Statement::with_number(number);
        const unsigned bit = 1U << published.bundle;
        if (has_taken(published.status)) summary.ever_held |= bit;
        if (published.status == BundleStatus::committed) summary.ever_committed |= bit;
        if (published.status == BundleStatus::aborted || published.status == BundleStatus::refused)
            summary.ever_failed |= bit;
    }
    for (size_t i = 0; i < scenario.funds.size(); ++i)
        if (scenario.funds[i].ledger == ledger)
            summary.gains[i] = small(state.funds[i]) - small(scenario.funds[i].amount);
    for (size_t bundle = 0; bundle < scenario.deals.size(); ++bundle) {
        const LedgerState::Bundle& here = state.bundles[bundle];
        const auto& payments = scenario.deals[bundle].payments;
        for (size_t i = 0; i < payments.size(); ++i) {
            summary.gains[payments[i].funds] += small(here.received[i]);
            if (payments[i].amount == 0 && scenario.funds[payments[i].funds].ledger == ledger &&
                here.part.record.visible_state() == BundleStatus::committed)
                summary.released |= 1U << bundle;
        }
    }
    return summary;
}

Finding PaymentRules::check_balances(size_t ledger, const ObservedLedger& seen) const {
    const Scenario& scenario = setting_.scenario;
    std::array<uint64_t, funds_max> taken{};
    for (size_t bundle = 0; bundle < scenario.deals.size(); ++bundle) {
        const auto& payments = scenario.deals[bundle].payments;
        for (size_t i = 0; i < payments.size(); ++i) {
            const U256& received = seen.state->bundles[bundle].received[i];
            const uint64_t due = payments[i].to == ledger ? payments[i].amount : 0;
            if (!received.is_zero() && received != U256(due))
                return unsafe(paid_once,
                              fmt::format("a receiver on {} has {} from a payment of {}",
                                          letter_of(ledger), received.to_decimal(), due));
            if (has_taken(seen.history->now.statuses[bundle]))
                taken[payments[i].funds] += payments[i].amount;
        }
    }
    for (size_t i = 0; i < scenario.funds.size(); ++i) {
        const Funds& funds = scenario.funds[i];
        if (funds.ledger == ledger && checked_sub(funds.amount, taken[i]) != seen.state->funds[i])
            return unsafe(money_rule,
                          fmt::format("the payer on {} had {}, bundles took {}, and it has {}",
                                      letter_of(ledger), funds.amount, taken[i],
                                      seen.state->funds[i].to_decimal()));
    }
    return std::nullopt;
}

Finding PaymentRules::check_step(size_t ledger, const ObservedLedger& before,
                                 const ObservedLedger& after) const {
    for (size_t bundle = 0; bundle < setting_.bundles.size(); ++bundle) {
        const BundleStatus last = before.history->now.statuses[bundle];
        const BundleStatus was = before.state->bundles[bundle].part.record.status;
        const BundleStatus is = after.state->bundles[bundle].part.record.status;
        // Only a bundle that is over may be forgotten, and nothing else may happen to it.
        if (is != was && ledger::is_over(last) != (is == BundleStatus::unknown))
            return unsafe(final_rule,
                          fmt::format("bundle {} was {} on {}{}, and is {} now", bundle + 1,
                                      to_string(last), letter_of(ledger),
                                      was == last ? "" : ", then forgotten", to_string(is)));
    }
    for (size_t bundle = 0; bundle < setting_.bundles.size(); ++bundle)
        if (after.history->now.statuses[bundle] == BundleStatus::committed &&
            !setting_.scenario.deals[bundle].can_commit)
            return unsafe(money_rule,
                          fmt::format("{} has committed bundle {}, which cannot be paid",
                                      letter_of(ledger), bundle + 1));
    if (after.state->sum_of_balances != before.state->sum_of_balances)
        return unsafe(money_rule,
                      fmt::format("the sum of all balances on {} was {}, and is {}",
                                  letter_of(ledger), before.state->sum_of_balances.to_decimal(),
                                  after.state->sum_of_balances.to_decimal()));
    return check_balances(ledger, after);
}

Finding PaymentRules::check_statuses(std::span<const ObservedLedger> all) const {
    for (size_t at = 0; at < all.size(); ++at)
        for (size_t other = 0; other < all.size(); ++other) {
            const Summary &here = *all[at].summary, &there = *all[other].summary;
            if (const unsigned early = here.ever_committed & parts_[other] & ~there.ever_held)
                return unsafe(all_or_none,
                              fmt::format("{} has committed bundle {}, which {} has never held",
                                          letter_of(at), first_of(early), letter_of(other)));
            const unsigned split = here.ever_committed & there.ever_failed;
            if (split != 0 && !has_restarted(all))
                return unsafe(all_or_none,
                              fmt::format("{} has committed bundle {}, and it has failed on {}",
                                          letter_of(at), first_of(split), letter_of(other)));
            const unsigned unpaid = here.released & pays_[other] & ~there.ever_committed;
            if (unpaid != 0 && setting_.rules.verifies_each_source())
                return unsafe(escrow_rule,
                              fmt::format("{} reports bundle {} as committed, but {} has not paid",
                                          letter_of(at), first_of(unpaid), letter_of(other)));
        }
    return std::nullopt;
}

Finding PaymentRules::check_state(std::span<const ObservedLedger> all) const {
    for (size_t i = 0; i < setting_.scenario.funds.size(); ++i)
        if (const int64_t gain = gain_of(all, i); gain > 0 && !may_have_made_money(all))
            return unsafe(money_rule,
                          fmt::format("the payer on {} and its receivers have {} more than before",
                                      letter_of(setting_.scenario.funds[i].ledger), gain));
    return check_statuses(all);
}

Finding PaymentRules::check_idle(std::span<const ObservedLedger> all, size_t bundle) const {
    // A coordinator that has lost a bundle cannot say so before the deadline.
    if (has_restarted(all)) return std::nullopt;
    for (size_t at = 0; at < all.size(); ++at) {
        const ledger::StatusRecord& record = all[at].state->bundles[bundle].part.record;
        if (record.status == BundleStatus::preparing ||
            record.visible_state() == BundleStatus::held)
            return stuck(end_rule, fmt::format("bundle {} waits on {} before its deadline, and "
                                               "relayers find no step for it",
                                               bundle + 1, letter_of(at)));
    }
    return std::nullopt;
}

Finding PaymentRules::check_end(std::span<const ObservedLedger> all) const {
    for (size_t at = 0; at < all.size(); ++at)
        for (size_t bundle = 0; bundle < setting_.bundles.size(); ++bundle) {
            const ledger::StatusRecord& record = all[at].state->bundles[bundle].part.record;
            if (record.status != BundleStatus::unknown && !record.is_kept)
                return stuck(end_rule,
                             fmt::format("bundle {} stays {} on {}: no step of a relayer ends it",
                                         bundle + 1, to_string(record.status), letter_of(at)));
        }
    if (may_lack_money(all)) return std::nullopt;
    for (size_t i = 0; i < setting_.scenario.funds.size(); ++i)
        if (const int64_t gain = gain_of(all, i); gain != 0)
            return unsafe(money_rule,
                          fmt::format("all is over, and {} of the payer on {} arrived nowhere",
                                      -gain, letter_of(setting_.scenario.funds[i].ledger)));
    return std::nullopt;
}

U256 PaymentRules::holdings(const LedgerState& state, size_t ledger, size_t money) const {
    U256 sum = setting_.holding(state.image, ledger, money, account(payer));
    for (const chain::Bundle& bundle : setting_.bundles)
        for (const chain::Move& move : bundle.moves)
            sum += setting_.holding(state.image, ledger, money, move.to);
    return sum;
}

Finding PaymentRules::check_books(std::span<const ObservedLedger> all) const {
    const auto differ = [](size_t at, std::string_view what, const U256& books, const U256& real) {
        return unsafe(books_rule,
                      fmt::format("all is over, and {} on {} is {}, not {}", what, letter_of(at),
                                  books.to_decimal(), real.to_decimal()));
    };
    const bool may_lack = may_lack_money(all), may_exceed = may_have_made_money(all);
    for (size_t home = 0; home < all.size(); ++home) {
        const LedgerImage& image = all[home].state->image;
        if (const U256 open = image.slot(ledger::open_count_slot()); !open.is_zero())
            return differ(home, "the number of open bundles", open, {});
        if (setting_.money_on(home) != home) continue;
        const Hash32& money = setting_.ledgers[home];
        U256 abroad;
        for (size_t at = 0; at < all.size(); ++at) {
            if (at == home) continue;
            const U256 real = holdings(*all[at].state, at, home);
            const U256 sent =
                image.call_view(ledger::encode_money_with(setting_.ledgers[at], money));
            if ((sent < real && !may_exceed) || (sent > real && !may_lack))
                return differ(home, fmt::format("moneyWith({})", letter_of(at)), sent, real);
            abroad += sent;
            if (setting_.money_on(at) == home) continue;
            const U256 supply = all[at].state->image.call_view(ledger::encode_supply_of(money));
            if (supply != real)
                return differ(at, fmt::format("supplyOf({})", letter_of(home)), supply, real);
        }
        if (const U256 held = image.balance(ledger::links_address()); held != abroad)
            return differ(home, "the balance of the contract", held, abroad);
    }
    return std::nullopt;
}

Finding PaymentRules::check_outcomes(unsigned committed) const {
    for (size_t bundle = 0; bundle < setting_.bundles.size(); ++bundle) {
        const bool can_commit = setting_.scenario.deals[bundle].can_commit;
        if (can_commit && (committed >> bundle & 1) == 0)
            return stuck(possible_rule, fmt::format("no schedule commits bundle {}", bundle + 1));
    }
    return std::nullopt;
}

}  // namespace holdfast::sim::payments
