// Signing for developers: the accounts that can send, and the digests of structured data.
#include "dev/wallet.h"

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "api/wire/params_scalar.h"
#include "base/saved_text.h"
#include "chain/members/approval.h"
#include "crypto/hash.h"

namespace holdfast::dev {
namespace {

// Signs for any client.

std::unexpected<Error> unknown(const Address& address) {
    return fail(errc::unknown_account,
                "Unknown account " + to_hex0x(address.view()) +
                    ": its key is not here; act as it with hardhat_impersonateAccount");
}

}  // namespace

std::vector<Address> Wallet::addresses() const {
    std::vector<Address> addresses;
    addresses.reserve(accounts_.size() + impersonated_.size());
    for (const Account& account : accounts_) addresses.push_back(account.address);
    for (const Address& address : impersonated_)
        if (find(address) == nullptr) addresses.push_back(address);
    return addresses;
}

const Account* Wallet::find(const Address& address) const {
    const auto found = std::ranges::find(accounts_, address, &Account::address);
    return found == accounts_.end() ? nullptr : &*found;
}

Result<chain::RecoveredTransaction> Wallet::sign(chain::Transaction transaction,
                                                 const Address& sender,
                                                 const chain::TxRules& rules) const {
    const Account* account = find(sender);
    if (account == nullptr) {
        if (!impersonates_all && !impersonated_.contains(sender)) return unknown(sender);
        return chain::unsigned_transaction(std::move(transaction), sender);
    }
    TRY(chain::sign_transaction(transaction, account->key));
    // As chain::recover_transaction, but the sender is known, and recovery takes longer than the
    // rest.
    Bytes raw = chain::encode_transaction(transaction);
    transaction = TRY(chain::decode_transaction(raw));
    TRY(chain::check_transaction(transaction, rules));
    const Hash32 hash = crypto::keccak256(raw);
    return chain::RecoveredTransaction{.transaction = std::move(transaction),
                                       .sender = sender,
                                       .hash = hash,
                                       .raw = std::move(raw)};
}

Result<Bytes> Wallet::sign_digest(const Hash32& digest, const Address& signer) const {
    constexpr uint8_t parity_from = 27;  // [YP §4.2]
    const Account* account = find(signer);
    if (account == nullptr) return unknown(signer);
    const auto signature = TRY(crypto::sign(digest, account->key));
    Bytes bytes = chain::encode_approval(signature);
    bytes.back() += parity_from;
    return bytes;
}

// Hashes of structured data. [EIP-712]

namespace {

namespace json = boost::json;
using api::scalar::Read;

constexpr int depth_max = 32;
/// `collect` can recurse once for each.
constexpr size_t types_max = 256;
/// Each value is hashed with its type and all fields, also those that it lacks.
constexpr size_t hashed_bytes_max = 64 << 20;

struct Field {
    std::string name, type;
};
using Types = std::map<std::string, std::vector<Field>, std::less<>>;

std::unexpected<std::string> bad(std::string error_text) {
    return std::unexpected(std::move(error_text));
}

std::string text_or_empty(const json::value* value) {
    return value != nullptr && value->is_string() ? std::string(value->get_string())
                                                  : std::string();
}

Read<Types> read_types(const json::value* given) {
    if (given == nullptr || !given->is_object()) return bad("types: expected an object");
    if (given->get_object().size() > types_max)
        return bad(fmt::format("types: more than {}", types_max));
    Types types;
    for (const auto& [name, fields] : given->get_object()) {
        if (!fields.is_array()) return bad("types: expected arrays of fields");
        std::vector<Field>& into = types[std::string(name)];
        for (const json::value& field : fields.get_array()) {
            if (!field.is_object()) return bad("types: expected {name, type}");
            const json::object& object = field.get_object();
            into.push_back({text_or_empty(object.if_contains("name")),
                            text_or_empty(object.if_contains("type"))});
        }
    }
    return types;
}

/// Clients may leave out the type of the domain: it has those of these fields that are given.
std::vector<Field> fields_of_domain(const json::value* domain) {
    std::vector<Field> fields{{"name", "string"},
                              {"version", "string"},
                              {"chainId", "uint256"},
                              {"verifyingContract", "address"},
                              {"salt", "bytes32"}};
    const json::object* given = domain == nullptr ? nullptr : domain->if_object();
    std::erase_if(fields, [&](const Field& field) {
        return given == nullptr || !given->contains(field.name) || given->at(field.name).is_null();
    });
    return fields;
}

/// The type without its array brackets.
std::string_view element_of(std::string_view type) {
    return type.substr(0, type.find('['));
}

void collect(const Types& types, std::string_view name,  // NOLINT(misc-no-recursion)
             std::set<std::string_view>& into) {
    const auto found = types.find(name);
    if (found == types.end() || !into.insert(found->first).second) return;
    for (const Field& field : found->second) collect(types, element_of(field.type), into);
}

/// "Mail(Person from,Person to)Person(string name)"
std::string encode_type(const Types& types, std::string_view name) {
    std::set<std::string_view> others;
    collect(types, name, others);
    others.erase(name);
    std::string text;
    const auto put = [&](std::string_view one) {
        text.append(one).push_back('(');
        for (const Field& field : types.find(one)->second)
            text.append(field.type).append(" ").append(field.name).push_back(',');
        if (text.back() == ',') text.pop_back();
        text.push_back(')');
    };
    put(name);
    for (const std::string_view other : others) put(other);
    return text;
}

/// Large numbers are strings in decimal or hex, others are JSON numbers.
Read<U256> number(const json::value& value) {
    std::string text = value.is_string() ? std::string(value.get_string()) : json::serialize(value);
    const bool is_negative = text.starts_with('-');
    if (is_negative) text.erase(0, 1);
    const auto magnitude = U256::parse(text);
    if (!magnitude) return bad(fmt::format("\"{}\" is no number", cut_text(text, 80)));
    return is_negative ? U256{} - *magnitude : *magnitude;
}

/// The size at the end of a type such as "uint8". Null: it has none.
std::optional<uint64_t> last_number_in(std::string_view type) {
    const auto size = U256::parse(type.substr(type.find_last_not_of("0123456789") + 1));
    return size && size->fits_u64() ? std::optional(size->low64()) : std::nullopt;
}

Read<Bytes> atom(std::string_view type, const json::value& value) {
    const auto word = [](const U256& number) { return to_bytes(ByteView(number.to_big_endian())); };
    if (type == "string") {
        if (!value.is_string()) return bad("expected a string");
        return to_bytes(
            crypto::keccak256(view_of(api::scalar::view_of(value.get_string()))).view());
    }
    if (type == "bool") {
        if (!value.is_bool()) return bad("expected a boolean");
        return word(U256(value.get_bool() ? 1 : 0));
    }
    if (type.starts_with("uint") || type.starts_with("int")) {
        const U256 read = TRY(number(value));
        const bool is_signed = type.front() == 'i';
        const bool is_negative =
            !read.is_zero() && json::serialize(value).substr(0, 2).contains('-');
        // The most negative number has as many bits as the largest one plus 1.
        const U256 magnitude = is_negative ? U256{} - read - U256(1) : read;
        if ((is_negative && !is_signed) ||
            magnitude.bit_length() + (is_signed ? 1U : 0U) > last_number_in(type).value_or(256))
            return bad(fmt::format("out of the range of {}", cut_text(type, 80)));
        return word(read);
    }
    Bytes data = TRY(api::scalar::data(value));
    if (type == "bytes") return to_bytes(crypto::keccak256(data).view());
    if (data.size() > Hash32::size_bytes) return bad("more than 32 bytes");
    if (data.size() >
            (type == "address" ? Address::size_bytes : last_number_in(type).value_or(32)) ||
        (type == "address" && data.size() != Address::size_bytes))
        return bad(fmt::format("{} bytes do not fit {}", data.size(), cut_text(type, 80)));
    if (type == "address") data.insert(data.begin(), Hash32::size_bytes - data.size(), 0);
    data.resize(Hash32::size_bytes);
    if (type != "address" && !type.starts_with("bytes"))
        return bad(fmt::format("no such type: \"{}\"", cut_text(type, 80)));
    return data;
}

Read<Hash32> hash_struct(const Types& types, std::string_view name, const json::value& value,
                         int depth, size_t& bytes_left);

Read<Bytes> encode(const Types& types, std::string_view type,  // NOLINT(misc-no-recursion)
                   const json::value& value, int depth, size_t& bytes_left) {
    if (depth > depth_max) return bad("nested too deeply");
    if (type.ends_with(']')) {
        if (!value.is_array()) return bad("expected an array");
        const auto length = last_number_in(type.substr(0, type.size() - 1));
        if (length && *length != value.get_array().size())
            return bad(fmt::format("expected {} items", *length));
        Bytes items;
        for (const json::value& item : value.get_array()) {
            const std::string_view element = type.substr(0, type.rfind('['));
            append(items, TRY(encode(types, element, item, depth + 1, bytes_left)));
        }
        return to_bytes(crypto::keccak256(items).view());
    }
    if (!types.contains(type)) return atom(type, value);
    if (value.is_null()) return Bytes(Hash32::size_bytes);
    const Hash32 hash = TRY(hash_struct(types, type, value, depth + 1, bytes_left));
    return to_bytes(hash.view());
}

Read<Hash32> hash_struct(const Types& types, std::string_view name,  // NOLINT(misc-no-recursion)
                         const json::value& value, int depth, size_t& bytes_left) {
    const auto found = types.find(name);
    if (found == types.end()) return bad(fmt::format("types has no \"{}\"", cut_text(name, 80)));
    if (!value.is_object()) return bad(fmt::format("{}: expected an object", name));
    const std::string type = encode_type(types, name);
    const size_t bytes = type.size() + found->second.size() * Hash32::size_bytes;
    if (bytes > bytes_left) return bad(fmt::format("more than {} bytes to hash", hashed_bytes_max));
    bytes_left -= bytes;
    Bytes all = to_bytes(crypto::keccak256(view_of(type)).view());
    for (const Field& field : found->second) {
        const json::value* member = value.get_object().if_contains(field.name);
        const auto one = encode(types, field.type, member == nullptr ? json::value() : *member,
                                depth, bytes_left);
        if (!one) return bad(fmt::format("{}: {}", field.name, one.error()));
        append(all, *one);
    }
    return crypto::keccak256(all);
}

}  // namespace

std::expected<Hash32, std::string> typed_data_digest(const json::value& data) {
    if (!data.is_object()) return bad("expected an object");
    const json::object& object = data.get_object();
    Types types = TRY(read_types(object.if_contains("types")));
    types.emplace("EIP712Domain", fields_of_domain(object.if_contains("domain")));
    Bytes message{0x19, 0x01};
    const std::string primary = text_or_empty(object.if_contains("primaryType"));
    size_t bytes_left = hashed_bytes_max;
    const auto add = [&](std::string_view type, std::string_view name) -> Read<void> {
        const json::value* part = object.if_contains(name);
        const Hash32 hash =
            TRY(hash_struct(types, type, part == nullptr ? json::value() : *part, 0, bytes_left));
        append(message, hash.view());
        return {};
    };
    TRY(add("EIP712Domain", "domain"));
    if (primary != "EIP712Domain") TRY(add(primary, "message"));
    return crypto::keccak256(message);
}

}  // namespace holdfast::dev
