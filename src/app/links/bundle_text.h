// How far a bundle is, as text.
#pragma once

#include <boost/json.hpp>

#include "app/links/asset_text.h"
#include "ledger/queries/next_steps.h"

namespace holdfast::app {

/// Has each asset of a bundle.
using BundleAssets = std::map<Hash32, KnownAsset>;
using BundleParts = std::map<Hash32, ledger::BundlePart>;

/// What the sender need to know first: "decided: ...", and what it waits for.
std::string bundle_state(const chain::Bundle& bundle, const BundleParts& parts,
                         const LedgerNames& names);
/// With its moves and each ledger's part, a line each.
std::string bundle_text(const chain::Bundle& bundle, const BundleParts& parts,
                        const LedgerNames& names, const BundleAssets& assets);
boost::json::object bundle_json(const chain::Bundle& bundle, const BundleParts& parts,
                                const LedgerNames& names, const BundleAssets& assets);

}  // namespace holdfast::app
