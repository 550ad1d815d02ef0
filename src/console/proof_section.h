// The part of a page that fetches a proof, checks it in the browser and offers its file.
#pragma once

#include <optional>

#include "base/bytes.h"
#include "base/u256.h"
#include "console/texts.h"

namespace holdfast::console {

enum class ProofKind : uint8_t { receipt, account };

/// What the page says about its subject. The script refuses a proof that says anything else.
struct PageClaims {
    std::optional<Height> block;  ///< of the transaction, or after which the account is shown
    std::optional<U256> wei;      ///< the value of the transaction, or the account's balance
    std::optional<uint64_t> nonce;
    std::optional<bool> succeeded;
    std::optional<Address> from, to;
};

/// HTML for a page that loads proof.css, and proof.js as a module. `subject_hex`: the hash of the
/// transaction, or the address. Without JavaScript it shows the command that writes the proof.
std::string proof_section(ProofKind kind, std::string_view subject_hex, const Texts& texts,
                          const PageClaims& claims = {});

}  // namespace holdfast::console
