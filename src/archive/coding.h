// Bytes as pieces, of which any `needed` restore the whole: Reed-Solomon, by ISA-L. The pieces
// depend on these bytes alone.
#pragma once

#include <optional>
#include <vector>

#include "base/bytes.h"
#include "chain/genesis/genesis.h"

namespace holdfast::archive {

struct Code {
    size_t needed = 0;  ///< any this many pieces restore the whole
    size_t pieces = 0;
    bool operator==(const Code&) const = default;
    /// How many pieces may be lost.
    [[nodiscard]] size_t spare() const { return pieces - needed; }
};

/// To repair one piece reads this many at most.
inline constexpr size_t needed_max = 8;
inline constexpr size_t pieces_max = 128;

/// The pieces can lose one more than the ledger can lose members and keep working. Null: with so
/// few members, each would have to keep a copy, and they do that anyway.
std::optional<Code> code_for(const chain::MemberSet& members, chain::EngineKind engine);

/// How many members may be lost, whichever they are, while enough pieces are left. `holders` names
/// a member once for each of its pieces. Null: too few pieces are left already.
std::optional<size_t> losses_survived(std::vector<NodeId> holders, size_t needed);

/// All have the same size, the last ones with zeros at the end.
std::vector<Bytes> cut(ByteView whole, const Code& code);
/// Restores the whole from pieces in their places. Null: there are too few of the right size.
std::optional<Bytes> join(const std::vector<std::optional<Bytes>>& pieces, const Code& code,
                          size_t whole_bytes);

}  // namespace holdfast::archive
