// holdfast import: checks and executes the blocks of another network, and stores them for reading.
// After an error, the earlier blocks stay, and the next run continues there.
#include <chrono>
#include <thread>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/commands/develop/block_sources.h"
#include "app/commands/stop_signals.h"
#include "app/commands/verbs.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/history_folder.h"
#include "crypto/typed_address.h"
#include "diagnosis/installation.h"
#include "imported/import.h"
#include "imported/rehearsal.h"
#include "stages/worker_pool.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
using ImportClock = std::chrono::steady_clock;

constexpr auto import_progress_interval = std::chrono::seconds(5);
constexpr auto follow_interval = std::chrono::milliseconds(250);
constexpr uint64_t rehearsed_blocks_usual = 10'000;
constexpr size_t rehearsed_senders_shown_max = 100;

struct ImportArguments {
    std::string genesis, blocks, out, client, follow, rehearse;
    std::optional<uint64_t> upto, rehearse_from;
};

/// One run of the command, on an open store.
class ImportRun {
  public:
    ImportRun(const ImportArguments& options, const ethereum::Forks& forks,
              imported::Import& import, const env::StateStore& store, const StopSignals& signals)
        : options_(options),
          forks_(forks),
          import_(import),
          reader_(ledger::reader_at_head(store)),
          signals_(signals),
          last_(options.upto.value_or(UINT64_MAX)) {}

    Status run(const std::optional<chain::Genesis>& future) {
        if (import_.head() > last_)
            return fail(ethereum::errc::other_chain,
                        fmt::format("--upto {}: {} already has the blocks up to {}", last_,
                                    options_.out, import_.head()),
                        "agree on that later block, or import into another folder");
        if (!options_.blocks.empty()) TRY(add_file());
        if (future) TRY(begin_rehearsal(*future));
        if (!options_.follow.empty()) TRY(follow());
        if (!options_.upto || import_.head() == last_ || signals_.is_pending()) return {};
        return fail(ethereum::errc::malformed,
                    fmt::format("--upto {}: the blocks end with {}", last_, import_.head()));
    }

    /// Returns whether the rehearsal, if there was one, has found nothing.
    [[nodiscard]] bool report_rehearsal() const {
        if (!rehearsal_) return true;
        size_t shown = 0;
        for (const auto& [sender, has_created] : rehearsal_->senders())
            if (shown++ < rehearsed_senders_shown_max)
                print_out("sender {}{}\n", crypto::with_checksum(sender),
                          has_created ? ", which creates contracts" : "");
        if (const size_t count = rehearsal_->destroyed_contracts(); count > 0)
            print_out(
                "Contracts that destroyed themselves: {}. On the ledger, such a contract can never "
                "be created again, and money that is sent to it later stays there.\n",
                count);
        print_out(
            "Rehearsed {} transactions of {} senders, in blocks {} to {}: {} would end "
            "differently.\n",
            rehearsal_->transactions(), shown, first_rehearsed_, next_rehearsed_.previous(),
            differences_);
        return differences_ == 0;
    }

  private:
    [[nodiscard]] bool is_over() const { return import_.head() >= last_ || signals_.is_pending(); }

    Status add(const BlockBatch& batch, std::string_view of_what) {
        TRY(import_.add_all(batch.blocks, workers_, last_));
        if (ImportClock::now() >= progress_due_) {
            progress_due_ = ImportClock::now() + import_progress_interval;
            print_err("holdfast: block {}, {}\n", import_.head(), of_what);
        }
        return import_.head() >= last_ ? Status() : batch.error;
    }

    Status add_file() {
        BlockFile file(options_.blocks);
        while (!is_over()) {
            BlockBatch batch = file.next_batch();
            const Status readable = std::exchange(batch.error, {});
            TRY(add(batch, file.progress()));
            if (!readable && import_.head() < last_)
                return fail(
                    readable.error().code,
                    fmt::format("{}, after block {}", readable.error().detail, import_.head()),
                    readable.error().repair);
            if (batch.blocks.empty()) break;
        }
        return {};
    }

    /// Clique can replace its newest blocks, and an imported one cannot be taken back. A block is
    /// safe after more than half of the signers have built on it, or the operator has named it.
    [[nodiscard]] Height safe_below(Height head) const {
        const bool may_change = forks_.dialect.at(head.value).engine == ethereum::Engine::clique;
        if (!may_change || head >= last_) return std::min(head, last_);
        return head - std::min<uint64_t>(head.value, import_.validators().all().size());
    }

    Status follow_once(RpcClient& node) {
        const Height head(TRY(fetch_number(node, "eth_blockNumber", {})));
        const Height upto = safe_below(head), before = import_.head();
        if (upto > before)
            TRY(add(fetch_blocks(node, before.next(), upto), fmt::format("of {} so far", head)));
        TRY(rehearse());
        if (import_.head() == before) std::this_thread::sleep_for(follow_interval);
        return {};
    }

    // A rehearsal runs for days, so it outlasts a restart of the old node.
    Status follow() {
        const auto node = connect_to(std::vector{options_.follow}, {});
        TRY(fetch_number(*node, "eth_blockNumber", {}));
        for (bool is_away = false; !is_over();) {
            const Status done = follow_once(*node);
            if (!done && done.error().code != errc::rpc_unreachable) return done;
            if (!done && !is_away) print_err("holdfast: waiting: {}\n", describe(done.error()));
            is_away = !done;
            if (is_away) std::this_thread::sleep_for(follow_interval);
        }
        return {};
    }

    Status begin_rehearsal(const chain::Genesis& future) {
        const uint64_t head = import_.head().value;
        const uint64_t usual = head - std::min(head, rehearsed_blocks_usual) + 1;
        first_rehearsed_ = next_rehearsed_ =
            Height(std::max<uint64_t>(options_.rehearse_from.value_or(usual), 1));
        rehearsal_.emplace(future);
        return rehearse();
    }

    Status rehearse() {
        for (; rehearsal_ && next_rehearsed_ <= import_.head() && !signals_.is_pending();
             ++next_rehearsed_)
            for (const auto& one : TRY(rehearsal_->rehearse(reader_, next_rehearsed_))) {
                ++differences_;
                print_out("block {}: {} {}\n", one.block, to_hex0x(one.transaction.view()),
                          one.what);
                std::fflush(stdout);
            }
        return {};
    }

    const ImportArguments& options_;
    const ethereum::Forks& forks_;
    imported::Import& import_;
    ledger::LedgerView reader_;
    const StopSignals& signals_;
    Height last_;
    stages::WorkerPool workers_{std::max(std::thread::hardware_concurrency(), 1U) - 1};
    ImportClock::time_point progress_due_ = ImportClock::now() + import_progress_interval;
    std::optional<imported::Rehearsal> rehearsal_;
    Height first_rehearsed_, next_rehearsed_;
    uint64_t differences_ = 0;
};

/// What the import has checked, and exactly what it could not.
void print_findings(const ethereum::Forks& forks, const imported::Import& import) {
    using ethereum::Engine;
    const Engine engine = forks.dialect.at(import.head().value).engine;
    if (engine == Engine::work) return;
    const imported::ImportFindings& found = import.findings();
    print_out("It is a chain of {} with {}. Every block was executed.\n",
              to_string(forks.dialect.client), to_string(engine));
    if (const uint64_t sealed = import.head().value - found.unsealed_blocks; sealed > 0)
        print_out("The seals of {} blocks were checked. Validators at the end: {}.\n", sealed,
                  import.validators().all().size());
    if (found.unsealed_blocks > 0)
        print_out("Not checked: who has made {} blocks. {}\n", found.unsealed_blocks,
                  engine == Engine::raft ? "The seals of Raft prove nothing about that."
                                         : "They come after the merge, and have no seals.");
    if (found.weak_blocks > 0)
        print_out(
            "{} blocks have the seals of fewer than two thirds of the validators, which GoQuorum "
            "accepts. The first is block {}.\n",
            found.weak_blocks, found.first_weak);
    if (found.private_transactions > 0)
        print_out("Not imported: the content of {} private transactions.\n",
                  found.private_transactions);
    if (engine == Engine::qbft || engine == Engine::ibft2)
        print_out("The import of {} is untested with a whole real chain.\n", to_string(engine));
    print_out(
        "The keys of former validators can forge a chain, so compare the last hash with your own "
        "old node.\n");
}

Result<ExitCode> run_import(const ImportArguments& options) {
    const StopSignals signals;
    const auto text = TRY(read_genesis_text(options.genesis));
    const auto genesis =
        TRY(ethereum::read_genesis(text_of(text), ethereum::client_from(options.client)));
    std::optional<chain::Genesis> future;
    if (!options.rehearse.empty()) future = TRY(read_genesis(options.rehearse));
    const fs::path folder = store_folder(options.out);
    std::error_code error;
    const bool is_new = !fs::exists(folder, error);
    fs::create_directories(folder, error);
    if (error) return storage::fail_at(storage::errc::cannot_write, folder, error);
    const auto store = TRY(storage::open_rocks_store(folder, {.create = is_new}));
    const auto import = TRY(imported::Import::open(*store, genesis));
    TRY(storage::write_file(fs::path(options.out) / imported_genesis_name, text, 0600));
    ImportRun run(options, genesis.forks, *import, *store, signals);
    Status done = run.run(future);
    store->flush();
    // Only following has no end of its own.
    if (done && signals.is_pending() && (options.follow.empty() || options.upto))
        done = fail(Errc{"import.interrupted"}, "it was stopped", "repeat the command to continue");
    const bool is_same = run.report_rehearsal();
    if (!done) {
        report(done.error());
        print_err("Blocks up to {} are stored in {}.\n", import->head(), options.out);
        return exit_of(done.error());
    }
    print_out("Blocks 0 to {} are in {}; the hash of the last one is {}.\n", import->head(),
              options.out, to_hex0x(import->head_hash().view()));
    print_findings(genesis.forks, *import);
    print_out("To read them: holdfast explore {}\n", diagnosis::shell_quoted(options.out));
    return is_same ? ExitCode::ok : ExitCode::failed;
}

}  // namespace

void add_import_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ImportArguments>();
    CliCommand(app, "import", "Execute and store the blocks of an Ethereum chain")
        .option("--genesis", options->genesis,
                "Genesis file of the chain, as geth, GoQuorum or Besu reads it", opt::required)
        .option("blocks", options->blocks,
                "File with the blocks, as `geth export` or `besu blocks export` writes it")
        .option("--out", options->out, "Folder for the chain: a new one, or one to continue",
                opt::required)
        .option("--client", options->client,
                "Program that ran the chain, if its genesis does not show it",
                CLI::IsMember({"geth", "goquorum", "besu"}))
        .option("--upto", options->upto, "End with this block")
        .option("--follow", options->follow,
                "URL of a node of that network: import its new blocks until Ctrl-C or --upto")
        .option("--rehearse", options->rehearse,
                "Genesis of a future ledger: report each transaction that would end differently "
                "there")
        .option("--rehearse-from", options->rehearse_from,
                "First block to rehearse (default: the last 10,000, and all that follow)",
                opt::needs("--rehearse"))
        .runs(chosen, options, run_import, [options](CLI::App&) {
            if (options->blocks.empty() && options->follow.empty() && options->rehearse.empty())
                throw CLI::RequiredError("blocks");
        });
}

}  // namespace holdfast::app
