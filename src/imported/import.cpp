// Stores what a ledger stores of a block, and in addition what only such blocks have.
#include "imported/import.h"

#include <algorithm>

#include "env/memory_store.h"
#include "ethereum/block.h"
#include "imported/check.h"
#include "imported/execution.h"
#include "ledger/contracts/abi.h"
#include "ledger/history/block_records.h"
#include "ledger/simulate/commit_state.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/simulate.h"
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

/// Adds the block's number to an error.
template <class Value>
Result<Value> about(const chain::Header& header, Result<Value> result) {
    if (result) return result;
    return refuse(result.error().code, header.number, result.error().detail);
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
Result<ethereum::Block> first_block(const ethereum::Genesis& genesis, env::Batch& batch) {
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
    block.hash =
        TRY(about(header, ethereum::block_hash(header, block.rest.header_fields, genesis.forks)));
    put_block(batch, block, {}, {});
    return block;
}

// What the import must remember besides blocks and state. It is written with each block.

constexpr std::string_view progress_key = "import_progress";

struct Progress {
    ImportFindings findings;
    Validators validators;
};

env::BatchItem record_of(const ImportFindings& findings, const Validators& validators) {
    ByteWriter out;
    out.u64(findings.unsealed_blocks);
    out.u64(findings.weak_blocks);
    out.u64(findings.first_weak.value);
    out.u64(findings.private_transactions);
    validators.write(out);
    return {Column::meta, to_bytes(progress_key), out.take()};
}

/// Null: the record is damaged. Earlier releases wrote none, and checked no seals.
std::optional<Progress> progress_in(const env::StateView& store) {
    const auto record = store.get(Column::meta, view_of(progress_key));
    if (!record)
        return Progress{{.unsealed_blocks = ledger::reader_at_head(store).head().value}, {}};
    ByteReader in(*record);
    Progress progress{.findings = {in.u64(), in.u64(), Height(in.u64()), in.u64()},
                      .validators = Validators::read(in)};
    return in.finish() ? std::optional(std::move(progress)) : std::nullopt;
}

/// Also the public transactions that stand for a private one: those to GoQuorum's and Besu's
/// precompiled contracts for privacy.
bool stands_for_private(const ethereum::Forks& forks, const chain::Transaction& transaction) {
    const U256 to = U256::from_big_endian(transaction.to.value_or(Address{}).view()).value();
    if (forks.dialect.client == ethereum::Client::besu) return to == U256(0x7d) || to == U256(0x7e);
    return ledger::is_private_transaction(forks, transaction) ||
           (forks.dialect.client == ethereum::Client::goquorum && to == U256(0x7a));
}

Result<std::vector<Address>> validators_of_contract(const ledger::LedgerView& reader,
                                                    const Address& contract) {
    constexpr uint64_t call_gas = 100'000'000;
    const ledger::Call call{.to = contract,
                            .gas_limit = call_gas,
                            .data = ledger::abi::call_to("getValidators()").take()};
    const auto result = TRY(ledger::simulate(reader, {}, reader.head(), call));
    ledger::abi::Decoder in(result.output);
    in.expect(ledger::abi::word_bytes);
    std::vector<Address> all(std::min<uint64_t>(in.number64(), ethereum::validators_max));
    for (Address& one : all) one = in.address();
    if (result.success && in.done()) return all;
    return fail(
        ethereum::errc::wrong_result,
        fmt::format("the contract {} returns no list of validators", to_hex0x(contract.view())));
}

}  // namespace

struct Import::Prepared {
    Result<ethereum::Block> block;
    /// Their errors count only if the block is the next one.
    Status has_hash = {};
    Result<std::optional<ethereum::Seals>> seals = {};
    Result<std::vector<TransactionPtr>> transactions = {};
};

ImportFindings findings_in(const env::StateView& store) {
    return progress_in(store).value_or(Progress{}).findings;
}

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
    const ethereum::Block first = TRY(first_block(genesis, batch));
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
    const auto seals = TRY(about(
        first.header, ethereum::read_seals(first.header, first.rest.header_fields, genesis.forks)));
    if (seals) import->validators_ = Validators(seals->listed, first.header.difficulty);
    batch.push_back(record_of({}, import->validators_));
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
    auto progress = progress_in(store_);
    if (!known || !head || !hash || !progress)
        return fail(ethereum::errc::other_chain, "what is in the folder is no chain of Ethereum's");
    if (reader.genesis() != genesis)
        return fail(ethereum::errc::other_chain,
                    fmt::format("block 0 is {} there, and {} by this genesis file",
                                to_hex0x(reader.genesis().view()), to_hex0x(genesis.view())));
    const uint64_t begin = reader.header(Height{}).value_or(chain::Header{}).timestamp;
    if (known->id(genesis, begin, *head) != forks_.id(genesis, begin, *head))
        return fail(ethereum::errc::other_chain, "the blocks there were executed by other forks");
    if (!known->dialect.agrees_up_to(head->number.value, forks_.dialect))
        return fail(ethereum::errc::other_chain,
                    fmt::format("the blocks there were checked by other settings, as a chain of {}",
                                to_string(known->dialect.client)));
    findings_ = progress->findings;
    validators_ = std::move(progress->validators);
    head_ = *head;
    head_hash_ = *hash;
    if (*known != forks_) store_.write({ledger::record_of(forks_)});
    return {};
}

Status Import::add(ByteView block) {
    return apply(prepare(block));
}

Status Import::add_all(std::span<const Bytes> blocks, Workers& workers, Height last) {
    std::vector<Prepared> prepared(blocks.size());
    workers.for_each(blocks.size(), [&](size_t i) { prepared[i] = prepare(blocks[i]); });
    for (Prepared& one : prepared)
        if (head() < last || (one.block && one.block->header.number <= last))
            TRY(apply(std::move(one)));
    return {};
}

Import::Prepared Import::prepare(ByteView bytes) const {
    Prepared it{.block = ethereum::decode_block(bytes)};
    if (!it.block) return it;
    const chain::Header& header = it.block->header;
    const size_t fields = it.block->rest.header_fields;
    if (forks_.dialect.client != ethereum::Client::geth) {
        const auto hash = about(header, ethereum::block_hash(header, fields, forks_));
        if (!hash) it.has_hash = std::unexpected(hash.error());
        it.block->hash = hash.value_or(Hash32{});
    }
    // So an import that continues passes the blocks that it has without their signatures.
    if (header.number <= head()) return it;
    it.seals = about(header, ethereum::read_seals(header, fields, forks_));
    it.transactions = recover_transactions(*it.block, forks_);
    return it;
}

Result<Validators> Import::next_validators() const {
    const uint64_t number = head().next().value;
    const ethereum::Stage& stage = forks_.dialect.at(number);
    Validators validators = validators_;
    if (stage.validator_contract)
        validators.replace(
            TRY(validators_of_contract(ledger::reader_at_head(store_), *stage.validator_contract)));
    else if (!stage.validators.empty() && std::max<uint64_t>(stage.since, 1) == number)
        validators.replace(stage.validators);
    return validators;
}

Status Import::apply(Prepared it) {
    if (!it.block && it.block.error().code == ethereum::errc::unsupported)
        return refuse(ethereum::errc::unsupported, head().next(), it.block.error().detail);
    if (!it.block)
        return fail(
            ethereum::errc::malformed,
            fmt::format("what should be block {}: {}", head().next(), describe(it.block.error())));
    ethereum::Block& block = *it.block;
    const chain::Header& header = block.header;
    const ledger::LedgerView reader = ledger::reader_at_head(store_);
    if (header.number <= head() && reader.block_hash(header.number) == block.hash) return {};
    TRY(check_block(block, head_, head_hash_, forks_, work_));
    TRY(it.has_hash);
    TRY(check_ommers(block, reader, forks_, work_));
    const auto seals = TRY(std::move(it.seals));
    Validators validators = TRY(about(header, next_validators()));
    ImportFindings findings = findings_;
    if (!seals) ++findings.unsealed_blocks;
    const bool is_weak = seals && forks_.engine_at(header) != ethereum::Engine::clique &&
                         seals->committers.size() < two_thirds_of(validators.all().size());
    if (is_weak && findings.weak_blocks++ == 0) findings.first_weak = header.number;
    TRY(about(header, validators.follow(header, seals, forks_)));
    const auto transactions = TRY(std::move(it.transactions));
    for (const TransactionPtr& one : transactions)
        if (stands_for_private(forks_, one->transaction)) ++findings.private_transactions;

    ledger::PastState before(store_, head(), head());
    ledger::OverriddenState state(before, ledger::StoredAccounts{store_, head(), head()});
    auto executed = TRY(execute(block, seals ? seals->proposer : header.beneficiary, transactions,
                                forks_, reader, has_empty_accounts_, state));
    env::Batch batch;
    ledger::UndoRecorder undo(ledger::past_from(store_).has_value());
    const Hash32 root = ledger::commit_state(store_, state, undo, batch);
    if (const std::string wrong = difference(header, executed, root); !wrong.empty())
        return refuse(ethereum::errc::wrong_result, header.number, wrong);
    block.rest.roots = executed.roots;
    put_block(batch, block, transactions, executed);
    undo.finish(header.number, batch);
    batch.push_back(record_of(findings, validators));
    store_.write(std::move(batch));
    head_ = header;
    head_hash_ = block.hash;
    validators_ = std::move(validators);
    findings_ = findings;
    return {};
}

}  // namespace holdfast::imported
