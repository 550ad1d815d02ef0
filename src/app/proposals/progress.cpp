// Ids are computed from the subjects, so a node cannot return another proposal for a whole id.
#include "app/proposals/progress.h"

#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/client/member_changes.h"
#include "app/client/rights_client.h"
#include "app/proposals/drafts.h"
#include "app/proposals/errors.h"
#include "app/proposals/release_list.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::app {
namespace {

using ledger::ProposalState;

constexpr size_t history_pages_max = 100;

/// holdfast_parts.
struct SpreadInForce {
    struct Part : ledger::Part {
        void read(Fields& json) { json("ledger", ledger).quantity("weight", weight); }
    };
    uint64_t decision = 0;
    std::vector<Part> parts;
    void read(Fields& json) { json.quantity("decision", decision)("parts", parts); }
};

/// eth_getTransactionByHash.
struct TransactionInput {
    Bytes data;
    void read(Fields& json) { json("input", data); }
};

Result<ListedProposal> listed_from(const ProposalsPage::Entry& entry) {
    auto record = decoded<ledger::ProposalRecord>(entry.record);
    if (!record) return fail(errc::rpc_malformed, "a proposal that this program cannot read");
    VoteProgress progress{.state = record->state,
                          .reason = record->reason,
                          .tally = record->tally,
                          .waiting = record->waiting};
    for (const auto& one : record->responses) progress.positions[one.account] = one.position;
    return ListedProposal{.subject = std::move(record->proposal), .progress = std::move(progress)};
}

VoteProgress progress_of_vote(const MemberChanges& changes, const ledger::OpenProposal& vote) {
    const auto operators = chain::operators_of(changes.members);
    VoteProgress progress{.state = ProposalState::open,
                          .reason = fmt::format("until block {}", vote.expires),
                          .tally = chain::ProposalTally{.approvals = vote.approvals.size(),
                                                        .needed = changes.needed(),
                                                        .total = operators.size()}};
    // No later response can replace such an approval.
    for (const Address& account : vote.approvals)
        progress.positions[account] = {.counter = UINT64_MAX};
    for (const Address& account : operators)
        if (!progress.positions.contains(account)) progress.waiting.push_back(account);
    return progress;
}

/// For a subject whose number a decision has used.
VoteProgress used_number(bool is_same_decision) {
    if (is_same_decision) return {.state = ProposalState::passed};
    return {.state = ProposalState::voided, .reason = "another decision came before"};
}

Result<VoteProgress> draft_until(RpcClient& rpc, Height last) {
    if (Height(TRY(fetch_number(rpc, "eth_blockNumber"))) < last) return VoteProgress{};
    return VoteProgress{.state = ProposalState::expired,
                        .reason = fmt::format("its last block was {}", last)};
}

Result<U256> fetch_links_slot(RpcClient& rpc, const Hash32& key) {
    return fetch_quantity(
        rpc, "eth_getStorageAt",
        {to_hex0x(ledger::links_address().view()), to_hex0x(key.view()), "latest"});
}

Result<VoteProgress> progress_at(RpcClient& rpc, const chain::Proposal& proposal) {
    const auto entry = TRY(rpc.fetch<std::optional<ProposalsPage::Entry>>(
        "holdfast_proposal", {to_hex0x(proposal.id().view())}));
    if (entry) return TRY(listed_from(*entry)).progress;
    const auto head = TRY(rpc.fetch<ProposalsPage>("holdfast_proposals"));
    if (head.instance != proposal.instance)
        return VoteProgress{.state = ProposalState::voided, .reason = "the ledger has recovered"};
    if (head.time_s && *head.time_s >= proposal.deadline_s)
        return VoteProgress{.state = ProposalState::expired};
    return VoteProgress{};
}

Result<VoteProgress> progress_at(RpcClient& rpc, const MemberSubject& subject) {
    const auto changes = TRY(fetch_changes(rpc));
    const bool is_gone = subject.change.action == ledger::Action::remove &&
                         !changes.has_member(subject.change.member.id);
    if (is_gone || is_done(changes, subject.change))
        return VoteProgress{.state = ProposalState::passed};
    const auto vote = std::ranges::find(changes.open, id_of(subject), &ledger::OpenProposal::hash);
    return vote == changes.open.end() ? VoteProgress{} : progress_of_vote(changes, *vote);
}

Result<VoteProgress> progress_at(RpcClient& rpc, const ParametersSubject& subject) {
    const auto& [from, values] = subject.change;
    if (TRY(rpc.fetch<ParametersResponse>("holdfast_parameters")).decisions < subject.number)
        return from == Height{} ? VoteProgress{} : draft_until(rpc, from.previous());
    const Bytes call = ledger::abi::call_to("decisionAt(uint64)").word(subject.number).take();
    const Bytes result = TRY(query_contract(rpc, ledger::parameters_address(), call));
    ledger::abi::Encoder same;
    constexpr uint64_t two_words = 2 * ledger::abi::word_bytes;
    same.word(from.value).word(two_words).word(values.size() * two_words);
    for (const auto& [name, value] : values) {
        Hash32 padded;
        std::ranges::copy(name, padded.bytes.begin());
        same.hash(padded).word(value);
    }
    return used_number(result == same.take());
}

Result<VoteProgress> progress_at(RpcClient& rpc, const AdministratorSubject& subject) {
    const auto rights = TRY(fetch_rights(rpc));
    if (rights.decision < subject.number) return VoteProgress{};
    const auto holders = TRY(fetch_holders(rpc, rights.listed));
    const auto holder = std::ranges::find(holders, subject.change.account, &RightsHolder::account);
    return used_number(holder != holders.end() &&
                       (holder->roles & ledger::administrator_role) != 0);
}

Result<VoteProgress> progress_at(RpcClient& rpc, const RulesSubject& subject) {
    if (TRY(rpc.fetch<RulesResponse>("holdfast_rules")).in_force < subject.change.rules)
        return draft_until(rpc, subject.until);
    return VoteProgress{.state = ProposalState::passed};
}

Result<VoteProgress> progress_at(RpcClient& rpc, const SpreadSubject& subject) {
    const auto now = TRY(rpc.fetch<std::optional<SpreadInForce>>("holdfast_parts"));
    if (!now || now->decision < subject.spread.number) return VoteProgress{};
    const std::vector<ledger::Part> parts(now->parts.begin(), now->parts.end());
    return used_number(std::ranges::is_permutation(parts, subject.spread.parts));
}

/// The state counts releases, but does not keep them. A log lacks the number, so two equal releases
/// differ only in their transactions.
Result<bool> is_shown_as_paid(RpcClient& rpc, const ReleaseSubject& subject) {
    constexpr std::string_view event = "Released(bytes32,bytes32,address,uint256)";
    const ledger::Correction& it = subject.correction;
    const auto logs = fetch_link_logs(rpc, {ledger::abi::topic(event), it.ledger, it.asset});
    if (!logs && logs.error().code != errc::rpc_refused) return std::unexpected(logs.error());
    if (!logs) return false;
    const Bytes data = ledger::abi::Encoder().address(subject.to).word(it.amount).take();
    Bytes call = ledger::encode_release(it, subject.to, {});
    call.resize(call.size() - ledger::abi::word_bytes);  // the length of the approvals follows
    for (const LogResponse& one : *logs) {
        if (one.log.data != data) continue;
        const auto input = TRY(rpc.fetch<std::optional<TransactionInput>>(
            "eth_getTransactionByHash", {to_hex0x(one.transaction.view())}));
        if (input && text_of(input->data).starts_with(text_of(call))) return true;
    }
    return false;
}

Result<VoteProgress> progress_at(RpcClient& rpc, const ReleaseSubject& subject) {
    const ledger::Correction& it = subject.correction;
    const Hash32 slot = ledger::total_slot(it.ledger, it.asset, ledger::Total::releases);
    if (TRY(fetch_links_slot(rpc, slot)) <= U256(it.number)) return VoteProgress{};
    if (TRY(is_shown_as_paid(rpc, subject))) return VoteProgress{.state = ProposalState::passed};
    return VoteProgress{.state = ProposalState::superseded,
                        .reason = "its number is used up, and no log shows that it was paid"};
}

Result<VoteProgress> progress_at(RpcClient& rpc, const ReleaseListSubject& subject) {
    return TRY(fetch_list_progress(rpc, subject)).as_vote();
}

Result<VoteProgress> progress_at(RpcClient& rpc, const ReopenSubject& subject) {
    const U256 slot = TRY(fetch_links_slot(rpc, ledger::link_instance_slot(subject.other)));
    const Hash32 instance{slot.to_big_endian()};
    if (instance == subject.known.instance) return VoteProgress{};
    return used_number(instance == subject.next.instance);
}

Result<VoteProgress> progress_at(RpcClient& /*rpc*/, const chain::Recovery& /*recovery*/) {
    return VoteProgress{};
}

/// A whole id also finds a proposal that is older than all pages of the history.
Result<std::vector<ListedProposal>> fetch_candidates(const LedgerClient& client,
                                                     std::string_view typed_id) {
    if (!client.rules.has_proposals() || !fixed_from_hex<Hash32>(typed_id))
        return fetch_all_proposals(client);
    const auto entry = TRY(client.rpc->fetch<std::optional<ProposalsPage::Entry>>(
        "holdfast_proposal", {std::string(typed_id)}));
    if (!entry) return fetch_open_proposals(client);
    auto one = TRY(listed_from(*entry));
    return std::vector<ListedProposal>{std::move(one)};
}

}  // namespace

void ProposalsPage::read(Fields& json) {
    json("instance", instance)("time", time_s)("proposals", proposals)("next", next);
    json.if_present("olderVotes", older_votes);
}

std::string VoteProgress::state_text() const {
    const std::string name(state ? ledger::to_string(*state) : "draft");
    return reason.empty() ? name : fmt::format("{} ({})", name, chain::escaped_text(reason));
}

Result<VoteProgress> fetch_progress(const LedgerClients& clients, const Subject& subject) {
    VoteProgress all{.state = ProposalState::passed};
    for (const LedgerClient& client : clients) {
        auto one =
            TRY(std::visit([&](const auto& it) { return progress_at(*client.rpc, it); }, subject));
        if (all.state == ProposalState::passed || one.state == ProposalState::voided)
            all = std::move(one);
    }
    const auto change = change_of(subject);
    const auto* removal = change ? std::get_if<chain::RemoveMember>(&*change) : nullptr;
    if (removal == nullptr || all.state != ProposalState::passed) return all;
    // The removal is decided, so a failed query only leaves out when it takes effect.
    const auto pending = fetch_pending_removals(*clients.at(0).rpc);
    if (pending && pending->contains(removal->id))
        all.reason = removal_text(removal->id, pending->at(removal->id));
    return all;
}

std::set<Address> possible_signers(const LedgerClients& clients, const VoteProgress& progress) {
    std::set<Address> all = operators_of(clients);
    for (const auto& [account, position] : progress.positions) all.insert(account);
    return all;
}

Result<std::vector<ListedProposal>> fetch_open_proposals(const LedgerClient& client) {
    std::vector<ListedProposal> all;
    if (!chain::traits_of(client.engine).has_operators) return all;
    std::set<Hash32> older;
    if (client.rules.has_proposals()) {
        const auto open = TRY(client.rpc->fetch<ProposalsPage>("holdfast_proposals"));
        for (const auto& entry : open.proposals) all.push_back(TRY(listed_from(entry)));
        for (const auto& vote : open.older_votes) older.insert(vote.hash);
        if (older.empty()) return all;
    }
    const auto changes = TRY(fetch_changes(*client.rpc));
    for (const ledger::OpenProposal& vote : changes.open) {
        if (client.rules.has_proposals() && !older.contains(vote.hash)) continue;
        auto subject = TRY(draft_member(client, {vote.action, vote.member}));
        all.push_back({std::move(subject), progress_of_vote(changes, vote)});
    }
    return all;
}

Result<std::vector<ListedProposal>> fetch_all_proposals(const LedgerClient& client) {
    auto all = TRY(fetch_open_proposals(client));
    if (!client.rules.has_proposals()) return all;
    std::set<Hash32> seen;
    for (const ListedProposal& one : all) seen.insert(id_of(one.subject));
    uint64_t before = 0;
    for (size_t pages = 0; pages < history_pages_max; ++pages) {
        const auto page = TRY(client.rpc->fetch<ProposalsPage>("holdfast_proposals",
                                                               {U256(before).to_hex_quantity()}));
        for (const auto& entry : page.proposals) {
            auto one = TRY(listed_from(entry));
            if (seen.insert(id_of(one.subject)).second) all.push_back(std::move(one));
        }
        if (!page.next) break;
        before = *page.next;
    }
    return all;
}

bool is_proposal_id(std::string_view typed) {
    return typed.starts_with("0x") &&
           typed.find_first_not_of("0123456789abcdef", 2) == std::string_view::npos;
}

Result<Subject> fetch_subject(const LedgerClient& client, std::string_view typed_id,
                              size_t digits_min) {
    if (typed_id.size() < 2 + digits_min)
        return fail(errc::proposal_unknown,
                    fmt::format("{} is too short to be certain: give the whole id, as `holdfast "
                                "proposals list` prints it",
                                typed_id));
    std::map<std::string, Subject> found;
    auto all = TRY(fetch_candidates(client, typed_id));
    for (ListedProposal& one : all)
        if (const auto id = to_hex0x(id_of(one.subject).view()); id.starts_with(typed_id))
            found.emplace(id, std::move(one.subject));
    if (found.size() == 1) return found.begin()->second;
    if (found.empty())
        return fail(errc::proposal_unknown,
                    fmt::format("{} has no proposal {}: see `holdfast proposals list --all`",
                                client.rpc->url(), typed_id));
    return fail(errc::proposal_unknown,
                fmt::format("several proposals begin with {}. Give a whole id: {}", typed_id,
                            fmt::join(std::views::keys(found), ", ")));
}

}  // namespace holdfast::app
