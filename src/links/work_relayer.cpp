// Shows as few headers as possible, because the sender pays for each.
#include "links/work_relayer.h"

#include <algorithm>

#include <fmt/format.h>

namespace holdfast::links {
namespace {

/// Headers that no payment needs are sent once so many have gathered. If four times as many were
/// missing, one step could no longer replace a false chain.
constexpr uint64_t unseen_max = pow::run_headers_max / 4;

}  // namespace

WorkRelayer::View WorkRelayer::look(const ledger::TrackedChain& tracked, LinkedLedger& other,
                                    const std::vector<Hash32>& bundles) {
    View view{.tracked = tracked, .reports = {}};
    const Height proves = tracked.milestones[tracked.final].height;
    if (proves == Height{} || bundles.empty()) return view;
    // If the block is too old to be proven, newer headers will be sent.
    auto reports = other.reports(bundles, proves.previous());
    for (size_t i = 0; reports && i < bundles.size(); ++i)
        view.reports.emplace(bundles[i], std::move((*reports)[i]));
    return view;
}

void WorkRelayer::want(const LinkedLedger& at, const LinkedLedger& other,
                       const chain::Bundle& bundle, const ledger::BundlePart& newest) {
    const chain::BundleStatus status = newest.record.status;
    wanted_[{at.ledger(), other.ledger()}][bundle.name()] = {
        .status = status, .since = status == chain::BundleStatus::unknown ? bundle.deadline : 0};
}

bool WorkRelayer::is_proven_by(LinkedLedger& other, const std::map<Hash32, WantedProof>& wanted,
                               Height height) {
    if (height == Height{}) return false;
    std::vector<Hash32> bundles;
    for (const auto& [bundle, what] : wanted) bundles.push_back(bundle);
    const auto reports = other.reports(bundles, height.previous());
    return reports && std::ranges::equal(*reports, wanted, [](const Report& one, const auto& item) {
               return one.part.record.status == item.second.status &&
                      one.part.time >= item.second.since;
           });
}

bool WorkRelayer::is_due(LinkedLedger& at, LinkedLedger& other, const ledger::TrackedChain& tracked,
                         Height head) {
    const Height last = tracked.milestones.back().height;
    if (head <= last) return false;
    if (head - last >= unseen_max) return true;
    const auto wanted = wanted_.find({at.ledger(), other.ledger()});
    if (wanted == wanted_.end()) return false;
    // A block's state is proven by the header after it, so the chain must reach one block further.
    if (!is_proven_by(other, wanted->second, last))
        return is_proven_by(other, wanted->second, head);
    const auto time = at.time();
    // A milestone that has been known for long enough lacks only blocks on top.
    return time && std::ranges::any_of(tracked.milestones, [&](const ledger::TrackedBlock& one) {
               return one.height > tracked.milestones[tracked.final].height &&
                      *time >= one.since + tracked.trial_s() &&
                      last - one.height < tracked.pow.final_depth &&
                      head - one.height >= tracked.pow.final_depth;
           });
}

Result<std::optional<Bytes>> WorkRelayer::next_call(LinkedLedger& at, LinkedLedger& other,
                                                    const ledger::TrackedChain& tracked,
                                                    Instant now, Duration timeout) {
    const Pair pair{at.ledger(), other.ledger()};
    size_t place = tracked.milestones.size();
    Result<ConfirmingWork> found = fail(errc::other_work);
    // Finds the newest milestone that is on the other ledger's own chain.
    do {
        --place;
        found = other.confirming_work(tracked.milestones[place].height, 0);
        if (found && found->checkpoint == tracked.milestones[place].checkpoint) break;
        if (place == tracked.final)
            return found ? fail(errc::other_work,
                                fmt::format(
                                    "{} holds another chain of {} for final, above block {}: "
                                    "is this node on the right one? See `holdfast link list`",
                                    at.name(), other.name(), tracked.milestones[place].height))
                         : std::unexpected(found.error());
    } while (true);
    const Height head = found->head, from = tracked.milestones[place].height;
    const bool is_other_chain = place + 1 != tracked.milestones.size();
    if (is_other_chain ? found->work <= tracked.work : !is_due(at, other, tracked, head)) {
        due_.erase(pair);
        return std::optional<Bytes>();
    }
    SendTimer& due =
        due_.try_emplace(pair, SendTimer{.since = now, .sent = {}, .work = {}}).first->second;
    const bool is_in_flight = due.sent && due.work == tracked.work && now < *due.sent + timeout;
    const uint64_t on_trial = from - tracked.milestones[tracked.final].height;
    if (is_in_flight || now < due.since + wait_ || on_trial >= pow::run_headers_max)
        return std::optional<Bytes>();
    auto shown = TRY(other.confirming_work(from, pow::run_headers_max - on_trial));
    if (shown.run.empty()) return std::optional<Bytes>();
    due.sent = now;
    due.work = tracked.work;
    return ledger::encode_follow_work(other.ledger(), shown.run);
}

}  // namespace holdfast::links
