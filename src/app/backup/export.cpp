// Executes every block again, and writes only what that confirms: the source's state is not read.
#include "app/backup/export.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "app/backup/backup.h"
#include "app/backup/export_files.h"
#include "app/config/data_folder.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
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
        if (ledger_->head_block().hash != source.block_hash(Height{}))
            return fail(errc::export_differs, "block 0");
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
    for (Height height(1); height <= last; ++height) {
        const auto executed = TRY(second.follow(source, height));
        TRY(file.add(view_of(history_line(source, executed))));
        options.progress(height, last);
    }
    TRY(file.finish());
    return second.head();
}

Result<boost::json::object> write_export(const ledger::LedgerView& source,
                                         const chain::Genesis& genesis, const fs::path& work,
                                         const ExportOptions& options) {
    TRY(create_store(work, genesis, options.state));
    TRY(make_folder(work / "names"));
    const auto copy = TRY(storage::open_rocks_store(store_folder(work), {}));
    StateNames names(TRY(storage::open_rocks_store(work / "names", {.create = true})));
    names.note_first_state(genesis);
    if (genesis.imported) TRY(names.note_all_in(options.state));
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
    if (source.lowest_block() > Height(1))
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
