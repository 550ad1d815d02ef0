// Writes JSON text directly into a string.
#include "api/wire/json.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>

#include <fmt/format.h>

#include "base/saved_text.h"

namespace holdfast::api {

namespace {

/// Lengthens `out` with one check of its capacity, and lets `write` fill the new bytes.
void append_with(std::string& out, size_t bytes, const auto& write) {
    const size_t start = out.size();
    out.resize_and_overwrite(start + bytes, [&](char* text, size_t /*size*/) {
        write(text + start);
        return start + bytes;
    });
}

char hex_digit(uint8_t nibble) {
    return static_cast<char>(nibble + (nibble < 10 ? '0' : 'a' - 10));
}

/// Most of the output is hex. Without a table, compilers use vectors.
char* write_hex(char* to, ByteView bytes) {
    for (const uint8_t byte : bytes) {
        *to++ = hex_digit(byte >> 4);
        *to++ = hex_digit(byte & 15);
    }
    return to;
}

void append_number(std::string& out, uint64_t value, int base) {
    std::array<char, 20> text{};
    const auto [end, error] = std::to_chars(text.data(), text.data() + text.size(), value, base);
    out.append(std::string_view(text.data(), end));
}

void append_escaped(std::string& out, std::string_view value) {
    const bool pass_high_bytes = !not_utf8(value);
    for (const char c : value) {
        const auto byte = static_cast<uint8_t>(c);
        if (c == '"' || c == '\\') {
            out.push_back('\\');
            out.push_back(c);
        } else if (byte < 0x20) {
            fmt::format_to(std::back_inserter(out), "\\u{:04x}", byte);
        } else if (byte >= 0x80 && !pass_high_bytes) {
            out.push_back('?');
        } else {
            out.push_back(c);
        }
    }
}

}  // namespace

void JsonOut::separate() {
    if (comma_) out_.push_back(',');
    comma_ = true;
}

JsonOut& JsonOut::object() {
    separate();
    out_.push_back('{');
    comma_ = false;
    return *this;
}

JsonOut& JsonOut::end_object() {
    out_.push_back('}');
    comma_ = true;
    return *this;
}

JsonOut& JsonOut::array() {
    separate();
    out_.push_back('[');
    comma_ = false;
    return *this;
}

JsonOut& JsonOut::end_array() {
    out_.push_back(']');
    comma_ = true;
    return *this;
}

JsonOut& JsonOut::key(std::string_view name) {
    separate();
    append_with(out_, name.size() + 3, [name](char* to) {
        *to++ = '"';
        std::copy_n("\":", 2, std::ranges::copy(name, to).out);
    });
    comma_ = false;
    return *this;
}

JsonOut& JsonOut::null() {
    return raw("null");
}

JsonOut& JsonOut::boolean(bool value) {
    return raw(value ? "true" : "false");
}

JsonOut& JsonOut::number(uint64_t value) {
    separate();
    append_number(out_, value, 10);
    return *this;
}

JsonOut& JsonOut::number(double value) {
    separate();
    fmt::format_to(std::back_inserter(out_), "{}", value);
    return *this;
}

JsonOut& JsonOut::text(std::string_view value) {
    separate();
    out_.push_back('"');
    append_escaped(out_, value);
    out_.push_back('"');
    return *this;
}

JsonOut& JsonOut::data(ByteView bytes) {
    separate();
    append_with(out_, 2 * bytes.size() + 4,
                [bytes](char* to) { *write_hex(std::copy_n("\"0x", 3, to), bytes) = '"'; });
    return *this;
}

JsonOut& JsonOut::quantity(uint64_t value) {
    separate();
    out_.append("\"0x");
    append_number(out_, value, 16);
    out_.push_back('"');
    return *this;
}

JsonOut& JsonOut::quantity(const U256& value) {
    if (value.fits_u64()) return quantity(value.low64());
    separate();
    out_.push_back('"');
    out_.append(value.to_hex_quantity());
    out_.push_back('"');
    return *this;
}

JsonOut& JsonOut::raw(std::string_view json) {
    separate();
    out_.append(json);
    return *this;
}

std::string json_text(std::string_view value) {
    return JsonOut().text(value).take();
}

std::string json_data(ByteView bytes) {
    return JsonOut(2 * bytes.size() + 4).data(bytes).take();
}

std::string json_quantity(uint64_t value) {
    return JsonOut().quantity(value).take();
}

std::string json_quantity(const U256& value) {
    return JsonOut().quantity(value).take();
}

}  // namespace holdfast::api
