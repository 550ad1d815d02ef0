// Boost.JSON parses, and this builds the tree. Boost's own tree would keep the last of two equal
// keys, and turn large numbers into doubles.
#include "chain/genesis/json_tree.h"

#include <algorithm>
#include <utility>

#include <boost/json/basic_parser_impl.hpp>
#include <fmt/format.h>

#include "base/check.h"
#include "base/saved_text.h"
#include "chain/errors.h"

// Boost needs these when exceptions are off. Nothing here calls a function that throws.
namespace boost {
void throw_exception(const std::exception& error);
void throw_exception(const std::exception& error, const source_location& where);

void throw_exception(const std::exception& error) {
    holdfast::fatal(std::string("an exception from a library: ") + error.what());
}
void throw_exception(const std::exception& error, const source_location& /*where*/) {
    throw_exception(error);
}
}  // namespace boost

namespace holdfast::chain {
namespace {

using boost::json::string_view;
using boost::system::error_code;

/// Receives the parser's events. The names and types are Boost.JSON's.
struct Builder {
    explicit Builder(const StreamedObject& to_stream) : streamed(to_stream) {}

    static constexpr std::size_t max_object_size = SIZE_MAX;
    static constexpr std::size_t max_array_size = SIZE_MAX;
    static constexpr std::size_t max_key_size = SIZE_MAX;
    static constexpr std::size_t max_string_size = SIZE_MAX;

    Json root;
    /// The containers around the next value. Stable: only the innermost one ever grows.
    std::vector<Json*> open;
    std::string key;
    std::string part;
    std::string why;  ///< what we refuse beyond the parser's own errors
    const StreamedObject& streamed;

    [[nodiscard]] bool is_empty() const { return open.empty() && part.empty(); }
    Json& place(Json::Kind kind) {
        Json* at = &root;
        if (!open.empty() && open.back()->kind == Json::Kind::array) {
            at = &open.back()->items.emplace_back();
        } else if (!open.empty()) {
            at = &open.back()->fields.emplace_back(JsonField{std::move(key), Json{}}).value;
            key.clear();
        }
        at->kind = kind;
        return *at;
    }
    /// Every value ends here. Its parent is the innermost container.
    bool end_value() {
        if (!streamed.take || open.size() != 2 || open[0]->kind != Json::Kind::object ||
            open[1]->kind != Json::Kind::object)
            return true;
        const std::string& name = open[0]->fields.back().name;
        if (name != streamed.object && name != streamed.or_object) return true;
        streamed.take(open[1]->fields.back());
        open[1]->fields.pop_back();
        return true;
    }
    bool refuse(std::string reason, error_code& code) {
        why = std::move(reason);
        code = boost::json::error::syntax;
        return false;
    }
    bool on_number(string_view text) {
        part.append(text.data(), text.size());
        place(Json::Kind::number).text = std::exchange(part, {});
        return end_value();
    }

    bool on_document_begin(error_code& /*code*/) { return true; }
    bool on_document_end(error_code& /*code*/) { return true; }
    bool on_object_begin(error_code& /*code*/) {
        open.push_back(&place(Json::Kind::object));
        return true;
    }
    bool on_object_end(std::size_t /*size*/, error_code& code) {
        std::vector<std::string_view> names;
        names.reserve(open.back()->fields.size());
        for (const auto& [name, value] : open.back()->fields) names.emplace_back(name);
        std::ranges::sort(names);
        const auto repeated = std::ranges::adjacent_find(names);
        if (repeated != names.end())
            return refuse("the key \"" + std::string(*repeated) + "\" stands twice in one object",
                          code);
        open.pop_back();
        return end_value();
    }
    bool on_array_begin(error_code& /*code*/) {
        open.push_back(&place(Json::Kind::array));
        return true;
    }
    bool on_array_end(std::size_t /*size*/, error_code& /*code*/) {
        open.pop_back();
        return end_value();
    }
    bool on_key_part(string_view text, std::size_t /*size*/, error_code& /*code*/) {
        key.append(text.data(), text.size());
        return true;
    }
    bool on_key(string_view text, std::size_t size, error_code& code) {
        return on_key_part(text, size, code);
    }
    bool on_string_part(string_view text, std::size_t /*size*/, error_code& /*code*/) {
        part.append(text.data(), text.size());
        return true;
    }
    bool on_string(string_view text, std::size_t size, error_code& code) {
        on_string_part(text, size, code);
        place(Json::Kind::string).text = std::exchange(part, {});
        return end_value();
    }
    bool on_number_part(string_view text, error_code& /*code*/) {
        part.append(text.data(), text.size());
        return true;
    }
    bool on_int64(std::int64_t /*value*/, string_view text, error_code& /*code*/) {
        return on_number(text);
    }
    bool on_uint64(std::uint64_t /*value*/, string_view text, error_code& /*code*/) {
        return on_number(text);
    }
    bool on_double(double /*value*/, string_view text, error_code& /*code*/) {
        return on_number(text);
    }
    bool on_bool(bool value, error_code& /*code*/) {
        place(Json::Kind::boolean).flag = value;
        return end_value();
    }
    bool on_null(error_code& /*code*/) {
        place(Json::Kind::null);
        return end_value();
    }
    bool on_comment_part(string_view /*text*/, error_code& /*code*/) { return true; }
    bool on_comment(string_view /*text*/, error_code& /*code*/) { return true; }
};

}  // namespace

const Json* Json::find(std::string_view name) const {
    const auto at = std::ranges::find(fields, name, &JsonField::name);
    return at != fields.end() ? &at->value : nullptr;
}

std::string_view to_string(Json::Kind kind) {
    switch (kind) {
        case Json::Kind::null:
            return "null";
        case Json::Kind::boolean:
            return "a boolean";
        case Json::Kind::number:
            return "a number";
        case Json::Kind::string:
            return "a string";
        case Json::Kind::array:
            return "an array";
        case Json::Kind::object:
            return "an object";
    }
    return "";
}

namespace {

/// The likely cause of an error: what people and programs leave in JSON where the parser stopped.
std::string cause_of(const Builder& builder, const error_code& code, std::string_view text,
                     size_t at) {
    if (!builder.why.empty()) return builder.why;
    if (code == boost::json::error::incomplete)
        return builder.is_empty() ? "the file is empty" : "the file ends in the middle";
    if (code != boost::json::error::syntax || at >= text.size()) return code.message();
    // The parser may have read a part of a letter of several bytes.
    constexpr size_t letter_bytes_max = 4;
    if (const auto bad = not_utf8(text); bad && *bad < at + letter_bytes_max)
        return "a letter is not UTF-8: save the file as UTF-8";
    const char found = text[at];
    if (found == '/' || found == '#') return "JSON has no comments";
    const size_t before = text.substr(0, at).find_last_not_of(" \t\r\n");
    if ((found == '}' || found == ']') && before != std::string_view::npos && text[before] == ',')
        return fmt::format("the comma before \"{}\" is too many", found);
    if (found > ' ' && found <= '~') return fmt::format("\"{}\" is not expected there", found);
    return "a character is not expected there";
}

}  // namespace

Result<Json> parse_json(const std::function<std::string_view()>& next_piece, size_t depth_max,
                        const StreamedObject& streamed) {
    boost::json::parse_options options;
    options.max_depth = depth_max;
    boost::json::basic_parser<Builder> parser(options, streamed);
    error_code code;
    std::ptrdiff_t line = 1;
    while (true) {
        const std::string_view text = next_piece();
        const size_t read = parser.write_some(!text.empty(), text.data(), text.size(), code);
        line += std::ranges::count(text.substr(0, read), '\n');
        const Builder& builder = parser.handler();
        if (code) {
            return fail(errc::genesis_malformed,
                        fmt::format("{}, line {}", cause_of(builder, code, text, read), line));
        }
        if (read != text.size())
            return fail(errc::genesis_malformed,
                        "more after the value, line " + std::to_string(line));
        if (text.empty()) return std::move(parser.handler().root);
    }
}

Result<Json> parse_json(std::string_view text, size_t depth_max, const StreamedObject& streamed) {
    return parse_json([&text] { return std::exchange(text, {}); }, depth_max, streamed);
}

}  // namespace holdfast::chain
