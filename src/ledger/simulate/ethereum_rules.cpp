// [EIP-4788, EIP-2935, EIP-7685, EIP-6110, EIP-7002, EIP-7251]
#include "ledger/simulate/ethereum_rules.h"

#include "base/codec.h"
#include "crypto/hash.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/simulate/dao_accounts.h"

namespace holdfast::ledger {
namespace {

using chain::Revision;

constexpr std::string_view forks_key = "ethereum_forks";  // in addition to a ledger's keys

constexpr Address beacon_roots{{0x00, 0x0f, 0x3d, 0xf6, 0xd7, 0x32, 0x80, 0x7e, 0xf1, 0x31,
                                0x9f, 0xb7, 0xb8, 0xbb, 0x85, 0x22, 0xd0, 0xbe, 0xac, 0x02}};
constexpr Address withdrawal_requests{{0x00, 0x00, 0x09, 0x61, 0xef, 0x48, 0x0e, 0xb5, 0x5e, 0x80,
                                       0xd1, 0x9a, 0xd8, 0x35, 0x79, 0xa6, 0x4c, 0x00, 0x70, 0x02}};
constexpr Address consolidation_requests{{0x00, 0x00, 0xbb, 0xdd, 0xc7, 0xce, 0x48,
                                          0x86, 0x42, 0xfb, 0x57, 0x9f, 0x8b, 0x00,
                                          0xf3, 0xa5, 0x90, 0x00, 0x72, 0x51}};

bool has_code(Host& host, const Address& contract) {
    return host.account(contract).code_hash != chain::new_account().code_hash;
}

/// A call without a sender's transaction, and free of charge.
evm::Result call_by_system(JournaledState& state, const Rules& rules, const EvmContext& machine,
                           const Address& contract, ByteView input) {
    constexpr int64_t gas = 30'000'000;
    Address system;
    system.bytes.fill(0xff);
    system.bytes.back() = 0xfe;
    evm::Execution execution =
        begin_execution(state, machine, rules, {.address = system, .gas_price = {}});
    evm::Result result = execution.run({.gas = gas,
                                        .caller = system,
                                        .recipient = contract,
                                        .code_address = contract,
                                        .value = {},
                                        .input = input,
                                        .salt = {}});
    execution.remove_destroyed();
    state.end_transaction();
    return result;
}

void move_dao_money(OverriddenState& state, const BlockContext& context, bool creates_accounts) {
    const std::vector<Address> accounts = dao_accounts();
    JournaledState moved(state, context);
    for (const Address& account : accounts) {
        const U256 balance = moved.account(account).balance;
        moved.take_balance(account, balance);
        moved.add_balance(dao_refunds, balance);
    }
    state.lay(moved);
    for (const Address& account : accounts) state.touch(account, creates_accounts);
    state.touch(dao_refunds, creates_accounts);
}

constexpr size_t word = 32;

/// Reads a dynamic field of the event, whose position and size are fixed.
bool take_field(ByteView data, size_t index, size_t at, size_t size, Bytes& out) {
    const auto number = [&](size_t place) {
        return U256::from_big_endian(data.subspan(place, word)).value_or(U256{});
    };
    if (number(index * word) != U256(at) || number(at) != U256(size)) return false;
    append(out, data.subspan(at + word, size));
    return true;
}

/// All deposits in the logs. Null: a log has another format. [EIP-6110]
std::optional<Bytes> deposits_in(const std::vector<chain::Receipt>& receipts,
                                 const Address& contract) {
    static const Hash32 event =
        crypto::keccak256(view_of("DepositEvent(bytes,bytes,bytes,bytes,bytes)"));
    constexpr size_t event_bytes = 576;
    Bytes deposits;
    for (const chain::Receipt& receipt : receipts)
        for (const chain::Log& log : receipt.logs) {
            if (log.address != contract || log.topics.empty() || log.topics.front() != event)
                continue;
            const bool is_good = log.data.size() == event_bytes &&
                                 take_field(log.data, 0, 160, 48, deposits) &&  // public key
                                 take_field(log.data, 1, 256, 32, deposits) &&  // credentials
                                 take_field(log.data, 2, 320, 8, deposits) &&   // amount
                                 take_field(log.data, 3, 384, 96, deposits) &&  // signature
                                 take_field(log.data, 4, 512, 8, deposits);     // index
            if (!is_good) return std::nullopt;
        }
    return deposits;
}

}  // namespace

std::span<const SystemContract> system_contracts() {
    static const std::array all{
        SystemContract{"BEACON_ROOTS_ADDRESS", beacon_roots, Revision::cancun},
        SystemContract{"CONSOLIDATION_REQUEST_PREDEPLOY_ADDRESS", consolidation_requests,
                       Revision::prague},
        SystemContract{"HISTORY_STORAGE_ADDRESS", block_hashes_address(), Revision::prague},
        SystemContract{"WITHDRAWAL_REQUEST_PREDEPLOY_ADDRESS", withdrawal_requests,
                       Revision::prague}};
    return all;
}

std::optional<ethereum::Forks> forks_in(const env::StateView& view) {
    const auto record = view.get(env::Column::meta, view_of(forks_key));
    return record ? ethereum::decode_forks(*record) : std::nullopt;
}

env::BatchItem record_of(const ethereum::Forks& forks) {
    return {env::Column::meta, to_bytes(forks_key), ethereum::encode_forks(forks)};
}

BlockContext context_of(const ethereum::Forks& forks, const chain::Header& header) {
    const ethereum::Fork fork = forks.at(header);
    return {.chain_id = forks.chain_id,
            .number = header.number,
            .timestamp = header.timestamp,
            .time_ms = header.timestamp * 1000,
            .beneficiary = header.beneficiary,
            .gas_limit = header.gas_limit,
            .base_fee = header.base_fee_per_gas,
            // The same instruction returned the difficulty before. [EIP-4399]
            .prev_randao = fork.revision >= Revision::paris
                               ? header.prev_randao
                               : Hash32{header.difficulty.to_big_endian()},
            .blob_base_fee = ethereum::blob_base_fee(header.excess_blob_gas, fork.blobs)};
}

Rules rules_of(const ethereum::Forks& forks, const chain::Header& header) {
    Rules rules;
    rules.set = chain::final_rules;
    rules.revision = forks.at(header).revision;
    return rules;
}

void begin_ethereum_block(OverriddenState& state, const ethereum::Forks& forks,
                          const chain::Header& header, const EvmContext& machine) {
    const Rules rules = rules_of(forks, header);
    const BlockContext context = context_of(forks, header);
    if (forks.dao_fork == header.number.value)
        move_dao_money(state, context, rules.revision < Revision::spurious_dragon);
    JournaledState first(state, context);
    if (rules.revision >= Revision::cancun && has_code(first, beacon_roots))
        call_by_system(first, rules, machine, beacon_roots, header.parent_beacon_block_root.view());
    if (rules.revision >= Revision::prague && has_code(first, block_hashes_address()))
        call_by_system(first, rules, machine, block_hashes_address(), header.parent_hash.view());
    state.lay(first);
}

std::optional<std::vector<Bytes>> requests_of_block(JournaledState& state,
                                                    const std::vector<chain::Receipt>& receipts,
                                                    const ethereum::Forks& forks,
                                                    const Rules& rules, const EvmContext& machine) {
    std::vector<Bytes> all;
    if (rules.revision < Revision::prague) return all;
    const auto deposits = deposits_in(receipts, forks.deposit_contract);
    if (!deposits) return std::nullopt;
    const auto add = [&all](uint8_t type, const Bytes& requests) {
        if (requests.empty()) return;
        append(all.emplace_back(Bytes{type}), requests);
    };
    add(0, *deposits);
    uint8_t type = 1;
    for (const Address& contract : {withdrawal_requests, consolidation_requests}) {
        if (!has_code(state, contract)) return std::nullopt;
        const evm::Result result = call_by_system(state, rules, machine, contract, {});
        if (!result.success()) return std::nullopt;
        add(type++, result.output);
    }
    return all;
}

Hash32 requests_hash(const std::vector<Bytes>& requests, const Rules& rules) {
    if (rules.revision < Revision::prague) return {};
    Bytes hashes;
    for (const Bytes& request : requests) append(hashes, crypto::sha256(request).view());
    return crypto::sha256(hashes);
}

U256 block_reward(Revision revision) {
    const U256 ether = 1'000'000'000'000'000'000;
    return ether * U256(revision < Revision::byzantium        ? 5
                        : revision < Revision::constantinople ? 3
                        : revision < Revision::paris          ? 2
                                                              : 0);
}

}  // namespace holdfast::ledger
