// Reads the segments of a tail in order, and fetches the next ones meanwhile. A day has up to
// 86,400 of them, and a request to a bucket takes far longer than the replay of a small one.
#pragma once

#include "app/backup/continuous_place.h"

namespace holdfast::app {

/// Calls `take` for the segments from 1 to `last`, up to the first error, on the caller's thread.
/// It gets their contents as open_stored_segment returns them; or nothing, if `identities` is null.
/// Errors: those of get_segment, of open_stored_segment, and of `take`.
Status each_segment(const std::string& place, const TailFolder& folder, uint64_t last,
                    const age::Identities* identities,
                    const std::function<Status(ByteView content)>& take);

}  // namespace holdfast::app
