// The text of a refusal.
#include "chain/genesis/genesis_diagnostics.h"

#include <algorithm>

#include <fmt/format.h>

#include "chain/errors.h"

namespace holdfast::chain {
namespace {

/// "holdfast.fees" has "holdfast.fees.elasticity" in it, and "holdfast.members" has
/// "holdfast.members[2].id" and "holdfast.members, id 3".
bool is_in(std::string_view inner, std::string_view outer) {
    if (!inner.starts_with(outer)) return false;
    return inner.size() == outer.size() || std::string_view(".[,").contains(inner[outer.size()]);
}

}  // namespace

void GenesisDiagnostics::refuse(Errc code, std::string_view place, std::string_view why) {
    const auto covers = [&](const Problem& one) { return is_in(place, one.place); };
    if (is_full() || std::ranges::any_of(problems_, covers)) return;
    problems_.push_back({code, std::string(place), std::string(why)});
}

void GenesisDiagnostics::invalid(std::string_view place, std::string_view why) {
    refuse(errc::genesis_invalid, place, why);
}

bool GenesisDiagnostics::in_range(std::string_view object, std::initializer_list<Range> ranges) {
    bool all = true;
    for (const auto& [field, value, least, most] : ranges) {
        if (value >= least && value <= most) continue;
        invalid(fmt::format("{}{}", object, field),
                fmt::format("{} is not between {} and {}", value, least, most));
        all = false;
    }
    return all;
}

void GenesisDiagnostics::warn(std::string_view place, std::string_view why) {
    if (warnings_.size() < reported_max)
        warnings_.push_back(fmt::format("{}: {}", place, why));
    else
        ++hidden_warnings_;
}

void GenesisDiagnostics::refuse_before_start(std::string_view place, std::string_view why) {
    if (age_ == LedgerAge::begins)
        invalid(place, why);
    else
        warn(place, why);
}

bool GenesisDiagnostics::is_wrong(std::string_view place) const {
    return std::ranges::any_of(problems_, [&](const Problem& one) {
        return is_in(one.place, place) || is_in(place, one.place);
    });
}

void GenesisDiagnostics::take(GenesisDiagnostics&& others) {
    for (const Problem& one : others.problems_) refuse(one.code, one.place, one.why);
    for (std::string& one : others.warnings_) {
        if (warnings_.size() < reported_max)
            warnings_.push_back(std::move(one));
        else
            ++hidden_warnings_;
    }
    hidden_warnings_ += others.hidden_warnings_;
}

std::optional<Error> GenesisDiagnostics::error() const {
    if (problems_.empty()) return std::nullopt;
    const Problem& first = problems_.front();
    if (problems_.size() == 1)
        return Error{.code = first.code, .detail = fmt::format("{}: {}", first.place, first.why)};
    std::string text = "several things are wrong:";
    for (size_t i = 0; i < std::min(problems_.size(), reported_max); ++i)
        text += fmt::format(" ({}) {}: {};", i + 1, problems_[i].place, problems_[i].why);
    if (is_full())
        text += " and more";
    else
        text.pop_back();
    return Error{.code = first.code, .detail = std::move(text)};
}

std::vector<std::string> GenesisDiagnostics::warnings() const {
    std::vector<std::string> all = warnings_;
    if (hidden_warnings_ > 0)
        all.push_back(fmt::format("and {} more like these", hidden_warnings_));
    return all;
}

}  // namespace holdfast::chain
