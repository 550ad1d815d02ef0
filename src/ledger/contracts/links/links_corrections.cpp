// Each correction is one half of a move, with the checks of any other move.
#include "ledger/contracts/links/links_corrections.h"

#include <algorithm>

#include <fmt/format.h>

#include "chain/members/approval.h"
#include "ledger/contracts/governance/approvals.h"
#include "ledger/contracts/links/links_contract.h"
#include "ledger/contracts/links/links_follow.h"
#include "ledger/contracts/links/links_work.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view repaid_event = "Repaid(bytes32,bytes32,address,uint256)",
                           released_event = "Released(bytes32,bytes32,address,uint256)",
                           reopened_event = "Reopened(bytes32,bytes32)";

/// A lost payment that arrives again voids a release, and any account can imitate one with a ledger
/// of its own. So after each restart, the first one from a ledger opens a window of this length.
/// Later, only those before their deadline arrive. They void nothing, since they count as in
/// flight, not as missing.
constexpr uint64_t window_seconds = uint64_t{3} * 86'400;

bool is_window_closed(uint64_t end, uint64_t now) {
    return end != 0 && end <= now;
}

bool is_incoming(const chain::Move& move, const Hash32& here) {
    return move.to_ledger == here && move.from_ledger != here && !move.amount.is_zero();
}

abi::Encoder correction_call(std::string_view signature, const Correction& correction) {
    abi::Encoder out = abi::call_to(signature);
    out.hash(correction.ledger).hash(correction.asset).word(correction.number);
    return out;
}

/// The arguments that both functions begin with.
Correction read_correction(abi::Decoder& in) {
    Correction correction;
    correction.ledger = in.hash();
    correction.asset = in.hash();
    correction.number = in.number64();
    return correction;
}

Reason use_number(LinksStore& store, const Correction& correction, Total calls) {
    if (!store.link(correction.ledger)) return "this ledger is not known here";
    if (store.total(correction.ledger, correction.asset, calls) != U256(correction.number))
        return "another correction came first";
    store.add_total(correction.ledger, correction.asset, calls, 1);
    return std::nullopt;
}

/// No account could spend what is released to the contract itself, so that address means the debt.
bool is_for_debt(const Address& receiver) {
    return receiver == links_address();
}

/// A private ledger makes new blocks before its restart, also at the height of a lost change of
/// members. Then no step up to that restart starts from the known members.
bool can_follow(const Link& known, const chain::Recovery& next,
                std::span<const chain::MemberStep> steps, chain::RuleSet rules) {
    if (last_followed_block(next, rules) < known.height) return false;
    for (const chain::MemberStep& step : steps) {
        const bool is_known = step.members.hash() == known.members;
        const auto* recovery = std::get_if<chain::Recovery>(&step.next);
        if (recovery != nullptr && recovery->instance == known.instance)
            return is_known && chain::check_recovery(next, known.instance, step.members,
                                                     chain::quorum_rule_of(known.engine));
        if (is_known) return true;
    }
    return true;  // its step appears with the next block
}

}  // namespace

std::string release_text(const Hash32& instance, const Correction& correction, const Address& to) {
    return fmt::format(
        "Instance {}: pay {} of the money or asset {}, in its smallest unit, to {}. Ledger {} "
        "sent it in blocks that are lost. (Release {})",
        to_hex0x(instance.view()), correction.amount.to_decimal(),
        to_hex0x(correction.asset.view()),
        is_for_debt(to) ? "this ledger's debt in it" : to_hex0x(to.view()),
        to_hex0x(correction.ledger.view()), correction.number);
}

Bytes encode_repay(const Correction& correction) {
    return correction_call(repay_signature, correction).word(correction.amount).take();
}

Bytes encode_release(const Correction& correction, const Address& to,
                     const std::vector<crypto::RecoverableSignature>& approvals) {
    return correction_call(release_signature, correction)
        .address(to)
        .word(correction.amount)
        .word(6 * abi::word_bytes)
        .bytes(join_approvals(approvals))
        .take();
}

std::optional<Link> reopened_link(const Link& known, const chain::Recoveries& recoveries,
                                  std::span<const chain::MemberStep> steps, chain::RuleSet rules) {
    if (recoveries.empty() || recoveries.back().name() == known.instance) return std::nullopt;
    const auto after = std::ranges::find(recoveries, known.instance, &chain::Recovery::instance);
    if (after != recoveries.end() && can_follow(known, *after, steps, rules)) return std::nullopt;
    Link next = known;
    next.height = recoveries.back().height;
    next.members = recoveries.back().members.hash();
    next.instance = recoveries.back().name();
    return next;
}

std::string reopen_text(const Hash32& here, const Hash32& ledger, const Link& known,
                        const Link& next) {
    return fmt::format(
        "Ledger {}: follow ledger {} after block {}, with the members {}, in its restart {} "
        "instead of {}.",
        to_hex0x(here.view()), to_hex0x(ledger.view()), next.height, to_hex0x(next.members.view()),
        to_hex0x(next.instance.view()), to_hex0x(known.instance.view()));
}

Bytes encode_reopen(const Hash32& ledger, const Link& next,
                    const std::vector<crypto::RecoverableSignature>& approvals) {
    abi::Encoder out = abi::call_to(reopen_signature);
    out.hash(ledger).word(next.height.value).hash(next.members).hash(next.instance);
    return out.word(5 * abi::word_bytes).bytes(join_approvals(approvals)).take();
}

bool Links::is_left_to_operators(const chain::Bundle& bundle) {
    if (!rules_.set.counts_link_totals() || !rules_.traits().has_operators) return false;
    if (bundle.deadline <= store_.released_at()) return true;
    return std::ranges::any_of(bundle.moves, [this](const chain::Move& move) {
        return is_incoming(move, here_) &&
               is_window_closed(store_.window_end(rules_.genesis, move.from_ledger), now());
    });
}

void Links::void_releases(const chain::Bundle& bundle) {
    if (!rules_.set.counts_link_totals()) return;
    mark_as_corrected(bundle);
    for (const chain::Move& move : bundle.moves) {
        if (!is_incoming(move, here_)) continue;
        const uint64_t end = store_.window_end(rules_.genesis, move.from_ledger);
        if (is_window_closed(end, now())) continue;
        if (end == 0)
            store_.put_window_end(rules_.genesis, move.from_ledger, now() + window_seconds);
        store_.add_total(move.from_ledger, move.asset, Total::releases, 1);
    }
}

void Links::offset_debt(const Hash32& ledger, const Hash32& asset, const U256& amount) {
    store_.add_total(ledger, asset, Total::received, amount);
    store_.add_total(ledger, asset, Total::sent, amount);
    store_.add_total(ledger, asset, Total::repayments, 1);
}

Reason Links::refuse_correction(ByteView approvals, std::string_view text) {
    if (approvals.size() % chain::approval_bytes != 0) return links::malformed;
    if (!rules_.traits().has_operators) return "proof of work has no operators";
    return refuse_approvals(store_.storage(), rules_, approvals, text);
}

Reason Links::on_repay(abi::Decoder& in) {
    Correction correction = read_correction(in);
    correction.amount = in.number();
    if (!in.done()) return links::malformed;
    if (!can_pay(caller_)) return links::native_payer;
    if (const Reason why = use_number(store_, correction, Total::repayments)) return why;
    count_repayment(correction.ledger, correction.asset, caller_, correction.amount);
    store_.storage().emit(repaid_event, correction.ledger, correction.asset,
                          abi::Encoder().address(caller_).word(correction.amount).take());
    return accounts_.repeat_debit({.from_ledger = here_,
                                   .from = caller_,
                                   .to_ledger = correction.ledger,
                                   .to = {},
                                   .asset = correction.asset,
                                   .amount = correction.amount});
}

Reason Links::on_release(abi::Decoder& in) {
    Correction correction = read_correction(in);
    const Address to = in.address();
    correction.amount = in.number();
    in.expect(6 * abi::word_bytes);
    const ByteView approvals = in.bytes(links::argument_bytes_max);
    if (!in.done()) return links::malformed;
    if (const Reason why = use_number(store_, correction, Total::releases)) return why;
    if (const Reason why =
            refuse_correction(approvals, release_text(rules_.genesis, correction, to)))
        return why;
    store_.put_released_at(now());
    store_.storage().emit(released_event, correction.ledger, correction.asset,
                          abi::Encoder().address(to).word(correction.amount).take());
    // A release names no bundle, so any entry of a list can be the same payment.
    advance_lists(correction.ledger, {});
    if (is_for_debt(to)) {
        offset_debt(correction.ledger, correction.asset, correction.amount);
        return std::nullopt;
    }
    return accounts_.repeat_credit({.from_ledger = correction.ledger,
                                    .from = {},
                                    .to_ledger = here_,
                                    .to = to,
                                    .asset = correction.asset,
                                    .amount = correction.amount});
}

Reason Links::on_reopen(abi::Decoder& in) {
    const Hash32 ledger = in.hash();
    const auto known = store_.link(ledger);
    Link next = known.value_or(Link{});
    next.height = Height(in.number64());
    next.members = in.hash();
    next.instance = in.hash();
    in.expect(5 * abi::word_bytes);
    const ByteView approvals = in.bytes(links::argument_bytes_max);
    if (!in.done()) return links::malformed;
    if (!known) return "this ledger is not known here";
    if (next.instance == known->instance) return "that restart is followed already";
    if (const Reason why = refuse_correction(approvals, reopen_text(here_, ledger, *known, next)))
        return why;
    store_.put_link(ledger, next);
    if (chain::traits_of(next.engine).is_mined)
        restart_work(store_, ledger, next.height, next.members);
    store_.storage().emit(reopened_event, ledger, next.instance, {});
    return std::nullopt;
}

}  // namespace holdfast::ledger
