// The bits that a block's bloom must have if its logs may match a filter.
#pragma once

#include "api/wire/log_filter.h"
#include "chain/receipt.h"

namespace holdfast::api {

/// Hashes each address and topic once, not for each block.
class BloomQuery {
  public:
    explicit BloomQuery(const LogFilter& filter);
    /// False: no log of a block with this bloom can match.
    [[nodiscard]] bool may_match(const chain::Bloom& bloom) const;

  private:
    template <class Item>
    void add(const std::vector<Item>& choices);

    std::vector<std::vector<chain::BloomBits>> wanted_;
};

}  // namespace holdfast::api
