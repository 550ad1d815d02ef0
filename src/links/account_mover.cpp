// Each round sends one bundle for each ledger that accounts go to, with as many accounts as fit
// into it.
#include "links/account_mover.h"

#include <algorithm>

#include <fmt/format.h>

#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_arrivals.h"
#include "ledger/contracts/links/links_homes.h"
#include "links/relayer.h"

namespace holdfast::links {
namespace {

/// The time from a bundle's start to its deadline. Without an account's consent, the contract
/// accepts at most twice as much.
constexpr uint64_t within_s = 300;
/// After this time, a bundle is in a block, unless another transaction has used its nonce.
constexpr Duration gone_after = 3s;
/// The most bundles for one ledger in one round. The other accounts follow in the next round.
constexpr size_t bundles_max = 64;
constexpr size_t accounts_max = bundles_max * chain::bundle_moves_max;
constexpr Duration contracts_interval = 5s;
/// A dispute is reported only after this time, since parts learn of a new home one after the other.
constexpr Duration dispute_timeout = 30s;

}  // namespace

AccountMover::Round AccountMover::move(Instant now) {
    now_ = now;
    round_ = {};
    ledgers_.connect(now, round_.problems);
    for (LinkedLedger* ledger : ledgers_.all()) {
        failed_other_ = nullptr;
        const Status ok = move_from(*ledger);
        if (ok) continue;
        // If that other ledger is away, it is dropped in its own turn.
        if (failed_other_ != nullptr)
            round_.problems.push_back({failed_other_->name(), ok.error()});
        else
            ledgers_.drop(*ledger, ok.error(), round_.problems);
    }
    for (const auto& [ledger, side] : sides_) {
        round_.is_spread |= side.decision != 0;
        round_.misplaced += side.misplaced.size();
    }
    requested_.clear();
    look_for_contracts();
    return std::move(round_);
}

Status AccountMover::move_from(LinkedLedger& ledger) {
    Side& side = sides_[ledger.ledger()];
    if (auto ok = read_blocks(ledger, side); !ok || side.decision == 0) return ok;
    TRY(check_again(ledger, side));
    TRY(spare_sender(ledger, side));
    return begin(ledger, side);
}

Status AccountMover::read_blocks(LinkedLedger& ledger, Side& side) {
    const auto decision = TRY(ledger.decision());
    if (decision != side.decision) side.next = {};
    side.decision = decision;
    if (decision == 0) return {};
    // Money can move only once the other parts have followed a restart. So the instance is read
    // from one of them, and not from the ledger itself.
    for (LinkedLedger* other : ledgers_.all()) {
        if (other == &ledger || sides_[other->ledger()].decision == 0) continue;
        const auto instance = other->slot(ledger::link_instance_slot(ledger.ledger()));
        if (instance && std::exchange(side.instance, *instance) != *instance) side.next = {};
        break;
    }
    const auto page = TRY(ledger.misplaced(side.next));
    side.next = page.next;
    for (const ledger::MisplacedAccount& one : page.accounts) {
        Misplaced& account =
            side.misplaced
                .try_emplace(one.account, Misplaced{.home = {}, .balance = {}, .since = now_})
                .first->second;
        account.home = one.home;
        account.balance = one.balance;
    }
    for (const Address& contract : page.contracts) contracts_.emplace(contract, ledger.ledger());
    return {};
}

void AccountMover::look_for_contracts() {
    if (contracts_.empty() || now_ < contracts_at_) return;
    contracts_at_ = now_ + contracts_interval;
    std::vector<std::pair<Address, Hash32>> some;
    auto next = contracts_.lower_bound(next_contract_);
    for (; next != contracts_.end() && some.size() < accounts_max; ++next) some.push_back(*next);
    next_contract_ = next == contracts_.end() ? Address{} : next->first;
    std::set<Hash32> able;  // before rules 6 a ledger cannot ask for code
    for (LinkedLedger* ledger : ledgers_.all())
        if (const auto rules = ledger->rules(); rules && rules->moves_money_to_code())
            able.insert(ledger->ledger());
    std::erase_if(some, [&](const auto& one) { return !able.contains(one.second); });
    for (LinkedLedger* ledger : ledgers_.all())
        if (sides_[ledger->ledger()].decision != 0 && able.contains(ledger->ledger()))
            if (auto ok = look_for_contracts_at(*ledger, some); !ok)
                round_.problems.push_back({ledger->name(), ok.error()});
}

Status AccountMover::look_for_contracts_at(LinkedLedger& ledger,
                                           const std::vector<std::pair<Address, Hash32>>& some) {
    std::vector<Address> contracts;
    for (const auto& [contract, home] : some)
        if (home != ledger.ledger()) contracts.push_back(contract);
    const auto found = TRY(ledger.accounts(contracts));
    for (size_t i = 0; i < contracts.size(); ++i) {
        if (found[i].balance.is_zero()) continue;
        const auto has_code = TRY(ledger.has_code(contracts[i]));
        if (has_code) continue;  // both ledgers have a contract there
        sides_[ledger.ledger()].misplaced.try_emplace(contracts[i],
                                                      Misplaced{.home = contracts_.at(contracts[i]),
                                                                .balance = found[i].balance,
                                                                .since = now_,
                                                                .was_refused = true,
                                                                .has_code = true});
    }
    return {};
}

// Reads again the accounts whose entry may be wrong or missing: those that were refused or are
// disputed, those whose transaction may be lost, and those that clients have asked for.
Status AccountMover::check_again(LinkedLedger& ledger, Side& side) {
    std::set<Address> all = requested_;
    for (const auto& [account, misplaced] : side.misplaced)
        if ((misplaced.was_refused || misplaced.disputed_since) && all.size() < accounts_max)
            all.insert(account);
    auto checked = side.check_at.begin();
    for (; checked != side.check_at.end() && checked->first <= now_ && all.size() < accounts_max;
         ++checked)
        all.insert(checked->second);
    if (all.empty()) return {};
    const std::vector<Address> accounts(all.begin(), all.end());
    const auto found = TRY(ledger.accounts(accounts));
    // The entries are erased only after the reply, since nothing else remembers an account whose
    // transaction was lost.
    side.check_at.erase(side.check_at.begin(), checked);
    for (size_t i = 0; i < accounts.size(); ++i) {
        const PlacedAccount& now = found[i];
        const auto known = side.misplaced.find(accounts[i]);
        const bool has_code = known != side.misplaced.end() && known->second.has_code;
        const bool is_at_home = now.home == ledger.ledger() && !has_code;
        if (now.balance.is_zero() || is_at_home) {
            side.misplaced.erase(accounts[i]);
            continue;
        }
        Misplaced& misplaced =
            side.misplaced
                .try_emplace(accounts[i], Misplaced{.home = {}, .balance = {}, .since = {}})
                .first->second;
        if (!has_code) misplaced.home = now.home;
        misplaced.balance = now.balance;
    }
    return {};
}

// Keeps the mover from moving its own account where that is unsafe. `begin` implies the consent of
// its sender, so no ledger checks where that account's money goes, and a node of another ledger
// could name any home. And if gas has a price, the whole balance cannot move anyway.
Status AccountMover::spare_sender(LinkedLedger& ledger, Side& side) {
    const auto sender = ledger.sender();
    const auto own = sender ? side.misplaced.find(*sender) : side.misplaced.end();
    if (own == side.misplaced.end()) return {};
    const bool is_safe = ledgers_.is_own(ledger.ledger()) || ledgers_.is_own(own->second.home);
    if (!is_safe || !TRY(ledger.is_gas_free())) side.misplaced.erase(own);
    return {};
}

// Money for a home that does not reply would be held until the deadline. And if an account has a
// transaction in the pool, that transaction would find no money left.
Result<std::vector<Address>> AccountMover::due_accounts(LinkedLedger& ledger, const Side& side) {
    const Duration wait = ledgers_.is_own(ledger.ledger()) ? wait_ : wait_ + neighbours_wait;
    std::vector<Address> ready;
    for (const auto& [account, misplaced] : side.misplaced)
        if (misplaced.since + wait <= now_ && ledgers_.find(misplaced.home) != nullptr &&
            ready.size() < accounts_max)
            ready.push_back(account);
    if (ready.empty()) return ready;
    const auto are_sending = TRY(ledger.are_sending(ready));
    std::vector<Address> due;
    for (size_t i = 0; i < ready.size(); ++i)
        if (!are_sending[i]) due.push_back(ready[i]);
    return due;
}

Result<bool> AccountMover::leads_back(const Address& account, Hash32 next, const Hash32& start) {
    for (std::set<Hash32> seen; next != start;) {
        LinkedLedger* part = ledgers_.find(next);
        if (part == nullptr || !seen.insert(next).second) return false;
        const Hash32 home = TRY(from_other(*part, part->accounts({account}))).front().home;
        if (home == next || TRY(from_other(*part, part->has_code(account)))) return false;
        next = home;
    }
    return true;
}

// A part that has restarted from a backup can lack a decision, or an account's choice of its home.
// Its mover would then send the money back at once, or around a circle of parts, without end.
Status AccountMover::drop_disputed(LinkedLedger& ledger, Side& side, std::vector<Address>& due) {
    std::map<Hash32, std::vector<Address>> by_home;
    for (const Address& account : due)
        if (const Misplaced& it = side.misplaced.at(account); !it.has_code)
            by_home[it.home].push_back(account);
    for (const auto& [name, accounts] : by_home) {
        LinkedLedger& home = *ledgers_.find(name);
        const auto there = TRY(from_other(home, home.accounts(accounts)));
        bool is_reported = false;
        for (size_t i = 0; i < accounts.size(); ++i) {
            std::optional<Instant>& since = side.misplaced.at(accounts[i]).disputed_since;
            if (there[i].home == name ||
                !TRY(leads_back(accounts[i], there[i].home, ledger.ledger())))
                since.reset();
            else if (!since && !TRY(from_other(home, home.has_code(accounts[i]))))
                since = now_;  // a contract would stay there anyway
            if (!since || now_ < *since + dispute_timeout || std::exchange(is_reported, true))
                continue;
            round_.problems.push_back(
                {fmt::format("{} and {}", ledger.name(), home.name()),
                 {errc::no_home,
                  fmt::format("each says that {} belongs elsewhere. If `holdfast link parts` "
                              "shows different decisions, repeat `holdfast link spread`. Otherwise "
                              "the account runs `holdfast link home`",
                              to_hex0x(accounts[i].view()))}});
        }
    }
    std::erase_if(due, [&side](const Address& account) {
        return side.misplaced.at(account).disputed_since.has_value();
    });
    return {};
}

Status AccountMover::begin(LinkedLedger& ledger, Side& side) {
    if (side.misplaced.empty()) return {};
    auto accounts = TRY(due_accounts(ledger, side));
    TRY(drop_disputed(ledger, side, accounts));
    if (accounts.empty()) return {};
    const auto money = TRY(ledger.money());
    const auto time = TRY(ledger.time());
    std::vector<chain::Bundle> bundles;
    std::map<Hash32, std::vector<chain::Bundle>> code_queries;  // by the ledger that decides them
    // For each home, the index of the bundle to which further accounts are added.
    std::map<Hash32, size_t> with_capacity;
    for (const Address& account : accounts) {
        const Misplaced& misplaced = side.misplaced.at(account);
        const chain::Move move{.from_ledger = ledger.ledger(),
                               .from = account,
                               .to_ledger = misplaced.home,
                               .to = account,
                               .asset = money,
                               .amount = misplaced.balance};
        const chain::Bundle empty{
            .deadline = time + within_s, .salt = ledger::plain_salt(random_.next()), .moves = {}};
        if (misplaced.has_code) {
            auto& there = code_queries[misplaced.home];
            if (there.size() == bundles_max) continue;
            there.push_back(empty);
            there.back().moves = {ledger::code_query(misplaced.home, account), move};
            continue;
        }
        const auto last = with_capacity.find(misplaced.home);
        const bool has_capacity = last != with_capacity.end() && !misplaced.was_refused &&
                                  bundles[last->second].moves.size() < chain::bundle_moves_max;
        if (!has_capacity) {
            if (bundles.size() == bundles_max) continue;
            if (!misplaced.was_refused) with_capacity[misplaced.home] = bundles.size();
            bundles.push_back(empty);
        }
        (has_capacity ? bundles[last->second] : bundles.back()).moves.push_back(move);
    }
    for (const auto& [home, there] : code_queries) TRY(send(ledger, *ledgers_.find(home), there));
    return send(ledger, ledger, bundles);
}

Status AccountMover::send(LinkedLedger& from, LinkedLedger& decides,
                          const std::vector<chain::Bundle>& bundles) {
    Side& side = sides_[from.ledger()];
    std::vector<Bytes> calls;
    for (const chain::Bundle& bundle : bundles) calls.push_back(ledger::encode_begin(bundle));
    const auto sent =
        TRY(&decides == &from ? from.send(calls) : from_other(decides, decides.send(calls)));
    for (size_t i = 0; i < bundles.size(); ++i)
        for (const chain::Move& move : bundles[i].moves) {
            if (move.amount.is_zero()) continue;
            if (sent[i]) {
                ++round_.moved;
                side.misplaced.erase(move.from);
                side.check_at.emplace(now_ + gone_after, move.from);
                continue;
            }
            // The account has paid meanwhile, or another mover was quicker, or the account cannot
            // move. Only the last is a problem, so the first refusal is not reported.
            const Error& reason = sent[i].error();
            bool& was_refused = side.misplaced.at(move.from).was_refused;
            if (was_refused && reason.code != errc::outrun)
                round_.problems.push_back({fmt::format("{}, {} cannot move to its ledger",
                                                       from.name(), to_hex0x(move.from.view())),
                                           reason});
            was_refused = true;
        }
    return {};
}

}  // namespace holdfast::links
