// Command lines for the machine of one node, which an operator can paste into a shell.
#pragma once

#include <string>
#include <string_view>

namespace holdfast::diagnosis {

/// The text as one word of a POSIX shell. It gets quotes only if it needs them.
std::string shell_quoted(std::string_view text);

/// What is known of how a node is installed.
struct Installation {
    std::string config = {}, data = {};  ///< its settings and its data folder; empty: not known
    /// Who must run commands that write its files, because it could not open files of root. Empty:
    /// the reader of the command.
    std::string user = {};
    int pid = 0;  ///< of the running node; 0: not known

    /// For a machine of which only these paths are known.
    static Installation at(std::string config, std::string data);

    /// `holdfast WHAT --config FILE`.
    [[nodiscard]] std::string run(std::string_view what) const;
    [[nodiscard]] std::string start() const;
    /// Empty if neither its process nor a service is known.
    [[nodiscard]] std::string stop() const;
    /// Stops the node if `stop` knows how, waits for its end, and then does `run`.
    [[nodiscard]] std::string stop_and_run(std::string_view what) const;
    /// The same for `holdfast recover`, but not as `user`, who has no key of an operator. The
    /// command gives its files to that user itself.
    [[nodiscard]] std::string stop_and_recover() const;
    [[nodiscard]] std::string list_largest_files() const;
    /// For the node of a private ledger. Empty if it is not in the folder of its member's node.
    [[nodiscard]] std::string send_lost_transactions() const;
};

/// The unit of systemd that runs a node with these settings: "holdfast" or "holdfast@NAME". Empty:
/// none does.
std::string service_unit_of(std::string_view config_file);

}  // namespace holdfast::diagnosis
