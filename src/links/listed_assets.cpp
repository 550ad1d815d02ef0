// Slots are requested many at a time, since the ledger can be far away.
#include "links/listed_assets.h"

#include <algorithm>

namespace holdfast::links {

Result<ListedAssets> listed_assets(Books& one, Books& other, uint64_t entries_max,
                                   const ListPositions& from) {
    constexpr size_t entries_at_once = 1024;
    ListedAssets found;
    for (size_t i = 0; i < from.size(); ++i) {
        const auto [at, peer] = i < 2 ? std::pair(&one, &other) : std::pair(&other, &one);
        const auto list = ledger::AssetList::of_ledger(peer->ledger(), i % 2 == 1);
        const U256 stored = TRY(at->slot(list.count_slot()));
        const uint64_t count = stored.low64();
        uint64_t index = from[i] < count ? from[i] : 0;  // a restart shortens the list
        const uint64_t end = index + std::min(entries_max, count - index);
        while (index < end) {
            std::vector<Hash32> keys;
            while (index < end && keys.size() < entries_at_once)
                keys.push_back(list.entry_slot(index++));
            const auto entries = TRY(at->slots(keys));
            for (const U256& entry : entries) found.names.insert(Hash32{entry.to_big_endian()});
        }
        found.next[i] = end < count ? end : 0;
        found.longest = std::max(found.longest, count);
    }
    return found;
}

Result<Descriptions> descriptions_of(std::vector<Hash32> assets,
                                     std::initializer_list<Books*> ledgers) {
    Descriptions found;
    for (Books* at : ledgers) {
        if (assets.empty()) break;
        std::vector<Hash32> keys;
        for (const Hash32& asset : assets)
            std::ranges::copy(ledger::description_slots(asset), std::back_inserter(keys));
        const auto values = TRY(at->slots(keys));
        for (size_t i = 0; i < assets.size(); ++i) {
            const auto issued =
                ledger::decode_description({values[3 * i], values[3 * i + 1], values[3 * i + 2]});
            if (issued && issued->name() == assets[i]) found.emplace(assets[i], *issued);
        }
        std::erase_if(assets, [&](const Hash32& asset) { return found.contains(asset); });
    }
    return found;
}

}  // namespace holdfast::links
