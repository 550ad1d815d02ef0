// All limits are small, so that a run of half a minute reaches them.
#include "sim/combined/founding.h"

#include <array>

#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/links/links.h"
#include "sim/combined/extremes.h"
#include "sim/combined/tokens.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"
#include "sim/private/inbox.h"

namespace holdfast::sim {
namespace {

constexpr std::array<std::string_view, 3> voting_engines{"raft", "bft", "paxos"};
constexpr uint64_t spare_machines = 2;
/// A ledger that upgrades during its run starts with these rules, or with later ones.
constexpr uint64_t oldest_rules = 7;

/// Enough for the highest fee that a vote can set.
U256 fortune() {
    return stake_unit() * U256(1'000'000'000);
}

Plan plan_with(std::string_view engine, uint64_t seed, const RunCoverage& features) {
    Random random = draw(seed, "founding");
    Plan plan{.engine = std::string(engine), .seed = seed, .nodes = engine == "bft" ? 4U : 3U};
    const bool is_old = features.has(Aspect::upgrade) && random.chance(2, 3);
    plan.rules = is_old ? oldest_rules + seed % (chain::newest_rules.number - oldest_rules)
                        : chain::newest_rules.number;
    plan.spares = spare_machines + (features.has(Aspect::observers) ? observer_count : 0);
    plan.reporters = (uint64_t{1} << (plan.nodes + plan.spares)) - 1;
    plan.sync_us = random.chance(1, 3) ? 10'000 : 300;
    plan.epoch_blocks = random.between(6, 16);
    plan.log_bytes_retained = 64 << 10;
    if (features.has(Aspect::stakes)) {
        plan.policy = random.chance(1, 2) ? "pos" : "dpos";
        plan.block_reward = 1'000;
        plan.unbonding_epochs = plan.evidence_epochs + 1;
    }
    if (features.has(Aspect::pruning)) plan.blocks_kept = random.between(40, 80);
    if (features.has(Aspect::archive)) {
        plan.archive_range_bytes = random.between(20'000, 60'000);
        plan.block_bytes_kept = 2 * plan.archive_range_bytes;
    }
    return plan;
}

/// Only users and the treasury have money if gas is free.
chain::Genesis genesis_with(const LedgerSpec& spec, bool is_free) {
    const Plan& plan = spec.plan;
    chain::Genesis genesis = make_genesis(plan);
    genesis.alloc.clear();
    for (uint64_t user = 0; user < user_count; ++user)
        genesis.alloc[account(first_user + user)].balance = fortune();
    genesis.alloc[account(treasury)].balance = fortune() * U256(1'000);
    add_greedy_contracts(genesis);
    if (spec.features.has(Aspect::tokens)) add_token_factory(genesis);
    chain::GenesisAccount& rights = genesis.alloc[ledger::rights_address()];
    rights = ledger::first_rights({account(operator_number(NodeId(1)))}, 0);
    std::erase_if(rights.storage, [](const auto& slot) { return slot.second.is_zero(); });
    if (is_free) {
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
        return genesis;
    }
    for (const uint64_t number : sending_accounts(plan))
        genesis.alloc.try_emplace(account(number), chain::GenesisAccount{.balance = fortune()});
    for (uint64_t id = 1; id <= plan.nodes + plan.spares; ++id)
        genesis.alloc[account(operator_number(NodeId(id)))].balance = fortune();
    return genesis;
}

}  // namespace

std::vector<uint64_t> sending_accounts(const Plan& plan) {
    std::vector<uint64_t> all{treasury};
    for (uint64_t user = 0; user < user_count; ++user) all.push_back(first_user + user);
    for (uint64_t relayer = 0; relayer < relayer_account_count; ++relayer)
        all.push_back(first_relayer_account + relayer);
    for (uint64_t id = 1; id <= plan.nodes + plan.spares; ++id)
        all.push_back(reporter_number(NodeId(id)));
    return all;
}

LedgerSpec found_bank(uint64_t seed) {
    Random random = draw(seed, "features");
    const std::string_view engine = voting_engines.at(seed % voting_engines.size());
    RunCoverage features;
    for (const Aspect one : {Aspect::pruning, Aspect::archive, Aspect::roles, Aspect::quotas,
                             Aspect::votes, Aspect::keys, Aspect::members, Aspect::upgrade})
        features.set(one, random.chance(1, 2));
    features.set(Aspect::private_ledger, seed % 2 == 0);
    features.set(Aspect::tokens, seed % 5 == 4 || seed % 5 == 0);
    features.set(Aspect::parts, random.chance(1, 4));
    features.set(Aspect::stakes, engine == "bft" && random.chance(2, 3));
    // They make a run much slower, so dozens of seeds take turns: none, both, one, the other.
    const bool is_backed_up = seed >= first_backed_up_seed;
    const uint64_t turn = seed >= first_governed_seed && !is_backed_up ? 1 : (seed - 1) / 12 % 4;
    features.set(Aspect::proposals, turn == 1 || turn == 2);
    features.set(Aspect::observers, turn == 1 || turn == 3);
    // Then no node has to keep all blocks for the others, and any member's backup will do.
    if (is_backed_up && seed % 2 == 1)
        for (const Aspect one : {Aspect::pruning, Aspect::archive}) features.set(one, false);
    LedgerSpec bank{
        .name = "bank", .plan = plan_with(engine, seed, features), .features = features};
    if (is_backed_up)
        bank.backups =
            seed % 4 == 0 ? LedgerSpec::Backups::continuous : LedgerSpec::Backups::before_signing;
    // A new part has no money, so nothing could be sent there at a price.
    const bool is_free =
        features.has(Aspect::parts) || (!features.has(Aspect::stakes) && random.chance(1, 2));
    bank.genesis = genesis_with(bank, is_free);
    bank.genesis.alloc[inbox_address(1)] = {.nonce = 1, .code = inbox_code()};
    return bank;
}

std::optional<LedgerSpec> found_second(const LedgerSpec& bank) {
    const uint64_t seed = mix(bank.plan.seed, 1);
    Random random = draw(seed, "features");
    const bool is_part = bank.features.has(Aspect::parts);
    if (!is_part && bank.features.has(Aspect::private_ledger) && random.chance(3, 4))
        return std::nullopt;
    LedgerSpec second{
        .name = is_part ? "part" : "shop", .features = bank.features, .backups = bank.backups};
    second.features.set(Aspect::stakes, false);
    second.features.set(Aspect::private_ledger, false);
    second.features.set(Aspect::observers, false);
    second.plan =
        plan_with(voting_engines.at(random.below(voting_engines.size())), seed, second.features);
    second.plan.ledger = is_part ? 0 : 1;
    second.genesis = genesis_with(second, is_part || random.chance(1, 2));
    if (!is_part) return second;
    std::erase_if(second.genesis.alloc,
                  [](const auto& one) { return !ledger::is_first_rights(one); });
    second.genesis.parameters.part = 1;
    second.genesis.alloc[ledger::links_address()] = {
        .balance = fortune() * U256(1'000'000),
        .storage = {{ledger::family_slot(), chain::genesis_hash(bank.genesis)}}};
    return second;
}

LedgerSpec found_private(const LedgerSpec& bank, const Hash32& first_block) {
    const uint64_t seed = mix(bank.plan.seed, 2);
    Random random = draw(seed, "features");
    LedgerSpec made{.name = "private"};
    for (const Aspect one : {Aspect::votes, Aspect::keys, Aspect::members, Aspect::proposals,
                             Aspect::tokens, Aspect::upgrade})
        made.features.set(one, bank.features.has(one));
    made.plan = plan_with("hosted", seed, made.features);
    made.plan.nodes = random.between(2, 3);
    made.plan.spares = 1;
    made.plan.ledger = 2;
    made.plan.streams = false;
    made.plan.reporters = 0;
    made.genesis = genesis_with(made, true);
    made.genesis.hosted = {.ledger = first_block, .inbox = inbox_address(1)};
    made.genesis.parameters.empty_interval_ms = random.between(500, 3'000);
    return made;
}

}  // namespace holdfast::sim
