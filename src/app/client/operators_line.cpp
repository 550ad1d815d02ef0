// The owner of a node's files decides which user a command runs as.
#include "app/client/operators_line.h"

#include <fmt/format.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/config/data_folder.h"
#include "app/config/print.h"
#include "storage/placed_folder.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

/// The owner of the node's files. The voting key is the best source, because only its owner can
/// read it. Otherwise the data folder, or the nearest parent folder that exists.
struct stat owner_of(const Config& config) {
    struct stat found{};
    if (::stat(config.path(config.voting_key).c_str(), &found) == 0) return found;
    fs::path folder = fs::absolute(config.path(config.data));
    while (::stat(folder.c_str(), &found) != 0 && folder.has_relative_path())
        folder = folder.parent_path();
    return found;
}

void give_to(const struct stat& owner, const fs::path& path) {
    if (::lchown(path.c_str(), owner.st_uid, owner.st_gid) == 0) return;
    print_err("holdfast: cannot change the owner of {}: give it to the node's user with chown\n",
              path.string());
}

/// A linked folder may also have files of other programs. They keep their owner.
void give_content_to(const struct stat& owner, const fs::path& folder, bool is_linked) {
    std::error_code error;
    for (fs::recursive_directory_iterator at(folder, error), end; !error && at != end;
         at.increment(error)) {
        const std::string name = at->path().filename();
        if (name == "lost+found" || (is_linked && at.depth() == 0 && !storage::is_own_name(name)))
            at.disable_recursion_pending();
        else
            give_to(owner, at->path());
    }
}

}  // namespace

std::string start_command(const fs::path& config_file) {
    std::error_code error;
    const fs::path file = fs::weakly_canonical(fs::absolute(config_file), error);
    const bool is_service = !diagnosis::service_unit_of(file.native()).empty();
    return diagnosis::Installation{.config = is_service ? file : config_file}.start();
}

void restore_owner(const Config& config) {
    if (::geteuid() != 0) return;
    const struct stat owner = owner_of(config);
    if (owner.st_uid == 0) return;
    const fs::path data = config.path(config.data);
    std::error_code error;
    if (fs::exists(data, error)) give_to(owner, data);
    give_content_to(owner, data, /*is_linked=*/false);
    for (const fs::path& folder : {store_folder(data), journal_folder(data)}) {
        struct stat target{};
        if (!fs::is_symlink(folder, error) || ::stat(folder.c_str(), &target) != 0) continue;
        // The node's user can make a link to any folder, so it must own that one already.
        if (target.st_uid == owner.st_uid)
            give_content_to(owner, folder, /*is_linked=*/true);
        else
            print_err("holdfast: give {}/ and its files to the node's user: chown -R\n",
                      folder.string());
    }
}

diagnosis::Installation installation_of(const Config& config, const fs::path& config_file,
                                        int pid) {
    const uid_t owner = ::geteuid() == 0 ? owner_of(config).st_uid : 0;
    const passwd* user = owner == 0 ? nullptr : ::getpwuid(owner);
    return {.config = config_file,
            .data = config.path(config.data),
            .user = user == nullptr ? "" : user->pw_name,
            .pid = pid};
}

std::string with_config_file(const Config& config, const fs::path& config_file,
                             std::string advice) {
    constexpr std::string_view program = "holdfast ", file = " --config FILE";
    for (size_t end = advice.find(file); end != std::string::npos; end = advice.find(file, end)) {
        const size_t begin = advice.rfind(program, end);
        if (begin == std::string::npos) break;
        const size_t verb = begin + program.size();
        const std::string command =
            command_for(config, advice.substr(verb, end - verb), config_file);
        advice.replace(begin, end + file.size() - begin, command);
        end = begin + command.size();
    }
    return advice;
}

ExitCode report_for(const Config& config, const fs::path& config_file, const Error& error) {
    print_err("holdfast: {}\n", with_config_file(config, config_file, explain(error)));
    return exit_of(error);
}

std::string command_for(const Config& config, std::string_view what, const fs::path& config_file) {
    return installation_of(config, config_file).run(what);
}

}  // namespace holdfast::app
