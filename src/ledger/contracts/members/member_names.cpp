// A name has no zero byte, so the first one ends it.
#include "ledger/contracts/members/member_names.h"

#include <algorithm>

#include "base/shown_text.h"
#include "chain/proposals/change.h"
#include "ledger/contracts/members/member_slots.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view member_named_event = "MemberNamed(uint64,address,string)";
constexpr uint8_t member_name_area = 23;
constexpr uint16_t member_name_slots = member_name_bytes_max / abi::word_bytes;

/// Other blanks, and signs that look like a double quote. A fixed list, as part of the rules.
bool has_misleading_character(std::string_view name) {
    constexpr std::pair<char32_t, char32_t> ranges[] = {
        {0xa0, 0xa0},     {0x2ba, 0x2ba},   {0x2dd, 0x2dd},   {0x2ee, 0x2ee},   {0x115f, 0x1160},
        {0x1680, 0x1680}, {0x2000, 0x200a}, {0x201c, 0x201f}, {0x202f, 0x202f}, {0x2033, 0x2033},
        {0x2036, 0x2036}, {0x205f, 0x205f}, {0x2800, 0x2800}, {0x3000, 0x3000}, {0x301d, 0x301f},
        {0x3164, 0x3164}, {0xff02, 0xff02}, {0xffa0, 0xffa0}};
    while (!name.empty()) {
        const Character next = first_character(name);
        if (next.bytes == 0) return true;
        for (const auto& [first, last] : ranges)
            if (next.code >= first && next.code <= last) return true;
        name.remove_prefix(next.bytes);
    }
    return false;
}

}  // namespace

Bytes encode_set_name(NodeId id, std::string_view name) {
    return abi::call_to(set_name_signature)
        .word(id.value)
        .word(2 * abi::word_bytes)
        .bytes(view_of(name))
        .take();
}

Bytes encode_name_of(NodeId id) {
    return abi::call_to(name_of_signature).word(id.value).take();
}

Reason refuse_member_name(std::string_view name) {
    if (name.size() > member_name_bytes_max) return "the name is too long";
    if (name.starts_with(' ') || name.ends_with(' ') || chain::escaped_text(name) != name ||
        has_misleading_character(name))
        return "the name is not plain text";
    return std::nullopt;
}

std::string member_name(const ReadSlot& validators, NodeId id) {
    std::string name;
    for (uint16_t field = 0; field < member_name_slots; ++field)
        name += text_of(validators(slot_key(member_name_area, id.value, field)).to_big_endian());
    return name.substr(0, name.find('\0'));
}

Reason take_name(Storage& storage, const Address& caller, NodeId id, std::string_view name) {
    if (const Reason why = refuse_member_name(name)) return why;
    Bytes padded = to_bytes(view_of(name));
    padded.resize(member_name_bytes_max);
    for (uint16_t field = 0; field < member_name_slots; ++field)
        storage.write(
            slot_key(member_name_area, id.value, field),
            number_of_bytes(ByteView(padded).subspan(field * abi::word_bytes, abi::word_bytes)));
    storage.emit(member_named_event, abi::word_of(id.value), abi::word_of(caller),
                 abi::Encoder().word(abi::word_bytes).bytes(view_of(name)).take());
    return std::nullopt;
}

}  // namespace holdfast::ledger
