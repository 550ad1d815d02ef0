// Encrypted key files, as geth, ethers and `cast wallet` read and write them (Web3 Secret Storage,
// version 3), and where their passphrase comes from.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc key_locked{"key.locked"};  ///< encrypted, and there is no passphrase
}  // namespace errc

/// Whether a key file with this text is encrypted.
bool is_encrypted_key(std::string_view text);
/// Errors: errc::key_unreadable, crypto::errc::wrong_passphrase, crypto::errc::costly_passphrase.
Result<Bytes> decrypt_key(std::string_view text, std::string_view passphrase);
/// The text of a key file. All kinds of keys have the same form.
std::string encrypt_key(ByteView key, std::string_view passphrase);

/// The environment variable that names the file with the passphrase.
inline constexpr const char* passphrase_variable = "HOLDFAST_PASSPHRASE_FILE";
/// The key in an encrypted file with this text. The passphrase is the first line of the file that
/// the variable names, or of systemd's credential `holdfast.passphrase`. Without either, the user
/// types it. Errors: errc::key_locked, and those of decrypt_key.
Result<Bytes> open_key(const std::filesystem::path& file, std::string_view text);
/// From the same places, for an encrypted file of another kind. Errors: errc::key_locked.
Result<std::string> passphrase_of(const std::filesystem::path& file);
/// What the user types in a terminal, unseen. Errors: errc::key_locked without a terminal.
Result<std::string> typed_secret(const std::string& prompt);
/// From the same places, to encrypt a key with: never empty, and typed twice. Errors:
/// errc::key_locked.
Result<std::string> new_passphrase();

}  // namespace holdfast::app
