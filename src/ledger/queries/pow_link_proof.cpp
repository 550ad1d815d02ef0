// Uses the marks that were stored with the blocks.
#include "ledger/queries/pow_link_proof.h"

#include "ledger/contracts/links_work.h"
#include "ledger/ledger.h"
#include "ledger/queries/prove.h"

namespace holdfast::ledger {
namespace {

static_assert(linked_depth_max + linked_depth_max / 2 < history_blocks,
              "what others take for final can still be proven");

Result<pow::Mark> mark_at(const Reader& reader, Height height) {
    const auto bytes = reader.mark(height);
    auto mark = bytes ? decoded<pow::Mark>(*bytes) : fail(errc::unknown_height);
    if (!mark)
        return fail(errc::unknown_height,
                    fmt::format("the work of block {} is not here any more; ask a node that "
                                "keeps all blocks",
                                height));
    return mark;
}

}  // namespace

Result<chain::StorageProof> pow_link_proof(const Reader& reader, const Hash32& bundle,
                                           Height height) {
    if (height >= reader.final())
        return fail(errc::not_certified, fmt::format("no block above {} is final yet", height));
    auto header = reader.header(height);
    auto proof = TRY(reader.proof(links_address(), {fate_slot(bundle)}, height));
    const auto next = reader.header(height.next());
    const auto extra = next ? chain::extra_of(*next) : fail(errc::unknown_height);
    auto mark = reader.mark(height.next());
    if (!header || !extra || !mark)
        return fail(errc::unknown_height, fmt::format("block {}", height.next()));
    return chain::StorageProof{
        .members = {},
        .block = {.header = std::move(*header), .signatures = {}},
        .account_proof = std::move(proof.account_proof),
        .slot_proof = std::move(proof.slots.front().proof),
        .next = chain::NextBlock{.payload = extra->payload_hash, .mark = std::move(*mark)}};
}

Result<WorkOnTop> work_on_top(const Reader& reader, Height height, size_t headers_max) {
    const Height head = reader.head();
    if (height > head) return fail(errc::unknown_height, fmt::format("the newest is {}", head));
    WorkOnTop found{.block = reader.genesis(), .head = head, .work = {}, .run = {}};
    if (height > Height(0)) {
        auto from = TRY(mark_at(reader, height));
        found.block = name_of_mark(from);
        found.run.from = std::move(from);
    }
    if (head > Height(0)) {
        const auto newest = TRY(mark_at(reader, head));
        found.work = newest.work;
    }
    const Height end = height + std::min<uint64_t>(headers_max, head - height);
    for (Height at = height.next(); at <= end; ++at) {
        const auto mark = TRY(mark_at(reader, at));
        const pow::Header& header = mark.header;
        found.run.headers.push_back({.payload = header.payload,
                                     .miner = header.miner,
                                     .time_ms = header.time_ms,
                                     .nonce = header.nonce});
    }
    return found;
}

}  // namespace holdfast::ledger
