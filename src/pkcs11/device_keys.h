// Keys in PKCS#11 devices. Every call may take seconds.
#pragma once

#include <functional>

#include "crypto/account_key.h"
#include "crypto/voting_key.h"
#include "pkcs11/key_uri.h"

namespace holdfast::pkcs11 {

/// Returns the PIN for a token, given its label.
using PinPrompt = std::function<Result<std::string>(const std::string& token)>;

/// An Ed25519 key. Errors: errc::*.
Result<crypto::VotingKey> open_voting_key(const KeyUri& uri, PinPrompt prompt_pin);
/// A secp256k1 key. Errors: errc::*.
Result<crypto::AccountKey> open_account_key(const KeyUri& uri, PinPrompt prompt_pin);

/// Creates such keys, which never leave the device. Errors: errc::*.
Status create_voting_key(const KeyUri& uri, PinPrompt prompt_pin);
Status create_account_key(const KeyUri& uri, PinPrompt prompt_pin);

}  // namespace holdfast::pkcs11
