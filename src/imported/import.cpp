// Stores what a ledger stores of a block, and in addition what only such blocks have.
#include "imported/import.h"

#include <algorithm>

#include "env/memory_store.h"
#include "ethereum/block.h"
#include "imported/check.h"
#include "imported/execution.h"
#include "ledger/history/block_records.h"
#include "ledger/simulate/commit_state.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/state/live_state.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::imported {
namespace {

using chain::Revision;
using env::Column;
using ledger::keys::BlockPart;

void put_block(env::Batch& batch, const ethereum::Block& block,
               const std::vector<TransactionPtr>& transactions, const Executed& executed) {
    const Height height = block.header.number;
    const ledger::BlockRecords records{
        .header = ledger::encode_header_record(block.hash, block.header),
        .body = ledger::encode_body(transactions),
        .receipts = ledger::encode_receipts(executed.receipts)};
    for (env::BatchItem& item : ledger::index_of(height, records)) batch.push_back(std::move(item));
    const auto put = [&](BlockPart part, Bytes value) {
        batch.push_back({Column::blocks, ledger::keys::block_part(part, height), std::move(value)});
    };
    put(BlockPart::body, records.body);
    put(BlockPart::receipts, records.receipts);
    put(BlockPart::checkpoint, ethereum::encode_rest(block.rest));
    batch.push_back(
        {Column::meta, to_bytes(ledger::keys::head), ledger::encode_head({height, block.hash})});
}

/// The first difference.
std::string difference(const chain::Header& header, const Executed& executed,
                       const Hash32& state_root) {
    const uint64_t gas_used =
        executed.receipts.empty() ? 0 : executed.receipts.back().cumulative_gas_used;
    if (gas_used != header.gas_used)
        return fmt::format("gas used is {}, and its header says {}", gas_used, header.gas_used);
    const auto hashes = [](std::string_view what, const Hash32& ours, const Hash32& its) {
        return fmt::format("{} is {}, and its header says {}", what, to_hex0x(ours.view()),
                           to_hex0x(its.view()));
    };
    const Hash32 receipts = ethereum::receipts_root(executed.receipts, executed.roots);
    if (receipts != header.receipts_root)
        return hashes("the receipts root", receipts, header.receipts_root);
    chain::Bloom bloom;
    for (const chain::Receipt& receipt : executed.receipts)
        chain::add_to(bloom, receipt.logs_bloom);
    if (bloom != header.logs_bloom) return "the logs bloom is not what its header says";
    if (executed.requests_hash != header.requests_hash)
        return hashes("the requests hash", executed.requests_hash, header.requests_hash);
    if (state_root != header.state_root)
        return hashes("the state root", state_root, header.state_root);
    return {};
}

bool is_bare(const std::pair<const Address, chain::GenesisAccount>& given) {
    const chain::GenesisAccount& account = given.second;
    return account.balance.is_zero() && account.nonce == 0 && account.code.empty();
}

/// Writes the accounts of the genesis over a state without any.
void apply_alloc(const ethereum::Genesis& genesis, ledger::OverriddenState& state) {
    std::vector<ledger::AccountOverride> accounts;
    for (const auto& [address, given] : genesis.alloc) {
        ledger::AccountOverride& account = accounts.emplace_back();
        account.address = address;
        account.balance = given.balance;
        account.nonce = given.nonce;
        if (!given.code.empty()) account.code = given.code;
        for (const auto& [key, value] : given.storage)
            account.slots[key] = U256::from_big_endian(value.view()).value_or(U256{});
    }
    state.lay(accounts);
    for (const auto& given : genesis.alloc)
        if (is_bare(given)) state.touch(given.first, true);
}

/// Block 0. Adds its records to `batch`.
ethereum::Block first_block(const ethereum::Genesis& genesis, env::Batch& batch) {
    const env::MemoryStore nothing;
    ledger::PastState no_state(nothing, Height{}, Height{});
    ledger::OverriddenState state(no_state);
    apply_alloc(genesis, state);
    ledger::UndoRecorder undo;
    ethereum::Block block{.header = genesis.header, .hash = {}, .transactions = {}, .rest = {}};
    chain::Header& header = block.header;
    header.state_root = ledger::commit_state(nothing, state, undo, batch);
    header.ommers_hash = chain::empty_list_hash();
    header.transactions_root = header.receipts_root = chain::empty_trie_root();
    const Revision revision = genesis.forks.at(header).revision;
    if (revision < Revision::london) header.base_fee_per_gas = {};
    if (revision >= Revision::shanghai) {
        header.withdrawals_root = chain::empty_trie_root();
        block.rest.withdrawals.emplace();
    }
    if (revision >= Revision::prague) header.requests_hash = chain::empty_requests_hash();
    block.rest.header_fields = ethereum::header_fields(revision);
    block.hash = ethereum::header_hash(header, block.rest.header_fields);
    put_block(batch, block, {}, {});
    return block;
}

}  // namespace

Import::Import(env::StateStore& store, const ethereum::Genesis& genesis)
    : store_(store),
      forks_(genesis.forks),
      work_(genesis.work),
      has_empty_accounts_(forks_.at(genesis.header).revision < Revision::spurious_dragon ||
                          std::ranges::any_of(genesis.alloc, is_bare)) {}

Result<std::unique_ptr<Import>> Import::open(env::StateStore& store,
                                             const ethereum::Genesis& genesis) {
    std::unique_ptr<Import> import(new Import(store, genesis));
    env::Batch batch;
    const ethereum::Block first = first_block(genesis, batch);
    if (store.get(Column::meta, view_of(ledger::keys::genesis))) {
        TRY(import->resume(first.hash));
        return import;
    }
    batch.push_back({Column::meta, to_bytes(ledger::keys::genesis), to_bytes(first.hash.view())});
    for (const auto& [key, number] : {std::pair{ledger::keys::lowest_block, uint64_t{0}},
                                      {ledger::keys::state_from, 0},
                                      {ledger::keys::undo_from, 1},
                                      {ledger::keys::past_from, 0},
                                      {ledger::keys::no_small_nodes, ledger::keys::of_all_tries}})
        batch.push_back({Column::meta, to_bytes(key), ledger::encode_number(number)});
    batch.push_back(ledger::record_of(genesis.forks));
    store.write(std::move(batch));
    import->head_ = first.header;
    import->head_hash_ = first.hash;
    return import;
}

// Future forks may be added once they are agreed on. Past ones must be the same.
Status Import::resume(const Hash32& genesis) {
    const ledger::LedgerView reader = ledger::reader_at_head(store_);
    const auto head = reader.header(reader.head());
    const auto hash = reader.block_hash(reader.head());
    const auto known = ledger::forks_in(store_);
    if (!known || !head || !hash)
        return fail(ethereum::errc::other_chain, "what is in the folder is no chain of Ethereum's");
    if (reader.genesis() != genesis)
        return fail(ethereum::errc::other_chain,
                    fmt::format("block 0 is {} there, and {} by this genesis file",
                                to_hex0x(reader.genesis().view()), to_hex0x(genesis.view())));
    const uint64_t begin = reader.header(Height{}).value_or(chain::Header{}).timestamp;
    if (known->id(genesis, begin, *head) != forks_.id(genesis, begin, *head))
        return fail(ethereum::errc::other_chain, "the blocks there were executed by other forks");
    head_ = *head;
    head_hash_ = *hash;
    if (*known != forks_) store_.write({ledger::record_of(forks_)});
    return {};
}

Status Import::add(ByteView bytes) {
    auto block = ethereum::decode_block(bytes);
    if (!block && block.error().code == ethereum::errc::unsupported)
        return refuse(ethereum::errc::unsupported, head().next(), block.error().detail);
    if (!block)
        return fail(ethereum::errc::malformed, fmt::format("what should be block {}: {}",
                                                           head().next(), describe(block.error())));
    const chain::Header& header = block->header;
    const ledger::LedgerView reader = ledger::reader_at_head(store_);
    if (header.number <= head() && reader.block_hash(header.number) == block->hash) return {};
    TRY(check_block(*block, head_, head_hash_, forks_, work_));
    TRY(check_ommers(*block, reader, forks_, work_));
    const auto transactions = TRY(recover_transactions(*block, forks_));

    ledger::PastState before(store_, head(), head());
    ledger::OverriddenState state(before, ledger::StoredAccounts{store_, head(), head()});
    auto executed = TRY(execute(*block, transactions, forks_, reader, has_empty_accounts_, state));
    env::Batch batch;
    ledger::UndoRecorder undo(ledger::past_from(store_).has_value());
    const Hash32 root = ledger::commit_state(store_, state, undo, batch);
    if (const std::string wrong = difference(header, executed, root); !wrong.empty())
        return refuse(ethereum::errc::wrong_result, header.number, wrong);
    block->rest.roots = executed.roots;
    put_block(batch, *block, transactions, executed);
    undo.finish(header.number, batch);
    store_.write(std::move(batch));
    head_ = header;
    head_hash_ = block->hash;
    return {};
}

}  // namespace holdfast::imported
