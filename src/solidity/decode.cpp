// Decodes data by its types. Offsets may point anywhere, also in circles. But each step descends
// into a type or adds a value, and both are limited.
#include <ranges>

#include <fmt/format.h>

#include "base/saved_text.h"
#include "base/u256.h"
#include "solidity/abi.h"

namespace holdfast::solidity {
namespace {

constexpr size_t selector_bytes = 4, path_bytes_max = 256;

/// An encoded value whose head is at `at` in `frame`. Its offset counts from the start of `frame`.
struct Place {
    const Type* type = nullptr;
    std::string name;
    ByteView frame;
    size_t at = 0;
};

/// An offset or a length. Null: it cannot be one within `frame`.
std::optional<size_t> size_at(ByteView frame, size_t at) {
    if (at + word_bytes > frame.size()) return std::nullopt;
    const U256 number = *U256::from_big_endian(frame.subspan(at, word_bytes));
    return number > U256(frame.size()) ? std::nullopt : std::optional(number.low64());
}

bool is_all(ByteView bytes, uint8_t value) {
    return std::ranges::all_of(bytes, [value](uint8_t byte) { return byte == value; });
}

/// The bytes that count. Null: the others are not the padding that contracts demand.
std::optional<ByteView> unpadded(const Type& type, ByteView word) {
    const size_t padding = word_bytes - type.size;
    if (type.kind == Kind::fixed_bytes)
        return is_all(word.last(padding), 0) ? std::optional(word.first(type.size)) : std::nullopt;
    const bool is_negative = type.kind == Kind::signed_number && word[padding] >= 0x80;
    if (!is_all(word.first(padding), is_negative ? 0xff : 0)) return std::nullopt;
    if (type.kind == Kind::boolean && word.back() > 1) return std::nullopt;
    return type.kind == Kind::address ? word.last(type.size) : word;
}

std::string name_of(const Type& type, size_t position) {
    return type.name.empty() ? fmt::format("#{}", position + 1)
                             : std::string(cut_text(type.name, path_bytes_max));
}

class Decoder {
  public:
    explicit Decoder(const Entry& entry) : entry_(entry) { decoded_.name = entry.name; }

    std::optional<Decoded> run(std::span<const Hash32> topics, ByteView data) {
        size_t at = 0, position = 0;
        for (const size_t part : entry_.types.front().parts) {
            const Type& type = entry_.types[part];
            std::string name = name_of(type, position++);
            if (!type.is_indexed) {
                if (!read({&type, std::move(name), data, at})) return std::nullopt;
                at += type.head_bytes;
                continue;
            }
            if (topics.empty()) return std::nullopt;
            const ByteView topic = topics.front().view();
            topics = topics.subspan(1);
            if (type.is_dynamic || !type.parts.empty())  // a log has only the hash of such a value
                add(std::move(name), Kind::fixed_bytes, topic);
            else if (!read({&type, std::move(name), topic, 0}))
                return std::nullopt;
        }
        return topics.empty() ? std::optional(std::move(decoded_)) : std::nullopt;
    }

  private:
    bool read(const Place& first) {
        open_.assign(1, first);
        while (!open_.empty() && !decoded_.has_more) {
            const Place next = std::move(open_.back());
            open_.pop_back();
            if (!step(next)) return false;
        }
        return true;
    }
    bool step(const Place& place) {
        const Type& type = *place.type;
        if (place.at + type.head_bytes > place.frame.size()) return false;
        const auto start = type.is_dynamic ? size_at(place.frame, place.at) : place.at;
        if (!start) return false;
        ByteView content = place.frame.subspan(*start);
        if (type.kind == Kind::tuple || type.kind == Kind::array)
            return open(place, content, type.kind == Kind::tuple ? type.parts.size() : type.size);
        if (!type.is_dynamic) {
            const auto bytes = unpadded(type, content.first(word_bytes));
            if (bytes) add(place.name, type.kind, *bytes);
            return bytes.has_value();
        }
        const auto length = size_at(content, 0);
        if (!length || *length > content.size() - word_bytes) return false;
        content = content.subspan(word_bytes);
        if (type.kind == Kind::list && *length > 0) return open(place, content, *length);
        add(place.name, type.kind, content.first(*length));
        return true;
    }
    bool open(const Place& outer, ByteView content, size_t count) {
        const bool is_tuple = outer.type->kind == Kind::tuple;
        const size_t before = open_.size();
        size_t at = 0;
        for (size_t i = 0; i < std::min(count, values_max + 1); ++i) {
            const Type& part = entry_.types[outer.type->parts[is_tuple ? i : 0]];
            open_.push_back({&part,
                             is_tuple ? outer.name + "." + name_of(part, i)
                                      : fmt::format("{}[{}]", outer.name, i),
                             content, at});
            at += part.head_bytes;
        }
        std::ranges::reverse(std::span(open_).subspan(before));
        return at <= content.size();
    }
    void add(std::string name, Kind kind, ByteView bytes) {
        decoded_.has_more = decoded_.values.size() == values_max;
        if (decoded_.has_more) return;
        decoded_.values.push_back({std::move(name), kind,
                                   to_bytes(bytes.first(std::min(bytes.size(), value_bytes_max))),
                                   bytes.size()});
    }

    const Entry& entry_;
    Decoded decoded_;
    std::vector<Place> open_;  ///< the next one is last
};

}  // namespace

std::optional<Decoded> Abi::selected(AbiEntryKind sort, ByteView data) const {
    if (data.size() < selector_bytes) return std::nullopt;
    for (const Entry& entry : entries_)
        if (entry.sort == sort &&
            equal(entry.id.view().first(selector_bytes), data.first(selector_bytes)))
            return Decoder(entry).run({}, data.subspan(selector_bytes));
    return std::nullopt;
}

std::optional<Decoded> Abi::call(ByteView data) const {
    return selected(AbiEntryKind::function, data);
}

std::optional<Decoded> Abi::error(ByteView data) const {
    return selected(AbiEntryKind::error, data);
}

// Two events can have one signature, and differ in what is indexed.
std::optional<Decoded> Abi::event(std::span<const Hash32> topics, ByteView data) const {
    if (topics.empty()) return std::nullopt;
    for (const Entry& entry : entries_) {
        if (entry.sort != AbiEntryKind::event || entry.id != topics.front()) continue;
        if (auto decoded = Decoder(entry).run(topics.subspan(1), data)) return decoded;
    }
    return std::nullopt;
}

}  // namespace holdfast::solidity
