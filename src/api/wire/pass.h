// A pass: an account signs it, so that a client with the pass may read a ledger that only readers
// may read. The client shows a token with the time and the signature. The signed text follows from
// the time and the ledger, so the pass is not valid for another ledger.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "crypto/account_key.h"

namespace holdfast::api {

struct Pass {
    uint64_t until = 0;  ///< seconds since 1970, compared with the time of blocks
    crypto::RecoverableSignature signature;
    bool operator==(const Pass&) const = default;
};

/// The text that a wallet signs as a message. [EIP-191]
std::string pass_text(const Hash32& ledger, uint64_t until);

Result<Pass> sign_pass(const Hash32& ledger, uint64_t until, const crypto::AccountKey& key);
/// The account that signed it, if it is a pass for this ledger. Otherwise, the result is an unused
/// address. Null: no key can have signed it.
std::optional<Address> signer_of(const Pass& pass, const Hash32& ledger);

/// The value of `pass` in the query of a URL; empty: none.
std::string_view token_in(std::string_view query);
/// "1798761600." and the signature in hex, in the form of wallets.
std::string to_token(const Pass& pass);
/// Null: invalid. It accepts blanks around the token, 0x and capital letters, as in pasted text.
std::optional<Pass> pass_from(std::string_view token);

}  // namespace holdfast::api
