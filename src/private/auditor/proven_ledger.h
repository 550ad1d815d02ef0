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
    /// Then reading pauses with an error, so that a slow server cannot keep the status old.
    static constexpr Duration reading_time_max = 20s;
    /// Ages of the newest block: status shows it from the first on, and after the second the node
    /// is not ready. Running members post at least once a minute.
    static constexpr uint64_t noted_age_s = 5, stale_age_s = 300;

    struct Setup {
        Hash32 genesis;
        std::optional<Hash32> block_zero;  ///< its hash, if that is known
        std::optional<Address> inbox;      ///< null: all
        uint64_t first_block = 0;          ///< earlier ones have no post that counts
        Hash32 post_topic, key_topic;      ///< of the logs of posts, and also of key posts
        std::vector<std::shared_ptr<Server>> servers;
        group::Records records;
        std::function<Instant()> now;
        std::function<uint64_t()> clock_s;  ///< the time of day
        std::function<void(const Error&)> warn;
    };
    explicit ProvenLedger(Setup setup);

    /// Call it first: the other functions know nothing beyond its result. Fails if `surely`.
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
    /// Leaves what is proven so far to a node that reads this inbox.
    [[nodiscard]] Status keep_in(const group::Records& records, const Address& inbox) const;

    [[nodiscard]] bool is_by_work() const { return members_ && members_->genesis().is_pow(); }
    /// Names the newest block and its age.
    [[nodiscard]] std::string age_text() const;

  private:
    struct KeyPosts {
        uint64_t upto = 0;
        std::vector<InboxPost> posts;
    };
    /// Between a post and the end of a block, there is no other.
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
    std::optional<ProvenMembers> members_;
    bool are_members_kept_ = true;
    group::SharedBlock newest_;
    std::optional<Instant> polled_at_;
    KeyPosts keys_;
    std::optional<group::SharedBlock> older_;  ///< the last result of `block`
    std::optional<Gap> gap_;                   ///< after the last result of `posts`
};

}  // namespace holdfast::auditor
