// Executes every block again, and writes only what that confirms: the source's state is not read.
#include "app/backup/export.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "app/backup/backup.h"
#include "app/backup/export_files.h"
#include "app/config/data_folder.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "imported/import.h"
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/simulate/ethereum_rules.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

/// The copy keeps its state, and only so many of its blocks.
constexpr uint64_t export_prunes_every = 1024;

/// A second ledger, which follows the source block by block.
class SecondExecution {
  public:
    SecondExecution(env::StateStore& store, const chain::Genesis& genesis)
        : store_(store), genesis_(genesis) {}

    Status begin(const ledger::LedgerView& source) {
        TRY(open());
        if (ledger_->head_block().hash != source.block_hash(source.first()))
            return fail(errc::export_differs, fmt::format("block {}", source.first()));
        return ledger_->adopt(ledger::recoveries(source.view()));
    }

    Result<ledger::Executed> follow(const ledger::LedgerView& source, Height height) {
        auto block = source.block(height);
        if (!block) return fail(errc::export_lacks_blocks, fmt::format("block {}", height));
        const auto extra = TRY(chain::extra_of(block->header));
        auto executed = ledger_->execute({.height = height,
                                          .time_ms = extra.time_ms,
                                          .fee_recipient = block->header.beneficiary,
                                          .payload_hash = extra.payload_hash,
                                          .origin = extra.origin,
                                          .checkpoint = {},
                                          .transactions = std::move(block->transactions),
                                          .given = {}});
        if (executed.block.hash != block->hash)
            return fail(errc::export_differs, fmt::format("block {}", height));
        if (executed.is_at_turn) TRY(open());
        if (height.value % export_prunes_every == 0) {
            genesis_.traits().may_roll_back ? ledger::put_final(store_, height)
                                            : ledger::vouch(store_, height);
            ledger_->prune(height);
        }
        return executed;
    }

    [[nodiscard]] const chain::Block& head() const { return ledger_->head_block(); }

  private:
    Status open() {
        ledger_ = TRY(ledger::Ledger::open(store_, genesis_));
        return {};
    }

    env::StateStore& store_;
    const chain::Genesis& genesis_;
    std::unique_ptr<ledger::Ledger> ledger_;
};

/// Returns the last block.
Result<chain::Block> write_history(const ledger::LedgerView& source, const chain::Genesis& genesis,
                                   env::StateStore& copy, const ExportOptions& options) {
    SecondExecution second(copy, genesis);
    TRY(second.begin(source));
    auto file = TRY(NewFile::create(options.out / "history.jsonl", {}));
    TRY(file.add(view_of(history_line(source, {.block = second.head(),
                                               .receipts = {},
                                               .left_out = {},
                                               .members = genesis.members,
                                               .members_changed = true}))));
    const Height last = source.settled();
    for (Height height = source.first().next(); height <= last; ++height) {
        const auto executed = TRY(second.follow(source, height));
        TRY(file.add(view_of(history_line(source, executed))));
        options.progress(height, last);
    }
    TRY(file.finish());
    return second.head();
}

/// Executes a chain that `import` has stored a second time, in `scratch`.
Status note_names_of_import(const HistoryFolder& history, env::StateStore& scratch,
                            StateNames& names) {
    const fs::path file = history.path / imported_genesis_name;
    TRY(names.note_all_in(file));
    const ledger::LedgerView chain = history.reader();
    const ethereum::Client client = ledger::forks_in(chain.view()).value().dialect.client;
    const Bytes text = TRY(read_genesis_text(file));
    const auto genesis = TRY(ethereum::read_genesis(text_of(text), client));
    const auto recording = name_recording_store(scratch, names);
    const auto import = TRY(imported::Import::open(*recording, genesis));
    for (Height height(1); height <= chain.head(); ++height) {
        const auto stored = chain.block(height);
        const auto rest = chain.checkpoint(height).and_then(
            [](const Bytes& record) { return ethereum::decode_rest(record); });
        if (!stored || !rest)
            return fail(errc::export_lacks_blocks, fmt::format("block {}", height));
        ethereum::Block block{.header = stored->header, .rest = *rest};
        for (const auto& transaction : stored->transactions)
            block.transactions.push_back(transaction->raw);
        TRY(import->add(ethereum::encode_block(block)));
    }
    return {};
}

/// A history has only hashes too, so its blocks are executed again as well.
Status note_names_of_history(const fs::path& folder, const fs::path& work, StateNames& names) {
    const HistoryFolder history = TRY(open_history(folder));
    const auto scratch = TRY(storage::open_rocks_store(work, {.create = true}));
    if (!history.ledger) return note_names_of_import(history, *scratch, names);
    const ledger::LedgerView source = history.reader();
    TRY(ledger::Ledger::create(*scratch, *history.ledger));
    names.note_first_state(*history.ledger);
    const auto recording = name_recording_store(*scratch, names);
    SecondExecution second(*recording, *history.ledger);
    TRY(second.begin(source));
    for (Height height(1); height <= source.head(); ++height) TRY(second.follow(source, height));
    return {};
}

Result<boost::json::object> write_export(const ledger::LedgerView& source,
                                         const chain::Genesis& genesis, const fs::path& work,
                                         const ExportOptions& options) {
    TRY(create_store(work, genesis, options.state));
    TRY(make_folder(work / "names"));
    const auto copy = TRY(storage::open_rocks_store(store_folder(work), {}));
    StateNames names(TRY(storage::open_rocks_store(work / "names", {.create = true})));
    names.note_first_state(genesis);
    if (is_history_folder(options.state))
        TRY(note_names_of_history(options.state, work / "previous", names));
    else if (genesis.imported)
        TRY(names.note_all_in(options.state));
    const auto last =
        TRY(write_history(source, genesis, *name_recording_store(*copy, names), options));
    const uint64_t accounts =
        TRY(write_foreign_genesis(options.out / "genesis.json", genesis, last, *copy, names));
    TRY(storage::write_file(options.out / "holdfast-genesis.json",
                            view_of(chain::genesis_to_json(genesis)), 0644));
    boost::json::object facts{{"format", "holdfast/export/v1"},
                              {"genesis", to_hex0x(source.genesis().view())},
                              {"engine", chain::to_string(genesis.engine)},
                              {"height", last.header.number.value},
                              {"hash", to_hex0x(last.hash.view())},
                              {"stateRoot", to_hex0x(last.header.state_root.view())},
                              {"accounts", accounts},
                              {"blocksLeftOut", source.head() - last.header.number}};
    if (const auto all = ledger::recoveries(source.view()); !all.empty())
        facts["continuations"] = to_hex0x(chain::encode_recoveries(all));
    return facts;
}

}  // namespace

Result<boost::json::object> export_ledger(const Config& config, const ExportOptions& options) {
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    if (genesis.imported.has_value() == options.state.empty())
        return fail(errc::export_needs_state,
                    genesis.imported ? "none was given" : "this ledger began without one");
    const fs::path data = config.path(config.data);
    const auto lock = TRY(storage::FolderLock::take_to_read(data));
    const auto store = TRY(storage::open_rocks_store(store_folder(data), {.read_only = true}));
    const ledger::LedgerView source(store->snapshot());
    if (source.genesis() != chain::genesis_hash(genesis))
        return fail(ledger::errc::wrong_genesis, "the store was made from another genesis");
    if (source.lowest_block() > source.first().next())
        return fail(errc::export_lacks_blocks,
                    fmt::format("those below {}", source.lowest_block()));
    const bool is_new = TRY(make_empty_folder(options.out.empty() ? "." : options.out));
    const fs::path work = options.out / "work";
    TRY(make_folder(work));
    auto facts = write_export(source, genesis, work, options);
    std::error_code ignored;
    fs::remove_all(work, ignored);
    // Last: without it, the export is incomplete.
    const Status done = !facts ? std::unexpected(facts.error())
                               : storage::write_file(options.out / "export.json",
                                                     view_of(serialize(*facts) + '\n'), 0644);
    if (done) return facts;
    clean_up_folder(options.out, is_new);
    return std::unexpected(done.error());
}

}  // namespace holdfast::app
