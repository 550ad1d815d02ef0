// One JSON form serves the file, the operator's request and the REST API.
#include "solidity/verified.h"

#include <fmt/format.h>

#include "solidity/json_field.h"

namespace holdfast::solidity {
namespace {

using Texts = std::map<std::string, std::string>;

json::object object_of(const Texts& texts) {
    json::object object;
    for (const auto& [name, text] : texts) object[name] = text;
    return object;
}

Result<Texts> texts_at(const json::value& record, std::string_view name) {
    const json::object& all = object_at(record, name).get_object();
    if (all.size() > source_files_max)
        return fail(errc::bad_record, fmt::format("more than {} {}", source_files_max, name));
    Texts texts;
    for (const auto& one : all) {
        if (!one.value().is_string())
            return fail(errc::bad_record, fmt::format("{} must be texts", name));
        texts.emplace(one.key(), one.value().get_string());
    }
    return texts;
}

}  // namespace

bool puts_hash_in_code(std::string_view settings) {
    const json::value all = parse_json(settings);
    const json::value& metadata = object_at(all, "metadata");
    const json::value* is_appended = field_at(metadata, "appendCBOR");
    return (is_appended == nullptr || *is_appended == true) &&
           text_at(metadata, "bytecodeHash") != "none";
}

std::string to_json(const Verified& verified) {
    return json::serialize(json::object{{"codeHash", to_hex0x(verified.code_hash.view())},
                                        {"name", verified.name},
                                        {"file", verified.file},
                                        {"compiler", verified.compiler},
                                        {"match", verified.is_exact ? "exact" : "partial"},
                                        {"settings", parse_json(verified.settings)},
                                        {"immutables", object_of(verified.immutables)},
                                        {"libraries", object_of(verified.libraries)},
                                        {"abi", parse_json(verified.abi_json)},
                                        {"sources", object_of(verified.sources)}});
}

Result<Verified> parse_verified(std::string_view text) {
    if (text.size() > record_bytes_max)
        return fail(errc::bad_record, fmt::format("more than {} bytes", record_bytes_max));
    const json::value record = parse_json(text);
    const auto code_hash = fixed_from_hex<Hash32>(text_at(record, "codeHash"));
    const std::string_view match = text_at(record, "match");
    const json::array* abi = array_at(record, "abi");
    Verified verified;
    verified.name = text_at(record, "name");
    if (!code_hash || abi == nullptr || verified.name.empty() ||
        (match != "exact" && match != "partial"))
        return fail(errc::bad_record, "codeHash, name, match or abi is missing");
    verified.code_hash = *code_hash;
    verified.file = text_at(record, "file");
    verified.compiler = text_at(record, "compiler");
    verified.settings = json::serialize(object_at(record, "settings"));
    verified.is_exact = match == "exact" && puts_hash_in_code(verified.settings);
    verified.abi_json = json::serialize(*abi);
    verified.abi = TRY(Abi::parse(verified.abi_json));
    verified.sources = TRY(texts_at(record, "sources"));
    verified.immutables = TRY(texts_at(record, "immutables"));
    verified.libraries = TRY(texts_at(record, "libraries"));
    if (!verified.sources.contains(verified.file))
        return fail(errc::bad_record, "the contract's own file is not among the sources");
    return verified;
}

}  // namespace holdfast::solidity
