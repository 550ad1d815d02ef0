// Imports one account at a time, however many there are.
#include "app/config/state_file.h"

#include <algorithm>
#include <fstream>

#include <fmt/format.h>

#include "app/config/state_form.h"
#include "base/saved_text.h"
#include "chain/errors.h"
#include "chain/genesis/json_tree.h"
#include "crypto/hash.h"
#include "crypto/typed_address.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

using chain::Json;

constexpr size_t piece_bytes = 1 << 20;
constexpr size_t first_line_bytes_max = 4096;
constexpr std::string_view preimages =
    " (geth dumps everything only if it has run with --cache.preimages from `geth init` on)";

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
    return ImportedState{.in_genesis = imported, .accounts = import.accounts()};
}

}  // namespace

Result<ImportedState> import_state_file(const std::filesystem::path& file, env::StateStore& store,
                                        chain::LedgerAge age) {
    std::ifstream in(file, std::ios::binary);
    if (!in) return fail(Errc{"genesis.unreadable"}, file.string());
    return storage::with_path(file, import_stream(in, store, age));
}

}  // namespace holdfast::app
