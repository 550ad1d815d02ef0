// Uses the checkpoints that were stored with the blocks.
#include "ledger/queries/pow_link_proof.h"

#include "ledger/contracts/links/links_work.h"
#include "ledger/ledger.h"
#include "ledger/queries/prove.h"

namespace holdfast::ledger {
namespace {

static_assert(linked_depth_max + linked_depth_max / 2 < history_blocks,
              "what others take for final can still be proven");

Result<pow::Checkpoint> checkpoint_at(const LedgerView& reader, Height height) {
    const auto bytes = reader.checkpoint(height);
    auto checkpoint = bytes ? decoded<pow::Checkpoint>(*bytes) : fail(errc::unknown_height);
    if (!checkpoint)
        return fail(errc::unknown_height,
                    fmt::format("the work of block {} is not here any more; ask a node that "
                                "keeps all blocks",
                                height));
    return checkpoint;
}

}  // namespace

Result<chain::StorageProof> pow_link_proof(const LedgerView& reader, const Hash32& bundle,
                                           Height height) {
    if (height >= reader.final())
        return fail(errc::not_certified, fmt::format("no block above {} is final yet", height));
    auto header = reader.header(height);
    auto proof = TRY(reader.proof(links_address(), {status_slot(bundle)}, height));
    const auto next = reader.header(height.next());
    const auto extra = next ? chain::extra_of(*next) : fail(errc::unknown_height);
    auto checkpoint = reader.checkpoint(height.next());
    if (!header || !extra || !checkpoint)
        return fail(errc::unknown_height, fmt::format("block {}", height.next()));
    return chain::StorageProof{.members = {},
                               .block = {.header = std::move(*header), .signatures = {}},
                               .account_proof = std::move(proof.account_proof),
                               .slot_proof = std::move(proof.slots.front().proof),
                               .next = chain::NextBlock{.payload = extra->payload_hash,
                                                        .checkpoint = std::move(*checkpoint)}};
}

Result<ConfirmingWork> confirming_work(const LedgerView& reader, Height height,
                                       size_t headers_max) {
    const Height head = reader.head();
    if (height > head) return fail(errc::unknown_height, fmt::format("the newest is {}", head));
    ConfirmingWork found{.block = reader.genesis(), .head = head, .work = {}, .run = {}};
    if (height > Height(0)) {
        auto from = TRY(checkpoint_at(reader, height));
        found.block = name_of_checkpoint(from);
        found.run.from = std::move(from);
    }
    if (head > Height(0)) {
        const auto newest = TRY(checkpoint_at(reader, head));
        found.work = newest.work;
    }
    const Height end = height + std::min<uint64_t>(headers_max, head - height);
    for (Height at = height.next(); at <= end; ++at) {
        const auto checkpoint = TRY(checkpoint_at(reader, at));
        const pow::Header& header = checkpoint.header;
        found.run.headers.push_back({.payload = header.payload,
                                     .miner = header.miner,
                                     .time_ms = header.time_ms,
                                     .nonce = header.nonce});
    }
    return found;
}

}  // namespace holdfast::ledger
