// The code of a contract, as the compiler wrote it, and whether other code was made of it.
#pragma once

#include <string>

#include "base/bytes.h"

namespace holdfast::dev::stack_trace {

struct CompiledCode {
    /// A part that differs between copies of the same contract.
    struct Hole {
        size_t at = 0, size = 0;
        auto operator<=>(const Hole&) const = default;
    };

    Bytes bytes;
    std::vector<Hole> holes;  ///< in ascending order, within the bytes
    std::string source_map;

    /// Whether `code` is the same, except for the holes. `allows_suffix`: arguments can follow.
    [[nodiscard]] bool is_in(ByteView code, bool allows_suffix) const;
    bool operator==(const CompiledCode&) const = default;
};

/// The hashes of metadata, which change with each comment in the sources, and the address that a
/// library compares with its own. [Solidity docs, "Contract Metadata", "Call Protection"]
std::vector<CompiledCode::Hole> usual_holes(ByteView code);

}  // namespace holdfast::dev::stack_trace
