// First come all checks, then the copies, and the data last, in one step. If any of it fails, all
// is undone.
#include "app/setup/install_node.h"

#include <array>
#include <map>
#include <optional>
#include <ranges>
#include <vector>

#include <fmt/format.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/node_keys.h"
#include "chain/genesis/genesis.h"
#include "storage/files.h"
#include "storage/objects.h"
#include "storage/placed_folder.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

constexpr size_t key_bytes_max = 4096;

struct Owner {
    uid_t user = 0;
    gid_t group = 0;
};

std::unexpected<Error> refuse(const fs::path& path, const std::error_code& error) {
    return fail(storage::errc::cannot_write,
                fmt::format("{}: {}{}", path.string(), error.message(),
                            ::geteuid() == 0 ? "" : "; run it as root"),
                storage::repair_of_errno(error.value()));
}

Result<Owner> owner_named(const std::string& name) {
    const passwd* found = ::getpwnam(name.c_str());
    if (found == nullptr)
        return fail(errc::install_no_user,
                    fmt::format("there is no user {0} on this machine; create it with: adduser "
                                "--system --group --no-create-home --home /var/lib/holdfast {0}",
                                name));
    return Owner{.user = found->pw_uid, .group = found->pw_gid};
}

/// What was created or given away so far.
class Changes {
  public:
    /// Deleted by `undo`, if it is a file or an empty folder.
    void will_create(const fs::path& path) {
        done_.push_back({.path = path, .owner = {}, .mode = {}});
    }
    Status give(const fs::path& path, Owner owner) {
        struct stat about{};
        if (::lstat(path.c_str(), &about) != 0) return refuse(path, last_error());
        if (about.st_uid == owner.user && about.st_gid == owner.group) return {};
        if (::lchown(path.c_str(), owner.user, owner.group) != 0) return refuse(path, last_error());
        done_.push_back({.path = path, .owner = Owner{about.st_uid, about.st_gid}, .mode = {}});
        return {};
    }
    Status set_mode(const fs::path& file, mode_t mode) {
        struct stat about{};
        if (::stat(file.c_str(), &about) != 0) return refuse(file, last_error());
        const mode_t before = about.st_mode & 07777U;
        if (before == mode) return {};
        if (::chmod(file.c_str(), mode) != 0) return refuse(file, last_error());
        done_.push_back({.path = file, .owner = {}, .mode = before});
        return {};
    }
    /// With all that is in the folder.
    Status give_all(const fs::path& folder, Owner owner) {
        std::error_code error;
        fs::recursive_directory_iterator at(folder, error);
        for (; !error && at != fs::recursive_directory_iterator(); at.increment(error))
            TRY(give(at->path(), owner));
        return error ? Status(refuse(folder, error)) : give(folder, owner);
    }
    /// Adds to the error what the operator finds now.
    Error undo(Error why) {
        std::string changed;
        for (; !done_.empty(); done_.pop_back()) {
            const auto& [path, owner, mode] = done_.back();
            std::error_code ignored;
            if (!owner && !mode)
                fs::remove(path, ignored);
            else if ((owner && ::lchown(path.c_str(), owner->user, owner->group) != 0) ||
                     (mode && ::chmod(path.c_str(), *mode) != 0))
                changed = path.string();
        }
        why.detail += changed.empty() ? "; nothing was changed"
                                      : fmt::format("; {} has another owner or mode now", changed);
        return why;
    }

  private:
    struct Change {
        fs::path path;
        /// The previous ones, if changed; both null: the path is new.
        std::optional<Owner> owner;
        std::optional<mode_t> mode;
    };
    static std::error_code last_error() { return {errno, std::generic_category()}; }

    std::vector<Change> done_;
};

struct NewFile {
    Bytes bytes;
    unsigned mode = 0;
    Owner owner;
};
/// By their paths.
using NewFiles = std::map<fs::path, NewFile>;

Status make_folder(const fs::path& folder, Owner owner, fs::perms mode, Changes& changes) {
    std::error_code error;
    if (fs::is_directory(folder, error)) return {};
    std::vector<fs::path> missing;
    for (fs::path at = folder; !at.empty() && !fs::exists(at, error); at = at.parent_path())
        missing.push_back(at);
    for (const fs::path& one : missing | std::views::reverse) changes.will_create(one);
    fs::create_directories(folder, error);
    if (!error) fs::permissions(folder, mode, error);
    if (error) return refuse(folder, error);
    return changes.give(folder, owner);
}

/// Reads all keys, and changes the settings accordingly. Each folder with keys gets a folder of its
/// own: in different ones, files may have the same name.
Status read_keys_to_copy(Config& config, const fs::path& settings, Owner owner, NewFiles& files) {
    std::map<fs::path, std::string> folders;
    for (std::string* key :
         std::array{&config.voting_key, &config.transport_key, &config.report_key,
                    &config.shared.key, &config.listen.operator_token}) {
        if (key->empty() || is_in_device(*key)) continue;
        const fs::path from = config.path(*key);
        const std::string next =
            folders.empty() ? "keys" : fmt::format("keys-{}", folders.size() + 1);
        const fs::path folder = folders.emplace(from.parent_path(), next).first->second;
        *key = (folder / from.filename()).string();
        for (const fs::path& one : key_files_at(from)) {
            auto bytes = TRY(storage::read_file(one, key_bytes_max));
            files[settings / folder / one.filename()] = {
                .bytes = std::move(bytes), .mode = 0600, .owner = owner};
        }
    }
    // These stay where another program renews them.
    for (std::string* file :
         std::array{&config.tls.certificate, &config.tls.key, &config.tls.client_ca,
                    &config.oidc.keys_file, &config.oidc.ca})
        if (!file->empty()) *file = fs::absolute(config.path(*file)).string();
    return {};
}

Status check_free(const fs::path& path) {
    std::error_code error;
    const bool is_taken = fs::exists(path, error);
    if (error) return refuse(path, error);
    if (!is_taken) return {};
    return fail(errc::install_exists,
                fmt::format("{} already exists, and nothing was changed; for a second node, give "
                            "--name NAME; to replace this one, first move it away",
                            path.string()));
}

/// Not for a link: its target has an owner of its own.
bool has_content(const fs::path& path, const Bytes& bytes) {
    std::error_code error;
    if (!fs::is_regular_file(fs::symlink_status(path, error))) return false;
    const auto there = storage::read_file(path, bytes.size());
    return there && *there == bytes;
}

/// A file with the same content may stay from an earlier installation of this node.
Status check_free(const NewFiles& files) {
    for (const auto& [path, file] : files) {
        if (has_content(path, file.bytes)) continue;
        TRY(check_free(path));
    }
    return {};
}

Status write_files(const NewFiles& files, Changes& changes) {
    for (const auto& [path, file] : files) {
        TRY(make_folder(path.parent_path(), file.owner, fs::perms::owner_all, changes));
        // Writing would replace the file, and `undo` would not know its owner.
        if (has_content(path, file.bytes)) {
            TRY(changes.set_mode(path, file.mode));
        } else {
            changes.will_create(path);
            TRY(storage::write_file(path, file.bytes, file.mode));
        }
        TRY(changes.give(path, file.owner));
    }
    return {};
}

constexpr std::string_view original_suffix = ".moved", copy_suffix = ".new";

/// Where the folder was: the setting can end with a slash, or name a link.
fs::path missing_folder(fs::path folder) {
    if (!folder.has_filename()) folder = folder.parent_path();
    std::error_code error;
    const fs::path target = fs::read_symlink(folder, error);
    return error ? folder : folder.parent_path() / target;
}

Status check_not_interrupted(const fs::path& from, const fs::path& to) {
    for (const fs::path& data : {from, to})
        if (const fs::path left = left_by_interrupted_move(data); !left.empty())
            return fail(errc::install_exists,
                        fmt::format("{0} is left from an interrupted installation, and may be the "
                                    "only copy of this node's data: move it to {1}, and install "
                                    "again; delete it only if a service has this data",
                                    left.string(), from.string()));
    return {};
}

/// The move would take such a folder off its disk, or out of the service's reach.
Status check_one_disk(const fs::path& data) {
    for (const fs::path& one : {store_folder(data), journal_folder(data), archive_folder(data)})
        if (TRY(storage::is_placed(one)))
            return fail(errc::install_exists,
                        fmt::format("{} is a link or a mount, and nothing was changed. Make it an "
                                    "ordinary folder, and mount its disk in the service's data "
                                    "folder after the installation",
                                    one.string()));
    return {};
}

/// No node ever finds a part of the data: the copy gets its name when it is complete, and the
/// original loses its own before it is deleted.
Status move_to_other_disk(const fs::path& from, const fs::path& to, Owner owner) {
    const fs::path copy = to.string().append(copy_suffix),
                   moved = from.string().append(original_suffix);
    std::error_code error, ignored;
    fs::remove_all(copy, ignored);  // of an attempt that was interrupted
    fs::copy(from, copy, fs::copy_options::recursive, error);
    Status done = error ? Status(refuse(copy, error)) : Changes().give_all(copy, owner);
    if (done) done = storage::sync_tree(copy);
    if (done) {
        error = storage::rename_durably(from, moved);
        if (error) done = refuse(from, error);
    }
    if (done) {
        error = storage::rename_durably(copy, to);
        if (error) {
            fs::rename(moved, from, ignored);
            done = refuse(to, error);
        }
    }
    fs::remove_all(done ? moved : copy, ignored);
    return done;
}

/// The last step: it moves all data or none.
Status move_data(const fs::path& from, const fs::path& to, Owner owner, Changes& changes) {
    TRY(changes.give_all(from, owner));
    const std::error_code error = storage::rename_durably(from, to);
    if (error == std::errc::cross_device_link) return move_to_other_disk(from, to, owner);
    return error ? Status(refuse(from, error)) : Status();
}

}  // namespace

fs::path left_by_interrupted_move(const fs::path& data) {
    for (const std::string_view suffix : {original_suffix, copy_suffix}) {
        fs::path left = data.string().append(suffix);
        std::error_code error;
        // If this is unknown, nothing may replace the data.
        if (fs::exists(left, error) || error) return left;
    }
    return {};
}

Result<Installed> install_node(const fs::path& folder, const ServiceLayout& place) {
    auto config = TRY(read_config(folder / "config.toml"));
    const fs::path genesis = config.path(config.genesis);
    TRY(read_genesis(genesis));
    const auto owner = TRY(owner_named(place.user));
    const fs::path file = place.settings / "config.toml", data = place.data / "data";
    std::error_code error;
    fs::path from = config.path(config.data);
    const bool has_data = fs::exists(from, error);
    if (!error) from = has_data ? fs::canonical(from, error) : missing_folder(from);
    if (error) return refuse(from, error);
    // First: the advice of the other checks, to move a file away, does not help here.
    if (!has_data) TRY(check_not_interrupted(from, data));
    for (const fs::path& taken : {file, data}) TRY(check_free(taken));
    TRY(check_one_disk(from));
    std::optional<storage::FolderLock> lock;
    if (has_data) lock = TRY(storage::FolderLock::take(from));
    const Owner own{.user = ::geteuid(), .group = ::getegid()};
    NewFiles files;
    TRY(read_keys_to_copy(config, place.settings, owner, files));
    auto ledger = TRY(storage::read_file(genesis, chain::genesis_bytes_max));
    files[place.settings / "genesis.json"] = {
        .bytes = std::move(ledger), .mode = 0644, .owner = own};
    TRY(check_free(files));
    config.genesis = "genesis.json";
    config.data = data.string();
    if (!config.backup.to.empty() && !storage::is_bucket(config.backup.to))
        config.backup.to = fs::absolute(config.backup_place()).string();
    const NewFile settings{
        .bytes = to_bytes(view_of(config_to_toml(config))), .mode = 0644, .owner = own};

    Changes changes;
    Status done = make_folder(place.settings, own, fs::perms::owner_all | fs::perms(0055), changes);
    if (done) done = make_folder(place.data, owner, fs::perms(0750), changes);
    if (done) done = write_files(files, changes);
    if (done) done = write_files({{file, settings}}, changes);
    if (done && has_data) done = move_data(from, data, owner, changes);
    if (!done) return std::unexpected(changes.undo(done.error()));
    return Installed{
        .config = file, .id = config.id, .has_data = has_data, .backup_place = config.backup.to};
}

}  // namespace holdfast::app
