// The shared ledger for an auditor without a seat. All that it returns is proven from the genesis
// hash. A server can only stop early, which shows as the age of the newest block.
#pragma once

#include "private/auditor/run_checker.h"
#include "private/auditor/servers.h"
#include "private/group/records.h"

namespace holdfast::auditor {

class ProvenLedger final : public group::Host {
  public:
    static constexpr Duration poll_interval = 250ms;
    /// `posts` fails once the newest block was polled longer ago than this. Otherwise a slow server
    /// could keep the node reading, while its status shows an old state as current.
    static constexpr Duration reading_time_max = 20s;
    /// Two ages of the newest block. From the first on, the status shows the age. Above the second,
    /// the node is not ready. Running members post at least once a minute.
    static constexpr uint64_t noted_age_s = 5, stale_age_s = 300;

    struct Setup {
        Hash32 genesis;
        std::optional<Hash32> block_zero;  ///< its hash, if that is known
        std::optional<Address> inbox;      ///< null: all
        uint64_t first_block = 0;          ///< earlier ones have no post that counts
        /// The first topic in the log of each post, and the second topic in that of a key post.
        Hash32 post_topic, key_topic;
        std::vector<std::shared_ptr<Server>> servers;
        group::Records records;
        std::function<Instant()> now;
        std::function<uint64_t()> clock_s;  ///< the time of day
        std::function<void(const Error&)> warn;
    };
    explicit ProvenLedger(Setup setup);

    /// Polls the servers for a newer certified block. Call it first, since the other functions know
    /// nothing beyond its result. It fails if `surely` is set: no server can prove that a block is
    /// the newest.
    Result<group::SharedBlock> newest(bool surely) override;
    Status check_current() override;
    [[nodiscard]] std::string note() const override;
    Result<std::vector<group::SharedRecovery>> recoveries() override;
    Result<uint64_t> latest_time_s() override { return newest_.time_s; }
    Result<std::optional<group::SharedBlock>> block(uint64_t number) override;
    Result<std::vector<group::Post>> posts(const group::TxPosition& after, uint64_t upto) override;
    Result<std::vector<group::Post>> key_posts(const group::TxPosition& after,
                                               uint64_t upto) override;

    [[nodiscard]] Address payer() const override { return {}; }
    Result<uint64_t> next_nonce() override;
    Result<uint64_t> final_nonce() override { return next_nonce(); }
    Status send(uint64_t nonce, const Bytes& data) override;

    /// Continues the search for key posts up to this block.
    Status search_keys(uint64_t upto);
    [[nodiscard]] const std::vector<InboxPost>& found_keys() const { return keys_.posts; }
    /// Writes what is proven so far into the records of a node that will read this inbox.
    [[nodiscard]] Status keep_in(const group::Records& records, const Address& inbox) const;

    /// The block after the founding one. 1 until the genesis is known.
    [[nodiscard]] uint64_t first_signed() const {
        return members_ ? members_->genesis().first().next().value : 1;
    }
    [[nodiscard]] bool is_by_work() const { return members_ && members_->genesis().is_pow(); }
    /// Names the newest block and its age.
    [[nodiscard]] std::string age_text() const;

  private:
    struct KeyPosts {
        uint64_t upto = 0;  ///< all blocks up to this one are searched
        std::vector<InboxPost> posts;
    };
    /// A stretch that is proven to have no post: from the place `after` to the end of block `upto`.
    struct Gap {
        group::TxPosition after;
        uint64_t upto = 0;
    };

    Status fetch_genesis(Server& server);
    Status poll(Server& server);
    Status follow_members(Server& server, chain::HeadProof proof);
    void set_newest(const chain::Header& header);
    Result<ProvenRange> prove(uint64_t from, uint64_t upto, const std::vector<Hash32>& topics);
    [[nodiscard]] Bytes keys_record(const Address& inbox) const;
    void restore_keys();
    [[nodiscard]] uint64_t age_s() const;

    Setup setup_;
    Servers servers_;
    /// Null until a server has sent the right genesis. It is only replaced as a whole, by a copy
    /// that has proven a block with all its changes.
    std::optional<ProvenMembers> members_;
    bool are_members_kept_ = true;  ///< false: `members_` is newer than its record
    /// The newest block that is proven; its number is 0 before the first. It only moves back if it
    /// may be void: the ledger has recovered, or former members signed it after a change that a
    /// server withheld.
    group::SharedBlock newest_;
    std::optional<Instant> polled_at_;
    /// The key posts that are proven so far. They are also kept in a record, for the instance and
    /// inbox that they belong to. Both are dropped when `newest_` turns out void.
    KeyPosts keys_;
    /// The last result of `block` below the newest one. Each new newest block clears it.
    std::optional<group::SharedBlock> older_;
    /// What the last call of `posts` has proven beyond its last post, so that the next call need
    /// not prove those blocks again. It is cleared whenever they may have been replaced.
    std::optional<Gap> gap_;
};

}  // namespace holdfast::auditor
