// How a process ends that must not continue.
#include "base/check.h"

#include <cstdio>
#include <cstdlib>
#include <string>

#include <fmt/format.h>

namespace holdfast {
namespace {

FatalHandler fatal_handler = nullptr;

}  // namespace

void set_fatal_handler(FatalHandler handler) {
    fatal_handler = handler;
}

void check_failed(std::string_view condition, std::string_view why, std::source_location where) {
    const std::string message =
        fmt::format("{}: {} ({}) at {}:{} in {}", check_failed_prefix, why, condition,
                    where.file_name(), where.line(), where.function_name());
    if (fatal_handler != nullptr) fatal_handler(message);
    std::fprintf(stderr, "%s\n", message.c_str());
    std::abort();
}

void fatal(std::string_view what) {
    const std::string message = fmt::format("fatal: {}", what);
    if (fatal_handler != nullptr) fatal_handler(message);
    std::fprintf(stderr, "%s\n", message.c_str());
    std::_Exit(70);  // EX_SOFTWARE; no destructors: nothing more may reach the disk
}

}  // namespace holdfast
