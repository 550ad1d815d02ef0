// holdfast backup: copies the ledger of a running or stopped node.
#include <chrono>
#include <csignal>

#include <boost/json.hpp>
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/backup/backup.h"
#include "app/backup/backup_file.h"
#include "app/backup/backup_origin.h"
#include "app/backup/increment.h"
#include "app/backup/vault.h"
#include "app/backup/verify.h"
#include "app/client/connection.h"
#include "app/commands/backup/continuous_report.h"
#include "app/commands/verbs.h"
#include "app/config/clocks.h"
#include "app/config/keys.h"
#include "base/time.h"
#include "diagnosis/installation.h"
#include "storage/disk_space.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

struct BackupArguments {
    std::string folder, config, cluster, rpc, token, name;
    std::vector<std::string> recipients, identities;
    bool json = false, increments = false;
};

constexpr std::string_view identity_option = " --identity FILE";

/// For readers that have nothing but the unpacked file.
constexpr std::string_view unpacked_notice =
    "A backup of a Holdfast ledger. It holds no keys.\n\n"
    "look into it:  holdfast restore THIS_FOLDER --out NEW_FOLDER\n"
    "restore it:    holdfast restore THIS_FOLDER --config config.toml, on the node's machine\n";

/// On a terminal, one line that is updated. Elsewhere, a line every ten seconds.
class Progress {
  public:
    /// `whole` may grow during the backup.
    Progress(std::string name, const uint64_t& whole) : name_(std::move(name)), whole_(whole) {}
    ~Progress() {
        if (is_open_) print_err("\n");
    }
    Progress(const Progress&) = delete;
    Progress& operator=(const Progress&) = delete;

    void show(uint64_t written) {
        const auto now = std::chrono::steady_clock::now();
        if (now < next_) return;
        next_ = now + (is_terminal_ ? std::chrono::milliseconds(200) : std::chrono::seconds(10));
        const std::string line = fmt::format("{}: {} of about {}", name_, size_text(written),
                                             size_text(std::max(whole_, written)));
        if (is_terminal_)
            print_over_line(line + "  ");
        else
            print_err("{}\n", shown_line(line));
        is_open_ = is_terminal_;
    }

  private:
    std::string name_;
    const uint64_t& whole_;
    bool is_terminal_ = ::isatty(STDERR_FILENO) == 1;
    bool is_open_ = false;
    std::chrono::steady_clock::time_point next_ =
        std::chrono::steady_clock::now() +
        (is_terminal_ ? std::chrono::seconds(0) : std::chrono::seconds(10));
};

Result<BackupOrigin> find_origin(const BackupArguments& options) {
    if (!options.cluster.empty()) return origin_in(options.cluster);
    if (!options.config.empty()) {
        return origin_of(TRY(read_config(options.config)));
    }
    OperatorAccess access{.endpoint = options.rpc.empty() ? Config{}.listen.operators : options.rpc,
                          .token = {}};
    if (!options.token.empty()) access.token = TRY(read_operator_token(options.token));
    return origin_running(access);
}

void print_result(const BackupArguments& options, const Manifest& made,
                  const BackupOrigin& origin) {
    const Config& config = origin.config;
    if (!origin.note.empty()) print_err("holdfast: the backup may lack blocks: {}\n", origin.note);
    if (options.json) {
        print_json(boost::json::object{{"folder", options.folder},
                                       {"node", config.id},
                                       {"height", made.height.value},
                                       {"hash", to_hex0x(made.hash.view())},
                                       {"time_ms", made.time_ms},
                                       {"genesis", to_hex0x(made.genesis.view())},
                                       {"engine", made.engine},
                                       {"bytes", made.store_bytes},
                                       {"note", origin.note}});
        return;
    }
    print_out(
        "{0} is a complete backup, without keys and journal\n"
        "block    {1} {2}\n"
        "time     {3}\n"
        "size     {4}\n"
        "check    holdfast verify --config {0}/config.toml\n"
        "read     holdfast node --config {0}/config.toml\n"
        "restore  holdfast restore {0} --config config.toml, on node {5}'s machine\n",
        diagnosis::shell_quoted(options.folder), made.height, to_hex0x(made.hash.view()),
        utc_text(made.time_ms), size_text(made.store_bytes), config.id);
}

Result<ExitCode> back_up(const BackupArguments& options) {
    // Other processes on this machine, above all a node, have priority.
    constexpr int modest = 5;
    ::setpriority(PRIO_PROCESS, 0, modest);
    auto origin = TRY(find_origin(options));
    Result<Manifest> made = fail(errc::backup_unfinished);
    {
        Progress progress(origin.name, origin.store_bytes);
        made =
            write_backup(options.folder, origin, [&](uint64_t written) { progress.show(written); });
    }
    if (!made) return std::unexpected(made.error());
    print_result(options, *made, origin);
    return ExitCode::ok;
}

/// RocksDB can abort the process if a disk is full. So the backup runs in a child process, and this
/// one reports the problem and cleans up.
Result<ExitCode> back_up_in_child(const BackupArguments& options) {
    TRY(check_empty(options.folder));
    const bool is_new = !std::filesystem::exists(options.folder);
    const pid_t parent = ::getpid();
    const pid_t child = ::fork();
    if (child <= 0) {
        // Without its parent, the child must end, since nothing would clean up after it. If fork
        // failed, the backup runs in this process.
        if (child == 0) ::prctl(PR_SET_PDEATHSIG, SIGTERM);
        return child == 0 && ::getppid() != parent ? ExitCode::failed : back_up(options);
    }
    int status = 0;
    while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    const auto code = WIFEXITED(status) ? static_cast<ExitCode>(WEXITSTATUS(status)) : ExitCode{};
    // The child ended normally: it has reported the reason, and cleaned up.
    if (WIFEXITED(status) && (code != ExitCode::machine_failed || !is_unfinished(options.folder)))
        return code;
    // Another command may have written it meanwhile.
    if (storage::is_there(std::filesystem::path(options.folder) / "config.toml"))
        return fail(
            errc::backup_not_empty,
            options.folder + " has a complete backup, although this command was interrupted");
    constexpr uint64_t next_to_nothing = 1 << 20;
    const std::filesystem::path folder = std::filesystem::absolute(options.folder);
    const auto space = storage::disk_space_at(is_new ? folder.parent_path() : folder);
    clean_up_folder(options.folder, is_new);
    if (space && space->free_bytes < next_to_nothing)
        return fail(storage::errc::no_space,
                    options.folder +
                        ": the disk is full. The incomplete backup was deleted, and no "
                        "node was affected. Free some space, and run the command again");
    return fail(
        errc::backup_unfinished,
        options.folder +
            ": the reason is above. The incomplete backup was deleted, and no node was affected");
}

Result<AddedBackup> add_to(storage::Objects& vault, BackupOrigin& origin,
                           const PartCipher* cipher) {
    Progress progress(origin.name, origin.store_bytes);
    return add_backup(
        vault, origin, unix_time_ms(), [&](uint64_t read) { progress.show(read); }, cipher);
}

Result<std::optional<AddedBackup>> add_blocks_to(storage::Objects& vault, const VaultBackup& last,
                                                 BackupOrigin& origin, const PartCipher* cipher) {
    const uint64_t unknown = 0;
    Progress progress(origin.name, unknown);
    return add_increment(
        vault, last, origin, unix_time_ms(), [&](uint64_t read) { progress.show(read); }, cipher);
}

ExitCode print_added(const BackupArguments& options, const AddedBackup& added,
                     const BackupOrigin& origin) {
    if (!origin.note.empty()) print_err("holdfast: the backup may lack blocks: {}\n", origin.note);
    if (added.is_stranger)
        print_err(
            "holdfast: earlier backups there have other recipients, or were made by another "
            "machine or user: so all data was stored again\n");
    if (added.has_other_recipients)
        print_err(
            "holdfast: the backup before this one has other recipients, who may not be able "
            "to read this one\n");
    if (added.lost_parts != 0)
        print_err(
            "holdfast: {} parts of earlier backups were missing or damaged. This backup "
            "does not depend on them, but earlier ones may be incomplete. Check the disk, "
            "or the bucket's lifecycle rules\n",
            added.lost_parts);
    const VaultBackup& made = added.backup;
    if (options.json)
        print_json(boost::json::object{{"place", options.folder},
                                       {"name", made.name},
                                       {"height", made.height.value},
                                       {"bytes", made.bytes},
                                       {"new_bytes", added.new_bytes},
                                       {"increment", made.is_increment},
                                       {"lost_parts", added.lost_parts},
                                       {"note", origin.note}});
    else
        print_out(
            "backup {0} is in {1}: up to block {2}, {3}, of which {4} are new\n"
            "check    holdfast backup check {1}{5}\n"
            "restore  holdfast restore {1}{6} --config config.toml, on the node's machine\n",
            made.name, diagnosis::shell_quoted(options.folder), made.height, size_text(made.bytes),
            size_text(added.new_bytes), is_backup_file(options.folder) ? identity_option : "",
            options.recipients.empty() ? "" : identity_option);
    return ExitCode::ok;
}

/// Adds a backup to a place with others, and stores only what has changed.
Result<ExitCode> back_up_increment(const BackupArguments& options) {
    std::optional<PartCipher> cipher;
    if (!options.recipients.empty()) {
        auto recipients = TRY(read_recipients(options.recipients));
        cipher.emplace(std::move(recipients), TRY(label_secret()));
    }
    const auto vault = TRY(open_location(options.folder));
    if (TRY(is_continuous(*vault)))
        return fail(errc::backup_not_empty, options.folder + " has a node's continuous backup");
    const PartCipher* const used_cipher = cipher ? &*cipher : nullptr;
    const auto basis = TRY(find_increment_basis(*vault, used_cipher));
    if (basis.last) {
        auto origin = TRY(find_origin(options));
        const auto added = TRY(add_blocks_to(*vault, *basis.last, origin, used_cipher));
        if (added) return print_added(options, *added, origin);
    }
    auto origin = TRY(find_origin(options));
    auto added = TRY(add_to(*vault, origin, used_cipher));
    if (basis.is_damaged) added.lost_parts = std::max<size_t>(added.lost_parts, 1);
    return print_added(options, added, origin);
}

/// With recipients, a single backup is one file: so none of it is ever on the disk unencrypted.
Result<ExitCode> back_up_to_file(const BackupArguments& options) {
    const auto recipients = TRY(read_recipients(options.recipients));
    BackupFile file(TRY(NewFile::create(options.folder, recipients)), unix_time_ms());
    auto origin = TRY(find_origin(options));
    TRY(file.put("README.txt", view_of(unpacked_notice)));
    const auto added = TRY(add_to(file, origin, nullptr));
    TRY(file.finish());
    return print_added(options, added, origin);
}

bool is_vault(const BackupArguments& options) {
    std::error_code error;
    const std::filesystem::path folder = options.folder;
    return options.increments || storage::is_bucket(options.folder) ||
           std::filesystem::exists(folder / "latest", error) ||
           std::filesystem::exists(folder / encrypted_marker, error);
}

Result<ExitCode> back_up_as_given(const BackupArguments& options) {
    if (is_vault(options)) return back_up_increment(options);
    return options.recipients.empty() ? back_up_in_child(options) : back_up_to_file(options);
}

/// Null if the program that made the backup did not record it.
boost::json::value first_block(const VaultBackup& backup) {
    return backup.first_block ? boost::json::value(backup.first_block->value)
                              : boost::json::value();
}

std::string first_block_text(const VaultBackup& backup) {
    return backup.first_block.value_or(Height{}) == Height{}
               ? ""
               : fmt::format(", without blocks before {}", *backup.first_block);
}

Result<ExitCode> list(const BackupArguments& options) {
    const auto identities = TRY(read_identities(options.identities));
    const auto vault = TRY(open_vault(options.folder, identities));
    if (const auto continuous = TRY(find_continuous(*vault, unix_time_ms())))
        return list_continuous(*vault, *continuous, options.json);
    const auto all = TRY(list_backups(*vault));
    boost::json::array list;
    for (const VaultBackup& one : all.backups) {
        if (options.json)
            list.push_back(boost::json::object{{"name", one.name},
                                               {"time_ms", one.time_ms},
                                               {"height", one.height.value},
                                               {"first_block", first_block(one)},
                                               {"bytes", one.bytes},
                                               {"increment", one.is_increment}});
        else
            print_out("{}  {}  up to block {}, {}{}{}\n", one.name, utc_text(one.time_ms),
                      one.height, size_text(one.bytes), first_block_text(one),
                      one.is_increment ? ", needs the one before it" : "");
    }
    if (options.json) print_json(list);
    for (const std::string& problem : all.problems)
        print_err("holdfast: the list is incomplete: {}\n", problem);
    return all.problems.empty() ? ExitCode::ok : ExitCode::bad_data;
}

/// A folder that a node can start with is checked like a node's own.
Result<ExitCode> check_folder(const std::filesystem::path& folder) {
    const auto config = TRY(read_config(folder / "config.toml"));
    const auto found = TRY(verify_data(config));
    for (const std::string& problem : found.ledger.problems) print_out("{}\n", problem);
    print_out("{}: {}, up to block {}\n", folder.string(), found.is_sound() ? "sound" : "damaged",
              found.ledger.head);
    return found.is_sound() ? ExitCode::ok : ExitCode::bad_data;
}

/// Returns the number of parts, with those of the earlier backups that it needs.
Result<size_t> check_with_earlier(storage::Objects& vault, const VaultBackup& backup,
                                  const age::Identities& identities) {
    const auto needed = TRY(backups_needed_by(vault, backup, identities));
    Progress progress("backup " + backup.name, backup.bytes);
    size_t parts = 0;
    uint64_t before = 0;
    for (const VaultBackup& one : needed) {
        TRY(check_backup(
            vault, one, [&](uint64_t read) { progress.show(before + read); }, identities));
        parts += one.chunks.size();
        before = one.bytes;
    }
    return parts;
}

Result<ExitCode> check(const BackupArguments& options) {
    const auto identities = TRY(read_identities(options.identities));
    const auto vault = TRY(open_vault(options.folder, identities));
    if (const auto continuous = TRY(find_continuous(*vault, unix_time_ms())))
        return check_continuous(
            *vault, *continuous,
            {.place = options.folder, .name = options.name, .identities = identities});
    if (!is_vault(options) && !is_backup_file(options.folder)) return check_folder(options.folder);
    const auto backup = TRY(find_backup(*vault, options.name, identities));
    const size_t parts = TRY(check_with_earlier(*vault, backup, identities));
    print_out("backup {}: all {} parts are intact, {}, up to block {}\n", backup.name, parts,
              size_text(backup.bytes), backup.height);
    return ExitCode::ok;
}

}  // namespace

void add_backup_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<BackupArguments>();
    const auto require_folder = [](CLI::App& given) {
        if (given.count("folder") == 0) throw CLI::RequiredError("folder");
    };
    CliCommand backup(app, "backup", "Back up the ledger of a running or stopped node");
    backup.runs(chosen, options, back_up_as_given, require_folder)
        .option("folder", options->folder,
                "New or empty folder to write to; with --recipient, a new file; or "
                "s3://BUCKET/FOLDER, which stores only what has changed")
        .option("--increments", options->increments,
                "Add to a folder with several backups, and store only what has changed")
        .recipients(options->recipients)
        .config(options->config, "the node, running or stopped")
        .option("--cluster", options->cluster,
                "Folder of `holdfast init`: copy from one of its nodes", opt::excludes("--config"))
        .option("--rpc,--operator", options->rpc,
                "Operator listener of a running node, as host:port (default: 127.0.0.1:8547)",
                opt::excludes("--config"), opt::excludes("--cluster"))
        .option("--token", options->token, token_option_help)
        .json(options->json);
    backup.verb("check", "Read a backup again, and report damaged parts")
        .runs(chosen, options, check)
        .backup_place("place", options->folder, options->identities)
        .backup_name(options->name);
    backup.verb("list", "List the backups in a folder or bucket")
        .runs(chosen, options, list)
        .backup_place("place", options->folder, options->identities)
        .json(options->json);
}

}  // namespace holdfast::app
