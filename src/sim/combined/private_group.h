// The members of a private ledger, and what their operators do by docs/develop/private-ledgers.md
// when the shared ledger loses blocks. Rules:
//
//   acknowledged     a transaction that a node has executed stays, or `private again` lists it
//   discarded-post   under rules 8, no block comes from a post that the shared ledger had discarded
//   went-back        each node stops after a restart of the shared ledger, and none after a
//                    recovery that has lost no post
//   signed-unsynced  a block whose signature others have is on the signer's disk
//   old-blocks       a node that has missed nothing needs no old block of the shared ledger
#pragma once

#include "private/auditor/proven_ledger.h"
#include "private/group/loss.h"
#include "sim/combined/durability_checker.h"
#include "sim/combined/operator_actions.h"
#include "sim/combined/site.h"
#include "sim/private/group_client_thread.h"
#include "sim/private/inbox.h"

namespace holdfast::sim {

// Reads the bank as an auditor without a seat does, from two of its nodes. It changes no run. Rule:
//
//   audited   it follows each change of members, recovery and restart, and proves exactly the posts
//             that the bank has

class AuditorReader {
  public:
    /// Both must outlive it.
    AuditorReader(const LedgerSite& shared, Script& script);
    AuditorReader(const AuditorReader&) = delete;
    AuditorReader& operator=(const AuditorReader&) = delete;

    /// Its records stay.
    void restart();
    void read();
    /// Nothing fails any more. It lets the script wait, while `read` is called.
    void check(const InboxHistory& inbox);

  private:
    Status read_new_posts();

    const LedgerSite& shared_;
    Script& script_;
    std::map<std::string, Bytes> records_;
    std::optional<auditor::ProvenLedger> ledger_;
    Hash32 recovery_;  ///< the newest one
    std::vector<group::Post> posts_;
    uint64_t read_upto_ = 0;
    std::string problem_;
};

class PrivateGroup {
  public:
    /// All must outlive it.
    struct Setup {
        LedgerSite& site;
        OperatorActions& operator_actions;
        DurabilityChecker& promises;
        LedgerSite& shared;
        DurabilityChecker& shared_promises;
        Script& script;
    };
    explicit PrivateGroup(const Setup& setup);
    PrivateGroup(const PrivateGroup&) = delete;
    PrivateGroup& operator=(const PrivateGroup&) = delete;

    /// All members have learnt what the shared ledger has lost, and have sent it again.
    [[nodiscard]] bool is_settled() const;
    /// Of all nodes.
    void cut_power();
    /// Its operator keeps only the keys, and joins again.
    void lose_folder(NodeId id);
    [[nodiscard]] std::string picture() const;
    /// At the end of a run.
    void check_acknowledged();
    void check_auditor() { auditor_.check(inbox_); }

  private:
    struct Member {
        std::vector<NodeId> hosts;  ///< nodes of the shared ledger
        bool needs_old_blocks = false;
        bool must_stop = false, may_stop = false;  ///< until its operator has run `private again`
        bool has_first_store = true;
        // Its folder.
        std::map<std::string, Bytes> records;
        std::optional<group::Loss> loss;
        std::optional<std::vector<ledger::TransactionPtr>> unsent;
        // Its node.
        uint64_t boot = 0;
        std::shared_ptr<GroupClientThread> thread;
        std::shared_ptr<group::Approvals> approvals;
        Hash32 approved;  ///< the last restart that it has posted in this boot
        std::optional<Duration> stopped_until;  ///< then its operator runs `private again`
        Duration all_signed_at{};  ///< when it last had the certificates of all changes
        Duration sends_from{};     ///< and then with --send
    };

    void discard_posts(Height last);
    [[nodiscard]] Height signed_by(NodeId id) const;
    void take_message(Machine& from, NodeId to, const Buffer& message);
    void start_client(Machine& machine, Member& member);
    [[nodiscard]] SharedView::Setup view_through(NodeId id, const std::vector<NodeId>& hosts);
    [[nodiscard]] bool has_block(NodeId id, const Machine& host, uint64_t block, bool for_keys);
    [[nodiscard]] bool needs_restart(NodeId id) const;
    void take_block(NodeId node, const ledger::Executed& executed);

    // private_group.cpp
    void operate();
    void choose_host(NodeId id, Member& member);
    void keep_payer_here(NodeId id);
    void found();
    void restart_private(NodeId id, Member& member);
    void approve_restart(NodeId id, Member& member);
    [[nodiscard]] bool follows_shared_ledger(Machine& node, const group::Loss* loss);
    void resend_lost(NodeId id, Member& member);

    LedgerSite& site_;
    OperatorActions& operator_actions_;
    DurabilityChecker& promises_;
    LedgerSite& shared_;
    DurabilityChecker& shared_promises_;
    Script& script_;
    InboxHistory inbox_;
    AuditorReader auditor_;
    std::map<NodeId, Member> members_;
    std::set<Bytes> discarded_posts_;
    std::map<Hash32, std::set<NodeId>> acknowledged_;  ///< and not listed as lost since
    Duration found_at_{};
    Duration rolled_back_at_{};
    Height rolled_back_to_;
    bool are_clients_paused_ = false;
};

}  // namespace holdfast::sim
