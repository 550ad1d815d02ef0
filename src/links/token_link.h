// The token link: the Solidity contract that keeps and wraps tokens, from library/links/contracts.
// This is its code, and its calls. docs/reference/linked-tokens.md has the steps of a transfer.
#pragma once

#include <optional>
#include <string>

#include "chain/bundle.h"

namespace holdfast::links::token_link {

/// For `install` of the links contract.
const Bytes& code();
/// The same on every ledger.
const Address& address();
/// The creation code of a mailbox.
const Bytes& mailbox_code();
/// Where the account's tokens leave from and arrive, on every ledger.
Address mailbox_of(const Address& owner);

/// An ERC-20, one item of an ERC-721, or a ledger's money. Its texts are any bytes of the issuer.
struct Token {
    Hash32 home;     ///< zero: the ledger does not know the token
    Address origin;  ///< its contract at home; zero for money
    bool is_unique = false;
    uint8_t decimals = 0;
    U256 number;
    std::string name;
    std::string symbol;
    std::string uri;
    bool operator==(const Token&) const = default;

    /// The token's name in the links contract. Except for money, that name depends on all fields.
    [[nodiscard]] Hash32 asset() const;
};

/// Together with its sender, an order names one attempt of a transfer permanently.
struct Order {
    Address token;  ///< on the sender's ledger; zero for that ledger's money
    bool is_unique = false;
    U256 value;  ///< an amount, or the number of an item
    Hash32 to_ledger;
    Address to;
    std::string reference;  ///< distinguishes otherwise equal transfers
    uint8_t attempt = 0;    ///< the receiver's ledger accepts only one attempt of a transfer
};

struct Transfer {
    /// The status on the sender's ledger, also after the bundle is cleared. `unknown`: the transfer
    /// was not sent.
    chain::BundleStatus status = chain::BundleStatus::unknown;
    Hash32 asset;                         ///< zero within one ledger
    U256 amount;                          ///< after the token's fee for the deposit
    std::optional<chain::Bundle> bundle;  ///< null within one ledger
};

Bytes encode_send(const Order& order, uint64_t deadline);
Bytes encode_cancel(const chain::Bundle& bundle);
Bytes encode_deliver(const Token& token, const Address& owner);
Bytes encode_collect(const Hash32& asset, const Address& to);
Bytes encode_deposit(const Address& local, bool is_unique, const U256& value);
Bytes encode_withdraw(const Token& token, const U256& amount);

// These views return one word.
Bytes encode_waiting(const Hash32& asset, const Address& owner);
Bytes encode_mailbox_of(const Address& owner);
/// On the receiver's ledger: the bundle of any attempt that is held or committed there, or zero.
Bytes encode_arrival_of(const Hash32& from_ledger, const Address& sender, const Order& order);
Bytes encode_wrapper_of(const Token& token);

// Each decoder returns null if the output is malformed.
Bytes encode_token_of(const Hash32& asset);
Bytes encode_token_at(const Address& local, bool is_unique, const U256& number);
std::optional<Token> decode_token(ByteView output);

Bytes encode_transfer_of(const Address& sender, const Order& order);
std::optional<Transfer> decode_transfer(ByteView output);

/// The view must be called with the sender as its caller.
Bytes encode_next_approval(const Order& order);
/// Returns the call to send to `approval_contract`, or no bytes if none is needed. The output comes
/// from a node, so it is accepted only if it is the order's own `approve`, or the reset of a
/// token's allowance to zero. `money` names the money of the sender's ledger.
std::optional<Bytes> decode_next_approval(ByteView output, const Order& order, const Hash32& money);
/// The token, or for money the links contract.
Address approval_contract(const Order& order);

}  // namespace holdfast::links::token_link
