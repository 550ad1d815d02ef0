// A warning that the node cannot confirm is left out.
#include "app/proposals/member_checks.h"

#include <chrono>
#include <ranges>
#include <thread>

#include <fmt/format.h>

#include "app/client/fetch_status.h"
#include "app/config/keys.h"
#include "base/time.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

/// holdfast_certificate.
struct CertificateSigners {
    struct Signature {
        NodeId signer;
        void read(Fields& json) { json("signer", signer); }
    };
    std::vector<Signature> all;
    void read(Fields& json) { json("signatures", all); }
};

bool lacks_money(RpcClient& client, const Address& account) {
    const auto balance = fetch_balance(client, account);
    const auto price = fetch_quantity(client, "eth_gasPrice");
    return balance && price && balance->is_zero() && !price->is_zero();
}

/// Sends a payment of nothing, and returns the members that have certified its block or a later
/// one.
Result<std::set<NodeId>> fetch_signers(RpcClient& client, const crypto::AccountKey& key,
                                       uint64_t wait_ms) {
    const auto trial = TRY(
        execute(client, key, {.to = account_of(key), .value = {}, .data = {}, .wait_ms = wait_ms}));
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(wait_ms);
    uint64_t certified = 0;
    while ((certified = TRY(fetch_whole_status(client)).facts.value().certified.value) <
           trial.height()) {
        if (std::chrono::steady_clock::now() >= deadline)
            return fail(errc::too_few_sign, fmt::format("block {} has no certificate after {} ms",
                                                        trial.height(), wait_ms));
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    const auto certificate = TRY(client.fetch<CertificateSigners>(
        "holdfast_certificate", {U256(certified).to_hex_quantity()}));
    std::set<NodeId> signers;
    for (const auto& one : certificate.all) signers.insert(one.signer);
    return signers;
}

}  // namespace

std::vector<std::string> member_warnings(RpcClient& client, const MemberChanges& changes,
                                         const ledger::PendingChange& change) {
    std::vector<std::string> all = warnings_about(changes, change);
    const auto status = fetch_whole_status(client);
    if (!status) return all;
    const auto engine = chain::engine_kind_from(status->facts.value().engine);
    const std::string losses = engine ? losses_text(changes, change, *engine) : "";
    if (!losses.empty()) all.push_back(losses);
    const bool adds = change.action == ledger::Action::add;
    if (change.action == ledger::Action::remove && !status->contact &&
        changes.members.find(change.member.id) != nullptr)
        all.emplace_back(
            "this node does not report which members are missing, so it is unknown whether the "
            "others keep a quorum: name a member's node with --rpc");
    const auto& archive = status->details.value().archive;
    const uint64_t at_risk = archive ? archive->at_risk.value_or(0) : 0;
    if (!adds && at_risk != 0 && changes.has_member(change.member.id))
        all.push_back(fmt::format(
            "{} ranges of old blocks would not survive the loss of one more node, and this member "
            "takes its pieces along: wait until `holdfast archive status` shows 0 ranges",
            at_risk));
    if (adds && lacks_money(client, change.member.operator_account))
        all.push_back(fmt::format(
            "{0} has no money, so this member's operator cannot pay for approvals. Send it some: "
            "holdfast transfer --to {0} --value 1ether --key KEY",
            crypto::with_checksum(change.member.operator_account)));
    return all;
}

Result<Absences> fetch_absences(RpcClient& client, const StatusResponse& status) {
    Absences absences;
    const auto listed = TRY(client.fetch<MembersResponse>("holdfast_members"));
    // The contract compares an announcement with the time of blocks, and not with any clock.
    const uint64_t now_s = status.facts.value().head.time_ms / 1000;
    for (const MembersResponse::Entry& one : listed.members)
        if (one.away_until > now_s)
            absences[one.member.id] =
                "has announced an absence until " + utc_text(one.away_until * 1000);
    if (!status.contact) return absences;
    if (status.contact->not_voting)
        for (const auto& one : *status.contact->not_voting) absences[one.id] = "does not vote";
    for (const auto& one : status.contact->missing) absences[one.id] = "is missing";
    return absences;
}

std::set<NodeId> absent_ids(const Absences& absences) {
    const auto ids = std::views::keys(absences);
    return {ids.begin(), ids.end()};
}

std::string absences_text(const Absences& absences) {
    std::string text;
    for (const auto& [id, cause] : absences)
        text += fmt::format("{}member {} {}", text.empty() ? "" : ", and ", id, cause);
    return text;
}

Status check_removal(RpcClient& client, const MemberChanges& changes,
                     const ledger::PendingChange& change) {
    // Members report once a second, so one that has just begun to vote may still be listed.
    constexpr int looks = 12;
    for (int left = looks - 1;; --left) {
        const auto status = TRY(fetch_whole_status(client));
        const auto engine = chain::engine_kind_from(status.facts.value().engine);
        const std::set<NodeId> away = absent_ids(TRY(fetch_absences(client, status)));
        if (!engine || chain::traits_of(*engine).is_private || away.empty()) return {};
        Status remaining = check_remaining_quorum(changes, change, away, *engine);
        const bool lists_non_voters =
            status.contact && status.contact->not_voting && !status.contact->not_voting->empty();
        if (remaining || left == 0 || !lists_non_voters) return remaining;
        std::this_thread::sleep_for(std::chrono::milliseconds(250));
    }
}

// The member that leaves cannot sign its removal: it may not post any more.
Status check_private_removal(const LedgerClient& client, const crypto::AccountKey& key,
                             uint64_t wait_ms, NodeId leaving) {
    if (!chain::traits_of(client.engine).is_private) return {};
    const chain::MemberSet& members = client.members;
    const auto is_operator_quorum = [&](const auto& signs) {
        uint64_t weight = 0;
        for (const chain::Member& one : members.members)
            if (one.id != leaving && signs(one.id)) weight += one.weight;
        return chain::is_quorum(weight, members.total_weight(), chain::QuorumRule::majority);
    };
    if (!is_operator_quorum([](NodeId) { return true; }))
        return fail(
            errc::too_few_sign,
            fmt::format("member {} cannot sign its own removal, and the others are no majority",
                        leaving));
    const auto signers = TRY(fetch_signers(*client.rpc, key, wait_ms));
    if (is_operator_quorum([&](NodeId id) { return signers.contains(id); })) return {};
    return fail(errc::too_few_sign,
                fmt::format("the newest certificate needs the signature of member {}", leaving));
}

}  // namespace holdfast::app
