// The codec of vitals. Their tag is the last one, far from those of the node's own messages.
#include "node/shared/vitals.h"

#include "base/codec.h"
#include "node/shared/messages.h"

namespace holdfast::node {
namespace {

constexpr uint8_t vitals_tag = 255;
static_assert(std::variant_size_v<Message> <= vitals_tag);

void vitals_fields(auto& codec, Vitals& it) {
    auto clock = static_cast<uint64_t>(it.clock_ahead_ms);
    codec(it.head, it.is_catching_up, it.disk_free_bytes, it.is_disk_low, clock);
    it.clock_ahead_ms = static_cast<int64_t>(clock);
    codec.one_of(it.leaving, Leaving::no, Leaving::failed);
    for (std::string* text : {&it.api, &it.config, &it.data})
        codec.bytes(*text, Vitals::text_bytes_max);
    codec(it.disk_lacking_bytes);
}

}  // namespace

Buffer encode_vitals(Vitals vitals) {
    for (std::string* text : {&vitals.api, &vitals.config, &vitals.data})
        if (text->size() > Vitals::text_bytes_max) text->clear();
    ByteWriter out(Vitals::text_bytes_max);
    out.u8(vitals_tag);
    vitals_fields(out, vitals);
    return make_buffer(out.take());
}

std::optional<Vitals> decode_vitals(ByteView message) {
    if (message.empty() || message.front() != vitals_tag) return std::nullopt;
    ByteReader in(message.subspan(1));
    Vitals vitals;
    vitals_fields(in, vitals);
    // The lowest number has no absolute value.
    if (in.failed() || vitals.clock_ahead_ms == INT64_MIN) return std::nullopt;
    return vitals;
}

}  // namespace holdfast::node
