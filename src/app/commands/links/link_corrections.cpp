// holdfast link repay, release and reopen: correct what a restart from a backup has left half done.
// They never send more than the two ledgers' totals show.
#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "app/client/operator_approvals.h"
#include "app/config/keys.h"
#include "app/links/difference_text.h"
#include "app/links/link_arguments.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/links/links_corrections.h"

namespace holdfast::app {
namespace {

using links::Difference;

struct PlannedCorrection {
    LinkedNode* debtor = nullptr;
    ledger::Correction correction;
};

Status check_can_correct(LinkedNode& node) {
    const chain::RuleSet rules = TRY(node.rules());
    if (rules.counts_link_totals()) return {};
    return fail(errc::link_argument,
                fmt::format("{} has rules {}: its operators must first vote for rules 8",
                            node.name(), rules.number));
}

Result<PlannedCorrection> plan_correction(const LinkArguments& options, const LinkedNodes& nodes,
                                          Difference::Kind kind) {
    const auto amount = parse_amount(options.value);
    if (!amount) return fail(errc::link_argument, "--value: give an amount such as 100ether");
    LinkedNode* debtor = TRY(linked_node_named(nodes, options.here));
    LinkedNode* other = TRY(linked_node_named(nodes, options.other));
    LinkedNode* home = TRY(linked_node_named(nodes, options.money_of));
    const Hash32 asset = TRY(home->money());
    TRY(check_can_correct(*debtor));
    // First, so that the contract refuses this correction if another one comes in between.
    const auto calls =
        kind == Difference::Kind::debt ? ledger::Total::repayments : ledger::Total::releases;
    const U256 number = TRY(debtor->slot(ledger::total_slot(other->ledger(), asset, calls)));
    const auto all = TRY(differences_between(*debtor, *other, nodes));
    const auto found = std::ranges::find_if(all, [&](const Difference& one) {
        return one.kind == kind && one.debtor().ledger == debtor->ledger() &&
               one.money.ledger == asset;
    });
    if (found == all.end())
        return fail(
            errc::link_argument,
            fmt::format("{} owes nothing of this kind: see `holdfast link list`", debtor->name()));
    if (found->amount < *amount)
        return fail(errc::link_argument, "--value is too high: " + difference_text(*found));
    return PlannedCorrection{.debtor = debtor,
                             .correction = {.ledger = other->ledger(),
                                            .asset = asset,
                                            .number = number.low64(),
                                            .amount = *amount}};
}

Result<ExitCode> send_correction(const LinkArguments& options, LinkedNode& node,
                                 const crypto::AccountKey& payer, Bytes call) {
    const auto done = TRY(node.transact(payer, std::move(call), options.wait_ms));
    fmt::print("done on {}, in block {}\n", node.name(), done.height());
    return ExitCode::ok;
}

using Approvals = std::vector<crypto::RecoverableSignature>;

/// Signs `text`, and prints the approvals or sends them all.
Result<ExitCode> approve_correction(const LinkArguments& options, LinkedNode& node,
                                    const std::string& text,
                                    const std::function<Bytes(const Approvals&)>& call_with) {
    const auto all =
        TRY(collect_approvals(text, options.approvals, options.keys, errc::link_argument));
    if (!options.prints_approval)
        return send_correction(options, node, *all.payer, call_with(all.approvals));
    print_approvals(text, all.approvals);
    return ExitCode::ok;
}

/// Reads with the first operator's key.
Result<LinkedNodes> connect_as_operator(LinkArguments options) {
    options.key = options.keys.front();
    return connect_all(options);
}

}  // namespace

Result<ExitCode> repay_debt(const LinkArguments& options) {
    const auto key = TRY(read_account_key(options.key));
    const auto nodes = TRY(connect_all(options));
    const auto plan = TRY(plan_correction(options, nodes, Difference::Kind::debt));
    return send_correction(options, *plan.debtor, key, ledger::encode_repay(plan.correction));
}

Result<ExitCode> release_missing(const LinkArguments& options) {
    const auto to = TRY(crypto::typed_address(options.to));
    const auto nodes = TRY(connect_as_operator(options));
    const auto plan = TRY(plan_correction(options, nodes, Difference::Kind::missing));
    const auto recoveries = TRY(plan.debtor->recoveries());
    const Hash32 instance = recoveries.empty() ? plan.debtor->ledger() : recoveries.back().name();
    return approve_correction(options, *plan.debtor,
                              ledger::release_text(instance, plan.correction, to),
                              [&](const Approvals& approvals) {
                                  return ledger::encode_release(plan.correction, to, approvals);
                              });
}

Result<ExitCode> reopen_link(const LinkArguments& options) {
    const auto nodes = TRY(connect_as_operator(options));
    LinkedNode* here = TRY(linked_node_named(nodes, options.here));
    LinkedNode* other = TRY(linked_node_named(nodes, options.other));
    TRY(check_can_correct(*here));
    const auto link = TRY(closed_link(*here, *other));
    if (!link)
        return fail(errc::link_argument,
                    fmt::format("the link from {} to {} is not closed: see `holdfast link list`",
                                here->name(), other->name()));
    return approve_correction(
        options, *here,
        ledger::reopen_text(here->ledger(), other->ledger(), link->known, link->reopened),
        [&](const Approvals& approvals) {
            return ledger::encode_reopen(other->ledger(), link->reopened, approvals);
        });
}

}  // namespace holdfast::app
