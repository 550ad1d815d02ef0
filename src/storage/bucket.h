// Objects in a bucket of S3, or of a compatible service.
#pragma once

#include "storage/objects.h"

namespace holdfast::storage {

/// What the names of its objects are added to. Errors: errc::bucket_settings.
Result<std::string> bucket_url(std::string_view place, const std::string& region);
/// `place` begins with "s3://". Errors: errc::bucket_settings.
Result<std::unique_ptr<Objects>> open_bucket(std::string_view place);

}  // namespace holdfast::storage
