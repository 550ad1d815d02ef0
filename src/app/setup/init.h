// Creates a ledger with its nodes, or a new member of a running ledger, and repairs a member that
// lost its disk.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/config/config.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "app/setup/capacity.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc init_exists{"init.exists"};
inline constexpr Errc init_invalid{"init.invalid"};  ///< an option has an invalid value
}  // namespace errc

inline constexpr size_t nodes_max = 100;

struct InitOptions {
    std::filesystem::path out;
    std::optional<size_t> nodes;  ///< null: the fewest that survive one loss: 4 with bft, else 3
    std::string engine = "bft";
    uint64_t rules = chain::final_rules.number;
    std::string family;        ///< genesis hash of the ledger that issued its money; empty: itself
    uint64_t part = 0;         ///< see chain::Parameters
    bool is_gas_free = false;  ///< gas costs nothing until the members decide otherwise
    std::vector<std::string> links;  ///< NAME=HOST:PORT of ledgers to which its nodes relay proofs
    std::string policy;              ///< of bft; empty: poa
    uint64_t epoch_blocks = 0;       ///< of bft; 0: genesis' default
    uint64_t stake_ether = 0;        ///< of each founder, if seats depend on stake; 0: 1
    /// Of pow; 0: the default of genesis, or for development a value with fast and cheap blocks.
    uint64_t interval_ms = 0;        ///< between blocks
    uint64_t hashes_per_second = 0;  ///< limit for each node
    uint64_t final_depth = 0;
    uint64_t chain_id = 31337;
    bool has_chain_id = false;  ///< it was given, and counts instead of that of an old network
    std::string evm, timestamp_unit;  ///< empty: those of the old network, or the usual ones
    bool dev = false;                 ///< the well-known accounts are funded and are the operators
    std::string host = "127.0.0.1";
    uint16_t port_base = 8545;       ///< node i uses the ports from port_base + 10 (i - 1) on
    std::vector<std::string> alloc;  ///< "ADDRESS=ETHER"
    /// "create2", or "ADDRESS=FILE" with its code in hex: there from block 0
    std::vector<std::string> contracts;
    /// The accounts of another network: a file (state_file.h) or a folder (history_folder.h).
    std::filesystem::path state;
    std::vector<std::string> without;   ///< the losses that the founders accept, by their names
    std::optional<Demand> demand = {};  ///< null: the default limits of blocks and pools

    [[nodiscard]] size_t node_count() const { return nodes.value_or(engine == "bft" ? 4 : 3); }
};
/// genesis.json and node1 .. nodeN, each with config.toml, keys/ and a data folder that holds block
/// 0 and a newborn's journal. With `options.state`, `imported` gets what that file had.
Status init_ledger(const InitOptions& options, ImportedState* imported = nullptr);

struct JoinOptions {
    std::filesystem::path out;
    std::filesystem::path genesis;
    uint64_t id = 0;
    std::string host = "127.0.0.1";
    uint16_t port_base = 8545;
    std::string rpc;   ///< API of a running node, to get the current members; empty: do not ask
    std::string peer;  ///< with pow: "host:port" of any node; empty: the members of genesis
    std::filesystem::path state;  ///< needed if genesis names accounts that it does not list
    Config::Observer observer = {};
};
struct Joined {
    chain::Member member;
    std::filesystem::path config;
    bool is_unreachable = false;  ///< only this machine can reach it, and the members are elsewhere
    std::optional<U256> stake;    ///< if seats depend on stake: the least that a candidate needs
};
/// Creates the folder of a future member or observer, which the operators then admit. Errors: also
/// errc::init_other_ledger, errc rpc.*.
Result<Joined> init_join(const JoinOptions& options);

/// For a founder whose folder has configuration and keys: creates block 0 and a newborn's journal.
/// `genesis` is the founders' common file, which is copied to where the configuration expects it;
/// empty: it is there. Returns its hash, which is the same for all founders. Errors:
/// errc::init_exists if the data folder already has either, those of check_listed.
Result<Hash32> init_found(const Config& config, const std::filesystem::path& state = {},
                          const std::filesystem::path& genesis = {});

/// Writes the setting store.history, and keeps the rest of the file.
Status set_history(const std::filesystem::path& config_file, const std::filesystem::path& history);

/// What is set aside even if it seems intact.
enum class Discard : uint8_t { nothing, store, everything };
/// Replaces what is missing or damaged. A new journal is marked as the replacement of a lost one,
/// and a new store starts from genesis (app/setup/replace_store.h). Returns what was done, in one
/// line. Errors: journal.exists if both are intact, those of replace_store.
Result<std::string> init_rejoin(const Config& config, Discard discard,
                                const std::filesystem::path& state = {});

}  // namespace holdfast::app
