// JSON, since a person may have to read it.
#include "app/backup/vault_entry.h"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/responses.h"
#include "app/config/genesis_file.h"
#include "base/codec.h"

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
    json::object text{{"previous", backup.previous},
                      {"height", backup.height.value},
                      {"timeMs", backup.time_ms},
                      {"bytes", backup.bytes}};
    if (backup.is_increment) text["increment"] = true;
    if (backup.end)
        text["end"] = json::object{{"certified", backup.end->certified.value},
                                   {"history", to_hex(backup.end->history.view())}};
    if (backup.tail) text["tail"] = json_of(*backup.tail);
    return text;
}

struct SavedEnd : BackupEnd {
    void read(Fields& json) { json("certified", certified)("history", history); }
};

struct SavedRange : VaultRange {
    void read(Fields& json) {
        json("manifest", manifest)("hash", hash)("bytes", bytes)("from", from)("upto", upto);
    }
};

/// Either text of a backup. Only the public text has `encrypted`, and it lacks genesis and
/// settings.
struct SavedBackup {
    struct Encrypted : EncryptedBackup {
        std::vector<Hash32> labels;  ///< one for each chunk
        void read(Fields& json) {
            json("list", list)("key", key)("ledger", ledger)("seal", seal)("labels", labels);
        }
    };
    VaultBackup backup;
    std::vector<SavedRange> ranges;
    std::optional<Encrypted> encrypted;
    std::optional<SavedEnd> end;
    std::optional<SavedTailStart> tail;
    std::string genesis, config;
    void read(Fields& json) {
        json("previous", backup.previous)("height", backup.height)("timeMs", backup.time_ms);
        json("bytes", backup.bytes)("chunks", backup.chunks)("encrypted", encrypted);
        // The earliest backups have neither of these two.
        json.if_present("ranges", ranges)("firstBlock", backup.first_block);
        json.if_present("increment", backup.is_increment)("end", end)("tail", tail);
        if (!encrypted) json("genesis", genesis)("config", config);
    }
};

struct SavedNotedParts {
    Hash32 key, seal;
    std::vector<Hash32> labels, chunks;
    void read(Fields& json) { json("key", key)("seal", seal)("labels", labels)("chunks", chunks); }
};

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

}  // namespace

void SavedTailStart::read(Fields& json) {
    json("name", name)("recoveries", recoveries)("instance", instance)("height", height);
}

json::object json_of(const TailStart& tail) {
    return {{"name", tail.name},
            {"recoveries", tail.recoveries},
            {"instance", to_hex(tail.instance.view())},
            {"height", tail.height.value}};
}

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
    const auto saved =
        decode_text<SavedNotedParts>(text_of(text), "the noted parts", errc::backup_damaged);
    if (!saved || saved->labels.size() != saved->chunks.size()) return {};
    EncryptedBackup noted{.key = saved->key, .seal = saved->seal};
    for (size_t i = 0; i < saved->labels.size(); ++i)
        noted.parts.emplace(saved->labels[i], saved->chunks[i]);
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

Result<VaultBackup> read_backup(const std::string& name, ByteView bytes) {
    const std::string place = "backups/" + name;
    auto saved = TRY(decode_text<SavedBackup>(text_of(bytes), place, errc::backup_damaged));
    VaultBackup backup = std::move(saved.backup);
    backup.name = name;
    backup.end = saved.end;
    backup.tail = saved.tail;
    backup.ranges.assign(saved.ranges.begin(), saved.ranges.end());
    if (saved.encrypted) {
        const std::vector<Hash32>& labels = saved.encrypted->labels;
        if (labels.size() != backup.chunks.size())
            return fail(errc::backup_damaged, place + ": incomplete");
        EncryptedBackup& encrypted = backup.encrypted.emplace(*saved.encrypted);
        for (size_t i = 0; i < labels.size(); ++i)
            encrypted.parts.emplace(labels[i], backup.chunks[i]);
        for (const VaultRange& range : backup.ranges)
            encrypted.ranges.emplace(range.manifest, range);
        backup.is_locked = true;
        return backup;
    }
    auto genesis = chain::parse_genesis(saved.genesis);
    auto config = read_settings_of(saved.config);
    if (!genesis || !config)
        return fail(errc::backup_damaged, place + ": genesis or settings are invalid");
    backup.genesis = std::move(*genesis);
    backup.config = std::move(*config);
    return backup;
}

}  // namespace holdfast::app
