// Members and origins, in the engine's form.
#include "node/shared/engine_view.h"

namespace holdfast::node {

consensus::Members engine_members(const chain::MemberSet& set) {
    consensus::Members members{.epoch = set.epoch, .voters = {}};
    for (const chain::Member& member : set.members)
        members.voters.push_back(
            {.id = member.id, .weight = member.weight, .voting_key = member.voting_key});
    return members;
}

std::optional<consensus::Origin> engine_origin(const ledger::LedgerView& reader, Height height) {
    const auto header = reader.header(height);
    if (!header) return std::nullopt;
    const auto extra = chain::extra_of(*header);
    if (!extra) return std::nullopt;
    const chain::Origin& origin = extra->origin;
    return consensus::Origin{
        .proposer = origin.proposer, .epoch = origin.epoch, .view = origin.view};
}

}  // namespace holdfast::node
