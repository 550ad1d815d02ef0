// Asks the members of one ledger how they are, and writes what they say as events. Each member has
// a thread, so that one that hangs delays no news of the others. Thread-safe.
#pragma once

#include <set>
#include <thread>

#include "app/client/rpc_client.h"
#include "app/client/status_response.h"
#include "app/config/data_folder.h"
#include "app/lab/audit.h"
#include "app/lab/run_log.h"
#include "base/mutex.h"

namespace holdfast::app {

enum class MemberState : uint8_t { starting, up, repairing, paused, down };

class MemberPoller {
  public:
    /// `audit`: null without a load. The threads do nothing until a page reads `log`. Close `log`
    /// before destroying this.
    MemberPoller(RunLog& log, size_t ledger, const std::vector<ClusterNode>& nodes, bool is_pow,
                 Audit* audit);

    /// Adds the ledger's number. `subject`: see RunLog::add.
    void add(boost::json::object event, const std::string& subject = {});
    /// What the lab has done to a member. Answers that are under way no longer count.
    void set(uint64_t member, MemberState state, std::string_view why = {});
    /// Its journal counts as damaged until it has started and votes.
    void set_damaged(uint64_t member);

    struct PolledState {
        MemberState state = MemberState::starting;
        bool is_damaged = false;
        bool is_split = false;  ///< it has other final blocks than the heaviest chain
    };
    [[nodiscard]] PolledState known(uint64_t member) const;

  private:
    struct Member : PolledState {
        uint64_t generation = 0;  ///< grows with each `set`
        size_t quarantines = 0;   ///< damaged journals that it has set aside
        bool is_damage_reported = false;
        std::optional<uint64_t> taken_back;
    };
    struct PolledBlock;

    void follow(const ClusterNode& node);
    void put_state(uint64_t id, MemberState state, std::string_view why = {}) REQUIRES(mutex_);
    /// `status` has its `facts`.
    void take_status(uint64_t id, const StatusResponse& status, size_t quarantines)
        REQUIRES(mutex_);
    void take_leader(uint64_t id, bool leads, uint64_t view) REQUIRES(mutex_);
    void take_facts(uint64_t id, const StatusResponse& status) REQUIRES(mutex_);

    [[nodiscard]] bool knows(const std::string& hash) const;
    Status fetch_blocks(RpcClient& client, uint64_t head, const std::string& hash);
    void add_block(const PolledBlock& block);
    Status check_transfers(RpcClient& client, uint64_t id, uint64_t head);

    RunLog& log_;
    size_t ledger_;
    bool is_pow_;
    Audit* audit_;

    mutable Mutex mutex_;
    std::map<uint64_t, Member> members_ GUARDED_BY(mutex_);
    uint64_t leader_ GUARDED_BY(mutex_) = 0, leader_view_ GUARDED_BY(mutex_) = 0;
    std::set<std::string> hashes_ GUARDED_BY(mutex_);  ///< of the newest blocks that were reported
    std::deque<std::string> hash_order_ GUARDED_BY(mutex_);
    uint64_t highest_ GUARDED_BY(mutex_) = 0;

    std::vector<std::jthread> threads_;
};

}  // namespace holdfast::app
