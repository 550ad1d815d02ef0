// Finds out why a node does not start or take part, or why the ledger has stopped, and names the
// command that repairs it. Changes nothing.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/client/node_problems.h"
#include "app/commands/other_process.h"
#include "app/config/config.h"
#include "chain/genesis/genesis.h"

namespace holdfast::app {

/// One result for each check, the configuration first. `rpc`: "host:port" of another running node,
/// to compare ledger and clock with; empty: none. `reader`: see RpcClient.
std::vector<Diagnosis> examine(const std::filesystem::path& config_file, const std::string& rpc,
                               const std::string& reader = {});

struct RunningExamination {
    const Config& config;
    const std::filesystem::path& file;
    const OtherProcess& process;
    std::optional<Address> reporter;  ///< the account of `report_key`, if that could be read
    const std::string& reader;        ///< see RpcClient
};
/// Asks the running node, and adds its lines. It also completes the line about the report key.
void examine_running(const RunningExamination& node, std::vector<Diagnosis>& all);

/// holdfast_proposals, in the words that `status` and `doctor` share. Notes are left out.
struct OpenDecisions {
    /// An open proposal, or a vote on a member that began before rules 8.
    struct Entry {
        std::string name;  ///< "proposal 0x12345678"
        std::string summary, until;
        std::string command;      ///< shows it
        bool is_waiting = false;  ///< for the operator of the node
        void read(Fields& json);
    };
    std::vector<Entry> all;
    boost::json::object lists;  ///< as the node wrote them, only to be printed
    void read(Fields& json);
};

/// Empty if the ledger has no other observers.
std::string observers_text(const StatusResponse& status);

/// Where a command on this machine asks the node with these settings.
std::string own_endpoint(const Config& config);

/// What the shared ledger says to the node of a private one. Errors: errc shared.*, rpc.*, those of
/// the key.
Result<std::string> examine_shared(const Config& config, const chain::Genesis& genesis);

/// A change of members that the running node of a private ledger has no certificate for. Null:
/// there is none.
std::optional<Diagnosis> examine_unsigned_change(const Config& config);

/// For a node whose ledger has links. No result: it keeps its blocks, or has a backup.
std::optional<Diagnosis> examine_link_history(const Config& config);
/// The continuous backup, if the node reports no problem with it. `running`: null if it does not
/// run. No result: this kind of node makes no backup.
std::optional<Diagnosis> examine_backup(const Config& config,
                                        const StatusResponse::Details* running);

/// The certificate in the files of a node that does not run.
Diagnosis examine_certificate(const Config& config);
/// The same, as a running node reports it in its status.
Diagnosis examine_certificate(const StatusResponse& status);

}  // namespace holdfast::app
