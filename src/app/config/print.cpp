// Commands print through these functions.
#include "app/config/print.h"

namespace holdfast::app {

void print_text(std::FILE* stream, std::string_view text) {
    fmt::print(stream, "{}", text);
}

}  // namespace holdfast::app
