// Reads balances and claims as any wallet does.
#include "sim/model/issued_money.h"

#include <algorithm>

#include <fmt/format.h>

#include "ledger/contracts/contract.h"
#include "ledger/contracts/links/links.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::sim {
namespace {

using chain::BundleStatus;

/// With this status, the ledger has taken the bundle's money from its accounts.
bool has_taken(BundleStatus status) {
    return is_under_way(status) || status == BundleStatus::committed;
}

BundleStatus status_in(const std::map<Hash32, BundleStatus>& statuses, const Hash32& name) {
    const auto found = statuses.find(name);
    return found == statuses.end() ? BundleStatus::unknown : found->second;
}

}  // namespace

IssuedMoney::IssuedMoney(std::span<const chain::Genesis* const> geneses,
                         std::span<const Hash32> money) {
    for (size_t i = 0; i < geneses.size(); ++i) {
        Books& books = books_.emplace_back();
        books.genesis = geneses[i];
        books.id = chain::genesis_hash(*geneses[i]);
        books.money = money[i];
        for (const auto& [address, account] : geneses[i]->alloc) {
            if (address == ledger::links_address())
                continue;  // a reserve, which no account can spend
            books.founding += account.balance;
            books.payees.insert(address);
            books.holdings[address] = {.balance = account.balance,
                                       .has_code = !account.code.empty()};
        }
    }
}

bool IssuedMoney::take(size_t place, const ledger::Executed& executed,
                       const env::StateView& store) {
    Books& books = books_[place];
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    const uint64_t height = executed.block.header.number.value;
    const auto is_same = [&](uint64_t number) {
        return reader.block_hash(Height(number)) == books.blocks[number - 1].hash;
    };
    if (height <= books.blocks.size() && is_same(height)) return false;
    uint64_t common = std::min<uint64_t>(height - 1, books.blocks.size());
    while (common > 0 && !is_same(common)) --common;
    bool is_touched = common < books.blocks.size();
    if (is_touched) go_back(books, common);
    for (uint64_t number = common + 1; number <= height; ++number) {
        BlockEvents kept{.hash = reader.block_hash(Height(number)).value_or(Hash32{}),
                         .events = {}};
        const auto receipts = reader.receipts(Height(number));
        const auto block = reader.block(Height(number));
        if (receipts && block)
            for (size_t i = 0; i < receipts->size(); ++i) {
                is_touched = true;
                if (block->transactions[i]->transaction.to)
                    add_payee(books, *block->transactions[i]->transaction.to);
                for (BundleEvent& event : bundle_events_in((*receipts)[i]))
                    kept.events.push_back(std::move(event));
            }
        apply(books, kept);
        books.blocks.push_back(std::move(kept));
    }
    if (is_touched) count(books, reader, Height(height));
    return is_touched;
}

// The account's money or contract may be on another part.
void IssuedMoney::add_payee(const Books& books, const Address& account) {
    for (Books& part : books_)
        if (part.money == books.money && account != ledger::links_address())
            part.payees.insert(account);
}

void IssuedMoney::apply(Books& books, const BlockEvents& block) {
    for (const BundleEvent& event : block.events) {
        if (event.payer) {  // `unknown`: the payer has lost the bundle, and never pays
            books.paid[{event.name, *event.payer}] = event.status == BundleStatus::committed;
            continue;
        }
        if (event.status != BundleStatus::unknown) {
            books.statuses[event.name] = event.status;
            continue;
        }
        const auto note = [&](const Address& account, const Hash32& asset) {
            if (asset == books.money)
                add_payee(books, account);
            else
                books.claimants.emplace(asset, account);
        };
        for (const chain::Move& move : event.bundle.moves) {
            if (move.from_ledger == books.id) note(move.from, move.asset);
            if (move.to_ledger == books.id) note(move.to, move.asset);
        }
        books.bundles[event.name] = event.bundle;
    }
}

void IssuedMoney::go_back(Books& books, size_t blocks) {
    for (const auto& [name, status] : books.statuses)
        if (has_taken(status) && books.may_lose_blocks) books.lost_debits.insert(name);
    books.blocks.resize(blocks);
    books.statuses.clear();
    books.paid.clear();
    for (const BlockEvents& block : books.blocks) apply(books, block);
}

void IssuedMoney::count(Books& books, const ledger::LedgerView& reader, Height height) {
    books.holdings.clear();
    books.claims.clear();
    books.rewards = reader.issued();
    books.burnt = reader.burnt();
    for (const Address& payee : books.payees) {
        const auto account = reader.account(payee, height);
        if (!account) continue;
        books.holdings[payee] = {.balance = account->balance,
                                 .has_code = account->code_hash != chain::new_account().code_hash};
    }
    for (const auto& [asset, claimant] : books.claimants) {
        const auto response = ledger::simulate(
            reader, *books.genesis, height,
            {.to = ledger::links_address(), .data = ledger::encode_balance_of(asset, claimant)});
        if (response && response->success && response->output.size() == Hash32::size_bytes)
            books.claims[asset] += *U256::from_big_endian(response->output);
    }
}

// Payments that a ledger has lost, and that the receivers have not given back.
U256 IssuedMoney::paid_twice(const Hash32& asset) const {
    U256 sum;
    for (const Books& payer : books_)
        for (const Hash32& name : payer.lost_debits) {
            if (has_taken(status_in(payer.statuses, name))) continue;
            for (const chain::Move& move : payer.bundles.at(name).moves) {
                if (move.from_ledger != payer.id || move.asset != asset) continue;
                const auto payee = std::ranges::find(books_, move.to_ledger, &Books::id);
                if (payee == books_.end() || &*payee == &payer) continue;
                const auto paid = payee->paid.find({name, payer.id});
                const bool has_come = paid != payee->paid.end()
                                          ? paid->second
                                          : has_taken(status_in(payee->statuses, name));
                if (has_come) sum += move.amount;
            }
        }
    return sum;
}

bool IssuedMoney::is_half_paid(size_t decides) const {
    const Books& here = books_[decides];
    const auto status_at = [this](const Hash32& ledger, const Hash32& name) {
        const auto books = std::ranges::find(books_, ledger, &Books::id);
        return books == books_.end() ? BundleStatus::unknown : status_in(books->statuses, name);
    };
    return std::ranges::any_of(here.bundles, [&](const auto& known) {
        const Hash32& name = known.first;
        const chain::Bundle& bundle = known.second;
        return bundle.coordinator() == here.id &&
               std::ranges::any_of(bundle.moves, [&](const chain::Move& move) {
                   return move.from_ledger != here.id && move.from_ledger != move.to_ledger &&
                          is_under_way(status_at(move.from_ledger, name)) &&
                          status_at(move.to_ledger, name) == BundleStatus::committed;
               });
    });
}

uint64_t IssuedMoney::committed() const {
    uint64_t sum = 0;
    for (const Books& books : books_)
        for (const auto& [name, status] : books.statuses)
            if (status == BundleStatus::committed &&
                books.bundles.at(name).coordinator() == books.id)
                ++sum;
    return sum;
}

std::string IssuedMoney::unissued() const {
    for (const Books& home : books_) {
        if (home.money != home.id) continue;
        U256 found, issued = paid_twice(home.money);
        bool is_sound = true;
        for (const Books& one : books_) {
            if (one.money == home.money) {
                is_sound = is_sound && one.is_trusted;
                issued += one.founding + one.rewards - one.burnt;
                for (const auto& [address, holding] : one.holdings) found += holding.balance;
            } else if (one.is_trusted) {
                const auto claim = one.claims.find(home.money);
                if (claim != one.claims.end()) found += claim->second;
            }
        }
        if (is_sound && found > issued)
            return fmt::format("{} of the money of ledger {} exist, and {} were issued",
                               found.to_decimal(), to_hex(home.id.view().first(4)),
                               issued.to_decimal());
    }
    return {};
}

std::string IssuedMoney::stranded() const {
    if (std::ranges::any_of(books_, &Books::may_lose_blocks)) return {};
    for (const Books& here : books_)
        for (const auto& [address, holding] : here.holdings) {
            if (holding.has_code || holding.balance.is_zero()) continue;
            for (const Books& other : books_) {
                const auto there = other.holdings.find(address);
                if (other.money == here.money && there != other.holdings.end() &&
                    there->second.has_code)
                    return fmt::format(
                        "{} are at {} on ledger {}, and the contract with that "
                        "address is on ledger {}",
                        holding.balance.to_decimal(), to_hex(address.view()),
                        to_hex(here.id.view().first(4)), to_hex(other.id.view().first(4)));
            }
        }
    return {};
}

}  // namespace holdfast::sim
