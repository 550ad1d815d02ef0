// One account on one linked ledger: what a command needs there whichever asset it moves.
#pragma once

#include "app/links/linked_node.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc transfer_unfinished{"transfer.unfinished"};
}  // namespace errc

struct LinkSigner {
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

class LedgerAccount {
  public:
    /// `node` outlives this object.
    LedgerAccount(LinkedNode& node, LinkSigner signer);

    [[nodiscard]] LinkedNode& node() const { return *node_; }
    [[nodiscard]] const LinkSigner& signer() const { return signer_; }
    [[nodiscard]] const Address& address() const { return address_; }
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

    /// Until the account's transactions that are in the pool now are executed.
    Status await_pending();
    /// Waits for the account's transactions before `nonce`. After the wait, it fails with `late`.
    Status await_before(uint64_t nonce, Errc late);

    /// The logs of the links contract with this event and bundle, as far as the node has them.
    Result<std::vector<LogResponse>> logs_of(std::string_view event, const Hash32& bundle);
    /// Ask once this ledger has heard how the bundle has ended for the receiver.
    Result<Refund> refund_of(const chain::Bundle& bundle);

  private:
    Status await_confirmation();

    LinkedNode* node_;
    LinkSigner signer_;
    Address address_;
    bool can_confirm_;  ///< false: the ledger has no linearizable reads
};

}  // namespace holdfast::app
