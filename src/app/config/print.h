// The only way in which commands write to the terminal, as scripts/check_printing.py checks. It
// escapes invisible characters and broken UTF-8, so callers pass on text as they have received it.
#pragma once

#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "base/shown_text.h"

namespace holdfast::app {

/// Keeps all line ends. So where `text` was put together, each part of it that another party chose
/// needs `shown_line` or `quoted_text`.
void print_text(std::FILE* stream, std::string_view text);
/// Writes over the current line of standard error, which must be a terminal.
void print_over_line(std::string_view line);

namespace printing {

/// Whether the line of `format` with this field has nothing but fields.
bool has_own_line(fmt::string_view format, size_t field);

/// fmt 9 has only the conversion, which fmt 12 deprecates.
template <class Format>
fmt::string_view text_of(const Format& format) {
    if constexpr (requires { format.get(); })
        return format.get();
    else
        return format;
}

template <class Value>
decltype(auto) shown_value(Value&& value, bool keeps_lines) {
    if constexpr (std::is_convertible_v<Value, std::string_view>)
        return keeps_lines ? shown_lines(value) : shown_line(value);
    else
        return std::forward<Value>(value);
}

template <size_t... Field, class... Values>
void print_to(std::FILE* stream, fmt::string_view format, std::index_sequence<Field...>,
              Values&&... values) {
    print_text(stream,
               fmt::format(fmt::runtime(format), shown_value(std::forward<Values>(values),
                                                             has_own_line(format, Field))...));
}

}  // namespace printing

/// To standard output. A value within a line of `format` cannot begin another line: its line ends
/// are escaped. A value that has a line to itself, as in "{}\n", is a report and keeps them.
template <class... Values>
void print_out(fmt::format_string<Values...> format, Values&&... values) {
    printing::print_to(stdout, printing::text_of(format), std::index_sequence_for<Values...>{},
                       std::forward<Values>(values)...);
}

/// The same, to standard error.
template <class... Values>
void print_err(fmt::format_string<Values...> format, Values&&... values) {
    printing::print_to(stderr, printing::text_of(format), std::index_sequence_for<Values...>{},
                       std::forward<Values>(values)...);
}

}  // namespace holdfast::app
