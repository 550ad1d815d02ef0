// Reads the configuration strictly, and prints it with a description of each setting.
#include "app/config/config.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>

#include <fmt/ranges.h>
#include <toml++/toml.h>

#include "age/keys.h"
#include "api/service/server_tls.h"
#include "app/config/config_fields.h"
#include "app/config/oidc_settings.h"
#include "base/loopback.h"
#include "base/saved_text.h"
#include "chain/members/member.h"
#include "console/api_url.h"
#include "crypto/typed_address.h"
#include "storage/files.h"
#include "storage/objects.h"

namespace holdfast::app {
namespace {

constexpr size_t config_bytes_max = 1 << 20;

std::string_view type_name(const toml::node& node) {
    if (node.is_string()) return "a string";
    if (node.is_integer()) return "a whole number";
    if (node.is_boolean()) return "a boolean";
    if (node.is_array()) return "an array";
    if (node.is_table()) return "a table";
    return "something else";
}

/// Reads the known fields. Any other key in the file is an error.
class Reading {
  public:
    explicit Reading(const toml::table& root) : root_(root), table_(&root) { known_[""]; }

    void section(const char* name, bool /*is_used*/ = true) {
        section_ = name;
        known_[""].insert(name);
        known_[section_];
        const toml::node* node = root_.get(name);
        table_ = node == nullptr ? nullptr : node->as_table();
        if (node != nullptr && table_ == nullptr) wrong_type(name, *node, "a table");
    }
    void field(const char* name, uint64_t& value, const Bounds& bounds, const char*) {
        const toml::node* node = find(name);
        if (node == nullptr) return;
        const auto number = node->value_exact<int64_t>();
        if (!number) return wrong_type(name, *node, "a whole number");
        if (*number < 0 || static_cast<uint64_t>(*number) < bounds.least ||
            static_cast<uint64_t>(*number) > bounds.most)
            return fail_with(errc::config_invalid,
                             fmt::format("{} = {}: from {} to {} is allowed", full(name), *number,
                                         bounds.least, bounds.most));
        value = static_cast<uint64_t>(*number);
    }
    void field(const char* name, bool& value, const char*) { read(name, value, "a boolean"); }
    void field(const char* name, std::string& value, const char*) { read(name, value, "a string"); }
    void field_if_set(const char* name, std::string& value, const char* help) {
        field(name, value, help);
    }
    void field_if_set(const char* name, uint64_t& value, const Bounds& bounds, const char* help) {
        field(name, value, bounds, help);
    }
    void field(const char* name, std::vector<std::string>& value, const char*) {
        const toml::node* node = find(name);
        if (node == nullptr) return;
        const toml::array* items = node->as_array();
        if (items == nullptr) return wrong_type(name, *node, "an array of strings");
        value.clear();
        for (const toml::node& item : *items) {
            auto text = item.value_exact<std::string>();
            if (!text) return wrong_type(name, item, "an array of strings");
            value.push_back(std::move(*text));
        }
    }

    void field(const char* name, std::vector<net::Peer>& value, const char*) {
        const toml::node* node = find(name);
        if (node == nullptr) return;
        const toml::array* items = node->as_array();
        if (items == nullptr) return wrong_type(name, *node, "an array of tables");
        value.clear();
        for (const toml::node& item : *items) {
            const toml::table* table = item.as_table();
            if (table == nullptr) return wrong_type(name, item, "an array of tables");
            const auto id = (*table)["id"].value_exact<int64_t>();
            const auto key = (*table)["transport_key"].value_exact<std::string>();
            const auto endpoint = (*table)["endpoint"].value_exact<std::string>();
            const auto key_bytes =
                fixed_from_hex<crypto::NodePublicKey>(key.value_or(std::string{}));
            if (table->size() != 3 || !id || *id <= 0 || !key_bytes || !endpoint ||
                !parse_endpoint(*endpoint))
                return fail_with(errc::config_invalid,
                                 fmt::format("line {}: {} need id, transport_key, endpoint, and "
                                             "nothing else",
                                             item.source().begin.line, full(name)));
            value.push_back({.id = NodeId(static_cast<uint64_t>(*id)),
                             .transport_key = *key_bytes,
                             .endpoint = *endpoint});
        }
    }

    Status finish() {
        if (error_) return std::unexpected(*error_);
        for (const auto& [section, keys] : known_) {
            const toml::table* table =
                section.empty() ? &root_ : root_.get_as<toml::table>(section);
            if (table == nullptr) continue;
            for (const auto& [key, node] : *table)
                if (!keys.contains(std::string(key.str())))
                    return fail(errc::config_unknown_key,
                                fmt::format("line {}: {}{}{}", node.source().begin.line, section,
                                            section.empty() ? "" : ".", key.str()));
        }
        return {};
    }

  private:
    template <class Value>
    void read(const char* name, Value& value, std::string_view wanted) {
        const toml::node* node = find(name);
        if (node == nullptr) return;
        auto found = node->value_exact<Value>();
        if (!found) return wrong_type(name, *node, wanted);
        value = std::move(*found);
    }

    const toml::node* find(const char* name) {
        known_[section_].insert(name);
        return table_ == nullptr ? nullptr : table_->get(name);
    }
    [[nodiscard]] std::string full(const char* name) const {
        return section_.empty() ? std::string(name) : section_ + "." + name;
    }
    void wrong_type(const char* name, const toml::node& node, std::string_view wanted) {
        fail_with(errc::config_wrong_type,
                  fmt::format("line {}: {} is {}, not {}", node.source().begin.line,
                              section_ == name ? section_ : full(name), type_name(node), wanted));
    }
    void fail_with(Errc code, std::string detail) {
        if (!error_) error_ = Error{code, std::move(detail)};
    }

    const toml::table& root_;
    const toml::table* table_;
    std::string section_;
    std::map<std::string, std::set<std::string>> known_;
    std::optional<Error> error_;
};

std::string in_quotes(std::string_view text) {
    std::string out = "\"";
    for (const char c : text) {
        if (c == '"' || c == '\\') out += '\\';
        out += c;
    }
    return out + '"';
}

class Printing {
  public:
    /// A comment unless it is used: older releases refuse a section that they do not know.
    void section(const char* name, bool is_used = true) {
        prefix_ = is_used ? "" : "# ";
        out_ += fmt::format("\n{}[{}]\n", prefix_, name);
    }
    void field(const char* name, const uint64_t& value, const Bounds&, const char* help) {
        line(name, fmt::format("{}", value), help);
    }
    void field(const char* name, const bool& value, const char* help) {
        line(name, value ? "true" : "false", help);
    }
    void field(const char* name, const std::string& value, const char* help) {
        line(name, in_quotes(value), help);
    }
    /// A comment while it is empty: older releases refuse a setting that they do not know.
    void field_if_set(const char* name, const std::string& value, const char* help) {
        line(fmt::format("{}{}", value.empty() ? "# " : "", name), in_quotes(value), help);
    }
    void field_if_set(const char* name, const uint64_t& value, const Bounds&, const char* help) {
        line(fmt::format("{}{}", value == 0 ? "# " : "", name), fmt::format("{}", value), help);
    }
    void field(const char* name, const std::vector<std::string>& value, const char* help) {
        std::string items;
        for (const std::string& item : value)
            items += (items.empty() ? "" : ", ") + in_quotes(item);
        line(name, "[" + items + "]", help);
    }
    void field(const char* name, const std::vector<net::Peer>& value, const char* help) {
        std::string items;
        for (const net::Peer& peer : value)
            items += fmt::format("\n    {{id = {}, transport_key = {}, endpoint = {}}},", peer.id,
                                 in_quotes(to_hex0x(peer.transport_key.view())),
                                 in_quotes(peer.endpoint));
        line(name, "[" + items + (items.empty() ? "]" : "\n]"), help);
    }
    std::string take() { return std::move(out_); }

  private:
    void line(std::string_view name, const std::string& value, std::string_view help) {
        while (!help.empty()) {
            const size_t end = std::min(help.find('\n'), help.size());
            out_ += fmt::format("# {}\n", help.substr(0, end));
            help.remove_prefix(std::min(end + 1, help.size()));
        }
        out_ += fmt::format("{}{} = {}\n", prefix_, name, value);
    }
    std::string out_;
    std::string_view prefix_;
};

Status check_choice(const char* key, const std::string& value,
                    std::initializer_list<std::string_view> allowed) {
    if (std::ranges::contains(allowed, value)) return {};
    return fail(errc::config_invalid, fmt::format("{} = \"{}\": one of {} is allowed", key, value,
                                                  fmt::join(std::span(allowed), ", ")));
}

Status check_bootstrap(const Config::Bootstrap& bootstrap) {
    if (!bootstrap.members.empty() && bootstrap.epoch == 0)
        return fail(errc::config_invalid, "bootstrap.members need bootstrap.epoch");
    if (bootstrap.members.size() > chain::members_max)
        return fail(errc::config_invalid,
                    fmt::format("bootstrap.members has {} entries; at most {} are allowed",
                                bootstrap.members.size(), chain::members_max));
    if (std::ranges::adjacent_find(bootstrap.members, std::greater_equal<>{}, &net::Peer::id) !=
        bootstrap.members.end())
        return fail(errc::config_invalid,
                    "bootstrap.members must have ascending ids, each only once");
    return {};
}

Status check_tls(const Config::Tls& tls) {
    if (tls.certificate.empty() != tls.key.empty())
        return fail(errc::config_invalid, "tls.certificate and tls.key need each other");
    if (!tls.client_ca.empty() && tls.certificate.empty())
        return fail(errc::config_invalid, "tls.client_ca needs tls.certificate");
    if (tls.client_ca.empty() && (!tls.clients.empty() || tls.client_required))
        return fail(errc::config_invalid, "tls.clients and tls.client_required need tls.client_ca");
    for (const std::string& client : tls.clients)
        if (!api::parse_client_right(client))
            return fail(errc::config_invalid,
                        fmt::format("tls.clients: \"{}\" is neither NAME=operator nor "
                                    "NAME=0xACCOUNT",
                                    client));
    return {};
}

Status check_backup_settings(const Config::Backup& backup) {
    if (backup.to.empty() && (!backup.recipients.empty() || backup.before_signing))
        return fail(errc::config_invalid,
                    "backup.recipients and backup.before_signing need backup.to");
    const bool has_no_bucket = backup.to == "s3://" || backup.to.starts_with("s3:///");
    const bool is_url = backup.to.contains(":/") && !storage::is_bucket(backup.to);
    if (has_no_bucket || is_url)
        return fail(errc::config_invalid,
                    fmt::format("backup.to = \"{}\" is neither \"s3://BUCKET/PREFIX\" nor a folder",
                                without_password(backup.to)));
    // The message leaves out the text, because it may be a secret key.
    for (size_t i = 0; i < backup.recipients.size(); ++i)
        if (!age::parse_recipient(backup.recipients[i]))
            return fail(errc::config_invalid,
                        fmt::format("backup.recipients: entry {} is no public key of X25519, "
                                    "\"age1...\"; `age-keygen -y FILE` prints that of an identity",
                                    i + 1));
    return {};
}

/// Whether clients must prove that they are the operator.
bool guards_operators(const Config& config) {
    return !config.listen.operator_token.empty() ||
           std::ranges::any_of(config.tls.clients, [](const std::string& client) {
               return api::parse_client_right(client)->is_operator;
           });
}

Status check_config(const Config& config) {
    if (config.id == 0) return fail(errc::config_invalid, "id is missing: members count from 1");
    TRY(check_choice("log.level", config.log.level, {"debug", "info", "warn", "error"}));
    TRY(check_choice("log.format", config.log.format, {"text", "json"}));
    if (!config.fee_recipient.empty() && !fixed_from_hex<Address>(config.fee_recipient))
        return fail(errc::config_invalid,
                    fmt::format("fee_recipient = \"{}\" is not an address", config.fee_recipient));
    TRY(check_bootstrap(config.bootstrap));
    if (config.observer.follow == config.id)
        return fail(errc::config_invalid,
                    fmt::format("observer.follow = {} is this node: give another observer, or 0",
                                config.id));
    TRY(check_tls(config.tls));
    TRY(check_oidc(config));
    TRY(check_backup_settings(config.backup));
    if (!config.api.public_url.empty() && !console::host_of_url(config.api.public_url))
        return fail(errc::config_invalid,
                    fmt::format("api.public_url = \"{}\": write it as \"https://host:port\", "
                                "or with a proxy's path, but without a \"/\" at the end",
                                without_password(config.api.public_url)));
    const std::array endpoints{std::pair{"listen.peers", &config.listen.peers},
                               std::pair{"listen.api", &config.listen.api},
                               std::pair{"listen.operator", &config.listen.operators},
                               std::pair{"listen.gateway", &config.listen.gateway}};
    for (const auto& [key, value] : endpoints) {
        if (value->empty() && value != &config.listen.peers) continue;
        if (auto endpoint = parse_endpoint(*value); !endpoint)
            return fail(errc::config_invalid, fmt::format("{} = {}", key, endpoint.error().detail));
    }
    for (const std::string& node : config.shared.nodes)
        if (!parse_endpoint(node_address(node).endpoint))
            return fail(errc::config_invalid, fmt::format("shared.nodes: \"{}\" is not host:port",
                                                          without_password(node)));
    if (!config.shared.inbox.empty() && !fixed_from_hex<Address>(config.shared.inbox))
        return fail(errc::config_invalid,
                    fmt::format("shared.inbox = \"{}\" is not an address", config.shared.inbox));
    if (!config.shared.genesis.empty() && !fixed_from_hex<Hash32>(config.shared.genesis))
        return fail(errc::config_invalid, "shared.genesis is not 0x and 64 hexadecimal digits");
    if (!config.listen.gateway.empty() && config.listen.api.empty())
        return fail(errc::config_invalid,
                    "listen.gateway needs listen.api, because it uses this node's API");
    if (!config.listen.operators.empty() && !guards_operators(config) &&
        !is_loopback(parse_endpoint(config.listen.operators)->host))
        return fail(errc::config_invalid,
                    fmt::format("listen.operator = {} can be reached from other machines, so it "
                                "needs listen.operator_token",
                                config.listen.operators));
    return {};
}

}  // namespace

std::string Config::backup_place() const {
    return backup.to.empty() || storage::is_bucket(backup.to) ? backup.to
                                                              : path(backup.to).string();
}

Result<Endpoint> parse_endpoint(std::string_view text) {
    auto endpoint = sockets::parse_endpoint(text);
    if (endpoint && !endpoint->host.empty()) return endpoint;
    return fail(errc::config_invalid, fmt::format("\"{}\" is not \"host:port\"", text));
}

Result<Config> parse_config(std::string_view file) {
    const auto text = TRY(saved_text(file, errc::config_syntax));
    if (const auto bad = not_utf8(text))
        return fail(errc::config_syntax,
                    fmt::format("line {}: a letter is not UTF-8: save the file as UTF-8",
                                1 + std::ranges::count(text.substr(0, *bad), '\n')));
    Config config;
    try {
        const toml::table root = toml::parse(with_plain_line_ends(text));
        Reading reading(root);
        visit_config(config, reading);
        TRY(reading.finish());
    } catch (const toml::parse_error& error) {
        return fail(errc::config_syntax,
                    fmt::format("line {}: {}", error.source().begin.line, error.description()));
    }
    TRY(check_config(config));
    return config;
}

Result<Config> read_config(const std::filesystem::path& file) {
    auto bytes = storage::read_file(file, config_bytes_max);
    if (!bytes) return fail(errc::config_unreadable, bytes.error().detail);
    auto config = TRY(storage::with_path(file, parse_config(text_of(*bytes))));
    config.folder = TRY(storage::normal_path(file.parent_path()));
    config.file_name = file.filename().string();
    return config;
}

Status write_config(const std::filesystem::path& folder, const Config& config) {
    return storage::write_file(folder / "config.toml", view_of(config_to_toml(config)), 0644);
}

std::vector<std::string> warnings_of(const Config& config) {
    const auto recipient = crypto::typed_address(config.fee_recipient);
    if (recipient || recipient.error().code != crypto::errc::address_checksum) return {};
    return {"fee_recipient: " + recipient.error().detail + "; this node's earnings go there"};
}

std::string config_to_toml(const Config& config) {
    Printing printing;
    visit_config(config, printing);
    return printing.take();
}

// A node's own certificate is trusted when a command calls that node.

Config without_passwords(Config config) {
    for (auto* list : {&config.links.ledgers, &config.shared.nodes})
        for (std::string& one : *list) one = without_password(one);
    return config;
}

NodeAddress local_address(const Config& config, const std::string& listens) {
    NodeAddress address = node_address(listens);
    // Plain HTTP cannot show a client's certificate.
    const bool shows_certificate = std::getenv("HOLDFAST_CERTIFICATE") != nullptr;
    if (config.tls.certificate.empty() || (config.tls.local_http && !shows_certificate))
        return address;
    address.is_https = true;
    std::error_code error;
    address.ca = std::filesystem::absolute(config.path(config.tls.certificate), error).string();
    return address;
}

}  // namespace holdfast::app
