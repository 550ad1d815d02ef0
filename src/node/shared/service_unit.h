// The package keeps the settings of its service, and of each named service, in /etc/holdfast.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace holdfast::node {

/// The unit of systemd that runs a node with these settings: "holdfast" or "holdfast@NAME". Empty:
/// none does.
inline std::string service_unit_of(std::string_view config_file) {
    constexpr std::string_view folder = "/etc/holdfast/";
    if (!config_file.starts_with(folder)) return {};
    const std::string_view rest = config_file.substr(folder.size());
    if (std::ranges::count(rest, '/') > 1) return {};
    if (!rest.contains('/')) return "holdfast";
    return "holdfast@" + std::string(rest.substr(0, rest.find('/')));
}

}  // namespace holdfast::node
