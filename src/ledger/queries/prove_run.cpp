// A run that is half full ends at the next certificate, so that most runs prove themselves.
#include "ledger/queries/prove_run.h"

#include "ledger/queries/prove.h"
#include "ledger/recovery/recoveries.h"

namespace holdfast::ledger {
namespace {

constexpr size_t run_content_bytes_max = 4 << 20;  ///< the last block may exceed it

Result<chain::FinalHeader> final_header(const LedgerView& reader, std::optional<Height> height) {
    auto evidence = TRY(prove_block(reader, height));
    return chain::FinalHeader{.block = std::move(evidence.block), .work = std::move(evidence.work)};
}

/// Null: it is deleted.
std::optional<chain::RunBlock> run_block(const LedgerView& reader, Height height,
                                         const chain::RunQuery& query) {
    auto header = reader.header(height);
    if (!header) return std::nullopt;
    chain::RunBlock found{.header = std::move(*header), .transactions = {}, .receipts = {}};
    if (!query.needs_content_of(found.header)) return found;
    const auto block = reader.block(height);
    const auto receipts = reader.receipts(height);
    if (!block || !receipts) return std::nullopt;
    for (const auto& transaction : block->transactions)
        found.transactions.push_back(transaction->raw);
    found.receipts = chain::encoded_receipts(*receipts);
    return found;
}

size_t content_bytes_of(const chain::RunBlock& block) {
    size_t bytes = 0;
    for (const Bytes& one : block.transactions) bytes += one.size();
    for (const Bytes& one : block.receipts) bytes += one.size();
    return bytes;
}

}  // namespace

Result<chain::HeadProof> prove_head(const LedgerView& reader, Height after,
                                    const Hash32& instance) {
    chain::HeadProof proof;
    proof.head = TRY(final_header(reader, std::nullopt));
    const Height head = proof.head.block.header.number;
    const chain::Recoveries all = chain::before(recoveries(reader.view()), head);
    proof.instance = chain::instance_at(all, head, reader.genesis());
    if (proof.instance != instance)
        proof.recoveries = chain::encode_recoveries(all);
    else if (!proof.head.work)
        proof.changes = TRY(member_changes_after(reader, after, head.previous()));
    return proof;
}

Result<chain::BlockRun> prove_run(const LedgerView& reader, const chain::RunQuery& query) {
    const Height head = TRY(final_header(reader, std::nullopt)).block.header.number;
    const chain::Recoveries all = recoveries(reader.view());
    chain::BlockRun run;
    run.instance = chain::instance_at(all, head, reader.genesis());
    const auto try_to_end = [&] {
        const Height height = run.blocks.back().header.number;
        if (chain::is_covered_by_recovery(all, height)) return;
        if (auto last = final_header(reader, height)) run.last = std::move(*last);
    };
    size_t bytes = 0;
    for (Height height = query.from; height <= head && !run.last; ++height) {
        auto block = run_block(reader, height, query);
        if (!block && run.blocks.empty())
            return fail(errc::history_unknown,
                        fmt::format("this node has deleted block {}", height));
        if (!block) break;
        bytes += content_bytes_of(*block);
        run.blocks.push_back(std::move(*block));
        if (run.blocks.size() == chain::run_blocks_max || bytes >= run_content_bytes_max) break;
        if (height >= query.upto || run.blocks.size() >= chain::run_blocks_max / 2 ||
            bytes >= run_content_bytes_max / 2)
            try_to_end();
    }
    if (!run.last && !run.blocks.empty()) try_to_end();
    return run;
}

}  // namespace holdfast::ledger
