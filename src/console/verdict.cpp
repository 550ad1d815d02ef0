// The sentences are in words/*.json. Here is which of them fits.
#include "console/verdict.h"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>

#include "console/format.h"

namespace holdfast::console {
namespace {

std::string count(size_t number) {
    return std::to_string(number);
}

Verdict well(const Overview& it, const Words& words) {
    const size_t members = it.members.size(), spare = it.may_lose.value_or(0);
    std::string text = !it.may_lose   ? words.say("text.well.open")
                       : members == 1 ? words.say("text.well.alone")
                       : spare == 0   ? words.say("text.well.tight", {count(members)})
                       : spare == 1   ? words.say("text.well.one", {count(members)})
                                    : words.say("text.well.spare", {count(members), count(spare)});
    return {words.say("label.well"), words.say("title.well"), std::move(text)};
}

Verdict weakened(const Overview& it, const Words& words) {
    const bool is_one = it.away.size() == 1;
    const size_t spare = it.may_lose.value_or(0);
    const bool is_disk =
        is_one && std::ranges::count(it.members, Cause::disk_full, &MemberView::cause) != 0;
    return {is_disk  ? words.say("label.weakened.disk", {words.list(it.away)})
            : is_one ? words.say("label.weakened.one")
                     : words.say("label.weakened.many", {count(it.away.size())}),
            words.say(is_one ? "title.weakened.one" : "title.weakened.many", {words.list(it.away)}),
            spare == 0 ? words.say("text.weakened.last")
                       : words.say("text.weakened.spare", {count(spare)})};
}

Verdict standstill(const Overview& it, const node::NodeStatus& status, const Words& words) {
    const std::string_view key = it.wanted == 0 || it.away.empty() ? "text.standstill.other"
                                 : it.away.size() == 1             ? "text.standstill.one"
                                 : it.wanted == 1                  ? "text.standstill.any"
                                                                   : "text.standstill.some";
    return {words.say("label.standstill", {moment(status.head_time_ms, status.clock_ms)}),
            it.is_stopped_everywhere
                ? words.say("title.standstill.all")
                : words.say("title.standstill", {fmt::format("{}", status.self)}),
            words.say(key, {words.list(it.away), count(it.wanted)})};
}

Verdict behind(const node::NodeStatus& status, const Words& words) {
    const bool is_known = status.sync_target > status.head;
    return {words.say("label.behind"), words.say("title.behind"),
            is_known ? words.say("text.behind", {count(status.sync_target - status.head)})
                     : words.say("text.behind.unknown")};
}

Verdict own_disk(const node::DiskRoom& room, const Words& words) {
    constexpr uint64_t soon_s = 86'400;
    const uint64_t seconds = room.full_in_seconds.value_or(UINT64_MAX);
    return {words.say("label.disk"),
            seconds < soon_s ? words.say("title.disk", {words.duration(seconds)})
                             : words.say("title.disk.low"),
            words.say("text.disk", {size_text(room.free_bytes)})};
}

Verdict member_disk(const Overview& it, const Words& words) {
    const bool is_one = it.disks_low.size() == 1;
    return {words.say("label.member_disk"),
            words.say(is_one ? "title.member_disk.one" : "title.member_disk.many",
                      {words.list(it.disks_low)}),
            words.say("text.member_disk")};
}

Verdict clock(const node::NodeStatus& status, const Words& words) {
    const int64_t ahead = status.clock_ahead_ms;
    const auto seconds = static_cast<uint64_t>(std::abs(ahead)) / 1000;
    const std::string much =
        seconds == 0 ? fmt::format("{} ms", std::abs(ahead)) : words.duration(seconds);
    return {words.say("label.clock"), words.say("title.clock"),
            words.say(ahead > 0 ? "text.clock.ahead" : "text.clock.behind", {much})};
}

}  // namespace

Verdict verdict_of(const Overview& overview, const node::NodeStatus& status, const Words& words) {
    switch (overview.finding) {
        case Finding::well:
            return well(overview, words);
        case Finding::weakened:
            return weakened(overview, words);
        case Finding::standstill:
            return standstill(overview, status, words);
        case Finding::halted:
            return {words.say("label.halted"), words.say("title.halted"), words.say("text.halted")};
        case Finding::starting:
            return {words.say("label.starting"), words.say("title.starting"),
                    words.say("text.starting")};
        case Finding::behind:
            return behind(status, words);
        case Finding::outsider:
            return {words.say("label.outsider"), words.say("title.outsider"),
                    words.say("text.outsider")};
        case Finding::clock:
            return clock(status, words);
        case Finding::disk:
            return own_disk(*status.room, words);
        case Finding::member_disk:
            return member_disk(overview, words);
        case Finding::overloaded:
            return {words.say("label.overloaded"), words.say("title.overloaded"),
                    words.say("text.overloaded")};
        case Finding::noted:
            return {words.say("label.noted"), words.say("title.noted"), ""};
    }
    return {};
}

}  // namespace holdfast::console
