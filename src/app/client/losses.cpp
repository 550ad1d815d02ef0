// Describes how many members and zones the ledger can lose.
#include "app/client/losses.h"

#include <fmt/format.h>

namespace holdfast::app {
namespace {

std::string tolerance_phrase(size_t borne, size_t all, std::string_view what) {
    return fmt::format("{} of {} {}{}", borne == 0 ? "none" : fmt::format("any {}", borne), all,
                       what, all == 1 ? "" : "s");
}

}  // namespace

std::string losses_text(const chain::MemberSet& now, const chain::MemberSet& then,
                        chain::EngineKind engine, const chain::Zones& zones) {
    if (now.members == then.members) return {};
    const auto borne = [engine](const chain::MemberSet& set) {
        return chain::tolerance_of(set, engine).failing;
    };
    const auto set_text = [&](const chain::MemberSet& set) {
        std::string text = tolerance_phrase(borne(set), set.members.size(), "member");
        if (!zones.empty())
            text += " or " + tolerance_phrase(chain::tolerance_of(set, engine, zones).failing,
                                              chain::count_zones(set, zones), "zone");
        return text;
    };
    return fmt::format(
        "the ledger can lose {} now, and {} after this change{}", set_text(now), set_text(then),
        borne(then) < borne(now) ? ": if one more is away, the ledger may stop" : "");
}

}  // namespace holdfast::app
