// Older rules count deadlines in blocks, so days become a generous number of them.
#include "app/proposals/drafts.h"

#include <fmt/format.h>

#include "app/client/rights_client.h"
#include "app/config/keys.h"
#include "app/proposals/errors.h"
#include "app/proposals/progress.h"

namespace holdfast::app {
namespace {

constexpr uint64_t busy_blocks_per_s = 100;

Result<chain::Proposal> draft_proposal(const LedgerClient& client,
                                       const chain::ProposedChange& change,
                                       const DraftTerms& terms) {
    const auto head = TRY(client.rpc->fetch<ProposalsPage>("holdfast_proposals"));
    // Block times never go back, so they can be ahead of all clocks.
    const uint64_t now_s = std::max(unix_time_s(), head.time_s.value_or(0));
    chain::Proposal proposal{.ledger = client.id,
                             .instance = head.instance,
                             .change = change,
                             .note = terms.note,
                             .proposer = terms.proposer,
                             .salt = random_number(),
                             .deadline_s = now_s + terms.days * chain::day_s};
    TRY(chain::check_proposal(proposal));
    return proposal;
}

}  // namespace

Result<Subject> draft_subject(const LedgerClient& client, const chain::ProposedChange& change,
                              const DraftTerms& terms) {
    if (!client.rules.has_proposals()) {
        if (const auto member = member_change_of(change)) return draft_member(client, *member);
        if (const auto* parameters = std::get_if<chain::SetParameters>(&change))
            return draft_parameters(client, *parameters);
        if (const auto* appointed = std::get_if<chain::AppointAdministrator>(&change))
            return draft_administrator(client, appointed->account);
        if (const auto* rules = std::get_if<chain::AdoptRules>(&change)) {
            const Height head(TRY(fetch_number(*client.rpc, "eth_blockNumber")));
            return RulesSubject{.ledger = client.id,
                                .until = head + terms.days * chain::day_s * busy_blocks_per_s,
                                .change = *rules};
        }
        TRY(check_knows_observers(client.rules));
    }
    return draft_proposal(client, change, terms);
}

Result<MemberSubject> draft_member(const LedgerClient& client,
                                   const ledger::PendingChange& change) {
    MemberSubject subject{.ledger = client.id, .change = change};
    subject.chain_id = TRY(fetch_number(*client.rpc, "eth_chainId"));
    subject.gas_price = TRY(fetch_number(*client.rpc, "eth_gasPrice"));
    return subject;
}

Result<ParametersSubject> draft_parameters(const LedgerClient& client,
                                           const chain::SetParameters& change) {
    const uint64_t last =
        TRY(client.rpc->fetch<ParametersResponse>("holdfast_parameters")).decisions;
    return ParametersSubject{.ledger = client.id, .number = last + 1, .change = change};
}

Result<AdministratorSubject> draft_administrator(const LedgerClient& client,
                                                 const Address& account) {
    const uint64_t last = TRY(fetch_rights(*client.rpc)).decision;
    return AdministratorSubject{.ledger = client.id, .number = last + 1, .change = {account}};
}

Status check_knows_observers(chain::RuleSet rules) {
    if (rules.has_proposals()) return {};
    return fail(errc::proposal_unsupported,
                fmt::format("rules {} have no observers. First adopt newer ones: holdfast "
                            "proposals new rules --out FILE",
                            rules.number));
}

}  // namespace holdfast::app
