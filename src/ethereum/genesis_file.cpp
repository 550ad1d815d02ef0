// Reads geth's fields. An unknown field is refused, since its meaning to geth can only be guessed.
// The files of other clients are first translated into those fields.
#include "ethereum/genesis_file.h"

#include <algorithm>

#include "base/saved_text.h"
#include "chain/errors.h"
#include "chain/genesis/genesis_alloc.h"
#include "chain/genesis/genesis_fields.h"
#include "ethereum/client_genesis.h"

namespace holdfast::ethereum {
namespace {

using chain::GenesisDiagnostics;
using chain::GenesisFields;
using chain::Json;
using chain::Revision;

struct Named {
    std::string_view field;
    Revision revision;
    std::string_view blobs = {};  ///< its name in blobSchedule
};
/// `never`: only changes the difficulty, not the execution.
constexpr std::array by_number{Named{"homesteadBlock", Revision::homestead},
                               Named{"eip150Block", Revision::tangerine_whistle},
                               Named{"eip155Block", Revision::spurious_dragon},
                               Named{"eip158Block", Revision::spurious_dragon},
                               Named{"byzantiumBlock", Revision::byzantium},
                               Named{"constantinopleBlock", Revision::constantinople},
                               Named{"petersburgBlock", Revision::petersburg},
                               Named{"istanbulBlock", Revision::istanbul},
                               Named{"muirGlacierBlock", Revision::never},
                               Named{"berlinBlock", Revision::berlin},
                               Named{"londonBlock", Revision::london},
                               Named{"arrowGlacierBlock", Revision::never},
                               Named{"grayGlacierBlock", Revision::never},
                               Named{"mergeNetsplitBlock", Revision::never}};
/// The forks that delay the difficulty bomb, and by how many blocks in all. [EIP-649, EIP-1234,
/// EIP-2384, EIP-3554, EIP-4345, EIP-5133]
constexpr auto bomb_delays =
    std::to_array<std::pair<std::string_view, uint64_t>>({{"byzantiumBlock", 3'000'000},
                                                          {"constantinopleBlock", 5'000'000},
                                                          {"muirGlacierBlock", 9'000'000},
                                                          {"londonBlock", 9'700'000},
                                                          {"arrowGlacierBlock", 10'700'000},
                                                          {"grayGlacierBlock", 11'400'000}});
constexpr std::array by_time{Named{"shanghaiTime", Revision::shanghai},
                             Named{"cancunTime", Revision::cancun, "cancun"},
                             Named{"pragueTime", Revision::prague, "prague"},
                             Named{"osakaTime", Revision::osaka, "osaka"},
                             Named{"bpo1Time", Revision::osaka, "bpo1"},
                             Named{"bpo2Time", Revision::osaka, "bpo2"},
                             Named{"bpo3Time", Revision::osaka, "bpo3"},
                             Named{"bpo4Time", Revision::osaka, "bpo4"},
                             Named{"bpo5Time", Revision::osaka, "bpo5"}};

/// The values of mainnet, for files without their own. [EIP-7840]
BlobRules usual_blobs(std::string_view fork) {
    if (fork == "cancun") return {.target = 3, .max = 6, .fee_fraction = 3'338'477};
    if (fork == "bpo1") return {.target = 10, .max = 15, .fee_fraction = 8'346'193};
    if (fork == "bpo2") return {.target = 14, .max = 21, .fee_fraction = 11'684'671};
    return {.target = 6, .max = 9, .fee_fraction = 5'007'716};
}

/// A fork that the schedule does not name keeps the values of the last one that it names.
BlobRules read_blobs(GenesisDiagnostics& diagnostics, GenesisFields* schedule,
                     std::string_view fork, std::optional<BlobRules>& last_named) {
    BlobRules blobs = last_named.value_or(usual_blobs(fork));
    const Json* json = schedule == nullptr ? nullptr : schedule->take(fork);
    if (json == nullptr) return blobs;
    GenesisFields fields(diagnostics, *json, "config.blobSchedule." + std::string(fork));
    fields.number("target", blobs.target);
    fields.number("max", blobs.max);
    fields.number("baseFeeUpdateFraction", blobs.fee_fraction);
    fields.finish();
    constexpr uint64_t blobs_max = 4'096;  // far beyond any network, and no product overflows
    if (blobs.max > blobs_max || blobs.target > blobs.max || blobs.fee_fraction == 0 ||
        blobs.fee_fraction > UINT32_MAX)
        schedule->refuse(fork, "target, max or baseFeeUpdateFraction makes no sense",
                         chain::errc::genesis_invalid);
    last_named = blobs;
    return blobs;
}

std::optional<uint64_t> read_since(GenesisFields& config, std::string_view name) {
    if (config.take(name) == nullptr) return std::nullopt;
    uint64_t since = 0;
    config.number(name, since);
    return since;
}

void read_forks_by_number(GenesisFields& config, Forks& forks) {
    forks.by_number.push_back({});
    for (const Named& named : by_number) {
        const auto since = read_since(config, named.field);
        if (!since) continue;
        forks.numbers.push_back(*since);
        if (named.revision == Revision::never) continue;
        // Petersburg repairs Constantinople. Without a block of its own, it comes with it.
        const bool is_repaired =
            named.revision == Revision::constantinople && config.take("petersburgBlock") == nullptr;
        if (*since < forks.by_number.back().since)
            config.refuse(named.field, "comes before the fork that it rests on",
                          chain::errc::genesis_invalid);
        forks.by_number.push_back({.since = *since,
                                   .revision = is_repaired ? Revision::petersburg : named.revision,
                                   .blobs = {}});
    }
    bool has_dao_fork = false;
    config.boolean("daoForkSupport", has_dao_fork);
    if (const auto since = read_since(config, "daoForkBlock")) {
        forks.numbers.push_back(*since);
        if (has_dao_fork) forks.dao_fork = since;
    }
    std::ranges::sort(forks.numbers);
    const auto again = std::ranges::unique(forks.numbers);
    forks.numbers.erase(again.begin(), again.end());
}

WorkRules read_work(GenesisDiagnostics& diagnostics, GenesisFields& config) {
    WorkRules work;
    for (const auto& [name, blocks] : bomb_delays)
        if (const auto since = read_since(config, name))
            work.delays.push_back({.since = *since, .blocks = blocks});
    const Json* ethash = config.take("ethash");
    if (ethash == nullptr || ethash->kind != Json::Kind::object) return work;
    GenesisFields fields(diagnostics, *ethash, "config.ethash");
    if (fields.take("fixeddifficulty") != nullptr)
        fields.number("fixeddifficulty", work.same_difficulty.emplace());
    return work;
}

Forks read_config(GenesisDiagnostics& diagnostics, const Json& json, WorkRules& work) {
    Forks forks;
    GenesisFields config(diagnostics, json, "config");
    config.require({"chainId"});
    config.number("chainId", forks.chain_id);
    if (forks.chain_id > chain::chain_id_max)
        config.refuse("chainId", "is over 2^53-1", chain::errc::genesis_invalid);
    read_forks_by_number(config, forks);
    work = read_work(diagnostics, config);
    const Json* schedule = config.take("blobSchedule");
    std::optional<GenesisFields> blobs;
    std::optional<BlobRules> last_named;
    if (schedule != nullptr) blobs.emplace(diagnostics, *schedule, "config.blobSchedule");
    for (const Named& named : by_time) {
        const auto since = read_since(config, named.field);
        if (!since) continue;
        if (!forks.by_time.empty() && *since < forks.by_time.back().since)
            config.refuse(named.field, "comes before the fork that it rests on",
                          chain::errc::genesis_invalid);
        Fork fork{.since = *since, .revision = named.revision, .blobs = {}};
        if (!named.blobs.empty())
            fork.blobs =
                read_blobs(diagnostics, blobs ? &*blobs : nullptr, named.blobs, last_named);
        forks.by_time.push_back(fork);
    }
    config.address("depositContractAddress", forks.deposit_contract);
    for (const std::string_view later : {"amsterdamTime", "bogotaTime", "ubtTime", "verkleTime"})
        config.must_be_absent(later, "is a fork that is not known here");
    config.ignore({"clique", "isQuorum", "eip150Hash", "mergeForkBlock", "terminalTotalDifficulty",
                   "terminalTotalDifficultyPassed", "terminalBlockHash",
                   "terminalBlockHashEpochOffset", "enableVerkleAtGenesis"});
    config.finish();
    return forks;
}

/// Without what follows from the accounts and the forks. [geth core/genesis.go]
chain::Header read_header(GenesisFields& fields) {
    chain::Header header;
    uint64_t nonce = 0;
    fields.number("nonce", nonce);
    for (size_t i = 0; i < header.nonce.size(); ++i)
        header.nonce[i] = static_cast<uint8_t>(nonce >> (56 - 8 * i));
    fields.number("timestamp", header.timestamp);
    // Some generators write an empty string, without 0x.
    const Json* extra = fields.take("extraData");
    const bool is_blank =
        extra != nullptr && extra->kind == Json::Kind::string && extra->text.empty();
    if (!is_blank) fields.bytes("extraData", header.extra_data);
    fields.require({"gasLimit", "difficulty"});
    fields.number("gasLimit", header.gas_limit);
    fields.number("difficulty", header.difficulty);
    fields.fixed("mixhash", header.prev_randao);  // as older versions of geth wrote it
    fields.fixed("mixHash", header.prev_randao);
    fields.address("coinbase", header.beneficiary);
    fields.number("gasUsed", header.gas_used);
    fields.fixed("parentHash", header.parent_hash);
    if (fields.take("baseFeePerGas") != nullptr)
        fields.number("baseFeePerGas", header.base_fee_per_gas);
    else
        header.base_fee_per_gas = chain::FeeRules{}.base_fee_initial;
    for (const auto& [name, place] : {std::pair{"excessBlobGas", &header.excess_blob_gas},
                                      std::pair{"blobGasUsed", &header.blob_gas_used}})
        if (fields.take(name) != nullptr) fields.number(name, *place);
    fields.must_be_zero("number");
    fields.ignore({"slotNumber"});  // of Amsterdam, which is not known here
    return header;
}

/// Leaves room for all that is issued later.
void check_supply(GenesisDiagnostics& diagnostics, const Genesis& genesis) {
    constexpr unsigned supply_bits_max = 240;
    U256 supply;
    for (const auto& [address, account] : genesis.alloc) {
        supply = account.balance.bit_length() > supply_bits_max ? account.balance
                                                                : supply + account.balance;
        if (supply.bit_length() > supply_bits_max)
            return diagnostics.invalid("alloc", "the balances add up to more than 2^240");
    }
}

/// `translated` has the forks and the header of `file`, in geth's names.
Genesis read_without_accounts(GenesisDiagnostics& diagnostics, const Json& file,
                              const Json& translated, Client client) {
    Genesis genesis;
    GenesisFields fields(diagnostics, translated, "");
    fields.require({"config"});
    if (const Json* config = fields.take("config"))
        genesis.forks = read_config(diagnostics, *config, genesis.work);
    genesis.forks.dialect = dialect_of(diagnostics, file, client);
    genesis.header = read_header(fields);
    if (genesis.header.extra_data.size() > chain::imported_extra_bytes_max)
        diagnostics.invalid("extraData",
                            fmt::format("has more than {} bytes", chain::imported_extra_bytes_max));
    fields.ignore({"alloc"});
    fields.finish();
    return genesis;
}

}  // namespace

Result<Genesis> read_genesis(std::string_view json, std::optional<Client> client) {
    if (json.size() > chain::genesis_bytes_max)
        return fail(chain::errc::genesis_malformed,
                    fmt::format("{} bytes, at most {}", json.size(), chain::genesis_bytes_max));
    const auto text = TRY(saved_text(json, chain::errc::genesis_malformed));
    GenesisDiagnostics diagnostics;
    chain::AllocBuilder accounts(diagnostics);
    const auto add = [&](const chain::JsonField& field) { accounts.add(as_geth_account(field)); };
    const Json file =
        TRY(chain::parse_json(text, chain::genesis_depth_max, {.object = "alloc", .take = add}));
    if (!client) client = client_of(file);
    if (!client)
        return fail(
            chain::errc::genesis_invalid,
            "GoQuorum and Besu could both have run this genesis, and they read it differently",
            "name the program: --client goquorum, or --client besu");
    const bool is_geth = *client == Client::geth;
    Genesis genesis = read_without_accounts(diagnostics, file,
                                            is_geth ? file : as_geth_file(file, *client), *client);
    // Under a name in other letters, the accounts are still in the tree.
    if (const Json* alloc = is_geth ? nullptr : field_of(file, "alloc"))
        std::ranges::for_each(alloc->fields, add);
    genesis.alloc = accounts.finish(diagnostics);
    check_supply(diagnostics, genesis);
    if (auto error = diagnostics.error()) return std::unexpected(std::move(*error));
    return genesis;
}

Result<Genesis> read_settings(const Json& file, Client client) {
    Json translated = as_geth_file(file, client);
    for (const auto* name : {"gasLimit", "difficulty"})
        if (translated.find(name) == nullptr)
            translated.fields.push_back({name, {.kind = Json::Kind::number, .text = "0"}});
    std::erase_if(translated.fields, [](const auto& field) { return field.name == "number"; });
    GenesisDiagnostics diagnostics;
    Genesis genesis = read_without_accounts(diagnostics, file, translated, client);
    if (auto error = diagnostics.error()) return std::unexpected(std::move(*error));
    if (has_zero_base_fee(file)) genesis.header.base_fee_per_gas = {};
    return genesis;
}

}  // namespace holdfast::ethereum
