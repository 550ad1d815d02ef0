// The texts come from the contracts that check their signatures.
#include "app/proposals/subject.h"

#include <set>

#include <fmt/format.h>

#include "app/client/sender.h"
#include "base/overload.h"
#include "crypto/hash.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/proposals/voting.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::ledger {
void fields(auto& codec, Like<IssuedAsset> auto& it) {
    codec(it.home, it.issuer, it.id, it.is_unique);
}
}  // namespace holdfast::ledger

namespace holdfast::app {
namespace {

/// No estimate knows whether an approval will be the last, which makes the change.
constexpr uint64_t member_approval_gas = 2'000'000;

std::string approval_transaction_text(const MemberSubject& subject) {
    const chain::Transaction approval = approval_transaction(subject, 0);
    return fmt::format(
        "Chain {}: {}.\nThe operator's account pays up to {} for its approval.", subject.chain_id,
        chain::change_text(ledger::change_of(subject.change.action, subject.change.member)),
        amount_text(approval.max_fee_per_gas * U256(approval.gas_limit)));
}

void page_fields(ByteWriter& out, const ledger::ListPage& page) {
    out.bytes(ledger::encode(page));
}
void page_fields(ByteReader& in, ledger::ListPage& page) {
    auto read = ledger::decode_list_page(in.bytes(chain::transaction_bytes_max));
    if (!read) return in.fail_with(codec_errc::bad_value);
    page = std::move(*read);
}

/// An approval names only the first page. It covers the others because each page names the next,
/// and the descriptions because an asset's name is their hash.
bool is_covered_by_first_page(const ReleaseListSubject& subject) {
    const auto& pages = subject.list.pages;
    std::set<Hash32> assets;
    for (size_t i = 0; i < pages.size(); ++i) {
        if (pages[i].next != (i + 1 < pages.size() ? pages[i + 1].hash() : Hash32{})) return false;
        for (const ledger::ListEntry& entry : pages[i].entries)
            assets.insert(entry.bundle.moves[entry.move].asset);
    }
    return !pages.empty() && std::ranges::all_of(subject.issued, [&](const auto& asset) {
        return assets.erase(asset.name()) == 1;
    });
}

}  // namespace

void fields(auto& codec, Like<MemberSubject> auto& it) {
    codec(it.ledger, it.chain_id, it.gas_price, it.change.member);
    codec.one_of(it.change.action, ledger::Action::add, ledger::Action::remove);
}
void fields(auto& codec, Like<ParametersSubject> auto& it) {
    codec(it.ledger, it.number, it.change);
    codec.expect([&] { return chain::has_plain_names(it.change); });
}
void fields(auto& codec, Like<AdministratorSubject> auto& it) {
    codec(it.ledger, it.number, it.change);
}
void fields(auto& codec, Like<RulesSubject> auto& it) {
    codec(it.ledger, it.until, it.change);
}
void fields(auto& codec, Like<SpreadSubject> auto& it) {
    codec(it.spread.number);
    codec.list(it.spread.parts, ledger::parts_max,
               [&](auto& part) { codec(part.ledger, part.weight); });
    codec.expect([&] { return !it.spread.parts.empty(); });
}
void fields(auto& codec, Like<ReleaseSubject> auto& it) {
    codec(it.ledger, it.instance, it.to);
    codec(it.correction.ledger, it.correction.asset, it.correction.number, it.correction.amount);
    codec(it.issued);
    codec.expect([&] { return !it.issued || it.issued->name() == it.correction.asset; });
}
void fields(auto& codec, Like<ReleaseListSubject> auto& it) {
    constexpr size_t pages_max = 4'096, issued_max = 4'096;
    codec(it.ledger, it.instance, it.payer_instance, it.list.ledger, it.list.number);
    codec.list(it.list.pages, pages_max, [&](auto& page) { page_fields(codec, page); });
    codec.list(it.issued, issued_max);
    codec.expect([&] { return is_covered_by_first_page(it); });
}
void fields(auto& codec, Like<ReopenSubject> auto& it) {
    codec(it.ledger, it.other, it.known.instance);
    codec(it.next.height, it.next.members, it.next.instance);
}

Bytes encode_subject(const Subject& subject) {
    ByteWriter out;
    out.tag(subject);
    out(subject);
    return out.take();
}

Result<Subject> decode_subject(ByteView bytes) {
    ByteReader in(bytes);
    Subject subject;
    in.tag(subject);
    in(subject);
    TRY(in.finish());
    return subject;
}

Hash32 id_of(const Subject& subject) {
    return std::visit(
        Overload{[](const chain::Proposal& it) { return it.id(); },
                 [](const MemberSubject& it) { return crypto::keccak256(member_call(it.change)); },
                 [](const chain::Recovery& it) { return it.name(); },
                 [&](const auto&) { return chain::digest_of_text(subject_text(subject)); }},
        subject);
}

std::string_view kind_of(const Subject& subject) {
    if (const auto change = change_of(subject)) return chain::kind_name(*change);
    if (std::holds_alternative<SpreadSubject>(subject)) return "spread";
    if (std::holds_alternative<ReleaseSubject>(subject) ||
        std::holds_alternative<ReleaseListSubject>(subject))
        return "release";
    return std::holds_alternative<ReopenSubject>(subject) ? "reopen" : "recovery";
}

std::optional<chain::ProposedChange> change_of(const Subject& subject) {
    std::optional<chain::ProposedChange> change;
    std::visit(Overload{[&](const MemberSubject& it) {
                            change = ledger::change_of(it.change.action, it.change.member);
                        },
                        [&](const auto& it) {
                            if constexpr (requires { it.change; }) change = it.change;
                        }},
               subject);
    return change;
}

std::vector<Hash32> ledgers_of(const Subject& subject) {
    std::vector<Hash32> all;
    std::visit(
        Overload{[&](const SpreadSubject& it) {
                     for (const auto& part : it.spread.parts) all.push_back(part.ledger);
                 },
                 [](const chain::Recovery&) {}, [&](const auto& it) { all.push_back(it.ledger); }},
        subject);
    return all;
}

std::string subject_text(const Subject& subject) {
    const Overload text{
        [](const chain::Proposal& it) { return chain::proposal_text(it); },
        [](const MemberSubject& it) { return approval_transaction_text(it); },
        [](const ParametersSubject& it) {
            return ledger::decision_text(it.ledger, it.number, {it.change.from, it.change.values});
        },
        [](const AdministratorSubject& it) {
            return ledger::appointment_text(it.ledger, it.number, it.change.account);
        },
        [](const RulesSubject& it) {
            return ledger::approval_text(it.ledger, it.change.rules, it.until);
        },
        [](const SpreadSubject& it) { return ledger::spread_text(it.spread); },
        [](const ReleaseSubject& it) {
            return ledger::release_text(it.instance, it.correction, it.to);
        },
        [](const ReleaseListSubject& it) {
            return ledger::release_list_text(it.instance, it.list);
        },
        [](const ReopenSubject& it) {
            return ledger::reopen_text(it.ledger, it.other, it.known, it.next);
        },
        [](const chain::Recovery& it) { return it.text(); }};
    return std::visit(text, subject);
}

Hash32 digest_of(const Subject& subject, const chain::Position& position) {
    if (const auto* proposal = std::get_if<chain::Proposal>(&subject))
        return chain::response_digest(*proposal, position);
    // No contract knows this text. It only replaces an approval when files are merged.
    if (position.verdict != chain::Verdict::approve)
        return chain::digest_of_text(fmt::format("Answer {}: {}\n{}", position.counter,
                                                 chain::to_string(position.verdict),
                                                 subject_text(subject)));
    if (const auto* member = std::get_if<MemberSubject>(&subject))
        return chain::signing_hash(approval_transaction(*member, position.counter));
    return chain::digest_of_text(subject_text(subject));
}

std::optional<ledger::PendingChange> member_change_of(const chain::ProposedChange& change) {
    if (const auto* added = std::get_if<chain::AddMember>(&change))
        return ledger::PendingChange{ledger::Action::add, added->member};
    if (const auto* removed = std::get_if<chain::RemoveMember>(&change))
        return ledger::PendingChange{ledger::Action::remove, {.id = removed->id, .weight = 0}};
    return std::nullopt;
}

Bytes member_call(const ledger::PendingChange& change) {
    return change.action == ledger::Action::add ? ledger::encode_add_member(change.member)
                                                : ledger::encode_remove_member(change.member.id);
}

chain::Transaction approval_transaction(const MemberSubject& subject, uint64_t nonce) {
    chain::Transaction approval{.chain_id = subject.chain_id,
                                .nonce = nonce,
                                .gas_limit = member_approval_gas,
                                .to = ledger::validators_address(),
                                .data = member_call(subject.change)};
    offer_for_gas(approval, U256(subject.gas_price));
    return approval;
}

}  // namespace holdfast::app
