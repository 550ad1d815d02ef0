// Objects in a folder, and objects in a bucket.
#include "storage/objects.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <random>
#include <thread>

#include <fmt/format.h>
#include <openssl/evp.h>

#include "base/check.h"
#include "base/saved_text.h"
#include "base/web_text.h"
#include "crypto/hash.h"
#include "storage/files.h"
#include "storage/http_client.h"
#include "storage/posix.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;

Status check_running(const RequestLimits& limits, Errc code) {
    if (limits.is_stopping && limits.is_stopping()) return fail(code, "this program is stopping");
    return {};
}

/// Gives the file a name that no other has. Errors: std::errc::file_exists, and others.
std::error_code name_once(const fs::path& draft, const fs::path& path) {
    // Unlike a rename, a link is exclusive on network file systems too. Some others have no links.
    if (::link(draft.c_str(), path.c_str()) == 0) return {};
    return errno == EEXIST ? std::make_error_code(std::errc::file_exists)
                           : rename_durably(draft, path);
}

class FolderObjects final : public Objects {
  public:
    FolderObjects(fs::path folder, RequestLimits limits)
        : folder_(std::move(folder)), limits_(std::move(limits)) {}
    Status put(const std::string& name, ByteView bytes) override {
        const fs::path path = folder_ / name;
        TRY(make_folder(path.parent_path()));
        return write_file(path, bytes, 0644);
    }
    Result<bool> put_new(const std::string& name, ByteView bytes) override {
        const fs::path path = folder_ / name;
        TRY(make_folder(path.parent_path()));
        const fs::path draft = TRY(write_draft(path, bytes));
        const std::error_code error = name_once(draft, path);
        ::unlink(draft.c_str());
        if (error && error != std::errc::file_exists)
            return fail_at(errc::cannot_write, path, error);
        // Also if the name was taken: its writer may have ended before this step.
        if (!sync_folder(path.parent_path())) return fail_at(errc::cannot_write, path);
        return !error || equal(TRY(read_file(path, object_bytes_max)), bytes);
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        TRY(check_running(limits_, errc::cannot_read));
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
    Status remove(const std::string& name) override {
        const fs::path path = folder_ / name;
        std::error_code error;
        const bool was_there = fs::remove(path, error);
        if (error) return fail_at(errc::cannot_write, path, error);
        if (was_there && !sync_folder(path.parent_path())) return fail_at(errc::cannot_write, path);
        return {};
    }
    Status remove_all(const std::string& folder) override {
        CHECK(!folder.empty(), "a place is never removed as a whole");
        const fs::path path = folder_ / folder;
        if (!TRY(is_taken(path))) return {};
        // One by one, because millions of files take minutes, and the program may have to stop.
        std::error_code error;
        fs::recursive_directory_iterator at(path, error);
        while (!error && at != fs::recursive_directory_iterator()) {
            TRY(check_running(limits_, errc::cannot_write));
            if (at->is_regular_file(error)) fs::remove(at->path(), error);
            if (!error) at.increment(error);
        }
        if (!error) fs::remove_all(path, error);
        return error ? fail_at(errc::cannot_write, path, error) : Status();
    }

  private:
    Status make_folder(const fs::path& folder) {
        TRY(check_running(limits_, errc::cannot_write));
        std::error_code error;
        const bool is_new = fs::create_directories(folder, error);
        if (error) return fail_at(errc::cannot_write, folder, error);
        if ((is_new || folder != synced_) && !sync_folders_up(folder))
            return fail_at(errc::cannot_write, folder);
        synced_ = folder;
        return {};
    }
    /// A synced file next to `path`, with a name that `names_in` leaves out.
    static Result<fs::path> write_draft(const fs::path& path, ByteView bytes) {
        // Processes in containers have equal ids, also after a crash.
        std::random_device random;
        fs::path draft = fmt::format("{}.{:x}{:x}.new", path.native(), random(), random());
        const FileHandle file(::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
        if (!file) return fail_at(errc::cannot_write, path);
        if (write_all(file.fd(), bytes, 0) && ::fsync(file.fd()) == 0) return draft;
        const int number = errno;
        ::unlink(draft.c_str());
        return fail_at(errc::cannot_write, path, number);
    }

    fs::path folder_;
    RequestLimits limits_;
    fs::path synced_;  ///< the folder that was written last; its own name is durable
};

class ObjectsInFolder final : public Objects {
  public:
    ObjectsInFolder(Objects& whole, std::string folder)
        : whole_(whole), prefix_(folder.empty() ? "" : std::move(folder) + "/") {}
    Status put(const std::string& name, ByteView bytes) override {
        return whole_.put(prefix_ + name, bytes);
    }
    Result<bool> put_new(const std::string& name, ByteView bytes) override {
        return whole_.put_new(prefix_ + name, bytes);
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        return whole_.get(prefix_ + name);
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string& folder) override {
        return whole_.names_in(prefix_ + folder);
    }
    Status remove(const std::string& name) override { return whole_.remove(prefix_ + name); }
    Status remove_all(const std::string& folder) override {
        return whole_.remove_all(prefix_ + folder);
    }

  private:
    Objects& whole_;
    std::string prefix_;
};

}  // namespace

Result<bool> Objects::put_new(const std::string& name, ByteView bytes) {
    if (const auto there = TRY(get(name))) return equal(*there, bytes);
    TRY(put(name, bytes));
    return true;
}

Status Objects::remove(const std::string& name) {
    return fail(errc::cannot_write, name + ": nothing can be removed from this kind of place");
}

Status Objects::remove_all(const std::string& folder) {
    return Objects::remove(folder);
}

Result<std::unique_ptr<Objects>> open_objects(const std::string& place, RequestLimits limits) {
    if (!is_bucket(place)) return std::make_unique<FolderObjects>(place, std::move(limits));
    return open_bucket(place, std::move(limits));
}

std::unique_ptr<Objects> objects_in(Objects& whole, std::string folder) {
    return std::make_unique<ObjectsInFolder>(whole, std::move(folder));
}

// libcurl signs each request. The server's code for an error says more than its status.

namespace {

/// Signature Version 4 signs a path in one form: all bytes but "/" and the unreserved characters of
/// RFC 3986 are written as "%XX", with capitals, and for S3 only once. libcurl signs what it gets.
/// In the value of a query, "/" is written so too.
std::string encoded_path(std::string_view path, std::string_view unchanged = "/-._~") {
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
           (response.status == 400 && has_code(response, "RequestTimeout")) ||
           (response.status == 409 && has_code(response, "ConditionalRequestConflict"));
}

/// The keys in a listing, with the escapes of XML, each as an element of a request to delete it.
std::string objects_to_delete(std::string_view listing) {
    constexpr std::string_view open = "<Key>", close = "</Key>";
    std::string objects;
    for (size_t at = listing.find(open); at != std::string_view::npos;) {
        const size_t end = listing.find(close, at);
        if (end == std::string_view::npos) break;
        objects += fmt::format("<Object>{}</Key></Object>", listing.substr(at, end - at));
        at = listing.find(open, end);
    }
    return objects;
}

/// What only the operator can do about this answer; empty: nothing is known.
std::string remedy_for(const FetchedResponse& response) {
    constexpr std::string_view by_host =
        "this service wants the bucket in the host name: set HOLDFAST_S3_ADDRESSING=virtual";
    constexpr std::pair<std::string_view, std::string_view> by_code[] = {
        {"AccessDenied",
         "the keys need the rights s3:GetObject, s3:PutObject and s3:ListBucket; without the last, "
         "S3 does not say that an object is missing. Removing old months needs s3:DeleteObject"},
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
    /// `url`: up to the object's name. It ends with `prefix`, the place within the bucket.
    BucketObjects(std::string url, std::string prefix, HttpSettings settings, RequestLimits limits)
        : url_(std::move(url)),
          prefix_(std::move(prefix)),
          token_(variable("AWS_SESSION_TOKEN")),
          http_(std::move(settings)),
          limits_(std::move(limits)) {}

    Status put(const std::string& name, ByteView bytes) override {
        const auto response = TRY(send_request("PUT", name, bytes));
        return response.status < 300 ? Status() : refused(name, response);
    }
    // Amazon and MinIO refuse with 412. Older servers ignore the condition and overwrite, or refuse
    // it as not implemented. So a write looks first, until the server has shown which kind it is.
    Result<bool> put_new(const std::string& name, ByteView bytes) override {
        constexpr long precondition_failed = 412, not_implemented = 501;
        if (knows_conditions_ == false) return Objects::put_new(name, bytes);
        if (!knows_conditions_)
            if (const auto there = TRY(get(name))) return equal(*there, bytes);
        const auto put_if_new = [&] {
            return send_request("PUT", name, bytes, "If-None-Match: *");
        };
        const auto response = TRY(put_if_new());
        if (response.status == not_implemented) {
            knows_conditions_ = false;
            return Objects::put_new(name, bytes);
        }
        if (response.status == precondition_failed) {
            knows_conditions_ = true;
            // An earlier attempt may have succeeded without a response.
            const auto there = TRY(get(name));
            if (!there) return refused(name, response);
            return equal(*there, bytes);
        }
        if (response.status >= 300) return refused(name, response);
        if (!knows_conditions_)
            if (const auto again = put_if_new())
                knows_conditions_ = again->status == precondition_failed;
        return true;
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
    Status remove(const std::string& name) override {
        const auto response = TRY(send_request("DELETE", name, {}));
        const bool is_gone = response.status < 300 || has_code(response, "NoSuchKey");
        return is_gone ? Status() : refused(name, response);
    }
    // A listing has up to a thousand keys, and one request deletes as many. The parameters of a
    // query are signed in the order of their names.
    Status remove_all(const std::string& folder) override {
        CHECK(!folder.empty(), "a place is never removed as a whole");
        const std::string bucket = url_.substr(0, url_.size() - encoded_path(prefix_).size());
        const std::string list = fmt::format("{}?list-type=2&prefix={}", bucket,
                                             encoded_path(prefix_ + folder + "/", "-._~"));
        for (std::string deleted;;) {
            const auto listing = TRY(send_to("GET", list, folder, {}));
            if (listing.status >= 300) return refused(folder, listing);
            std::string objects = objects_to_delete(text_of(listing.body));
            if (objects.empty()) return {};
            if (objects == deleted)
                return fail(errc::bucket_refused,
                            fmt::format("{}{}: deleted objects are still listed", url_, folder));
            const std::string request = "<Delete><Quiet>true</Quiet>" + objects + "</Delete>";
            const auto response =
                TRY(send_to("POST", bucket + "?delete=", folder, view_of(request)));
            if (response.status >= 300 || text_of(response.body).contains("<Error>"))
                return refused(folder, response);
            deleted = std::move(objects);
        }
    }

  private:
    Result<FetchedResponse> send_request(const char* method, const std::string& name, ByteView body,
                                         std::string_view condition = {}) {
        return send_to(method, url_ + encoded_path(name), name, body, condition);
    }
    /// Repeats the request if the server is busy or cannot be reached. `name`: for messages.
    Result<FetchedResponse> send_to(std::string_view method, const std::string& url,
                                    const std::string& name, ByteView body,
                                    std::string_view condition = {}) {
        // The signature covers this hash, so the content cannot be changed in transit.
        std::vector<std::string> headers{
            "Content-Type: application/octet-stream",
            "x-amz-content-sha256: " + to_hex(crypto::sha256(body).view())};
        if (!token_.empty()) headers.push_back("x-amz-security-token: " + token_);
        if (!condition.empty()) headers.emplace_back(condition);
        if (method == "PUT" || method == "POST")
            if (auto md5 = content_md5(body)) headers.push_back(std::move(*md5));
        for (int attempt = 1;; ++attempt) {
            TRY(check_running(limits_, errc::bucket_unreachable));
            auto response = http_.send_request(std::string(method).c_str(), url, headers, body);
            if (response && !is_passing(*response)) return response;
            const Errc cause = response ? errc::http_no_response : response.error().code;
            if (cause != errc::http_no_response || attempt >= limits_.attempts)
                return fail(
                    cause == errc::http_too_large ? errc::cannot_read : errc::bucket_unreachable,
                    fmt::format("{}{}: {}", url_, name,
                                response ? fmt::format("HTTP {}", response->status)
                                         : response.error().detail));
            pause(std::chrono::seconds(1 << (attempt - 1)));
        }
    }
    void pause(Duration time) const {
        constexpr Duration step = 100ms;
        for (; time > Duration{} && check_running(limits_, errc::bucket_unreachable); time -= step)
            std::this_thread::sleep_for(step);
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

    std::string url_, prefix_, token_;
    HttpClient http_;
    RequestLimits limits_;
    std::optional<bool> knows_conditions_;  ///< null: the server has not shown it yet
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

Result<std::unique_ptr<Objects>> open_bucket(std::string_view place, RequestLimits limits) {
    const std::string region = variable("AWS_REGION", variable("AWS_DEFAULT_REGION", "us-east-1"));
    std::string url = TRY(bucket_url(place, region));
    HttpSettings settings{.response_bytes_max = object_bytes_max,
                          .stall_timeout = limits.stall_timeout,
                          .ca_variables = {"AWS_CA_BUNDLE"},
                          .aws_scope = fmt::format("aws:amz:{}:s3", region),
                          .aws_key = variable("AWS_ACCESS_KEY_ID"),
                          .aws_secret = variable("AWS_SECRET_ACCESS_KEY"),
                          .is_stopping = limits.is_stopping};
    if (settings.aws_key.empty() || settings.aws_secret.empty())
        return fail(errc::bucket_settings,
                    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, as for every program for S3");
    while (place.ends_with('/')) place.remove_suffix(1);
    const size_t slash = place.find('/', std::string_view("s3://").size());
    std::string prefix =
        slash == std::string_view::npos ? "" : std::string(place.substr(slash + 1)) + "/";
    return std::make_unique<BucketObjects>(std::move(url), std::move(prefix), std::move(settings),
                                           std::move(limits));
}

}  // namespace holdfast::storage
