// A wrong answer matters more than a missing one, so it is the error that is reported.
#include "private/auditor/servers.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/check.h"
#include "base/saved_text.h"
#include "chain/proposals/change.h"
#include "private/auditor/errors.h"

namespace holdfast::auditor {
namespace {

constexpr size_t shown_detail_bytes_max = 300;

void keep_worse(std::optional<Error>& worst, const Error& next) {
    if (!worst || worst->code == errc::stale || next.code == errc::unproven) worst = next;
}

}  // namespace

Servers::Servers(const std::vector<std::shared_ptr<Server>>& all, std::function<Instant()> now,
                 std::function<void(const Error&)> warn)
    : now_(std::move(now)), warn_(std::move(warn)) {
    CHECK(!all.empty(), "an auditor has a server");
    for (const auto& server : all) entries_.push_back({.server = server, .fault = {}, .until = {}});
}

bool Servers::is_passed_over(const Entry& entry) const {
    return entry.fault && now_() < entry.until;
}

Status Servers::try_in_turns(const Request& request, bool wants_each) {
    std::vector<Entry*> order, passed_over;
    for (Entry& entry : entries_) (is_passed_over(entry) ? passed_over : order).push_back(&entry);
    const size_t tries_min = wants_each ? order.size() : 0;
    order.insert(order.end(), passed_over.begin(), passed_over.end());
    std::optional<Error> worst;
    bool has_succeeded = false;
    for (size_t i = 0; i < order.size() && (!has_succeeded || i < tries_min); ++i) {
        const Status done = try_one(*order[i], request);
        if (!done) keep_worse(worst, done.error());
        has_succeeded = has_succeeded || done.has_value();
    }
    if (!has_succeeded) return std::unexpected(*worst);
    if (!wants_each) std::ranges::rotate(entries_, std::next(entries_.begin()));
    return {};
}

Status Servers::try_one(Entry& entry, const Request& request) {
    const Status done = request(*entry.server);
    if (done) {
        // A right answer does not make up for a wrong one.
        if (entry.fault && entry.fault->code != errc::unproven) entry.fault.reset();
        return {};
    }
    const std::string detail(cut_text(done.error().detail, shown_detail_bytes_max));
    const Error why{
        .code = done.error().code,
        .detail = fmt::format("{}: {}", entry.server->name(), chain::escaped_text(detail))};
    // Honest servers are often a block behind each other.
    if (why.code == errc::stale) return std::unexpected(why);
    if (now_() >= entry.until) {
        entry.until = now_() + passed_over_for;
        entry.fault.reset();
        warn_(why);
    }
    keep_worse(entry.fault, why);
    return std::unexpected(why);
}

std::optional<Error> Servers::fault() const {
    std::optional<Error> worst;
    for (const Entry& entry : entries_)
        if (is_passed_over(entry)) keep_worse(worst, *entry.fault);
    return worst;
}

}  // namespace holdfast::auditor
