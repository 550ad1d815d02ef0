// Imports one account at a time, however many there are.
#include "app/config/state_file.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <optional>
#include <span>
#include <string>

#include <fmt/format.h>

#include "base/saved_text.h"
#include "base/u256.h"
#include "chain/errors.h"
#include "chain/genesis/json_tree.h"
#include "crypto/hash.h"
#include "crypto/typed_address.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

// Finds what an import would skip or misread in a file of accounts. Such a file is refused, not
// repaired: so every release reads the same accounts from a file that a ledger has started with.

// Each returns what is wrong and what to do, or null.

// geth and Besu ignore the case of names, so a file with "Balance" has worked for its owner.

using JsonKind = chain::Json::Kind;

constexpr size_t shown_name_bytes_max = 80;
constexpr std::array<std::string_view, 3> top_fields{"alloc", "accounts", "root"};
/// The last four do not change the account.
constexpr std::array<std::string_view, 11> account_fields{
    "balance", "nonce", "code",    "codeHash",   "storage",  "address",
    "key",     "root",  "comment", "privateKey", "secretKey"};

/// The known name that differs from `name` at most in the case of letters.
std::optional<std::string_view> meant_field(std::span<const std::string_view> known,
                                            std::string_view name) {
    const auto small = [](char letter) { return std::tolower(static_cast<unsigned char>(letter)); };
    for (const std::string_view one : known)
        if (std::ranges::equal(one, name, {}, small, small)) return one;
    return std::nullopt;
}

std::optional<std::string> problem_with_kind(const chain::JsonField& field, JsonKind wanted) {
    if (field.value.kind == wanted || field.value.kind == JsonKind::null) return std::nullopt;
    return fmt::format("\"{}\" is {}, and must be {}", field.name, to_string(field.value.kind),
                       to_string(wanted));
}

std::optional<std::string> problem_with_slots(const chain::Json& storage) {
    std::vector<U256> keys;
    for (const auto& [slot, value] : storage.fields) {
        // The number 10 would be read as 0x10.
        if (value.kind != JsonKind::string)
            return fmt::format("slot {} is {}: write its value in hex, in quotes",
                               cut_text(slot, shown_name_bytes_max), to_string(value.kind));
        if (const auto key = U256::parse(slot.starts_with("0x") ? slot : "0x" + slot))
            keys.push_back(*key);
    }
    std::ranges::sort(keys);
    const auto twice = std::ranges::adjacent_find(keys);
    if (twice == keys.end()) return std::nullopt;
    return fmt::format("slot {} is there twice", twice->to_hex_quantity());
}

std::optional<std::string> problem_with_field(const chain::JsonField& field) {
    const auto meant = meant_field(account_fields, field.name);
    if (!meant && field.name.starts_with('_')) return std::nullopt;
    if (!meant)
        return fmt::format(
            "the field \"{}\" is unknown: correct it, or put _ before a comment's name",
            cut_text(field.name, shown_name_bytes_max));
    if (*meant != field.name) return fmt::format(R"(write "{}" as "{}")", field.name, *meant);
    if (field.name == "nonce" && !U256::parse(field.value.text).value_or(U256{}).fits_u64())
        return "the nonce has more than 64 bits";
    if (field.name == "code") return problem_with_kind(field, JsonKind::string);
    if (field.name != "storage") return std::nullopt;
    return field.value.kind == JsonKind::object ? problem_with_slots(field.value)
                                                : problem_with_kind(field, JsonKind::object);
}

std::optional<std::string> problem_with_account(const chain::Json& account) {
    if (account.kind != JsonKind::object)
        return fmt::format(R"(is {}, and must be an object such as {{"balance": "1"}})",
                           to_string(account.kind));
    for (const chain::JsonField& field : account.fields)
        if (auto problem = problem_with_field(field)) return problem;
    return std::nullopt;
}

/// `top`: the outermost value, without the accounts that were read. `by_line`: the first line.
std::optional<std::string> problem_with_top(const chain::Json& top, bool by_line) {
    for (const chain::JsonField& field : top.fields) {
        const auto meant = meant_field(top_fields, field.name);
        if (meant && *meant != field.name)
            return fmt::format(R"(write "{}" as "{}")", field.name, *meant);
        if (field.name == "root") continue;
        if (by_line)
            return fmt::format(R"(line 1 has "{}", and must have "root" alone, or "balance")",
                               cut_text(field.name, shown_name_bytes_max));
        if (auto problem = meant ? problem_with_kind(field, JsonKind::object) : std::nullopt)
            return *problem + " with the accounts by address";
        if (fixed_from_hex<Address>(field.name))
            return fmt::format(R"({} is outside of "alloc": put all accounts there)", field.name);
        if (field.value.find("alloc") != nullptr || field.value.find("accounts") != nullptr)
            return fmt::format(R"(has accounts inside of "{}": save that object as a file)",
                               cut_text(field.name, shown_name_bytes_max));
    }
    return std::nullopt;
}

using chain::Json;

constexpr size_t piece_bytes = 1 << 20;
constexpr size_t first_line_bytes_max = 4096;
constexpr std::string_view preimages =
    " (geth dumps everything only if it has run with --cache.preimages from `geth init` on. "
    "After GoQuorum's Raft, the dump also needs --incompletes)";

/// Imports accounts up to the first error.
class AccountReader {
  public:
    AccountReader(ledger::AccountImport& into, chain::LedgerAge age) : import_(into), age_(age) {}

    /// `name` is the address, if the file has the accounts by address.
    void take(const std::string& name, const Json& json) {
        if (error_) return;
        if (age_ == chain::LedgerAge::begins)
            if (const auto problem = problem_with_account(json)) return refuse(name, *problem);
        ledger::ImportedAccount account;
        const auto key = key_of(name, json);
        if (!key) return refuse(name, "has neither an address nor a key");
        account.key = *key;
        if (age_ == chain::LedgerAge::begins && has_wrong_checksum(name, json))
            return refuse(name,
                          "its checksum is wrong, so one of its digits is mistyped; if none is, "
                          "write it in small letters");
        if (const Json* balance = json.find("balance")) account.balance = number(*balance, name);
        if (const Json* nonce = json.find("nonce")) account.nonce = number(*nonce, name).low64();
        if (const Json* code = json.find("code")) {
            auto bytes = from_hex(code->text);
            if (!bytes) return refuse(name, "code is not hex");
            if (age_ == chain::LedgerAge::begins && bytes->size() > chain::code_bytes_most)
                return refuse(name,
                              fmt::format("the code has more than {} bytes, so it fits no snapshot",
                                          chain::code_bytes_most));
            account.code = std::move(*bytes);
        }
        if (const Json* storage = json.find("storage"))
            for (const auto& [slot, value] : storage->fields)
                account.slots.emplace_back(crypto::keccak256(word(slot, name).to_big_endian()),
                                           word(value.text, name));
        // A dump that was made without code would create other contracts.
        const Json* hash = json.find("codeHash");
        if (hash != nullptr &&
            fixed_from_hex<Hash32>(hash->text) != crypto::keccak256(account.code))
            return refuse(name, "lacks the code that codeHash names");
        if (!error_) import_.add(account);
    }
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }

  private:
    static std::optional<Hash32> key_of(const std::string& name, const Json& json) {
        if (const Json* key = json.find("key")) return fixed_from_hex<Hash32>(key->text);
        const Json* inner = json.find("address");
        const auto address = fixed_from_hex<Address>(inner == nullptr ? name : inner->text);
        return address ? std::optional(crypto::keccak256(address->view())) : std::nullopt;
    }
    static bool has_wrong_checksum(const std::string& name, const Json& json) {
        const Json* inner = json.find("address");
        return crypto::has_wrong_checksum(inner == nullptr ? name : inner->text);
    }
    U256 number(const Json& json, const std::string& name) {
        const auto value = U256::parse(json.text);
        if (!value) refuse(name, fmt::format("\"{}\" is no number", cut_text(json.text, 80)));
        return value.value_or(U256{});
    }
    /// geth's words: hex, with or without 0x and leading zeros.
    U256 word(std::string_view text, const std::string& name) {
        if (text.starts_with("0x")) text.remove_prefix(2);
        const auto value = text.empty() ? U256{} : U256::parse("0x" + std::string(text));
        if (!value) refuse(name, fmt::format("\"{}\" is no storage word", cut_text(text, 80)));
        return value.value_or(U256{});
    }
    void refuse(const std::string& name, std::string_view why) {
        if (!error_) error_ = {chain::errc::genesis_malformed, fmt::format("{}: {}", name, why)};
    }

    ledger::AccountImport& import_;
    chain::LedgerAge age_;
    std::optional<Error> error_;
};

/// Whether the first line is an object of its own [geth dump --iterative]. Leaves the stream at the
/// start of the text.
Result<bool> has_lines(std::ifstream& in) {
    std::string first(first_line_bytes_max, '\0');
    in.read(first.data(), first_line_bytes_max);
    first.resize(static_cast<size_t>(in.gcount()));
    const auto text = TRY(saved_text(first, chain::errc::genesis_malformed));
    in.clear();
    in.seekg(static_cast<std::streamoff>(first.size() - text.size()));
    const size_t end = text.find('\n');
    return text.find_first_not_of(" \r\n", end) != std::string::npos &&
           chain::parse_json(text.substr(0, end), chain::genesis_depth_max).has_value();
}

/// Returns the object with the values for all accounts together.
Result<Json> read_lines(std::ifstream& in, AccountReader& accounts) {
    Json top;
    std::string line;
    for (uint64_t number = 1; std::getline(in, line) && !accounts.error(); ++number) {
        if (line.find_first_not_of(" \r") == std::string::npos) continue;
        auto json = chain::parse_json(line, chain::genesis_depth_max);
        if (!json)
            return fail(json.error().code, fmt::format("line {}: {}", number, json.error().detail));
        if (number == 1 && json->find("balance") == nullptr)
            top = std::move(*json);
        else
            accounts.take(fmt::format("line {}", number), *json);
    }
    return top;
}

Result<Json> read_object(std::ifstream& in, AccountReader& accounts) {
    std::string piece(piece_bytes, '\0');
    const auto next = [&]() -> std::string_view {
        in.read(piece.data(), piece_bytes);
        return {piece.data(), accounts.error() ? 0 : static_cast<size_t>(in.gcount())};
    };
    return chain::parse_json(
        next, chain::genesis_depth_max,
        {.object = "alloc", .or_object = "accounts", .take = [&](const chain::JsonField& field) {
             accounts.take(field.name, field.value);
         }});
}

Result<ImportedState> import_stream(std::ifstream& in, env::StateStore& store,
                                    chain::LedgerAge age) {
    const bool by_line = TRY(has_lines(in));
    ledger::AccountImport import(store);
    AccountReader accounts(import, age);
    auto parsed = by_line ? read_lines(in, accounts) : read_object(in, accounts);
    if (accounts.error()) return std::unexpected(*accounts.error());
    const Json top = TRY(std::move(parsed));
    if (age == chain::LedgerAge::begins) {
        if (const auto problem = problem_with_top(top, by_line))
            return fail(chain::errc::genesis_malformed, *problem);
        if (import.accounts() == 0)
            return fail(chain::errc::genesis_malformed,
                        "has no account with a balance, a nonce or code: give a genesis with "
                        "\"alloc\", or the output of `geth dump`" +
                            std::string(preimages));
    }
    const auto imported = TRY(import.finish());
    const Json* root = top.find("root");
    if (const auto named = root == nullptr ? imported.root : fixed_from_hex<Hash32>(root->text);
        named != imported.root && named != import.root_with_empty_accounts())
        return fail(
            chain::errc::genesis_invalid,
            fmt::format("says that its root is {}, and the accounts have {}: was it made "
                        "without storage, or of a part?{}",
                        cut_text(root->text, 80), to_hex0x(imported.root.view()), preimages));
    ImportedState found{.in_genesis = imported, .accounts = import.accounts()};
    if (age == chain::LedgerAge::begins) found.former = former_network(top, store);
    return found;
}

}  // namespace

Result<ImportedState> import_state_file(const std::filesystem::path& file, env::StateStore& store,
                                        chain::LedgerAge age) {
    std::ifstream in(file, std::ios::binary);
    if (!in) return fail(Errc{"genesis.unreadable"}, file.string());
    return storage::with_path(file, import_stream(in, store, age));
}

}  // namespace holdfast::app
