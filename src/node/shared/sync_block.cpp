// A header has all that its payload had, except for the transactions that were left out.
#include "node/shared/sync_block.h"

#include "base/check.h"
#include "chain/genesis/terms.h"
#include "ledger/history/block_records.h"
#include "ledger/history/certificates.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/state/store_layout.h"

namespace holdfast::node {
namespace {

/// Without those that cannot be decoded, or that have no valid signature.
std::vector<ledger::TransactionPtr> recover_all(const std::vector<Bytes>& transactions,
                                                const chain::TxRules& rules, Workers& workers) {
    constexpr size_t in_one_part = 64;
    const std::vector<ByteView> raw(transactions.begin(), transactions.end());
    std::vector<ledger::TransactionPtr> recovered(raw.size());
    for_each_range(workers, raw.size(), in_one_part, [&](size_t first, size_t size) {
        for (auto& one : chain::recover_shared(std::span(raw).subspan(first, size), rules))
            recovered[first++] = std::move(one).value_or(nullptr);
    });
    std::erase(recovered, nullptr);
    return recovered;
}

}  // namespace

std::optional<SyncBlock> read_sync_block(const ledger::LedgerView& reader, Height height) {
    const Bytes key = ledger::keys::block_part(ledger::keys::BlockPart::body, height);
    const auto body = reader.view().get(env::Column::blocks, key);
    const auto transactions = body ? ledger::body_transactions(*body) : std::nullopt;
    auto header = reader.header(height);
    auto checkpoint = reader.checkpoint(height);
    if (!transactions || !header || !checkpoint) return std::nullopt;
    SyncBlock result{.header = std::move(*header),
                     .checkpoint = std::move(*checkpoint),
                     .certificate = reader.certificate(height)};
    for (const ByteView raw : *transactions) result.transactions.push_back(to_bytes(raw));
    return result;
}

size_t encoded_bytes_max(const SyncBlock& block) {
    constexpr size_t lengths_bytes = 128;
    constexpr size_t signature_bytes = sizeof(uint64_t) + crypto::NodeSignature::size_bytes;
    size_t bytes = lengths_bytes + chain::header_bytes_max + block.checkpoint.size();
    if (block.certificate) bytes += block.certificate->signatures.size() * signature_bytes;
    for (const Bytes& raw : block.transactions)
        bytes += chain::payload_transaction_overhead_bytes + raw.size();
    return bytes;
}

ledger::OrderedPayload payload_without_transactions(const SyncBlock& block) {
    const auto extra = chain::extra_of(block.header).value_or(chain::Extra{});
    return {.height = block.header.number,
            .time_ms = extra.time_ms,
            .fee_recipient = block.header.beneficiary,
            .payload_hash = extra.payload_hash,
            .origin = extra.origin,
            .checkpoint = block.checkpoint,
            .transactions = {}};
}

Status execute_sync_block(ledger::Ledger& ledger, const SyncBlock& block, Workers& workers) {
    CHECK(!ledger.is_at_turn(), "node: the ledger is opened again after a recovery");
    const Height head = ledger.head();
    const Height height = block.header.number;
    if (height != head.next() || block.header.parent_hash != ledger.head_block().hash)
        return fail(errc::wrong_block,
                    fmt::format("block {} does not follow block {} of this store", height, head));
    TRY(ledger::check_rules(height, ledger.next_rules(), chain::newest_rules));
    ledger::OrderedPayload payload = payload_without_transactions(block);
    payload.transactions =
        recover_all(block.transactions, chain::loosest_rules(ledger.genesis()), workers);
    const Hash32 computed = ledger.execute(payload, workers).block.hash;
    const Hash32 named = chain::header_hash(block.header);
    if (computed == named) return {};
    TRY(ledger.roll_back(head));
    return fail(errc::wrong_block, fmt::format("block {} executes to {} here, not to {}", height,
                                               to_hex0x(computed.view()), to_hex0x(named.view())));
}

// Each block names its parent's hash, so a certificate covers all blocks before it. But only the
// certificate of a change of members shows who may sign the later blocks.
Status keep_certificate(env::StateStore& store, const chain::Genesis& genesis,
                        const chain::Certificate& certificate, const crypto::KnownKeys& keys) {
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    const Height height = certificate.height;
    const bool is_here =
        height > genesis.first() && reader.block_hash(height) == certificate.block_hash;
    const auto attesting = is_here ? reader.members(height.previous()) : std::nullopt;
    if (!attesting)
        return fail(errc::wrong_block,
                    fmt::format("the certificate of block {} is for another block", height));
    const Hash32 instance = chain::instance_at(ledger::recoveries(store), height, reader.genesis());
    TRY(chain::verify_certificate(certificate, *attesting, instance, genesis.quorum_rule(), keys));
    ledger::put_certificate(store, certificate);
    const Height certified = reader.certified();
    if (certified < height && reader.members_since(height.previous()) <= certified)
        ledger::vouch(store, height);
    return {};
}

}  // namespace holdfast::node
