// Keys on disk: one line of hexadecimal in a file that only its owner can read, or an encrypted key
// (encrypted_key.h). A voting key or an account's key can also be in a device, and then has a URI
// (pkcs11/key_uri.h) in place of a file.
#pragma once

#include <filesystem>

#include "base/result.h"
#include "crypto/account_key.h"
#include "crypto/voting_key.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc key_unreadable{"key.unreadable"};
inline constexpr Errc key_exists{"key.exists"};  ///< the file already exists
inline constexpr Errc key_permissions{"key.permissions"};
inline constexpr Errc key_well_known{"key.well_known"};
inline constexpr Errc key_wrong_member{"key.wrong_member"};
inline constexpr Errc key_shared{"key.shared"};        ///< one key for two purposes
inline constexpr Errc key_in_device{"key.in_device"};  ///< but the command needs the key itself
}  // namespace errc

/// Errors: errc::key_unreadable, errc::key_permissions.
Result<crypto::NodeSeed> read_node_key(const std::filesystem::path& file);
/// "dev:N", "0x" with 32 bytes in hexadecimal, a file, or a URI. Errors: the same, and those of
/// pkcs11.
Result<crypto::AccountKey> read_account_key(const std::string& source);
/// For a command that needs the secret itself. Errors: the same, errc::key_in_device.
Result<crypto::SecretKey> read_secret_key(const std::string& source);
/// A file or a URI. Errors: those of read_node_key and pkcs11.
Result<crypto::VotingKey> read_voting_key(const std::string& source);
/// In the device that the URI names. Errors: those of pkcs11.
Result<crypto::VotingKey> create_voting_key(const std::string& uri);
Result<crypto::AccountKey> create_account_key(const std::string& uri);

/// From the operating system, never zero.
uint64_t random_number();
Hash32 random_hash();
crypto::NodeSeed new_node_key();
crypto::SecretKey new_account_key();
enum class KeyForm : uint8_t { plain, encrypted };
/// Mode 0600. Never overwrites a file. Errors: those of storage, errc::key_exists,
/// errc::key_locked.
Status write_key(const std::filesystem::path& file, ByteView key, KeyForm form = KeyForm::plain);
/// Null if there is no such file.
std::optional<KeyForm> form_of(const std::filesystem::path& key);
/// Puts the same key into its file in another form, unless it has that form. The file keeps its
/// owner. Errors: as above.
Status rewrite_key(const std::filesystem::path& file, KeyForm form);
/// Gives a new file to the owner of `model`. False if this user may not.
bool give_to_owner_of(const std::filesystem::path& model, const std::filesystem::path& file);

Address account_of(const crypto::AccountKey& key);

}  // namespace holdfast::app
