// Named objects in a folder, or in a bucket of S3 or a compatible service. Backups that share equal
// parts are stored there.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace holdfast::storage {

namespace errc {
inline constexpr Errc bucket_refused{"bucket.refused"};          ///< the server refused the request
inline constexpr Errc bucket_unreachable{"bucket.unreachable"};  ///< no answer after all retries
inline constexpr Errc bucket_settings{"bucket.settings"};        ///< a name or a key is missing
}  // namespace errc

inline constexpr size_t object_bytes_max = size_t{1} << 30;

class Objects {
  public:
    virtual ~Objects() = default;
    /// All bytes are stored when this returns.
    virtual Status put(const std::string& name, ByteView bytes) = 0;
    /// Null: there is no object with that name. Errors: errc::cannot_read, errc::bucket_*.
    virtual Result<std::optional<Bytes>> get(const std::string& name) = 0;
    /// The names in `folder`, sorted and without it. Null: only a folder can list them, not a
    /// bucket. Errors: errc::cannot_read.
    virtual Result<std::optional<std::vector<std::string>>> names_in(const std::string& folder) = 0;
    /// Whether `get` finds what `put` has stored.
    [[nodiscard]] virtual bool can_read_back() const { return true; }
};

/// "s3://BUCKET/PREFIX", or a folder, which is created if necessary. The prefix is a name, not a
/// part of a URL: each character stands for itself. Keys, region and the address of another server
/// than Amazon's come from the usual variables for S3: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY,
/// AWS_SESSION_TOKEN, AWS_REGION, AWS_ENDPOINT_URL, AWS_CA_BUNDLE; and from HOLDFAST_S3_ADDRESSING.
/// Errors: errc::bucket_settings, errc::cannot_write.
Result<std::unique_ptr<Objects>> open_objects(const std::string& place);
inline bool is_bucket(std::string_view place) {
    return place.starts_with("s3://");
}

// Objects in a bucket of S3, or of a compatible service.

/// What the names of its objects are added to. Errors: errc::bucket_settings.
Result<std::string> bucket_url(std::string_view place, const std::string& region);
/// `place` begins with "s3://". Errors: errc::bucket_settings.
Result<std::unique_ptr<Objects>> open_bucket(std::string_view place);

}  // namespace holdfast::storage
