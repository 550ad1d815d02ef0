// The code of a contract as the compiler wrote it, its source map, and whether other code was made
// of it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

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

// Where in the sources each instruction comes from, as the compiler of Solidity writes it.
// [Solidity docs, "Source Mappings"]

/// A part of a source file.
struct SourceRange {
    int32_t file = -1;  ///< the compiler's number for it; -1: code that the compiler added
    uint32_t begin = 0, size = 0;  ///< in bytes

    bool operator==(const SourceRange&) const = default;
};

enum class Jump : uint8_t { other, into_function, out_of_function };

struct Origin {
    SourceRange place;
    Jump jump = Jump::other;
    bool operator==(const Origin&) const = default;
};

/// One for each instruction. Null: malformed, or more than `count_max`.
std::optional<std::vector<Origin>> read_source_map(std::string_view text, size_t count_max);

}  // namespace holdfast::dev::stack_trace
