// All blocks that a node knows and still needs: a tree of valid headers, each with its body if that
// is here. It refuses headers that break a rule, whatever their source, and knows nothing of peers,
// disks or the ledger.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "base/time.h"
#include "consensus/pow/headers/header.h"

namespace holdfast::pow {

enum class Validity : uint8_t {
    unknown,  ///< the ledger was not asked yet
    good,
    bad,  ///< permanently, like all its descendants
};

struct Block {
    Header header;
    Hash32 hash;
    U256 work;  ///< of the chain up to here
    Block* parent = nullptr;
    std::vector<Block*> children;

    uint64_t header_order = 0;  ///< order in which headers arrived
    Buffer payload;             ///< null: not here
    consensus::Token token;     ///< of its record, the newest; 0: none
    uint64_t seen = 0;          ///< order in which bodies became durable here; 0: not yet
    bool whole = false;         ///< its body is durable here, and those of all ancestors
    Validity validity = Validity::unknown;
    bool parted = false;  ///< forks off below the final block: never followed
    /// Until then, the block is passed over: its time is ahead, or no peer sends its body.
    std::optional<Instant> put_off;
    unsigned times_put_off = 0;

    [[nodiscard]] Height height() const { return header.height; }
};

class Tree {
  public:
    enum class Added : uint8_t { fresh, known, orphan, invalid, bad_parent, full };
    struct Addition {
        Added what;
        Block* block = nullptr;                 ///< if fresh or known
        HeaderError error = HeaderError::none;  ///< if invalid
    };

    /// Starts with the block of the checkpoint, or with genesis. It counts as good.
    Tree(const Rules& rules, const std::optional<Checkpoint>& root, size_t headers_max);

    /// Checks the header against its ancestors. `bad_parent`: it follows a bad block. If there is
    /// no room, the lightest end of a branch is dropped, even with its body, but never `kept`.
    Addition add(const Header& header, const Block* kept = nullptr);
    /// The body of a block is here and durable: the block is whole if its ancestors are.
    void mark_body_stored(Block& block);
    /// The body of a block is no longer here.
    void unsettle(Block& block);
    /// The block and all its descendants, also later ones.
    void mark_bad(Block& block);
    /// Marks everything that forks off below this block as parted, and forgets the branches with
    /// less work than `work`. The block must not be below the last final one.
    void make_final(Block& block, const U256& work);
    /// Forgets everything before this block, which must not be above the final one.
    void move_root(Block& block);

    [[nodiscard]] Block* find(const Hash32& hash);
    [[nodiscard]] const Block* find(const Hash32& hash) const;
    [[nodiscard]] Block& root() { return *root_; }
    [[nodiscard]] const Block& root() const { return *root_; }
    [[nodiscard]] Block& final() { return *final_; }
    [[nodiscard]] const Block& final() const { return *final_; }
    [[nodiscard]] size_t size() const { return blocks_.size(); }
    [[nodiscard]] const std::map<Hash32, Block>& blocks() const { return blocks_; }

    /// The heaviest block with more work than `work` that `wanted` accepts. Of several, the one
    /// with the lowest `first`; null if there is none. [Nakamoto §5: first seen on ties]
    template <class Wanted>
    [[nodiscard]] Block* heaviest(const U256& work, Wanted wanted, uint64_t Block::* first) const {
        Block* best = nullptr;
        for (Block* block : by_work_) {
            if (block->work <= work || (best != nullptr && block->work < best->work)) break;
            if ((best == nullptr || block->*first < best->*first) && wanted(*block)) best = block;
        }
        return best;
    }

    /// The times of the block and of up to ten before it, oldest first.
    [[nodiscard]] std::vector<WallMillis> times_upto(const Block& block) const;
    [[nodiscard]] Checkpoint checkpoint_of(const Block& block) const;
    /// Hashes from the block back to the root, with growing gaps: a node on another branch finds
    /// where it forked off. [Bitcoin, CBlockLocator]
    [[nodiscard]] std::vector<Hash32> locator(const Block& block) const;

  private:
    struct Heavier {
        bool operator()(const Block* a, const Block* b) const {
            return a->work != b->work ? a->work > b->work : a->header_order < b->header_order;
        }
    };
    void part(Block& block, const U256& work);
    void erase(Block& block);
    void drop(Block& block);
    bool make_space(const U256& work, const Block& parent, const Block* kept);

    Rules rules_;
    size_t headers_max_;
    std::map<Hash32, Block> blocks_;     ///< blocks never move in memory
    std::set<Block*, Heavier> by_work_;  ///< all blocks, the heaviest first
    std::vector<WallMillis> times_;      ///< of up to ten blocks before the root
    Block* root_ = nullptr;
    Block* final_ = nullptr;
    uint64_t headers_seen_ = 0;
    uint64_t seen_ = 0;
};

/// The ancestor at this height, or the block itself; null if it is before the root or above.
template <class B>
B* ancestor(B* block, Height height) {
    while (block != nullptr && block->height() > height) block = block->parent;
    return block != nullptr && block->height() == height ? block : nullptr;
}
/// The newest common block of the two chains: any two blocks of a tree have one.
Block& fork_of(Block& a, Block& b);
/// Is `block` an ancestor of `tip`, or the same?
bool is_in_past(const Block& block, const Block& tip);

}  // namespace holdfast::pow
