// Case counts for none of the names: ethers writes "Crypto", and geth "crypto".
#include "app/config/encrypted_key.h"

#include <cstdlib>
#include <map>

#include <boost/json.hpp>
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <termios.h>
#include <unistd.h>
#include <utf8proc.h>

#include "app/config/keys.h"
#include "app/config/print.h"
#include "base/mutex.h"
#include "base/saved_text.h"
#include "crypto/passphrase.h"
#include "sockets/endpoint.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

constexpr size_t passphrase_bytes_max = 4096;
constexpr const char* credential = "holdfast.passphrase";

/// Reads fields, and remembers whether one was missing or had another type.
class Fields {
  public:
    explicit Fields(const json::value& object) : object_(object.if_object()) {}

    const json::value& at(std::string_view name) {
        static const json::value none;
        if (object_ != nullptr)
            for (const auto& [key, value] : *object_)
                if (sockets::lower_case(std::string(key)) == name) return value;
        is_whole_ = false;
        return none;
    }
    uint64_t number(std::string_view name) {
        boost::system::error_code error;
        const auto value = at(name).to_number<uint64_t>(error);
        if (error) is_whole_ = false;
        return value;
    }
    std::string_view text(std::string_view name) {
        const json::string* value = at(name).if_string();
        if (value == nullptr) is_whole_ = false;
        return value == nullptr ? std::string_view{} : std::string_view(*value);
    }
    Bytes bytes(std::string_view name) {
        auto value = from_hex(text(name));
        if (!value) is_whole_ = false;
        return std::move(value).value_or(Bytes{});
    }
    [[nodiscard]] bool is_whole() const { return is_whole_; }

  private:
    const json::object* object_;
    bool is_whole_ = true;
};

/// Null: another format.
std::optional<crypto::Encrypted> parse(const json::value& file) {
    crypto::Encrypted key;
    Fields whole(file);
    Fields outer(whole.at("crypto"));
    Fields cipher(outer.at("cipherparams"));
    Fields stretching(outer.at("kdfparams"));
    key.text = outer.bytes("ciphertext");
    const auto checksum = Hash32::from(outer.bytes("mac"));
    const Bytes counter = cipher.bytes("iv");
    key.salt = stretching.bytes("salt");
    bool is_known = outer.text("cipher") == "aes-128-ctr" && stretching.number("dklen") == 32 &&
                    whole.number("version") == 3 && checksum && counter.size() == 16;
    if (outer.text("kdf") == "scrypt") {
        key.stretching = crypto::Scrypt{
            .n = stretching.number("n"), .r = stretching.number("r"), .p = stretching.number("p")};
    } else {
        is_known =
            is_known && outer.text("kdf") == "pbkdf2" && stretching.text("prf") == "hmac-sha256";
        key.stretching = crypto::Pbkdf2{.rounds = stretching.number("c")};
    }
    if (!is_known || !whole.is_whole() || !outer.is_whole() || !cipher.is_whole() ||
        !stretching.is_whole())
        return std::nullopt;
    key.checksum = *checksum;
    std::ranges::copy(counter, key.counter.begin());
    return key;
}

std::string random_uuid() {
    std::array<uint8_t, 16> bytes{};
    crypto::random_bytes(bytes);
    bytes[6] = static_cast<uint8_t>((bytes[6] & 0x0f) | 0x40);  // random: version 4
    bytes[8] = static_cast<uint8_t>((bytes[8] & 0x3f) | 0x80);
    const std::string digits = to_hex(bytes);
    return fmt::format("{}-{}-{}-{}-{}", digits.substr(0, 8), digits.substr(8, 4),
                       digits.substr(12, 4), digits.substr(16, 4), digits.substr(20));
}

Result<std::string> first_line_of(const std::filesystem::path& file) {
    const auto bytes = storage::read_file(file, passphrase_bytes_max);
    if (!bytes) return fail(errc::key_locked, "the passphrase: " + bytes.error().detail);
    const std::string_view text = TRY(saved_text(text_of(*bytes), errc::key_locked));
    return std::string(text.substr(0, text.find_first_of("\r\n")));
}

/// A node reads its keys again while it runs, and to open one takes a third of a second. Other keys
/// often have the same passphrase.
struct Known {
    Mutex mutex;
    std::map<std::string, Bytes, std::less<>> keys
        GUARDED_BY(mutex);  ///< by the text of their files
    std::vector<std::string> typed GUARDED_BY(mutex);
    std::map<std::filesystem::path, std::string> typed_of
        GUARDED_BY(mutex);  ///< for files of other kinds
};
Known& known() {
    static Known all;
    return all;
}

/// Null: there is none.
std::optional<Result<std::string>> passphrase_in_file() {
    if (const char* named = std::getenv(passphrase_variable)) return first_line_of(named);
    const char* folder = std::getenv("CREDENTIALS_DIRECTORY");
    if (folder == nullptr) return std::nullopt;
    const auto file = std::filesystem::path(folder) / credential;
    if (!storage::is_there(file)) return std::nullopt;
    return first_line_of(file);
}

/// ethers converts a passphrase to Unicode's form NFKC. geth and this program use its bytes.
std::string as_ethers_has_it(std::string_view passphrase) {
    utf8proc_uint8_t* converted = nullptr;
    const auto options =
        static_cast<utf8proc_option_t>(UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT);
    const auto size =
        utf8proc_map(view_of(passphrase).data(), std::ssize(passphrase), &converted, options);
    const std::unique_ptr<utf8proc_uint8_t, void (*)(void*)> owned(converted, std::free);
    return std::string(size < 0 ? passphrase
                                : text_of(ByteView(converted, static_cast<size_t>(size))));
}

}  // namespace

Result<std::string> typed_secret(const std::string& prompt) {
    // The other threads belong to a running node, which must never wait.
    if (::isatty(STDIN_FILENO) == 0 || ::syscall(SYS_gettid) != ::getpid())
        return fail(errc::key_locked);
    termios before{};
    ::tcgetattr(STDIN_FILENO, &before);
    termios silent = before;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO | ISIG);  // a node blocks the signals of Ctrl-C
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
    print_err("{}: ", prompt);
    constexpr char ctrl_c = 3;
    std::string line;
    char c = ctrl_c;
    // NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): one prompt at a time
    while (::read(STDIN_FILENO, &c, 1) == 1 && c != '\n' && c != ctrl_c) line.push_back(c);
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
    print_err("\n");
    if (c != '\n') return fail(errc::key_locked, "no passphrase was typed");
    return line;
}

bool is_encrypted_key(std::string_view text) {
    const size_t start = text.find_first_not_of(" \t\r\n");
    return start != std::string_view::npos && text[start] == '{';
}

Result<Bytes> decrypt_key(std::string_view text, std::string_view passphrase) {
    boost::system::error_code error;
    const auto encrypted = parse(json::parse(text, error));
    if (error || !encrypted)
        return fail(errc::key_unreadable,
                    "this is neither a key nor an encrypted one of Web3 Secret Storage 3");
    auto key = crypto::decrypt(*encrypted, passphrase);
    if (const std::string other = as_ethers_has_it(passphrase); !key && other != passphrase)
        key = crypto::decrypt(*encrypted, other);
    if (!key) return key;
    // From now on it is in memory, and no core file may take it to the disk.
    ::prctl(PR_SET_DUMPABLE, 0);
    return key;
}

std::string encrypt_key(ByteView key, std::string_view passphrase) {
    const crypto::Encrypted made = crypto::encrypt(key, passphrase);
    const auto& how = std::get<crypto::Scrypt>(made.stretching);
    const auto account = crypto::SecretKey::from(key);
    json::object file{
        {"version", 3},
        {"id", random_uuid()},
        {"crypto",
         {{"cipher", "aes-128-ctr"},
          {"cipherparams", {{"iv", to_hex(made.counter)}}},
          {"ciphertext", to_hex(made.text)},
          {"kdf", "scrypt"},
          {"kdfparams",
           {{"dklen", 32}, {"n", how.n}, {"r", how.r}, {"p", how.p}, {"salt", to_hex(made.salt)}}},
          {"mac", to_hex(made.checksum.view())}}}};
    // Other tools want it. For the key of a node it means nothing.
    if (account && crypto::public_key(*account))
        file["address"] = to_hex(account_of(*account).view());
    return json::serialize(file) + "\n";
}

Result<Bytes> open_key(const std::filesystem::path& file, std::string_view text) {
    Known& all = known();
    const MutexLock lock(all.mutex);
    if (const auto found = all.keys.find(text); found != all.keys.end()) return found->second;
    Result<Bytes> key = fail(errc::key_locked);
    if (const auto passphrase = passphrase_in_file()) {
        key = decrypt_key(text, TRY(*passphrase));
    } else {
        for (size_t i = 0; i < all.typed.size() && !key; ++i) key = decrypt_key(text, all.typed[i]);
        if (!key) {
            all.typed.push_back(TRY(typed_secret("Passphrase of " + file.string())));
            key = decrypt_key(text, all.typed.back());
        }
    }
    if (key) all.keys.emplace(text, *key);
    return key;
}

Result<std::string> passphrase_of(const std::filesystem::path& file) {
    if (const auto passphrase = passphrase_in_file()) return *passphrase;
    Known& all = known();
    const MutexLock lock(all.mutex);
    if (const auto found = all.typed_of.find(file); found != all.typed_of.end())
        return found->second;
    std::string passphrase = TRY(typed_secret("Passphrase of " + file.string()));
    return all.typed_of.emplace(file, std::move(passphrase)).first->second;
}

Result<std::string> new_passphrase() {
    std::string passphrase;
    if (const auto found = passphrase_in_file()) {
        passphrase = TRY(*found);
    } else {
        Known& all = known();
        const MutexLock lock(all.mutex);
        static std::string typed_twice;  // for all files of one command
        if (typed_twice.empty()) {
            const std::string once = TRY(typed_secret("New passphrase"));
            if (TRY(typed_secret("The same again")) != once)
                return fail(errc::key_locked, "the two passphrases differ");
            typed_twice = once;
        }
        passphrase = typed_twice;
    }
    if (passphrase.empty()) return fail(errc::key_locked, "the passphrase is empty");
    static bool has_warned = false;
    if (as_ethers_has_it(passphrase) != passphrase && !std::exchange(has_warned, true))
        print_err(
            "holdfast: the passphrase has characters that ethers replaces (Unicode's NFKC), "
            "such as full-width ones. geth opens the file; ethers only with the "
            "passphrase as bytes: toUtf8Bytes(passphrase)\n");
    return passphrase;
}

}  // namespace holdfast::app
