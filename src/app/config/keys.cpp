// Reads and creates keys. A key file that other users can read is refused: the key may have leaked,
// and only the operator can know that.
#include "app/config/keys.h"

#include <charconv>
#include <map>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/config/config.h"
#include "app/config/development.h"
#include "app/config/encrypted_key.h"
#include "base/check.h"
#include "base/mutex.h"
#include "base/saved_text.h"
#include "pkcs11/device_keys.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr size_t key_file_bytes_max = 16 << 10;  // ethers adds an encrypted mnemonic

std::string_view without_outer_blanks(std::string_view text) {
    constexpr std::string_view blanks = " \t\r\n";
    text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
    return text.substr(0, text.find_last_not_of(blanks) + 1);
}

/// Of a file that only its owner can read.
Result<std::string> read_secret_text(const std::filesystem::path& file) {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::file_status status = fs::status(file, error);
    if (error || !fs::is_regular_file(status))
        return fail(errc::key_unreadable, fmt::format("{} is not a file", file.string()));
    if ((status.permissions() & (fs::perms::group_all | fs::perms::others_all)) != fs::perms::none)
        return fail(errc::key_permissions,
                    fmt::format("{} has mode {:04o}", file.string(),
                                static_cast<unsigned>(status.permissions()) & 07777U));
    auto bytes = storage::read_file(file, key_file_bytes_max);
    if (!bytes) return fail(errc::key_unreadable, bytes.error().detail);
    return std::string(
        TRY(storage::with_path(file, saved_text(text_of(*bytes), errc::key_unreadable))));
}

Result<Bytes> read_key_file(const std::filesystem::path& file) {
    const std::string text = TRY(read_secret_text(file));
    auto key = from_hex(without_outer_blanks(text));
    if (is_encrypted_key(text)) {
        auto decrypted = open_key(file, text);
        if (!decrypted)
            return fail(
                decrypted.error().code,
                file.string() +
                    (decrypted.error().detail.empty() ? "" : ": " + decrypted.error().detail));
        key = std::move(*decrypted);
    }
    if (!key || key->size() != 32)
        return fail(errc::key_unreadable,
                    fmt::format("{} does not hold 64 hexadecimal digits", file.string()));
    return *key;
}

/// A PIN that was typed counts for all keys of the token: a node reads its keys again while it
/// runs, and must not wait for a user then.
Result<std::string> pin_of(const pkcs11::KeyUri& uri, const std::string& token) {
    if (const std::string file = uri.pin_file(); !file.empty())
        return std::string(without_outer_blanks(TRY(read_secret_text(file))));
    static Mutex mutex;
    static std::map<std::string, std::string, std::less<>> typed GUARDED_BY(mutex);
    const MutexLock lock(mutex);
    if (const auto known = typed.find(token); known != typed.end()) return known->second;
    auto pin = typed_secret("PIN of the token " + token);
    if (!pin)
        return fail(pkcs11::errc::bad_pin, fmt::format("no PIN for the token {}: add "
                                                       "pin-source=file:FILE to the key's URI",
                                                       token));
    return typed.emplace(token, *pin).first->second;
}

pkcs11::PinPrompt pin_for(const pkcs11::KeyUri& uri) {
    return [uri](const std::string& token) { return pin_of(uri, token); };
}

}  // namespace

Result<crypto::VotingKey> read_voting_key(const std::string& source) {
    if (!is_in_device(source)) return crypto::VotingKey(TRY(read_node_key(source)));
    const auto uri = TRY(pkcs11::KeyUri::parse(source));
    return pkcs11::open_voting_key(uri, pin_for(uri));
}

Result<crypto::VotingKey> create_voting_key(const std::string& source) {
    const auto uri = TRY(pkcs11::KeyUri::parse(source));
    TRY(pkcs11::create_voting_key(uri, pin_for(uri)));
    return pkcs11::open_voting_key(uri, pin_for(uri));
}

Result<crypto::AccountKey> create_account_key(const std::string& source) {
    const auto uri = TRY(pkcs11::KeyUri::parse(source));
    TRY(pkcs11::create_account_key(uri, pin_for(uri)));
    return pkcs11::open_account_key(uri, pin_for(uri));
}

Result<crypto::AccountKey> read_account_key(const std::string& source) {
    if (!is_in_device(source)) return crypto::AccountKey(TRY(read_secret_key(source)));
    const auto uri = TRY(pkcs11::KeyUri::parse(source));
    return pkcs11::open_account_key(uri, pin_for(uri));
}

Result<crypto::NodeSeed> read_node_key(const std::filesystem::path& file) {
    return *crypto::NodeSeed::from(TRY(read_key_file(file)));
}

Result<crypto::SecretKey> read_secret_key(const std::string& source) {
    const std::string_view text = source;
    if (is_in_device(text)) return fail(errc::key_in_device, "a key file is needed here");
    if (text.starts_with("dev:")) {
        size_t index = SIZE_MAX;
        const auto parsed = std::from_chars(text.data() + 4, text.data() + text.size(), index);
        if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size() ||
            index >= development_accounts().size())
            return fail(errc::key_unreadable, fmt::format("{}: only dev:0 to dev:9 exist", source));
        return development_accounts()[index].key;
    }
    std::optional<crypto::SecretKey> key;
    if (text.starts_with("0x")) {
        key = fixed_from_hex<crypto::SecretKey>(text);
        if (!key) return fail(errc::key_unreadable, "0x must be followed by 64 hexadecimal digits");
    } else {
        key = crypto::SecretKey::from(TRY(read_key_file(source)));
    }
    // Not the curve's own error message: it must never contain a part of the key.
    if (!crypto::public_key(*key))
        return fail(errc::key_unreadable, "not a valid key of the curve");
    return *key;
}

uint64_t random_number() {
    std::array<uint8_t, 8> bytes{};
    uint64_t value = 0;
    while (value == 0) {
        crypto::random_bytes(bytes);
        std::memcpy(&value, bytes.data(), sizeof value);
    }
    return value;
}

Hash32 random_hash() {
    Hash32 hash;
    crypto::random_bytes(hash.bytes);
    return hash;
}

crypto::NodeSeed new_node_key() {
    crypto::NodeSeed seed;
    crypto::random_bytes(seed.bytes);
    return seed;
}

crypto::SecretKey new_account_key() {
    crypto::SecretKey key;
    do {
        crypto::random_bytes(key.bytes);
    } while (!crypto::public_key(key));
    return key;
}

namespace {

/// The content of a key file.
Result<std::string> text_of_key(ByteView key, KeyForm form) {
    if (form == KeyForm::plain) return to_hex(key) + "\n";
    return encrypt_key(key, TRY(new_passphrase()));
}

KeyForm form_in(ByteView key_file) {
    return is_encrypted_key(text_of(key_file)) ? KeyForm::encrypted : KeyForm::plain;
}

/// False if this user may not.
bool give_to_owner(const struct stat& about, const std::filesystem::path& file) {
    return about.st_uid == ::geteuid() || ::chown(file.c_str(), about.st_uid, about.st_gid) == 0;
}

}  // namespace

Status write_key(const std::filesystem::path& file, ByteView key, KeyForm form) {
    std::error_code ignored;
    if (TRY(storage::is_taken(file)) || std::filesystem::is_symlink(file, ignored))
        return fail(
            errc::key_exists,
            fmt::format("{} already exists, and keys are never overwritten: give another name",
                        file.string()));
    const std::string text = TRY(text_of_key(key, form));
    return storage::write_file(file, view_of(text), 0600);
}

std::optional<KeyForm> form_of(const std::filesystem::path& key) {
    const auto bytes = storage::read_file(key, key_file_bytes_max);
    return bytes ? std::optional(form_in(*bytes)) : std::nullopt;
}

Status rewrite_key(const std::filesystem::path& link, KeyForm form) {
    std::error_code error;
    const std::filesystem::path file = std::filesystem::canonical(link, error);
    const Bytes key = TRY(read_key_file(error ? link : file));
    const Bytes now = TRY(storage::read_file(file, key_file_bytes_max));
    if (form_in(now) == form) return {};
    if (text_of(now).contains("x-ethers"))
        return fail(errc::key_unreadable,
                    file.string() + " also has the words of a wallet, which would be lost");
    const std::string text = TRY(text_of_key(key, form));
    struct stat about{};
    ::stat(file.c_str(), &about);
    TRY(storage::write_file(file, view_of(text), 0600));
    if (!give_to_owner(about, file))
        return fail(storage::errc::cannot_write, file.string() + " has another owner now");
    return {};
}

bool give_to_owner_of(const std::filesystem::path& model, const std::filesystem::path& file) {
    struct stat about{};
    return ::stat(model.c_str(), &about) != 0 || give_to_owner(about, file);
}

Address account_of(const crypto::AccountKey& key) {
    const auto public_key = key.public_key();
    CHECK(public_key.has_value(), "the key was checked when it was read or made");
    return crypto::address_of(*public_key);
}

}  // namespace holdfast::app
