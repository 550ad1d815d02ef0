// Writes a backup, in an order in which a crash leaves nothing that looks complete.
#include "app/backup/backup.h"

#include <atomic>
#include <future>
#include <thread>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/backup/old_blocks.h"
#include "app/client/responses.h"
#include "app/config/data_folder.h"
#include "base/time.h"
#include "ledger/ledger.h"
#include "ledger/state/past.h"
#include "storage/disk_space.h"
#include "storage/files.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

/// The name of the data folder until all of it is synced.
constexpr std::string_view unfinished_name = "unfinished";
/// For an empty store, and for the blocks that are rolled back at its end.
constexpr uint64_t spare_bytes = 8 << 20;
constexpr size_t manifest_bytes_max = 1 << 16;

Status check_free_space(const fs::path& folder, uint64_t bytes, std::string_view when) {
    const auto space = storage::disk_space_at(folder);
    if (!space || space->free_bytes >= bytes) return {};
    return fail(storage::errc::no_space,
                fmt::format("{}: {} {} needed, and {} free; make room, or give a folder on another "
                            "disk",
                            folder.string(), size_text(bytes), when, size_text(space->free_bytes)));
}

/// Without "lost+found": a new disk has it, and it belongs to the file system.
std::vector<fs::path> entries_of(const fs::path& folder, std::error_code& error) {
    std::vector<fs::path> entries;
    for (const auto& entry : fs::directory_iterator(folder, error))
        if (entry.path().filename() != "lost+found") entries.push_back(entry.path());
    return entries;
}

Status copy_records(const fs::path& store, BackupOrigin& origin,
                    const std::function<void(uint64_t)>& progress) {
    auto copy = TRY(storage::StoreCopy::begin(store));
    // The next piece is read while the last one is written.
    for (auto piece = TRY(origin.next()); piece;) {
        Result<std::optional<Bytes>> next;
        Status added;
        on_all_cores(2, [&](size_t job) {
            if (job == 0)
                added = copy->add(*piece);
            else
                next = origin.next();
        });
        TRY(added);
        progress(copy->bytes());
        piece = TRY(std::move(next));
    }
    return copy->finish();
}

/// Executes later blocks, and rolls back those above the newest final one: they have no certificate
/// yet or, with proof of work, may be replaced. Then adds the blocks that had left the store for
/// the archive.
Result<Manifest> settle(const fs::path& folder, BackupOrigin& origin, Config& config,
                        const std::function<void(uint64_t)>& progress) {
    const uint64_t copied = storage::store_bytes(folder, UINT64_MAX);
    const storage::RocksOptions small{.cache_bytes = spare_bytes,
                                      .write_buffer_bytes = spare_bytes / 2};
    const auto store =
        TRY(storage::open_rocks_store(folder, origin.add_blocks ? storage::RocksOptions{} : small));
    if (origin.add_blocks) TRY(origin.add_blocks(*store, folder.parent_path() / "scratch"));
    if (!origin.keeps_uncertified || origin.genesis.traits().may_roll_back)
        TRY(roll_back_uncertified(*store, origin.genesis));
    const auto ledger = TRY(ledger::Ledger::open(*store, origin.genesis));
    const uint64_t lacking = archived_ranges(*store).bytes_missing();
    TRY(check_free_space(folder, lacking, "more are"));
    origin.store_bytes = std::max(origin.store_bytes, copied + lacking);
    put_old_blocks(*store, origin, [&](uint64_t put) { progress(copied + put); });
    store->flush();
    const chain::Block& head = ledger->head_block();
    // A node that was asked by address does not report its listener for peers; the ledger has it.
    const chain::Member* member = ledger->members().find(NodeId(config.id));
    if (config.listen.peers.empty())
        config.listen.peers = member == nullptr ? "127.0.0.1:8546" : member->endpoint;
    // Nor its settings. Without this one, a node that reads the backup would delete the old states.
    if (ledger::past_from(*store)) config.store.old_states = true;
    return Manifest{.height = head.header.number,
                    .hash = head.hash,
                    .time_ms = chain::block_time_ms(head.header),
                    .genesis = chain::genesis_hash(origin.genesis),
                    .engine = std::string(chain::to_string(origin.genesis.engine)),
                    .store_bytes = storage::store_bytes(folder, UINT64_MAX)};
}

struct SavedManifest : Manifest {
    void read(Fields& json) {
        json("height", height)("hash", hash)("timeMs", time_ms)("genesis", genesis);
        json("engine", engine)("storeBytes", store_bytes);
    }
};

Status write_manifest(const fs::path& data, const Manifest& manifest) {
    const json::object text{
        {"height", manifest.height.value}, {"hash", to_hex0x(manifest.hash.view())},
        {"timeMs", manifest.time_ms},      {"genesis", to_hex0x(manifest.genesis.view())},
        {"engine", manifest.engine},       {"storeBytes", manifest.store_bytes}};
    return storage::write_file(data / manifest_name, view_of(json::serialize(text) + "\n"), 0644);
}

/// All files of the node are in the backup's own folder, wherever they were before.
Config settings_for_backup(const Config& of_node) {
    Config config = without_passes(of_node);
    const auto beside = [](std::string& path, std::string_view folder) {
        if (!path.empty()) path = (fs::path(folder) / fs::path(path).filename()).string();
    };
    config.genesis = "genesis.json";
    config.data = "data";
    // A device stays where it is.
    if (is_in_device(config.voting_key)) config.voting_key = Config{}.voting_key;
    if (is_in_device(config.report_key)) config.report_key.clear();
    beside(config.voting_key, "keys");
    beside(config.transport_key, "keys");
    beside(config.report_key, "keys");
    beside(config.listen.operator_token, "keys");
    return config;
}

/// For readers that have nothing but this folder.
std::string readme_text(const Manifest& manifest, const Config& config) {
    return fmt::format(
        "A backup of a Holdfast ledger, up to block {} of {}.\n"
        "Genesis {}, engine {}. It holds no keys and no journal.\n\n"
        "check it:    holdfast verify --config config.toml\n"
        "read it:     holdfast node --config config.toml     (best in a copy of this folder)\n"
        "restore it:  on node {}'s machine, where its config.toml and keys are:\n"
        "             holdfast restore THIS_FOLDER --config config.toml\n"
        "             holdfast node --config config.toml\n"
        "             If those are gone too, copy this folder there, put the keys into keys/, and\n"
        "             run holdfast init --rejoin in place of the first.\n"
        "             More: docs/operate/backup.md\n",
        manifest.height, utc_text(manifest.time_ms), to_hex0x(manifest.genesis.view()),
        manifest.engine, config.id);
}

Result<Manifest> write_parts(const fs::path& folder, BackupOrigin& origin,
                             const std::function<void(uint64_t)>& progress) {
    TRY(check_free_space(folder, origin.store_bytes + spare_bytes, "are"));
    const fs::path data = folder / unfinished_name;
    TRY(copy_records(store_folder(data), origin, progress));
    TRY(check_free_space(folder, spare_bytes / 2, "more is"));
    Config config = settings_for_backup(origin.config);
    auto manifest = TRY(settle(store_folder(data), origin, config, progress));
    TRY(write_manifest(data, manifest));
    TRY(storage::sync_tree(data));
    if (const auto error = storage::rename_durably(data, folder / config.data))
        return storage::fail_at(storage::errc::cannot_write, folder, error);
    TRY(storage::write_file(folder / config.genesis,
                            view_of(chain::genesis_to_json(origin.genesis)), 0644));
    TRY(storage::write_file(folder / "README.txt", view_of(readme_text(manifest, config)), 0644));
    // Last: a folder with settings is complete.
    TRY(write_config(folder, config));
    return manifest;
}

}  // namespace

Config without_passes(Config config) {
    const auto remove_pass = [](std::string& ledger) {
        const size_t query_start = std::min(ledger.find('?'), ledger.size());
        std::string kept = ledger.substr(0, query_start);
        char sign = '?';
        for (size_t at = query_start; at < ledger.size();) {
            const size_t end = std::min(ledger.find('&', at + 1), ledger.size());
            const std::string_view part = std::string_view(ledger).substr(at + 1, end - at - 1);
            if (!part.starts_with("pass=")) kept += std::exchange(sign, '&') + std::string(part);
            at = end;
        }
        ledger = without_password(kept, "");
    };
    std::ranges::for_each(config.links.ledgers, remove_pass);
    std::ranges::for_each(config.shared.nodes, remove_pass);
    config.backup = {};
    return config;
}

Status each_piece(const BackupOrigin& origin, const std::function<Status(ByteView)>& take) {
    for (;;) {
        const auto piece = TRY(origin.next());
        if (!piece) return {};
        TRY(take(*piece));
    }
}

Status roll_back_uncertified(env::StateStore& store, const chain::Genesis& genesis) {
    const auto ledger = TRY(ledger::Ledger::open(store, genesis));
    TRY(ledger->roll_back(ledger::reader_at_head(store).settled()));
    return {};
}

Status check_empty(const fs::path& given) {
    std::error_code error;
    // "" and "new/.." do not exist, but name folders that do.
    const fs::path folder = TRY(storage::normal_path(given));
    if (!TRY(storage::is_taken(folder))) return {};
    if (is_unfinished(folder))
        return fail(errc::backup_not_empty,
                    fmt::format("{} has a backup that was broken off, or is being made; if none "
                                "is, remove the folder, or give another",
                                folder.string()));
    if (!fs::is_directory(folder, error) || !entries_of(folder, error).empty() || error)
        return fail(errc::backup_not_empty,
                    fmt::format("{} is not an empty folder", folder.string()));
    return {};
}

void clean_up_folder(const fs::path& folder, bool is_new) {
    std::error_code ignored;
    for (const fs::path& entry : entries_of(folder, ignored)) fs::remove_all(entry, ignored);
    if (is_new) fs::remove(folder, ignored);
}

// Users are told to delete such a folder, so it must have nothing else. Incremental backups keep a
// file called "unfinished" too.
bool is_unfinished(const fs::path& folder) {
    const auto is_written_early = [](const fs::path& entry) {
        const std::string name = entry.filename();
        return name == unfinished_name || name == "data" || name == "genesis.json" ||
               name == "README.txt" || name.ends_with(".new");
    };
    std::error_code error;
    return std::ranges::all_of(entries_of(folder, error), is_written_early) && !error &&
           (storage::is_there(folder / unfinished_name) ||
            storage::is_there(folder / "data" / manifest_name));
}

Result<bool> make_empty_folder(const fs::path& folder) {
    TRY(check_empty(folder));
    std::error_code error;
    const bool is_new = fs::create_directories(folder, error);
    if (error) return storage::fail_at(storage::errc::cannot_write, folder, error);
    TRY(check_empty(folder));  // a link can lead through the folders that are new
    return is_new;
}

Result<Manifest> write_backup(const fs::path& folder, BackupOrigin& origin,
                              const std::function<void(uint64_t)>& progress) {
    const bool is_new = TRY(make_empty_folder(folder));
    auto written = write_parts(folder, origin, progress);
    if (!written) clean_up_folder(folder, is_new);
    return written;
}

Result<Manifest> read_manifest(const fs::path& data) {
    const fs::path file = data / manifest_name;
    const auto bytes = TRY(storage::read_file(file, manifest_bytes_max));
    return decode_text<SavedManifest>(text_of(bytes), "the damaged file " + file.string(),
                                      errc::backup_unfinished);
}

std::string size_text(uint64_t bytes) {
    constexpr uint64_t kilobyte = 1000, megabyte = 1'000'000;
    if (bytes < kilobyte) return fmt::format("{} bytes", bytes);
    if (bytes < megabyte) return fmt::format("{} kB", bytes / kilobyte);
    return fmt::format("{:.1f} MB", static_cast<double>(bytes) / megabyte);
}

// Each thread takes the next job when it is free, so jobs may differ in length.
void on_all_cores(size_t count, const std::function<void(size_t)>& job) {
    std::atomic<size_t> next = 0;
    const auto work = [&] {
        for (size_t number = next++; number < count; number = next++) job(number);
    };
    const size_t threads = std::min<size_t>(count, std::thread::hardware_concurrency());
    std::vector<std::future<void>> helpers;  // their destructors wait
    try {
        while (helpers.size() + 1 < threads)
            helpers.push_back(std::async(std::launch::async, work));
    } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
        // No more threads are allowed: the others do all jobs.
    }
    work();
    for (std::future<void>& helper : helpers) helper.get();
}

Workers& all_cores() {
    class AllCores final : public Workers {
      public:
        void for_each(size_t count, const Part& part) override { on_all_cores(count, part); }
    };
    static AllCores workers;
    return workers;
}

}  // namespace holdfast::app
