// Where in the sources each instruction comes from, as the compiler of Solidity writes it.
// [Solidity docs, "Source Mappings"]
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace holdfast::dev::stack_trace {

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
