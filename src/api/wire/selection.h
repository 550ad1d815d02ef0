// How a request selects blocks, and logs in them.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/seeded_hasher.h"
#include "chain/receipt.h"
#include "ledger/ledger_view.h"

namespace holdfast::api {

/// How a request names a block, before it is looked up.
/// `latest` and `pending` mean the same block and state, but `pending` also counts the pool. `safe`
/// and `finalized` are the same, since nothing less is safe. All are the same if executed blocks
/// are final. `earliest` is the lowest block that this node still has.
struct BlockRef {
    enum class Kind : uint8_t { latest, pending, finalized, earliest, number, hash };
    Kind kind = Kind::latest;
    Height height;
    Hash32 hash;

    /// Null: no tag.
    static std::optional<BlockRef> of_tag(std::string_view text);
    /// Null: there is no such block.
    [[nodiscard]] std::optional<Height> resolve(const ledger::LedgerView& reader) const;
};

inline constexpr size_t log_addresses_max = 1000;
inline constexpr size_t log_topics_max = 4;
inline constexpr size_t log_topic_choices_max = 1000;

/// The addresses of a filter, or its topics in one position. A node compares each log with each
/// filter, so a long list must cost hardly more than a short one.
template <class Item>
class Choices {
  public:
    Choices() = default;
    Choices(std::initializer_list<Item> items) : Choices(std::vector<Item>(items)) {}
    explicit Choices(std::vector<Item> items)
        : items_(std::move(items)), bits_(std::bit_ceil(bits_per_item * items_.size())) {
        std::ranges::sort(items_);
        for (const Item& item : items_) bits_[bit_of(item)] = true;
    }

    /// An empty list admits any.
    [[nodiscard]] bool admits(const Item& item) const {
        return empty() || (bits_[bit_of(item)] && std::ranges::binary_search(items_, item));
    }
    [[nodiscard]] const std::vector<Item>& items() const { return items_; }  ///< ascending
    [[nodiscard]] size_t size() const { return items_.size(); }
    [[nodiscard]] bool empty() const { return items_.empty(); }

  private:
    static constexpr size_t bits_per_item = 32;
    /// Needs no secret seed: keys that collide only cost the search.
    [[nodiscard]] size_t bit_of(const Item& item) const {
        return SeededHasher{}(item) & (bits_.size() - 1);
    }

    std::vector<Item> items_;
    std::vector<bool> bits_;  ///< by hash: most other items have none
};

/// A client's filter for logs.
struct LogFilter {
    Choices<Address> addresses;
    std::vector<Choices<Hash32>> topics;
    // The range of blocks. Tags are resolved when the query runs.
    std::optional<Hash32> block_hash;
    std::optional<BlockRef> from;  ///< absent: latest
    std::optional<BlockRef> to;    ///< absent: latest

    [[nodiscard]] bool matches(const chain::Log& log) const;
};

}  // namespace holdfast::api
