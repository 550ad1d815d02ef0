// CHECK: what must be true, also in release. Never for what a peer, client or file can cause.
#pragma once

#include <source_location>
#include <string_view>

namespace holdfast {

/// How the message of a failed CHECK starts, for code that reads the output of a dead process.
inline constexpr std::string_view check_failed_prefix = "CHECK failed";

/// Prints the broken rule and its place in the code, then aborts.
[[noreturn]] void check_failed(std::string_view condition, std::string_view why,
                               std::source_location where);

/// For a machine failure (a write or an fsync error): reports it and ends the process. The peers
/// continue, and a restart replays the journal.
[[noreturn]] void fatal(std::string_view what);

/// Called once with the message before `check_failed` and `fatal` end the process. It can flush
/// logs. In the simulator, it leaves the broken node instead of ending the process.
using FatalHandler = void (*)(std::string_view message);
void set_fatal_handler(FatalHandler handler);

}  // namespace holdfast

#define CHECK(condition, why)     \
    (static_cast<bool>(condition) \
         ? static_cast<void>(0)   \
         : ::holdfast::check_failed(#condition, why, std::source_location::current()))
