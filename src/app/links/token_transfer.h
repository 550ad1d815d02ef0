// Takes a transfer of tokens from wherever the ledgers have it to its end. It stores nothing, so
// any machine with the key can continue. docs/reference/token-commands.md has what users see.
#pragma once

#include "app/links/token_ledger.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc transfer_aborted{"transfer.aborted"};  ///< the sender has the tokens back
inline constexpr Errc may_have_arrived{"transfer.may_have_arrived"};  ///< the sender has lost it
inline constexpr Errc transfer_missing{"transfer.missing"};           ///< the receiver has lost it
/// The receiver lacks the tokens, and no log shows whether the sender has them back.
inline constexpr Errc outcome_unknown{"transfer.outcome_unknown"};
}  // namespace errc

struct TokenTransfer {
    token_link::Order order;
    token_link::Token token;  ///< as the order's contract is now
    uint64_t within_s = 0;
    bool is_relayed = false;  ///< by others: nothing is sent to the receiver's ledger
};

struct TokenReceipt {
    token_link::Token token;  ///< as it was sent
    U256 amount;              ///< after the token's fee for the deposit
    std::optional<Hash32> bundle = {};
    bool is_new = false;        ///< this run has sent it
    bool is_delivered = false;  ///< false only if others relay
};

/// Both ledgers may be the same. Errors: errc::transfer_unfinished once tokens may have moved,
/// errc::transfer_aborted, errc::transfer_missing, errc::outcome_unknown, and before that
/// errc::token_refused, errc::may_have_arrived, links.*, rpc.*.
Result<TokenReceipt> transfer_token(TokenLedger& here, TokenLedger& there,
                                    const TokenTransfer& transfer);

enum class TokenOutcome : uint8_t {
    open,
    arrived,     ///< in the receiver's mailbox
    aborted,     ///< in the sender's mailbox, and no longer held on the other ledger
    reversed,    ///< committed after a restart, but aborted there: in the sender's mailbox
    superseded,  ///< one of these two, but the other ledger has an attempt of this transfer
    missing,     ///< committed and not returned, but the other ledger has lost it in a restart
    unknown,     ///< `reversed`, `superseded` or `missing`: only the refund's log can tell
};
/// From what both ledgers can prove. `recorded` is the token link's status, which was read after
/// `here`. It counts once relayers have cleared the bundle. So does `arrival`, which was read after
/// `there`: see TokenLedger::arrival_of.
TokenOutcome token_outcome(const chain::Bundle& bundle, chain::BundleStatus recorded,
                           const ledger::BundlePart& here, const ledger::BundlePart& there,
                           const Hash32& arrival, Refund refund);

}  // namespace holdfast::app
