// Genesis from JSON: geth's file with its forms of numbers, plus the object "holdfast". Each field
// is read, or known to have no meaning here, or an error.
#include <algorithm>

#include <fmt/ranges.h>

#include "base/saved_text.h"
#include "chain/errors.h"
#include "chain/genesis/genesis_alloc.h"
#include "chain/genesis/genesis_fields.h"
#include "chain/genesis/genesis_lists.h"
#include "chain/genesis/genesis_reading.h"

namespace holdfast::chain {
namespace {

constexpr std::array forks_from_the_start{
    "homesteadBlock",   "eip150Block",         "eip155Block",     "eip158Block",
    "byzantiumBlock",   "constantinopleBlock", "petersburgBlock", "istanbulBlock",
    "muirGlacierBlock", "berlinBlock",         "londonBlock",     "arrowGlacierBlock",
    "grayGlacierBlock", "mergeNetsplitBlock",  "mergeForkBlock",  "shanghaiTime",
    "cancunTime",       "pragueTime",          "osakaTime"};
constexpr std::array unknown_forks{"amsterdamTime", "verkleTime"};
constexpr std::array foreign_engines{"clique", "ethash"};

/// The fields of `names` for which `counts` holds, as a list for people.
template <class Counts>
std::string those(GenesisFields& fields, std::span<const char* const> names, const Counts& counts) {
    std::string list;
    for (const char* name : names) {
        const Json* json = fields.take(name);
        if (json != nullptr && counts(*json)) list.append(list.empty() ? "" : ", ").append(name);
    }
    return list;
}

/// All forks up to Osaka are in force from block 0, whatever a file for another client says.
void parse_config(GenesisDiagnostics& diagnostics, const Json& json, Genesis& genesis) {
    GenesisFields fields(diagnostics, json, "config");
    fields.require({"chainId"});
    fields.number("chainId", genesis.chain_id);
    const std::string later = those(fields, forks_from_the_start, [](const Json& from) {
        return !U256::parse(from.text).value_or(U256{}).is_zero();
    });
    if (!later.empty())
        diagnostics.warn("config", later + ": changes nothing, these forks hold from block 0");
    const std::string never = those(fields, unknown_forks, [](const Json&) { return true; });
    if (!never.empty())
        diagnostics.warn("config", never + ": changes nothing, there is no such fork here");
    const std::string engines = those(
        fields, foreign_engines, [](const Json& settings) { return !settings.fields.empty(); });
    if (!engines.empty())
        diagnostics.warn("config",
                         engines + ": changes nothing, holdfast.engine says how the members agree");
    fields.ignore({"bpo1Time", "bpo2Time", "bpo3Time", "bpo4Time", "bpo5Time", "blobSchedule",
                   "daoForkBlock", "daoForkSupport", "eip150Hash", "terminalTotalDifficulty",
                   "terminalTotalDifficultyPassed", "terminalBlockHash",
                   "terminalBlockHashEpochOffset", "depositContractAddress",
                   "enableVerkleAtGenesis"});
    fields.finish();
}

/// Takes the value of each parameter from its field.
struct FieldReader {
    GenesisFields& fields;
    void number(std::string_view name, uint64_t& value, uint64_t, uint64_t) const {
        fields.number(name, value);
    }
    void amount(std::string_view name, U256& value, uint64_t, unsigned) const {
        fields.number(name, value);
    }
    void boolean(std::string_view name, bool& value) const { fields.boolean(name, value); }
    template <class Choice>
    void choice(std::string_view name, Choice& value, std::span<const std::string_view> names,
                Choice least) const {
        const Json* json = fields.take(name, Json::Kind::string);
        if (json == nullptr) return;
        if (const auto found = std::ranges::find(names, json->text); found != names.end())
            value = static_cast<Choice>(found - names.begin());
        else
            fields.refuse(name,
                          fmt::format("\"{}\" is none of {}", cut_text(json->text, 40),
                                      fmt::join(names.subspan(static_cast<size_t>(least)), ", ")));
    }
};

/// A value without effect must be a mistake.
struct FieldRefuser {
    GenesisFields& fields;
    std::string_view why;
    void number(std::string_view name, uint64_t, uint64_t, uint64_t) const {
        fields.must_be_absent(name, why);
    }
    void amount(std::string_view name, const U256&, uint64_t, unsigned) const {
        fields.must_be_absent(name, why);
    }
};

void parse_fees(GenesisDiagnostics& diagnostics, const Json& json, FeeRules& fees) {
    GenesisFields fields(diagnostics, json, "holdfast.fees");
    visit_fees(fees, FieldReader{fields});
    fields.finish();
}

/// "fees": "none" is enough: the base fee is always zero.
void remove_fees(GenesisFields& holdfast, FeeRules& fees) {
    if (!fees.base_fee_initial.is_zero() && fees.base_fee_initial != FeeRules{}.base_fee_initial)
        holdfast.refuse("fees",
                        "\"none\", but baseFeePerGas is " + fees.base_fee_initial.to_decimal());
    fees = {.base_fee_initial = {}, .base_fee_min = {}, .base_fee_fixed = true};
}

void parse_parameters(GenesisDiagnostics& diagnostics, const Json& json, Parameters& parameters) {
    GenesisFields fields(diagnostics, json, "holdfast.parameters");
    visit_parameters(parameters, FieldReader{fields});
    visit_later_parameters(parameters, FieldReader{fields});
    fields.finish();
}

void parse_bft(GenesisDiagnostics& diagnostics, const Json& json, BftParameters& bft) {
    GenesisFields fields(diagnostics, json, "holdfast.bft");
    const Json* name = fields.take("policy", Json::Kind::string);
    const auto policy = name == nullptr ? Policy::poa : policy_from(name->text);
    if (!policy) fields.refuse("policy", "\"" + name->text + "\" is none of poa, pos, dpos");
    bft.policy = policy.value_or(bft.policy);
    visit_bft(bft, FieldReader{fields});
    if (policy == Policy::poa)
        visit_stakes(bft, FieldRefuser{fields, "counts by stake only, and the policy is poa"});
    else
        visit_stakes(bft, FieldReader{fields});
    fields.finish();
}

void parse_pow(GenesisDiagnostics& diagnostics, const Json& json, PowParameters& pow) {
    GenesisFields fields(diagnostics, json, "holdfast.pow");
    visit_pow(pow, FieldReader{fields});
    fields.finish();
}

void parse_hosted(GenesisDiagnostics& diagnostics, const Json& json, HostedParameters& hosted) {
    GenesisFields fields(diagnostics, json, "holdfast.hosted");
    fields.require({"ledger", "inbox"});
    fields.fixed("ledger", hosted.ledger);
    fields.address("inbox", hosted.inbox);
    fields.finish();
}

void parse_members(GenesisDiagnostics& diagnostics, const Json& json, MemberSet& set) {
    if (json.items.size() > members_max) {
        diagnostics.invalid("holdfast.members",
                            fmt::format("{} of them, at most {}", json.items.size(), members_max));
        return;
    }
    for (size_t i = 0; i < json.items.size(); ++i) {
        GenesisFields fields(diagnostics, json.items[i], fmt::format("holdfast.members[{}]", i));
        fields.require({"id", "votingKey", "transportKey", "account", "endpoint"});
        Member member;
        fields.number("id", member.id.value);
        fields.fixed("votingKey", member.voting_key);
        fields.fixed("transportKey", member.transport_key);
        fields.address("account", member.operator_account);
        fields.text("endpoint", member.endpoint);
        fields.number("weight", member.weight);
        fields.finish();
        set.members.push_back(std::move(member));
    }
    // A file may list members in any order, but a set is sorted. The check reports repeated ids.
    std::ranges::sort(set.members, {}, &Member::id);
}

ImportedAccounts parse_imported(GenesisDiagnostics& diagnostics, const Json& json) {
    ImportedAccounts imported;
    GenesisFields fields(diagnostics, json, "holdfast.imported");
    fields.require({"root", "supply"});
    fields.fixed("root", imported.root);
    fields.number("supply", imported.supply);
    fields.finish();
    return imported;
}

PreviousChain parse_previous(GenesisDiagnostics& diagnostics, const Json& json) {
    PreviousChain previous;
    GenesisFields fields(diagnostics, json, "holdfast.previous");
    fields.require({"lastBlock", "hashes"});
    fields.number("lastBlock", previous.last.value);
    if (const Json* hashes = fields.take("hashes", Json::Kind::array))
        for (const Json& item : hashes->items) {
            const auto hash = fixed_from_hex<Hash32>(item.text);
            if (!hash || item.kind != Json::Kind::string)
                fields.refuse("hashes", "has an item that is not 32 bytes in hex");
            previous.hashes.push_back(hash.value_or(Hash32{}));
        }
    fields.finish();
    return previous;
}

/// Parameters for only one engine are in an object with its name.
void parse_engine(GenesisDiagnostics& diagnostics, GenesisFields& holdfast, Genesis& genesis) {
    const Json* name = holdfast.take("engine", Json::Kind::string);
    const auto kind = name == nullptr ? genesis.engine : engine_kind_from(name->text);
    if (!kind) {
        holdfast.refuse("engine",
                        "\"" + name->text + "\" is none of raft, paxos, bft, pow, hosted");
        return holdfast.ignore({"bft", "pow", "hosted"});
    }
    genesis.engine = *kind;
    if (name == nullptr)
        holdfast.warn("engine",
                      "none is named, so it is raft, which withstands members that fail and none "
                      "that lies; bft withstands both");
    const auto why = [&](std::string_view field) {
        return name == nullptr
                   ? fmt::format("counts only with \"engine\": \"{}\", and no engine is named",
                                 field)
                   : fmt::format("counts only with \"engine\": \"{}\", and it is {}", field,
                                 name->text);
    };
    if (*kind != EngineKind::bft)
        holdfast.must_be_absent("bft", why("bft"));
    else if (const Json* bft = holdfast.take("bft"))
        parse_bft(diagnostics, *bft, genesis.bft);
    if (*kind != EngineKind::pow)
        holdfast.must_be_absent("pow", why("pow"));
    else if (const Json* pow = holdfast.take("pow"))
        parse_pow(diagnostics, *pow, genesis.pow);
    if (*kind != EngineKind::hosted)
        holdfast.must_be_absent("hosted", why("hosted"));
    else if (const Json* hosted = holdfast.take("hosted"))
        parse_hosted(diagnostics, *hosted, genesis.hosted);
}

void parse_holdfast(GenesisDiagnostics& diagnostics, const Json& json, Genesis& genesis) {
    GenesisFields fields(diagnostics, json, "holdfast");
    parse_engine(diagnostics, fields, genesis);
    if (fields.take("rules") != nullptr)
        fields.number("rules", genesis.rules.number);
    else if (json.find("rules") != nullptr)
        diagnostics.refuse_before_start(
            "holdfast.rules",
            fmt::format("null means rules 1, which run no contracts. For a new ledger, write {}. "
                        "If the ledger already runs, write 1, which keeps the genesis hash",
                        final_rules.number));
    fields.boolean("dev", genesis.dev);
    fields.boolean("allowUnprotected", genesis.allow_unprotected);
    fields.number("transactionGasMax", genesis.transaction_gas_max);
    if (const Json* imported = fields.take("imported"))
        genesis.imported = parse_imported(diagnostics, *imported);
    if (const Json* previous = fields.take("previous"))
        genesis.previous = parse_previous(diagnostics, *previous);
    if (const Json* fees = fields.take("fees")) {
        if (fees->kind == Json::Kind::string && fees->text == "none")
            remove_fees(fields, genesis.fees);
        else
            parse_fees(diagnostics, *fees, genesis.fees);
    }
    if (const Json* parameters = fields.take("parameters"))
        parse_parameters(diagnostics, *parameters, genesis.parameters);
    fields.require({"members"});
    if (const Json* members = fields.take("members", Json::Kind::array))
        parse_members(diagnostics, *members, genesis.members);
    fields.finish();
}

/// `accounts` may have some already.
Genesis parse_top(GenesisDiagnostics& diagnostics, const Json& json, AllocBuilder& accounts) {
    Genesis genesis;
    GenesisFields fields(diagnostics, json, "");
    fields.require({"config", "holdfast"});
    if (const Json* config = fields.take("config")) parse_config(diagnostics, *config, genesis);
    fields.number("timestamp", genesis.timestamp);
    fields.number("gasLimit", genesis.gas_limit);
    fields.address("coinbase", genesis.coinbase);
    fields.fixed("mixhash", genesis.mix_hash);  // as older versions of geth wrote it
    fields.fixed("mixHash", genesis.mix_hash);
    fields.bytes("extraData", genesis.extra_data);
    fields.number("baseFeePerGas", genesis.fees.base_fee_initial);
    if (const Json* alloc = fields.take("alloc", Json::Kind::object))
        for (const JsonField& field : alloc->fields) accounts.add(field);
    genesis.alloc = accounts.finish(diagnostics);
    if (const Json* holdfast = fields.take("holdfast"))
        parse_holdfast(diagnostics, *holdfast, genesis);
    // geth's files always have these two fields, which have no meaning here.
    for (const auto* name : {"difficulty", "nonce"}) {
        U256 ignored;
        if (fields.take(name) != nullptr) fields.number(name, ignored);
    }
    for (const auto* name : {"number", "gasUsed", "blobGasUsed", "excessBlobGas", "parentHash"})
        fields.must_be_zero(name);
    fields.finish();
    return genesis;
}

/// Refuses an unchanged genesis of geth or Besu, instead of listing everything that it lacks.
Status refuse_foreign(const Json& json) {
    const bool has_accounts = json.find("alloc") != nullptr || json.find("accounts") != nullptr;
    if (json.find("holdfast") != nullptr || !has_accounts) return {};
    const Json* config = json.find("config");
    const Json* chain_id = config == nullptr ? nullptr : config->find("chainId");
    const auto number = chain_id == nullptr ? std::nullopt : U256::parse(chain_id->text);
    return fail(errc::genesis_foreign,
                fmt::format("there is no object \"holdfast\", so this is a genesis of geth's or "
                            "Besu's kind. To begin a ledger with its accounts: holdfast init --out "
                            "FOLDER --state FILE{}",
                            number ? " --chain-id " + number->to_decimal() : ""));
}

Result<Genesis> genesis_from(const Json& json, AllocBuilder& accounts,
                             GenesisDiagnostics& diagnostics) {
    TRY(refuse_foreign(json));
    Genesis genesis = parse_top(diagnostics, json, accounts);
    check_genesis(genesis, diagnostics);
    if (auto error = diagnostics.error()) return std::unexpected(std::move(*error));
    return genesis;
}

}  // namespace

Result<Genesis> read_genesis(std::string_view file, GenesisDiagnostics& diagnostics) {
    if (file.size() > genesis_bytes_max)
        return fail(errc::genesis_malformed,
                    fmt::format("{} bytes, at most {}", file.size(), genesis_bytes_max));
    const auto text = TRY(saved_text(file, errc::genesis_malformed));
    const GenesisDiagnostics before = diagnostics;
    AllocBuilder accounts(before);
    const auto tree = TRY(parse_json(
        text, genesis_depth_max,
        {.object = "alloc", .take = [&](const JsonField& field) { accounts.add(field); }}));
    auto genesis = genesis_from(tree, accounts, diagnostics);
    if (genesis || !accounts.has_duplicate()) return genesis;
    // Is it one name twice, or one account with two names? Only a list of all names shows it.
    const auto whole = TRY(parse_json(text, genesis_depth_max));
    diagnostics = before;
    AllocBuilder again(before);
    return genesis_from(whole, again, diagnostics);
}

Result<Genesis> parse_genesis(std::string_view json) {
    GenesisDiagnostics diagnostics;
    return read_genesis(json, diagnostics);
}

Result<Genesis> genesis_from(const Json& json) {
    GenesisDiagnostics diagnostics;
    AllocBuilder accounts(diagnostics);
    return genesis_from(json, accounts, diagnostics);
}

}  // namespace holdfast::chain
