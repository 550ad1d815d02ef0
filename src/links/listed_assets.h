// Finds the issued assets that have passed between two ledgers. Any account can make the lists as
// long as it pays for, so each reader names a limit.
#pragma once

#include <array>
#include <set>

#include "ledger/contracts/links/issued_assets.h"
#include "links/books.h"

namespace holdfast::links {

/// A position in each of four lists: each of the two ledgers has one of fungible and one of unique
/// assets. Both ledgers are read, because one that has lost blocks lacks some entries.
using ListPositions = std::array<uint64_t, 4>;

struct ListedAssets {
    std::set<Hash32> names;
    ListPositions next{};  ///< where to continue; 0 after the end of a list
    uint64_t longest = 0;  ///< entries of the longest list
};
/// Reads at most `entries_max` entries of each list, from these positions on.
Result<ListedAssets> listed_assets(Books& one, Books& other, uint64_t entries_max,
                                   const ListPositions& from = {});

using Descriptions = std::map<Hash32, ledger::IssuedAsset>;
/// Takes each description from the first ledger that has it. An asset's name is the hash of its
/// description, and that is checked, so the ledgers need no trust.
Result<Descriptions> descriptions_of(std::vector<Hash32> assets,
                                     std::initializer_list<Books*> ledgers);

}  // namespace holdfast::links
