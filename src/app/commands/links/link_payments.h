// Lost payments by account: `holdfast link list --payments`, and the list that operators approve.
#pragma once

#include "app/commands/verbs.h"
#include "app/links/link_arguments.h"
#include "app/proposals/proposal_file.h"

namespace holdfast::app {

/// --old-blocks and --assets-max, for a verb that has --ledger.
void add_payments_options(CLI::App& verb, LinkArguments& options);

Result<ExitCode> list_lost_payments(const LinkArguments& options);

/// Those of `link release`, and --all in place of an amount.
void add_release_list_options(CLI::App& verb, LinkArguments& options);

/// Errors: errc::link_argument if nothing can be released,
/// errc::proposal_unsupported, those of `fetch_payments`.
Result<Subject> draft_release_list(const LinkArguments& options, const LinkedNodes& nodes);

/// Computes the list again from the nodes of --ledger, and returns the findings and the objection.
/// Errors: errc::ledger_unnamed, those of `fetch_payments`.
Result<Review> review_release_list(const LinkArguments& options, const std::string& reader,
                                   const ReleaseListSubject& subject);

/// A restart of the paying ledger can give the payers their money back, which the contract cannot
/// see. Errors: errc::proposal_risky, errc::ledger_unnamed, rpc.*.
Status check_payer_unchanged(const LinkArguments& options, const std::string& reader,
                             const ReleaseListSubject& subject);

}  // namespace holdfast::app
