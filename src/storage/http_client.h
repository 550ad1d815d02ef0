// HTTP and HTTPS to services of others, such as a bucket or the node that is forked: through
// libcurl, on one kept-alive connection. It repeats no request, and follows no redirect.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"

namespace holdfast::storage {

// Their details name the cause, but not the URL, which can have keys.
namespace errc {
inline constexpr Errc http_no_response{"http.no_answer"};  ///< a later try may succeed
/// A later try would fail too: the URL is wrong, the server is not trusted, or the caller stops.
inline constexpr Errc http_unusable{"http.unusable"};
inline constexpr Errc http_too_large{"http.too_large"};
}  // namespace errc

struct HttpSettings {
    size_t response_bytes_max = 0;
    /// For a whole request. Zero: it ends only if the connection stalls for `stall_timeout`.
    Duration timeout = {};
    std::chrono::seconds stall_timeout = 60s;
    /// Variables that name files with authorities to trust, in addition to the system's, and to
    /// those of HOLDFAST_CA and CURL_CA_BUNDLE.
    std::vector<const char*> ca_variables = {};
    /// In place of all those, trust only this file; if it is empty, only the system's authorities.
    std::optional<std::string> only_ca = {};
    const char* ca_option = "--ca";  ///< how the user names one, for messages
    bool may_proxy_http = true;      ///< a proxy of the environment could change plain responses
    /// Shows the certificate of HOLDFAST_CERTIFICATE, and accepts compressed answers.
    bool is_for_node = false;
    /// For Amazon's Signature Version 4. Empty: requests are not signed.
    std::string aws_scope = {}, aws_key = {}, aws_secret = {};
    /// Asked several times a second. Once it is true, the request ends. Null: never.
    std::function<bool()> is_stopping = {};
};

struct FetchedResponse {
    long status = 0;
    Bytes body;
    Duration retry_after{};  ///< the server's wish; zero: none
    std::string location;    ///< of a redirect
};

/// Not thread-safe.
class HttpClient {
  public:
    explicit HttpClient(HttpSettings settings);

    /// `headers`: "Name: value". Any method but GET sends `body`, also an empty one.
    Result<FetchedResponse> send_request(const char* method, const std::string& url,
                                         const std::vector<std::string>& headers, ByteView body);

  private:
    Status set_up_tls();

    HttpSettings settings_;
    std::shared_ptr<void> curl_;
    std::string authorities_;  ///< in PEM
    std::string authorities_folder_;
};

/// Where this system keeps the certificates of the authorities that it trusts. The path that is
/// built into OpenSSL is right only on the distribution that the program was built on.
struct CaLocations {
    std::string file;    ///< with many certificates in PEM; empty: there is none
    std::string folder;  ///< with one file for each, named by its hash
};
/// SSL_CERT_FILE and SSL_CERT_DIR name other ones, as for all programs with OpenSSL.
CaLocations system_ca_locations();

}  // namespace holdfast::storage
