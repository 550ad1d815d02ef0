// The small, fresh world of one lesson, in a temporary folder and on free ports. Its nodes and its
// folder end with it, or with this process. For the same thread as a World.
#pragma once

#include "app/lab/scratch.h"
#include "app/lab/world.h"
#include "app/setup/init.h"

namespace holdfast::app {

/// What one lesson has beyond faults.
class LessonScript {
  public:
    virtual ~LessonScript() = default;
    /// Errors: errc::lab_bad_command, and those of the nodes.
    virtual Status act(const LabCommand& command) = 0;
};

class Lesson {
  public:
    static bool exists(std::string_view name);
    /// Returns when all nodes run. Errors: errc::lab_no_world, those of init_ledger and
    /// LocalCluster.
    static Result<std::unique_ptr<Lesson>> start(std::string_view name);
    Lesson() = default;
    ~Lesson();
    Lesson(const Lesson&) = delete;
    Lesson& operator=(const Lesson&) = delete;

    [[nodiscard]] World& world() { return *world_; }
    /// See LessonScript::act.
    Status act(const LabCommand& command);

  private:
    /// Creates a ledger and starts its nodes.
    Result<WorldLedger> add_ledger(const std::string& name, InitOptions options);
    Status wait_ready();
    Status begin_alone(const InitOptions& options, bool has_load);
    Status begin_payment();
    Status begin_private();

    std::unique_ptr<TemporaryFolder> folder_;
    uint16_t next_port_ = 0;
    std::vector<std::unique_ptr<LocalCluster>> clusters_;
    std::unique_ptr<World> world_;
    std::unique_ptr<LessonScript> plot_;  ///< null: none
};

/// Alice has money on the first ledger, which decides, and Bob on the second.
inline constexpr uint64_t payment_start_ether = 100;
/// Links the two. Errors: rpc.*, links.*.
Result<std::unique_ptr<LessonScript>> payment_plot(World& world, const LocalCluster& deciding,
                                                   const LocalCluster& other);
/// `group`: the node of each member of the private ledger on `shared`.
std::unique_ptr<LessonScript> private_plot(World& world, const LocalCluster& shared,
                                           std::vector<ClusterNode> group);

}  // namespace holdfast::app
