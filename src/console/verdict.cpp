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

/// For findings whose texts have no values.
Verdict fixed_verdict(Finding finding, const Texts& texts) {
    const std::string name(name_of(finding));
    return {texts.translate("label." + name), texts.translate("title." + name),
            texts.translate("text." + name)};
}

Verdict well(const Overview& it, const Texts& texts) {
    const size_t members = it.members.size(), spare = it.may_lose.value_or(0);
    if (it.may_lose && members > 1 && spare == 0)
        return {texts.translate("label.well.tight"), texts.translate("title.well.tight"),
                texts.translate("text.well.tight", {count(members)})};
    std::string text = !it.may_lose   ? texts.translate("text.well.open")
                       : members == 1 ? texts.translate("text.well.alone")
                       : spare == 1
                           ? texts.translate("text.well.one", {count(members)})
                           : texts.translate("text.well.spare", {count(members), count(spare)});
    return {texts.translate("label.well"), texts.translate("title.well"), std::move(text)};
}

Verdict observing(const node::NodeStatus& status, const Texts& texts) {
    Verdict verdict = fixed_verdict(Finding::observing, texts);
    if (status.follows != NodeId{})
        verdict.text += texts.translate("text.observing.follows", {texts.list({status.follows})});
    return verdict;
}

/// A sentence to put before others. Empty if all members in touch vote.
std::string non_voters_text(const Overview& it, const Texts& texts) {
    if (it.not_voting.empty()) return {};
    return texts.translate(it.not_voting.size() == 1 ? "not_voting.one" : "not_voting.many",
                           {texts.list(it.not_voting)});
}

std::string spare_text(const Overview& it, const Texts& texts) {
    if (it.wanted != 0 && !it.not_voting.empty()) return texts.translate("text.not_voting.short");
    const size_t spare = it.may_lose.value_or(0);
    return spare == 0 ? texts.translate("text.weakened.last")
                      : texts.translate("text.weakened.spare", {count(spare)});
}

Verdict not_voting(const Overview& it, const Texts& texts) {
    return {texts.translate("label.not_voting"),
            texts.translate(
                it.not_voting.size() == 1 ? "title.not_voting.one" : "title.not_voting.many",
                {texts.list(it.not_voting)}),
            spare_text(it, texts)};
}

Verdict weakened(const Overview& it, const Texts& texts) {
    const bool is_one = it.away.size() == 1;
    const bool is_disk = is_one && diagnosis::has(it.problems, ProblemKind::member_disk_full);
    return {is_disk  ? texts.translate("label.weakened.disk", {texts.list(it.away)})
            : is_one ? texts.translate("label.weakened.one")
                     : texts.translate("label.weakened.many", {count(it.away.size())}),
            texts.translate(is_one ? "title.weakened.one" : "title.weakened.many",
                            {texts.list(it.away)}),
            non_voters_text(it, texts) + spare_text(it, texts)};
}

/// Genesis may have any time, also none.
std::string standstill_label(Height head, WallMillis head_ms, WallMillis now_ms,
                             const Texts& texts) {
    return head == Height{} ? texts.translate("label.standstill.first")
                            : texts.translate("label.standstill", {moment(head_ms, now_ms)});
}

Verdict standstill(const Overview& it, const node::NodeStatus& status, const Texts& texts) {
    const std::string_view key = it.wanted == 0 || it.wanted > it.away.size()
                                     ? "text.standstill.other"
                                 : it.away.size() == 1 ? "text.standstill.one"
                                 : it.wanted == 1      ? "text.standstill.any"
                                                       : "text.standstill.some";
    return {
        standstill_label(status.head, status.head_time_ms, status.clock_ms, texts),
        it.is_stopped_everywhere
            ? texts.translate("title.standstill.all")
            : texts.translate("title.standstill", {fmt::format("{}", status.self)}),
        non_voters_text(it, texts) + texts.translate(key, {texts.list(it.away), count(it.wanted)})};
}

Verdict behind(Height head, Height target, const Texts& texts) {
    const bool is_known = target > head;
    return {texts.translate("label.behind"), texts.translate("title.behind"),
            is_known ? texts.translate("text.behind", {count(target - head)})
                     : texts.translate("text.behind.unknown")};
}

/// "disk.low" or "disk.filling", as the most urgent problem is called.
std::string disk_name(const Overview& it) {
    return std::string(diagnosis::row_of(it.problems.front().kind).name);
}

Verdict own_disk(const Overview& it, const node::FreeSpace& space, const Texts& texts) {
    return {texts.translate("label." + disk_name(it)),
            space.full_in_seconds && it.problems.front().kind == ProblemKind::disk_filling
                ? texts.translate("title.disk.in", {texts.duration(*space.full_in_seconds)})
                : texts.translate("title." + disk_name(it)),
            texts.translate("text.disk", {size_text(space.free_bytes)})};
}

Verdict member_disk(const Overview& it, const Texts& texts) {
    std::vector<NodeId> ids;
    for (const Problem& one : it.problems)
        if (one.kind == it.problems.front().kind) ids.push_back(one.member);
    return {
        texts.translate("label." + disk_name(it)),
        texts.translate(fmt::format("title.{}.{}", disk_name(it), ids.size() == 1 ? "one" : "many"),
                        {texts.list(ids)}),
        texts.translate("text.member_disk")};
}

Verdict slow(const Overview& it, NodeId self, const Texts& texts) {
    std::vector<NodeId> ids;
    for (const Problem& one : it.problems)
        if (diagnosis::finding_of(one) == Finding::slow)
            ids.push_back(one.member == NodeId{} ? self : one.member);
    return {
        texts.translate("label.slow"),
        texts.translate(ids.size() == 1 ? "title.slow.one" : "title.slow.many", {texts.list(ids)}),
        texts.translate("text.slow")};
}

Verdict clock(const node::NodeStatus& status, const Texts& texts) {
    const int64_t ahead = status.clock_ahead_ms;
    const auto seconds = static_cast<uint64_t>(std::abs(ahead)) / 1000;
    const std::string much =
        seconds == 0 ? fmt::format("{} ms", std::abs(ahead)) : texts.duration(seconds);
    return {texts.translate("label.clock"), texts.translate("title.clock"),
            texts.translate(ahead > 0 ? "text.clock.ahead" : "text.clock.behind", {much})};
}

}  // namespace

Verdict verdict_of(const Overview& overview, const node::NodeStatus& status, const Texts& texts) {
    switch (overview.finding) {
        case Finding::well:
            return well(overview, texts);
        case Finding::observing:
            return observing(status, texts);
        case Finding::not_voting:
            return not_voting(overview, texts);
        case Finding::weakened:
            return weakened(overview, texts);
        case Finding::standstill:
            return standstill(overview, status, texts);
        case Finding::ready:
        case Finding::halted:
        case Finding::stopping:
        case Finding::hanging:
        case Finding::starting:
        case Finding::outsider:
        case Finding::overloaded:
            return fixed_verdict(overview.finding, texts);
        case Finding::behind:
            return behind(status.head, status.sync_target, texts);
        case Finding::clock:
            return clock(status, texts);
        case Finding::disk:
            return own_disk(overview, *status.space, texts);
        case Finding::member_disk:
            return member_disk(overview, texts);
        case Finding::slow:
            return slow(overview, status.self, texts);
        case Finding::noted:
            return {texts.translate("label.noted"), texts.translate("title.noted"), ""};
    }
    return {};
}

Verdict verdict_of(const node::PublicStatus& status, const Texts& texts) {
    const Finding finding = finding_of(status.availability);
    const auto& facts = status.facts;
    if (facts && finding == Finding::behind) return behind(facts->head, facts->sync_target, texts);
    if (!facts || finding != Finding::standstill) return fixed_verdict(finding, texts);
    return {standstill_label(facts->head, facts->head_time_ms, facts->clock_ms, texts),
            texts.translate("title.standstill", {fmt::format("{}", facts->self)}),
            texts.translate("text.standstill.other")};
}

}  // namespace holdfast::console
