// Translates the settings of each kind of network into those of a genesis.
#include "app/config/former_network.h"

#include <fmt/format.h>

#include "chain/genesis/terms.h"
#include "crypto/hash.h"
#include "ethereum/client_genesis.h"
#include "ethereum/genesis_file.h"
#include "imported/import.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/contracts/links/links_work.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/state/live_state.h"

namespace holdfast::app {
namespace {

using chain::Revision;
using ethereum::Client;

constexpr Errc cannot_move{"init.invalid"};

/// Takes over the settings of an Ethereum client, as they were at one block.
class EthereumSettings {
  public:
    EthereumSettings(const ethereum::Forks& forks, const chain::Header& last)
        : forks_(forks), last_(last), stage_(forks.dialect.at(last.number.value)) {}

    FormerNetwork take(const env::StateView& accounts) {
        settings_.chain_id = forks_.chain_id;
        // Only geth refuses them at its API.
        settings_.allow_unprotected = forks_.dialect.client != Client::geth;
        if (forks_.dialect.counts_nanoseconds())
            settings_.parameters.timestamp_unit = chain::TimeUnit::nanoseconds;
        take_evm();
        take_fees();
        take_limits();
        name_what_ends(accounts);
        found_.settings = settings_;
        return std::move(found_);
    }

  private:
    template <class... Args>
    void warn(fmt::format_string<Args...> format, Args&&... args) {
        found_.warnings.push_back(fmt::format(format, std::forward<Args>(args)...));
    }

    void take_evm() {
        const Revision old = forks_.at(last_).revision;
        settings_.parameters.evm = std::max(old, chain::oldest_ledger_revision);
        if (old < settings_.parameters.evm)
            warn("the old network ran the EVM of {}. The oldest here is {}", to_string(old),
                 to_string(chain::oldest_ledger_revision));
        Revision planned = old;
        for (const auto* list : {&forks_.by_number, &forks_.by_time})
            for (const ethereum::Fork& fork : *list) planned = std::max(planned, fork.revision);
        if (planned > settings_.parameters.evm)
            warn(
                "the old genesis plans later forks, up to {0}. Here they need a vote: holdfast "
                "proposals new parameters evm={0}",
                to_string(planned));
    }

    void take_fees() {
        chain::FeeRules& fees = settings_.fees;
        const bool has_base_fee = forks_.at(last_).revision >= Revision::london;
        fees.base_fee_initial = has_base_fee ? last_.base_fee_per_gas : U256{};
        fees.base_fee_min = std::min(fees.base_fee_min, fees.base_fee_initial);
        fees.base_fee_fixed = forks_.dialect.has_fixed_base_fee && !fees.base_fee_initial.is_zero();
    }

    // A lower limit of gas is not kept, because votes need room in a block.
    void take_limits() {
        settings_.gas_limit =
            std::clamp(last_.gas_limit, settings_.gas_limit, chain::block_gas_max);
        if (last_.gas_limit > settings_.gas_limit)
            warn("the old blocks had up to {} gas. The most here is {}", last_.gas_limit,
                 settings_.gas_limit);
        if (settings_.parameters.evm < Revision::osaka)
            settings_.transaction_gas_max = settings_.gas_limit;
        uint64_t& code_bytes = settings_.parameters.code_bytes_max;
        code_bytes = std::clamp(stage_.code_bytes_max, code_bytes, chain::code_bytes_most);
        if (stage_.code_bytes_max > chain::transaction_bytes_max)
            warn(
                "the old network allowed contracts of {} bytes. Here the most is {}, and a "
                "transaction has at most {}",
                stage_.code_bytes_max, code_bytes, chain::transaction_bytes_max);
    }

    void name_what_ends(const env::StateView& accounts) {
        if (!stage_.reward.is_zero() || stage_.engine == ethereum::Engine::raft)
            warn("the old network paid a reward for each block. This ledger pays none");
        if (stage_.validator_contract)
            warn("the contract {} no longer chooses the validators: the members' operators do",
                 to_hex0x(stage_.validator_contract->view()));
        if (forks_.dialect.stages.back().since > last_.number.next().value)
            warn("the old genesis plans other settings from block {} on. Here they need a vote",
                 forks_.dialect.stages.back().since);
        constexpr std::string_view unguarded =
            "nothing calls permissioning contracts here, so any account can send until the members "
            "demand roles: see docs/operate/rights.md";
        if (forks_.dialect.client == Client::goquorum)
            warn("if the old network restricted its senders: {}", unguarded);
        // Besu's manual gives this address to the contract that names the permitted accounts.
        Address ingress;
        ingress.bytes[18] = ingress.bytes[19] = 0x88;
        const chain::Account contract = ledger::account_from(
            accounts.get(env::Column::accounts, crypto::keccak256(ingress.view()).view()));
        if (forks_.dialect.client == Client::besu && stage_.validator_contract != ingress &&
            contract.code_hash != chain::new_account().code_hash)
            found_.losses.push_back({"permissioning", std::string(unguarded)});
    }

    const ethereum::Forks& forks_;
    const chain::Header& last_;
    const ethereum::Stage& stage_;
    chain::Genesis settings_;
    FormerNetwork found_;
};

Status check_may_move(const HistoryFolder& history) {
    const chain::Genesis& old = *history.ledger;
    const auto refuse = [](std::string_view why) {
        return fail(cannot_move,
                    fmt::format("--history: this ledger cannot move in, because {}", why),
                    "keep it, and link a new ledger with it: see docs/operate/moving-in.md");
    };
    if (old.engine != chain::EngineKind::raft && old.engine != chain::EngineKind::paxos)
        return refuse("only raft and paxos have no stakes, evidence or work that would be lost");
    if (old.previous) return refuse("it has moved in itself, and a node serves only one history");
    const ledger::LedgerView reader = history.reader();
    const auto links = [&reader](const Hash32& key) {
        return reader.slot(ledger::links_address(), key, reader.head()).value_or(U256{});
    };
    if (old.parameters.part != 0 || !links(ledger::family_slot()).is_zero() ||
        ledger::is_part(links, reader.genesis()))
        return refuse(
            "it shares its money or its accounts with ledgers that know it by its genesis");
    return {};
}

/// Every ledger keeps one slot there, which counts its pauses.
bool has_used_links(const env::StateView& store) {
    const Hash32 contract = crypto::keccak256(ledger::links_address().view());
    const Hash32 usual = crypto::keccak256(ledger::standstill_slot().view());
    bool is_used = false;
    store.scan(env::Column::slots, contract.view(), [&](ByteView key, ByteView) {
        if (!equal(key.first(Hash32::size_bytes), contract.view())) return false;
        is_used = !equal(key.subspan(Hash32::size_bytes), usual.view());
        return !is_used;
    });
    return is_used;
}

Result<FormerNetwork> former_ledger(const HistoryFolder& history) {
    TRY(check_may_move(history));
    const chain::Genesis& old = *history.ledger;
    const ledger::LedgerView reader = history.reader();
    const chain::ChainParams terms = ledger::terms_at(reader, old, reader.head().next());
    FormerNetwork found;
    found.settings = {.chain_id = old.chain_id,
                      .gas_limit = terms.gas_limit,
                      .allow_unprotected = old.allow_unprotected,
                      .transaction_gas_max = terms.transaction_gas_max,
                      .fees = terms.fees,
                      .parameters = terms.parameters};
    found.warnings.emplace_back(
        "open proposals and votes for later blocks end, and observers must be admitted again");
    if (reader.lowest_block() > Height(1))
        found.warnings.push_back(fmt::format(
            "{} lacks the blocks before {}, so no node will serve them. A backup can have all",
            history.path.string(), reader.lowest_block()));
    const chain::Account links = reader.account_at_head(ledger::links_address());
    if (!links.balance.is_zero() || has_used_links(*history.store))
        found.losses.push_back(
            {"links",
             fmt::format("the old ledger uses its links contract, which does not move in. Its {} "
                         "wei, its open bundles, and all that is across a link are lost: first "
                         "bring that home. Every balance of an asset that a contract has issued "
                         "there is lost too, also if it has never crossed a link",
                         links.balance.to_decimal())});
    found.losses.push_back({"private-ledgers",
                            "private ledgers on the old ledger cannot continue on the new one, and "
                            "only their members know whether there are any"});
    return found;
}

}  // namespace

FormerNetwork former_network(const chain::Json& file, const env::StateView& accounts) {
    if (ethereum::field_of(file, "config") == nullptr) return {};
    const auto client = ethereum::client_of(file);
    const auto genesis = ethereum::read_settings(file, client.value_or(Client::besu));
    if (!genesis)
        return {.warnings = {"the settings of the old genesis cannot be read, so none is kept: " +
                             genesis.error().detail}};
    const ethereum::Forks& forks = genesis->forks;
    // Tools write such a file only for its accounts. No network runs Frontier.
    if (forks.by_number.size() == 1 && forks.by_time.empty())
        return {
            .warnings = {fmt::format("the old genesis names no fork, so none of its settings is "
                                     "kept. To keep its chain id, add --chain-id {}",
                                     forks.chain_id)}};
    FormerNetwork found = EthereumSettings(forks, genesis->header).take(accounts);
    if (!client)
        found.warnings.emplace_back(
            "the old genesis is read as Besu reads it. If GoQuorum ran it, add --free-gas, and "
            "--evm with its newest fork up to berlin");
    // The accounts of a genesis have lost nothing yet.
    for (const FormerNetwork::Loss& loss : std::exchange(found.losses, {}))
        found.warnings.push_back(loss.what);
    return found;
}

Result<FormerNetwork> former_network(const HistoryFolder& history) {
    const ledger::LedgerView reader = history.reader();
    const auto last = reader.header(reader.head());
    if (!last) return fail(errc::history_missing, history.path.string() + " lacks its last block");
    FormerNetwork found;
    if (history.ledger) {
        found = TRY(former_ledger(history));
        found.settings->timestamp = last->timestamp + 1;  // its blocks count milliseconds
    } else {
        const ethereum::Forks forks = ledger::forks_in(*history.store).value();
        found = EthereumSettings(forks, *last).take(*history.store);
        found.settings->timestamp = forks.seconds_of(*last);
        if (const uint64_t count = imported::findings_in(*history.store).private_transactions)
            found.losses.push_back(
                {"private-state",
                 fmt::format("the old network has {} private transactions. Their contracts and "
                             "data are only in Tessera and on the old nodes, and do not move in",
                             count)});
    }
    found.settings->previous = TRY(history.end());
    return found;
}

}  // namespace holdfast::app
