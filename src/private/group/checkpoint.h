// Where a private block comes from: the engine stores this with the block, and a restart continues
// from it.
#pragma once

#include "base/codec.h"
#include "base/number.h"
#include "private/group/host.h"

namespace holdfast::group {

struct Checkpoint {
    TxPosition place;           ///< of the payload
    Hash32 block_hash;          ///< of its block, in case the shared ledger goes back
    TxPosition key;             ///< of the post with the key that opens it
    Height key_height;          ///< the newest private block when that key came into force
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
