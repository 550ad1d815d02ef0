// JSON as a plain tree. It is strict: repeated keys, comments and deep nesting are refused. Numbers
// keep their digits, since amounts do not fit a double. For genesis and proofs.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace holdfast::chain {

struct JsonField;

// NOLINTBEGIN(misc-no-recursion): a copy is as deep as the tree, and the parser limits that
struct Json {
    enum class Kind : uint8_t { null, boolean, number, string, array, object };

    Kind kind = Kind::null;
    bool flag = false;  ///< boolean
    std::string text;   ///< string: its content; number: its digits as written
    std::vector<Json> items;
    std::vector<JsonField> fields;  ///< object: in the order of the file

    [[nodiscard]] const Json* find(std::string_view name) const;
};

struct JsonField {
    std::string name;
    Json value;
};
// NOLINTEND(misc-no-recursion)

std::string_view to_string(Json::Kind kind);

/// An object in the outermost one whose fields do not stay in the tree, since there may be a
/// million: each is passed on as soon as it is read. Repeated names are not detected there.
struct StreamedObject {
    std::string_view object;
    std::string_view or_object = {};  ///< another name for it
    std::function<void(const JsonField&)> take;
};

/// Errors: errc::genesis_malformed, with the place.
Result<Json> parse_json(std::string_view text, size_t depth_max,
                        const StreamedObject& streamed = {});
/// The same for a text in pieces; an empty piece ends it.
Result<Json> parse_json(const std::function<std::string_view()>& next_piece, size_t depth_max,
                        const StreamedObject& streamed);

}  // namespace holdfast::chain
