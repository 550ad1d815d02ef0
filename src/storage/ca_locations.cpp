// The first file that exists counts.
#include "storage/ca_locations.h"

#include "storage/posix.h"

namespace holdfast::storage {

CaLocations system_ca_locations() {
    constexpr const char* usual[] = {
        "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Arch, Gentoo, NixOS
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // RHEL, Fedora, Amazon Linux
        "/etc/pki/tls/certs/ca-bundle.crt",                   // older ones of those
        "/etc/ssl/ca-bundle.pem",                             // SUSE
        "/etc/ssl/cert.pem"};
    const char* found = "";
    for (const char* one : usual)
        if (*found == '\0' && ::access(one, R_OK) == 0) found = one;
    return {.file = variable("SSL_CERT_FILE", found),
            .folder = variable("SSL_CERT_DIR", "/etc/ssl/certs")};
}

}  // namespace holdfast::storage
