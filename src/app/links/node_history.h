// The blocks of a ledger, as its nodes return them by JSON-RPC.
#pragma once

#include "app/links/linked_node.h"
#include "links/payment_search.h"

namespace holdfast::app {

class NodeHistory final : public links::LedgerHistory {
  public:
    /// `older` is null, or has the blocks that `node` has deleted. It need not be up to date.
    NodeHistory(LinkedNode& node, LinkedNode* older) : node_(node), older_(older) {}

    [[nodiscard]] const Hash32& ledger() const override { return node_.ledger(); }
    Result<Height> newest() override;
    Result<uint64_t> time_at(Height block) override;
    Result<std::vector<U256>> slots(std::span<const Hash32> keys, Height block) override;
    Result<Logs> logs(const Query& query, Height first, Height last) override;

  private:
    LinkedNode& node_;
    LinkedNode* older_;
};

}  // namespace holdfast::app
