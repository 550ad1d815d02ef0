// Where a private block comes from: the engine stores this with the block, and a restart continues
// from it.
#pragma once

#include "base/codec.h"
#include "base/number.h"
#include "private/group/host.h"

namespace holdfast::group {

/// All that is needed to continue reading after a private block, without the posts before it.
struct Checkpoint {
    TxPosition place;  ///< of the post with the block's payload
    /// The hash of the shared block with that post. If the shared ledger has another hash there, it
    /// has gone back, and this private block may be lost.
    Hash32 block_hash;
    TxPosition key;  ///< of the post with the key that opens it
    /// The newest private block when that key came into force. The members after it have the key.
    Height key_height;
    bool is_key_shown = false;  ///< see sealing::KeyRecord
    bool operator==(const Checkpoint&) const = default;
};
void fields(auto& codec, Like<TxPosition> auto& it) {
    codec(it.block, it.index);
}
void fields(auto& codec, Like<Checkpoint> auto& it) {
    codec(it.place, it.block_hash, it.key, it.key_height, it.is_key_shown);
}

}  // namespace holdfast::group
