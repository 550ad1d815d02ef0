// The token link of one ledger, as one account uses it. Each action first reads whether it is still
// needed, so it can be repeated. Texts of tokens are escaped in all errors.
#pragma once

#include "app/client/action.h"
#include "app/links/ledger_account.h"
#include "links/token_link.h"

namespace holdfast::app {

namespace token_link = links::token_link;

namespace errc {
inline constexpr Errc token_refused{"transfer.token_refused"};  ///< by it, or by the token link
}  // namespace errc

/// Null without --reference. The contracts make a repeat of these steps harmless, so they need no
/// random reference.
inline Action* naming_if_given(Action& action) {
    return action.may_be_repeat() ? &action : nullptr;
}
/// The step of `provide`, to look it up.
Step deposit_step(const U256& amount);

class TokenLedger {
  public:
    /// `node` outlives the result. Errors: errc::links_unknown, rpc.*.
    static Result<TokenLedger> open(LinkedNode& node, LinkSigner signer);

    [[nodiscard]] LinkedNode& node() const { return account_.node(); }
    [[nodiscard]] LedgerAccount& account() { return account_; }

    // These send nothing, and work before the token link is installed.
    Result<token_link::Token> token_at(const Address& local, bool is_unique, const U256& number);
    /// The token's contract on this ledger. Zero: it is this ledger's money.
    Result<Address> contract_of(const token_link::Token& token);
    Result<token_link::Transfer> transfer_of(const token_link::Order& order);
    /// The bundle of any attempt of the signer's transfer from that ledger, if it is held or
    /// committed here. Otherwise zero.
    Result<Hash32> arrival_of(const Hash32& from_ledger, const token_link::Order& order);
    /// In the owner's mailbox.
    Result<U256> waiting(const Hash32& asset, const Address& owner);
    /// The token is of the order's kind, and the signer owns enough of it.
    Status check_owned(const token_link::Order& order);
    /// The signer may call the token link, and has money for gas in addition to `value`.
    Status check_can_send(const U256& value = {});
    /// At the token's home: the token would let the vault pay this.
    Status check_payout(const token_link::Token& token, const Address& to, const U256& value);

    // With `naming`, the transaction that moves the tokens is a step of that action. Approvals and
    // the installation never are: a repeat may need them again, and they do no harm.
    Status install();
    /// Whether the action has sent this order. Errors: errc::action_*.
    Result<bool> has_named(const token_link::Order& order, Action& naming);
    /// Takes the signer's tokens, unless the order was sent before.
    Status send(const token_link::Order& order, uint64_t within_s, Action* naming = nullptr);
    /// Empties the owner's mailbox. Returns the amount that was in it.
    Result<U256> deliver(const token_link::Token& token, const Address& owner,
                         Action* naming = nullptr);
    /// Turns the signer's mailbox and its balance in the links contract into the token. Returns
    /// their sum. errc::transfer_unfinished: the token has moved only a part of it.
    Result<U256> withdraw(const token_link::Token& token, Action* naming = nullptr);
    /// The reverse: deposits what that balance lacks of `amount`. `is_overtaken`: another run may
    /// have spent its own deposit, so that the balance no longer shows it.
    Status provide(const token_link::Token& token, const U256& amount,
                   const std::function<Result<bool>()>& is_overtaken, Action* naming = nullptr);
    Status cancel(const chain::Bundle& bundle, Action* naming = nullptr);

  private:
    TokenLedger(LinkedNode& node, LinkSigner signer) : account_(node, std::move(signer)) {}

    CallResult<Bytes> simulate(const Address& from, const ContractSend& call);
    Result<Bytes> view(const Bytes& call);
    Result<Bytes> next_approval(const token_link::Order& order);
    /// `is_used`: whether the step that needs the allowance is done, perhaps by another run.
    Status approve(const token_link::Order& order, const std::function<Result<bool>()>& is_used);
    /// Another run may take the same step. So a failure is ignored if `is_done` afterwards.
    Status take_step(std::string_view text, Step step,
                     const std::function<Result<bool>()>& is_done = {}, Action* naming = nullptr);
    /// False without `naming`.
    Result<bool> is_done_by(Action* naming, Step step);
    /// The error for the user, if a call to the contract at `called` has failed.
    [[nodiscard]] std::unexpected<Error> refusal(const CallError& error,
                                                 const Address& called) const;
    [[nodiscard]] std::unexpected<Error> invalid_output() const;

    LedgerAccount account_;
    bool is_installed_ = false;
};

}  // namespace holdfast::app
