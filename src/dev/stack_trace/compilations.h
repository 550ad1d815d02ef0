// The results of the compiler that clients have sent. Thread-safe.
#pragma once

#include <atomic>
#include <deque>
#include <memory>

#include "base/mutex.h"
#include "dev/stack_trace/compilation.h"

namespace holdfast::dev::stack_trace {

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
