// The steps of a bundle. Each does its part or finds it done. A step that comes too early, or with
// other data, reverts.
#include <algorithm>
#include <set>

#include "ledger/contracts/links/links_arrivals.h"
#include "ledger/contracts/links/links_contract.h"
#include "ledger/contracts/links/links_homes.h"
#include "ledger/contracts/links/links_sources.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view not_here = "another ledger's part";
constexpr std::string_view no_consent = "somebody does not agree";
constexpr uint64_t deadline_seconds_max = 30 * 86'400;

bool is_settled(chain::BundleStatus status) {
    return status == chain::BundleStatus::committed || status == chain::BundleStatus::aborted;
}

bool has_failed(chain::BundleStatus status) {
    return status == chain::BundleStatus::refused || status == chain::BundleStatus::aborted;
}

/// A link's slots contain only the start of its name, so a name with another end finds them too.
/// Alone, such an alias can pay nothing: the real ledger never holds that bundle.
bool has_alias(const Hash32& coordinator, std::span<const Hash32> participants) {
    std::set<Hash32> slots{link_members_slot(coordinator)};
    for (const Hash32& ledger : participants) slots.insert(link_members_slot(ledger));
    return slots.size() <= participants.size();
}

}  // namespace

using chain::Bundle;
using chain::BundleStatus;
using links::argument_bytes_max;
using links::malformed;

Reason Links::look_up(ByteView bundle, BundleContext& found) {
    auto decoded = chain::decode_bundle(bundle);
    if (!decoded) return "malformed bundle";
    const auto participants = decoded->participants();
    if (decoded->coordinator() != here_ &&
        std::ranges::find(participants, here_) == participants.end())
        return "this ledger has no part in it";
    const Hash32 name = decoded->name();
    found = {.bundle = std::move(*decoded), .name = name, .record = store_.status(name)};
    // One that older rules have held must still end.
    if (rules_.set.refuses_ledger_aliases() && found.record.status == BundleStatus::unknown &&
        has_alias(found.bundle.coordinator(), participants))
        return "it names one ledger in two ways";
    return std::nullopt;
}

Reason Links::read_case(abi::Decoder& in, BundleContext& found) {
    in.expect(abi::word_bytes);
    const ByteView bundle = in.bytes(argument_bytes_max);
    return in.done() ? look_up(bundle, found) : malformed;
}

Reason Links::read_case(abi::Decoder& in, BundleContext& found, ByteView& proof,
                        Hash32* participant) {
    uint64_t heads = 2 * abi::word_bytes;
    if (participant != nullptr) {
        *participant = in.hash();
        heads += abi::word_bytes;
    }
    in.expect(heads);
    const uint64_t second = in.number64();
    const ByteView bundle = in.bytes(argument_bytes_max);
    proof = in.bytes(argument_bytes_max);
    const bool is_in_order = second == heads + abi::size_of_bytes(bundle.size());
    return in.done() && is_in_order ? look_up(bundle, found) : malformed;
}

bool Links::takes_from_caller(const Bundle& bundle) const {
    return std::ranges::any_of(bundle.moves, [this](const chain::Move& move) {
        return move.from_ledger == here_ && move.from == caller_;
    });
}

Reason Links::hold(BundleContext& it) {
    const auto does_not_agree = [&](const chain::Move& move) {
        if (move.from_ledger != here_) return false;
        if (rules_.set.moves_money_to_code())
            if (const auto has_code = resolve_code_query(store_, rules_, move)) return !*has_code;
        return !has_consent(it, move.from);
    };
    if (std::ranges::any_of(it.bundle.moves, does_not_agree) &&
        !only_moves_home(store_, accounts_, rules_, it.bundle))
        return no_consent;
    for (const chain::Move& move : it.bundle.moves)
        if (move.from_ledger == here_ && !has_nonces_for_move(store_, rules_, move))
            return "this account has moved too often";
    it.record.is_late = rules_.set.verifies_each_source();
    if (const Reason why = accounts_.hold(it.bundle, it.record.is_late)) return why;
    for (const chain::Move& move : it.bundle.moves)
        if (move.from_ledger == here_ && move.asset == accounts_.money())
            keep_storage_owner(store_.host(), rules_, move.from);
    return std::nullopt;
}

void Links::put(BundleContext& it, StatusRecord next) {
    next.is_late = it.record.is_late;  // until the bundle is forgotten
    next.counting = it.record.counting;
    store_.put_status(it.name, next);
    if (next.status != it.record.status) {
        store_.storage().emit(bundle_status_event, it.name,
                              abi::word_of(static_cast<uint64_t>(next.status)), {});
        if (rules_.set.counts_link_totals() && !is_coordinator(it))
            record_arrival(store_.storage(), it.bundle, next.status);
    }
    it.record = next;
}

// The log shows the moves behind the name.
void Links::log_moves(const BundleContext& it) {
    store_.storage().emit(
        bundle_begun_event, it.name, abi::word_of(caller_),
        abi::Encoder().word(abi::word_bytes).bytes(chain::encode(it.bundle)).take());
}

// About accounts that move between other ledgers, only parts are believed: they trust each other.
bool Links::proves_new_home(const Bundle& bundle, const chain::Move& move) {
    if (!rules_.set.verifies_each_source() || move.from_ledger == here_) return true;
    return is_part(store_.reader(), bundle.coordinator());
}

// Ends what was held, and the consent of its accounts.
void Links::decide(BundleContext& it, BundleStatus status) {
    const bool is_committed = status == BundleStatus::committed;
    const bool was_held =
        it.record.status == BundleStatus::preparing || it.record.status == BundleStatus::held;
    if (!is_committed) it.record.counting = 0;
    const uint64_t counting = it.record.counting;
    if (was_held)
        is_committed ? accounts_.settle(it.bundle, counting)
                     : accounts_.undo(it.bundle, it.record.is_late);
    if (is_committed)
        for (const chain::Move& move : it.bundle.moves)
            if (!accounts_.has_own_source(it.bundle, move, counting) &&
                proves_new_home(it.bundle, move))
                record_move(store_, accounts_, rules_, move);
    const StatusRecord next{.status = status,
                            .awaited = rules_.set.verifies_each_source()
                                           ? sources_of(it.bundle, here_, is_committed, counting)
                                           : 0};
    notify_consenting(it, next.visible_state());
    if (it.record.status == BundleStatus::unknown) log_moves(it);
    put(it, next);
}

void Links::notify_consenting(const BundleContext& it, BundleStatus status) {
    for (const chain::Move& move : it.bundle.moves) {
        if (move.from_ledger != here_) continue;
        const Consent consent = store_.consent(it.name, move.from);
        if (consent > Consent::given) continue;  // has its answer already, for another move
        // Accounts that gave money need no answer: the money is gone, or returned. But a contract
        // may keep something else locked until it learns that the bundle has failed.
        const bool queries_code = std::ranges::any_of(it.bundle.moves, [&](const chain::Move& one) {
            return one.from_ledger == here_ && one.from == move.from && one.amount.is_zero();
        });
        const bool waits = rules_.set.ends_consents() && has_failed(status) &&
                           has_own_code(store_, rules_, move.from);
        const bool is_notified = (queries_code || waits) && consent == Consent::given;
        if (is_notified && status == BundleStatus::held)
            continue;  // another ledger has not paid yet
        store_.put_consent(it.name, move.from,
                           is_notified ? static_cast<Consent>(status) : Consent::none);
    }
}

Reason Links::on_begin(abi::Decoder& in) {
    BundleContext it;
    if (const Reason why = read_case(in, it)) return why;
    if (!is_coordinator(it)) return not_here;
    if (it.record.status != BundleStatus::unknown) return std::nullopt;
    if (it.bundle.deadline <= now()) return "the deadline has passed";
    if (it.bundle.deadline - now() > deadline_seconds_max) return "the deadline is too far away";
    const auto participants = it.bundle.participants();
    for (const Hash32& ledger : participants)
        if (!store_.link(ledger)) return "a ledger of it is not known here";
    const bool takes_key = rules_.set.counts_link_totals() && is_key_salt(it.bundle.salt);
    if (takes_key && !has_consent(it, it.bundle.moves.front().from)) return no_consent;
    if (const Reason why = hold(it)) return why;
    log_moves(it);
    put(it, {.status = BundleStatus::preparing});
    if (participants.empty()) decide(it, BundleStatus::committed);
    return std::nullopt;
}

bool Links::knows_sources(const Bundle& bundle) {
    if (!rules_.set.verifies_each_source()) return true;
    const auto all = bundle.participants();
    const uint64_t sources = sources_of(bundle, here_, true);
    for (size_t i = 0; i < all.size(); ++i)
        if ((sources >> i & 1) != 0 && !store_.link(all[i])) return false;
    return true;
}

// Impossible after the deadline, so that both sides can forget the bundle.
Reason Links::on_prepare(abi::Decoder& in) {
    BundleContext it;
    ByteView proof;
    if (const Reason why = read_case(in, it, proof)) return why;
    if (is_coordinator(it)) return not_here;
    if (it.record.status != BundleStatus::unknown) return std::nullopt;
    if (now() >= it.bundle.deadline) return "the deadline has passed";
    if (!knows_sources(it.bundle)) return "a ledger of it is not known here";
    ForeignStatus peer;
    if (const Reason why =
            read_status(store_, rules_, it.bundle.coordinator(), it.name, proof, peer))
        return why;
    if (peer.status != BundleStatus::preparing) return "its coordinator does not wait for it";
    const Hash32 owner =
        rules_.set.counts_link_totals() ? key_owner(store_.storage(), it.bundle) : Hash32{};
    if (!owner.is_zero()) {
        // A refusal is final, and after a restart this bundle may be the one that was committed.
        if (store_.status(owner).status == BundleStatus::held)
            return "another bundle with its key is still held";
        decide(it, BundleStatus::refused);
        return std::nullopt;
    }
    if (const Reason why = hold(it)) return why;
    if (it.record.is_late)
        if (const Reason why = accounts_.check_third_party_credits(it.bundle)) return why;
    log_moves(it);
    put(it, {.status = BundleStatus::held});
    return std::nullopt;
}

Reason Links::on_vote(abi::Decoder& in) {
    BundleContext it;
    ByteView proof;
    Hash32 participant;
    if (const Reason why = read_case(in, it, proof, &participant)) return why;
    if (!is_coordinator(it)) return not_here;
    if (is_settled(it.record.status)) return std::nullopt;
    if (it.record.status != BundleStatus::preparing) return "it was not begun";
    const uint64_t bit = participant_bit(it.bundle, participant);
    if (bit == 0) return "that ledger has no part in it";
    ForeignStatus peer;
    if (const Reason why = read_status(store_, rules_, participant, it.name, proof, peer))
        return why;
    if (has_failed(peer.status)) {
        decide(it, BundleStatus::aborted);
        return std::nullopt;
    }
    // If it has committed, this ledger had decided so, in blocks that are lost.
    const bool has_committed =
        peer.status == BundleStatus::committed && rules_.set.verifies_each_source();
    if (peer.status != BundleStatus::held && !has_committed)
        return "that ledger has not prepared it";
    // That decision can be older than a vote for rules 8. Then the participant has not counted.
    const bool counts =
        has_committed ? (peer.counting & bit) != 0 : peer.rules.credits_only_commits();
    if (rules_.set.credits_only_commits() && counts) it.record.counting |= bit;
    const uint64_t reporters = it.record.reporters | bit;
    if (reporters + 1 != uint64_t{1} << it.bundle.participants().size()) {
        put(it, {.status = BundleStatus::preparing, .reporters = reporters});
        return std::nullopt;
    }
    const Reason unpaid = it.record.is_late ? accounts_.reserve(it.bundle) : std::nullopt;
    // Otherwise any account could abort the bundle, by voting before the description arrives.
    if (unpaid == asset_not_described) return unpaid;
    decide(it, unpaid ? BundleStatus::aborted : BundleStatus::committed);
    return std::nullopt;
}

Reason Links::on_cancel(abi::Decoder& in) {
    BundleContext it;
    if (const Reason why = read_case(in, it)) return why;
    if (!is_coordinator(it)) return not_here;
    if (it.record.status == BundleStatus::aborted) return std::nullopt;
    if (it.record.status != BundleStatus::preparing) return "it does not wait for anything";
    if (now() < it.bundle.deadline && !takes_from_caller(it.bundle))
        return "the deadline has not come, and it takes nothing from the caller";
    decide(it, BundleStatus::aborted);
    return std::nullopt;
}

// A dishonest coordinator could name a receiver under older rules. Only this ledger would count the
// payment then, and the money would seem missing.
uint64_t Links::believed(const Bundle& bundle, uint64_t counting) {
    for (const Hash32& other : bundle.participants())
        if (other != here_ && !store_.is_seen_counting(other))
            counting &= ~participant_bit(bundle, other);
    return counting;
}

bool Links::may_be_over(const Bundle& bundle) {
    return store_.may_have_forgotten(bundle.deadline) || is_left_to_operators(bundle);
}

Reason Links::on_finish(abi::Decoder& in) {
    BundleContext it;
    ByteView proof;
    if (const Reason why = read_case(in, it, proof)) return why;
    if (is_coordinator(it)) return not_here;
    if (is_settled(it.record.status) || it.record.status == BundleStatus::refused)
        return std::nullopt;
    const bool is_unknown = it.record.status == BundleStatus::unknown;
    const bool is_late = now() >= it.bundle.deadline;
    if (is_unknown && is_late && may_be_over(it.bundle)) return std::nullopt;
    ForeignStatus peer;
    if (const Reason why =
            read_status(store_, rules_, it.bundle.coordinator(), it.name, proof, peer))
        return why;
    if (store_.storage().out_of_gas()) return std::nullopt;
    const bool is_lost = peer.status == BundleStatus::unknown &&
                         peer.time >= it.bundle.deadline + loss_is_certain_after;
    if (!is_settled(peer.status) && (is_unknown || !is_lost)) return "it is not decided";
    if (is_unknown && is_late && peer.status == BundleStatus::aborted) return std::nullopt;
    if (is_unknown && peer.status == BundleStatus::committed) {
        // This ledger had held it, or the coordinator could not have committed: those blocks are
        // lost. After the deadline, it takes no more money, even if the owner had agreed.
        const bool takes = std::ranges::any_of(
            it.bundle.moves, [this](const chain::Move& move) { return move.from_ledger == here_; });
        if (takes && is_late) return "the deadline has passed";
        if (const Reason why = hold(it)) return why;
        void_releases(it.bundle);
        log_moves(it);
        it.record.status = BundleStatus::held;
    }
    if (rules_.set.counts_link_totals()) it.record.counting = believed(it.bundle, peer.counting);
    decide(it, peer.status == BundleStatus::committed ? BundleStatus::committed
                                                      : BundleStatus::aborted);
    return std::nullopt;
}

Reason Links::on_acknowledge(abi::Decoder& in) {
    BundleContext it;
    ByteView proof;
    Hash32 participant;
    if (const Reason why = read_case(in, it, proof, &participant)) return why;
    if (!is_coordinator(it) && !rules_.set.verifies_each_source()) return not_here;
    const bool is_over = is_settled(it.record.status) || it.record.status == BundleStatus::refused;
    // This ledger is the coordinator, but does not know the bundle: it has forgotten it, or lost
    // it.
    const bool is_lost = rules_.set.verifies_each_source() && is_coordinator(it) &&
                         it.record.status == BundleStatus::unknown && now() >= it.bundle.deadline;
    if (is_lost && may_be_over(it.bundle)) return std::nullopt;
    if (!is_over && !is_lost) return "it is not decided";
    const uint64_t bit = participant_bit(it.bundle, participant);
    if (bit == 0) return "that ledger has no part in it";
    ForeignStatus peer;
    if (const Reason why = read_status(store_, rules_, participant, it.name, proof, peer))
        return why;
    const bool is_gone = peer.status == BundleStatus::unknown && peer.time >= it.bundle.deadline;
    if (!is_gone && !is_settled(peer.status) && peer.status != BundleStatus::refused)
        return "that ledger has not finished it";
    if (is_lost && peer.status != BundleStatus::committed) return "it is not decided";
    if (is_lost) void_releases(it.bundle);
    if (is_lost) decide(it, BundleStatus::aborted);
    return record_statement(it, participant, bit, peer);
}

// If the coordinator and a participant have ended differently, one of them has lost blocks. Then
// the participant's end counts: what it paid arrives, and what it never credits returns.
Reason Links::record_statement(BundleContext& it, const Hash32& participant, uint64_t bit,
                               const ForeignStatus& peer) {
    const bool decides = is_coordinator(it),
               is_committed = it.record.status == BundleStatus::committed;
    const bool is_awaited = (it.record.awaited & bit) != 0;
    const bool is_new = decides ? (it.record.reporters & bit) == 0 : is_awaited;
    StatusRecord next = it.record;
    if (decides) next.reporters |= bit;
    next.awaited &= ~bit;
    const bool is_paid_out = decides && is_committed && (it.record.counting & bit) == 0;
    if (is_new && !is_paid_out && rules_.set.verifies_each_source()) {
        if (const Reason why = receive_money(it, participant, peer)) return why;
        if (decides && is_committed && has_failed(peer.status))
            if (const Reason why = accounts_.take_back(it.bundle, participant)) return why;
        store_.storage().emit(bundle_paid_event, it.name, participant,
                              abi::Encoder().word(static_cast<uint64_t>(peer.status)).take());
    }
    if (is_awaited && is_committed && peer.status != BundleStatus::committed)
        next.is_partial = true;
    if (is_awaited) notify_consenting(it, next.visible_state());
    put(it, next);
    return std::nullopt;
}

Reason Links::receive_money(const BundleContext& it, const Hash32& participant,
                            const ForeignStatus& peer) {
    const bool is_reserved =
        it.record.status == BundleStatus::committed && (is_coordinator(it) || !it.record.is_late);
    if (peer.status != BundleStatus::committed) {
        if (is_reserved) accounts_.release(it.bundle, participant);
        return std::nullopt;
    }
    // The payer's record shows whether it has counted the money.
    const uint64_t counting = rules_.set.counts_link_totals() ? peer.counting : 0;
    if (const Reason why = accounts_.receive(it.bundle, participant, is_reserved, counting))
        return why;
    for (const chain::Move& move : it.bundle.moves)
        if (move.from_ledger == participant && move.to_ledger == here_)
            record_move(store_, accounts_, rules_, move);
    return std::nullopt;
}

Reason Links::on_forget(abi::Decoder& in) {
    BundleContext it;
    if (const Reason why = read_case(in, it)) return why;
    if (it.record.status == BundleStatus::unknown) return std::nullopt;
    if (it.record.is_kept) return std::nullopt;
    if (!is_settled(it.record.status) && it.record.status != BundleStatus::refused)
        return "it is not decided";
    if (now() < it.bundle.deadline) return "the deadline has not come";
    if (it.record.awaited != 0) return "another ledger has not finished what it pays";
    const uint64_t everybody = (uint64_t{1} << it.bundle.participants().size()) - 1;
    if (is_coordinator(it) && it.record.reporters != everybody)
        return "others have not finished it";
    // A coordinator that did not wait for this payer can lose its decision, adopt rules 8, and
    // wait.
    const uint64_t counting = rules_.set.credits_only_commits() ? everybody : 0;
    const bool has_paid = rules_.set.verifies_each_source() &&
                          it.record.status == BundleStatus::committed &&
                          is_source(it.bundle, here_, counting);
    // After its restart, the coordinator can still commit with the old proof of `held`. Then it
    // needs this statement to take its money back.
    const bool has_released = rules_.set.credits_only_commits() &&
                              it.record.status == BundleStatus::aborted && it.record.is_late &&
                              !is_coordinator(it);
    store_.forget(it.name, it.bundle.deadline, has_paid || has_released);
    return std::nullopt;
}

RunResult call_links(Host& host, const NativeCall& call, const Rules& rules) {
    return run_contract<Links>(host, links_address(), call, rules);
}

}  // namespace holdfast::ledger
