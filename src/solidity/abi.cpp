// Reads interfaces. Types are nested, but are kept in a flat list, so that nothing here recurses.
#include "solidity/abi.h"

#include <charconv>
#include <ranges>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/check.h"
#include "base/saved_text.h"
#include "base/u256.h"
#include "crypto/hash.h"
#include "solidity/json_field.h"

namespace holdfast::solidity {
namespace {

constexpr size_t head_bytes_max = 1 << 24, name_bytes_max = 64 * 1024;

std::optional<size_t> number_in(std::string_view text) {
    size_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

/// False: there is no such type.
bool read_simple(std::string_view text, Type& type) {
    type.text = text;
    const auto is = [&type](Kind kind, size_t size) {
        type.kind = kind;
        type.size = size;
        return size >= 1 && size <= word_bytes;
    };
    const auto after = [text](size_t prefix) { return number_in(text.substr(prefix)).value_or(0); };
    if (text == "address") return is(Kind::address, Address::size_bytes);
    if (text == "bool") return is(Kind::boolean, 1);
    if (text == "bytes") return is(Kind::bytes, 1);
    if (text == "string") return is(Kind::string, 1);
    if (text.starts_with("uint")) return is(Kind::unsigned_number, after(4) / 8);
    if (text.starts_with("int")) return is(Kind::signed_number, after(3) / 8);
    if (text.starts_with("bytes")) return is(Kind::fixed_bytes, after(5));
    // Functions, fixed-point numbers, and the enums and contracts that libraries name.
    return !text.empty() && is(Kind::fixed_bytes, word_bytes);
}

/// A type whose text and components are not read yet.
struct Unread {
    size_t at = 0, depth = 0;
    std::string_view text;
    const json::array* components = nullptr;
};

bool read_type(const Unread& next, std::vector<Type>& types, std::vector<Unread>& unread) {
    if (next.depth > type_depth_max || types.size() > types_max) return false;
    const auto add_part = [&](std::string_view text, const json::array* components) -> Type& {
        types[next.at].parts.push_back(types.size());
        unread.push_back({types.size(), next.depth + 1, text, components});
        return types.emplace_back();
    };
    if (next.text.ends_with(']')) {
        const size_t open = next.text.rfind('[');
        if (open == std::string_view::npos) return false;
        const std::string_view length = next.text.substr(open + 1, next.text.size() - open - 2);
        types[next.at].kind = length.empty() ? Kind::list : Kind::array;
        types[next.at].size = std::min(number_in(length).value_or(0), head_bytes_max);
        types[next.at].text = next.text.substr(open);
        add_part(next.text.substr(0, open), next.components);
        return length.empty() || types[next.at].size > 0;
    }
    if (next.text != "tuple") return read_simple(next.text, types[next.at]);
    if (next.components == nullptr || next.components->size() > types_max) return false;
    for (const json::value& one : *next.components) {
        Type& part = add_part(text_at(one, "type"), array_at(one, "components"));
        part.name = text_at(one, "name");
        const json::value* indexed = field_at(one, "indexed");
        part.is_indexed = indexed != nullptr && *indexed == true;
    }
    return next.at == 0 || !next.components->empty();
}

/// Computes what follows from the parts of each type.
void complete(Entry& entry) {
    for (Type& type : std::views::reverse(entry.types)) {
        type.is_dynamic =
            type.kind == Kind::bytes || type.kind == Kind::string || type.kind == Kind::list;
        std::string inner;
        size_t inner_bytes = 0;
        for (const size_t at : type.parts) {
            const Type& part = entry.types[at];
            type.is_dynamic = type.is_dynamic || part.is_dynamic;
            inner += (inner.empty() ? "" : ",") + part.text;
            inner_bytes += part.head_bytes;
        }
        type.text = type.kind == Kind::tuple ? "(" + inner + ")" : inner + type.text;
        if (type.is_dynamic || type.parts.empty()) continue;
        const size_t times = type.kind == Kind::array ? type.size : 1;
        type.head_bytes = std::min(inner_bytes * times, head_bytes_max);
    }
    entry.id = crypto::keccak256(view_of(entry.signature()));
}

std::optional<AbiEntryKind> sort_named(std::string_view name) {
    if (name == "function") return AbiEntryKind::function;
    if (name == "event") return AbiEntryKind::event;
    if (name == "error") return AbiEntryKind::error;
    return std::nullopt;
}

std::optional<Entry> read_entry(AbiEntryKind sort, const json::value& value) {
    Entry entry;
    entry.sort = sort;
    entry.name = text_at(value, "name");
    const std::string_view mutability = text_at(value, "stateMutability");
    entry.only_reads = mutability == "view" || mutability == "pure";
    if (entry.name.empty() || entry.name.size() > name_bytes_max) return std::nullopt;
    entry.types.emplace_back();
    std::vector<Unread> unread{{0, 0, "tuple", array_at(value, "inputs")}};
    while (!unread.empty()) {
        const Unread next = unread.back();
        unread.pop_back();
        if (!read_type(next, entry.types, unread)) return std::nullopt;
    }
    complete(entry);
    return entry;
}

Entry read_declaration(std::string_view text) {
    const size_t space = text.find(' '), open = text.find('(');
    json::array inputs;
    for (std::string_view rest = text.substr(open + 1); rest.size() > 1;) {
        const size_t end = rest.find_first_of(",)");
        const std::string_view one = rest.substr(0, end);
        inputs.push_back(json::object{{"type", one.substr(0, one.find(' '))},
                                      {"name", one.substr(one.rfind(' ') + 1)},
                                      {"indexed", one.contains(" indexed ")}});
        rest.remove_prefix(std::min(end + 2, rest.size()));
    }
    const auto sort = sort_named(text.substr(0, space));
    CHECK(sort.has_value(), "a declaration says what it declares");
    auto entry = read_entry(*sort, json::object{{"name", text.substr(space + 1, open - space - 1)},
                                                {"inputs", std::move(inputs)}});
    CHECK(entry.has_value(), "a declaration is well-formed");
    return std::move(*entry);
}

}  // namespace

std::string Entry::parameters() const {
    std::string text;
    for (const size_t at : types.front().parts) {
        const Type& type = types[at];
        text +=
            fmt::format("{}{}{}{}{}", text.empty() ? "" : ", ", type.text,
                        type.is_indexed ? " indexed" : "", type.name.empty() ? "" : " ", type.name);
    }
    return text;
}

Result<Abi> Abi::parse(std::string_view text) {
    const json::value all = parse_json(text);
    if (!all.is_array() || all.get_array().size() > entries_max)
        return fail(errc::bad_abi, fmt::format("not a list of at most {} entries", entries_max));
    Abi abi;
    size_t number = 0;
    for (const json::value& one : all.get_array()) {
        ++number;
        const auto sort = sort_named(text_at(one, "type"));
        if (!sort) continue;  // constructors and fallbacks have no selector
        auto entry = read_entry(*sort, one);
        if (!entry) return fail(errc::bad_abi, fmt::format("entry {} is malformed", number));
        abi.entries_.push_back(std::move(*entry));
    }
    return abi;
}

Abi Abi::declared(std::span<const std::string_view> declarations) {
    Abi abi;
    for (const std::string_view one : declarations) abi.entries_.push_back(read_declaration(one));
    return abi;
}

// Decodes data by its types. Offsets may point anywhere, also in circles. But each step descends
// into a type or adds a value, and both are limited.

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
