// The texts are in words/AREA.LANGUAGE.json, with the same keys in each language. Only the English
// causes and repairs come from the table of diagnosis/diagnosis.h, which commands print too.
#include "console/texts.h"

#include <array>
#include <cctype>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/check.h"
#include "console/resources.h"
#include "diagnosis/diagnosis.h"

namespace holdfast::console {
namespace {

std::string as_sentence(std::string_view words) {
    std::string sentence = std::string(words) + ".";
    sentence.front() = static_cast<char>(std::toupper(sentence.front()));
    std::erase(sentence, '`');
    return sentence;
}

}  // namespace

Texts::Texts(std::string_view code) {
    const std::string end = fmt::format(".{}.json", code);
    for (const Resource& file : resources()) {
        if (!file.name.ends_with(end)) continue;
        const boost::json::value all = boost::json::parse(file.text);
        for (const auto& [key, value] : all.as_object())
            CHECK(texts_.emplace(key, value.as_string()).second, "a key is in one file only");
    }
    if (code != "en") return;
    for (const diagnosis::ProblemRow& row : diagnosis::problem_rows()) {
        texts_.emplace(fmt::format("cause.{}", row.name), as_sentence(row.cause));
        texts_.emplace(fmt::format("repair.{}", row.name), as_sentence(row.repair));
    }
}

const Texts& Texts::in(std::string_view accepted) {
    static const Texts english("en"), chinese("zh");
    // Browsers name the preferred one first.
    const size_t zh = accepted.find("zh"), en = accepted.find("en");
    return zh < en ? chinese : english;
}

std::string Texts::translate(std::string_view key, const std::vector<std::string>& values) const {
    const auto found = texts_.find(key);
    CHECK(found != texts_.end(), "the page has words for everything that it says");
    // One pass over the text, since a value may look like a place.
    std::string_view rest = found->second;
    std::string text;
    for (size_t at = rest.find('{'); at != std::string_view::npos; at = rest.find('{')) {
        const bool is_place = at + 2 < rest.size() && rest[at + 2] == '}';
        const size_t index = is_place ? static_cast<size_t>(rest[at + 1] - '0') : values.size();
        const bool has_value = index < values.size();
        text += rest.substr(0, has_value ? at : at + 1);
        if (has_value) text += values[index];
        rest.remove_prefix(at + (has_value ? 3 : 1));
    }
    return text.append(rest);
}

std::string Texts::list(const std::vector<NodeId>& ids) const {
    std::string text;
    for (size_t i = 0; i < ids.size(); ++i) {
        if (i > 0) text += translate(i + 1 == ids.size() ? "list.last" : "list.next");
        text += fmt::format("{}", ids[i]);
    }
    return text;
}

std::string Texts::duration(uint64_t seconds) const {
    struct Unit {
        uint64_t seconds;
        std::string_view key;
    };
    static constexpr std::array units{Unit{86'400, "days"}, Unit{3'600, "hours"},
                                      Unit{60, "minutes"}};
    for (const Unit& unit : units)
        if (seconds >= 2 * unit.seconds)
            return translate(unit.key, {std::to_string(seconds / unit.seconds)});
    return translate("seconds", {std::to_string(seconds)});
}

}  // namespace holdfast::console
