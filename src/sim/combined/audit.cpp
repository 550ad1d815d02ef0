// Money is counted from all balances, as wallets see them. Only the debts come from the code that
// is checked.
#include "sim/combined/audit.h"

#include <algorithm>

#include <fmt/format.h>

#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_stock.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/validators_slots.h"
#include "links/local_ledger.h"
#include "sim/combined/link_steps.h"

namespace holdfast::sim {
namespace {

constexpr Duration audit_timeout = 120s;
constexpr uint64_t payment_s = 20;

U256 balances_outside_links(const ledger::LedgerView& reader) {
    U256 sum;
    reader.view().scan(env::Column::accounts, {}, [&sum](ByteView, ByteView record) {
        sum += chain::decode_account(record).value().balance;
        return true;
    });
    return sum - reader.account_at_head(ledger::links_address()).balance;
}

void release_to(LedgerSite& debtor, const ledger::Correction& missing, const Address& to) {
    const std::string text = ledger::release_text(debtor.instance(), missing, to);
    debtor.call_links(ledger::encode_release(missing, to, debtor.cluster().approvals(text)));
}

/// How much of the asset may return from that ledger to the asset's home.
U256 sent_abroad(const LedgerSite& home, const Hash32& other, const Hash32& asset) {
    const ledger::LedgerView reader = home.newest();
    const ledger::ReadSlot slots = ledger::links_slots(reader);
    const bool is_pooled = asset == home.id() && ledger::is_part(slots, other);
    return slots(ledger::remote_balance_slot(is_pooled ? ledger::parts_account() : other, asset));
}

/// No more than went to the other ledger, which a debt may reduce.
void release(LedgerSite& debtor, ledger::Correction missing, const Hash32& home,
             uint64_t receiver) {
    if (home == debtor.id())
        missing.amount =
            std::min(missing.amount, sent_abroad(debtor, missing.ledger, missing.asset));
    release_to(debtor, missing, account(receiver));
}

}  // namespace

LedgerSite& Audit::site_named(const Hash32& id) const {
    return **std::ranges::find(sites_, id, &LedgerSite::id);
}

bool Audit::is_token(const Hash32& asset) const {
    const TravellingToken* token = tokens_.find(asset);
    return token != nullptr && !token->is_money();
}

std::string Audit::name_of(const Hash32& asset) const {
    return is_token(asset) ? tokens_.find(asset)->name() : site_named(asset).name() + "'s money";
}

std::string Audit::text_of(const links::Difference& it) const {
    return fmt::format("{} of {} of {}, from {} to {}", to_string(it.kind), it.amount.to_decimal(),
                       name_of(it.asset.name), it.payer.name, it.receiver.name);
}

void Audit::check_in_flight() {
    token_audit_.check_each_ledger();
    if (std::ranges::none_of(sites_, &LedgerSite::has_gone_back)) check_debtors(differences());
}

void Audit::run() {
    // A bundle that a backup holds is listed only after its time-out.
    if (wait_for_rest()) check_corrected(differences());
    lists_.pay_lists();
    settle();
    users_.replay_all();
    script_.wait(1s);
    settle();
    script_.note("users withdraw");
    // A withdrawal in flight returns when the clocks pass its deadline.
    for (int rounds = 3; rounds > 0 && !withdraw(); --rounds) {
        script_.demand("withdraw", audit_timeout, "all deposits are withdrawn",
                       paced(script_, [this] { return withdraw(); }));
        settle();
    }
    for (const LedgerSite* home : sites_) {
        const U256 left = home->newest().account_at_head(ledger::links_address()).balance;
        if (home->money() == home->id() && !left.is_zero())
            script_.violate("withdraw", fmt::format("{} stay in the links contract of {}",
                                                    left.to_decimal(), home->name()));
    }
}

bool Audit::is_at_rest() const {
    return std::ranges::all_of(sites_, [](const LedgerSite* site) {
        const ledger::LedgerView reader = site->newest();
        return ledger::links_slots(reader)(ledger::open_count_slot()).is_zero();
    });
}

// A home has lost a payment and its return. Without totals, the two cancel each other, so no debt
// is named, and the return cannot arrive again: docs/reference/link-details.md.
bool Audit::are_only_lost_returns_open() const {
    for (const LedgerSite* site : sites_)
        for (const ledger::OpenBundle& open : ledger::open_bundles(site->newest(), 0, UINT16_MAX)) {
            if (!open.bundle) return false;
            const LedgerSite& home = *sites_.front();
            U256 returned;
            for (const chain::Move& move : open.bundle->moves)
                if (move.from_ledger == site->id() && move.to_ledger == home.id() &&
                    move.asset == home.id())
                    returned += move.amount;
            const bool has_totals = site->genesis().rules.counts_link_totals() &&
                                    home.genesis().rules.counts_link_totals();
            if (has_totals || !home.has_gone_back() ||
                returned <= sent_abroad(home, site->id(), home.id()))
                return false;
        }
    return true;
}

// Money that others hold for a ledger that lost its decision is released a day after the deadline.
bool Audit::wait_for_rest() {
    constexpr auto a_day_and_more = std::chrono::hours(25);
    const auto rests = [this] { return is_at_rest(); };
    if (script_.wait(4s, rests)) return true;
    for (LedgerSite* site : sites_) site->cluster().step_clocks(a_day_and_more);
    return script_.wait(35s, rests);
}

void Audit::settle() {
    constexpr int rounds_max = 10;
    for (int round = 0; round < rounds_max && !script_.is_broken(); ++round) {
        // A bundle that ends can let another one begin, which needs its own day.
        const bool rests = wait_for_rest() || wait_for_rest();
        std::vector<links::Difference> named = differences();
        check_debtors(named);
        lists_.check_accounts();
        if (rests) check_money(named);
        if (rests) token_audit_.check_vaults(named);
        if (rests) check_corrected(named);
        if (rests && !named.empty()) script_.count("sums with debts");
        if (rests && named.empty()) return;
        if (named.empty() && are_only_lost_returns_open()) {
            script_.count("lost round trip without totals");
            return check_money(named);
        }
        if (round > 0 || !correct_tokens_first(named)) correct_all(std::move(named));
    }
    script_.violate("liveness", "not all comes to rest:" + open_bundles());
}

std::vector<links::Difference> Audit::differences() {
    std::deque<links::LocalLedger> readers;
    std::vector<links::LinkedLedger*> all;
    for (const LedgerSite* site : sites_)
        all.push_back(&readers.emplace_back(
            site->name(), site->genesis(),
            links::LocalLedger::Access{
                .read = [site] { return site->newest(); },
                .whole_genesis = [site]() -> Result<chain::Genesis> { return site->genesis(); }}));
    std::vector<links::Difference> found;
    for (size_t second = 1; second < all.size(); ++second)
        for (size_t first = 0; first < second; ++first) {
            auto some = links::differences_between(*all[first], *all[second], all, UINT64_MAX);
            if (!some) script_.violate("money", describe(some.error()));
            if (some) std::ranges::move(*some, std::back_inserter(found));
        }
    return found;
}

U256 Audit::in_hands(const LedgerSite& home) const {
    U256 sum = token_audit_.money_abroad(home);
    for (const LedgerSite* site : sites_) {
        const ledger::LedgerView reader = site->newest();
        if (site->money() == home.id())
            sum += balances_outside_links(reader) + reader.burnt() - reader.issued();
        else
            for (uint64_t number = first_user; number <= treasury; ++number)
                sum += holding(*site, home.id(), number);
    }
    return sum;
}

void Audit::check_debtors(const std::vector<links::Difference>& named) {
    // With payments that were not counted, the wrong ledger may be named:
    // docs/reference/link-details.md.
    const auto counts_all = [this](const links::NamedLedger& side) {
        return site_named(side.ledger).genesis().rules.counts_link_totals();
    };
    const auto may_owe = [](const LedgerSite& site) {
        return site.has_gone_back() && !site.has_all_certified;
    };
    // See "Unusual recoveries" in docs/reference/link-corrections.md.
    const auto is_unawaited = [this](const links::Difference& one) {
        return one.kind == links::Difference::Kind::missing &&
               one.amount <= lists_.unawaited(site_named(one.receiver.ledger),
                                              site_named(one.payer.ledger), one.asset.name);
    };
    for (const links::Difference& one : named)
        if (!may_owe(site_named(one.debtor().ledger)) && counts_all(one.payer) &&
            counts_all(one.receiver) && !is_unawaited(one))
            script_.violate("debtor", fmt::format("{} has lost nothing, and is named for a {}",
                                                  one.debtor().name, text_of(one)));
}

// Without totals, or if both ledgers have gone back, a debt and missing money cancel each other
// until that money arrives.
void Audit::check_corrected(const std::vector<links::Difference>& named) {
    for (const LedgerSite* site : sites_)
        if (!site->genesis().rules.counts_link_totals()) return;
    std::map<Hash32, U256> debts;
    for (const links::Difference& one : named) {
        const bool may_cancel = site_named(one.payer.ledger).has_gone_back() &&
                                site_named(one.receiver.ledger).has_gone_back();
        if (one.kind == links::Difference::Kind::debt && !may_cancel)
            debts[is_token(one.asset.name) ? one.asset.name : Hash32{}] += one.amount;
    }
    auto before = std::exchange(debts_at_rest_, debts).value_or(debts);
    for (const auto& [asset, amount] : debts)
        if (amount > before[asset])
            script_.violate("corrected",
                            fmt::format("debts rise from {} to {}", before[asset].to_decimal(),
                                        amount.to_decimal()));
}

void Audit::check_money(const std::vector<links::Difference>& named) {
    for (const LedgerSite* home : sites_) {
        if (home->money() != home->id()) continue;
        U256 expected = home->genesis().supply().value();
        for (const links::Difference& one : named)
            if (one.asset.name == home->id())
                expected = one.kind == links::Difference::Kind::debt ? expected + one.amount
                                                                     : expected - one.amount;
        if (const U256 found = in_hands(*home); found != expected)
            script_.violate("money",
                            fmt::format("{} of {}'s money exist, and {} were issued or are owed",
                                        found.to_decimal(), home->name(), expected.to_decimal()));
    }
}

// The rest of the treasury's money may be able to come only after it has repaid a part.
void Audit::repay(LedgerSite& debtor, ledger::Correction debt) {
    const bool is_own = debtor.money() == debt.asset;
    LedgerSite& home = is_own ? debtor : site_named(debt.asset);
    if (!move_home(sites_, home, treasury)) return;
    const U256 held = holding(debtor, debt.asset, treasury);
    if (is_own && !held.is_zero()) debt.amount = std::min(debt.amount, held);
    if (held >= debt.amount) return debtor.call_links(treasury, ledger::encode_repay(debt));
    if (is_own) return;
    const chain::Move deposit = own_move(home, debtor, treasury, debt.asset, debt.amount);
    home.call_links(treasury, ledger::encode_begin(
                                  bundle_at(home, payment_s, script_.random().next(), {deposit})));
}

uint64_t Audit::number_for(const links::Difference& difference) const {
    const bool is_debt = difference.kind == links::Difference::Kind::debt;
    const ledger::LedgerView reader = site_named(difference.debtor().ledger).newest();
    const Hash32 slot =
        ledger::total_slot(difference.other().ledger, difference.asset.name,
                           is_debt ? ledger::Total::repayments : ledger::Total::releases);
    return ledger::links_slots(reader)(slot).low64();
}

// A release of money voids all old proofs. That would hide whether a release of tokens does.
bool Audit::correct_tokens_first(const std::vector<links::Difference>& named) {
    std::vector<links::Difference> missing = named;
    std::erase_if(missing, [this](const links::Difference& one) {
        return one.kind == links::Difference::Kind::debt || !is_token(one.asset.name);
    });
    if (missing.empty() || script_.random().chance(1, 3)) return false;
    if (!offset_debts(named))
        for (const links::Difference& one : missing) correct(one, number_for(one));
    users_.replay_all();
    script_.wait(1s);
    return true;
}

bool Audit::offset_debts(const std::vector<links::Difference>& named) {
    bool has_sent = false;
    for (const links::Difference& missing : named) {
        const Hash32& asset = missing.asset.name;
        if (missing.kind == links::Difference::Kind::debt || !is_token(asset)) continue;
        const auto debt = std::ranges::find_if(named, [&](const links::Difference& one) {
            return one.kind != missing.kind && one.asset.name == asset &&
                   one.debtor() == missing.debtor() && one.other() == missing.other();
        });
        if (debt == named.end() || script_.random().chance(1, 2)) continue;
        has_sent = true;
        script_.note("releasing to its debt a " + text_of(missing));
        const ledger::Correction it{.ledger = missing.other().ledger,
                                    .asset = asset,
                                    .number = number_for(missing),
                                    .amount = std::min(missing.amount, debt->amount)};
        release_to(site_named(missing.debtor().ledger), it, ledger::links_address());
        if (script_.wait(4s, [&] { return number_for(missing) != it.number; }))
            script_.count(fmt::format("{} released to its debt", tokens_.find(asset)->kind()));
    }
    return has_sent;
}

// Money can come back to the bank, or be released there, only after its debts are repaid. Operators
// need days for their approvals, so users can come first with old proofs.
void Audit::correct_all(std::vector<links::Difference> named) {
    std::ranges::stable_sort(named, {}, [this](const links::Difference& one) {
        return std::tuple(is_token(one.asset.name), one.kind,
                          one.debtor().ledger != sites_.front()->id());
    });
    std::vector<uint64_t> numbers;
    for (const links::Difference& one : named) numbers.push_back(number_for(one));
    const bool has_release =
        std::ranges::contains(named, links::Difference::Kind::missing, &links::Difference::kind);
    if (has_release && script_.random().chance(1, 2)) users_.replay_all();
    for (size_t i = 0; i < named.size(); ++i) correct(named[i], numbers[i]);
}

void Audit::correct(const links::Difference& difference, uint64_t number) {
    script_.note("correcting a " + text_of(difference));
    const bool is_debt = difference.kind == links::Difference::Kind::debt;
    LedgerSite& debtor = site_named(difference.debtor().ledger);
    const ledger::Correction it{.ledger = difference.other().ledger,
                                .asset = difference.asset.name,
                                .number = number,
                                .amount = difference.amount};
    if (is_token(it.asset)) return correct_token(difference, it);
    script_.count(is_debt ? "repayments" : "releases");
    const auto step = [&] {
        if (number_for(difference) != number) return true;
        is_debt ? repay(debtor, it) : release(debtor, it, it.asset, treasury);
        return false;
    };
    script_.demand("withdraw", audit_timeout, "the correction of a " + text_of(difference),
                   paced(script_, step));
}

// One correction of an NFT can need another one first, so what fails waits for the next round.
void Audit::correct_token(const links::Difference& difference, ledger::Correction correction) {
    const TravellingToken& token = *tokens_.find(correction.asset);
    const bool is_debt = difference.kind == links::Difference::Kind::debt;
    LedgerSite& debtor = site_named(difference.debtor().ledger);
    if (token.is_unique()) correction.amount = U256(1);
    const auto step = [&] {
        if (number_for(difference) != correction.number) return true;
        if (is_debt)
            token_audit_.repay(debtor, correction);
        else if (copy_description(debtor, site_named(correction.ledger), token.asset))
            release(debtor, correction, token.home->id(), first_user);
        return false;
    };
    if (script_.wait(is_debt ? 20s : 8s, paced(script_, step)))
        script_.count(fmt::format("{} {}", token.kind(), is_debt ? "repaid" : "released"));
}

// Movers bring the money of a part to the home that an account chooses.
bool Audit::withdraw() {
    if (!token_audit_.withdraw()) return false;
    bool is_done = true;
    for (LedgerSite* home : sites_)
        for (uint64_t number = first_user; number <= treasury; ++number) {
            if (home->money() != home->id()) continue;
            if (!move_home(sites_, *home, number)) is_done = false;
            for (LedgerSite* far : sites_) {
                const U256 amount = far == home ? U256{} : holding(*far, home->id(), number);
                if (amount.is_zero()) continue;
                is_done = false;
                if (far->money() == home->id()) continue;
                far->call_links(number, ledger::encode_begin(bundle_at(
                                            *far, payment_s, script_.random().next(),
                                            {own_move(*far, *home, number, home->id(), amount)})));
            }
        }
    return is_done;
}

std::string Audit::open_bundles() const {
    constexpr size_t shown_max = 4;
    std::string text;
    for (const LedgerSite* site : sites_) {
        text += " " + site->picture();
        for (const ledger::OpenBundle& open : ledger::open_bundles(site->newest(), 0, shown_max))
            text += state_of(open);
    }
    return text;
}

std::string Audit::state_of(const ledger::OpenBundle& open) const {
    std::string text = " bundle " + to_hex(open.name.view().first(4));
    for (const chain::Move& move : open.bundle.value_or(chain::Bundle{}).moves)
        text += fmt::format(" moves {} of {} from {} to {},", move.amount.to_decimal(),
                            name_of(move.asset), site_named(move.from_ledger).name(),
                            site_named(move.to_ledger).name());
    for (const LedgerSite* site : sites_) {
        const ledger::LedgerView reader = site->newest();
        const auto record =
            ledger::decode_status(ledger::links_slots(reader)(ledger::status_slot(open.name)));
        text += fmt::format(" is {} at {} (heard {}, awaited {});", to_string(record.status),
                            site->name(), record.reporters, record.awaited);
    }
    return text;
}

// Owners do what the operators request: the second owner of an NFT gives it up.

void TokenAudit::check_each_ledger() {
    for (const TravellingToken& token : tokens_.all()) {
        const std::vector<TokenHolding> all = tokens_.holdings(token);
        for (const LedgerSite* site : tokens_.sites()) {
            U256 owned, wrapped;
            for (const TokenHolding& one : all) {
                if (one.site != site) continue;
                owned += one.amount;
                if (one.form == TokenHolding::Form::wallet && !one.is_original())
                    wrapped += one.amount;
            }
            if (token.is_unique() && owned > U256(1))
                script_.violate("one-owner",
                                fmt::format("{} has {} twice", site->name(), token.name()));
            const U256 kept = holding(*site, token.asset, links::token_link::address());
            if (kept != wrapped)
                script_.violate("wrapper",
                                fmt::format("{} keeps {} of {}, and has wrapped {}", site->name(),
                                            kept.to_decimal(), token.name(), wrapped.to_decimal()));
        }
    }
}

void TokenAudit::check_vaults(const std::vector<links::Difference>& named) {
    check_each_ledger();
    for (const TravellingToken& token : tokens_.all()) {
        U256 owed, missing;
        for (const links::Difference& one : named)
            if (one.asset.name == token.asset)
                (one.kind == links::Difference::Kind::debt ? owed : missing) += one.amount;
        if (!token.is_money()) check_vault(token, owed, missing);
    }
}

void TokenAudit::check_vault(const TravellingToken& token, const U256& owed, const U256& missing) {
    U256 claims, originals;
    for (const TokenHolding& one : tokens_.holdings(token))
        (one.is_original() ? originals : claims) += one.amount;
    const auto violate = [&](std::string_view rule, const std::string& what) {
        script_.violate(rule, fmt::format("{}: {}, with {} owed and {} missing", token.name(), what,
                                          owed.to_decimal(), missing.to_decimal()));
    };
    if (token.is_unique() && !owner_on(*token.home, token).is_zero()) {
        const U256 owners = originals + claims;
        if (owners + missing != U256(1) + owed)
            violate("one-owner", owners.to_decimal() + " owners");
        if (owners != U256(1))
            script_.count(owners.is_zero() ? "NFT without an owner" : "NFT with two owners");
    }
    const U256 held = in_wallet(*token.home, token, links::token_link::address());
    if (claims + missing != held + owed)
        violate("vault", fmt::format("users have {}, and the vault holds {}", claims.to_decimal(),
                                     held.to_decimal()));
    if (!claims.is_zero()) script_.count("vault compared with claims");
    if (owed != missing) script_.count("vault compared with debts");
}

U256 TokenAudit::money_abroad(const LedgerSite& home) const {
    U256 sum;
    if (const TravellingToken* money = tokens_.find(home.id()))
        for (const TokenHolding& one : tokens_.holdings(*money))
            if (one.site->money() != home.id()) sum += one.amount;
    return sum;
}

void TokenAudit::bring(const TokenHolding& holding, const LedgerSite& to) {
    if (!move_home(tokens_.sites(), *holding.site, holding.user)) return;
    if (holding.form != TokenHolding::Form::wallet) return users_.collect(holding);
    if (holding.site == &to) return users_.deposit(holding);
    const LedgerSite& home = *holding.token->home;
    users_.send(holding, holding.site == &home ? to : home, holding.user);
}

// The nearest holding pays. The issuer of an ERC-20 creates one that is large enough.
void TokenAudit::repay(LedgerSite& debtor, const ledger::Correction& debt) {
    const TravellingToken& token = *tokens_.find(debt.asset);
    std::vector<TokenHolding> all = tokens_.holdings(token);
    std::erase_if(all, [&](const TokenHolding& one) {
        const bool is_near = one.site == &debtor || one.site == token.home;
        return one.amount < debt.amount || (!is_near && !token.is_unique());
    });
    if (all.empty()) return users_.mint(token, first_user, debt.amount);
    TokenHolding nearest = std::ranges::min(all, {}, [&](const TokenHolding& one) {
        return std::tuple(one.site != &debtor, one.site != token.home,
                          one.site->id() == debt.ledger, one.form);
    });
    nearest.amount = debt.amount;
    if (nearest.site != &debtor || nearest.form != TokenHolding::Form::balance)
        return bring(nearest, debtor);
    debtor.call_links(nearest.user, ledger::encode_repay(debt));
}

// An account can call contracts on one part at a time, so the bank waits for its other part.
bool TokenAudit::withdraw() {
    const std::vector<TokenHolding> claims = tokens_.claims();
    for (const TokenHolding& one : claims) {
        const auto comes_first = [&one](const TokenHolding& other) {
            return other.user == one.user && other.site != one.site &&
                   other.site->money() == one.site->id();
        };
        if (std::ranges::none_of(claims, comes_first)) bring(one, *one.token->home);
    }
    return claims.empty();
}

}  // namespace holdfast::sim
