// The tree of blocks: what it accepts, and what it drops.
#include "consensus/pow/tree.h"

#include "base/check.h"
#include "consensus/pow/headers/difficulty.h"

namespace holdfast::pow {
namespace {

/// So many single steps back before they double.
constexpr size_t locator_dense = 8;

/// The block and all its descendants, each after its parent.
std::vector<Block*> branch_from(Block& block) {
    std::vector<Block*> all{&block};
    for (size_t i = 0; i < all.size(); ++i)
        all.insert(all.end(), all[i]->children.begin(), all[i]->children.end());
    return all;
}

}  // namespace

Tree::Tree(const Rules& rules, const std::optional<Checkpoint>& root, size_t headers_max)
    : rules_(rules), headers_max_(headers_max) {
    Block block;
    block.header = root ? root->header : genesis_header(rules);
    block.hash = root ? hash_of(block.header) : rules.genesis;
    block.work = root ? root->work : U256{};
    block.whole = true;
    block.validity = Validity::good;
    if (root) times_ = root->times;
    root_ = final_ = &blocks_.emplace(block.hash, block).first->second;
    by_work_.insert(root_);
}

Tree::Addition Tree::add(const Header& header, const Block* kept) {
    const Hash32 hash = hash_of(header);
    if (Block* known = find(hash)) return {.what = Added::known, .block = known};
    Block* parent = find(header.parent);
    if (parent == nullptr) {
        // It is not kept, but junk can be recognized all the same.
        const bool sealed = header.target <= rules_.target_max && is_sealed(header);
        if (!sealed) return {.what = Added::invalid, .error = HeaderError::seal};
        return {.what = Added::orphan};
    }
    const HeaderError error = validate_header(rules_, parent->header, times_upto(*parent), header);
    if (error != HeaderError::none) return {.what = Added::invalid, .error = error};
    if (parent->validity == Validity::bad) return {.what = Added::bad_parent};
    const auto work = checked_add(parent->work, work_of(header.target));
    if (!work || !make_space(*work, *parent, kept)) return {.what = Added::full};

    Block& block = blocks_[hash];
    block.header = header;
    block.hash = hash;
    block.work = *work;
    block.parent = parent;
    block.header_order = ++headers_seen_;
    // Below the final block there is only one chain, and this is another.
    block.parted = parent->parted || parent->height() < final_->height();
    parent->children.push_back(&block);
    by_work_.insert(&block);
    return {.what = Added::fresh, .block = &block};
}

void Tree::mark_body_stored(Block& block) {
    block.seen = ++seen_;
    std::vector<Block*> next{&block};
    while (!next.empty()) {
        Block* one = next.back();
        next.pop_back();
        if (one->whole || one->seen == 0 || one->parent == nullptr || !one->parent->whole) continue;
        one->whole = true;
        next.insert(next.end(), one->children.begin(), one->children.end());
    }
}

void Tree::unsettle(Block& block) {
    block.seen = 0;
    for (Block* one : branch_from(block)) one->whole = false;
}

void Tree::mark_bad(Block& block) {
    for (Block* one : branch_from(block)) {
        one->validity = Validity::bad;
        one->payload.reset();
    }
}

void Tree::make_final(Block& block, const U256& work) {
    CHECK(is_in_past(*final_, block), "what is final stays");
    for (Block* kept = &block; kept != final_; kept = kept->parent) {
        const std::vector<Block*> children = kept->parent->children;
        for (Block* child : children)
            if (child != kept) part(*child, work);
    }
    final_ = &block;
}

// A branch that is heavier than the chain is kept without its bodies: the operator must learn of
// it.
void Tree::part(Block& block, const U256& work) {
    const std::vector<Block*> all = branch_from(block);
    const bool is_heavier =
        std::ranges::any_of(all, [&](const Block* one) { return one->work > work; });
    for (size_t i = all.size(); i-- > 0;) {
        all[i]->parted = true;
        all[i]->payload.reset();
        if (!is_heavier) erase(*all[i]);
    }
}

void Tree::move_root(Block& block) {
    if (&block == root_) return;
    CHECK(is_in_past(*root_, block) && is_in_past(block, *final_), "the root is below final");
    times_ = checkpoint_of(block).times;
    std::vector<Block*> all{root_};
    for (size_t i = 0; i < all.size(); ++i)
        for (Block* child : all[i]->children)
            if (child != &block) all.push_back(child);
    block.parent = nullptr;
    root_ = &block;
    for (Block* one : all) drop(*one);
}

// For a block without children.
void Tree::erase(Block& block) {
    std::erase(block.parent->children, &block);
    drop(block);
}

void Tree::drop(Block& block) {
    by_work_.erase(&block);
    blocks_.erase(Hash32(block.hash));
}

// A heavier branch replaces the lightest end of any branch: an attacker that wants to fill this
// memory has to outweigh everything in it. Bodies that are here were requested, so they go last:
// only after a standstill are there so many of them.
bool Tree::make_space(const U256& work, const Block& parent, const Block* kept) {
    if (blocks_.size() < headers_max_) return true;
    const auto lightest_end = [&](auto may_go) {
        Block* lightest = nullptr;
        for (auto& [hash, block] : blocks_)
            if (block.children.empty() && &block != &parent && may_go(block) &&
                (lightest == nullptr || block.work < lightest->work))
                lightest = &block;
        return lightest;
    };
    Block* lightest =
        lightest_end([](const Block& block) { return block.payload == nullptr && !block.whole; });
    if ((lightest == nullptr || lightest->work >= work) && kept != nullptr)
        lightest = lightest_end([&](const Block& block) {
            return &block != kept && &block != final_ && &block != root_;
        });
    if (lightest == nullptr || lightest->work >= work) return false;
    erase(*lightest);
    return true;
}

Block* Tree::find(const Hash32& hash) {
    const auto found = blocks_.find(hash);
    return found == blocks_.end() ? nullptr : &found->second;
}

const Block* Tree::find(const Hash32& hash) const {
    const auto found = blocks_.find(hash);
    return found == blocks_.end() ? nullptr : &found->second;
}

std::vector<WallMillis> Tree::times_upto(const Block& block) const {
    std::vector<WallMillis> times;
    for (const Block* one = &block; one != nullptr && times.size() < median_blocks;
         one = one->parent)
        times.push_back(one->header.time_ms);
    for (size_t i = times_.size(); i-- > 0 && times.size() < median_blocks;)
        times.push_back(times_[i]);
    std::ranges::reverse(times);
    return times;
}

Checkpoint Tree::checkpoint_of(const Block& block) const {
    Checkpoint checkpoint{.header = block.header, .work = block.work, .times = times_upto(block)};
    checkpoint.times.pop_back();
    return checkpoint;
}

std::vector<Hash32> Tree::locator(const Block& block) const {
    std::vector<Hash32> hashes;
    uint64_t step = 1;
    const Block* at = &block;
    while (at != root_) {
        hashes.push_back(at->hash);
        if (hashes.size() >= locator_dense) step *= 2;
        for (uint64_t i = 0; i < step && at != root_; ++i) at = at->parent;
    }
    hashes.push_back(root_->hash);
    return hashes;
}

Block& fork_of(Block& a, Block& b) {
    Block* one = &a;
    Block* other = &b;
    while (one != other) {
        Block*& higher = one->height() >= other->height() ? one : other;
        higher = higher->parent;
        CHECK(higher != nullptr, "blocks of one tree have a common past");
    }
    return *one;
}

bool is_in_past(const Block& block, const Block& tip) {
    return ancestor(&tip, block.height()) == &block;
}

}  // namespace holdfast::pow
