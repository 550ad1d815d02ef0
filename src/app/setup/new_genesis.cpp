// Creates the genesis of a new ledger.
#include "app/setup/new_genesis.h"

#include <ctime>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/config/development.h"
#include "app/config/genesis_file.h"
#include "app/setup/typed.h"
#include "chain/genesis/genesis_reading.h"
#include "ledger/contracts/links/links_store.h"
#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

constexpr uint64_t operator_ether = 1'000;  ///< pays for membership transactions

constexpr uint64_t family_reserve_ether = 1'000'000'000;

// With proof of work.
constexpr uint64_t block_reward_ether = 2;
constexpr uint64_t half_life_intervals = 60;
constexpr uint64_t development_interval_ms = 500;
constexpr uint64_t development_final_depth = 6;

/// Each founder mines, and the schedule starts now.
chain::PowParameters pow_parameters_for(InitOptions options, size_t nodes) {
    chain::PowParameters pow;
    pow.block_reward = ether(block_reward_ether);
    if (options.dev && options.hashes_per_second == 0)
        options.hashes_per_second = development_hashes_per_second;
    if (options.interval_ms != 0)
        pow.interval_ms = options.interval_ms;
    else if (options.dev)
        pow.interval_ms = development_interval_ms;
    pow.half_life_ms = half_life_intervals * pow.interval_ms;
    if (options.final_depth != 0)
        pow.final_depth = options.final_depth;
    else if (options.dev)
        pow.final_depth = development_final_depth;
    if (options.hashes_per_second == 0) return pow;
    // The hashes of all nodes in one interval. The minimum is not much lower: after a night without
    // miners, such a ledger must not get all blocks of the night at once.
    pow.hashes = std::max<uint64_t>(options.hashes_per_second * nodes * pow.interval_ms / 1000, 4);
    pow.hashes_min = pow.hashes / 2;
    return pow;
}

/// Sets how the members agree.
Status set_engine(chain::Genesis& genesis, const InitOptions& options, size_t members) {
    const auto engine = chain::engine_kind_from(options.engine);
    if (!engine) return fail(Errc{"config.engine_missing"}, fmt::format("\"{}\"", options.engine));
    if (*engine == chain::EngineKind::hosted)
        return fail(errc::init_invalid,
                    "--engine hosted: a private ledger is created by `holdfast private new`");
    genesis.engine = *engine;
    if (!options.policy.empty()) {
        const auto policy = chain::policy_from(options.policy);
        if (!policy || *engine != chain::EngineKind::bft)
            return fail(
                errc::init_invalid,
                fmt::format("--policy {}: poa, pos or dpos, with --engine bft", options.policy));
        genesis.bft.policy = *policy;
    }
    if (options.epoch_blocks != 0) genesis.bft.epoch_blocks = options.epoch_blocks;
    if (options.stake_ether != 0 && !genesis.has_stakes())
        return fail(errc::init_invalid, "--stake: only with --policy pos or dpos");
    if (*engine == chain::EngineKind::pow) {
        genesis.pow = pow_parameters_for(options, members);
        genesis.timestamp = static_cast<uint64_t>(std::time(nullptr));
    }
    return {};
}

/// Leaves `value` as it is if nothing was typed.
template <class Choice>
Status set_choice(Choice& value, std::string_view option, const std::string& typed,
                  std::span<const std::string_view> names, Choice least) {
    if (typed.empty()) return {};
    const auto allowed = names.subspan(static_cast<size_t>(least));
    const auto found = std::ranges::find(allowed, sockets::lower_case(typed));
    if (found == allowed.end())
        return fail(errc::init_invalid,
                    fmt::format("{} {}: give one of {}", option, typed, fmt::join(allowed, ", ")));
    value = static_cast<Choice>(found - names.begin());
    return {};
}

/// Older rules have only the newest EVM, and seconds.
Status set_evm(chain::Genesis& genesis, const InitOptions& options) {
    chain::Parameters& parameters = genesis.parameters;
    if (!genesis.rules.continues_networks()) {
        parameters.evm = chain::Parameters{}.evm;
        parameters.timestamp_unit = chain::TimeUnit::seconds;
    }
    TRY(set_choice(parameters.evm, "--evm", options.evm, chain::revision_names,
                   chain::oldest_ledger_revision));
    return set_choice(parameters.timestamp_unit, "--timestamp-unit", options.timestamp_unit,
                      chain::time_unit_names, chain::TimeUnit::seconds);
}

void fund_first_accounts(chain::Genesis& genesis, const std::vector<chain::Member>& members) {
    if (genesis.dev)
        for (const DevelopmentAccount& account : development_accounts())
            genesis.alloc[account.address].balance = ether(development_ether);
    else
        for (const chain::Member& member : members)
            genesis.alloc[member.operator_account].balance = ether(operator_ether);
}

/// A later ledger of a family starts without money: incoming payments are paid from a reserve that
/// cannot be spent. Until the first one, no account could pay for gas, so it is free.
Status join_family(chain::Genesis& genesis, const InitOptions& options) {
    if (options.family.empty()) return {};
    const auto family = fixed_from_hex<Hash32>(options.family);
    if (!family)
        return fail(errc::init_invalid,
                    fmt::format("--family {}: give the hash of the first ledger's genesis, which "
                                "`holdfast genesis hash` prints",
                                options.family));
    if (!genesis.rules.links_ledgers() || genesis.traits().is_mined || !options.alloc.empty() ||
        genesis.imported || genesis.has_stakes())
        return fail(errc::init_invalid,
                    "--family: needs --rules 5 or newer, and excludes --alloc, --state, stakes and "
                    "proof of work, because all money of such a ledger comes from others");
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    genesis.alloc.clear();
    genesis.alloc[ledger::links_address()] = {.balance = ether(family_reserve_ether),
                                              .nonce = 0,
                                              .code = {},
                                              .storage = {{ledger::family_slot(), *family}}};
    return {};
}

/// A ledger must not start with a genesis that its own nodes refuse.
Result<chain::Genesis> as_nodes_read(const chain::Genesis& genesis) {
    chain::GenesisDiagnostics diagnostics(chain::LedgerAge::begins);
    return chain::read_genesis(chain::genesis_to_json(genesis), diagnostics);
}

}  // namespace

Result<chain::Genesis> make_genesis(const InitOptions& options, std::vector<chain::Member> members,
                                    const std::optional<chain::ImportedAccounts>& imported,
                                    const FormerNetwork& former) {
    const auto amounts = TRY(typed_alloc(options.alloc));
    auto contracts = TRY(typed_contracts(options.contracts));
    chain::Genesis genesis = former.settings.value_or(chain::Genesis{});
    TRY(set_engine(genesis, options, members.size()));
    genesis.imported = imported;
    genesis.rules = {options.rules};
    TRY(set_evm(genesis, options));
    if (!former.settings || options.has_chain_id) genesis.chain_id = options.chain_id;
    genesis.dev = options.dev;
    if (!genesis.previous) fund_first_accounts(genesis, members);
    // With pos, a vote weighs as much as its stake; with dpos, all votes weigh the same.
    if (options.stake_ether != 0 && genesis.bft.policy == chain::Policy::pos)
        for (chain::Member& member : members) member.weight = options.stake_ether;
    else if (options.stake_ether != 0)
        genesis.bft.stake_per_weight = ether(options.stake_ether);
    genesis.members.members = std::move(members);
    for (const auto& [account, amount] : amounts) genesis.alloc[account].balance = amount;
    genesis.parameters.part = options.part;
    if (options.is_gas_free) genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    TRY(join_family(genesis, options));
    for (auto& [address, code] : contracts) {
        genesis.alloc[address].nonce = 1;  // as a contract that was created later has it
        genesis.alloc[address].code = std::move(code);
    }
    TRY(check_no_well_known(genesis));
    genesis = TRY(as_nodes_read(genesis));
    if (!options.demand) return genesis;
    const Capacity capacity = TRY(capacity_for(*options.demand, genesis));
    genesis.gas_limit = capacity.gas_limit;
    genesis.parameters.payload_bytes_max = capacity.payload_bytes_max;
    return as_nodes_read(genesis);
}

}  // namespace holdfast::app
