// For tests: certificate authorities, certificates and blocking clients with TLS.
#pragma once

#include <cstring>
#include <memory>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "api/service/server_tls.h"
#include "api/testing/test_client.h"

namespace holdfast::api::testing {

constexpr long hour_seconds = 3600;

struct CertificateFreer {
    void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
    void operator()(X509* certificate) const { X509_free(certificate); }
};

struct Issued;
struct HowIssued {
    const Issued* issuer = nullptr;
    std::string alternative = {};  ///< such as "DNS:ledger.example"
    long begins_in = -hour_seconds, ends_in = 2 * hour_seconds;
    bool is_authority = issuer == nullptr;
    std::string purposes = {};  ///< such as "clientAuth"; empty: any
};

/// A certificate with its key. Its issuer is itself, or an authority.
struct Issued {
    std::shared_ptr<EVP_PKEY> key{EVP_EC_gen("P-256"), CertificateFreer{}};
    std::shared_ptr<X509> certificate{X509_new(), CertificateFreer{}};

    explicit Issued(const std::string& name, const HowIssued& how = {}) {
        static long serial = 1;
        X509* x = certificate.get();
        X509_set_version(x, X509_VERSION_3);
        ASN1_INTEGER_set(X509_get_serialNumber(x), serial++);
        X509_gmtime_adj(X509_getm_notBefore(x), how.begins_in);
        X509_gmtime_adj(X509_getm_notAfter(x), how.ends_in);
        X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_UTF8,
                                   reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
        const Issued& issuer = how.issuer == nullptr ? *this : *how.issuer;
        X509_set_issuer_name(x, X509_get_subject_name(issuer.certificate.get()));
        X509_set_pubkey(x, key.get());
        if (how.is_authority) add(NID_basic_constraints, "CA:TRUE");
        if (!how.purposes.empty()) add(NID_ext_key_usage, how.purposes);
        if (!how.alternative.empty()) add(NID_subject_alt_name, how.alternative);
        X509_sign(x, issuer.key.get(), EVP_sha256());
    }
    [[nodiscard]] std::string pem() const {
        return text([this](BIO* bio) { PEM_write_bio_X509(bio, certificate.get()); });
    }
    [[nodiscard]] std::string key_pem() const {
        return text([this](BIO* bio) {
            PEM_write_bio_PrivateKey(bio, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
        });
    }
    static std::string text(const std::function<void(BIO*)>& write) {
        BIO* bio = BIO_new(BIO_s_mem());
        write(bio);
        char* data = nullptr;
        const long size = BIO_get_mem_data(bio, &data);
        std::string pem(data, static_cast<size_t>(size));
        BIO_free(bio);
        return pem;
    }

  private:
    void add(int what, const std::string& value) const {
        X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, nullptr, what, value.c_str());
        X509_add_ext(certificate.get(), extension, -1);
        X509_EXTENSION_free(extension);
    }
};

inline std::shared_ptr<ServerTls> tls_with(const Issued& server, ServerTls::Rules rules = {}) {
    const auto made =
        TlsCertificate::create({.certificate = {.name = "chain.pem", .text = server.pem()},
                                .key = {.name = "key.pem", .text = server.key_pem()},
                                .client_ca = {}},
                               nullptr);
    EXPECT_TRUE(made);
    return std::make_shared<ServerTls>(std::move(rules), *made);
}

/// A client that trusts every server. `own`: its certificate.
class TlsClient {
  public:
    explicit TlsClient(uint16_t port, const Issued* own = nullptr, SSL_SESSION* resumed = nullptr)
        : socket_(port), context_(SSL_CTX_new(TLS_client_method())), ssl_(SSL_new(context_)) {
        if (own != nullptr) {
            SSL_use_certificate(ssl_, own->certificate.get());
            SSL_use_PrivateKey(ssl_, own->key.get());
        }
        if (resumed != nullptr) SSL_set_session(ssl_, resumed);
        SSL_set_fd(ssl_, socket_.handle());
    }
    ~TlsClient() {
        SSL_free(ssl_);
        SSL_CTX_free(context_);
        ERR_clear_error();
    }
    TlsClient(const TlsClient&) = delete;
    TlsClient& operator=(const TlsClient&) = delete;

    [[nodiscard]] SSL* ssl() const { return ssl_; }
    bool connect() { return SSL_connect(ssl_) == 1; }
    /// The whole response; empty if there is none.
    std::string get(std::string_view path, std::string_view headers = {}) {
        const std::string request = fmt::format(
            "GET {} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{}\r\n", path, headers);
        if (SSL_write(ssl_, request.data(), static_cast<int>(request.size())) <= 0) return {};
        std::string response;
        std::array<char, 4096> chunk{};
        int got = 0;
        while ((got = SSL_read(ssl_, chunk.data(), chunk.size())) > 0)
            response.append(chunk.data(), static_cast<size_t>(got));
        return response;
    }

  private:
    Socket socket_;
    SSL_CTX* context_;
    SSL* ssl_;
};

}  // namespace holdfast::api::testing
