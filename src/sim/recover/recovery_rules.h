// What `holdfast recover` promises, as rules about a run:
//
//   lost-block   an approved plan has each acknowledged block that an honest source has, in its
//                store or in its journal, unless an operator has left that source out
//   fork         nodes of one instance execute the same blocks, the operators approve one plan for
//                it at most, and it makes no new block afterwards
//   forged-time  no plan moves the ledger's time into the future, from where it cannot return
//   second-vote  a member that has voted in an instance never starts there as a new voter again
#pragma once

#include "sim/combined/site.h"

namespace holdfast::sim {

class RecoveryRules final : public Checker {
  public:
    /// Both must outlive its use.
    RecoveryRules(LedgerSite& site, Script& script) : site_(site), script_(script) {}

    [[nodiscard]] std::string_view name() const override { return "recovery"; }
    void on_start(NodeId node, const NodeStart& start) override;
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> effects) override;
    void on_block(NodeId node, const ledger::Executed& executed) override;

    /// A disaster has struck. `is_known`: whether any disk still has the plan with this name.
    void note_loss(const std::function<bool(const Hash32&)>& is_known);
    /// The disk of this honest source survives as it is now.
    void note_copy(NodeId source);
    /// An operator has accepted that a journal does not continue any store.
    void note_gap() { has_gap_ = true; }
    /// Enough operators have signed the plan. `counts`: whether it must keep a source's blocks.
    void note_approved(const chain::Recovery& plan, const std::function<bool(NodeId)>& counts);
    /// The time of an approved plan's last block.
    void check_time(WallMillis time_ms);
    /// The ledger has healed, and these nodes follow it.
    void compare_stores(const std::vector<NodeId>& nodes);

    [[nodiscard]] uint64_t transactions() const { return transactions_; }

  private:
    struct Instance {
        std::map<Height, Hash32> blocks;  ///< that a node has executed, or that its plan names
        std::map<Height, Buffer> payloads;
        std::optional<chain::Recovery> plan;  ///< that has ended it
        WallMillis approved_at = 0;
        std::map<NodeId, uint64_t> voters;  ///< each with the incarnation of its journal
    };
    struct Copy {
        Hash32 instance;
        Height head;
        Hash32 block;
        consensus::JournalRecords journal;
    };
    struct Boot {
        Hash32 instance;
        uint64_t incarnation = 0;
    };
    void check_kept(const chain::Recovery& plan, const std::function<bool(NodeId)>& counts);

    LedgerSite& site_;
    Script& script_;
    std::map<Hash32, Instance> instances_;
    std::map<NodeId, Copy> copies_;
    std::map<NodeId, Boot> boots_;
    uint64_t transactions_ = 0;
    bool has_gap_ = false;
};

}  // namespace holdfast::sim
