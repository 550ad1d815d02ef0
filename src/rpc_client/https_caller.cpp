// OpenSSL's client side, with the system's authorities and those of the user.
#include "rpc_client/https_caller.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "base/check.h"
#include "base/saved_text.h"
#include "storage/files.h"
#include "storage/http_client.h"
#include "storage/posix.h"

namespace holdfast::rpc_client {

/// The certificates that the user named.
struct HttpsCaller::Trust {
    std::vector<X509*> named;
    Trust() = default;
    ~Trust() { std::ranges::for_each(named, X509_free); }
    Trust(const Trust&) = delete;
    Trust& operator=(const Trust&) = delete;

    /// A server whose own certificate was named is the right one, whatever its address. So a node
    /// can be called at 127.0.0.1.
    static int check(int is_valid, X509_STORE_CTX* chain) {
        const int problem = X509_STORE_CTX_get_error(chain);
        if (is_valid == 1 ||
            (problem != X509_V_ERR_HOSTNAME_MISMATCH && problem != X509_V_ERR_IP_ADDRESS_MISMATCH))
            return is_valid;
        const auto* ssl = static_cast<SSL*>(
            X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
        const auto* trust = static_cast<Trust*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)));
        const X509* server = X509_STORE_CTX_get0_cert(chain);
        if (std::ranges::none_of(trust->named,
                                 [&](const X509* one) { return X509_cmp(one, server) == 0; }))
            return 0;
        X509_STORE_CTX_set_error(chain, X509_V_OK);
        return 1;
    }
};

namespace {

std::unexpected<Error> refuse_file(const std::string& file, std::string_view why) {
    ERR_clear_error();
    return fail(errc::rpc_tls, fmt::format("{}: {}", file, why));
}

}  // namespace

HttpsCaller::HttpsCaller()
    : trust_(std::make_unique<Trust>()), context_(SSL_CTX_new(TLS_client_method())) {
    CHECK(context_ != nullptr, "there is memory for TLS");
    SSL_CTX_set_min_proto_version(context_, TLS1_2_VERSION);
    SSL_CTX_set_options(context_, SSL_OP_IGNORE_UNEXPECTED_EOF);
    SSL_CTX_set_app_data(context_, trust_.get());
    SSL_CTX_set_verify(context_, SSL_VERIFY_PEER, Trust::check);
    const storage::CaLocations system = storage::system_ca_locations();
    SSL_CTX_load_verify_file(context_, system.file.c_str());
    SSL_CTX_load_verify_dir(context_, system.folder.c_str());
    X509_STORE_set_flags(SSL_CTX_get_cert_store(context_), X509_V_FLAG_PARTIAL_CHAIN);
    ERR_clear_error();
}

HttpsCaller::~HttpsCaller() {
    SSL_CTX_free(context_);
}

Result<std::shared_ptr<const HttpsCaller>> HttpsCaller::create(const std::string& ca) {
    std::shared_ptr<HttpsCaller> made(new HttpsCaller);
    for (const std::string& file : {ca, storage::variable(ca_variable)})
        if (!file.empty()) TRY(made->trust(file));
    const std::string own = storage::variable(certificate_variable);
    if (!own.empty()) TRY(made->use_certificate(own));
    return made;
}

Status HttpsCaller::trust(const std::string& file) {
    constexpr size_t file_bytes_max = size_t{4} << 20;
    const auto bytes = storage::read_file(file, file_bytes_max);
    if (!bytes) return fail(errc::rpc_tls, bytes.error().detail);
    const std::string_view text = TRY(saved_text(text_of(*bytes), errc::rpc_tls));
    BIO* bio = BIO_new_mem_buf(text.data(), static_cast<int>(text.size()));
    const size_t before = trust_->named.size();
    while (X509* one = PEM_read_bio_X509(bio, nullptr, nullptr, nullptr)) {
        trust_->named.push_back(one);
        X509_STORE_add_cert(SSL_CTX_get_cert_store(context_), one);
    }
    BIO_free(bio);
    ERR_clear_error();
    if (trust_->named.size() == before) return refuse_file(file, "has no certificate in PEM");
    return {};
}

Status HttpsCaller::use_certificate(const std::string& file) {
    if (SSL_CTX_use_certificate_chain_file(context_, file.c_str()) != 1)
        return refuse_file(file, "has no certificate in PEM");
    if (SSL_CTX_use_PrivateKey_file(context_, file.c_str(), SSL_FILETYPE_PEM) != 1)
        return refuse_file(file, "has no key that belongs to its certificate");
    return {};
}

api::TlsSession HttpsCaller::call(const std::string& host) const {
    api::TlsSession session(SSL_new(context_));
    CHECK(session != nullptr, "there is memory for a connection");
    SSL_set_connect_state(session.get());
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session.get()), host.c_str()) == 1)
        return session;
    ERR_clear_error();
    SSL_set1_host(session.get(), host.c_str());
    std::string name = host;
    SSL_ctrl(session.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
    return session;
}

}  // namespace holdfast::rpc_client
