// All attributes are those of SVG: the page's policy allows no style inside of a tag.
#include "console/picture.h"

#include <fmt/format.h>

namespace holdfast::console {

std::string icon(Level level) {
    const std::string_view shape =
        level == Level::well ? R"(<circle cx="8" cy="8" r="8"/><path d="m4.5 8.2 2.4 2.4 4.6-5"/>)"
        : level == Level::attention
            ? R"(<path class="full" d="M8 .8 15.8 15H.2Z"/><path d="M8 6v4.4m0 1.6v.6"/>)"
            : R"(<rect width="16" height="16" rx="3"/><path d="m5 5 6 6m0-6-6 6"/>)";
    return fmt::format(
        R"(<svg class="icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">{}</svg>)",
        shape);
}

std::string picture_of(const Overview& overview, const Texts& texts) {
    constexpr size_t members_max = 9, step = 48, radius = 18, top = 20;
    const size_t members = overview.members.size();
    if (members > members_max || !overview.needed) return {};
    std::string svg = fmt::format(R"(<svg class="members" viewBox="0 0 {} 72" aria-hidden="true">)",
                                  members * step);
    size_t in_touch = 0;
    for (const bool is_away : {false, true})  // those that vote stand together
        for (const MemberView& member : overview.members) {
            if ((member.absence || member.non_voter) != is_away) continue;
            const size_t x = in_touch++ * step + step / 2;
            svg += fmt::format(
                R"(<circle class="{}" cx="{}" cy="{}" r="{}"/><text x="{}" y="{}">{}</text>)",
                is_away ? "away" : "here", x, top, radius, x, top + 5, member.id);
        }
    const size_t end = *overview.needed * step - 6;
    svg += fmt::format(R"(<path d="M6 46v6h{}v-6"/><text x="{}" y="68">{}</text></svg>)", end - 6,
                       end / 2 + 3, texts.translate("needed", {std::to_string(*overview.needed)}));
    return svg;
}

}  // namespace holdfast::console
