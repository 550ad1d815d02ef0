// The source of a backup: a running or a stopped node.
#pragma once

#include "app/backup/backup.h"

namespace holdfast::app {

/// The operator's listener of a running node. `token`: the one that it asks for; empty: none.
struct OperatorAccess {
    std::string endpoint;
    std::string token;
};
/// Errors: rpc.*.
Result<BackupOrigin> origin_running(const OperatorAccess& access);
/// The node with these settings: over its API if it runs, otherwise from its folder. Errors: also
/// storage.*, and errc::config_invalid for a running node without an operator's listener.
Result<BackupOrigin> origin_of(const Config& config);
/// From a folder that `holdfast init` created: a running node, preferably not the leader; if there
/// is none, the stopped one with the newest block. Errors: as above.
Result<BackupOrigin> origin_in(const std::filesystem::path& cluster);

}  // namespace holdfast::app
