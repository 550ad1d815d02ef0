// The usual process metrics for Prometheus, with the names of its own libraries, so that ordinary
// dashboards and alerts work.
#pragma once

#include <filesystem>
#include <string>

namespace holdfast::api {

/// `folder` has the system's data on this process. Unreadable values are left out.
std::string process_metrics(const std::filesystem::path& folder = "/proc/self");

}  // namespace holdfast::api
