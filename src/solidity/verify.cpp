// The compiler leaves some bytes open: immutable values, and the addresses of libraries. They are
// copied from the code on the ledger. After that, both codes must be equal.
#include "solidity/verify.h"

#include <fmt/format.h>

#include "base/saved_text.h"
#include "crypto/hash.h"
#include "solidity/json_field.h"

namespace holdfast::solidity {
namespace {

constexpr size_t message_bytes_max = 2'000;

/// Fills all places of one value. Null: they are outside of the code, or have different values.
std::optional<std::string> fill(const json::value& places, Bytes& compiled, ByteView code) {
    if (!places.is_array()) return std::nullopt;
    std::optional<ByteView> value;
    for (const json::value& place : places.get_array()) {
        const auto number = [&place](std::string_view name) {
            const json::value* found = field_at(place, name);
            return found != nullptr && found->is_int64() ? static_cast<size_t>(found->get_int64())
                                                         : SIZE_MAX;
        };
        const size_t start = number("start"), length = number("length");
        if (start > code.size() || length > code.size() - start) return std::nullopt;
        const ByteView here = code.subspan(start, length);
        if (value && !equal(*value, here)) return std::nullopt;
        value = here;
        std::ranges::copy(here, std::span(compiled).subspan(start).begin());
    }
    return to_hex0x(value.value_or(ByteView{}));
}

/// A library starts by pushing its own address, which its creation fills in.
void fill_own_address(Bytes& compiled, ByteView code) {
    constexpr uint8_t push20 = 0x73, own_address = 0x30;
    constexpr size_t size = Address::size_bytes;
    if (compiled.size() > size + 1 && compiled[0] == push20 && compiled[size + 1] == own_address &&
        Address::from(ByteView(compiled).subspan(1, size))->is_zero())
        std::ranges::copy(code.subspan(1, size), compiled.begin() + 1);
}

/// The hash of the metadata changes with each comment. Only the frame at the end of the code is
/// known to be no instructions and no constants. `original`: as the compiler wrote it.
void fill_metadata(ByteView original, Bytes& compiled, ByteView code) {
    struct Key {
        std::string_view text;  ///< in CBOR, with the length of the hash
        size_t hash_bytes;
    };
    static constexpr std::array keys{Key{"\144ipfs\x58\x22", 34}, Key{"\145bzzr1\x58\x20", 32},
                                     Key{"\145bzzr0\x58\x20", 32}};
    if (original.size() < 2) return;
    const size_t end = original.size() - 2, length = size_t{original[end]} << 8 | original[end + 1];
    if (length == 0 || length > end) return;
    const size_t first_key = end - length + 1;
    for (const Key& key : keys) {
        const size_t start = first_key + key.text.size();
        if (start + key.hash_bytes <= end &&
            text_of(original).substr(first_key).starts_with(key.text))
            std::ranges::copy(code.subspan(start, key.hash_bytes),
                              std::span(compiled).subspan(start).begin());
    }
}

/// Libraries that are not linked yet are 40 characters between underscores.
std::optional<Bytes> code_in(std::string_view object) {
    constexpr size_t digits = 2 * Address::size_bytes;
    std::string hex(object);
    for (size_t at = hex.find("__"); at != std::string::npos; at = hex.find("__", at))
        hex.replace(at, digits, digits, '0');
    return from_hex(hex);
}

/// Null: it is other code. Otherwise, only the fields that follow from the comparison are set.
std::optional<Verified> compare(const json::value& contract, ByteView code) {
    const json::value& deployed = object_at(object_at(contract, "evm"), "deployedBytecode");
    auto compiled = code_in(text_at(deployed, "object"));
    if (!compiled || compiled->empty() || compiled->size() != code.size()) return std::nullopt;
    const Bytes original = *compiled;
    Verified found;
    for (const auto& one : object_at(deployed, "immutableReferences").get_object()) {
        const auto value = fill(one.value(), *compiled, code);
        if (!value) return std::nullopt;
        found.immutables.emplace(one.key(), *value);
    }
    const json::value& links = object_at(deployed, "linkReferences");
    for (const auto& file : links.get_object())
        for (const auto& one : object_at(links, file.key()).get_object()) {
            const auto value = fill(one.value(), *compiled, code);
            if (!value) return std::nullopt;
            found.libraries.emplace(std::string(file.key()) + ":" + std::string(one.key()), *value);
        }
    fill_own_address(*compiled, code);
    const json::value metadata = parse_json(text_at(contract, "metadata"));
    // Otherwise the code may end with bytes that the source chose.
    const bool has_hash = puts_hash_in_code(json::serialize(object_at(metadata, "settings")));
    found.is_exact = has_hash && equal(*compiled, code);
    if (has_hash) fill_metadata(original, *compiled, code);
    return equal(*compiled, code) ? std::optional(std::move(found)) : std::nullopt;
}

/// The metadata names the sources that this contract uses. The rest of a project stays private.
Result<Verified> completed(Verified found, const json::value& contract, const json::value& input) {
    const json::value metadata = parse_json(text_at(contract, "metadata"));
    found.compiler = text_at(object_at(metadata, "compiler"), "version");
    found.settings = json::serialize(object_at(metadata, "settings"));
    for (const auto& used : object_at(metadata, "sources").get_object()) {
        const json::value& source = object_at(object_at(input, "sources"), used.key());
        if (source.get_object().empty())
            return fail(errc::bad_input,
                        std::string(used.key()) + " is imported, but not included");
        found.sources.emplace(used.key(), text_at(source, "content"));
    }
    const json::array* abi = array_at(contract, "abi");
    if (abi == nullptr || !found.sources.contains(found.file))
        return fail(errc::not_compiled, "the compiler wrote no ABI or no metadata");
    found.abi_json = json::serialize(*abi);
    found.abi = TRY(Abi::parse(found.abi_json));
    return found;
}

Status check_compiled(const json::value& output) {
    if (!output.is_object()) return fail(errc::not_compiled, "the compiler wrote no JSON");
    const json::array* errors = array_at(output, "errors");
    if (errors == nullptr) return {};
    for (const json::value& one : *errors)
        if (text_at(one, "severity") == "error")
            return fail(errc::not_compiled,
                        std::string(cut_text(text_at(one, "message"), message_bytes_max)));
    return {};
}

}  // namespace

Result<CompilerInput> compiler_input(std::string_view text) {
    const json::value file = parse_json(text);
    const json::value& given = field_at(file, "input") == nullptr ? file : object_at(file, "input");
    const json::value& sources = object_at(given, "sources");
    if (text_at(given, "language") != "Solidity" || sources.get_object().empty())
        return fail(errc::bad_input, "it has no Solidity sources");
    json::object contents;
    for (const auto& one : sources.get_object()) {
        const json::value* content = field_at(one.value(), "content");
        if (content == nullptr || !content->is_string())
            return fail(errc::bad_input, std::string(one.key()) + " has no content");
        contents[one.key()] = json::object{{"content", *content}};
    }
    json::object settings = object_at(given, "settings").get_object();
    const json::array wanted{"abi", "metadata", "evm.deployedBytecode.object",
                             "evm.deployedBytecode.immutableReferences",
                             "evm.deployedBytecode.linkReferences"};
    settings["outputSelection"] = json::object{{"*", json::object{{"*", wanted}}}};
    return CompilerInput{.json = json::serialize(json::object{{"language", "Solidity"},
                                                              {"sources", std::move(contents)},
                                                              {"settings", std::move(settings)}}),
                         .version = std::string(text_at(file, "solcLongVersion"))};
}

Result<Verified> verify(const CompilerInput& input, std::string_view output, ByteView code,
                        std::string_view name) {
    // The compiler from npm may print a remark first.
    const json::value all = parse_json(output.substr(std::min(output.find("{\""), output.size())));
    TRY(check_compiled(all));
    std::optional<Verified> best;
    const json::value* best_contract = nullptr;
    std::string compiler;
    const json::value& files = object_at(all, "contracts");
    for (const auto& file : files.get_object())
        for (const auto& one : object_at(files, file.key()).get_object()) {
            const std::string own(one.key()), path(file.key());
            if (!name.empty() && name != own && name != fmt::format("{}:{}", path, own)) continue;
            if (compiler.empty())
                compiler = text_at(
                    object_at(parse_json(text_at(one.value(), "metadata")), "compiler"), "version");
            auto found = compare(one.value(), code);
            if (!found || (best && (best->is_exact || !found->is_exact))) continue;
            best = std::move(found);
            best->name = own;
            best->file = path;
            best_contract = &one.value();
        }
    if (!best && compiler.empty())
        return fail(errc::other_code, fmt::format("the sources have no contract {}", name));
    if (!best)
        return fail(errc::other_code,
                    fmt::format("solc {} compiles the sources to other code{}", compiler,
                                compiler.starts_with(input.version)
                                    ? ""
                                    : ", and they were built with " + input.version));
    best->code_hash = crypto::keccak256(code);
    return completed(std::move(*best), *best_contract, parse_json(input.json));
}

}  // namespace holdfast::solidity
