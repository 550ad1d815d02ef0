// The rules that a genesis must fulfil.
#include "chain/genesis/genesis.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <set>

#include "base/check.h"
#include "chain/account.h"
#include "chain/genesis/genesis_engines.h"
#include "chain/genesis/genesis_lists.h"
#include "chain/genesis/terms.h"

namespace holdfast::chain {
namespace {

constexpr uint64_t gas_limit_min = 5'000;                    // [geth MinGasLimit]
constexpr uint64_t gas_limit_max = (uint64_t{1} << 63) - 1;  // [geth MaxGasLimit]
constexpr uint64_t timestamp_max = 253'402'300'799;          // the end of the year 9999

void check_chain(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    diagnostics.in_range("", {{"config.chainId", genesis.chain_id, 1, chain_id_max},
                              {"timestamp", genesis.timestamp, 0, timestamp_max},
                              {"gasLimit", genesis.gas_limit, gas_limit_min, gas_limit_max},
                              {"holdfast.transactionGasMax", genesis.transaction_gas_max,
                               gas_limit_min, gas_limit_max}});
    if (genesis.extra_data.size() > header_extra_bytes_max)
        diagnostics.invalid(
            "extraData",
            fmt::format("{} bytes, at most {}", genesis.extra_data.size(), header_extra_bytes_max));
    size_t contracts = 0;
    for (const auto& [address, account] : genesis.alloc) {
        if (!account.code.empty()) ++contracts;
        if (account.code.size() > code_bytes_most)
            diagnostics.refuse_before_start(
                "alloc." + to_hex0x(address.view()),
                fmt::format("the code has more than {} bytes, so it fits no snapshot",
                            code_bytes_most));
        if (account.nonce == std::numeric_limits<uint64_t>::max())
            diagnostics.invalid("alloc." + to_hex0x(address.view()), "no nonce is left [EIP-2681]");
    }
    if (!genesis.supply()) diagnostics.invalid("alloc", "the balances together exceed 2^256-1");
    if (contracts > 0 && !genesis.rules.runs_contracts())
        diagnostics.warn("alloc",
                         fmt::format("{} of the accounts have code, which does not run by the "
                                     "rules {} that the ledger begins with",
                                     contracts, genesis.rules.number));
}

void check_fees(const FeeRules& fees, GenesisDiagnostics& diagnostics) {
    visit_fees(fees, RangeCheck{diagnostics, "holdfast.fees."});
    if (fees.base_fee_initial.bit_length() > base_fee_bits_max)
        diagnostics.invalid("baseFeePerGas", "is over 2^128-1");
    if (!fees.base_fee_fixed && fees.base_fee_min > fees.base_fee_initial)
        diagnostics.invalid("holdfast.fees.baseFeeMin", "is above baseFeePerGas");
}

void check_parameters(const Parameters& parameters, GenesisDiagnostics& diagnostics) {
    RangeCheck in_range{diagnostics, "holdfast.parameters."};
    visit_parameters(parameters, in_range);
    visit_later_parameters(parameters, in_range);
    // After one lost heartbeat, the leader must not count as dead. [Raft §5.6]
    if (in_range.numbers_fit && parameters.heartbeat_ms * 2 >= parameters.election_timeout_ms)
        diagnostics.invalid("holdfast.parameters.heartbeatMs",
                            fmt::format("{}, twice, is not below electionTimeoutMs {}",
                                        parameters.heartbeat_ms, parameters.election_timeout_ms));
}

/// Without that of contracts. Imported accounts are not known here, so all of them count.
U256 money_for_gas(const Genesis& genesis) {
    const auto supply = genesis.supply();
    if (!supply) return {};
    U256 money = *supply;
    for (const auto& [address, account] : genesis.alloc) {
        const Bytes& code = account.code;
        const bool has_key = code.empty() ? account.storage.empty() : delegate_of(code).has_value();
        if (!has_key) money = money - account.balance;
    }
    return money;
}

/// A ledger that runs keeps its genesis, whatever is in it. One for development may have any value.
void check_effects(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    const auto report = [&](std::string_view place, std::string_view why) {
        if (genesis.rules.limits_by_effect() && !genesis.dev)
            diagnostics.refuse_before_start(place, why);
        else
            diagnostics.warn(place, why);
    };
    for (const LimitViolation& one : excesses_of(terms_of(genesis), genesis.engine))
        report(fmt::format("{}{}", one.object, one.name), one.why);
    const U256 reserve = vote_reserve(idle_base_fee(genesis.fees), genesis.members.members.size());
    if (genesis.rules.changes_parameters() && !genesis.is_pow() && money_for_gas(genesis) < reserve)
        report("alloc", fmt::format("a vote needs {} wei for gas, and no account has as much: give "
                                    "the operators money, or make gas free",
                                    reserve.to_decimal()));
}

/// "host:port", printable, with brackets around an IPv6 address.
bool is_endpoint(std::string_view text) {
    if (text.size() > endpoint_bytes_max) return false;
    const size_t colon = text.rfind(':');
    if (colon == std::string_view::npos || colon == 0) return false;
    const std::string_view host = text.substr(0, colon);
    const std::string_view port = text.substr(colon + 1);
    const auto printable = [](char c) { return c > ' ' && c <= '~' && c != '"' && c != '\\'; };
    if (!std::ranges::all_of(host, printable)) return false;
    if (host.find(':') != std::string_view::npos && !(host.front() == '[' && host.back() == ']'))
        return false;
    uint16_t number = 0;
    const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), number);
    return error == std::errc{} && end == port.data() + port.size() && number != 0 &&
           port.front() != '0';
}

/// Checks each member by itself, and against those before it.
class MemberCheck {
  public:
    MemberCheck(EngineKind engine, GenesisDiagnostics& diagnostics)
        : weight_min_(member_weight_min(engine)), diagnostics_(diagnostics) {}

    void check(const Member& member) {
        const std::string place = fmt::format("holdfast.members, id {}", member.id);
        if (member.id == NodeId{}) diagnostics_.invalid(place, "0 stands for no member");
        if (member.id <= previous_) diagnostics_.invalid(place, "stands twice or out of order");
        previous_ = member.id;
        if (member.voting_key.is_zero() || member.transport_key.is_zero())
            diagnostics_.invalid(place, "a key of zeros is no key");
        // If a key had two purposes, or belonged to two members, a signature could be used where it
        // was not meant.
        const bool is_new = keys_.insert(member.voting_key).second;
        if (!keys_.insert(member.transport_key).second || !is_new)
            diagnostics_.invalid(place,
                                 "votingKey and transportKey must differ from each other and from "
                                 "every other member's");
        if (member.operator_account.is_zero())
            diagnostics_.invalid(place, "the account of zeros cannot approve");
        if (!is_endpoint(member.endpoint))
            diagnostics_.invalid(place, "\"" + member.endpoint + "\" is not host:port");
        if (!endpoints_.insert(member.endpoint).second)
            diagnostics_.invalid(place, "another member has the endpoint " + member.endpoint);
        diagnostics_.in_range(place, {{" weight", member.weight, weight_min_, member_weight_max}});
    }

  private:
    uint64_t weight_min_;
    GenesisDiagnostics& diagnostics_;
    NodeId previous_;
    std::set<crypto::NodePublicKey> keys_;
    std::set<std::string_view> endpoints_;
};

void check_hosted(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    if (genesis.engine != EngineKind::hosted) return;
    if (genesis.hosted.ledger.is_zero())
        diagnostics.invalid("holdfast.hosted.ledger", "no ledger has such a block 0");
    if (genesis.hosted.inbox.is_zero())
        diagnostics.invalid("holdfast.hosted.inbox", "no contract has this address");
}

void check_moving_in(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    constexpr uint64_t last_block_max = uint64_t{1} << 48;  // exact in JSON, with all later blocks
    const Parameters& parameters = genesis.parameters;
    for (const auto& [place, is_used] :
         {std::pair{"holdfast.parameters.evm", parameters.evm != Parameters{}.evm},
          {"holdfast.parameters.timestampUnit", parameters.timestamp_unit != TimeUnit::seconds},
          {"holdfast.previous", genesis.previous.has_value()}})
        if (is_used && !genesis.rules.continues_networks())
            diagnostics.invalid(place, "needs \"rules\": 9 or newer");
    if (!genesis.previous) return;
    const auto& [last, hashes] = *genesis.previous;
    if (!diagnostics.in_range("holdfast.previous.", {{"lastBlock", last.value, 0, last_block_max}}))
        return;
    const uint64_t needed = std::min(last.value + 1, PreviousChain::hashes_max);
    if (hashes.size() != needed)
        diagnostics.invalid("holdfast.previous.hashes",
                            fmt::format("{} of them, and {} are needed", hashes.size(), needed));
    if (genesis.is_pow() || genesis.traits().is_private || genesis.has_stakes() ||
        parameters.part != 0)
        diagnostics.invalid(
            "holdfast.previous",
            "needs the engine raft, paxos, or bft with the policy poa, and no part");
}

void check_members(const MemberSet& set, EngineKind engine, GenesisDiagnostics& diagnostics) {
    if (set.epoch != 0) diagnostics.invalid("holdfast.members", "the epoch of a genesis is 0");
    if (set.members.empty()) diagnostics.invalid("holdfast.members", "there must be at least one");
    if (set.members.size() > members_max)
        return diagnostics.invalid("holdfast.members", fmt::format("at most {}", members_max));
    MemberCheck one(engine, diagnostics);
    for (const Member& member : set.members) one.check(member);
    if (set.total_weight() == 0)
        diagnostics.invalid("holdfast.members", "no member has any weight");
}

}  // namespace

TxRules Genesis::tx_rules() const {
    return {
        .chain_id = chain_id,
        .require_chain_id = !allow_unprotected,
        .gas_limit_max = transaction_gas_max,
        .code_bytes_max = parameters.code_bytes_max,
        .bytes_max =
            engine == EngineKind::hosted ? private_transaction_bytes_max : transaction_bytes_max,
        .revision = parameters.evm,
        .newest_type = parameters.evm < Revision::prague ? TxType::dynamic_fee : newest_tx_type};
}

QuorumRule quorum_rule_of(EngineKind engine) {
    switch (engine) {
        case EngineKind::raft:
        case EngineKind::paxos:
        case EngineKind::hosted:
            return QuorumRule::majority;
        case EngineKind::bft:
        case EngineKind::pow:
            return QuorumRule::two_thirds;
    }
    return QuorumRule::two_thirds;
}

std::optional<U256> Genesis::supply() const {
    if (alloc_summary) return alloc_summary->supply;
    std::optional<U256> sum = imported ? imported->supply : U256{};
    for (const auto& [address, account] : alloc)
        if (sum) sum = checked_add(*sum, account.balance);
    return sum;
}

Genesis without_accounts(Genesis genesis) {
    const auto supply = genesis.supply();
    CHECK(supply.has_value(), "a valid genesis has no more money than fits");
    genesis.alloc_summary = {.genesis_hash = genesis_hash(genesis), .supply = *supply};
    genesis.alloc.clear();
    return genesis;
}

void check_genesis(const Genesis& genesis, GenesisDiagnostics& diagnostics) {
    if (genesis.rules.number == 0 || genesis.rules > newest_rules)
        diagnostics.invalid("holdfast.rules",
                            fmt::format("{}, and this program knows 1 to {}: install a newer one",
                                        genesis.rules.number, newest_rules.number));
    // A field that could not be read has its default now, so do not check rules about it.
    const auto was_read = [&](std::initializer_list<std::string_view> places) {
        return std::ranges::none_of(places,
                                    [&](auto place) { return diagnostics.is_wrong(place); });
    };
    check_chain(genesis, diagnostics);
    if (was_read({"baseFeePerGas", "holdfast.fees"})) check_fees(genesis.fees, diagnostics);
    if (was_read({"holdfast.parameters"})) check_parameters(genesis.parameters, diagnostics);
    if (genesis.parameters.part != 0 && !genesis.rules.links_ledgers())
        diagnostics.invalid("holdfast.parameters.part", "needs \"rules\": 5 or newer");
    if (was_read({"holdfast.members"})) check_members(genesis.members, genesis.engine, diagnostics);
    if (was_read({"alloc", "holdfast.pow"})) check_pow(genesis, diagnostics);
    if (was_read({"holdfast.engine", "holdfast.bft"})) check_bft(genesis, diagnostics);
    if (was_read({"holdfast.engine", "holdfast.hosted"})) check_hosted(genesis, diagnostics);
    if (was_read({"holdfast.previous"})) check_moving_in(genesis, diagnostics);
    if (!diagnostics.error()) check_effects(genesis, diagnostics);
}

Status validate_genesis(const Genesis& genesis) {
    GenesisDiagnostics diagnostics;
    check_genesis(genesis, diagnostics);
    if (auto error = diagnostics.error()) return std::unexpected(std::move(*error));
    return {};
}

std::string_view to_string(EngineKind kind) {
    switch (kind) {
        case EngineKind::raft:
            return "raft";
        case EngineKind::paxos:
            return "paxos";
        case EngineKind::bft:
            return "bft";
        case EngineKind::pow:
            return "pow";
        case EngineKind::hosted:
            return "hosted";
    }
    return "";
}

std::optional<EngineKind> engine_kind_from(std::string_view name) {
    for (const auto kind : {EngineKind::raft, EngineKind::paxos, EngineKind::bft, EngineKind::pow,
                            EngineKind::hosted}) {
        if (name == to_string(kind)) return kind;
    }
    return std::nullopt;
}

}  // namespace holdfast::chain
