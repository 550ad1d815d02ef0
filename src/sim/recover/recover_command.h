// One run of `holdfast recover` on a machine whose node is down: the production exchange, with the
// steps that app/recover takes before and after it. It can end between any two of its effects.
#pragma once

#include "journal/recovery.h"
#include "node/recover/exchange.h"
#include "sim/recover/command_network.h"

namespace holdfast::sim {

/// What a machine has for the command, besides its store and its journal.
struct RecoveryFiles {
    std::optional<node::RecoveryRecord> record;
    /// Backups, and stores that were set aside.
    std::vector<std::shared_ptr<const env::MemoryStore>> copies;
    /// A dishonest member reports it in addition to its real journal.
    consensus::JournalRecords forged_journal;
    /// Its store before it forged that too. Its node runs on it if no plan is needed.
    std::shared_ptr<env::MemoryStore> real_store;
};

struct RecoverOptions {
    std::vector<NodeId> lost, without;
    bool accepts_loss = false;
    chain::MemberSet bootstrap;
};

class RecoverCommand final : CommandSocket, env::Transport {
  public:
    /// All references must outlive it.
    RecoverCommand(LedgerSite& site, Script& script, CommandNetwork& network, NodeId id,
                   RecoveryFiles& files, RecoverOptions options);
    ~RecoverCommand() override;
    RecoverCommand(const RecoverCommand&) = delete;
    RecoverCommand& operator=(const RecoverCommand&) = delete;

    enum class State : uint8_t { runs, interrupted, failed, done };
    [[nodiscard]] State state() const;
    [[nodiscard]] const Error& error() const { return error_.value(); }
    /// Only while it runs.
    [[nodiscard]] const node::RecoveryProgress& progress() const { return exchange_->progress(); }

    void tick();
    void confirm(const Hash32& name) { exchange_->confirm(name); }
    Status add_approval(const crypto::RecoverableSignature& approval) {
        return exchange_->add_approval(approval);
    }
    void interrupt_within(uint64_t effects, CrashCause why) {
        kill_switch_.end_after(effects, why);
    }

    // CommandSocket
    [[nodiscard]] bool knows(NodeId peer) const override { return peers_.contains(peer); }
    void on_message(NodeId from, const Buffer& message) override;
    void on_greeting(NodeId from, ByteView recoveries) override;
    // env::Transport
    void send(NodeId to, env::Priority priority, Buffer message) override;

  private:
    void take_newest_copy();
    [[nodiscard]] node::ExchangeConfig read_disk();
    void open();
    void close();
    void carry_out(const node::RecoveryOutcome& outcome);
    void apply(const node::ApplyPlan& step);
    void finish();
    [[nodiscard]] journal::Scan scan_journal(const Hash32& instance) const;

    LedgerSite& site_;
    Script& script_;
    CommandNetwork& network_;
    Machine& machine_;
    RecoveryFiles& files_;
    RecoverOptions options_;
    KillSwitch kill_switch_;
    std::set<NodeId> peers_;
    bool may_take_snapshot_ = false, is_done_ = false;
    std::optional<Error> error_;
    std::unique_ptr<node::RecoveryExchange> exchange_;
};

}  // namespace holdfast::sim
