// HTTPS at the API: files of certificates, clients with and without TLS, and their certificates.
#include "api/testing/test_certificates.h"
#include "api/testing/test_server.h"

namespace holdfast::api::testing {
namespace {

const TlsCertificate::Passphrase no_passphrase = [] { return fail(errc::tls_unusable, "none"); };

TlsFiles files_of(const Issued& server, const std::string& more = {}) {
    return {.certificate = {.name = "chain.pem", .text = server.pem() + more},
            .key = {.name = "key.pem", .text = server.key_pem()},
            .client_ca = {}};
}

std::string problem_of(const TlsFiles& files,
                       const TlsCertificate::Passphrase& passphrase = no_passphrase) {
    const auto made = TlsCertificate::create(files, passphrase);
    return made ? "" : made.error().detail;
}

TEST(TlsFilesOfOthers, AreReadAsTheyAreWritten) {
    const Issued authority("authority"), server("ledger.example", {.issuer = &authority});
    const TlsFiles plain = files_of(server, authority.pem());
    EXPECT_EQ(problem_of(plain), "");

    TlsFiles reversed = plain;
    reversed.certificate.text = authority.pem() + server.pem();
    EXPECT_EQ(problem_of(reversed), "");

    TlsFiles by_an_editor = plain;
    by_an_editor.key.text = "\xef\xbb\xbf";
    for (const char c : plain.key.text)
        by_an_editor.key.text += c == '\n' ? "\r\n" : std::string{c};
    EXPECT_EQ(problem_of(by_an_editor), "");

    TlsFiles older = plain;  // `openssl ecparam -genkey` writes the curve in front
    older.key.text =
        "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n" +
        Issued::text([&server](BIO* bio) {
            PEM_write_bio_PrivateKey_traditional(bio, server.key.get(), nullptr, nullptr, 0,
                                                 nullptr, nullptr);
        });
    EXPECT_NE(older.key.text.find("BEGIN EC PRIVATE KEY"), std::string::npos);
    EXPECT_EQ(problem_of(older), "");

    TlsFiles encrypted = plain;
    encrypted.key.text = Issued::text([&server](BIO* bio) {
        PEM_write_bio_PKCS8PrivateKey(bio, server.key.get(), EVP_aes_256_cbc(), "secret", 6,
                                      nullptr, nullptr);
    });
    EXPECT_EQ(problem_of(encrypted, [] { return "secret"; }), "");
    EXPECT_EQ(problem_of(encrypted, [] { return "wrong"; }),
              "key.pem: is encrypted with another passphrase");
    EXPECT_TRUE(problem_of(encrypted).starts_with("key.pem: is encrypted, and its passphrase is"));
}

TEST(TlsFilesOfOthers, AreRefusedWithTheReason) {
    const Issued server("ledger.example"), other("ledger.example");
    const TlsFiles good = files_of(server);
    const auto with = [&good](const auto& change) {
        TlsFiles files = good;
        change(files);
        return problem_of(files);
    };
    EXPECT_EQ(with([&](TlsFiles& files) { files.key.text = other.key_pem(); }),
              "chain.pem: does not belong to the key in key.pem");
    EXPECT_EQ(with([](TlsFiles& files) { files.certificate.text = "no certificate"; }),
              "chain.pem: has no certificate in PEM");
    EXPECT_EQ(with([](TlsFiles& files) { files.key.text = files.certificate.text; }),
              "key.pem: has no private key in PEM");
    const std::string cut = "has a damaged block of PEM, or ends in the middle of one";
    EXPECT_EQ(with([](TlsFiles& files) { files.certificate.text.resize(200); }),
              "chain.pem: " + cut);
    EXPECT_EQ(with([](TlsFiles& files) { files.key.text.resize(100); }), "key.pem: " + cut);
    EXPECT_EQ(with([&](TlsFiles& files) {
                  files.client_ca = {.name = "ca.pem", .text = other.key_pem()};
              }),
              "ca.pem: has no certificate in PEM");
}

// A node that restarts may have no other.
TEST(TlsFilesOfOthers, AreUsableIfOnlyTheDateIsWrong) {
    const auto out_of_date = [](const Issued& issued) {
        return TlsCertificate::create(files_of(issued), {}).value()->refusal();
    };
    EXPECT_EQ(out_of_date(Issued("x")), "");
    EXPECT_TRUE(out_of_date(Issued("x", {.ends_in = -60})).starts_with("has expired on 20"));
    EXPECT_TRUE(out_of_date(Issued("x", {.begins_in = 60})).starts_with("is not valid before 20"));
}

TEST(TlsFilesOfOthers, AreJudgedWithTheirChain) {
    const Issued root("root"), unrelated("unrelated", {.ends_in = -60});
    const auto with = [&](HowIssued between, HowIssued own = {}) {
        between.issuer = &root;
        const Issued middle("middle", between);
        own.issuer = &middle;
        own.is_authority = false;
        return TlsCertificate::create(files_of(Issued("x", own), unrelated.pem() + middle.pem()),
                                      {})
            .value();
    };
    EXPECT_EQ(with({}, {.ends_in = 600})->issuer_that_ends(), std::nullopt);
    const auto brief = with({.ends_in = 600});
    EXPECT_EQ(brief->refusal(), "");
    EXPECT_LE(brief->until(), std::time(nullptr) + 600);
    EXPECT_EQ(brief->issuer_that_ends(), "middle");
    EXPECT_TRUE(
        with({.ends_in = -60})->refusal().ends_with("(the end of \"middle\" in its chain)"));
    EXPECT_TRUE(with({.begins_in = 600})->refusal().starts_with("is not valid before"));
    EXPECT_TRUE(with({.is_authority = false})->refusal().contains("invalid CA"));
    EXPECT_TRUE(with({}, {.purposes = "clientAuth"})->refusal().contains("purpose"));
}

TEST(TlsClientRights, HaveANameAndARight) {
    const auto reader =
        parse_client_right("spiffe://a/b=c=0x00000000000000000000000000000000000000ff");
    ASSERT_TRUE(reader.has_value());
    EXPECT_EQ(reader->name, "spiffe://a/b=c");
    EXPECT_EQ(reader->reader->bytes.back(), 0xff);
    EXPECT_TRUE(parse_client_right("desk=operator")->is_operator);
    for (const char* wrong : {"", "=operator", "desk", "desk=", "desk=reader", "desk=0x12"})
        EXPECT_FALSE(parse_client_right(wrong)) << wrong;
}

class Https : public ServerTest {
  protected:
    void begin(ServerTls::Rules rules, const Issued* client_ca = nullptr) {
        TlsFiles files = files_of(server_certificate);
        if (client_ca != nullptr) files.client_ca = {.name = "ca.pem", .text = client_ca->pem()};
        auto made = TlsCertificate::create(files, no_passphrase);
        ASSERT_TRUE(made.has_value());
        tls = std::make_shared<ServerTls>(std::move(rules), *made);
        start({.tls = tls});
    }
    std::string get(std::string_view path, const Issued* own = nullptr, bool is_operator = false,
                    std::string_view headers = {}) {
        TlsClient client(is_operator ? server->operator_port() : server->port(), own);
        return client.connect() ? client.get(path, headers) : "no handshake";
    }

    Issued server_certificate{"ledger.example", {.alternative = "DNS:ledger.example"}};
    std::shared_ptr<ServerTls> tls;
};

constexpr std::string_view ok_line = "HTTP/1.1 200 OK";

TEST_F(Https, ServesBothFormsWhereItMay) {
    begin({});
    EXPECT_TRUE(get("/health").starts_with(ok_line));
    EXPECT_EQ(http->request("GET", "/health").status, 200) << "plain, from this machine";
    begin({.allows_local_http = false});
    EXPECT_TRUE(get("/health").starts_with(ok_line));
    const ReceivedResponse plain = http->request("GET", "/health");
    EXPECT_EQ(plain.status, 400);
    EXPECT_NE(plain.body.find("https://"), std::string::npos) << plain.body;
    EXPECT_EQ(tls->handshakes, 1U);
    Socket garbage(server->port());
    using std::string_view_literals::operator""sv;
    garbage.send("\x16\x03\x01\x00\x05hello"sv);
    while (garbage.fill()) {
    }
    EXPECT_EQ(tls->handshakes_failed, 1U);
}

TEST_F(Https, KnowsTheNamesOfItsCertificate) {
    begin({});
    EXPECT_TRUE(get("/v1/blocks/0", nullptr, false, "").starts_with(ok_line));
    TlsClient client(server->port());
    ASSERT_TRUE(client.connect());
    const std::string_view named =
        "GET / HTTP/1.1\r\nHost: ledger.example:8545\r\nConnection: close\r\n\r\n";
    SSL_write(client.ssl(), named.data(), static_cast<int>(named.size()));
    std::array<char, 64> line{};
    SSL_read(client.ssl(), line.data(), line.size() - 1);
    EXPECT_TRUE(std::string_view(line.data()).starts_with(ok_line)) << line.data();
    Socket plain(server->port());
    plain.send(named);
    EXPECT_EQ(plain.read_response().status, 403) << "without TLS, the name proves nothing";
}

TEST_F(Https, ResumesSessionsAndForgetsThemWithTheCertificate) {
    begin({});
    TlsClient first(server->port());
    ASSERT_TRUE(first.connect());
    EXPECT_TRUE(first.get("/live").starts_with(ok_line));  // the tickets come before the response
    const std::unique_ptr<SSL_SESSION, decltype(&SSL_SESSION_free)> session(
        SSL_get1_session(first.ssl()), SSL_SESSION_free);
    TlsClient second(server->port(), nullptr, session.get());
    ASSERT_TRUE(second.connect());
    EXPECT_EQ(SSL_session_reused(second.ssl()), 1);

    const Issued renewed("ledger.example");
    tls->replace(*TlsCertificate::create(files_of(renewed), no_passphrase));
    TlsClient third(server->port(), nullptr, session.get());
    ASSERT_TRUE(third.connect());
    EXPECT_EQ(SSL_session_reused(third.ssl()), 0);
    EXPECT_EQ(X509_cmp(SSL_get0_peer_certificate(third.ssl()), renewed.certificate.get()), 0);
    EXPECT_TRUE(second.get("/live").starts_with(ok_line)) << "older connections stay";
}

TEST_F(Https, RespondsWithNewKeysOnRequest) {
    begin({});
    TlsClient client(server->port());
    ASSERT_TRUE(client.connect());
    SSL_key_update(client.ssl(), SSL_KEY_UPDATE_REQUESTED);
    EXPECT_TRUE(client.get("/live").starts_with(ok_line));
}

TEST_F(Https, UsesOnlyHttp1) {
    begin({});
    constexpr std::string_view h2_and_1 = "\x02h2\x08http/1.1", only_h2 = "\x02h2";
    for (const auto& [offer, is_accepted] : {std::pair{h2_and_1, true}, {only_h2, false}}) {
        TlsClient client(server->port());
        SSL_set_alpn_protos(client.ssl(), reinterpret_cast<const unsigned char*>(offer.data()),
                            static_cast<unsigned>(offer.size()));
        EXPECT_EQ(client.connect(), is_accepted);
    }
}

TEST_F(Https, CertificatesAreLikeTokens) {
    const Issued authority("clients"), others("others");
    const Issued laptop("desk", {.issuer = &authority}), guest("guest", {.issuer = &authority}),
        false_laptop("desk", {.issuer = &others}),
        old_laptop("desk", {.issuer = &authority, .ends_in = -60});
    begin({.rights = {{.name = "desk", .is_operator = true, .reader = {}}}}, &authority);
    EXPECT_TRUE(get("/health", &laptop, true).starts_with(ok_line));
    for (const Issued* wrong : {&guest, static_cast<const Issued*>(nullptr)})
        EXPECT_TRUE(get("/health", wrong, true).starts_with("HTTP/1.1 401"));
    for (const Issued* none : {&guest, static_cast<const Issued*>(nullptr)})
        EXPECT_TRUE(get("/health", none).starts_with(ok_line)) << "anyone may call here";
    for (const auto& [wrong, why] : {std::pair{&false_laptop, "unable to get local issuer"},
                                     std::pair{&old_laptop, "certificate has expired"}}) {
        const std::string response = get("/health", wrong);
        EXPECT_TRUE(response.starts_with("HTTP/1.1 403")) << response;
        EXPECT_NE(response.find(why), std::string::npos) << response;
    }
    begin({.rights = {}, .is_client_required = true}, &authority);
    EXPECT_TRUE(get("/health", &guest).starts_with(ok_line));
    EXPECT_TRUE(get("/health").starts_with("HTTP/1.1 403"));
}

TEST_F(Https, RevokedCertificatesAreRefused) {
    const Issued authority("clients"), good("good", {.issuer = &authority}),
        revoked("revoked", {.issuer = &authority});
    const std::string list = Issued::text([&](BIO* bio) {
        X509_CRL* crl = X509_CRL_new();
        ASN1_TIME* time = X509_gmtime_adj(nullptr, -hour_seconds);
        X509_CRL_set_version(crl, X509_CRL_VERSION_2);
        X509_CRL_set_issuer_name(crl, X509_get_subject_name(authority.certificate.get()));
        X509_CRL_set1_lastUpdate(crl, time);
        X509_REVOKED* one = X509_REVOKED_new();
        X509_REVOKED_set_serialNumber(one, X509_get_serialNumber(revoked.certificate.get()));
        X509_REVOKED_set_revocationDate(one, time);
        X509_CRL_add0_revoked(crl, one);
        X509_gmtime_adj(time, hour_seconds);
        X509_CRL_set1_nextUpdate(crl, time);
        X509_CRL_sign(crl, authority.key.get(), EVP_sha256());
        PEM_write_bio_X509_CRL(bio, crl);
        ASN1_TIME_free(time);
        X509_CRL_free(crl);
    });
    TlsFiles files = files_of(server_certificate);
    files.client_ca = {.name = "ca.pem", .text = authority.pem() + list};
    tls = std::make_shared<ServerTls>(ServerTls::Rules{},
                                      *TlsCertificate::create(files, no_passphrase));
    start({.tls = tls});
    EXPECT_TRUE(get("/health", &good).starts_with(ok_line));
    EXPECT_NE(get("/health", &revoked).find("certificate revoked"), std::string::npos);
}

}  // namespace
}  // namespace holdfast::api::testing
