// Operators' signatures of a text. app/proposals collects and sends them.
#pragma once

#include <optional>
#include <string_view>

#include "chain/members/certificate.h"
#include "crypto/account_key.h"

namespace holdfast::app {

/// Parses the output of --print-approval. Null if it is not an approval.
std::optional<crypto::RecoverableSignature> read_approval(std::string_view typed);
/// An operator's signature of `text`. Errors: those of crypto::sign.
Result<crypto::RecoverableSignature> sign_approval(std::string_view text,
                                                   const crypto::AccountKey& key);

}  // namespace holdfast::app
