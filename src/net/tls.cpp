// OpenSSL set-up and the check of a peer's certificate.
#include "net/tls.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include "base/check.h"

namespace holdfast::net {
namespace {

/// This node's own has about 250 bytes. An unknown peer's must not cost much parsing.
constexpr long certificate_bytes_max = 4096;

template <auto Free>
struct Freer {
    template <class T>
    void operator()(T* object) const {
        Free(object);
    }
};
using Key = std::unique_ptr<EVP_PKEY, Freer<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Freer<X509_free>>;

std::unexpected<Error> openssl_failure(std::string_view what) {
    return fail(errc::tls, std::string(what).append(": ").append(tls_error()));
}

std::optional<crypto::NodePublicKey> key_of(const X509* certificate) {
    const EVP_PKEY* key = certificate == nullptr ? nullptr : X509_get0_pubkey(certificate);
    if (key == nullptr || EVP_PKEY_get_base_id(key) != EVP_PKEY_ED25519) return std::nullopt;
    crypto::NodePublicKey result;
    size_t size = result.bytes.size();
    if (EVP_PKEY_get_raw_public_key(key, result.bytes.data(), &size) != 1 ||
        size != result.bytes.size())
        return std::nullopt;
    return result;
}

/// With its length in front, as TLS requires. [RFC 7301]
constexpr std::string_view votes_protocol = "\x10holdfast/2/votes",
                           blocks_protocol = "\x11holdfast/2/blocks";

int choose_protocol(SSL* /*ssl*/, const unsigned char** chosen, unsigned char* size,
                    const unsigned char* offered, unsigned int offered_size, void* /*unused*/) {
    for (const std::string_view ours : {votes_protocol, blocks_protocol}) {
        if (!equal({offered, offered_size}, view_of(ours))) continue;
        *chosen = offered + 1;
        *size = *offered;
        return SSL_TLSEXT_ERR_OK;
    }
    return SSL_TLSEXT_ERR_NOACK;
}

/// Replaces OpenSSL's whole chain verification: the pinned key is the trust, so issuer, names and
/// dates mean nothing here. Afterwards, TLS itself proves that the peer has the key.
int check_certificate(X509_STORE_CTX* store, void* is_known) {
    const auto key = key_of(X509_STORE_CTX_get0_cert(store));
    if (key && (*static_cast<const Tls::IsKnown*>(is_known))(*key)) return 1;
    X509_STORE_CTX_set_error(store, X509_V_ERR_APPLICATION_VERIFICATION);
    return 0;
}

/// Valid from 1970 to 9999: a dead clock battery must not take a node off the network.
Certificate make_certificate(EVP_PKEY* key) {
    Certificate certificate(X509_new());
    X509* x = certificate.get();
    const bool made = x != nullptr && X509_set_version(x, X509_VERSION_3) == 1 &&
                      ASN1_INTEGER_set(X509_get_serialNumber(x), 1) == 1 &&
                      ASN1_TIME_set_string(X509_getm_notBefore(x), "19700101000000Z") == 1 &&
                      ASN1_TIME_set_string(X509_getm_notAfter(x), "99991231235959Z") == 1 &&
                      X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_ASC,
                                                 reinterpret_cast<const unsigned char*>("holdfast"),
                                                 -1, -1, 0) == 1 &&
                      X509_set_issuer_name(x, X509_get_subject_name(x)) == 1 &&
                      X509_set_pubkey(x, key) == 1 &&
                      X509_sign(x, key, nullptr) > 0;  // Ed25519 names no digest (RFC 8410)
    return made ? std::move(certificate) : nullptr;
}

/// Sets the key and certificate of a context or of one connection.
template <class Where>
bool use_key(Where* where, const crypto::NodeSeed& seed, int (*use_certificate)(Where*, X509*),
             int (*use_private_key)(Where*, EVP_PKEY*)) {
    const Key key(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, seed.bytes.data(),
                                               seed.bytes.size()));
    if (!key) return false;
    const Certificate certificate = make_certificate(key.get());
    return certificate && use_certificate(where, certificate.get()) == 1 &&
           use_private_key(where, key.get()) == 1;
}

bool use_key(SSL* ssl, const crypto::NodeSeed& seed) {
    return use_key(ssl, seed, SSL_use_certificate, SSL_use_PrivateKey);
}

/// The key that the caller expects, as a name in its greeting.
std::string name_of(const crypto::NodePublicKey& key) {
    constexpr size_t label_bytes = 16;  // a label has 63 letters at most
    return to_hex(key.view().first(label_bytes));
}

}  // namespace

Tls::Tls(IsKnown is_known, KeyLimits key_limits, OtherSeeds others)
    : context_(boost::asio::ssl::context::tls),
      is_known_(std::move(is_known)),
      key_limits_(key_limits),
      others_(std::move(others)) {}

Result<std::unique_ptr<Tls>> Tls::create(const crypto::NodeSeed& seed, IsKnown is_known,
                                         KeyLimits key_limits, OtherSeeds others) {
    try {
        std::unique_ptr<Tls> tls(new Tls(std::move(is_known), key_limits, std::move(others)));
        TRY(tls->configure(seed));
        return tls;
    } catch (const boost::system::system_error& error) {
        return fail(errc::tls, error.what());
    }
}

Status Tls::configure(const crypto::NodeSeed& seed) {
    SSL_CTX* ctx = context_.native_handle();
    if (!use_key(ctx, seed, SSL_CTX_use_certificate, SSL_CTX_use_PrivateKey))
        return openssl_failure("transport key");
    own_name_ = name_of(crypto::NodeKey(seed).public_key());

    // One suite of each kind is enough between nodes of one program. AES comes first, since
    // processors have instructions for it.
    if (SSL_CTX_set_min_proto_version(ctx, TLS1_3_VERSION) != 1 ||
        SSL_CTX_set_max_proto_version(ctx, TLS1_3_VERSION) != 1 ||
        SSL_CTX_set_ciphersuites(ctx, "TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256") != 1 ||
        SSL_CTX_set1_groups_list(ctx, "X25519") != 1 ||
        SSL_CTX_set1_sigalgs_list(ctx, "ed25519") != 1)
        return openssl_failure("protocol parameters");

    // No tickets, no cached sessions, no early data: a replayed flight must never be accepted.
    SSL_CTX_set_options(ctx, SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
    if (SSL_CTX_set_num_tickets(ctx, 0) != 1 || SSL_CTX_set_max_early_data(ctx, 0) != 1)
        return openssl_failure("tickets");
    SSL_CTX_set_max_cert_list(ctx, certificate_bytes_max);

    SSL_CTX_set_verify(ctx, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_cert_verify_callback(ctx, check_certificate, &is_known_);
    if (others_) SSL_CTX_set_cert_cb(ctx, on_greeting, this);
    SSL_CTX_set_alpn_select_cb(ctx, choose_protocol, nullptr);
    return {};
}

int Tls::on_greeting(SSL* ssl, void* tls) {
    const Tls& self = *static_cast<Tls*>(tls);
    const char* name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
    if (SSL_is_server(ssl) == 0 || name == nullptr || name == self.own_name_) return 1;
    for (const crypto::NodeSeed& seed : self.others_())
        if (name_of(crypto::NodeKey(seed).public_key()) == name) return use_key(ssl, seed) ? 1 : 0;
    return 1;
}

TlsSession Tls::server_session() {
    TlsSession session = begin();
    SSL_set_accept_state(session.get());
    return session;
}

TlsSession Tls::call(const crypto::NodePublicKey& to, uint64_t refusals, Channel channel) {
    TlsSession session = begin();
    SSL_set_connect_state(session.get());
    const ByteView protocol =
        view_of(channel == Channel::blocks ? blocks_protocol : votes_protocol);
    SSL_set_alpn_protos(session.get(), protocol.data(), static_cast<unsigned>(protocol.size()));
    if (!to.is_zero()) {
        std::string name = name_of(to);
        SSL_ctrl(session.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                 name.data());
    }
    // Every second call uses the present key.
    if (refusals % 2 == 0 || !others_) return session;
    const std::vector<crypto::NodeSeed> others = others_();
    if (!others.empty()) use_key(session.get(), others[refusals / 2 % others.size()]);
    return session;
}

TlsSession Tls::begin() {
    TlsSession session(SSL_new(context_.native_handle()));
    BIO* came = BIO_new(BIO_s_mem());
    BIO* leaves = BIO_new(BIO_s_mem());
    CHECK(session && came != nullptr && leaves != nullptr, "there is memory for a connection");
    BIO_set_mem_eof_return(came, -1);  // empty is not the end
    SSL_set_bio(session.get(), came, leaves);
    return session;
}

std::string tls_error() {
    std::array<char, 256> text{};
    ERR_error_string_n(ERR_get_error(), text.data(), text.size());
    ERR_clear_error();
    return text.data();
}

std::optional<crypto::NodePublicKey> peer_key(SSL* ssl) {
    return key_of(SSL_get0_peer_certificate(ssl));
}

ClientRandom client_random(SSL* ssl) {
    ClientRandom random;
    SSL_get_client_random(ssl, random.bytes.data(), random.bytes.size());
    return random;
}

Channel channel_of(const SSL* ssl) {
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl, &name, &size);
    if (equal({name, size}, view_of(blocks_protocol).subspan(1))) return Channel::blocks;
    return size == 0 ? Channel::everything : Channel::votes;
}

bool renew_keys(SSL* ssl) {
    if (SSL_key_update(ssl, SSL_KEY_UPDATE_REQUESTED) == 1) return true;
    ERR_clear_error();
    return false;
}

}  // namespace holdfast::net
