// JSON, since a person may have to read it.
#include "app/backup/vault_entry.h"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/json_at.h"
#include "app/config/genesis_file.h"
#include "base/writer.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

json::object json_of(const VaultRange& range) {
    return {{"manifest", to_hex(range.manifest.view())},
            {"hash", to_hex(range.hash.view())},
            {"bytes", range.bytes},
            {"from", range.from.value},
            {"upto", range.upto.value}};
}

/// What both texts start with.
json::object json_of(const VaultBackup& backup) {
    return {{"previous", backup.previous},
            {"height", backup.height.value},
            {"timeMs", backup.time_ms},
            {"bytes", backup.bytes}};
}

std::optional<Hash32> hash_at(const json::value& value, const char* path) {
    return fixed_from_hex<Hash32>(text_at(value, path));
}

/// Null: one of them is invalid.
std::optional<std::vector<VaultRange>> read_ranges(const json::value* list) {
    std::vector<VaultRange> ranges;
    if (list == nullptr) return ranges;  // made by an earlier program
    if (!list->is_array()) return std::nullopt;
    for (const json::value& one : list->get_array()) {
        const auto manifest = hash_at(one, "/manifest"), hash = hash_at(one, "/hash");
        if (!manifest || !hash) return std::nullopt;
        ranges.push_back({.manifest = *manifest,
                          .hash = *hash,
                          .bytes = number_at(one, "/bytes"),
                          .from = Height(number_at(one, "/from")),
                          .upto = Height(number_at(one, "/upto"))});
    }
    return ranges;
}

/// Null: one of them is invalid.
std::optional<std::vector<Hash32>> read_hashes(const json::value* list) {
    if (list == nullptr || !list->is_array()) return std::nullopt;
    std::vector<Hash32> hashes;
    for (const json::value& one : list->get_array()) {
        const auto hash = one.is_string()
                              ? fixed_from_hex<Hash32>(std::string_view(one.get_string()))
                              : std::nullopt;
        if (!hash) return std::nullopt;
        hashes.push_back(*hash);
    }
    return hashes;
}

/// A node that was asked by address does not report its listener for peers, and a configuration
/// without one is invalid. write_backup takes it from the ledger.
Result<Config> read_settings_of(std::string text) {
    constexpr std::string_view no_address = "\npeers = \"\"",
                               anywhere = "\npeers = \"127.0.0.1:8546\"";
    const size_t place = text.find(no_address);
    if (place == std::string::npos) return parse_config(text);
    auto config = parse_config(text.replace(place, no_address.size(), anywhere));
    if (config) config->listen.peers.clear();
    return config;
}

/// In the order of the labels, which tells nothing.
std::pair<json::array, json::array> labels_and_chunks(const std::map<Hash32, Hash32>& parts) {
    json::array labels, chunks;
    for (const auto& [label, hash] : parts) {
        labels.emplace_back(to_hex(label.view()));
        chunks.emplace_back(to_hex(hash.view()));
    }
    return {std::move(labels), std::move(chunks)};
}

/// Null: something in it is missing or invalid.
std::optional<EncryptedBackup> read_public(const json::value& value,
                                           const std::vector<Hash32>& parts,
                                           const std::vector<VaultRange>& ranges) {
    const auto list = hash_at(value, "/encrypted/list"), key = hash_at(value, "/encrypted/key"),
               ledger = hash_at(value, "/encrypted/ledger"),
               seal = hash_at(value, "/encrypted/seal");
    const auto labels = read_hashes(field_at(value, "/encrypted/labels"));
    if (!list || !key || !ledger || !seal || !labels || labels->size() != parts.size())
        return std::nullopt;
    EncryptedBackup encrypted{.list = *list, .key = *key, .ledger = *ledger};
    for (size_t i = 0; i < parts.size(); ++i) encrypted.parts.emplace((*labels)[i], parts[i]);
    for (const VaultRange& range : ranges) encrypted.ranges.emplace(range.manifest, range);
    encrypted.seal = *seal;
    return encrypted;
}

}  // namespace

Bytes sealed_text(const EncryptedBackup& backup) {
    ByteWriter out;
    out.count(backup.parts.size());
    for (const auto& [label, hash] : backup.parts) {
        out.fixed(label);
        out.fixed(hash);
    }
    for (const auto& [label, range] : backup.ranges) {
        out.fixed(label);
        out.fixed(range.hash);
        for (const uint64_t number : {range.bytes, range.from.value, range.upto.value})
            out.u64(number);
    }
    return out.take();
}

std::string to_text(const EncryptedBackup& noted) {
    auto [labels, chunks] = labels_and_chunks(noted.parts);
    return json::serialize(json::object{{"key", to_hex(noted.key.view())},
                                        {"seal", to_hex(noted.seal.view())},
                                        {"labels", std::move(labels)},
                                        {"chunks", std::move(chunks)}});
}

EncryptedBackup read_noted(ByteView text) {
    boost::system::error_code error;
    const json::value value = json::parse(text_of(text), error);
    const auto key = error ? std::nullopt : hash_at(value, "/key"),
               seal = error ? std::nullopt : hash_at(value, "/seal");
    if (!check_json_types() || !key || !seal) return {};
    const auto labels = read_hashes(field_at(value, "/labels")),
               chunks = read_hashes(field_at(value, "/chunks"));
    EncryptedBackup noted{
        .list = {}, .key = *key, .ledger = {}, .parts = {}, .ranges = {}, .seal = *seal};
    if (labels && chunks && labels->size() == chunks->size())
        for (size_t i = 0; i < labels->size(); ++i) noted.parts.emplace((*labels)[i], (*chunks)[i]);
    return noted;
}

std::string to_text(const VaultBackup& backup) {
    json::array chunks, ranges;
    for (const Hash32& chunk : backup.chunks) chunks.emplace_back(to_hex(chunk.view()));
    for (const VaultRange& range : backup.ranges) ranges.push_back(json_of(range));
    json::object text = json_of(backup);
    text["genesis"] = chain::genesis_to_json(backup.genesis);
    text["config"] = config_to_toml(backup.config);
    text["chunks"] = std::move(chunks);
    text["ranges"] = std::move(ranges);
    text["firstBlock"] = backup.first_block.value_or(Height{}).value;
    return json::serialize(text);
}

std::string public_text(const VaultBackup& backup) {
    const EncryptedBackup& encrypted = backup.encrypted.value();
    auto [labels, chunks] = labels_and_chunks(encrypted.parts);
    json::array ranges;
    for (const auto& [label, range] : encrypted.ranges) ranges.push_back(json_of(range));
    json::object text = json_of(backup);
    text["encrypted"] = json::object{{"list", to_hex(encrypted.list.view())},
                                     {"key", to_hex(encrypted.key.view())},
                                     {"ledger", to_hex(encrypted.ledger.view())},
                                     {"seal", to_hex(encrypted.seal.view())},
                                     {"labels", std::move(labels)}};
    text["chunks"] = std::move(chunks);
    text["ranges"] = std::move(ranges);
    text["firstBlock"] = backup.first_block.value_or(Height{}).value;
    return json::serialize(text);
}

namespace {

Result<VaultBackup> read_backup_fields(const std::string& name, ByteView bytes) {
    const auto damaged = [&name](std::string_view what) {
        return fail(errc::backup_damaged, fmt::format("backups/{}: {}", name, what));
    };
    boost::system::error_code error;
    const json::value value = json::parse(text_of(bytes), error);
    if (error) return damaged("damaged");
    auto chunks = read_hashes(field_at(value, "/chunks"));
    auto ranges = read_ranges(field_at(value, "/ranges"));
    if (!chunks || !ranges) return damaged("a part has no valid hash");
    VaultBackup backup{.name = name,
                       .previous = text_at(value, "/previous"),
                       .height = Height(number_at(value, "/height")),
                       .time_ms = number_at(value, "/timeMs"),
                       .bytes = number_at(value, "/bytes"),
                       .chunks = std::move(*chunks),
                       .ranges = std::move(*ranges)};
    if (field_at(value, "/firstBlock") != nullptr)
        backup.first_block = Height(number_at(value, "/firstBlock"));
    if (field_at(value, "/encrypted") != nullptr) {
        backup.encrypted = read_public(value, backup.chunks, backup.ranges);
        backup.is_locked = true;
        return backup.encrypted ? Result<VaultBackup>(std::move(backup)) : damaged("incomplete");
    }
    auto genesis = chain::parse_genesis(text_at(value, "/genesis"));
    auto config = read_settings_of(text_at(value, "/config"));
    if (!genesis || !config) return damaged("genesis or settings are missing");
    backup.genesis = std::move(*genesis);
    backup.config = std::move(*config);
    return backup;
}

}  // namespace

Result<VaultBackup> read_backup(const std::string& name, ByteView bytes) {
    auto backup = read_backup_fields(name, bytes);
    if (const Status types = check_json_types(); !types)
        return fail(errc::backup_damaged,
                    fmt::format("backups/{}: {}", name, types.error().detail));
    return backup;
}

}  // namespace holdfast::app
