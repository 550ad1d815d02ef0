// Checkpoints are checked with the members of the block's epoch.
#include "consensus/bft/checkpoints.h"

#include <algorithm>

#include "chain/members/epochs.h"
#include "consensus/quorum.h"

namespace holdfast::bft {

std::optional<std::vector<consensus::VerifyItem>> signatures_of(const Checkpoint& checkpoint,
                                                                const CheckpointBlock& block,
                                                                const Config& config) {
    const Proposal& proposal = checkpoint.proposal;
    // A filler that was notarized has the height of a block, and need not become final.
    if (proposal.height != block.position || proposal.is_filler() ||
        proposal.place.epoch != chain::epoch_after(block.position, config.epoch_blocks))
        return std::nullopt;
    if (block.origin && block.origin->view != proposal.place.view) return std::nullopt;
    std::vector<consensus::VerifyItem> items;
    consensus::Weight weight = 0;
    for (const auto& [signer, signature] : checkpoint.certificate.signatures) {
        const auto at = std::ranges::find(block.members.voters, signer, &consensus::Voter::id);
        if (at == block.members.voters.end()) continue;
        weight += at->weight;
        items.push_back(
            {.key = at->voting_key,
             .message = chain::statement_bytes(config.genesis, checkpoint.certificate.statement),
             .signature = signature});
    }
    if (!consensus::more_than_two_thirds(weight, consensus::total_weight(block.members)))
        return std::nullopt;
    return items;
}

std::optional<Checkpoint> signed_checkpoint(const consensus::Base& base, const Config& config) {
    const auto checkpoint = decoded<Checkpoint>(base.checkpoint);
    if (!checkpoint) return std::nullopt;
    const auto items =
        signatures_of(*checkpoint, {base.applied, base.members, base.origin}, config);
    const auto is_good = [](const consensus::VerifyItem& item) {
        return crypto::verify(item.key, item.message, item.signature);
    };
    if (!items || !std::ranges::all_of(*items, is_good)) return std::nullopt;
    return *checkpoint;
}

bool begins_epoch(const consensus::Base& base, const Config& config) {
    return base.checkpoint.empty() || chain::is_boundary(base.applied, config.epoch_blocks);
}

}  // namespace holdfast::bft
