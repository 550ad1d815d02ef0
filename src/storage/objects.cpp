// A folder is accessed directly, a bucket through libcurl, which signs each request.
#include "storage/objects.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <thread>

#include <curl/curl.h>
#include <fmt/format.h>

#include "crypto/hash.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;

constexpr size_t object_bytes_max = size_t{1} << 30;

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
        if (error)
            return fail(errc::cannot_read, fmt::format("{}: {}", path.native(), error.message()));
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
        if (error)
            return fail(errc::cannot_read, fmt::format("{}: {}", path.native(), error.message()));
        std::ranges::sort(names);
        return std::optional(std::move(names));
    }

  private:
    fs::path folder_;
};

std::string variable(const char* name, std::string otherwise = {}) {
    const char* value = std::getenv(name);
    return value == nullptr || *value == '\0' ? std::move(otherwise) : std::string(value);
}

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

struct Bucket {
    std::string url;  ///< up to the object's name
    std::string signature, key, secret, token;
};

size_t take(const char* data, size_t size, size_t count, void* to) {
    auto& bytes = *static_cast<Bytes*>(to);
    if (bytes.size() + size * count > object_bytes_max) return 0;
    append(bytes, view_of(std::string_view(data, size * count)));
    return size * count;
}

class BucketObjects final : public Objects {
  public:
    explicit BucketObjects(Bucket bucket) : bucket_(std::move(bucket)), curl_(curl_easy_init()) {}
    ~BucketObjects() override { curl_easy_cleanup(curl_); }
    BucketObjects(const BucketObjects&) = delete;
    BucketObjects& operator=(const BucketObjects&) = delete;

    Status put(const std::string& name, ByteView bytes) override {
        const auto answer = TRY(ask("PUT", name, bytes));
        return answer.status < 300 ? Status() : refused(name, answer);
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        auto answer = TRY(ask("GET", name, {}));
        // A bucket that does not exist is also a 404, with another code.
        if (answer.status == 404 && text_of(answer.body).contains("NoSuchKey"))
            return std::optional<Bytes>();
        if (answer.status >= 300) return std::unexpected(refused(name, answer).error());
        return std::optional(std::move(answer.body));
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string&) override {
        return std::nullopt;
    }

  private:
    struct Answer {
        long status = 0;
        Bytes body;
    };
    /// Repeats the request if the server is busy or cannot be reached.
    Result<Answer> ask(const char* method, const std::string& name, ByteView body) {
        constexpr int attempts = 5;
        std::string why;
        for (int attempt = 0; attempt < attempts; ++attempt) {
            if (attempt != 0) std::this_thread::sleep_for(std::chrono::seconds(1 << (attempt - 1)));
            Answer answer;
            const CURLcode code = ask_once(method, name, body, answer);
            if (code == CURLE_FILESIZE_EXCEEDED || code == CURLE_WRITE_ERROR)
                return fail(errc::cannot_read, fmt::format("{}{}: larger than {} bytes",
                                                           bucket_.url, name, object_bytes_max));
            if (code == CURLE_OK && answer.status < 500 && answer.status != 429) return answer;
            why = code == CURLE_OK ? fmt::format("HTTP {}", answer.status)
                                   : std::string(curl_easy_strerror(code));
        }
        return fail(errc::bucket_unreachable, fmt::format("{}{}: {}", bucket_.url, name, why));
    }
    CURLcode ask_once(const char* method, const std::string& name, ByteView body, Answer& answer) {
        curl_easy_reset(curl_);
        const std::string url = bucket_.url + encoded_path(name);
        curl_slist* headers = curl_slist_append(nullptr, "Content-Type: application/octet-stream");
        // The signature covers this hash, so the content cannot be changed in transit.
        const std::string hash = "x-amz-content-sha256: " + to_hex(crypto::sha256(body).view());
        headers = curl_slist_append(headers, hash.c_str());
        if (!bucket_.token.empty())
            headers =
                curl_slist_append(headers, ("x-amz-security-token: " + bucket_.token).c_str());
        curl_easy_setopt(curl_, CURLOPT_URL, url.c_str());
        curl_easy_setopt(curl_, CURLOPT_CUSTOMREQUEST, method);
        curl_easy_setopt(curl_, CURLOPT_HTTPHEADER, headers);
        curl_easy_setopt(curl_, CURLOPT_AWS_SIGV4, bucket_.signature.c_str());
        curl_easy_setopt(curl_, CURLOPT_USERNAME, bucket_.key.c_str());
        curl_easy_setopt(curl_, CURLOPT_PASSWORD, bucket_.secret.c_str());
        curl_easy_setopt(curl_, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(curl_, CURLOPT_CONNECTTIMEOUT, 10L);
        // A connection slower than this for a minute counts as broken.
        curl_easy_setopt(curl_, CURLOPT_LOW_SPEED_LIMIT, 100L);
        curl_easy_setopt(curl_, CURLOPT_LOW_SPEED_TIME, 60L);
        // Also without a body: AWS refuses a PUT that does not tell its length.
        if (std::string_view(method) == "PUT") {
            curl_easy_setopt(curl_, CURLOPT_POSTFIELDSIZE_LARGE,
                             static_cast<curl_off_t>(body.size()));
            curl_easy_setopt(curl_, CURLOPT_POSTFIELDS,
                             body.empty() ? "" : reinterpret_cast<const char*>(body.data()));
        }
        // `take` has the same limit, for answers that do not announce their size.
        curl_easy_setopt(curl_, CURLOPT_MAXFILESIZE_LARGE,
                         static_cast<curl_off_t>(object_bytes_max));
        curl_easy_setopt(curl_, CURLOPT_WRITEFUNCTION, take);
        curl_easy_setopt(curl_, CURLOPT_WRITEDATA, &answer.body);
        const CURLcode code = curl_easy_perform(curl_);
        curl_easy_getinfo(curl_, CURLINFO_RESPONSE_CODE, &answer.status);
        curl_slist_free_all(headers);
        return code;
    }
    Status refused(const std::string& name, const Answer& answer) const {
        constexpr size_t shown_max = 300;
        const std::string_view said = text_of(answer.body);
        return fail(errc::bucket_refused, fmt::format("{}{}: HTTP {}: {}", bucket_.url, name,
                                                      answer.status, said.substr(0, shown_max)));
    }

    Bucket bucket_;
    CURL* curl_;
};

Result<Bucket> bucket_of(std::string_view place) {
    place.remove_prefix(std::string_view("s3://").size());
    while (place.ends_with('/')) place.remove_suffix(1);
    const std::string key = variable("AWS_ACCESS_KEY_ID"),
                      secret = variable("AWS_SECRET_ACCESS_KEY"),
                      region = variable("AWS_REGION", variable("AWS_DEFAULT_REGION", "us-east-1"));
    if (place.empty() || place.starts_with('/'))
        return fail(errc::bucket_settings, "give s3://BUCKET, or s3://BUCKET/FOLDER");
    if (key.empty() || secret.empty())
        return fail(errc::bucket_settings,
                    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, as for every program for S3");
    std::string server = variable("AWS_ENDPOINT_URL_S3", variable("AWS_ENDPOINT_URL"));
    if (server.empty()) server = fmt::format("https://s3.{}.amazonaws.com", region);
    while (server.ends_with('/')) server.pop_back();
    return Bucket{.url = fmt::format("{}/{}/", server, encoded_path(place)),
                  .signature = fmt::format("aws:amz:{}:s3", region),
                  .key = key,
                  .secret = secret,
                  .token = variable("AWS_SESSION_TOKEN")};
}

}  // namespace

std::string percent_decoded(std::string_view text) {
    std::string decoded;
    while (!text.empty()) {
        const auto byte =
            text.size() >= 3 && text.front() == '%' ? from_hex(text.substr(1, 2)) : std::nullopt;
        const bool is_escape = byte && byte->size() == 1;
        decoded += is_escape ? static_cast<char>(byte->front()) : text.front();
        text.remove_prefix(is_escape ? 3 : 1);
    }
    return decoded;
}

Result<std::unique_ptr<Objects>> open_objects(const std::string& place) {
    if (!is_bucket(place)) return std::make_unique<FolderObjects>(place);
    return std::make_unique<BucketObjects>(TRY(bucket_of(place)));
}

}  // namespace holdfast::storage
