// Forecasts how a change of members moves the pieces of old blocks, before the operators vote.
#pragma once

#include <string>
#include <vector>

#include "archive/coding.h"
#include "ledger/contracts/members/member_notes.h"

namespace holdfast::app {

struct ArchiveShape {
    uint64_t ranges = 0, bytes = 0;  ///< of all old blocks, before they are cut
    archive::Code code;              ///< with which they were cut
    [[nodiscard]] uint64_t piece_bytes() const {
        return ranges == 0 || code.needed == 0 ? 0 : bytes / ranges / code.needed;
    }
};
struct KeeperForecast {
    ledger::MemberNote note;
    uint64_t now = 0, then = 0;  ///< pieces
    std::string why_none;        ///< why it gets none; otherwise empty
};
struct ArchivePlan {
    std::vector<KeeperForecast> keepers;  ///< by id, with the members that leave
    uint64_t moved = 0;                   ///< pieces that get another keeper
    uint64_t pieces = 0;                  ///< all
    /// How many members may be lost then, whichever they are. At 0 no node deletes its old blocks.
    uint64_t may_lose = 0;
};
/// A warning if the members would have too little capacity, as in `then`; otherwise empty.
std::string low_capacity_warning(const archive::Code& code,
                                 const std::vector<ledger::MemberNote>& then);
ArchivePlan plan_archive(const ArchiveShape& shape, const std::vector<ledger::MemberNote>& now,
                         const std::vector<ledger::MemberNote>& then);

}  // namespace holdfast::app
