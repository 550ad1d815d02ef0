// The parts that the explorer's pages are built from. All strings here are HTML, except `raw` ones.
#pragma once

#include "console/explorer/pages.h"

namespace holdfast::console::explorer {

/// Text that a user chose, isolated from the direction of the text around it. Characters that are
/// invisible or reorder text appear as their numbers.
std::string user_text(std::string_view raw, size_t bytes_max = 200);
/// The same for a whole file, with an element for each line.
std::string source_lines(std::string_view raw);

inline constexpr size_t gwei_decimals = 9;
/// "1,234.5".
std::string amount_text(const U256& amount, size_t decimals);
/// "0x15d34a…6a65", of hex with its prefix.
std::string shortened(std::string_view hex);
/// Long data is cut.
std::string hex_code(ByteView bytes);
std::string soft(std::string_view html);
/// "2026-01-31 08:16:38".
std::string time_text(uint64_t seconds);

class Html {
  public:
    Html(const Texts& texts, const Links& links) : texts_(texts), links_(links) {}
    explicit Html(const Context& context) : Html(context.texts, context.links) {}

    [[nodiscard]] std::string translate(std::string_view key,
                                        const std::vector<std::string>& values = {}) const {
        return texts_.translate(key, values);
    }
    /// An attribute's value. `query`: such as "from=50".
    [[nodiscard]] std::string href(std::string_view path, std::string_view query = {}) const;
    [[nodiscard]] std::string link(std::string_view path, std::string_view text,
                                   std::string_view query = {}) const;
    [[nodiscard]] std::string block(Height height) const;
    [[nodiscard]] std::string transaction(const Hash32& hash) const;
    [[nodiscard]] std::string ether(const U256& wei) const;
    /// The last item of a list that shows only the first of `count`. Empty if all fit.
    [[nodiscard]] std::string more_item(size_t count, size_t shown_max) const;

    [[nodiscard]] std::string row(std::string_view key, std::string_view value) const;
    /// A box with a heading. `aside` is next to the heading.
    [[nodiscard]] std::string panel(std::string_view key, std::string_view body,
                                    std::string_view aside = {}) const;
    /// Links to the list of blocks and to `steps`, then the name of this page.
    [[nodiscard]] std::string breadcrumbs(const std::vector<std::string>& steps) const;
    /// The two overview pages.
    [[nodiscard]] std::string tabs(bool is_blocks) const;
    /// Links to the blocks before and after.
    [[nodiscard]] std::string neighbours(Height height, Height head) const;
    /// `why` is a sentence.
    [[nodiscard]] Page nothing(std::string_view why) const;

  private:
    const Texts& texts_;
    const Links& links_;
};

std::string account_path(const Address& address);
std::string transaction_path(const Hash32& hash);
std::string row_of(std::string_view name, std::string_view value);
std::string panel_of(std::string_view title, std::string_view body, std::string_view aside = {});
std::string rows(std::string_view all);
/// Of "<li>" elements.
std::string line_list(std::string_view items);
std::string paragraph(std::string_view text);
std::string columns(std::string_view wide, std::string_view narrow);
/// A warning at the top of a page. Empty text gives an empty element.
std::string notice(std::string_view text);
/// Empty without links.
std::string pager(std::string_view links);
/// `title` is text.
Page page_of(std::string title, std::string_view main, bool is_live = false);

}  // namespace holdfast::console::explorer
