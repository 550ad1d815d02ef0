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

Verdict well(const Overview& it, const Texts& texts) {
    const size_t members = it.members.size(), spare = it.may_lose.value_or(0);
    std::string text = !it.may_lose   ? texts.say("text.well.open")
                       : members == 1 ? texts.say("text.well.alone")
                       : spare == 0   ? texts.say("text.well.tight", {count(members)})
                       : spare == 1   ? texts.say("text.well.one", {count(members)})
                                    : texts.say("text.well.spare", {count(members), count(spare)});
    return {texts.say("label.well"), texts.say("title.well"), std::move(text)};
}

Verdict weakened(const Overview& it, const Texts& texts) {
    const bool is_one = it.away.size() == 1;
    const size_t spare = it.may_lose.value_or(0);
    const bool is_disk =
        is_one && std::ranges::count(it.members, Cause::disk_full, &MemberView::cause) != 0;
    return {is_disk  ? texts.say("label.weakened.disk", {texts.list(it.away)})
            : is_one ? texts.say("label.weakened.one")
                     : texts.say("label.weakened.many", {count(it.away.size())}),
            texts.say(is_one ? "title.weakened.one" : "title.weakened.many", {texts.list(it.away)}),
            spare == 0 ? texts.say("text.weakened.last")
                       : texts.say("text.weakened.spare", {count(spare)})};
}

Verdict standstill(const Overview& it, const node::NodeStatus& status, const Texts& texts) {
    const std::string_view key = it.wanted == 0 || it.away.empty() ? "text.standstill.other"
                                 : it.away.size() == 1             ? "text.standstill.one"
                                 : it.wanted == 1                  ? "text.standstill.any"
                                                                   : "text.standstill.some";
    return {texts.say("label.standstill", {moment(status.head_time_ms, status.clock_ms)}),
            it.is_stopped_everywhere
                ? texts.say("title.standstill.all")
                : texts.say("title.standstill", {fmt::format("{}", status.self)}),
            texts.say(key, {texts.list(it.away), count(it.wanted)})};
}

Verdict behind(const node::NodeStatus& status, const Texts& texts) {
    const bool is_known = status.sync_target > status.head;
    return {texts.say("label.behind"), texts.say("title.behind"),
            is_known ? texts.say("text.behind", {count(status.sync_target - status.head)})
                     : texts.say("text.behind.unknown")};
}

Verdict own_disk(const node::DiskRoom& room, const Texts& texts) {
    constexpr uint64_t soon_s = 86'400;
    const uint64_t seconds = room.full_in_seconds.value_or(UINT64_MAX);
    return {texts.say("label.disk"),
            seconds < soon_s ? texts.say("title.disk", {texts.duration(seconds)})
                             : texts.say("title.disk.low"),
            texts.say("text.disk", {size_text(room.free_bytes)})};
}

Verdict member_disk(const Overview& it, const Texts& texts) {
    const bool is_one = it.disks_low.size() == 1;
    return {texts.say("label.member_disk"),
            texts.say(is_one ? "title.member_disk.one" : "title.member_disk.many",
                      {texts.list(it.disks_low)}),
            texts.say("text.member_disk")};
}

Verdict clock(const node::NodeStatus& status, const Texts& texts) {
    const int64_t ahead = status.clock_ahead_ms;
    const auto seconds = static_cast<uint64_t>(std::abs(ahead)) / 1000;
    const std::string much =
        seconds == 0 ? fmt::format("{} ms", std::abs(ahead)) : texts.duration(seconds);
    return {texts.say("label.clock"), texts.say("title.clock"),
            texts.say(ahead > 0 ? "text.clock.ahead" : "text.clock.behind", {much})};
}

}  // namespace

Verdict verdict_of(const Overview& overview, const node::NodeStatus& status, const Texts& texts) {
    switch (overview.finding) {
        case Finding::well:
            return well(overview, texts);
        case Finding::weakened:
            return weakened(overview, texts);
        case Finding::standstill:
            return standstill(overview, status, texts);
        case Finding::halted:
            return {texts.say("label.halted"), texts.say("title.halted"), texts.say("text.halted")};
        case Finding::starting:
            return {texts.say("label.starting"), texts.say("title.starting"),
                    texts.say("text.starting")};
        case Finding::behind:
            return behind(status, texts);
        case Finding::outsider:
            return {texts.say("label.outsider"), texts.say("title.outsider"),
                    texts.say("text.outsider")};
        case Finding::clock:
            return clock(status, texts);
        case Finding::disk:
            return own_disk(*status.room, texts);
        case Finding::member_disk:
            return member_disk(overview, texts);
        case Finding::overloaded:
            return {texts.say("label.overloaded"), texts.say("title.overloaded"),
                    texts.say("text.overloaded")};
        case Finding::noted:
            return {texts.say("label.noted"), texts.say("title.noted"), ""};
    }
    return {};
}

}  // namespace holdfast::console
