// What remains of the agreement after a quorum is lost permanently. Each engine reads the remaining
// journals by its own rule, and finds everything that any of them helped to decide.
#pragma once

#include <functional>
#include <span>

#include "consensus/engine.h"

namespace holdfast::consensus {

namespace errc {
/// The journals start after the base: a store with a newer block is needed.
inline constexpr Errc salvage_gap{"salvage.gap"};
}  // namespace errc

/// What to do if something was decided on top of a part that is missing.
enum class GapPolicy : uint8_t {
    refuse,  ///< another store may have it
    accept,  ///< none has: the ledger continues from before it
};

using JournalRecords = std::vector<JournalRecord>;

struct Ordered {
    Buffer payload;
    Origin origin;
    /// Signatures of a quorum prove that it was decided. Only engines for dishonest members set it.
    bool is_final = false;
};

/// The payloads after `base.applied`, one for each height: all that may have been decided with the
/// help of these journals, and perhaps some that were not. With epochs, up to the end of one: the
/// next voters are known only after its execution. Pure. Errors: errc::salvage_gap.
using Salvage = std::function<Result<std::vector<Ordered>>(
    const Base& base, std::span<const JournalRecords>, GapPolicy)>;

}  // namespace holdfast::consensus
