// The epochs of Byzantine agreement: which heights are in one, and which members take turns.
#pragma once

#include <vector>

#include "base/number.h"
#include "chain/genesis/schedule.h"
#include "chain/members/member.h"

namespace holdfast::chain {

/// The epoch of the block at `height`. The one at height `epoch_blocks` is the last of epoch 0.
inline uint64_t epoch_of(Height height, uint64_t epoch_blocks) {
    return height.value == 0 ? 0 : (height.value - 1) / epoch_blocks;
}
/// The epoch of the block after the one at `height`.
inline uint64_t epoch_after(Height height, uint64_t epoch_blocks) {
    return height.value / epoch_blocks;
}
/// The last block of the epoch of the block after the one at `height`.
inline Height last_of_epoch_after(Height height, uint64_t epoch_blocks) {
    return Height((epoch_after(height, epoch_blocks) + 1) * epoch_blocks);
}
/// Executing such a block computes the members of the next epoch.
inline bool is_boundary(Height height, uint64_t epoch_blocks) {
    return height.value > 0 && height.value % epoch_blocks == 0;
}
/// Views of an epoch count from 1.
inline constexpr uint64_t first_view = 1;

inline std::vector<ProposerWeight> turns_of(const MemberSet& set) {
    std::vector<ProposerWeight> turns;
    turns.reserve(set.members.size());
    for (const Member& member : set.members) turns.push_back({member.id, member.weight});
    return turns;
}

}  // namespace holdfast::chain
