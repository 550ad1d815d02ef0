// The token link of one ledger, as one account uses it. Each action first reads whether it is still
// needed, so it can be repeated. Texts of tokens are escaped in all errors.
#pragma once

#include "app/links/linked_node.h"
#include "links/token_link.h"

namespace holdfast::app {

namespace token_link = links::token_link;

namespace errc {
inline constexpr Errc token_refused{"transfer.token_refused"};  ///< by it, or by the token link
inline constexpr Errc transfer_unfinished{"transfer.unfinished"};
}  // namespace errc

struct TokenSigner {
    crypto::AccountKey key;
    uint64_t wait_ms = 30'000;  ///< for each step
    /// Gets a line for each step. Null: they are not shown.
    std::function<void(const std::string&)> on_step = {};
};

/// Whether the sender's ledger has returned a payment after it had committed it.
enum class Refund : uint8_t {
    unknown,  ///< the node has no log that tells
    made,
    none,
};

class TokenLedger {
  public:
    /// `node` outlives the result. Errors: errc::links_unknown, rpc.*.
    static Result<TokenLedger> open(LinkedNode& node, TokenSigner signer);

    [[nodiscard]] LinkedNode& node() const { return *node_; }
    [[nodiscard]] const TokenSigner& signer() const { return signer_; }
    /// A step on this ledger.
    void show(std::string_view text) const;

    /// Runs `read` with linearizable reads, for a conclusion from something that the ledger lacks.
    /// Errors: errc::transfer_unfinished if the node cannot confirm its newest block in time.
    template <class Read>
    std::invoke_result_t<Read> read_newest(const Read& read) {
        TRY(await_confirmation());
        if (!can_confirm_) return read();
        const RpcClient::SureReads sure(node_->client());
        return read();
    }
    /// Some ledgers have no linearizable reads. Then such a conclusion ends with this warning.
    [[nodiscard]] std::string warning() const;

    // These send nothing, and work before the token link is installed.
    Result<token_link::Token> token_at(const Address& local, bool is_unique, const U256& number);
    /// The token's contract on this ledger. Zero: it is this ledger's money.
    Result<Address> contract_of(const token_link::Token& token);
    Result<token_link::Transfer> transfer_of(const token_link::Order& order);
    /// The bundle of any attempt of the signer's transfer from that ledger, if it is held or
    /// committed here. Otherwise zero.
    Result<Hash32> arrival_of(const Hash32& from_ledger, const token_link::Order& order);
    /// Ask once this ledger has heard how the bundle has ended for the receiver.
    Result<Refund> refund_of(const chain::Bundle& bundle);
    /// In the owner's mailbox.
    Result<U256> waiting(const Hash32& asset, const Address& owner);
    /// The token is of the order's kind, and the signer owns enough of it.
    Status check_owned(const token_link::Order& order);
    /// The signer may call the token link, and has money for gas in addition to `value`.
    Status check_can_send(const U256& value = {});
    /// At the token's home: the token would let the vault pay this.
    Status check_payout(const token_link::Token& token, const Address& to, const U256& value);
    /// Until the signer's transactions that are in the pool now are executed.
    Status await_pending();

    Status install();
    /// Takes the signer's tokens, unless the order was sent before.
    Status send(const token_link::Order& order, uint64_t within_s);
    /// Empties the owner's mailbox. Returns the amount that was in it.
    Result<U256> deliver(const token_link::Token& token, const Address& owner);
    /// Turns the signer's mailbox and its balance in the links contract into the token. Returns
    /// their sum. errc::transfer_unfinished: the token has moved only a part of it.
    Result<U256> withdraw(const token_link::Token& token);
    /// The reverse: deposits what that balance lacks of `amount`. `is_overtaken`: another run may
    /// have spent its own deposit, so that the balance no longer shows it.
    Status provide(const token_link::Token& token, const U256& amount,
                   const std::function<Result<bool>()>& is_overtaken);
    Status cancel(const chain::Bundle& bundle);

  private:
    TokenLedger(LinkedNode& node, TokenSigner signer);

    Status await_confirmation();
    CallResult<Bytes> simulate(const Address& from, const ContractSend& call);
    Result<Bytes> view(const Bytes& call);
    Result<Bytes> next_approval(const token_link::Order& order);
    /// Waits for the signer's transactions before `nonce`. After the wait, it fails with `late`.
    Status await_before(uint64_t nonce, Errc late);
    Status approve(const token_link::Order& order);
    /// Another run may take the same step. So a failure is ignored if `is_done` afterwards.
    Status take_step(std::string_view text, ContractSend call,
                     const std::function<Result<bool>()>& is_done = {});
    /// The error for the user, if a call to the contract at `called` has failed.
    [[nodiscard]] std::unexpected<Error> refusal(const CallError& error,
                                                 const Address& called) const;
    [[nodiscard]] std::unexpected<Error> invalid_output() const;

    LinkedNode* node_;
    TokenSigner signer_;
    Address account_;
    bool is_installed_ = false;
    bool can_confirm_;  ///< false: the ledger has no linearizable reads
};

}  // namespace holdfast::app
