// Objects in a folder, and objects in a bucket.
#include "storage/objects.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <thread>

#include <fmt/format.h>
#include <openssl/evp.h>

#include "base/saved_text.h"
#include "base/web_text.h"
#include "crypto/hash.h"
#include "storage/files.h"
#include "storage/http_client.h"
#include "storage/posix.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;

class FolderObjects final : public Objects {
  public:
    explicit FolderObjects(fs::path folder) : folder_(std::move(folder)) {}
    Status put(const std::string& name, ByteView bytes) override {
        const fs::path path = folder_ / name;
        std::error_code error;
        fs::create_directories(path.parent_path(), error);
        if (error || !sync_folders_up(path.parent_path()))
            return fail(errc::cannot_write, path.parent_path().string());
        return write_file(path, bytes, 0644);
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        const fs::path path = folder_ / name;
        std::error_code error;
        const bool is_there = fs::exists(path, error);
        // The object may exist: without `latest`, the next backup would forget all earlier ones.
        if (error) return fail_at(errc::cannot_read, path, error);
        if (!is_there) return std::optional<Bytes>();
        return std::optional(TRY(read_file(path, object_bytes_max)));
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string& folder) override {
        const fs::path path = folder_ / folder;
        std::vector<std::string> names;
        std::error_code error;
        if (!fs::exists(path, error) && !error) return std::optional(std::move(names));
        fs::directory_iterator at(path, error);
        for (; !error && at != fs::directory_iterator(); at.increment(error))
            // `put` was interrupted before such a file got its final name.
            if (at->path().extension() != ".new") names.push_back(at->path().filename().string());
        if (error) return fail_at(errc::cannot_read, path, error);
        std::ranges::sort(names);
        return std::optional(std::move(names));
    }

  private:
    fs::path folder_;
};

}  // namespace

Result<std::unique_ptr<Objects>> open_objects(const std::string& place) {
    if (!is_bucket(place)) return std::make_unique<FolderObjects>(place);
    return open_bucket(place);
}

// libcurl signs each request. The server's code for an error says more than its status.

namespace {

/// Signature Version 4 signs a path in one form: all bytes but "/" and the unreserved characters of
/// RFC 3986 are written as "%XX", with capitals, and for S3 only once. libcurl signs what it gets.
std::string encoded_path(std::string_view path) {
    constexpr std::string_view unchanged = "/-._~";
    std::string encoded;
    for (const char one : path) {
        if ((one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') ||
            (one >= '0' && one <= '9') || unchanged.contains(one))
            encoded += one;
        else
            encoded += fmt::format("%{:02X}", static_cast<uint8_t>(one));
    }
    return encoded;
}

/// A bucket with Object Lock takes no object without it. Null: this system forbids MD5.
std::optional<std::string> content_md5(ByteView body) {
    std::array<uint8_t, 16> digest{};
    if (EVP_Digest(body.data(), body.size(), digest.data(), nullptr, EVP_md5(), nullptr) != 1)
        return std::nullopt;
    return "Content-MD5: " + padded_base64(digest);
}

/// Some services write only the code, without XML.
bool has_code(const FetchedResponse& response, std::string_view code) {
    const std::string_view text = text_of(response.body);
    return text.contains(fmt::format("<Code>{}</Code>", code)) || text == code;
}

bool is_passing(const FetchedResponse& response) {
    constexpr long request_timeout = 408, too_many = 429, not_implemented = 501;
    return (response.status >= 500 && response.status != not_implemented) ||
           response.status == too_many || response.status == request_timeout ||
           (response.status == 400 && has_code(response, "RequestTimeout"));
}

/// What only the operator can do about this answer; empty: nothing is known.
std::string remedy_for(const FetchedResponse& response) {
    constexpr std::string_view by_host =
        "this service wants the bucket in the host name: set HOLDFAST_S3_ADDRESSING=virtual";
    constexpr std::pair<std::string_view, std::string_view> by_code[] = {
        {"AccessDenied",
         "the keys need the rights s3:GetObject, s3:PutObject and s3:ListBucket; without the last, "
         "S3 does not say that an object is missing"},
        {"RequestTimeTooSkewed", "set the clock of this machine"},
        {"SecondLevelDomainForbidden", by_host},
        {"VirtualHostDomainRequired", by_host},
        {"PermanentRedirect", "set AWS_REGION to the bucket's region"}};
    for (const auto& [code, remedy] : by_code)
        if (has_code(response, code)) return std::string(remedy);
    if (response.location.empty()) return {};
    return fmt::format(
        "the bucket is at another server, {}: wait if it is new, or set AWS_ENDPOINT_URL",
        response.location.substr(0, response.location.find('/', response.location.find("//") + 2)));
}

class BucketObjects final : public Objects {
  public:
    /// `url`: up to the object's name.
    BucketObjects(std::string url, HttpSettings settings)
        : url_(std::move(url)), token_(variable("AWS_SESSION_TOKEN")), http_(std::move(settings)) {}

    Status put(const std::string& name, ByteView bytes) override {
        const auto response = TRY(send_request("PUT", name, bytes));
        return response.status < 300 ? Status() : refused(name, response);
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        auto response = TRY(send_request("GET", name, {}));
        // A bucket that does not exist is also a 404, with another code.
        if (response.status == 404 && text_of(response.body).contains("NoSuchKey"))
            return std::optional<Bytes>();
        if (response.status >= 300) return refused(name, response);
        return std::optional(std::move(response.body));
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string&) override {
        return std::nullopt;
    }

  private:
    /// Repeats the request if the server is busy or cannot be reached.
    Result<FetchedResponse> send_request(const char* method, const std::string& name,
                                         ByteView body) {
        constexpr int attempts = 5;
        // The signature covers this hash, so the content cannot be changed in transit.
        std::vector<std::string> headers{
            "Content-Type: application/octet-stream",
            "x-amz-content-sha256: " + to_hex(crypto::sha256(body).view())};
        if (!token_.empty()) headers.push_back("x-amz-security-token: " + token_);
        if (std::string_view(method) == "PUT")
            if (auto md5 = content_md5(body)) headers.push_back(std::move(*md5));
        for (int attempt = 1;; ++attempt) {
            auto response = http_.send_request(method, url_ + encoded_path(name), headers, body);
            if (response && !is_passing(*response)) return response;
            const Errc cause = response ? errc::http_no_response : response.error().code;
            if (cause != errc::http_no_response || attempt == attempts)
                return fail(
                    cause == errc::http_too_large ? errc::cannot_read : errc::bucket_unreachable,
                    fmt::format("{}{}: {}", url_, name,
                                response ? fmt::format("HTTP {}", response->status)
                                         : response.error().detail));
            std::this_thread::sleep_for(std::chrono::seconds(1 << (attempt - 1)));
        }
    }
    [[nodiscard]] std::unexpected<Error> refused(const std::string& name,
                                                 const FetchedResponse& response) const {
        constexpr size_t shown_max = 300;
        const std::string remedy = remedy_for(response);
        return fail(errc::bucket_refused,
                    fmt::format("{}{}: HTTP {}: {}{}{}", url_, name, response.status,
                                cut_text(text_of(response.body), shown_max),
                                remedy.empty() ? "" : "; ", remedy));
    }

    std::string url_, token_;
    HttpClient http_;
};

}  // namespace

Result<std::string> bucket_url(std::string_view place, const std::string& region) {
    place.remove_prefix(std::string_view("s3://").size());
    while (place.ends_with('/')) place.remove_suffix(1);
    if (place.empty() || place.starts_with('/'))
        return fail(errc::bucket_settings, "give s3://BUCKET, or s3://BUCKET/FOLDER");
    std::string server = variable("AWS_ENDPOINT_URL_S3", variable("AWS_ENDPOINT_URL"));
    if (server.empty())
        server = fmt::format("https://s3.{}.amazonaws.com{}", region,
                             region.starts_with("cn-") ? ".cn" : "");
    while (server.ends_with('/')) server.pop_back();
    const std::string path = encoded_path(place),
                      style = variable("HOLDFAST_S3_ADDRESSING", "path");
    if (style == "path") return fmt::format("{}/{}/", server, path);
    if (style != "virtual" || !server.contains("://"))
        return fail(errc::bucket_settings,
                    "HOLDFAST_S3_ADDRESSING is path, or virtual with an AWS_ENDPOINT_URL that "
                    "begins with https://");
    const size_t folder = std::min(path.find('/'), path.size());
    return server.insert(server.find("://") + 3, path.substr(0, folder) + ".") +
           path.substr(folder) + "/";
}

Result<std::unique_ptr<Objects>> open_bucket(std::string_view place) {
    const std::string region = variable("AWS_REGION", variable("AWS_DEFAULT_REGION", "us-east-1"));
    std::string url = TRY(bucket_url(place, region));
    HttpSettings settings{.response_bytes_max = object_bytes_max,
                          .ca_variables = {"AWS_CA_BUNDLE"},
                          .aws_scope = fmt::format("aws:amz:{}:s3", region),
                          .aws_key = variable("AWS_ACCESS_KEY_ID"),
                          .aws_secret = variable("AWS_SECRET_ACCESS_KEY")};
    if (settings.aws_key.empty() || settings.aws_secret.empty())
        return fail(errc::bucket_settings,
                    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, as for every program for S3");
    return std::make_unique<BucketObjects>(std::move(url), std::move(settings));
}

}  // namespace holdfast::storage
