// The token link refuses a second order that is equal, under all rules. So a name only adds the
// refusal of a reference that was used with other arguments.
#include "app/links/token_transfer.h"

#include <fmt/format.h>

#include "app/links/asset_text.h"

namespace holdfast::app {
namespace {

Status check_linked(TokenLedger& at, const LinkedNode& other) {
    const auto find_link = [&] { return at.node().link(other.ledger()); };
    auto link = TRY(find_link());
    if (!link) link = TRY(at.account().read_newest(find_link));
    if (link) return {};
    return fail(links::errc::no_link,
                fmt::format("{} does not know {}: holdfast link add --key FILE", at.node().name(),
                            other.name()));
}

class TransferredToken final : public TransferredAsset {
  public:
    TransferredToken(TokenLedger& here, TokenLedger& there, const TokenTransfer& transfer,
                     Action& action, bool is_named, TokenReceipt& receipt)
        : here_(here),
          there_(there),
          transfer_(transfer),
          action_(action),
          is_named_(is_named),
          receipt_(receipt) {}

    Result<std::optional<Attempt>> find(uint8_t attempt) override {
        const token_link::Transfer sent = TRY(here_.transfer_of(order_of(attempt)));
        if (sent.status == chain::BundleStatus::unknown) return std::nullopt;
        receipt_.amount = sent.amount;
        if (sent.bundle && sent.asset != receipt_.token.asset()) {
            const auto tokens = TRY(find_tokens(here_.node(), {sent.asset}));
            if (!tokens.empty()) receipt_.token = tokens.front();
        }
        return Attempt{sent.bundle};
    }

    Result<bool> send(uint8_t attempt, uint64_t within_s) override {
        const auto is_new = start(order_of(attempt), within_s);
        if (is_new) return is_new;
        // The sender takes a refusal to mean that no run has sent the tokens.
        const bool is_refusal =
            is_new.error().code == errc::token_refused || is_new.error().code == errc::rpc_refused;
        if (!is_refusal) return is_new;
        if (TRY(here_.account().read_newest([&] { return find(attempt); }))) return false;
        return action_.refuse(is_new.error());
    }

    Result<chain::BundleStatus> decision(uint8_t attempt) override {
        return TRY(here_.transfer_of(order_of(attempt))).status;
    }

    Result<Hash32> arrival() override {
        return there_.arrival_of(here_.node().ledger(), transfer_.order);
    }

    /// The key covers the whole order.
    Status check_same(const Hash32& /*arrival*/) override { return {}; }

    Status take_back() override {
        TRY(here_.deliver(receipt_.token, here_.account().address()));
        return {};
    }

    Result<bool> deliver() override {
        const Address& to = transfer_.order.to;
        if (transfer_.how.is_relayed)
            return TRY(there_.waiting(receipt_.token.asset(), to)).is_zero();
        TRY(there_.account().await_pending());
        const auto delivered = there_.deliver(receipt_.token, to);
        if (delivered) return true;
        return fail(errc::transfer_unfinished,
                    "the tokens have arrived, and wait for the receiver in the links contract: " +
                        describe(delivered.error()));
    }

  private:
    [[nodiscard]] token_link::Order order_of(uint8_t attempt) const {
        token_link::Order order = transfer_.order;
        order.attempt = attempt;
        return order;
    }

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
        if (transfer_.how.is_relayed) return {};
        Status can_send = there_.check_can_send();
        if (!can_send) can_send.error().detail += "; with --relayed, it sends nothing there";
        return can_send;
    }

    Result<bool> start(const token_link::Order& order, uint64_t within_s) {
        // First, so that neither a node that is behind nor a conflict leaves an approval behind.
        if (TRY(here_.account().read_newest([&] { return find(order.attempt); }))) return false;
        if (is_named_ && TRY(here_.has_named(order, action_))) return false;
        TRY(here_.check_owned(order));
        TRY(here_.check_can_send(order.token.is_zero() ? order.value : U256()));
        if (order.to_ledger != here_.node().ledger()) TRY(check_route());
        if (!transfer_.how.is_relayed) TRY(there_.install());
        TRY(here_.send(order, within_s, is_named_ ? &action_ : nullptr));
        return true;
    }

    TokenLedger &here_, &there_;
    const TokenTransfer& transfer_;
    Action& action_;
    bool is_named_;
    TokenReceipt& receipt_;
};

}  // namespace

Result<TokenReceipt> transfer_token(TokenLedger& here, TokenLedger& there,
                                    const TokenTransfer& transfer, Action& action) {
    TRY(here.account().await_pending());
    if (!transfer.how.is_relayed) TRY(there.account().await_pending());
    // A random reference would be no protection here: with it, the order is another one.
    const bool is_named =
        action.may_be_repeat() && TRY(here.node().rules()).has_named_transactions();
    TokenReceipt receipt{.token = transfer.token, .amount = {}};
    TransferredToken asset(here, there, transfer, action, is_named, receipt);
    TRY(transfer_over_link(here.account(), there.account(), asset, transfer.how, receipt.progress));
    return receipt;
}

}  // namespace holdfast::app
