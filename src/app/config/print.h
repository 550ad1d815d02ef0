// The only way in which commands write to the terminal.
#pragma once

#include <cstdio>

#include <fmt/format.h>

namespace holdfast::app {

void print_text(std::FILE* stream, std::string_view text);

/// To standard output.
template <class... Values>
void print_out(fmt::format_string<Values...> format, Values&&... values) {
    print_text(stdout, fmt::format(format, std::forward<Values>(values)...));
}

/// To standard error.
template <class... Values>
void print_err(fmt::format_string<Values...> format, Values&&... values) {
    print_text(stderr, fmt::format(format, std::forward<Values>(values)...));
}

}  // namespace holdfast::app
