// Source maps of Solidity: what is read means the same if each entry is written in full.
#include <cstdint>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/check.h"
#include "dev/stack_trace/compiled_code.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    namespace trace = holdfast::dev::stack_trace;
    const auto origins = trace::read_source_map(holdfast::text_of({data, size}), size + 1);
    if (!origins) return 0;
    std::string text;
    for (const trace::Origin& origin : *origins) {
        const trace::SourceRange& place = origin.place;
        const char jump = "-io"[static_cast<size_t>(origin.jump)];
        fmt::format_to(std::back_inserter(text), "{}{}:{}:{}:{}", text.empty() ? "" : ";",
                       place.begin, place.size, place.file, jump);
    }
    CHECK(trace::read_source_map(text, size + 1) == origins, "an entry has one meaning");
    return 0;
}
