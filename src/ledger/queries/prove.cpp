// Collects proofs from the store: for one fact, or for a run of blocks.
#include "ledger/queries/prove.h"

#include "chain/hidden_logs.h"
#include "chain/trie/trie.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

// Collects the parts of a proof. Pruning keeps headers and certificates, so the history of the
// members is complete from the first block that this store has executed.

constexpr uint64_t work_proof_blocks_max = chain::proof_checkpoints_max - 1;

std::optional<chain::CertifiedHeader> certified_header(const LedgerView& reader, Height height) {
    auto header = reader.header(height);
    auto certificate = reader.certificate(height);
    if (!header || !certificate || certificate->block_hash != reader.block_hash(height))
        return std::nullopt;
    return chain::CertifiedHeader{.header = std::move(*header),
                                  .signatures = std::move(certificate->signatures)};
}

/// The newest with a certificate among the recent blocks.
std::optional<chain::CertifiedHeader> newest_certified(const LedgerView& reader) {
    const Height oldest = reader.oldest_recent_state();
    for (Height height = reader.head(); height > reader.first(); height = height.previous()) {
        if (auto found = certified_header(reader, height)) return found;
        if (height <= oldest) break;
    }
    return std::nullopt;
}

/// The blocks on top, as many as the newest final block has. A backup ends with that block, so it
/// gives all that fit.
Result<std::optional<chain::WorkProof>> work_proof_of(const LedgerView& reader, Height height) {
    if (!reader.is_final_by_work()) return std::nullopt;
    chain::WorkProof work;
    const Height head = reader.head(), final = reader.final();
    const uint64_t on_top = head - (final < head ? final : height);
    const Height upto = height + std::min(on_top, work_proof_blocks_max);
    for (Height at = height; at <= upto; ++at) {
        auto checkpoint = reader.checkpoint(at);
        if (!checkpoint)
            return fail(
                errc::history_unknown,
                fmt::format("this node has deleted the work on block {}; ask another one", at));
        work.checkpoints.push_back(std::move(*checkpoint));
    }
    if (const auto next = reader.header(height.next()))
        work.payload = chain::extra_of(*next).value_or(chain::Extra{}).payload_hash;
    return work;
}

Result<chain::CertifiedHeader> block_to_prove(const LedgerView& reader,
                                              std::optional<Height> height) {
    if (reader.is_final_by_work()) {
        const Height at = height.value_or(reader.final());
        auto header = reader.header(at);
        if (at == Height(0) || at > reader.final() || !header)
            return fail(errc::not_certified, fmt::format("block {} is not final", at));
        return chain::CertifiedHeader{.header = std::move(*header), .signatures = {}};
    }
    auto found = height ? certified_header(reader, *height) : newest_certified(reader);
    if (found) return std::move(*found);
    if (!height) return fail(errc::not_certified, "no block whose state is kept");
    if (*height > reader.head())
        return fail(errc::unknown_height, fmt::format("the newest block is {}", reader.head()));
    if (reader.vouched_for(*height))
        return fail(errc::not_certified,
                    fmt::format("block {} has no certificate of its own here; ask another node, or "
                                "take a block next to it",
                                *height));
    return fail(errc::not_certified, fmt::format("block {}", *height));
}

std::vector<Bytes> proof_at(const std::vector<Bytes>& items, size_t index) {
    return chain::prove_ordered(std::vector<ByteView>(items.begin(), items.end()), index);
}

/// Estimated size of a change to this set, with header and signatures.
size_t bytes_about(const chain::MemberSet& set) {
    constexpr size_t header_bytes = 800;
    constexpr size_t member_bytes = 256;
    return header_bytes + member_bytes * set.members.size();
}

Result<chain::MemberChange> change_at(const LedgerView& reader, Height height,
                                      chain::MemberSet set) {
    // A snapshot includes the changes before it. One taken by an older version does not.
    if (!reader.header(height))
        return fail(errc::history_unknown,
                    fmt::format("this node does not know how the members of block {} came about; "
                                "ask another one",
                                height));
    auto block = certified_header(reader, height);
    if (!block)
        return fail(errc::not_certified,
                    fmt::format("block {}, in which the members changed", height));
    return chain::MemberChange{.block = std::move(*block), .members = std::move(set)};
}

/// Sets, each with the block from which on it is in force.
using Sets = std::vector<std::pair<Height, chain::MemberSet>>;

/// The members that block `height` itself brought. If a recovery starts at that block, the store
/// has its members instead. Null: the block changed nothing, or only the operators' approval covers
/// it.
Result<std::optional<chain::MemberSet>> brought_by_block(const LedgerView& reader, Height height,
                                                         chain::MemberSet in_force) {
    const chain::Recoveries all = recoveries(reader.view());
    if (chain::is_covered_by_recovery(all, height)) return std::nullopt;
    const auto recovery = std::ranges::find(all, height, &chain::Recovery::height);
    if (recovery == all.end()) return in_force;
    const auto before = height == reader.first() ? std::nullopt : reader.members(height.previous());
    if (!before) return std::nullopt;
    const auto index = static_cast<size_t>(recovery - all.begin());
    if (auto deciding = deciding_members(reader.view(), all, index))
        return deciding == before ? std::nullopt : std::move(deciding);
    const auto header = reader.header(height);
    const auto extra = header ? chain::extra_of(*header) : chain::Extra{};
    if (extra && extra->next_members_hash == before->hash()) return std::nullopt;
    return fail(errc::history_unknown,
                fmt::format("this node does not know the members that block {} brought; ask "
                            "another one",
                            height));
}

Result<std::vector<chain::MemberChange>> changes_at(const LedgerView& reader, Sets found) {
    std::vector<chain::MemberChange> changes;
    for (auto& [height, in_force] : found) {
        auto set = brought_by_block(reader, height, std::move(in_force));
        if (set && !*set) continue;
        auto change = set ? change_at(reader, height, std::move(**set))
                          : Result<chain::MemberChange>(std::unexpected(std::move(set).error()));
        // First return the changes that exist. The next request gets the error.
        if (!change && changes.empty()) return std::unexpected(std::move(change).error());
        if (!change) break;
        changes.push_back(std::move(*change));
    }
    return changes;
}

std::optional<Sets::value_type> read_set(ByteView key, ByteView value) {
    if (!text_of(key).starts_with(keys::members_prefix)) return std::nullopt;
    auto set = decoded<chain::MemberSet>(value);
    if (!set) return std::nullopt;
    return Sets::value_type(
        Height(~keys::read_big_endian(key.subspan(keys::members_prefix.size()))), std::move(*set));
}

/// The last set at or below `upto`.
std::optional<Sets::value_type> newest_set(const LedgerView& reader, Height upto) {
    std::optional<Sets::value_type> found;
    reader.view().scan(env::Column::meta, keys::members_at(upto),
                       [&](ByteView key, ByteView value) {
                           found = read_set(key, value);
                           return false;
                       });
    return found;
}

/// The first set above `after`, and up to `upto`. Keys are ordered from the newest to the oldest,
/// so this is a binary search: a page of a long history takes some thousand reads, however many
/// changes came later.
std::optional<Sets::value_type> next_set(const LedgerView& reader, Height after, Height upto) {
    std::optional<Sets::value_type> found;
    while (after < upto) {
        const Height middle = found ? after + (upto - after + 1) / 2 : upto;
        auto set = newest_set(reader, middle);
        if (set && set->first > after) {
            upto = set->first.previous();
            found = std::move(set);
        } else {
            after = middle;
        }
    }
    return found;
}

}  // namespace

Result<Evidence> prove_block(const LedgerView& reader, std::optional<Height> height) {
    auto block = TRY(block_to_prove(reader, height));
    auto work = TRY(work_proof_of(reader, block.header.number));
    return Evidence{.block = std::move(block), .work = std::move(work), .claim = {}};
}

Result<Evidence> prove_account(const LedgerView& reader, const Address& address,
                               std::optional<Height> height, ProofEffort effort) {
    auto block = TRY(block_to_prove(reader, height));
    auto proof = TRY(reader.proof(address, {}, block.header.number, effort));
    auto work = TRY(work_proof_of(reader, block.header.number));
    return Evidence{.block = std::move(block),
                    .work = std::move(work),
                    .claim = chain::AccountClaim{.address = address,
                                                 .account_proof = std::move(proof.account_proof)}};
}

Result<Evidence> prove_slot(const LedgerView& reader, const Address& address, const Hash32& slot,
                            std::optional<Height> height, ProofEffort effort) {
    auto block = TRY(block_to_prove(reader, height));
    auto proof = TRY(reader.proof(address, {slot}, block.header.number, effort));
    auto work = TRY(work_proof_of(reader, block.header.number));
    return Evidence{.block = std::move(block),
                    .work = std::move(work),
                    .claim = chain::SlotClaim{.address = address,
                                              .slot = slot,
                                              .account_proof = std::move(proof.account_proof),
                                              .slot_proof = std::move(proof.slots[0].proof)}};
}

Result<Evidence> prove_receipt(const LedgerView& reader, const Hash32& transaction) {
    const auto place = reader.place_of(transaction);
    const auto block = place ? reader.block(place->height) : std::nullopt;
    const auto receipts = place ? reader.receipts(place->height) : std::nullopt;
    if (!block || !receipts || place->index >= block->transactions.size() ||
        place->index >= receipts->size())
        return fail(errc::unknown_transaction, to_hex0x(transaction.view()));
    auto certified = TRY(block_to_prove(reader, place->height));
    auto work = TRY(work_proof_of(reader, place->height));
    std::vector<Bytes> raw;
    for (const auto& item : block->transactions) raw.push_back(item->raw);
    const auto encoded = chain::receipt_items(block->header, block->transactions, *receipts);
    return Evidence{.block = std::move(certified),
                    .work = std::move(work),
                    .claim = chain::ReceiptClaim{.transaction = transaction,
                                                 .index = place->index,
                                                 .transaction_proof = proof_at(raw, place->index),
                                                 .receipt_proof = proof_at(encoded, place->index)}};
}

Result<std::vector<chain::MemberChange>> member_changes(const LedgerView& reader, Height upto) {
    // A set is a change only if it differs from the one before it, which comes next: the newest is
    // first in the order of keys.
    Sets found;
    std::optional<Sets::value_type> later;
    size_t bytes = 0;
    reader.view().scan(
        env::Column::meta, keys::members_at(upto), [&](ByteView key, ByteView value) {
            auto set = read_set(key, value);
            if (!set) return false;
            if (later && later->second.epoch != set->second.epoch) {
                bytes += bytes_about(later->second);
                found.push_back(std::move(*later));
            }
            later = std::move(set);
            return found.size() < member_changes_max && bytes < member_changes_bytes_max;
        });
    return changes_at(reader, std::move(found));
}

Result<std::vector<chain::MemberChange>> member_changes_after(const LedgerView& reader,
                                                              Height after, Height upto) {
    Sets found;
    size_t bytes = 0;
    const auto known = newest_set(reader, after);
    uint64_t epoch = known ? known->second.epoch : 0;
    while (found.size() < member_changes_max && bytes < member_changes_bytes_max) {
        auto next = next_set(reader, after, upto);
        if (!next) break;
        after = next->first;
        if (std::exchange(epoch, next->second.epoch) == next->second.epoch) continue;
        bytes += bytes_about(next->second);
        found.push_back(std::move(*next));
    }
    return changes_at(reader, std::move(found));
}

// A run that is half full ends at the next certificate, so that most runs prove themselves.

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
