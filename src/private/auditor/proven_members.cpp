// Once a change is known, the keys of the members before it certify no later block.
#include "private/auditor/proven_members.h"

#include <algorithm>

#include <fmt/format.h>

#include "consensus/pow/work_proof.h"
#include "private/auditor/errors.h"

namespace holdfast::auditor {
namespace {

constexpr size_t member_sets_max = 1 << 20;

std::unexpected<Error> not_final(Height height, std::string_view why) {
    return fail(errc::unproven, fmt::format("block {} is not certified: {}", height, why));
}

}  // namespace

ProvenMembers::ProvenMembers(chain::Genesis genesis)
    : genesis_(std::make_shared<chain::Genesis>(chain::without_accounts(std::move(genesis)))),
      genesis_hash_(chain::genesis_hash(*genesis_)),
      instance_(genesis_hash_),
      sets_{{Height{}, genesis_->members}} {}

chain::MemberHistory ProvenMembers::history_before(Height height) const {
    const auto later = std::ranges::lower_bound(std::next(sets_.begin()), sets_.end(), height, {},
                                                &Sets::value_type::first);
    const auto& [since, members] = *std::prev(later);
    const auto ahead = std::ranges::lower_bound(recoveries_, since, {}, &chain::Recovery::height);
    return {members, since, chain::instance_at(recoveries_, since, genesis_hash_),
            genesis_->quorum_rule(), chain::Recoveries(ahead, recoveries_.end())};
}

Status ProvenMembers::follow(const chain::MemberChange& change) {
    const Height height = change.block.header.number;
    if (genesis_->is_pow() || height <= changed_at() || sets_.size() == member_sets_max ||
        chain::is_covered_by_recovery(recoveries_, height))
        return not_final(height, "no change of members can follow there");
    if (const Status good = history_before(height).follow(change); !good)
        return not_final(height, describe(good.error()));
    sets_.emplace_back(height, change.members);
    return {};
}

Status ProvenMembers::assume(chain::Recoveries all) {
    const auto [added, known] =
        std::ranges::mismatch(all, recoveries_, {}, &chain::Recovery::name, &chain::Recovery::name);
    if (added == all.end()) return fail(errc::other_history, "it lacks the newest recovery");
    if (known != recoveries_.end() || genesis_->is_pow())
        return fail(errc::other_history,
                    fmt::format("it names another recovery, after block {}", added->height));
    const Height kept = added->certified;
    std::erase_if(sets_, [kept](const auto& set) { return set.first > kept; });
    // The name of a recovery does not cover its approvals, so the proven recoveries replace the
    // server's copies of them.
    std::ranges::move(recoveries_, all.begin());
    set_recoveries(std::move(all));
    return {};
}

void ProvenMembers::set_recoveries(chain::Recoveries all) {
    recoveries_ = std::move(all);
    instance_ = recoveries_.empty() ? genesis_hash_ : recoveries_.back().name();
}

Status ProvenMembers::check(const chain::FinalHeader& proof) const {
    const Height height = proof.block.header.number;
    if (genesis_->is_pow()) {
        const auto work = pow::check_work_proof(*genesis_, proof.block.header,
                                                proof.work.value_or(chain::WorkProof{}));
        if (!work) return not_final(height, describe(work.error()));
        return {};
    }
    if (chain::is_covered_by_recovery(recoveries_, height))
        return not_final(height, "a recovery decides about it");
    if (const Status good = history_before(height).check(proof.block); !good)
        return not_final(height, describe(good.error()));
    return {};
}

Bytes ProvenMembers::record() const {
    ByteWriter out;
    out(genesis_hash_);
    out.list(recoveries_, chain::recoveries_max);
    out.list(sets_, member_sets_max);
    return out.take();
}

void ProvenMembers::restore(ByteView record) {
    ByteReader in(record);
    const auto ledger = in.read<Hash32>();
    chain::Recoveries all;
    Sets sets;
    in.list(all, chain::recoveries_max);
    in.list(sets, member_sets_max);
    if (!in.finish() || ledger != genesis_hash_ || sets.empty()) return;
    set_recoveries(std::move(all));
    sets_ = std::move(sets);
}

}  // namespace holdfast::auditor
