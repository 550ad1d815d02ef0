// Runs the compiler that the operator names, with a limit on its time and its output.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc no_compiler{"contract.no_compiler"};
}  // namespace errc

/// What `PROGRAM --standard-json` prints for this input. No shell is used. Errors:
/// errc::no_compiler.
Result<std::string> run_compiler(const std::string& program, std::string_view input,
                                 uint64_t timeout_ms);

}  // namespace holdfast::app
