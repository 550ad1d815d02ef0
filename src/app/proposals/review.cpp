// The first objection counts. Those of this program come first, because they name the limit.
#include "app/proposals/review.h"

#include <sstream>

#include <fmt/format.h>

#include "app/client/parameters_client.h"
#include "app/client/refusals.h"
#include "app/proposals/member_checks.h"
#include "app/proposals/parameter_checks.h"
#include "app/proposals/rules_checks.h"
#include "base/shown_text.h"
#include "chain/proposals/change.h"

namespace holdfast::app {
namespace {

constexpr size_t findings_at_once_max = 64;

/// holdfast_tryChange.
struct TrialResponse {
    struct Effects : chain::LedgerEffects {
        void read(Fields& json) {
            json("transferPrice", transfer_price)("members", members)("mayFail", may_fail);
            json("pauseMs", pause_ms)("idleBlocksPerDay", idle_blocks_per_day);
        }
    };
    std::string refusal;  ///< empty: the ledger would accept the change
    Effects before, after;
    bool is_much_worse = false;
    std::vector<std::string> warnings;
    void read(Fields& json) {
        json.if_present("refusal", refusal)("before", before)("after", after);
        json("muchWorse", is_much_worse)("warnings", warnings);
    }
};

void add_findings(Review& review, const std::string& lines) {
    std::istringstream in(lines);
    size_t count = 0;
    for (std::string line; std::getline(in, line);)
        if (++count <= findings_at_once_max) review.findings.push_back(line);
    if (count > findings_at_once_max)
        review.findings.push_back(fmt::format("and {} more", count - findings_at_once_max));
}

void add_objection(Review& review, std::string objection) {
    if (review.objection.empty()) review.objection = std::move(objection);
}

void add_refusal(Review& review, std::string_view refusal) {
    const std::string_view repair = repair_of(refusal);
    add_objection(review, fmt::format("the ledger would refuse it: {}{}{}", refusal,
                                      repair.empty() ? "" : "; ", repair));
}

Status review_member(Review& review, const LedgerClient& client,
                     const ledger::PendingChange& change) {
    const auto changes = TRY(fetch_changes(*client.rpc));
    for (const std::string& warning : member_warnings(*client.rpc, changes, change))
        add_findings(review, warning);
    if (change.action != ledger::Action::remove) return {};
    if (!client.rules.has_proposals() && !changes.has_member(change.member.id))
        add_refusal(review, "no such member");
    const Status removal = check_removal(*client.rpc, changes, change);
    if (removal || removal.error().code != errc::too_few_left) return removal;
    add_objection(review, "the ledger would stop: " + removal.error().detail);
    return {};
}

Status review_parameters(Review& review, const LedgerClient& client,
                         const chain::SetParameters& change) {
    const auto effects = checked_effects(client, change);
    if (!effects && effects.error().code == errc::parameters_invalid)
        add_objection(review, effects.error().detail);
    else
        add_findings(review, TRY(effects));
    return {};
}

// Nodes can be upgraded while the operators sign, so only sending insists on that.
Status review_rules(Review& review, const LedgerClient& client, chain::RuleSet rules) {
    add_findings(review,
                 activated_contracts(TRY(fetch_genesis_of(*client.rpc)), client.rules, rules));
    if (const Status known = check_rules_known(client, rules, {}); !known)
        add_findings(review, known.error().detail);
    return {};
}

std::vector<std::string> effect_sizes(const chain::LedgerEffects& effects) {
    return {amount_text(effects.transfer_price),
            fmt::format("{} of {}", effects.may_fail, effects.members),
            fmt::format("{:g} s", static_cast<double>(effects.pause_ms) / 1000),
            std::to_string(effects.idle_blocks_per_day)};
}

Status review_trial(Review& review, RpcClient& rpc, const chain::ProposedChange& change) {
    const auto response =
        rpc.fetch<TrialResponse>("holdfast_tryChange", {to_hex0x(chain::encode_change(change))});
    if (!response && response.error().is(RpcFailure::unknown_method)) {
        add_findings(review, "the change was not executed: the node's program is too old for that");
        return {};
    }
    const TrialResponse trial = TRY(response);
    if (!trial.refusal.empty()) {
        add_refusal(review, trial.refusal);
        return {};
    }
    constexpr std::array names{"price of a transfer", "members that may fail",
                               "pause after a failure", "idle blocks a day"};
    const auto before = effect_sizes(trial.before), after = effect_sizes(trial.after);
    std::vector<std::string> lines;
    for (size_t i = 0; i < names.size(); ++i)
        lines.push_back(fmt::format("{}: {} ({})", names[i], after[i],
                                    after[i] == before[i] ? "unchanged" : "before: " + before[i]));
    review.findings.insert(review.findings.begin(), lines.begin(), lines.end());
    for (const std::string& warning : trial.warnings) add_findings(review, warning);
    if (trial.is_much_worse)
        add_objection(review, "the price, the pause or the idle blocks grow at least tenfold");
    return {};
}

/// The signed text has only the id.
void review_name(Review& review, const LedgerClient& client, NodeId id) {
    if (const auto named = client.names.find(id); named != client.names.end())
        add_findings(review,
                     fmt::format("member {} calls itself “{}”", id, shown_line(named->second)));
}

Status review_change(Review& review, const LedgerClient& client,
                     const chain::ProposedChange& change) {
    if (const auto* removed = std::get_if<chain::RemoveMember>(&change))
        review_name(review, client, removed->id);
    if (const auto* replaced = std::get_if<chain::ReplaceOperator>(&change))
        review_name(review, client, replaced->change.id);
    if (const auto member = member_change_of(change)) TRY(review_member(review, client, *member));
    if (const auto* parameters = std::get_if<chain::SetParameters>(&change))
        TRY(review_parameters(review, client, *parameters));
    if (const auto* adopted = std::get_if<chain::AdoptRules>(&change))
        TRY(review_rules(review, client, adopted->rules));
    return review_trial(review, *client.rpc, change);
}

Result<uint64_t> fetch_counter(RpcClient& rpc, const Subject& subject, const VoteProgress& progress,
                               const Address& account) {
    if (std::holds_alternative<MemberSubject>(subject)) return fetch_nonce(rpc, account, "pending");
    const auto known = progress.positions.find(account);
    return known == progress.positions.end() ? 0 : known->second.counter;
}

}  // namespace

Result<Review> fetch_review(const LedgerClients& clients, const Subject& subject,
                            const VoteProgress& progress) {
    Review review{.time_s = unix_time_s(), .is_on_ledger = progress.tally.has_value()};
    for (const Address& account : possible_signers(clients, progress)) {
        const auto counter = TRY(fetch_counter(*clients.front().rpc, subject, progress, account));
        review.operators.push_back({.account = account, .counter = counter});
    }
    if (const auto change = change_of(subject); change && !progress.is_closed())
        TRY(review_change(review, clients.front(), *change));
    return review;
}

}  // namespace holdfast::app
