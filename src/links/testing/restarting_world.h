// For tests: three linked ledgers that can restart from backups, an honest relayer, and operators
// who correct what the totals show. The branch shares the bank's money, and the shop has its own.
#pragma once

#include "links/comparison.h"
#include "links/listed_assets.h"
#include "links/testing/restarting_ledger.h"

namespace holdfast::links::testing {

class RestartingWorld {
  public:
    /// Accounts. The operators pay debts from the treasury, and release money to it.
    static constexpr uint64_t ann = 2, ben = 3, treasury = 4;
    static constexpr uint64_t timeout_s = 20;

    explicit RestartingWorld(chain::RuleSet of_bank = chain::newest_rules)
        : bank(RestartingLedger::genesis_of(6001, {}, of_bank), seconds),
          shop(RestartingLedger::genesis_of(6002), seconds),
          branch(RestartingLedger::genesis_of(6003, bank.id), seconds),
          ledgers_(places()),
          relayer_(ledgers_) {
        for (RestartingLedger* one : all())
            for (const RestartingLedger* other : all())
                if (one != other)
                    one->call(ann, ledger::encode_admit(
                                       chain::encode_genesis(other->chain.genesis()), {}));
        relay();
    }

    std::array<RestartingLedger*, 3> all() { return {&bank, &shop, &branch}; }
    RestartingLedger& named(const Hash32& id) {
        return id == bank.id ? bank : id == shop.id ? shop : branch;
    }

    static chain::Move move(const RestartingLedger& from, uint64_t by, const RestartingLedger& to,
                            uint64_t whom, const Hash32& asset, const U256& amount) {
        return {.from_ledger = from.id,
                .from = ledger::testing::account_address(by),
                .to_ledger = to.id,
                .to = ledger::testing::account_address(whom),
                .asset = asset,
                .amount = amount};
    }
    chain::Bundle bundle_of(std::vector<chain::Move> moves, uint64_t within_s = timeout_s) {
        return {.deadline = bank.now() + within_s, .salt = ++salt_, .moves = std::move(moves)};
    }
    /// From an account to itself on another ledger, until it has arrived or is stuck.
    bool pay(RestartingLedger& from, RestartingLedger& to, uint64_t account, const Hash32& asset,
             const U256& amount) {
        const U256 before = to.holding(asset, account);
        from.call(account, ledger::encode_begin(
                               bundle_of({move(from, account, to, account, asset, amount)})));
        relay_all();
        return to.holding(asset, account) == before + amount;
    }

    void pass(uint64_t more_s) {
        seconds += more_s;
        for (RestartingLedger* one : all()) one->execute({});
    }
    /// One round, long after the one before: the relayer repeats all that is due.
    size_t relay() { return relayer_.relay(now_ += 2min).sent; }
    /// A step without an effect can stay due, so the rounds are limited.
    void relay_all() {
        for (int rounds = 12; rounds > 0 && relay() > 0;) --rounds;
    }
    /// Until each bundle is cleared that can be.
    void rest() {
        relay_all();
        for (const uint64_t more_s : {timeout_s, ledger::loss_is_certain_after}) {
            if (is_at_rest()) return;
            pass(more_s);
            relay_all();
        }
    }
    bool is_at_rest() {
        return std::ranges::all_of(all(), [](const RestartingLedger* one) {
            return one->slot(ledger::open_count_slot()).is_zero();
        });
    }

    std::vector<Difference> differences() {
        std::vector<Difference> found;
        const auto sides = ledgers_.all();
        for (size_t i = 0; i < sides.size(); ++i)
            for (size_t k = 0; k < i; ++k)
                std::ranges::move(differences_between(*sides[k], *sides[i], sides, 1000).value(),
                                  std::back_inserter(found));
        return found;
    }
    /// As `holdfast link audit` compares them.
    Comparison comparison_of(const RestartingLedger& one, const RestartingLedger& other) {
        const auto sides = ledgers_.all();
        return {.one = *ledgers_.find(one.id),
                .other = *ledgers_.find(other.id),
                .all = {sides.begin(), sides.end()},
                .always_counts_stock = true};
    }
    /// Those of all assets between all ledgers, except `agrees`.
    std::set<Finding::Outcome> audit() {
        std::set<Finding::Outcome> found;
        for (const Comparison& it : {comparison_of(bank, shop), comparison_of(bank, branch),
                                     comparison_of(shop, branch)}) {
            const auto listed = listed_assets(it.one, it.other, UINT64_MAX).value();
            const auto findings = compare(it, listed.names).value();
            for (const Finding& one : findings) found.insert(one.outcome);
        }
        found.erase(Finding::Outcome::agrees);
        return found;
    }

    /// The treasury is the issuer.
    static ledger::IssuedAsset asset_of(const RestartingLedger& home, uint8_t id, bool is_unique) {
        return {.home = home.id,
                .issuer = ledger::testing::account_address(treasury),
                .id = Hash32{{id}},
                .is_unique = is_unique};
    }
    bool issue(const ledger::IssuedAsset& asset, uint64_t account, const U256& amount) {
        const Address to = ledger::testing::account_address(account);
        return named(asset.home)
            .call(treasury, ledger::encode_issue(asset.id, asset.is_unique, to, amount));
    }

    /// As `holdfast link repay` and `release` do.
    bool correct(const Difference& difference) {
        RestartingLedger& debtor = named(difference.debtor().ledger);
        const bool is_debt = difference.kind == Difference::Kind::debt;
        ledger::Correction it{.ledger = difference.other().ledger,
                              .asset = difference.asset.name,
                              .number = 0,
                              .amount = difference.amount};
        if (difference.asset.kind == Asset::Kind::unique) it.amount = 1;
        const auto calls = is_debt ? ledger::Total::repayments : ledger::Total::releases;
        it.number = debtor.slot(ledger::total_slot(it.ledger, it.asset, calls)).low64();
        if (is_debt) return debtor.call(treasury, ledger::encode_repay(it));
        const auto described = descriptions_of({it.asset}, {ledgers_.find(it.ledger)}).value();
        if (!described.empty())
            debtor.call(treasury, ledger::encode_describe(described.at(it.asset)));
        const Address to = ledger::testing::account_address(treasury);
        return debtor.call(
            treasury, ledger::encode_release(it, to,
                                             RestartingLedger::approvals_of(
                                                 ledger::release_text(debtor.instance(), it, to))));
    }
    /// As `holdfast link reopen` does. Returns the number of links that were closed.
    size_t reopen_links() {
        size_t count = 0;
        for (RestartingLedger* at : all())
            for (const RestartingLedger* other : all()) {
                const auto known = at->link(other->id);
                const auto next = known ? other->reopened(*known) : known;
                if (!next) continue;
                const std::string text = ledger::reopen_text(at->id, other->id, *known, *next);
                EXPECT_TRUE(at->call(
                    treasury,
                    ledger::encode_reopen(other->id, *next, RestartingLedger::approvals_of(text))));
                ++count;
            }
        return count;
    }

    /// What the three accounts have of this money, on all ledgers.
    U256 in_hands(const Hash32& asset) {
        U256 sum;
        for (const RestartingLedger* one : all())
            for (const uint64_t account : {ann, ben, treasury}) sum += one->holding(asset, account);
        return sum;
    }

    uint64_t seconds = 1;
    RestartingLedger bank, shop, branch;

  private:
    std::vector<Ledgers::Connector> places() {
        std::vector<Ledgers::Connector> found;
        for (RestartingLedger* one : all())
            found.push_back(place_of(
                std::to_string(found.size()), one->chain.genesis(),
                [one] { return one->chain.reader(); },
                [one](Bytes call) {
                    return one->call(relayer_key, std::move(call)) ? "" : "reverted";
                },
                queries_));
        return found;
    }

    QueryCounts queries_;
    Ledgers ledgers_;
    Relayer relayer_;
    Instant now_{1h};
    uint64_t salt_ = 0;
};

}  // namespace holdfast::links::testing
