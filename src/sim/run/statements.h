// A ledger's statements about a bundle: how to read them, and how dishonest members forge them.
#pragma once

#include "ledger/queries/next_steps.h"
#include "sim/run/cluster.h"

namespace holdfast::sim {

/// The state of the bundle on the ledger, by this statement.
ledger::BundlePart part_in(const chain::StorageProof& statement, const Hash32& bundle);

/// Signed by all members, and false. Null if no node of the ledger can be asked now.
std::optional<chain::StorageProof> forged_statement(Cluster& ledger, const Hash32& bundle,
                                                    chain::BundleStatus status);

}  // namespace holdfast::sim
