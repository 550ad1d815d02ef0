// Payments go to the part where the account was last; a refusal names the part where it is now.
#include "sim/run/part_clients.h"

#include <algorithm>

#include "chain/transactions/contract_address.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_homes.h"
#include "ledger/senders.h"
#include "ledger/validators_slots.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t clients = 6, contracts = 4;

/// Creates a contract from the code that follows a salt in its input. The address depends only on
/// these two, so it is the same on every part. [EIP-1014]
const Address factory{{0xfa, 0xc7}};
Bytes factory_code() {
    return *from_hex(
        "7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe0"
        "3601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3");
}
/// Creates a contract that accepts money and does nothing: its code is one STOP. It emits a log, by
/// which movers learn of it (docs/develop/linked-ledgers.md).
const Bytes init_code{0x60, 0x00, 0x60, 0x00, 0xa0, 0x60, 0x01, 0x60, 0x00, 0xf3};

Hash32 salt_of(uint64_t contract) {
    Hash32 salt;
    salt.bytes.back() = static_cast<uint8_t>(contract + 1);
    return salt;
}
Address contract_number(uint64_t contract) {
    return chain::contract_address(factory, salt_of(contract), init_code);
}

bool has_code(const chain::Account& account) {
    return account.code_hash != chain::new_account().code_hash;
}

}  // namespace

std::vector<chain::Genesis> make_parts(std::span<const Plan> plans) {
    const U256 rich = *U256::parse("1000000000000");
    std::vector<chain::Genesis> parts;
    for (const Plan& plan : plans) {
        chain::Genesis genesis = make_genesis(plan);
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
        genesis.parameters.part = parts.size();
        genesis.alloc.clear();
        genesis.alloc[factory] = {.balance = {}, .nonce = 1, .code = factory_code(), .storage = {}};
        if (parts.empty())
            for (uint64_t i = 0; i < clients; ++i) genesis.alloc[account(i)].balance = rich;
        else
            genesis.alloc[ledger::links_address()] = {
                .balance = rich * U256(clients * plans.size()),
                .nonce = 0,
                .code = {},
                .storage = {{ledger::family_slot(), chain::genesis_hash(parts.front())}}};
        parts.push_back(std::move(genesis));
    }
    return parts;
}

PartClients::PartClients(std::vector<Cluster*> parts, Schedule& schedule, LinkedBooks& books,
                         uint64_t seed)
    : parts_(std::move(parts)),
      schedule_(schedule),
      books_(books),
      random_(draw(seed, "part clients")),
      keep_refused_(random_.chance(2, 3)),
      has_rival_(draw(seed, "rival mover").chance(1, 3)) {}

void PartClients::start() {
    every(3s, &PartClients::decide);
    every(300ms, &PartClients::submit_decision);
    every(150ms, &PartClients::pay);
    every(300ms, &PartClients::pay_again);
    every(2s, &PartClients::make_contract);
    every(1s, &PartClients::choose_home);
    every(200ms, &PartClients::bring_home);
}

void PartClients::every(Duration mean, void (PartClients::*action)()) {
    const auto middle = static_cast<uint64_t>(mean.count());
    const Duration after = from_us(random_.between(middle / 2, middle * 3 / 2));
    schedule_.at(schedule_.now() + after, random_.next(), [this, mean, action] {
        (this->*action)();
        every(mean, action);
    });
}

size_t PartClients::place_of(const Hash32& ledger) const {
    return static_cast<size_t>(std::ranges::find(parts_, ledger, &Cluster::id) - parts_.begin());
}

// Sometimes all accounts return to where they were.
void PartClients::decide() {
    if (is_healed_) return;
    const uint64_t all = (uint64_t{1} << parts_.size()) - 1;
    const uint64_t used = random_.chance(1, 3) ? all : random_.between(1, all);
    ledger::PartitionMap next{.number = decided_.number + 1, .parts = {}};
    for (size_t at = 0; at < parts_.size(); ++at)
        next.parts.push_back({.ledger = parts_[at]->id(), .weight = used >> at & 1});
    decided_ = std::move(next);
}

void PartClients::submit_decision() {
    if (decided_.number == 0) return;
    for (Cluster* part : parts_) {
        const auto reader = part->any_reader();
        const auto members = reader ? reader->members(reader->head()) : std::nullopt;
        if (!members || ledger::read_spread(ledger::links_slots(*reader)).number >= decided_.number)
            continue;
        std::vector<crypto::RecoverableSignature> approvals;
        for (const chain::Member& member : members->members)
            approvals.push_back(crypto::sign(chain::digest_of_text(ledger::spread_text(decided_)),
                                             secret_key(operator_number(member.id)))
                                    .value());
        part->call_links(ledger::encode_spread(decided_, approvals));
    }
}

// Some clients sign several at once: each may be refused, and later ones have later nonces.
void PartClients::pay() {
    constexpr uint64_t at_once_max = 3;
    if (is_healed_) return;
    const uint64_t from = random_.below(clients);
    const size_t at = home_[from];
    std::vector<ledger::TransactionPtr> payments;
    for (uint64_t left = random_.between(1, at_once_max); left > 0; --left) {
        const Address to = random_.chance(1, 5)
                               ? contract_number(random_.below(contracts))
                               : account((from + 1 + random_.below(clients - 1)) % clients);
        payments.push_back(parts_[at]->sign(from, to, U256(random_.between(1, 1'000)), {}));
    }
    for (const ledger::TransactionPtr& payment : payments)
        parts_[at]->send(payment, [this, from, at, payment](const Status& taken) {
            if (taken) return;
            parts_[at]->forget_sent(from);
            if (taken.error().code != ledger::errc::home_elsewhere) return;
            books_.refused.emplace(payment->hash, at);
            refused_.emplace_back(at, payment);
            learn_home(from, at);
        });
}

// A mover brings its money after it.
void PartClients::choose_home() {
    constexpr uint64_t within_s = 10;
    if (is_healed_ || decided_.number == 0) return;
    const uint64_t who = random_.below(clients);
    Cluster& from = *parts_[home_[who]];
    const Cluster& to = *parts_[random_.below(parts_.size())];
    const auto reader = from.any_reader();
    const auto head = reader ? reader->header(reader->head()) : std::nullopt;
    if (!head || &from == &to) return;
    from.call_links(who, ledger::encode_begin({.deadline = head->timestamp + within_s,
                                               .salt = random_.next(),
                                               .moves = {{.from_ledger = from.id(),
                                                          .from = account(who),
                                                          .to_ledger = to.id(),
                                                          .to = account(who),
                                                          .asset = parts_.front()->id(),
                                                          .amount = {}}}}));
}

void PartClients::learn_home(uint64_t account, size_t queried) {
    const auto reader = parts_[queried]->any_reader();
    if (!reader) return;
    const Address address = sim::account(account);
    const auto home =
        ledger::home_of(ledger::links_slots(*reader), parts_[queried]->id(), chain::newest_rules,
                        address, reader->account_at_head(address));
    if (!home.ledger.is_zero()) home_[account] = place_of(home.ledger);
}

// A signed payment can be sent without a key.
void PartClients::pay_again() {
    if (refused_.empty() || !keep_refused_) return;
    const auto& [at, payment] = refused_[random_.below(refused_.size())];
    parts_[at]->send(payment);
}

std::optional<size_t> PartClients::part_with_code(const Address& contract) {
    for (size_t at = 0; at < parts_.size(); ++at)
        if (const auto reader = parts_[at]->any_reader();
            reader && has_code(reader->account_at_head(contract)))
            return at;
    return std::nullopt;
}

void PartClients::make_contract() {
    const uint64_t number = random_.below(contracts), maker = random_.below(clients);
    if (is_healed_ || part_with_code(contract_number(number))) return;
    Bytes input = to_bytes(salt_of(number).view());
    append(input, init_code);
    parts_[home_[maker]]->send(parts_[home_[maker]]->sign(maker, factory, {}, std::move(input)));
}

void PartClients::bring_home() {
    is_anything_away_ = false;
    for (size_t at = 0; at < parts_.size(); ++at) bring_home_from(at);
}

// Money for a contract belongs on the part with the contract. Production movers (relayers.h) must
// find all that this finds.
void PartClients::bring_home_from(size_t at) {
    constexpr uint64_t within_s = 300;
    const auto reader = parts_[at]->any_reader();
    const auto head = reader ? reader->header(reader->head()) : std::nullopt;
    is_anything_away_ |= !head;
    if (!head) return;
    const auto slots = ledger::links_slots(*reader);
    for (uint64_t i = 0; i < clients + contracts; ++i) {
        const Address who = i < clients ? account(i) : contract_number(i - clients);
        const chain::Account here = reader->account_at_head(who);
        if (here.balance.is_zero() || has_code(here)) continue;
        const auto with_code = part_with_code(who);
        const Hash32 home = with_code ? parts_[*with_code]->id() : ledger::belongs_to(slots, who);
        if (home.is_zero() || home == parts_[at]->id()) continue;
        is_anything_away_ = true;
        if (is_healed_ || !has_rival_) continue;
        chain::Bundle way{.deadline = head->timestamp + within_s,
                          .salt = random_.next(),
                          .moves = {{.from_ledger = parts_[at]->id(),
                                     .from = who,
                                     .to_ledger = home,
                                     .to = who,
                                     .asset = parts_.front()->id(),
                                     .amount = here.balance}}};
        const bool queries_code = with_code && home != ledger::belongs_to(slots, who);
        if (queries_code) way.moves.insert(way.moves.begin(), ledger::code_query(home, who));
        parts_[queries_code ? *with_code : at]->call_links(ledger::encode_begin(way));
    }
}

}  // namespace holdfast::sim
