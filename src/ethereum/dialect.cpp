// Names of clients and engines, and a dialect as it is stored.
#include "ethereum/dialect.h"

#include <algorithm>
#include <array>

namespace holdfast::ethereum {
namespace {

constexpr std::array<std::string_view, 3> client_names{"geth", "goquorum", "besu"};
constexpr std::array<std::string_view, 6> engine_names{"proof of work", "Clique",   "Istanbul",
                                                       "QBFT",          "IBFT 2.0", "Raft"};

void write_optional(ByteWriter& out, const std::optional<Address>& address) {
    out.boolean(address.has_value());
    if (address) out.fixed(*address);
}

std::optional<Address> read_optional(ByteReader& in) {
    return in.boolean() ? std::optional(in.fixed<Address>()) : std::nullopt;
}

U256 read_amount(ByteReader& in) {
    return U256::from_big_endian(in.raw(Hash32::size_bytes)).value_or(U256{});
}

}  // namespace

std::string_view to_string(Client client) {
    return client_names.at(static_cast<size_t>(client));
}

std::optional<Client> client_from(std::string_view name) {
    const auto* const found = std::ranges::find(client_names, name);
    if (found == client_names.end()) return std::nullopt;
    return static_cast<Client>(found - client_names.begin());
}

std::string_view to_string(Engine engine) {
    return engine_names.at(static_cast<size_t>(engine));
}

const Stage& Dialect::at(uint64_t number) const {
    return *std::prev(std::ranges::upper_bound(stages, number, {}, &Stage::since));
}

bool Dialect::agrees_up_to(uint64_t number, Dialect other) const {
    Dialect own = *this;
    for (Dialect* one : {&own, &other})
        std::erase_if(one->stages, [number](const Stage& stage) { return stage.since > number; });
    return own == other;
}

void write_dialect(ByteWriter& out, const Dialect& dialect) {
    out.u8(static_cast<uint8_t>(dialect.client));
    out.boolean(dialect.has_fixed_base_fee);
    out.boolean(dialect.has_system_contracts);
    out.boolean(dialect.merge_difficulty.has_value());
    if (dialect.merge_difficulty) out.raw(dialect.merge_difficulty->to_big_endian());
    out.count(dialect.stages.size());
    for (const Stage& stage : dialect.stages) {
        out.u64(stage.since);
        out.u8(static_cast<uint8_t>(stage.engine));
        out.u64(stage.epoch_blocks);
        out.u64(stage.code_bytes_max);
        out.raw(stage.reward.to_big_endian());
        write_optional(out, stage.reward_account);
        write_optional(out, stage.validator_contract);
        out.count(stage.validators.size());
        for (const Address& validator : stage.validators) out.fixed(validator);
    }
}

Dialect read_dialect(ByteReader& in) {
    Dialect dialect;
    dialect.client = static_cast<Client>(in.u8());
    dialect.has_fixed_base_fee = in.boolean();
    dialect.has_system_contracts = in.boolean();
    if (in.boolean()) dialect.merge_difficulty = read_amount(in);
    dialect.stages.resize(in.count(stages_max));
    for (Stage& stage : dialect.stages) {
        stage.since = in.u64();
        stage.engine = static_cast<Engine>(in.u8());
        stage.epoch_blocks = in.u64();
        stage.code_bytes_max = in.u64();
        stage.reward = read_amount(in);
        stage.reward_account = read_optional(in);
        stage.validator_contract = read_optional(in);
        stage.validators.resize(in.count(validators_max));
        for (Address& validator : stage.validators) validator = in.fixed<Address>();
        if (stage.engine > Engine::raft || stage.epoch_blocks == 0)
            in.fail_with(codec_errc::bad_value);
    }
    if (dialect.client > Client::besu || dialect.stages.empty() ||
        dialect.stages.front().since != 0 ||
        !std::ranges::is_sorted(dialect.stages, {}, &Stage::since))
        in.fail_with(codec_errc::bad_value);
    return dialect;
}

}  // namespace holdfast::ethereum
