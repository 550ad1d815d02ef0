// It says nothing about the block's transactions: only the payload itself could show those.
#include "node/engines/notarization.h"

#include "consensus/bft/pending_state.h"

namespace holdfast::node {

Notarization notarization_of(const chain::Header& header, ByteView checkpoint,
                             const consensus::Members& members, const Hash32& instance) {
    const auto extra = chain::extra_of(header);
    const auto found = decoded<bft::Checkpoint>(checkpoint);
    if (!extra || !found) return Notarization::none;
    const auto& [proposal, certificate] = *found;
    const bft::Epoch voters(proposal.place.epoch, members);
    if (proposal.height != header.number || proposal.payload_hash != extra->payload_hash ||
        proposal.place.view != extra->origin.view || !voters.has_quorum(certificate))
        return Notarization::none;
    const Bytes message = chain::statement_bytes(instance, certificate.statement);
    for (const auto& [signer, signature] : certificate.signatures)
        if (!crypto::verify(voters.voter(signer)->voting_key, message, signature))
            return Notarization::none;
    return certificate.statement.kind == chain::StatementKind::finalize ? Notarization::final
                                                                        : Notarization::notarized;
}

}  // namespace holdfast::node
