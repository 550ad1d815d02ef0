// An order is sent at most once, and an aborted one stays aborted. So a transfer is a series of
// attempts, each with its own order. The next one is sent only after a final abort of the last.
// A restart from a backup can undo all of that, so the receiver's ledger is asked too.
#include "app/links/token_transfer.h"

#include <thread>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/links/asset_text.h"
#include "app/links/link_service.h"
#include "app/links/link_transfer.h"
#include "base/time.h"

namespace holdfast::app {
namespace {

using chain::BundleStatus;

constexpr uint8_t token_attempts_max = 64;

bool is_cleared(const chain::Bundle& bundle, const ledger::BundlePart& part) {
    return part.record.status == BundleStatus::unknown && part.time >= bundle.deadline;
}

Status check_linked(TokenLedger& at, const LinkedNode& other) {
    const auto find_link = [&] { return at.node().link(other.ledger()); };
    auto link = TRY(find_link());
    if (!link) link = TRY(at.read_newest(find_link));
    if (link) return {};
    return fail(links::errc::no_link,
                fmt::format("{} does not know {}: holdfast link add --key FILE", at.node().name(),
                            other.name()));
}

class TokenAttempt {
  public:
    TokenAttempt(TokenLedger& here, TokenLedger& there, TokenTransfer transfer, uint8_t number)
        : here_(here), there_(there), transfer_(std::move(transfer)) {
        transfer_.order.attempt = number;
    }

    /// Null: the tokens are back, and the next attempt is due. This one had failed before this run,
    /// or the receiver's ledger has another.
    Result<std::optional<TokenReceipt>> run() {
        const bool is_new = TRY(send_once());
        auto receipt = finish(is_new);
        if (receipt || receipt.error().code == errc::transfer_aborted ||
            receipt.error().code == errc::transfer_missing ||
            receipt.error().code == errc::outcome_unknown ||
            receipt.error().code == errc::transfer_unfinished)
            return receipt;
        return fail(errc::transfer_unfinished, describe(receipt.error()));
    }

  private:
    Result<Hash32> arrival() { return there_.arrival_of(here_.node().ledger(), transfer_.order); }

    Status check_route() {
        LinkedNode &from = here_.node(), &to = there_.node();
        const token_link::Token& token = transfer_.token;
        if (token.home != from.ledger() && token.home != to.ledger())
            return fail(errc::token_refused,
                        "send the token home first, to ledger " + to_hex0x(token.home.view()));
        TRY(check_linked(here_, to));
        TRY(check_linked(there_, from));
        if (token.home == to.ledger() && !token.origin.is_zero())
            TRY(there_.check_payout(token, transfer_.order.to, transfer_.order.value));
        if (transfer_.is_relayed) return {};
        Status can_send = there_.check_can_send();
        if (!can_send) can_send.error().detail += "; with --relayed, it sends nothing there";
        return can_send;
    }

    Status start() {
        const token_link::Order& order = transfer_.order;
        TRY(here_.check_owned(order));
        TRY(here_.check_can_send(order.token.is_zero() ? order.value : U256()));
        if (order.to_ledger != here_.node().ledger()) TRY(check_route());
        if (!transfer_.is_relayed) TRY(there_.install());
        return here_.send(order,
                          seconds_for_bundle(here_.node(), there_.node(), transfer_.within_s));
    }

    /// False: it was sent before.
    Result<bool> send_once() {
        const auto is_sent = [this]() -> Result<bool> {
            return TRY(here_.transfer_of(transfer_.order)).status != BundleStatus::unknown;
        };
        // In this order, an arrival of another run's `send` does not look lost.
        const Hash32 arrived = TRY(arrival());
        if (TRY(is_sent())) return false;
        if (!arrived.is_zero()) {
            if (TRY(here_.read_newest(is_sent))) return false;
            return fail(
                errc::may_have_arrived,
                fmt::format("{} has it as bundle {}, and {} has lost that{}", there_.node().name(),
                            to_hex0x(arrived.view()), here_.node().name(), here_.warning()));
        }
        const Status started = start();
        if (started) return true;
        // The sender takes a refusal to mean that no run has sent the tokens.
        const bool is_refusal = started.error().code == errc::token_refused ||
                                started.error().code == errc::rpc_refused;
        if (is_refusal && TRY(here_.read_newest(is_sent))) return false;
        return std::unexpected(started.error());
    }

    Result<std::optional<TokenReceipt>> finish(bool is_new) {
        const token_link::Transfer sent = TRY(here_.transfer_of(transfer_.order));
        if (sent.status == BundleStatus::unknown)
            return fail(errc::transfer_unfinished, "its block was rolled back");
        TokenReceipt receipt{.token = transfer_.token, .amount = sent.amount, .is_new = is_new};
        receipt.is_delivered = !sent.bundle;
        if (!sent.bundle) return receipt;
        receipt.bundle = sent.bundle->name();
        const auto tokens = TRY(find_tokens(here_.node(), {sent.asset}));
        if (!tokens.empty()) receipt.token = tokens.front();
        // A user who cancels a transfer while this run waits for it wants no other attempt.
        const uint64_t now = TRY(here_.node().time());
        const bool may_repeat =
            !is_new && (sent.status == BundleStatus::aborted || now >= sent.bundle->deadline);

        const TokenOutcome end = TRY(relay(*sent.bundle));
        if (end == TokenOutcome::arrived) receipt.is_delivered = TRY(deliver(receipt.token));
        if (end == TokenOutcome::arrived || end == TokenOutcome::open) return receipt;
        const std::string name = to_hex0x(receipt.bundle->view());
        if (end == TokenOutcome::missing)
            return fail(errc::transfer_missing, loss_text(*sent.bundle));
        if (end != TokenOutcome::unknown) here_.show(fmt::format("bundle {} was aborted", name));
        TRY(here_.deliver(receipt.token, account_of(here_.signer().key)));
        if (end == TokenOutcome::unknown)
            return fail(errc::outcome_unknown,
                        fmt::format("the node of {} has no log of the bundle's end, and {}",
                                    here_.node().name(), loss_text(*sent.bundle)));
        // The next attempt finds out what became of the one that the receiver's ledger has.
        if (end == TokenOutcome::superseded) return std::nullopt;
        if (end == TokenOutcome::reversed)
            return fail(errc::transfer_aborted,
                        name + ", after a restart; only another --reference sends it again");
        if (may_repeat) return std::nullopt;
        return fail(errc::transfer_aborted, problem_.empty() ? name : problem_);
    }

    [[nodiscard]] std::string loss_text(const chain::Bundle& bundle) const {
        const std::string name = to_hex0x(bundle.name().view());
        if (!is_held_there_)
            return fmt::format("{} lacks bundle {}{}", there_.node().name(), name,
                               there_.warning());
        return fmt::format("{} lacks the commit of bundle {}, and holds the bundle until {}{}",
                           there_.node().name(), name,
                           utc_text((bundle.deadline + ledger::loss_is_certain_after) * 1000),
                           there_.warning());
    }

    Result<TokenOutcome> outcome(const chain::Bundle& bundle) {
        const auto here = TRY(here_.node().reports({bundle.name()})).front().part;
        const auto there = TRY(there_.node().reports({bundle.name()})).front().part;
        const BundleStatus recorded = TRY(here_.transfer_of(transfer_.order)).status;
        const Hash32 arrived = TRY(arrival());
        const auto end = token_outcome(bundle, recorded, here, there, arrived, Refund::unknown);
        if (end != TokenOutcome::unknown) return end;

        // The receiver seems to lack the tokens. But its node, or its certificates, can be behind.
        is_held_there_ = there.record.status == BundleStatus::held;
        const Refund refund = TRY(here_.refund_of(bundle));
        return there_.read_newest([&]() -> Result<TokenOutcome> {
            const U256 newest = TRY(there_.node().slot(ledger::status_slot(bundle.name())));
            const Hash32 newest_arrival = TRY(arrival());
            if (ledger::decode_status(newest).status != there.record.status)
                return TokenOutcome::open;
            return token_outcome(bundle, recorded, here, there, newest_arrival, refund);
        });
    }

    /// Returns `open` only if others relay.
    Result<TokenOutcome> relay(const chain::Bundle& bundle) {
        auto end = outcome(bundle);
        if (transfer_.is_relayed || end != TokenOutcome::open) return end;
        here_.show(fmt::format("relaying bundle {}", to_hex0x(bundle.name().view())));
        const TokenSigner& signer = here_.signer();
        links::Ledgers ledgers = relayed_pair(here_.node(), there_.node(), signer.key);
        links::Relayer relayer(ledgers);
        relayer.relay_only(bundle);
        const auto until =
            std::chrono::steady_clock::now() + std::chrono::milliseconds(signer.wait_ms);
        do {
            // The round after the end acknowledges it.
            end = outcome(bundle);
            const links::Relayer::Round round = relayer.relay(time_now());
            if (end && *end != TokenOutcome::open) return end;
            if (!round.problems.empty()) problem_ = problem_text(round.problems.front());
            std::this_thread::sleep_for(50ms);
        } while (std::chrono::steady_clock::now() < until);
        return fail(errc::transfer_unfinished,
                    fmt::format("bundle {} is still open{}{}", to_hex0x(bundle.name().view()),
                                problem_.empty() ? "" : ": ", problem_));
    }

    /// Whether the receiver has the tokens.
    Result<bool> deliver(const token_link::Token& token) {
        const Address& to = transfer_.order.to;
        if (transfer_.is_relayed) return TRY(there_.waiting(token.asset(), to)).is_zero();
        TRY(there_.await_pending());
        const auto delivered = there_.deliver(token, to);
        if (delivered) return true;
        return fail(errc::transfer_unfinished,
                    "the tokens have arrived, and wait for the receiver in the links contract: " +
                        describe(delivered.error()));
    }

    TokenLedger &here_, &there_;
    TokenTransfer transfer_;
    std::string problem_;         ///< the last one of the relayer
    bool is_held_there_ = false;  ///< as last read
};

}  // namespace

TokenOutcome token_outcome(const chain::Bundle& bundle, BundleStatus recorded,
                           const ledger::BundlePart& here, const ledger::BundlePart& there,
                           const Hash32& arrival, Refund refund) {
    const bool is_cleared_here = is_cleared(bundle, here) || here.record.is_kept;
    const BundleStatus decision = is_cleared_here ? recorded : here.record.status;
    const BundleStatus followed = there.record.status;
    if (!ledger::is_over(decision)) return TokenOutcome::open;
    // Also if a restart has reversed the decision: another attempt would pay the receiver twice.
    if (followed == BundleStatus::committed) return TokenOutcome::arrived;
    const auto returned = [&arrival](TokenOutcome how) {
        return arrival.is_zero() ? how : TokenOutcome::superseded;
    };
    if (decision != BundleStatus::committed) {
        // Also in a block that is not final yet. The next attempt could not be held meanwhile.
        const bool is_held = followed == BundleStatus::held ||
                             (arrival == bundle.name() && !is_cleared(bundle, there));
        return is_held ? TokenOutcome::open : returned(TokenOutcome::aborted);
    }
    // The other ledger may have lost it. Relayers repeat it there before they clear it here.
    const bool has_reported =
        ledger::is_over(followed) && ledger::have_all_reported(here.record, bundle);
    if (!is_cleared_here && !has_reported) return TokenOutcome::open;
    if (followed == BundleStatus::unknown) {
        if (!is_cleared(bundle, there)) return TokenOutcome::open;
        if (arrival == bundle.name()) return TokenOutcome::arrived;
    }
    // A restart can have changed the other ledger's end since this ledger heard of it. So that end
    // does not show whether this ledger has taken the tokens back.
    if (refund == Refund::unknown) return TokenOutcome::unknown;
    if (refund == Refund::none) return TokenOutcome::missing;
    return returned(TokenOutcome::reversed);
}

Result<TokenReceipt> transfer_token(TokenLedger& here, TokenLedger& there,
                                    const TokenTransfer& transfer) {
    TRY(here.await_pending());
    if (!transfer.is_relayed) TRY(there.await_pending());
    for (uint8_t number = 0; number < token_attempts_max; ++number) {
        auto receipt = TRY(TokenAttempt(here, there, transfer, number).run());
        if (receipt) return std::move(*receipt);
    }
    return fail(
        errc::transfer_aborted,
        fmt::format("{} times; only another --reference sends it again", token_attempts_max));
}

}  // namespace holdfast::app
