// A node's own certificate is trusted when a command calls that node.
#include "app/config/node_address.h"

#include "app/config/config.h"

namespace holdfast::app {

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
