// A block on its way from one store to another: how it is read, encoded and executed again.
// Catching up, backups and recoveries all use this form.
#pragma once

#include "ledger/ledger.h"
#include "node/shared/messages.h"

namespace holdfast::node {

namespace errc {
/// The block does not follow the head, or executes to another hash than its header has.
inline constexpr Errc wrong_block{"node.wrong_block"};
}  // namespace errc

/// With its certificate, if it has one. Null: the store lacks the block, its body or its
/// checkpoint.
std::optional<SyncBlock> read_sync_block(const ledger::LedgerView& reader, Height height);

/// An upper bound on the size of the block's encoding.
size_t encoded_bytes_max(const SyncBlock& block);

/// The payload that led to the block, without its transactions.
ledger::OrderedPayload payload_without_transactions(const SyncBlock& block);

/// Executes the block after the ledger's head, for a store on which no node runs. The block's
/// certificate is left to `keep_certificate`. If Ledger::is_at_turn is true afterwards, open the
/// ledger again. Errors, with the head unchanged: errc::wrong_block, ledger::errc::unknown_rules.
Status execute_sync_block(ledger::Ledger& ledger, const SyncBlock& block,
                          Workers& workers = no_workers());

/// Stores a certificate, if it is valid for the store's block of its height. The blocks before it
/// then count as certified too, unless one of them changed the members and has no certificate.
/// `keys` only make it faster. Errors, with nothing changed: errc::wrong_block, and those of
/// chain::verify_certificate.
Status keep_certificate(env::StateStore& store, const chain::Genesis& genesis,
                        const chain::Certificate& certificate, const crypto::KnownKeys& keys = {});

void fields(auto& codec, Like<SyncBlock> auto& it) {
    codec(it.header);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
    codec(it.certificate);
    codec.list(it.transactions, chain::payload_transactions_max,
               [&](auto& raw) { codec.bytes(raw, chain::transaction_bytes_max); });
}

}  // namespace holdfast::node
