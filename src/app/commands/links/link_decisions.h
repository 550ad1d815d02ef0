// What operators decide about linked ledgers, for both `holdfast link` and `holdfast proposals`.
#pragma once

#include "app/commands/verbs.h"
#include "app/links/link_arguments.h"
#include "app/proposals/ledger_client.h"
#include "app/proposals/same_call.h"

namespace holdfast::app {

void add_ledgers_option(CLI::App& verb, LinkArguments& options);
void add_spread_options(CLI::App& verb, LinkArguments& options);
void add_repay_options(CLI::App& verb, LinkArguments& options);
void add_release_options(CLI::App& verb, LinkArguments& options);
void add_reopen_options(CLI::App& verb, LinkArguments& options);

/// A decision as the command line describes it. It refers to the options and the nodes.
struct LinkDecision {
    std::vector<Hash32> ledgers;  ///< each decides with one transaction
    SameCall is_same;             ///< recognises that transaction of an earlier run
    /// With the command's checks, which a decision no longer passes once it is made.
    std::function<Result<Subject>(Action&, const Address& payer)> draft;
};
Result<LinkDecision> spread_decision(const LinkArguments& options, const LinkedNodes& nodes);
Result<LinkDecision> release_decision(const LinkArguments& options, const LinkedNodes& nodes);
Result<LinkDecision> reopen_decision(const LinkArguments& options, const LinkedNodes& nodes);

Result<Subject> draft_spread(const LinkArguments& options, const LinkedNodes& nodes);
Result<Subject> draft_release(const LinkArguments& options, const LinkedNodes& nodes);
Result<Subject> draft_reopen(const LinkArguments& options, const LinkedNodes& nodes);

/// Errors: errc::proposal_other_ledger, rpc.*.
Result<LedgerClients> connect_deciding(const LinkedNodes& nodes, const Subject& subject);
/// With the approvals in `options`. Calls `print` for each ledger that has decided.
Status decide_for_links(const LinkArguments& options, const LinkedNodes& nodes,
                        const LinkDecision& decision, Action& action,
                        void (*print)(const std::string& name, uint64_t block));

}  // namespace holdfast::app
