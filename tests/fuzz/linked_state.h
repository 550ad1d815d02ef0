// The state of a LinkedWorld, and what must be true of an issued asset in it.
#pragma once

#include <algorithm>
#include <map>

#include "base/check.h"
#include "crypto/hash.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/state/journaled_state.h"

namespace holdfast::fuzz {

/// The state before the block at hand.
class Store final : public ledger::StateSource {
  public:
    chain::Account account(const Hash32& key) override {
        const auto at = accounts_.find(key);
        return at == accounts_.end() ? chain::new_account() : at->second;
    }
    U256 slot(const Hash32& account_key, const Hash32& slot_key) override {
        const auto at = slots_.find({account_key, slot_key});
        return at == slots_.end() ? U256{} : at->second;
    }
    Bytes code(const Hash32& code_hash) override { return code_[code_hash]; }
    void keep(const ledger::JournaledState& block) {
        for (const auto& [address, entry] : block.accounts()) accounts_[entry.key] = entry.now;
        for (const auto& [address, slots] : block.slots())
            for (const auto& [key, entry] : slots)
                slots_[{crypto::keccak256(address.view()), crypto::keccak256(key.view())}] =
                    entry.now;
        code_.insert(block.new_code().begin(), block.new_code().end());
    }

  private:
    std::map<Hash32, chain::Account> accounts_;
    std::map<std::pair<Hash32, Hash32>, U256> slots_;
    std::map<Hash32, Bytes> code_;
};

inline void check_issued(ledger::LinksStore store, const Hash32& here, const Hash32& asset,
                         std::initializer_list<Address> accounts,
                         std::initializer_list<Hash32> ledgers) {
    using ledger::AssetList;
    if (store.supply(asset).is_zero()) return;
    const auto found = ledger::read_description(store.reader(), asset);
    CHECK(found && found->name() == asset, "only described assets are credited");
    CHECK(!found->is_unique || store.supply(asset) == U256(1), "a unique asset exists once");
    const auto is_in = [&](const AssetList& list) {
        return std::ranges::count(read_assets(store.reader(), list, 0).assets, asset) == 1;
    };
    for (const Address& owner : accounts)
        if (!store.balance(asset, owner).is_zero())
            CHECK(is_in(AssetList::of_account(owner, found->is_unique)), "a holding is listed");
    for (const Hash32& other : ledgers)
        CHECK(found->home == here || store.there(other, asset).is_zero(),
              "it leaves only for home");
    for (const Hash32& other : ledgers)
        if (other == found->home || !store.there(other, asset).is_zero())
            CHECK(is_in(AssetList::of_ledger(other, found->is_unique)), "an exchange is listed");
}

}  // namespace holdfast::fuzz
