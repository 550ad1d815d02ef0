// A contract that creates others has their metadata in the middle of its code, so all of the code
// is searched.
#include "dev/stack_trace/compiled_code.h"

namespace holdfast::dev::stack_trace {

bool CompiledCode::is_in(ByteView code, bool allows_suffix) const {
    if (bytes.empty() || code.size() < bytes.size()) return false;
    if (code.size() > bytes.size() && !allows_suffix) return false;
    const auto is_same = [&](size_t begin, size_t end) {
        return begin >= end ||
               equal(ByteView(bytes).subspan(begin, end - begin), code.subspan(begin, end - begin));
    };
    size_t at = 0;
    for (const Hole& hole : holes) {
        if (!is_same(at, hole.at)) return false;
        at = std::max(at, hole.at + hole.size);
    }
    return is_same(at, bytes.size());
}

std::vector<CompiledCode::Hole> usual_holes(ByteView code) {
    // The name of the hash in CBOR, and the beginning of the hash: its type and size.
    struct Marker {
        std::string_view text;
        size_t hash_bytes;
    };
    static constexpr auto markers = std::to_array<Marker>({{"\x64ipfs\x58\x22", 34},
                                                           {"\x65"
                                                            "bzzr1\x58\x20",
                                                            32},
                                                           {"\x65"
                                                            "bzzr0\x58\x20",
                                                            32}});
    std::vector<CompiledCode::Hole> holes;
    constexpr uint8_t push20 = 0x73;
    if (code.size() > Address::size_bytes && code[0] == push20 &&
        Address::from(code.subspan(1, Address::size_bytes))->is_zero())
        holes.push_back({1, Address::size_bytes});
    const std::string_view text = text_of(code);
    for (const Marker& marker : markers)
        for (size_t at = text.find(marker.text); at != std::string_view::npos;
             at = text.find(marker.text, at + 1)) {
            const size_t begin = at + marker.text.size();
            holes.push_back({begin, std::min(marker.hash_bytes, text.size() - begin)});
        }
    return holes;
}

}  // namespace holdfast::dev::stack_trace
