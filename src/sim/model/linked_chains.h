// A model of linked ledgers: for each, its chain, what its links contract should hold, and what it
// holds.
#pragma once

#include <set>

#include "sim/model/chain_model.h"

namespace holdfast::sim {

/// The contract's storage after a block, for all bundles, assets and owners that were ever named.
struct LinkState {
    std::map<Hash32, chain::BundleStatus> statuses;
    LinkModel::Placed there;
    std::map<Hash32, U256> supply;
    std::map<std::pair<Hash32, Address>, U256> tokens;
    U256 owed, balance;
    uint64_t open = 0;
};

class LinkedChain {
  public:
    explicit LinkedChain(const chain::Genesis& genesis)
        : id_(chain::genesis_hash(genesis)), model_(id_, genesis.rules) {}

    /// `store` is that of the node that executed the block.
    void take(const ledger::Executed& executed, const env::StateView& store,
              std::span<const Hash32> ledgers);
    /// With proof of work, in place of `take`: the blocks that are final in this store.
    void take_final(const env::StateView& store, std::span<const Hash32> ledgers);

    [[nodiscard]] const Hash32& id() const { return id_; }
    [[nodiscard]] const LinkModel& model() const { return model_; }
    [[nodiscard]] const LinkState& state() const { return state_; }
    /// The block of `state`. The model is at the same one unless `is_behind`.
    [[nodiscard]] Height at() const { return state_at_; }
    [[nodiscard]] bool is_behind() const { return state_at_ < touched_at_; }
    /// Bundles that were known here once, and are not any more.
    [[nodiscard]] const std::set<Hash32>& forgotten() const { return forgotten_; }
    /// Broken rules since the last call.
    std::vector<std::string> take_problems() { return std::exchange(problems_, {}); }

  private:
    void follow();
    void read(const ledger::LedgerView& reader, std::span<const Hash32> ledgers);
    void compare_statuses();

    Hash32 id_;
    Chain chain_;
    LinkModel model_;
    LinkState state_;
    Height at_, touched_at_, state_at_;
    uint64_t time_ = 0;
    std::set<Hash32> forgotten_;
    std::vector<std::string> problems_;
};

struct LinkedChains {
    std::vector<LinkedChain> all;
    std::vector<Hash32> ids;  ///< of all of them
    /// One of them cannot recover: what it owes the others stays open.
    bool is_one_lost = false;

    explicit LinkedChains(std::span<const chain::Genesis* const> geneses);
    /// Nothing is open, by their newest blocks.
    [[nodiscard]] bool are_at_rest() const;
};

}  // namespace holdfast::sim
