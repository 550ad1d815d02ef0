// Text files as people save them, without what an editor, git or a mail program added. Read every
// file that a person may have written through this module.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace holdfast {

/// The text of a UTF-8 file, without the byte-order mark that some editors add in front. Error:
/// `code`, with the repair, for UTF-16 and UTF-32.
Result<std::string_view> saved_text(std::string_view file, Errc code);

/// The position of the first byte that is not UTF-8, as in files of an older code page. Null: there
/// is none.
std::optional<size_t> not_utf8(std::string_view text);

/// The first `bytes_max` bytes, less a character that they would split: half of one makes a whole
/// message invalid.
std::string_view cut_text(std::string_view text, size_t bytes_max);

/// The same lines, each ended by "\n". Windows ends them with "\r\n", old Macs with "\r".
std::string with_plain_line_ends(std::string_view text);

}  // namespace holdfast
