// Puts a member's card on the shared ledger, from the account of its operator.
#pragma once

#include <optional>
#include <string>

#include "app/client/action.h"
#include "app/config/config.h"
#include "chain/members/member.h"

namespace holdfast::app {

namespace errc {
/// Only the member's operator can publish its card.
inline constexpr Errc private_no_operator{"private.no_operator"};
}  // namespace errc

/// The key of this member's operator, if it is the node's report_key or in keys/operator.key.
/// Errors: those of a key that is there.
Result<std::optional<crypto::AccountKey>> find_operator_key(const Config& node,
                                                            const chain::Member& member);

/// What a member's operator sends.
struct CardPosts {
    Bytes offer;  ///< empty: the one on the shared ledger still holds
    Bytes card;   ///< with the signature of its member's present voting key

    /// For a command line.
    [[nodiscard]] std::string to_text() const;
    /// Null: it is malformed.
    static std::optional<CardPosts> from_text(std::string_view text);
};
/// Errors: errc::private_no_operator, errc::not_a_member, those of sealing::verify_card, rpc.*.
Status publish_card(RpcClient& shared, const CardPosts& posts, Action& action,
                    const Signer& signer);

/// Creates a contract and waits for its receipt. Errors: rpc.*, errc::reverted.
Result<ReceiptResponse> create_contract(RpcClient& shared, const crypto::AccountKey& key,
                                        const Bytes& creation);
/// A plain one. Errors: the same.
Result<Address> create_inbox(RpcClient& shared, const crypto::AccountKey& key);

}  // namespace holdfast::app
