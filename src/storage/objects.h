// Named objects in a folder, or in a bucket of S3 or a compatible service. Backups that share equal
// parts are stored there.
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

namespace errc {
inline constexpr Errc bucket_refused{"bucket.refused"};          ///< the server refused the request
inline constexpr Errc bucket_unreachable{"bucket.unreachable"};  ///< no answer after all retries
inline constexpr Errc bucket_settings{"bucket.settings"};        ///< a name or a key is missing
}  // namespace errc

inline constexpr size_t object_bytes_max = size_t{1} << 30;

/// Not thread-safe: each thread opens the place for itself.
class Objects {
  public:
    virtual ~Objects() = default;
    /// All bytes are stored when this returns.
    virtual Status put(const std::string& name, ByteView bytes) = 0;
    /// Like `put`, but it never replaces an object. False: the name is taken by other bytes. So a
    /// call with an unknown outcome can be repeated. Of two writers at the same moment, one wins
    /// in a folder, and in a bucket that knows conditional writes. Other places are only checked
    /// before the write.
    virtual Result<bool> put_new(const std::string& name, ByteView bytes);
    /// Null: there is no object with that name. Errors: errc::cannot_read, errc::bucket_*.
    virtual Result<std::optional<Bytes>> get(const std::string& name) = 0;
    /// The names in `folder`, sorted and without it. Null: only a folder can list them, not a
    /// bucket. Errors: errc::cannot_read.
    virtual Result<std::optional<std::vector<std::string>>> names_in(const std::string& folder) = 0;
    /// Removes the object with this name, if there is one. Errors: errc::cannot_write,
    /// errc::bucket_*.
    virtual Status remove(const std::string& name);
    /// Removes all objects below `folder`, which must not be empty. After an error, some are left.
    /// Errors: the same.
    virtual Status remove_all(const std::string& folder);
    /// Whether `get` finds what `put` has stored.
    [[nodiscard]] virtual bool can_read_back() const { return true; }
};

/// How long a place may keep its caller waiting.
struct RequestLimits {
    /// For each request to a bucket, with pauses of 1, 2, 4 and more seconds between them.
    int attempts = 5;
    /// An attempt ends when nothing has moved for so long.
    std::chrono::seconds stall_timeout = 60s;
    /// Called on the thread that waits, at least once a second. Once it is true, each call ends
    /// with an error. Only a call into a file system that hangs cannot be interrupted. Null: never.
    std::function<bool()> is_stopping = {};
};

/// "s3://BUCKET/PREFIX", or a folder, which is created if necessary. The prefix is a name, not a
/// part of a URL: each character stands for itself. Keys, region and the address of another server
/// than Amazon's come from the usual variables for S3: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY,
/// AWS_SESSION_TOKEN, AWS_REGION, AWS_ENDPOINT_URL, AWS_CA_BUNDLE; and from HOLDFAST_S3_ADDRESSING.
/// Errors: errc::bucket_settings, errc::cannot_write.
Result<std::unique_ptr<Objects>> open_objects(const std::string& place, RequestLimits limits = {});
/// The objects below `folder`, as a place of their own. `whole` must outlive the result.
std::unique_ptr<Objects> objects_in(Objects& whole, std::string folder);
inline bool is_bucket(std::string_view place) {
    return place.starts_with("s3://");
}

// Objects in a bucket of S3, or of a compatible service.

/// What the names of its objects are added to. Errors: errc::bucket_settings.
Result<std::string> bucket_url(std::string_view place, const std::string& region);
/// `place` begins with "s3://". Errors: errc::bucket_settings.
Result<std::unique_ptr<Objects>> open_bucket(std::string_view place, RequestLimits limits = {});

}  // namespace holdfast::storage
