// Labels are HMACs, with a key that follows from the secret and the recipients.
#include "app/backup/part_cipher.h"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include "age/file.h"
#include "age/primitives.h"
#include "app/config/keys.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

constexpr size_t key_list_bytes_max = 1 << 20;
/// Each takes about a hundred bytes of the header, which has a limit.
constexpr size_t recipients_max = 100;

/// Services often have no HOME.
fs::path state_folder() {
    const char* state = std::getenv("XDG_STATE_HOME");
    // By its definition, a relative path there is to be ignored.
    if (state != nullptr && fs::path(state).is_absolute()) return fs::path(state) / "holdfast";
    const char* home = std::getenv("HOME");
    const passwd* user = home == nullptr || *home == '\0' ? ::getpwuid(::geteuid()) : nullptr;
    return fs::path(user != nullptr   ? user->pw_dir
                    : home != nullptr ? home
                                      : "/") /
           ".local/state/holdfast";
}

Result<std::string> read_list(const std::string& file, Errc code) {
    const auto bytes = storage::read_file(file, key_list_bytes_max);
    if (!bytes) return fail(code, bytes.error().detail);
    return std::string(text_of(*bytes));
}

}  // namespace

PartCipher::PartCipher(age::Recipients recipients, const Hash32& secret)
    : recipients_(std::move(recipients)) {
    std::ranges::sort(recipients_);
    const auto repeated = std::ranges::unique(recipients_);
    recipients_.erase(repeated.begin(), repeated.end());
    Bytes all;
    for (const age::Recipient& one : recipients_) append(all, one.point.view());
    key_ = age::derive_key(secret.view(), all, "holdfast/labels");
}

Bytes PartCipher::encrypt(ByteView part) const {
    return age::encrypt(part, recipients_);
}

Hash32 PartCipher::label(const Hash32& hash) const {
    return age::hmac(key_.view(), hash.view());
}

Hash32 PartCipher::seal(ByteView text) const {
    return age::hmac(secret_for("lists").view(), text);
}

Hash32 PartCipher::secret_for(std::string_view purpose) const {
    return age::derive_key(key_.view(), {}, purpose);
}

Result<Hash32> label_secret() {
    const fs::path file = state_folder() / "backup.key";
    auto secret = label_secret_in(file);
    if (!secret && !storage::is_there(file))
        secret.error().detail += "; name a folder that this user may write: XDG_STATE_HOME";
    return secret;
}

Result<Hash32> label_secret_in(const fs::path& file) {
    std::error_code error;
    if (!fs::exists(file, error)) {
        fs::create_directories(file.parent_path(), error);
        // Another backup may have created it in the meantime.
        const auto written = write_key(file, new_node_key().view());
        if (!written && written.error().code != errc::key_exists)
            return std::unexpected(written.error());
    }
    const auto key = TRY(read_node_key(file));
    return Hash32{key.bytes};
}

Result<age::Recipients> read_recipients(const std::vector<std::string>& given) {
    age::Recipients all;
    for (const std::string& one : given) {
        if (!storage::is_there(one)) {
            all.push_back(TRY(age::parse_recipient(one)));
            continue;
        }
        const std::string text = TRY(read_list(one, age::errc::bad_recipient));
        const auto some = TRY(storage::with_path(one, age::parse_recipients(text)));
        all.insert(all.end(), some.begin(), some.end());
    }
    if (all.size() > recipients_max)
        return fail(age::errc::bad_recipient, fmt::format("more than {} of them", recipients_max));
    return all;
}

Result<age::Identities> read_identities(const std::vector<std::string>& files) {
    age::Identities all;
    for (const std::string& file : files) {
        const std::string text = TRY(read_list(file, age::errc::bad_identity));
        const auto some = TRY(storage::with_path(file, age::parse_identities(text)));
        all.insert(all.end(), some.begin(), some.end());
    }
    return all;
}

}  // namespace holdfast::app
