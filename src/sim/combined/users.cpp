// Many calls fail, for lack of money or because a ledger is down. That is part of the test.
#include "sim/combined/users.h"

#include <algorithm>

#include "ledger/contracts/links/links.h"
#include "ledger/queries/link_proof.h"
#include "sim/combined/link_steps.h"

namespace holdfast::sim {
namespace {

uint64_t payer_of(const chain::Move& move) {
    uint64_t user = first_user;
    while (account(user) != move.from) ++user;
    return user;
}

bool is_call_of(ByteView data, const Bytes& example) {
    constexpr size_t selector_bytes = 4;
    return data.size() >= selector_bytes &&
           equal(data.first(selector_bytes), ByteView(example).first(selector_bytes));
}

}  // namespace

bool can_pay(ByteView data) {
    static const Bytes finish = ledger::encode_finish({}, {}),
                       acknowledge = ledger::encode_acknowledge({}, {}, {});
    return is_call_of(data, finish) || is_call_of(data, acknowledge);
}

Users::Users(std::vector<LedgerSite*> sites, Script& script)
    : sites_(std::move(sites)), script_(script) {
    for (LedgerSite* site : sites_) {
        if (site->money() == site->id()) homes_.push_back(site);
        site->on_block.emplace_back(
            [this, site](NodeId, const ledger::Executed& it) { remember(*site, it); });
    }
    script_.every(500ms, [this] { pay(); });
    script_.every(300ms, [this] { pay_within(); });
    script_.every(400ms, [this] { replay(); });
}

LedgerSite& Users::site_named(const Hash32& id) const {
    return **std::ranges::find(sites_, id, &LedgerSite::id);
}

uint64_t Users::any_user() {
    return first_user + script_.random().below(user_count);
}

// Most withdraw no more than their payer has.
chain::Move Users::drawn_move(const LedgerSite& from, const LedgerSite& to) {
    constexpr uint64_t amount_max = 1'000;
    chain::Move move = own_move(from, to, any_user(), from.id(), {});
    move.to = account(any_user());
    move.amount = U256(script_.random().between(1, amount_max));
    const U256 deposit = holding(from, to.id(), payer_of(move));
    if (deposit.is_zero() || script_.random().chance(1, 2)) return move;
    move.asset = to.id();
    move.amount = std::min(move.amount, deposit);
    return move;
}

Users::Offer& Users::begin(std::vector<chain::Move> moves) {
    LedgerSite& coordinator = site_named(moves.front().from_ledger);
    const uint64_t within_s = script_.random().between(3, 10);
    const chain::Bundle bundle =
        bundle_at(coordinator, within_s, script_.random().next(), std::move(moves));
    for (const chain::Move& move : std::span(bundle.moves).subspan(1))
        site_named(move.from_ledger)
            .call_links(payer_of(move), ledger::encode_agree(bundle.name()));
    script_.after(bundle.moves.size() > 1 ? 300ms : 0ms, [&coordinator, bundle] {
        coordinator.call_links(payer_of(bundle.moves.front()), ledger::encode_begin(bundle));
    });
    return offers_.emplace_back(Offer{.bundle = bundle, .proofs = {}});
}

void Users::pay() {
    if (is_healed_ || homes_.size() < 2) return;
    std::vector<chain::Move> moves;
    for (uint64_t left = script_.random().between(1, 2); left > 0; --left) {
        const size_t from = script_.random().below(homes_.size());
        const size_t to = (from + script_.random().between(1, homes_.size() - 1)) % homes_.size();
        moves.push_back(drawn_move(*homes_[from], *homes_[to]));
    }
    begin(std::move(moves));
}

// Among parts, the receiver's money then has to move home.
void Users::pay_within() {
    if (is_healed_) return;
    constexpr uint64_t payment_gas = 21'000;
    const ContractCall payment{.to = account(any_user()),
                               .value = U256(script_.random().between(1, 1'000)),
                               .gas = payment_gas};
    LedgerSite& site = *script_.any_of(sites_);
    site.send(any_user(), payment);
}

Users::Offer& Users::offer_exchange(LedgerSite& coordinator, LedgerSite& other,
                                    const std::optional<chain::Move>& token) {
    const uint64_t user = any_user();
    const U256 amount(1'000'000);
    std::vector moves{own_move(coordinator, other, user, coordinator.id(), amount),
                      own_move(other, coordinator, user, other.id(), amount)};
    if (token) moves.push_back(*token);
    return begin(std::move(moves));
}

void Users::keep_proofs(Offer& offer) {
    for (const LedgerSite* site : homes_)
        if (auto proof = ledger::link_proof(site->newest(), offer.bundle.name()))
            offer.proofs[site->id()].push_back(std::move(*proof));
}

void Users::cancel(const Offer& offer) {
    site_named(offer.bundle.coordinator())
        .call_links(payer_of(offer.bundle.moves.front()), ledger::encode_cancel(offer.bundle));
}

void Users::vote_with_old_proof(const Offer& offer, const LedgerSite& other) {
    const auto proofs = offer.proofs.find(other.id());
    if (proofs == offer.proofs.end()) return;
    site_named(offer.bundle.coordinator())
        .call_links(ledger::encode_vote(other.id(), offer.bundle, proofs->second.back()));
}

// --------------------------------------------------------------------------------------- replays

void Users::remember(const LedgerSite& site, const ledger::Executed& executed) {
    for (const auto& one : executed.block.transactions)
        if (one->transaction.to == ledger::links_address() && !is_healed_)
            calls_[site.id()].insert(one->transaction.data);
}

void Users::replay() {
    Random& random = script_.random();
    if (is_healed_) return;
    LedgerSite& site = *script_.any_of(sites_);
    if (const std::set<Bytes>& seen = calls_[site.id()]; !seen.empty())
        site.call_links(
            *std::next(seen.begin(), static_cast<ptrdiff_t>(random.below(seen.size()))));
    if (offers_.empty()) return;
    // Most interference goes to the newest bundle, so that its steps meet.
    Offer& offer = random.chance(1, 2) ? offers_.back() : script_.any_of(offers_);
    keep_proofs(offer);
    if (random.chance(1, 4)) return cancel(offer);
    replay_steps(offer);
}

void Users::replay_steps(Offer& offer) {
    const chain::Bundle& bundle = offer.bundle;
    const std::vector<Hash32> others = bundle.participants();
    const Hash32 participant = script_.any_of(others);
    const bool at_coordinator = script_.random().chance(1, 2);
    LedgerSite& at = site_named(at_coordinator ? bundle.coordinator() : participant);
    const auto& proofs = offer.proofs[at_coordinator ? participant : bundle.coordinator()];
    if (proofs.empty()) return;
    const chain::StorageProof& proof = script_.any_of(proofs);
    const bool is_first_phase = script_.random().chance(1, 2);
    if (at_coordinator)
        return at.call_links(is_first_phase
                                 ? ledger::encode_vote(participant, bundle, proof)
                                 : ledger::encode_acknowledge(participant, bundle, proof));
    at.call_links(is_first_phase ? ledger::encode_prepare(bundle, proof)
                                 : ledger::encode_finish(bundle, proof));
}

// One after the other, so that quotas let them through.
void Users::replay_all() {
    constexpr Duration pause = 40ms;
    for (LedgerSite* site : sites_) {
        for (const Bytes& call : calls_[site->id()]) {
            if (!can_pay(call)) continue;
            site->call_links(call);
            script_.wait(pause);
        }
    }
}

void Users::resend_lost(LedgerSite& site, const std::vector<ledger::TransactionPtr>& discarded) {
    std::map<Address, bool> is_sent;
    std::vector<ledger::TransactionPtr> chosen;
    for (const auto& one : discarded) {
        const auto [choice, is_first] =
            is_sent.try_emplace(one->sender, script_.random().chance(1, 2));
        if (choice->second && (!is_first || script_.random().chance(1, 2))) chosen.push_back(one);
    }
    script_.after(script_.a_while(1s, 2s), [&site, chosen] {
        Machine* via = site.any_server();
        for (const auto& one : chosen) site.submit(one, via);
    });
}

}  // namespace holdfast::sim
