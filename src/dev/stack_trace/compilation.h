// What is kept of one run of the compiler: enough to name the line that an instruction comes from,
// without the sources themselves.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <memory>

#include <boost/json/fwd.hpp>

#include "base/mutex.h"
#include "base/result.h"
#include "dev/stack_trace/compiled_code.h"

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

namespace errc {
inline constexpr Errc compilation_too_large{"dev.compilation_too_large"};  ///< see kept_bytes_max
}  // namespace errc

/// Of all results together. The oldest make room for new ones.
inline constexpr size_t kept_bytes_max = size_t{64} << 20;

/// Code that runs, and what it was compiled from.
struct Compiled {
    std::shared_ptr<const Compilation> compilation;
    const Contract* contract = nullptr;  ///< in the compilation
    const CompiledCode* code = nullptr;  ///< the same
};

/// The results of the compiler that clients have sent. Thread-safe.
class Compilations {
  public:
    /// Errors: those of read_compilation, errc::compilation_too_large.
    Status add(const boost::json::value& input, const boost::json::value& output);
    /// The newest with this code. Null: none.
    [[nodiscard]] std::optional<Compiled> find(ByteView code, bool creates) const;
    /// The error that begins with this selector. Null: none.
    [[nodiscard]] std::optional<CustomError> find_error(ByteView output) const;
    [[nodiscard]] bool empty() const { return is_empty_; }

  private:
    mutable Mutex mutex_;
    std::deque<std::shared_ptr<const Compilation>> kept_ GUARDED_BY(mutex_);  ///< the newest first
    std::atomic<bool> is_empty_ = true;
};

}  // namespace holdfast::dev::stack_trace
