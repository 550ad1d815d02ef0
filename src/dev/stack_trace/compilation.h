// What is kept of one run of the compiler: enough to name the line that an instruction comes from,
// without the sources themselves.
#pragma once

#include <map>

#include <boost/json/fwd.hpp>

#include "base/result.h"
#include "dev/stack_trace/compiled_code.h"
#include "dev/stack_trace/source_map.h"

namespace holdfast::dev::stack_trace {

namespace errc {
/// It is not what the compiler reads and writes, or lacks a part that is needed.
inline constexpr Errc bad_compilation{"dev.bad_compilation"};
}  // namespace errc

/// A function, a modifier, or a public variable with the function that reads it.
struct Function {
    SourceRange place;
    std::string name;
    bool is_free = false;  ///< outside contracts
    bool is_modifier = false;

    bool operator==(const Function&) const = default;
};

struct Source {
    std::string name;
    std::vector<uint32_t> line_ends = {};
    std::vector<Function> functions = {};  ///< by place: they do not overlap
    std::vector<SourceRange> contracts = {};

    [[nodiscard]] size_t line_of(const SourceRange& place) const;  ///< from 1 on
    /// Null if it is in none.
    [[nodiscard]] const Function* enclosing_function(const SourceRange& place) const;
    /// Whether it is a whole function: no statement is there.
    [[nodiscard]] bool is_definition(const SourceRange& place) const;
    bool operator==(const Source&) const = default;
};

struct Contract {
    std::string name;
    std::map<std::string, std::string> methods = {};  ///< names by selector, in hex
    CompiledCode creation = {}, runtime = {};
    bool operator==(const Contract&) const = default;
};

/// `error Name(types)`. A type that has no short form is empty.
struct CustomError {
    std::string name;
    std::vector<std::string> types = {};
    bool operator==(const CustomError&) const = default;
};

struct Compilation {
    std::map<int32_t, Source> sources;  ///< by the compiler's number
    std::vector<Contract> contracts;
    std::map<std::string, CustomError> errors;  ///< by selector, in hex

    [[nodiscard]] const Source* source_of(const SourceRange& place) const;
    [[nodiscard]] size_t size_bytes() const;  ///< about what it takes in memory
    bool operator==(const Compilation&) const = default;
};

/// Reads the compiler's standard JSON. Errors: errc::bad_compilation.
Result<Compilation> read_compilation(const boost::json::value& input,
                                     const boost::json::value& output);

}  // namespace holdfast::dev::stack_trace
