// There are hundreds of signatures: log() with up to four arguments of four types, and one for each
// other type. They are computed, not listed.
#include "dev/console.h"

#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>

#include "base/u256.h"
#include "crypto/hash.h"

namespace holdfast::dev {
namespace {

constexpr size_t word_bytes = 32, selector_bytes = 4;
using Parameters = std::vector<std::string>;
using Signatures = std::map<uint32_t, Parameters>;

uint32_t selector_of(ByteView data) {
    uint32_t selector = 0;
    for (size_t i = 0; i < selector_bytes; ++i) selector = selector << 8 | data[i];
    return selector;
}

/// Older libraries wrote "uint" where the rules for signatures want "uint256".
std::string short_name(const std::string& type) {
    return type == "uint256" ? "uint" : type == "int256" ? "int" : type;
}

void add(Signatures& signatures, const std::string& name, const Parameters& types) {
    std::string exact, old;
    for (const std::string& type : types) {
        const std::string_view comma = exact.empty() ? "" : ",";
        exact.append(comma).append(type);
        old.append(comma).append(short_name(type));
    }
    for (const std::string& list : {exact, old}) {
        const std::string signature = fmt::format("{}({})", name, list);
        signatures[selector_of(crypto::keccak256(view_of(signature)).view())] = types;
    }
}

Signatures make_signatures() {
    constexpr std::array<std::string_view, 4> common{"uint256", "string", "bool", "address"};
    constexpr size_t arguments_max = 4;
    Signatures signatures;
    // Each number, written in base 4, is one list of types.
    for (size_t count = 0, lists = 1; count <= arguments_max; ++count, lists *= common.size())
        for (size_t number = 0; number < lists; ++number) {
            Parameters types;
            for (size_t i = 0, rest = number; i < count; ++i, rest /= common.size())
                types.emplace_back(common[rest % common.size()]);
            add(signatures, "log", types);
        }
    const auto add_single = [&](const std::string& name, const std::string& type) {
        add(signatures, name, {type});
        add(signatures, "log", {type});
    };
    add_single("logInt", "int256");
    add_single("logUint", "uint256");
    add_single("logString", "string");
    add_single("logBool", "bool");
    add_single("logAddress", "address");
    add_single("logBytes", "bytes");
    for (size_t size = 1; size <= word_bytes; ++size)
        add_single("logBytes" + std::to_string(size), "bytes" + std::to_string(size));
    return signatures;
}

/// `size` bytes from `at` on. Null: the data ends before.
std::optional<ByteView> part(ByteView data, const U256& at, const U256& size) {
    const U256 all(data.size());
    if (at > all || size > all - at) return std::nullopt;
    return data.subspan(at.low64(), size.low64());
}

std::optional<U256> word(ByteView data, const U256& at) {
    const auto bytes = part(data, at, word_bytes);
    return bytes ? U256::from_big_endian(*bytes) : std::nullopt;
}

/// The argument in place `index`, as text. [Solidity ABI, "Formal Specification of the Encoding"]
std::optional<std::string> argument(ByteView data, size_t index, std::string_view type) {
    const auto head = part(data, U256(index * word_bytes), word_bytes);
    if (!head) return std::nullopt;
    const U256 value = U256::from_big_endian(*head).value_or(U256{});
    if (type == "string" || type == "bytes") {
        const auto size = word(data, value);
        const auto bytes = size ? part(data, value + U256(word_bytes), *size) : std::nullopt;
        if (!bytes) return std::nullopt;
        return type == "bytes" ? to_hex0x(*bytes) : std::string(text_of(*bytes));
    }
    if (type == "uint256") return value.to_decimal();
    if (type == "int256")
        return value.bit_length() == 256 ? "-" + (U256{} - value).to_decimal() : value.to_decimal();
    if (type == "bool") return value.is_zero() ? "false" : "true";
    if (type == "address") return to_hex0x(head->last(Address::size_bytes));
    const size_t size = std::stoul(std::string(type.substr(std::string_view("bytes").size())));
    return to_hex0x(head->first(size));
}

/// As console.log of JavaScript: the first argument may say where the others go, and the rest
/// follows behind spaces.
std::string joined(const std::vector<std::string>& arguments) {
    if (arguments.empty()) return {};
    if (arguments.size() == 1) return arguments.front();
    constexpr std::string_view places = "sdifjoO";
    const std::string& form = arguments.front();
    std::string text;
    size_t next = 1;
    for (size_t i = 0; i < form.size(); ++i) {
        const char after = form[i] == '%' && i + 1 < form.size() ? form[i + 1] : '\0';
        const bool is_place = after != '\0' && places.contains(after) && next < arguments.size();
        if (after != '%' && !is_place) {
            text.push_back(form[i]);
            continue;
        }
        text += is_place ? arguments[next++] : "%";
        ++i;
    }
    for (; next < arguments.size(); ++next) text += " " + arguments[next];
    return text;
}

}  // namespace

const Address& console_address() {
    static const Address address = [] {
        constexpr std::string_view name = "console.log";
        Address made;
        std::ranges::copy(name, made.bytes.end() - name.size());
        return made;
    }();
    return address;
}

bool names_console(ByteView code) {
    return text_of(code).contains("console.log");
}

std::optional<std::string> console_text(ByteView input) {
    static const Signatures signatures = make_signatures();
    if (input.size() < selector_bytes) return std::nullopt;
    const auto found = signatures.find(selector_of(input));
    if (found == signatures.end()) return std::nullopt;
    std::vector<std::string> arguments;
    for (const std::string& type : found->second) {
        auto text = argument(input.subspan(selector_bytes), arguments.size(), type);
        if (!text) return std::nullopt;
        arguments.push_back(std::move(*text));
    }
    return joined(arguments);
}

std::string error_text(const stack_trace::CustomError& error, ByteView output) {
    std::string values;
    for (size_t i = 0; i < error.types.size(); ++i) {
        const auto value = error.types[i].empty()
                               ? std::nullopt
                               : argument(output.subspan(selector_bytes), i, error.types[i]);
        if (!value) return error.name + "(...)";
        values.append(i == 0 ? "" : ", ").append(*value);
    }
    return fmt::format("{}({})", error.name, values);
}

void ConsoleTracer::begin_transaction(evm::Host& host) {
    if (lines) lines->begin_transaction(host);
}

void ConsoleTracer::end_call(const evm::Result& result) {
    if (lines) lines->end_call(result);
    last = result;
}

void ConsoleTracer::begin_call(const evm::Message& message) {
    if (lines) lines->begin_call(message);
    if (message.code_address != console_address() || logged.size() == logged_max) return;
    if (auto text = console_text(message.input)) logged.push_back(std::move(*text));
}

}  // namespace holdfast::dev
