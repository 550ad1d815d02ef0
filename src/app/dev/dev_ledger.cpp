// The genesis of a kept ledger cannot change, so its own values count, not the options.
#include "app/dev/dev_ledger.h"

#include "app/config/data_folder.h"
#include "app/config/deployer.h"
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
    const auto seed = mnemonic::seed_of(options.phrase);
    if (!seed) return std::unexpected(seed.error());
    std::vector<DevelopmentAccount> accounts;
    for (uint32_t i = 0; i < options.accounts; ++i) {
        const auto key = mnemonic::account_key(*seed, i);
        if (!key) return std::unexpected(key.error());
        const auto signer = crypto::public_key(*key);
        if (!signer) return std::unexpected(signer.error());
        accounts.push_back({.address = crypto::address_of(*signer), .key = *key});
    }
    return accounts;
}

/// The ledger needs a member, though no other node takes part.
Result<chain::Genesis> new_genesis(const DevLedgerOptions& options,
                                   const std::vector<DevelopmentAccount>& accounts) {
    chain::Genesis genesis;
    genesis.chain_id = options.chain_id;
    genesis.gas_limit = options.gas_limit;
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    genesis.timestamp = static_cast<uint64_t>(now / std::chrono::seconds(1));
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
    auto remote = dev::fork::connect(options.fork, genesis);
    if (!remote) return remote;
    const ledger::ForkPoint& point = (*remote)->point();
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
    if (error)
        return fail(storage::errc::cannot_write,
                    fmt::format("{}: {}", folder.string(), error.message()));
    return storage::open_rocks_store(store_folder(folder), {.create = is_new});
}

}  // namespace

Result<DevLedger> open_dev_ledger(const DevLedgerOptions& options) {
    auto accounts = accounts_of(options);
    if (!accounts) return std::unexpected(accounts.error());
    const fs::path folder = options.folder, file = folder / "genesis.json";
    const bool is_new = folder.empty() || !fs::exists(file);
    auto genesis = is_new ? new_genesis(options, *accounts) : read_genesis(file);
    if (!genesis) return std::unexpected(genesis.error());
    dev::fork::RemotePtr remote;
    if (is_new) {
        auto forked = fork_from(options, *genesis);
        if (!forked) return std::unexpected(forked.error());
        remote = std::move(*forked);
    }
    auto opened = open_store(folder, is_new);
    if (!opened) return std::unexpected(opened.error());
    auto store = std::make_unique<dev::fork::ForkedStore>(std::move(*opened));
    Status begun;
    if (remote != nullptr) begun = dev::fork::create(*store, *genesis, remote);
    if (!is_new) begun = dev::fork::resume(*store, *genesis, options.fork);
    if (begun && is_new && !folder.empty())
        begun = storage::write_file(file, view_of(chain::genesis_to_json(*genesis)), 0644);
    if (!begun) return std::unexpected(begun.error());
    return DevLedger{.store = std::move(store),
                     .genesis = std::move(*genesis),
                     .accounts = std::move(*accounts),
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
