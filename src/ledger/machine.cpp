// Connects contracts with the ledger's own: native contracts and block hashes.
#include "ledger/machine.h"

#include "ledger/contracts/block_hashes.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {
namespace {

using evm::Exit;

std::optional<evm::Result> run_native(Host& host, const evm::Message& message, const Rules& rules) {
    const NativeContract* contract = find_native(message.code_address, rules);
    if (contract == nullptr) return std::nullopt;
    if (message.kind == evm::CallKind::delegatecall || message.kind == evm::CallKind::callcode)
        return evm::Result{.exit = Exit::revert,
                           .gas_left = message.gas,
                           .output = abi::encode_revert("works on its own storage only"),
                           .created = {}};
    const size_t before = host.snapshot();
    RunResult run = contract->run(host,
                                  {.caller = message.caller,
                                   .value = message.value,
                                   .data = message.input,
                                   .gas = static_cast<uint64_t>(message.gas)},
                                  rules);
    if (message.is_static && host.snapshot() != before) {
        host.revert_to(before);
        return evm::Result{.exit = Exit::is_static};
    }
    return evm::Result{.exit = run.success ? Exit::output : Exit::revert,
                       .gas_left = message.gas - static_cast<int64_t>(run.gas_used),
                       .output = std::move(run.output),
                       .created = {}};
}

/// The state after block `newest` has the hashes of the blocks before it, each in a slot that
/// others share: only for these may it be asked.
Hash32 existing_block_hash(Host& host, const PastBlocks& existing, Height height) {
    if (height > existing.newest) return {};
    if (const auto hash = existing.reader.block_hash(height)) return *hash;
    // A node that started from a snapshot may not have the block.
    const uint64_t age = existing.newest - height;
    return age > 0 && age <= block_hashes_kept ? kept_block_hash(host, height.value) : Hash32{};
}

}  // namespace

BlockContext context_of(const chain::Genesis& genesis, const chain::Header& header,
                        WallMillis time_ms) {
    return {.chain_id = genesis.chain_id,
            .number = header.number,
            .timestamp = header.timestamp,
            .time_ms = time_ms,
            .beneficiary = header.beneficiary,
            .gas_limit = header.gas_limit,
            .base_fee = header.base_fee_per_gas,
            .prev_randao = header.prev_randao};
}

evm::Execution begin_execution(Host& host, const EvmContext& machine, const Rules& rules,
                               const Payer& payer, std::vector<Hash32> blob_hashes) {
    const PastBlocks* past = machine.past;
    const auto native = [&rules](Host& its_host, const evm::Message& message) {
        return run_native(its_host, message, rules);
    };
    return {
        host,
        machine.codes,
        {.revision = rules.revision,
         .origin = payer.address,
         .gas_price = payer.gas_price,
         .blob_hashes = std::move(blob_hashes),
         .first_nonce = rules.parameters.first_nonce(),
         .code_bytes_max = rules.parameters.code_bytes_max,
         .time_units_per_second = chain::units_per_second(rules.parameters.timestamp_unit),
         .can_delete_storage = rules.parameters.evm >= chain::Revision::cancun,
         .block_hash =
             [&host, past, existing = machine.existing](uint64_t number) {
                 if (existing != nullptr)
                     return existing_block_hash(host, *existing, Height(number));
                 if (past == nullptr || Height(number) > past->newest)
                     return kept_block_hash(host, number);
                 return past->reader.block_hash(Height(number)).value_or(Hash32{});
             },
         .run_native = past != nullptr ? decltype(evm::TransactionContext::run_native){} : native,
         .moved = machine.moved,
         .tracer = machine.tracer,
         .frames = machine.frames}};
}

}  // namespace holdfast::ledger
