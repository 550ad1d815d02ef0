// The configuration is read strictly, printed whole, and documented as it is printed.
#include "app/config/config.h"

#include <fstream>
#include <iterator>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

std::string with(const std::string& more) {
    return "id = 1\n" + more;
}
std::string minimal() {
    return with("[listen]\npeers = \"127.0.0.1:9000\"\n");
}
std::string_view name_of_error(const std::string& toml) {
    const auto config = parse_config(toml);
    return config ? "none" : config.error().code.name;
}
std::string read_document(const std::string& name) {
    std::ifstream in(std::string(HOLDFAST_SOURCE_DIR) + "/docs/" + name);
    return {std::istreambuf_iterator<char>(in), {}};
}

TEST(Config, TakesDefaultsForWhatIsNotGiven) {
    const auto config = parse_config(minimal());
    ASSERT_TRUE(config) << describe(config.error());
    EXPECT_EQ(config->id, 1U);
    EXPECT_EQ(config->listen.api, "127.0.0.1:8545");
    EXPECT_EQ(config->mempool.transactions_max, 65'536U);
}

TEST(Config, ReadsBackWhatItPrints) {
    Config config;
    config.id = 7;
    config.listen.peers = "[::1]:9000";
    config.listen.operators = "";
    config.data = "a \"quoted\\ folder";
    config.api.origins_allowed = {"https://a.example", "https://b.example"};
    config.store.blocks_kept = 1000;
    const std::string printed = config_to_toml(config);
    const auto read = parse_config(printed);
    ASSERT_TRUE(read) << describe(read.error());
    EXPECT_EQ(config_to_toml(*read), printed);
    EXPECT_EQ(read->data, config.data);
    EXPECT_EQ(read->api.origins_allowed, config.api.origins_allowed);
}

// Older releases refuse a setting that they do not know.
TEST(Config, HasAnInboxOnlyAfterAMove) {
    Config config = parse_config(minimal()).value();
    EXPECT_FALSE(config_to_toml(config).contains("\ninbox"));
    config.shared.inbox = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
    EXPECT_EQ(parse_config(config_to_toml(config)).value().shared.inbox, config.shared.inbox);
}

TEST(Config, NamesEveryKindOfMistake) {
    EXPECT_EQ(name_of_error(minimal()), "none");
    EXPECT_EQ(name_of_error("id = "), "config.syntax");
    EXPECT_EQ(name_of_error(with("idd = 2\n")), "config.unknown_key");
    EXPECT_EQ(name_of_error(with("[listne]\npeers = \"a:1\"\n")), "config.unknown_key");
    EXPECT_EQ(name_of_error(minimal() + "port = 1\n"), "config.unknown_key");
    EXPECT_EQ(name_of_error("id = \"1\"\n"), "config.wrong_type");
    EXPECT_EQ(name_of_error("id = 1.0\n"), "config.wrong_type");
    EXPECT_EQ(name_of_error(with("listen = 3\n")), "config.wrong_type");
    EXPECT_EQ(name_of_error(minimal() + "[api]\nhosts_allowed = [1]\n"), "config.wrong_type");
    EXPECT_EQ(name_of_error(minimal() + "[api]\nhosts_allowed = \"a\"\n"), "config.wrong_type");
    EXPECT_EQ(name_of_error("id = 0\n"), "config.invalid");
    EXPECT_EQ(name_of_error("id = -1\n"), "config.invalid");
    EXPECT_EQ(name_of_error("[listen]\npeers = \"127.0.0.1:9000\"\n"), "config.invalid");
    EXPECT_EQ(name_of_error("id = 1\n"), "config.invalid") << "nowhere to listen for peers";
    EXPECT_EQ(name_of_error(minimal() + "[log]\nlevel = \"loud\"\n"), "config.invalid");
    EXPECT_EQ(name_of_error(minimal() + "[log]\nformat = \"xml\"\n"), "config.invalid");
    EXPECT_EQ(name_of_error(minimal() + "[api]\nbatch_max = 0\n"), "config.invalid");
    EXPECT_EQ(name_of_error(minimal() + "[shared]\nnodes = [\"here\"]\n"), "config.invalid");
    EXPECT_EQ(name_of_error(minimal() + "[shared]\nnodes = [\"https://a/?ca=b\"]\n"), "none");
    EXPECT_EQ(name_of_error(minimal() + "[shared]\ninbox = \"0x12\"\n"), "config.invalid");
    const std::string open = minimal() + "operator = \"0.0.0.0:9001\"\n";
    EXPECT_EQ(name_of_error(open), "config.invalid") << "any client could be the operator";
    EXPECT_EQ(name_of_error(open + "operator_token = \"keys/token\"\n"), "none");
    EXPECT_EQ(name_of_error(with("fee_recipient = \"0x12\"\n")), "config.invalid");
}

TEST(Config, HasASectionForTheBackupOnlyIfItHasAPlace) {
    Config config = parse_config(minimal()).value();
    EXPECT_FALSE(config_to_toml(config).contains("\n[backup]"));
    EXPECT_EQ(config.backup_place(), "");
    config.backup = {.to = "../copies", .months_kept = 12, .before_signing = true};
    config = parse_config(config_to_toml(config)).value();
    EXPECT_EQ(config.backup.months_kept, 12U);
    EXPECT_TRUE(config.backup.before_signing);
    config.folder = "/etc/holdfast";
    EXPECT_EQ(config.backup_place(), "/etc/copies");
    config.backup.to = "s3://bucket/node1";
    EXPECT_EQ(config.backup_place(), "s3://bucket/node1");
}

TEST(Config, NamesMistakesInTheSettingsOfTheBackup) {
    const std::string section = minimal() + "[backup]\n";
    const std::string placed = section + "to = \"s3://bucket\"\n";
    const auto recipient = [](const std::string& key) { return "recipients = [\"" + key + "\"]"; };
    const std::string key = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";
    EXPECT_EQ(name_of_error(placed + recipient(key)), "none");
    for (const std::string& wrong :
         {section + recipient(key), section + "before_signing = true", section + "to = \"s3://\"",
          section + "to = \"s3:/bucket\"", section + "to = \"https://host/bucket\"",
          placed + recipient(key.substr(0, 30)), placed + "months_kept = -1"})
        EXPECT_EQ(name_of_error(wrong), "config.invalid") << wrong;
    EXPECT_FALSE(
        parse_config(placed + recipient("AGE-SECRET-KEY-1Q")).error().detail.contains("1Q"));
}

TEST(Config, CertificatesAreCompleteAndHaveRights) {
    const std::string pair = "[tls]\ncertificate = \"a\"\nkey = \"b\"\n";
    const std::string authority = pair + "client_ca = \"c\"\n";
    EXPECT_EQ(name_of_error(minimal() + pair), "none");
    EXPECT_EQ(name_of_error(minimal() + authority + "clients = [\"desk=operator\"]\n"), "none");
    for (const std::string& wrong :
         {std::string("[tls]\nkey = \"b\"\n"), std::string("[tls]\nclient_ca = \"c\"\n"),
          pair + "client_required = true\n", pair + "clients = [\"desk=operator\"]\n",
          authority + "clients = [\"desk\"]\n"})
        EXPECT_EQ(name_of_error(minimal() + wrong), "config.invalid") << wrong;
    // Other machines may reach the operator's listener if they must prove who they are.
    const std::string open = with("[listen]\npeers = \"a:1\"\noperator = \"0.0.0.0:1\"\n");
    EXPECT_EQ(name_of_error(open + authority), "config.invalid");
    EXPECT_EQ(name_of_error(open + authority + "clients = [\"desk=operator\"]\n"), "none");
}

TEST(Config, TheFirstMembersToMeetAreReadBack) {
    Config config;
    config.id = 7;
    config.listen.peers = "127.0.0.1:9000";
    config.bootstrap.epoch = 6;
    config.bootstrap.members = {
        {.id = NodeId(4), .transport_key = {}, .endpoint = "[::1]:9001"},
        {.id = NodeId(5), .transport_key = {}, .endpoint = "node5.example:9001"}};
    config.bootstrap.members[1].transport_key.bytes[0] = 9;
    const auto read = parse_config(config_to_toml(config));
    ASSERT_TRUE(read) << describe(read.error());
    EXPECT_EQ(read->bootstrap.epoch, 6U);
    EXPECT_EQ(read->bootstrap.members, config.bootstrap.members);
    const std::string tables = fmt::format(
        "[bootstrap]\nepoch = 1\n[[bootstrap.members]]\nid = 4\ntransport_key = \"{}\"\n"
        "endpoint = \"a:1\"\n",
        to_hex0x(config.bootstrap.members[1].transport_key.view()));
    const auto other = parse_config(minimal() + tables);
    ASSERT_TRUE(other) << describe(other.error());
    EXPECT_EQ(other->bootstrap.members.size(), 1U);
}

TEST(Config, AFirstMemberIsANumberAKeyAndAnEndpoint) {
    const std::string key(64, 'a');
    const auto list = [&](const std::string& members, const std::string& epoch = "1") {
        return name_of_error(minimal() + "[bootstrap]\nepoch = " + epoch + "\nmembers = [" +
                             members + "]\n");
    };
    const auto one = [&](const std::string& id, const std::string& more = "") {
        return "{id = " + id + ", transport_key = \"0x" + key + "\", endpoint = \"a:1\"" + more +
               "}";
    };
    EXPECT_EQ(list(one("4")), "none");
    EXPECT_EQ(list(one("4"), "0"), "config.invalid") << "it would never count";
    EXPECT_EQ(list(one("4") + ", " + one("4")), "config.invalid");
    EXPECT_EQ(list(one("5") + ", " + one("4")), "config.invalid");
    EXPECT_EQ(list(one("0")), "config.invalid");
    EXPECT_EQ(list(one("4", ", weight = 1")), "config.invalid");
    EXPECT_EQ(list("{id = 4}"), "config.invalid");
    EXPECT_EQ(list("{id = 4, transport_key = \"0x12\", endpoint = \"a:1\"}"), "config.invalid");
    EXPECT_EQ(list("{id = 4, transport_key = \"0x" + key + "\", endpoint = \"a\"}"),
              "config.invalid");
    EXPECT_EQ(list("4"), "config.wrong_type");
}

TEST(Config, IsReadAsEditorsSaveIt) {
    const auto wanted = parse_config(minimal());
    ASSERT_TRUE(wanted);
    for (const std::string_view line_end : {"\r\n", "\r"}) {
        std::string saved = "\xef\xbb\xbf# mine\n";
        for (const char c : minimal())
            saved += c == '\n' ? std::string(line_end) : std::string(1, c);
        const auto config = parse_config(saved);
        ASSERT_TRUE(config) << describe(config.error());
        EXPECT_EQ(config_to_toml(*config), config_to_toml(*wanted));
    }
    EXPECT_EQ(describe(parse_config(std::string_view("\xff\xfei\0", 4)).error()),
              "config.syntax: saved as UTF-16: save it as UTF-8");
}

TEST(Config, AMistypedRecipientIsTakenAndWarnedOf) {
    const auto warnings = [](const std::string& recipient) {
        const auto config = parse_config("fee_recipient = \"" + recipient + "\"\n" + minimal());
        EXPECT_TRUE(config);
        return warnings_of(config.value());
    };
    EXPECT_TRUE(warnings("").empty());
    EXPECT_TRUE(warnings("0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed").empty());
    ASSERT_EQ(warnings("0x5aAeb6053F3F94C9b9A09f33669435E7Ef1BeAed").size(), 1U);
}

TEST(Config, ReportsWhereTheMistakeIs) {
    const auto config = parse_config(minimal() + "prots = 1\n");
    ASSERT_FALSE(config);
    EXPECT_NE(config.error().detail.find("line 4"), std::string::npos) << config.error().detail;
    EXPECT_NE(config.error().detail.find("listen.prots"), std::string::npos);
}

TEST(Config, IsDocumentedAsItIsPrinted) {
    const std::string document = read_document("reference/settings.md");
    EXPECT_NE(document.find("```toml\n" + config_to_toml(Config{}) + "```"), std::string::npos)
        << "docs/reference/settings.md is stale: run scripts/write_reference.py";
}

TEST(AddressOfANode, IsAnyUrlThatCurlOrViemTakes) {
    const auto request = [](std::string_view url) {
        const NodeAddress address = node_address(url);
        EXPECT_EQ(node_address(address.text()).text(), address.text());
        return fmt::format("{}{} {} {} {}", address.is_https ? "TLS " : "", address.endpoint,
                           address.host_header(), address.target(), address.authorization());
    };
    EXPECT_EQ(request("http://a.example"), "a.example:80 a.example / ");
    EXPECT_EQ(request("HTTPS://a.example/v1/ledger/#top"),
              "TLS a.example:443 a.example /v1/ledger/ ");
    EXPECT_EQ(request("wss://[::1]/a b?key=1#top"), "TLS [::1]:443 [::1] /a%20b?key=1 ");
    EXPECT_EQ(request("ws://a:8080?pass=1.ab&key=1&ca=/x@y#1.pem"),
              "a:8080 a:8080 /?key=1 Bearer 1.ab");
    EXPECT_EQ(node_address("a:1?ca=/x@y#1.pem").ca, "/x@y#1.pem");
    // [RFC 7617 §2]
    EXPECT_EQ(request("http://Aladdin:open%20sesame@a:1/l?pass=1.ab"),
              "a:1 a:1 /l?pass=1.ab Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==");
    EXPECT_EQ(request("f@a:1?pass=abab"), "a:1 a:1 / Basic Zjo=");
    for (const char* url : {"ftp://a:1", "a.example", "http://", "http://a:b", "http://u:p@"})
        EXPECT_FALSE(parse_endpoint(node_address(url).endpoint)) << url;
}

TEST(AddressOfANode, KeepsItsPasswordOutOfMessages) {
    for (const std::string start : {"http://", "ftp://", "", "bank=https://", "bank="})
        for (const std::string password :
             {"secret", "se@cret", "se/cret", "se?cret", "s=e:c#ret"}) {
            const std::string url = start + "me:" + password + "@a.example:1/path";
            EXPECT_EQ(without_password(url), start + "***@a.example:1/path");
            if (!start.contains('=')) {
                EXPECT_FALSE(node_address(url).endpoint.contains("ret")) << url;
            }
        }
    EXPECT_EQ(without_password("https://token@a"), "https://***@a");
    for (const char* same : {"a:1", "a:1?ca=/x:y@z", "bank=a:1/@b"})
        EXPECT_EQ(without_password(same), same);
}

TEST(AddressOfANode, IsReadAsItIsPrinted) {
    for (const char* same : {"10.0.0.1:8545", "10.0.0.1:8545?pass=1.ab", "https://a.example:443",
                             "https://a.example:1?pass=1.ab&ca=/etc/ca.pem", "https://[::1]:443"})
        EXPECT_EQ(node_address(same).text(), same);
    EXPECT_EQ(node_address("https://a.example/").endpoint, "a.example:443");
    EXPECT_EQ(node_address("https://[::1]").endpoint, "[::1]:443");
    EXPECT_EQ(node_address("http://a.example:1/?ca=x").text(), "a.example:1?ca=x");

    Config config;
    config.folder = "/etc/holdfast";
    config.tls.certificate = "tls/chain.pem";
    EXPECT_EQ(local_address(config, "127.0.0.1:1").text(), "127.0.0.1:1");
    config.tls.local_http = false;
    EXPECT_EQ(local_address(config, "127.0.0.1:1").text(),
              "https://127.0.0.1:1?ca=/etc/holdfast/tls/chain.pem");
}

TEST(Endpoint, IsAHostAndAPort) {
    EXPECT_EQ(parse_endpoint("localhost:1")->port, 1);
    EXPECT_EQ(parse_endpoint("[::1]:65535")->host, "::1");
    for (const char* bad :
         {"", ":1", "a", "a:", "a:b", "a:65536", "a:-1", "a:1x", "::1:1", "[::1:1"})
        EXPECT_FALSE(parse_endpoint(bad)) << bad;
}

TEST(Config, TakesAnOriginAndAPathAsThePublicUrl) {
    const auto with = [](std::string_view url) {
        return parse_config(
            fmt::format("id = 1\n[listen]\npeers = \"a:1\"\n[api]\npublic_url = \"{}\"", url));
    };
    for (const std::string_view url :
         {"https://bank.example", "https://bank.example/rpc", "http://[::1]:8545"})
        EXPECT_EQ(with(url).value().api.public_url, url);
    for (const std::string_view url :
         {"bank.example", "https://bank.example/rpc/", "https://a/?b", "ftp://a:1"})
        EXPECT_EQ(with(url).error().code, errc::config_invalid) << url;
}

}  // namespace
}  // namespace holdfast::app
