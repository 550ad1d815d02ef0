// The bits that a block's bloom must have if its logs may match a filter.
#pragma once

#include <array>

#include "api/wire/log_filter.h"

namespace holdfast::api {

/// Hashes each address and topic once, not for each block.
class BloomQuery {
  public:
    explicit BloomQuery(const LogFilter& filter);
    /// False: no log of a block with this bloom can match.
    [[nodiscard]] bool may_match(const chain::Bloom& bloom) const;

  private:
    using Bits = std::array<uint16_t, 3>;
    template <class Item>
    void add(const std::vector<Item>& choices);
    static Bits bits_of(ByteView item);

    std::vector<std::vector<Bits>> wanted_;
};

}  // namespace holdfast::api
