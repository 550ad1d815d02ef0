// Makes text safe to show, whether a contract, a peer, a file or an argument chose it. Text that is
// signed has its own, fixed list of characters: see chain::escaped_text.
#pragma once

#include <string>
#include <string_view>

namespace holdfast {

struct Character {
    char32_t code = 0;
    size_t bytes = 0;  ///< 0: the text does not start with a character of UTF-8
};
/// `text` is not empty.
Character first_character(std::string_view text);

/// Control characters, separators of lines, and Unicode's default ignorable code points, except for
/// the two that choose the look of an emoji.
bool is_invisible(char32_t code);

/// Writes each invisible character as JSON does, such as \u001b or \n, and each byte that is not
/// UTF-8 as \ufffd. So JSON on one line stays valid and keeps its values. A second pass changes
/// nothing.
std::string shown_line(std::string_view text);
/// The same, but line ends stay.
std::string shown_lines(std::string_view text);

/// If the text is longer than `bytes_max`, "..." replaces its middle. The end of a message often
/// has the cause.
std::string shortened_text(std::string_view text, size_t bytes_max);
/// For words of another party within one of our sentences: a short line between quotes that it
/// cannot close.
std::string quoted_text(std::string_view text);
/// A shown line, broken into rows for a terminal of 80 columns. Each row after the first begins
/// with "  | ", so that it cannot pass for a line of ours.
std::string folded_line(std::string_view text);

}  // namespace holdfast
