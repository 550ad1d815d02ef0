// Builds the header first, as far as it does not depend on execution, and checks it by the rules
// for imported blocks.
#include "imported/explore/block_builder.h"

#include "chain/receipt.h"
#include "ethereum/block.h"
#include "imported/check.h"
#include "imported/execution.h"
#include "ledger/ledger.h"
#include "ledger/simulate/commit_state.h"
#include "ledger/state/live_state.h"

namespace holdfast::imported {
namespace {

using chain::Revision;

/// Each block may change the limit by a small step towards the one that its proposer wants: here,
/// the default of geth's miner.
uint64_t gas_limit_after(uint64_t limit) {
    constexpr uint64_t wanted = 60'000'000, step = 1'024;
    const uint64_t most = std::max<uint64_t>(limit / step, 1) - 1;
    return limit < wanted ? std::min(limit + most, wanted) : std::max(limit - most, wanted);
}

/// The errors of an import are about a block that exists. This one is only possible.
std::unexpected<Error> refuse_block(const Error& error) {
    return fail(errc::block_refused, error.detail);
}

uint64_t blob_gas_in(const std::vector<Bytes>& transactions) {
    uint64_t blobs = 0;
    for (const Bytes& raw : transactions)
        if (const auto decoded = chain::decode_transaction(raw))
            blobs += decoded->blob_hashes.size();
    return blobs * ethereum::gas_per_blob;
}

/// The part that is known before execution.
Result<ethereum::Block> begin_block(const chain::Header& parent, const ethereum::Forks& forks,
                                    PayloadAttributes attributes) {
    ethereum::Block block;
    chain::Header& header = block.header;
    header.parent_hash = attributes.parent;
    header.ommers_hash = chain::empty_list_hash();
    header.beneficiary = attributes.fee_recipient;
    header.number = parent.number.next();
    header.gas_limit = gas_limit_after(parent.gas_limit);
    header.timestamp = attributes.timestamp;
    header.extra_data = std::move(attributes.extra_data);
    header.prev_randao = attributes.prev_randao;
    header.base_fee_per_gas = ethereum::next_base_fee(parent, forks.at(parent));
    const ethereum::Fork fork = forks.at(header);
    if (fork.revision < Revision::paris)
        return refuse(errc::block_refused, header.number,
                      "comes before the merge, and would need proof of work");
    if (attributes.parent_beacon_block_root.has_value() != (fork.revision >= Revision::cancun))
        return refuse(errc::block_refused, header.number,
                      attributes.parent_beacon_block_root
                          ? "names a parentBeaconBlockRoot before Cancun"
                          : "names no parentBeaconBlockRoot");
    header.parent_beacon_block_root = attributes.parent_beacon_block_root.value_or(Hash32{});
    header.excess_blob_gas = ethereum::next_excess_blob_gas(parent, fork);
    header.blob_gas_used = blob_gas_in(attributes.transactions);
    header.transactions_root = chain::ordered_root(attributes.transactions);
    if (attributes.withdrawals)
        header.withdrawals_root = ethereum::withdrawals_root(*attributes.withdrawals);
    block.transactions = std::move(attributes.transactions);
    block.rest.header_fields = ethereum::header_fields(fork.revision);
    block.rest.withdrawals = std::move(attributes.withdrawals);
    return block;
}

U256 value_of(const ethereum::Block& block, const std::vector<TransactionPtr>& transactions,
              const std::vector<chain::Receipt>& receipts) {
    U256 value;
    const U256& base_fee = block.header.base_fee_per_gas;
    uint64_t gas_before = 0;
    for (size_t i = 0; i < receipts.size(); ++i) {
        const uint64_t gas = receipts[i].cumulative_gas_used - gas_before;
        const auto price = chain::effective_gas_price(transactions[i]->transaction, base_fee);
        value += (price.value_or(base_fee) - base_fee) * U256(gas);
        gas_before += gas;
    }
    return value;
}

}  // namespace

Result<BuiltBlock> build_block(const ledger::LedgerView& reader, const ethereum::Forks& forks,
                               PayloadAttributes attributes) {
    const auto height = reader.height_of(attributes.parent);
    const auto parent = height ? reader.header(*height) : std::nullopt;
    if (!parent || *height < reader.oldest_recent_state())
        return fail(ledger::errc::unknown_height, "no such parent here, or not its state");
    const Hash32 parent_hash = attributes.parent;
    auto block = TRY(begin_block(*parent, forks, std::move(attributes)));
    if (const Status ok = check_block(block, *parent, parent_hash, forks, {}); !ok)
        return refuse_block(ok.error());
    const auto transactions = recover_transactions(block, forks);
    if (!transactions) return refuse_block(transactions.error());

    ledger::PastState before(reader.view(), *height, reader.head());
    ledger::OverriddenState state(before,
                                  ledger::StoredAccounts{reader.view(), *height, reader.head()});
    // Only the genesis file shows whether there are accounts without anything.
    constexpr bool may_have_empty_accounts = true;
    auto executed = execute(block, block.header.beneficiary, *transactions, forks, reader,
                            may_have_empty_accounts, state);
    if (!executed) return refuse_block(executed.error());
    chain::Header& header = block.header;
    header.state_root = ledger::root_with(reader.view(), *height, reader.head(), state);
    header.receipts_root = ethereum::receipts_root(executed->receipts, executed->roots);
    header.requests_hash = executed->requests_hash;
    for (const chain::Receipt& receipt : executed->receipts) {
        header.gas_used = receipt.cumulative_gas_used;
        chain::add_to(header.logs_bloom, receipt.logs_bloom);
    }
    block.hash = ethereum::header_hash(header, block.rest.header_fields);
    const U256 value = value_of(block, *transactions, executed->receipts);
    return BuiltBlock{
        .block = std::move(block), .requests = std::move(executed->requests), .value = value};
}

}  // namespace holdfast::imported
