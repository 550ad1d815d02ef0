// The genesis of a kept ledger cannot change, so its own values count, not the options.
#include "app/dev/dev_ledger.h"

#include "app/config/clocks.h"
#include "app/config/data_folder.h"
#include "app/config/development.h"
#include "app/config/genesis_file.h"
#include "base/check.h"
#include "dev/locked_store.h"
#include "mnemonic/mnemonic.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

Result<std::vector<DevelopmentAccount>> accounts_of(const DevLedgerOptions& options) {
    const auto seed = TRY(mnemonic::seed_of(options.phrase));
    std::vector<DevelopmentAccount> accounts;
    for (uint32_t i = 0; i < options.accounts; ++i) {
        const auto key = TRY(mnemonic::account_key(seed, i));
        const auto signer = TRY(crypto::public_key(key));
        accounts.push_back({.address = crypto::address_of(signer), .key = key});
    }
    return accounts;
}

/// The ledger needs a member, though no other node takes part.
Result<chain::Genesis> new_genesis(const DevLedgerOptions& options,
                                   const std::vector<DevelopmentAccount>& accounts) {
    chain::Genesis genesis;
    genesis.chain_id = options.chain_id;
    genesis.gas_limit = options.gas_limit;
    genesis.timestamp = unix_time_ms() / 1000;
    genesis.rules = chain::final_rules;
    genesis.dev = true;
    // Transactions that create a contract at the same address everywhere have no chain id.
    genesis.allow_unprotected = true;
    // Deployments during development may exceed the gas limit that transactions have elsewhere.
    genesis.transaction_gas_max = options.gas_limit;
    genesis.parameters.code_bytes_max = options.code_bytes_max;
    genesis.alloc[deployer().address] = {
        .balance = {}, .nonce = 1, .code = deployer().code, .storage = {}};
    for (const DevelopmentAccount& account : accounts)
        genesis.alloc[account.address].balance = ether(options.balance_ether);
    crypto::NodeSeed voting, transport;
    voting.bytes.fill(1);
    transport.bytes.fill(2);
    genesis.members.members.push_back({.id = NodeId(1),
                                       .voting_key = crypto::NodeKey(voting).public_key(),
                                       .transport_key = crypto::NodeKey(transport).public_key(),
                                       .operator_account = accounts.front().address,
                                       .endpoint = "127.0.0.1:1"});
    return genesis;
}

/// A new ledger can continue from a block of another network.
Result<dev::fork::RemotePtr> fork_from(const DevLedgerOptions& options, chain::Genesis& genesis) {
    if (options.fork.http.url.empty()) return nullptr;
    auto remote = TRY(dev::fork::connect(options.fork, genesis));
    const ledger::ForkPoint& point = remote->point();
    dev::fork::adapt(genesis, point);
    if (!options.has_chain_id) genesis.chain_id = point.chain_id;
    if (!options.has_gas_limit)
        genesis.gas_limit = genesis.transaction_gas_max = point.header.gas_limit;
    return remote;
}

Result<std::unique_ptr<env::StateStore>> open_store(const fs::path& folder, bool is_new) {
    if (folder.empty()) return std::make_unique<dev::LockedStore>();
    std::error_code error;
    fs::create_directories(store_folder(folder), error);
    if (error) return storage::fail_at(storage::errc::cannot_write, folder, error);
    return storage::open_rocks_store(store_folder(folder), {.create = is_new});
}

}  // namespace

Result<DevLedger> open_dev_ledger(const DevLedgerOptions& options) {
    auto accounts = TRY(accounts_of(options));
    fs::path folder = options.folder;
    if (!folder.empty()) folder = TRY(storage::normal_path(folder));
    const fs::path file = folder / "genesis.json";
    const bool is_new = folder.empty() || !fs::exists(file);
    auto genesis = TRY(is_new ? new_genesis(options, accounts) : read_genesis(file));
    dev::fork::RemotePtr remote;
    if (is_new) remote = TRY(fork_from(options, genesis));
    auto store = std::make_unique<dev::fork::ForkedStore>(TRY(open_store(folder, is_new)));
    if (remote != nullptr) TRY(dev::fork::create(*store, genesis, remote));
    if (!is_new) TRY(dev::fork::resume(*store, genesis, options.fork));
    if (is_new && !folder.empty())
        TRY(storage::write_file(file, view_of(chain::genesis_to_json(genesis)), 0644));
    return DevLedger{.store = std::move(store),
                     .genesis = std::move(genesis),
                     .accounts = std::move(accounts),
                     .is_new = is_new};
}

void complete(dev::Chain& chain, const DevLedger& ledger, const U256& balance) {
    const auto give = [&](const ledger::AccountOverride& given) {
        if (ledger.genesis.alloc.contains(given.address)) return;
        const Status done = chain.give_from_start(given);
        CHECK(done.has_value(), "a new account can be given this much");
    };
    give({.address = deployer().address, .nonce = 1, .code = deployer().code});
    for (const DevelopmentAccount& account : ledger.accounts)
        give({.address = account.address, .balance = balance});
}

}  // namespace holdfast::app
