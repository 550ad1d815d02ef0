// For tests: a shared ledger in memory, which takes the posts of a group.
#pragma once

#include <map>
#include <set>

#include "chain/rule_set.h"
#include "private/group/records.h"
#include "private/sealing/post.h"

namespace holdfast::group {

template <class Fixed>
Fixed filled_with(uint64_t number) {
    Fixed result;
    for (size_t i = 0; i < sizeof(number); ++i)
        result.bytes[i] = static_cast<uint8_t>(number >> (8 * i));
    result.bytes.back() = 1;
    return result;
}

class SharedLedger {
  public:
    SharedLedger() { add_block(); }

    void send(const Address& sender, uint64_t nonce, const Bytes& data) {
        pool_[{sender, nonce}] = data;
    }
    void add_block() {
        const uint64_t number = blocks_.size();
        time_s += 1;
        blocks_.push_back({.number = number,
                           .hash = filled_with<Hash32>(number + 1000 * generation_),
                           .time_s = time_s});
        uint64_t index = 0;
        for (auto it = pool_.begin(); it != pool_.end();) {
            const auto& [sender, nonce] = it->first;
            if (nonce != nonces_[sender]) {
                it = nonce < nonces_[sender] ? pool_.erase(it) : std::next(it);
                continue;
            }
            ++nonces_[sender];
            posts_.push_back({.block = blocks_.back(),
                              .index = index++,
                              .sender = sender,
                              .nonce = nonce,
                              .data = it->second});
            it = pool_.erase(it);
        }
    }
    /// As a new instance, which has no block of its own yet.
    void recover(uint64_t to, bool is_restart) {
        go_back(to, 0);
        nonces_.clear();
        for (const Post& post : posts_) nonces_[post.sender] = post.nonce + 1;
        recoveries.push_back(
            {.name = filled_with<Hash32>(generation_), .height = to, .is_restart = is_restart});
    }
    /// As after an old copy of its data was put back.
    void go_back(uint64_t to, int new_blocks = 3) {
        ++generation_;
        blocks_.resize(to + 1);
        std::erase_if(posts_, [to](const Post& post) { return post.block.number > to; });
        for (int more = 0; more < new_blocks; ++more) add_block();
    }

    [[nodiscard]] const std::vector<SharedBlock>& blocks() const { return blocks_; }
    [[nodiscard]] const std::vector<Post>& posts() const { return posts_; }
    [[nodiscard]] uint64_t nonce_of(const Address& sender) const {
        const auto place = nonces_.find(sender);
        return place == nonces_.end() ? 0 : place->second;
    }
    /// After all that waits without a gap.
    [[nodiscard]] uint64_t pending_nonce_of(const Address& sender) const {
        uint64_t nonce = nonce_of(sender);
        while (pool_.contains({sender, nonce})) ++nonce;
        return nonce;
    }
    /// As if all its nodes had restarted.
    void lose_pool() { pool_.clear(); }
    uint64_t time_s = 1'000'000;
    std::vector<SharedRecovery> recoveries;
    uint64_t pruned_below = 0;

  private:
    std::vector<SharedBlock> blocks_;
    std::vector<Post> posts_;
    std::map<std::pair<Address, uint64_t>, Bytes> pool_;
    std::map<Address, uint64_t> nonces_;
    uint64_t generation_ = 0;
};

class MemoryHost final : public Host {
  public:
    MemoryHost(SharedLedger& ledger, Address payer) : ledger_(ledger), payer_(payer) {}

    Result<SharedBlock> newest(bool surely) override {
        if (is_down) return fail({"shared.unreachable"}, "test");
        return surely ? ledger_.blocks().back() : newest_here();
    }
    Result<std::optional<SharedBlock>> block(uint64_t number) override {
        if (number >= ledger_.blocks().size()) return std::nullopt;
        return ledger_.blocks()[number];
    }
    Result<std::vector<Post>> posts(const TxPosition& after, uint64_t upto) override {
        if (failing_searches > 0) {
            --failing_searches;
            return fail({"shared.unreachable"}, "test");
        }
        if (after.block < ledger_.pruned_below) return fail({"shared.pruned"}, "test");
        if (const auto action = std::exchange(before_posts, {})) action();
        std::vector<Post> found;
        constexpr size_t most = 3;
        for (const Post& post : ledger_.posts())
            if (post.place() > after && post.block.number <= upto && found.size() < most)
                found.push_back(post);
        return found;
    }
    Result<std::vector<SharedRecovery>> recoveries() override { return ledger_.recoveries; }
    Result<uint64_t> latest_time_s() override { return newest_here().time_s; }
    Result<std::vector<Post>> key_posts(const TxPosition& after, uint64_t upto) override {
        std::vector<Post> found;
        for (const Post& post : ledger_.posts())
            if (sealing::kind_of(post.data) == sealing::PostKind::key && post.place() > after &&
                post.block.number <= upto)
                found.push_back(post);
        return found;
    }
    [[nodiscard]] Address payer() const override { return payer_; }
    Result<uint64_t> next_nonce() override { return ledger_.pending_nonce_of(payer_); }
    Result<uint64_t> final_nonce() override { return ledger_.nonce_of(payer_); }
    Status send(uint64_t nonce, const Bytes& data) override {
        if (refuses || data.size() > quota_bytes) {
            ++refusals;
            return fail({"shared.refused"}, "test");
        }
        if (lost > 0)
            --lost;
        else
            ledger_.send(payer_, nonce, data);
        return {};
    }
    Result<size_t> post_bytes_max() override { return quota_bytes; }

    /// What the member keeps about this ledger.
    Records records() {
        const auto read = [this](const std::string& name) {
            return disk.contains(name) ? std::optional(disk.at(name)) : std::nullopt;
        };
        const auto write = [this](const std::string& name, ByteView record) {
            disk[name] = to_bytes(record);
            return Status{};
        };
        return {read, write};
    }

    std::map<std::string, Bytes> disk;
    size_t quota_bytes = SIZE_MAX;
    chain::RuleSet rules = chain::newest_rules;  ///< of the private ledger
    bool is_down = false, refuses = false;
    std::function<void()> before_posts;  ///< once, when posts are asked for
    size_t behind = 0;
    size_t cut_off_after = SIZE_MAX;  ///< the number of the last block that this node gets
    int refusals = 0, syncs = 0;
    int failing_searches = 0;  ///< so many of the next searches for posts fail
    int lost = 0;              ///< so many of the next transactions disappear

  private:
    [[nodiscard]] const SharedBlock& newest_here() const {
        const size_t last = ledger_.blocks().size() - 1;
        return ledger_.blocks()[std::min(cut_off_after, last - std::min(last, behind))];
    }

    SharedLedger& ledger_;
    Address payer_;
};

}  // namespace holdfast::group
