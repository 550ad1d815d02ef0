// A pair is a coverage point of an Outcome, so campaigns count pairs like other coverage points.
#include "sim/combined/aspects.h"

#include <array>

#include <fmt/format.h>

namespace holdfast::sim {
namespace {

constexpr std::array<std::string_view, aspect_count> aspect_names{
    "links",   "parts",     "private",   "stakes",   "pruning",   "archive",   "roles",
    "quotas",  "votes",     "keys",      "members",  "proposals", "observers", "tokens",
    "kill -9", "power cut", "lost disk", "recovery", "restart",   "upgrade"};

std::string pair_point(size_t first, size_t second) {
    return fmt::format("{} with {}", aspect_names.at(first), aspect_names.at(second));
}

}  // namespace

std::string_view to_string(Aspect aspect) {
    return aspect_names.at(static_cast<size_t>(aspect));
}

void cover_pairs(const RunCoverage& together, std::set<std::string>& coverage) {
    for (size_t second = 1; second < aspect_count; ++second)
        for (size_t first = 0; first < second; ++first)
            if (together.has(static_cast<Aspect>(first)) &&
                together.has(static_cast<Aspect>(second)))
                coverage.insert(pair_point(first, second));
}

std::vector<std::string> missed_pairs(const std::map<std::string, uint64_t>& seeds) {
    std::vector<std::string> missed;
    for (size_t second = 1; second < aspect_count; ++second)
        for (size_t first = 0; first < second; ++first)
            if (!seeds.contains(pair_point(first, second)))
                missed.push_back(pair_point(first, second));
    return missed;
}

std::string table_of_pairs(const std::map<std::string, uint64_t>& seeds) {
    std::string text = "| |", line = "|---|";
    for (size_t first = 0; first + 1 < aspect_count; ++first) {
        text += fmt::format(" {} |", aspect_names.at(first));
        line += "--:|";
    }
    text += "\n" + line + "\n";
    for (size_t second = 1; second < aspect_count; ++second) {
        text += fmt::format("| {} |", aspect_names.at(second));
        for (size_t first = 0; first + 1 < aspect_count; ++first) {
            const auto count = seeds.find(pair_point(first, second));
            text += first >= second        ? " |"
                    : count == seeds.end() ? " **0** |"
                                           : fmt::format(" {} |", count->second);
        }
        text += "\n";
    }
    return text;
}

}  // namespace holdfast::sim
