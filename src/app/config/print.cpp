// Escapes in the same way for a file or a pipe: its text may reach a terminal later.
#include "app/config/print.h"

namespace holdfast::app {

void print_text(std::FILE* stream, std::string_view text) {
    fmt::print(stream, "{}", shown_lines(text));
}

void print_over_line(std::string_view line) {
    fmt::print(stderr, "\r{}", shown_line(line));
}

bool printing::has_own_line(fmt::string_view format, size_t field) {
    const std::string_view text(format.data(), format.size());
    size_t at = text.find('{');
    for (; field > 0 && at != std::string_view::npos; --field) at = text.find('{', at + 1);
    if (at == std::string_view::npos) return false;
    const std::string_view line = text.substr(text.rfind('\n', at) + 1);
    return line.find_first_not_of("{}") == line.find('\n');
}

}  // namespace holdfast::app
