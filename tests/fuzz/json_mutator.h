// For fuzzers of JSON: changes one value and keeps the text valid. Most changes of single bytes
// would end in the JSON parser, before our code sees them.
#pragma once

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/bytes.h"
#include "base/random.h"

// Weak: programs that only replay a corpus have no libFuzzer, and never mutate.
extern "C" [[gnu::weak]] size_t LLVMFuzzerMutate(uint8_t* data, size_t size, size_t size_max);
extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t size_max,
                                          unsigned seed);

namespace holdfast::fuzz {

inline std::optional<boost::json::value> read_json(std::string_view text) {
    boost::json::parse_options options;
    options.max_depth = 4096;  // a trace has two levels for each call
    boost::system::error_code error;
    auto value = boost::json::parse(text, error, {}, options);
    if (error) return std::nullopt;
    return value;
}

/// Returns the new size.
inline size_t replace_input(uint8_t* data, size_t size_max, std::string_view text) {
    text = text.substr(0, size_max);
    std::ranges::copy(view_of(text), data);
    return text.size();
}

class JsonMutator {
  public:
    /// If the input is an object with the member `focus`, only values in that member change.
    explicit JsonMutator(uint64_t seed, std::string_view focus = {})
        : random_(seed), focus_(focus) {}

    /// Returns the new size. Sometimes it changes bytes, and always if the input is no JSON.
    size_t mutate(uint8_t* data, size_t size, size_t size_max) {
        auto root = random_.chance(1, 6) ? std::nullopt : read_json(text_of({data, size}));
        if (!root) return LLVMFuzzerMutate(data, size, size_max);
        Value* part = root->is_object() ? root->get_object().if_contains(focus_) : nullptr;
        collect(part == nullptr ? *root : *part);
        change(any_value());
        return replace_input(data, size_max, boost::json::serialize(*root));
    }

  private:
    using Value = boost::json::value;

    void collect(Value& value) {
        values_.push_back(&value);
        if (auto* list = value.if_array())
            for (Value& element : *list) collect(element);
        if (auto* object = value.if_object())
            for (auto& member : *object) collect(member.value());
    }
    Value& any_value() { return *values_[random_.below(values_.size())]; }

    void change(Value& value) {
        if (random_.chance(1, 8))
            value = other_value();
        else if (auto* list = value.if_array())
            random_.chance(1, 4) ? erase_any(*list) : list->push_back(other_value());
        else if (auto* object = value.if_object())
            erase_any(*object);
        else if (value.is_bool())
            value = !value.get_bool();
        else if (value.is_string())
            value = random_.chance(1, 2) ? edge_quantity() : changed_text(value.get_string());
        else
            value = edge_number();
    }
    void erase_any(auto& container) {
        if (!container.empty())
            container.erase(container.begin() + random_.below(container.size()));
    }
    Value other_value() {
        static const boost::json::array special =
            read_json(R"([null, true, -1, 0.5, "", "0x", "pending", "earliest", [], {}])")
                ->as_array();
        if (random_.chance(1, 3)) return any_value();
        if (random_.chance(1, 2)) return special[random_.below(special.size())];
        return random_.chance(1, 3) ? Value(edge_number()) : Value(edge_quantity());
    }
    /// Near zero, near the largest number, or near another power of two.
    uint64_t edge_number() {
        const uint64_t edge = random_.chance(1, 2) ? 0 : uint64_t{1} << random_.below(64);
        return edge + random_.below(5) - 2;
    }
    std::string edge_quantity() {
        if (random_.chance(1, 4)) return "0x" + std::string(16 * random_.between(1, 4), 'f');
        return fmt::format("{:#x}", edge_number());
    }
    /// Hex stays hex, so that the fuzzer reaches code and call data.
    static std::string changed_text(std::string_view text) {
        constexpr size_t growth_max = 32;
        const auto decoded = text.starts_with("0x") ? from_hex(text) : std::nullopt;
        Bytes bytes = decoded.value_or(to_bytes(view_of(text)));
        const size_t size = bytes.size();
        bytes.resize(size + growth_max);
        bytes.resize(LLVMFuzzerMutate(bytes.data(), size, bytes.size()));
        return decoded ? to_hex0x(bytes) : std::string(text_of(bytes));
    }

    Random random_;
    std::string_view focus_;
    std::vector<Value*> values_;
};

}  // namespace holdfast::fuzz
