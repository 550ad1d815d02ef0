// Tokens as the asset of a transfer. The token link records each attempt as an order, which has the
// reference in it. docs/reference/token-commands.md has what users see.
#pragma once

#include "app/links/link_transfer.h"
#include "app/links/token_ledger.h"

namespace holdfast::app {

struct TokenTransfer {
    token_link::Order order;
    token_link::Token token;  ///< as the order's contract is now
    LinkSendOptions how;
};

struct TokenReceipt {
    token_link::Token token;  ///< as it was sent
    U256 amount;              ///< after the token's fee for the deposit
    TransferProgress progress = {};
};

/// `action` has the order's reference. Errors: those of `transfer_over_link`, errc::token_refused,
/// errc::action_*, links.*, rpc.*.
Result<TokenReceipt> transfer_token(TokenLedger& here, TokenLedger& there,
                                    const TokenTransfer& transfer, Action& action);

}  // namespace holdfast::app
