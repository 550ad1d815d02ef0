// The first file that exists counts.
#include "storage/authorities.h"

#include <cstdlib>

#include <unistd.h>

namespace holdfast::storage {

Authorities system_authorities() {
    constexpr const char* usual[] = {
        "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Arch, Gentoo, NixOS
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // RHEL, Fedora, Amazon Linux
        "/etc/pki/tls/certs/ca-bundle.crt",                   // older ones of those
        "/etc/ssl/ca-bundle.pem",                             // SUSE
        "/etc/ssl/cert.pem"};
    const auto named = [](const char* variable, const char* otherwise) {
        const char* value = std::getenv(variable);
        return value == nullptr || *value == '\0' ? otherwise : value;
    };
    const char* found = "";
    for (const char* one : usual)
        if (*found == '\0' && ::access(one, R_OK) == 0) found = one;
    return {.file = named("SSL_CERT_FILE", found),
            .folder = named("SSL_CERT_DIR", "/etc/ssl/certs")};
}

}  // namespace holdfast::storage
