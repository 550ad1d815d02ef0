// What `holdfast proposals new` shares with the other verbs of `holdfast proposals`.
#pragma once

#include "app/client/action.h"
#include "app/client/connection.h"
#include "app/commands/verbs.h"
#include "app/links/link_arguments.h"
#include "app/proposals/progress.h"
#include "app/proposals/proposal_file.h"
#include "ledger/contracts/proposals/proposals.h"

namespace holdfast::app {

struct ProposalsArguments {
    Connection connection;
    LinkArguments links;
    std::string proposal;  ///< an id, or a file
    std::vector<std::string> files;
    std::string key, out;
    std::string checked;  ///< the id of a list that another machine has checked
    std::vector<uint64_t> without;
    uint64_t wait_ms = 30'000;
    bool json = false, force = false, only_waiting = false, with_closed = false;
    Action* action = nullptr;  ///< while a verb that sends runs
};
/// CliCommand::sends for a verb whose `options` contain `common`.
template <class Options>
CliCommand& sends_responses(CliCommand& verb, Run& chosen, const std::shared_ptr<Options>& options,
                            ProposalsArguments& common, Result<ExitCode> (*act)(const Options&)) {
    return verb.sends(chosen, [options, &common, act](Action& action) {
        common.action = &action;
        return act(*options);
    });
}
void add_force_option(CLI::App& verb, ProposalsArguments& options);
void add_without_option(CLI::App& verb, ProposalsArguments& options);
void add_new_proposal_command(CLI::App& proposals, Run& chosen);

/// The account of --key if that is an operator, otherwise the operator of the node. Errors:
/// errc::proposal_no_operator, those of the key.
Result<Address> own_operator(const ProposalsArguments& options, const LedgerClient& client);

/// For --out. It loses no signature that the file had before.
Status write_out_file(const ProposalsArguments& options, const ProposalFile& file);
/// Prints change and trial on standard error, before a key is opened to sign.
void print_before_signing(const ProposalFile& file, const LedgerClients& clients);
/// The result of each verb. Without a network, there are no clients and no progress.
ExitCode print_proposal(const ProposalsArguments& options, const LedgerClients& clients,
                        const ProposalFile& file, const std::optional<VoteProgress>& progress);
/// Signs with --key, which also pays.
Result<ExitCode> respond_online(const ProposalsArguments& options, const LedgerClients& clients,
                                ProposalFile file, chain::Verdict verdict);

/// A response to a proposal of the proposals contract, which differs in each run.
struct OwnResponse {
    chain::Verdict verdict;
    std::function<bool(const chain::Proposal&)> is_meant;
    /// With the command's own checks. It runs only if no earlier run has sent the response.
    std::function<Result<ProposalFile>()> draft;
};
/// `respond_online`, but a repeat prints the proposal that the earlier run has answered.
Result<ExitCode> respond_once(const ProposalsArguments& options, const LedgerClient& client,
                              const OwnResponse& response);

}  // namespace holdfast::app
