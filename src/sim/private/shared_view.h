// The shared ledger as the node of a private one reaches it: through one node there, which may be
// down, behind, or cut off. Requests take time; posts may be late, lost or refused.
#pragma once

#include "private/group/host.h"
#include "sim/private/inbox.h"

namespace holdfast::sim {

/// The world of the shared ledger, which may have another schedule than that of the private one.
struct SharedWorld {
    std::function<Machine&(NodeId)> machine;
    Schedule& schedule;
    std::function<bool()> is_healed;
    /// Runs `action` there, at this time of the private ledger's world.
    std::function<void(Duration now, const std::function<void()>& action)> visit;
    std::function<ledger::TransactionPtr(uint64_t payer, uint64_t nonce, const ContractCall&)> sign;
    /// Whether the node can still send that block, for its posts or only for its key posts.
    std::function<bool(const Machine&, uint64_t block, bool for_keys)> has_block;
};
SharedWorld world_of(Run& shared);

class SharedView final : public group::Host {
  public:
    struct Setup {
        SharedWorld shared;
        InboxHistory& history;
        Address inbox;
        uint64_t payer = 0;  ///< number of the account that pays
        /// Of the shared ledger, the member's own first. Its operator may change them.
        const std::vector<NodeId>& nodes;
        Random random;
        /// The time in the private ledger's world.
        std::function<Duration()> now;
        /// Whether a fault keeps this member from all other machines.
        std::function<bool()> is_cut_off;
        /// Called with each post before it is sent, and the newest block that the member has read.
        std::function<void(const Bytes& post, uint64_t newest)> sends;
        /// What a dishonest member sends instead; null for honest ones.
        std::function<Bytes(const Bytes& post)> forges;
        /// Some requests fail, and some posts are late or lost, as long as there are faults.
        bool has_faults = false;
    };
    explicit SharedView(Setup setup) : setup_(std::move(setup)) {}

    /// Asks the present node for a linearizable read. `newest(true)` needs one: it never waits.
    /// `done` gets whether it succeeded, and when; it may be called at once, later or never.
    using Confirmed = std::function<void(bool is_confirmed, Duration when)>;
    void confirm(const Confirmed& done);
    void set_confirmed(bool is_confirmed) { is_confirmed_ = is_confirmed; }
    /// How long the requests since the last call took.
    [[nodiscard]] Duration take_duration() { return std::exchange(took_, {}); }
    /// The timestamp of the newest block that was seen.
    [[nodiscard]] uint64_t newest_s() const { return newest_.time_s; }

    Result<group::SharedBlock> newest(bool surely) override;
    Result<std::optional<group::SharedBlock>> block(uint64_t number) override;
    Result<std::vector<group::Post>> posts(const group::TxPosition& after, uint64_t upto) override;
    Result<std::vector<group::Post>> key_posts(const group::TxPosition& after,
                                               uint64_t upto) override;
    Result<std::vector<group::SharedRecovery>> recoveries() override;
    Result<uint64_t> latest_time_s() override;
    [[nodiscard]] Address payer() const override { return account(setup_.payer); }
    Result<uint64_t> next_nonce() override;
    Result<uint64_t> final_nonce() override;
    Status send(uint64_t nonce, const Bytes& data) override;
    Result<size_t> post_bytes_max() override;

  private:
    [[nodiscard]] bool is_faulty_now() const {
        return setup_.has_faults && !setup_.shared.is_healed();
    }
    /// The first node that answers.
    Result<Machine*> reach();
    Status check_has(const Machine& node, uint64_t block, bool for_keys) const;
    Status submit(Machine& node, const ledger::TransactionPtr& post);

    Setup setup_;
    size_t used_ = 0;
    Duration took_{};
    bool is_confirmed_ = false;
    group::SharedBlock newest_;
    std::vector<group::SharedRecovery> recoveries_;  ///< of the node that named that block
};

}  // namespace holdfast::sim
