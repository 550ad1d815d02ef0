// Where this system keeps the certificates of the authorities that it trusts. The path that is
// built into OpenSSL is right only on the distribution that the program was built on.
#pragma once

#include <string>

namespace holdfast::storage {

struct CaLocations {
    std::string file;    ///< with many certificates in PEM; empty: there is none
    std::string folder;  ///< with one file for each, named by its hash
};
/// SSL_CERT_FILE and SSL_CERT_DIR name other ones, as for all programs with OpenSSL.
CaLocations system_ca_locations();

}  // namespace holdfast::storage
