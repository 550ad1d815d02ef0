// Running ledgers that a page breaks and heals: those of `holdfast local`, or of a lesson. Use it
// on one thread that outlives the nodes, since a child ends with the thread that started it.
#pragma once

#include "app/lab/clients.h"
#include "app/lab/command.h"
#include "app/lab/member_poller.h"
#include "app/lab/network_faults.h"

namespace holdfast::app {

struct WorldLedger {
    std::string name;
    /// They outlive the world. One, or for a private ledger one for each member.
    std::vector<LocalCluster*> clusters;
    std::string engine;
    bool is_private = false;  ///< on the first ledger
};

/// What nodes need for faults on their lines. Set it before they start.
ProcessOptions breakable_options();

class World {
  public:
    /// The nodes run already. `has_load`: on the first ledger.
    World(const std::vector<WorldLedger>& ledgers, bool has_load);
    /// Resumes the members that are paused.
    ~World();
    World(const World&) = delete;
    World& operator=(const World&) = delete;

    [[nodiscard]] const std::shared_ptr<RunLog>& log() const { return log_; }
    /// Errors: errc::lab_bad_command, errc::lab_not_running, errc::lab_too_risky, errc::lab_failed.
    Status fault(const LabCommand& command);
    /// Errors: errc::lab_bad_command, errc::cannot_start, those of init_rejoin.
    Status heal(const LabCommand& command);
    /// Call it now and then, to notice nodes that ended while they started.
    void look();
    /// Whether a member is down because of a fault.
    [[nodiscard]] bool has_killed() const;

  private:
    struct Member {
        LocalCluster* cluster = nullptr;
        ClusterNode node;
        std::optional<Process> resumer;  ///< while it is paused, in case this process is killed
        bool is_killed = false;
        [[nodiscard]] Process* process() const { return cluster->process(node.id); }
    };
    struct Ledger {
        std::string engine;
        std::map<uint64_t, Member> members;
        std::unique_ptr<NetworkFaults> lines;  ///< null: a private ledger has none
        std::unique_ptr<MemberPoller> watch;
    };

    Result<Ledger*> ledger_of(const LabCommand& command);
    static Status check(Ledger& ledger, const LabCommand& command);
    static Status set_lines(Ledger& ledger, const LabCommand& command, LineState state);
    static void report_lines(Ledger& ledger);
    static void kill(Ledger& ledger, Member& member, std::string_view why);
    static Status start(Ledger& ledger, Member& member);
    static Status corrupt(Ledger& ledger, Member& member);
    static Status revive(Ledger& ledger, Member& member, bool may_discard);

    std::shared_ptr<RunLog> log_;
    std::unique_ptr<Audit> audit_;
    std::vector<Ledger> ledgers_;
    std::unique_ptr<Clients> clients_;
};

}  // namespace holdfast::app
