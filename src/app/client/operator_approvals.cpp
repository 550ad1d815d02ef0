// A text is signed as a wallet signs a message.
#include "app/client/operator_approvals.h"

#include "chain/members/approval.h"

namespace holdfast::app {

std::optional<crypto::RecoverableSignature> read_approval(std::string_view typed) {
    const auto bytes = from_hex(typed);
    return bytes ? chain::decode_approval(*bytes) : std::nullopt;
}

Result<crypto::RecoverableSignature> sign_approval(std::string_view text,
                                                   const crypto::AccountKey& key) {
    return key.sign(chain::digest_of_text(text));
}

}  // namespace holdfast::app
