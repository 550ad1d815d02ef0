// How a request names a block, before it is looked up.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "ledger/ledger_view.h"

namespace holdfast::api {

/// `latest` and `pending` mean the same block and state, but `pending` also counts the pool. `safe`
/// and `finalized` are the same, since nothing less is safe. All are the same if executed blocks
/// are final. `earliest` is the lowest block that this node still has.
struct BlockRef {
    enum class Kind : uint8_t { latest, pending, finalized, earliest, number, hash };
    Kind kind = Kind::latest;
    Height height;
    Hash32 hash;

    /// Null: no tag.
    static std::optional<BlockRef> of_tag(std::string_view text);
    /// Null: there is no such block.
    [[nodiscard]] std::optional<Height> resolve(const ledger::LedgerView& reader) const;
};

}  // namespace holdfast::api
