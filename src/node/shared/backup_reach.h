// How far a node's continuous backup reaches (node/backup/README.md).
#pragma once

#include "base/codec.h"

namespace holdfast::node {

struct BlockId {
    Height height;
    Hash32 hash;
    bool operator==(const BlockId&) const = default;
};

/// What a restore of the backup would give at least. No block is missing below `newest`.
struct BackupReach {
    Hash32 instance;    ///< of the block after `newest`: chain/members/recovery.h
    BlockId certified;  ///< with proof of work: final
    BlockId newest;     ///< executed, and perhaps without a certificate
    bool operator==(const BackupReach&) const = default;
};

void fields(auto& codec, Like<BlockId> auto& it) {
    codec(it.height, it.hash);
}
void fields(auto& codec, Like<BackupReach> auto& it) {
    codec(it.instance, it.certified, it.newest);
    codec.expect([&] { return it.certified.height <= it.newest.height; });
}

}  // namespace holdfast::node
