// Stores which blocks are certified or final. The blocks themselves come only from the ledger.
#pragma once

#include "chain/members/certificate.h"
#include "env/state_store.h"

namespace holdfast::ledger {

/// The last block of those that are certified without a gap. A snapshot is certified. Its height is
/// read here too: while a snapshot is installed, a certificate of an old block can overwrite the
/// record.
Height certified_upto(const env::StateView& view);

/// Stores a certificate next to its block. Thread-safe with one executing Ledger.
void put_certificate(env::StateStore& store, const chain::Certificate& certificate);
/// The same for several, in any order, with one write.
void put_certificates(env::StateStore& store, std::span<const chain::Certificate> certificates);
/// Counts blocks without a certificate as certified up to `by`, because that block has a
/// certificate or the operators' approval.
void vouch(env::StateStore& store, Height by);

/// For engines that roll back blocks: those up to `height` are final, and data needed to roll them
/// back may be deleted. The height never falls. Thread-safe as above, but only one thread at a time
/// may call it.
void put_final(env::StateStore& store, Height height);

}  // namespace holdfast::ledger
