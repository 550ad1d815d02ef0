// The commands are those of docs/operate/repair.md, with the names of files on that machine.
#include "diagnosis/installation.h"

#include <algorithm>

#include <fmt/format.h>

namespace holdfast::diagnosis {

std::string shell_quoted(std::string_view text) {
    constexpr std::string_view plain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._@+-:,=";
    if (!text.empty() && text.find_first_not_of(plain) == std::string_view::npos)
        return std::string(text);
    std::string word = "'";
    for (const char c : text) word += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
    return word + "'";
}

// The package keeps the settings of its service, and of each named service, in /etc/holdfast.
std::string service_unit_of(std::string_view config_file) {
    constexpr std::string_view folder = "/etc/holdfast/";
    if (!config_file.starts_with(folder)) return {};
    const std::string_view rest = config_file.substr(folder.size());
    if (std::ranges::count(rest, '/') > 1) return {};
    if (!rest.contains('/')) return "holdfast";
    return "holdfast@" + std::string(rest.substr(0, rest.find('/')));
}

Installation Installation::at(std::string config, std::string data) {
    // Another machine chose these paths, and a command must not take them for options.
    for (std::string* path : {&config, &data})
        if (path->starts_with('-')) path->insert(0, "./");
    const bool is_service = !service_unit_of(config).empty();
    return {
        .config = std::move(config), .data = std::move(data), .user = is_service ? "holdfast" : ""};
}

std::string Installation::run(std::string_view what) const {
    return fmt::format("{}holdfast {} --config {}",
                       user.empty() ? "" : fmt::format("runuser -u {} -- ", shell_quoted(user)),
                       what, shell_quoted(config.empty() ? "config.toml" : config));
}

std::string Installation::start() const {
    const std::string unit = service_unit_of(config);
    return unit.empty() ? run("node") : "systemctl start " + shell_quoted(unit);
}

std::string Installation::stop() const {
    if (pid != 0) return fmt::format("kill {}", pid);
    const std::string unit = service_unit_of(config);
    return unit.empty() ? "" : "systemctl stop " + shell_quoted(unit);
}

std::string Installation::stop_and_run(std::string_view what) const {
    std::string first = stop();
    if (pid != 0) first += fmt::format(" && tail --pid={} -f /dev/null", pid);
    return first.empty() ? run(what) : first + " && " + run(what);
}

std::string Installation::stop_and_recover() const {
    return Installation{.config = config, .pid = pid}.stop_and_run("recover");
}

std::string Installation::list_largest_files() const {
    if (data.empty()) return "df -h";
    return fmt::format(R"sh(du -axh "$(stat -c %m {})" | sort -rh | head -20)sh",
                       shell_quoted(data));
}

// `holdfast private new` and `join` create MEMBER/private/NAME/config.toml.
std::string Installation::send_lost_transactions() const {
    constexpr std::string_view folder = "/private/";
    const std::string path = config.starts_with('/') ? config : "./" + config;
    const size_t begin = path.rfind(folder), end = path.rfind('/');
    if (begin == std::string::npos || path.find('/', begin + folder.size()) != end) return {};
    const std::string name = path.substr(begin + folder.size(), end - begin - folder.size());
    const Installation member{.config = path.substr(0, begin) + "/config.toml", .user = user};
    return member.run(fmt::format("private again {} --send", shell_quoted(name)));
}

}  // namespace holdfast::diagnosis
