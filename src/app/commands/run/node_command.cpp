// holdfast node: runs a node until a signal stops it.
#include "app/commands/run/node_command.h"

#include <atomic>
#include <csignal>
#include <thread>

#include <fcntl.h>
#include <fmt/format.h>
#include <pthread.h>
#include <unistd.h>

#include "app/client/operators_line.h"
#include "app/client/recovery_file.h"
#include "app/commands/verbs.h"
#include "app/config/data_folder.h"
#include "app/node/logging.h"
#include "app/node/service_manager.h"
#include "app/setup/repair_store.h"
#include "base/mutex.h"
#include "storage/damage_marker.h"

namespace holdfast::app {
namespace {

bool has_terminal() {
    const int terminal = open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NOCTTY);
    if (terminal >= 0) close(terminal);
    return terminal >= 0;
}

bool is_for_users(int signal) {
    return signal == SIGUSR1 || signal == SIGUSR2;
}

/// Waits for signals that stop the process, on a thread of its own. Without a signal handler, no
/// function is forbidden. A second signal ends the process at once.
class SignalThread {
  public:
    /// Create it before any other thread starts, since threads inherit the signal mask.
    SignalThread() {
        sigemptyset(&signals_);
        sigaddset(&signals_, SIGTERM);
        sigaddset(&signals_, SIGINT);
        // They mean nothing here, and by default they would end the process.
        sigaddset(&signals_, SIGUSR1);
        sigaddset(&signals_, SIGUSR2);
        sigaddset(&signals_, SIGHUP);
        struct sigaction hangup{};
        outlives_terminal_ =
            sigaction(SIGHUP, nullptr, &hangup) == 0 && hangup.sa_handler == SIG_IGN;
        pthread_sigmask(SIG_BLOCK, &signals_, nullptr);
    }
    /// True under nohup: SIGHUP then never stops the node, but can still ask it to reopen its log.
    [[nodiscard]] bool outlives_terminal() const { return outlives_terminal_; }
    /// `on_signal` returns true if the signal stops the process.
    void start(std::function<bool(int)> on_signal) {
        thread_ = std::thread([this, on_signal = std::move(on_signal)] {
            int signal = 0;
            for (bool ending = false; sigwait(&signals_, &signal) == 0 && !is_over_;) {
                if (ending && !is_for_users(signal)) std::_Exit(128 + signal);
                ending = on_signal(signal) || ending;
            }
        });
    }
    ~SignalThread() {
        if (!thread_.joinable()) return;
        is_over_ = true;
        pthread_kill(thread_.native_handle(), SIGUSR1);
        thread_.join();
    }
    SignalThread(const SignalThread&) = delete;
    SignalThread& operator=(const SignalThread&) = delete;

  private:
    sigset_t signals_{};
    bool outlives_terminal_ = false;
    std::atomic<bool> is_over_ = false;
    std::thread thread_;
};

void on_hangup(const Config& config, const Logger& logger) {
    if (config.log.file.empty()) {
        logger.warn("app",
                    "signal {}: ignored, because the node reads its settings only at the start",
                    SIGHUP);
    } else if (auto ok = reopen_log(); ok) {
        logger.info("app", "signal {}: the log continues in {}", SIGHUP, config.log.file);
    } else {
        logger.error("app", "signal {}: the log stays in the old file: {}", SIGHUP,
                     describe(ok.error()));
    }
}

/// Logs why the node ended, in the same format as all other lines.
ExitCode refuse(const Config& config, const std::string& config_file, const Logger& logger,
                const Error& error) {
    const bool is_for_machines = config.log.format == "json";
    const std::string why = with_config_file(config, config_file, explain(error));
    if (is_for_machines || !config.log.file.empty()) logger.error("app", "{}", why);
    flush_logging();
    if (!is_for_machines || !config.log.file.empty()) print_err("holdfast: {}\n", why);
    return exit_of(error);
}

/// The node that signals stop. After a recovery of the ledger, a second node follows the first one
/// in this process.
class Running {
  public:
    /// False if the node must stop at once.
    bool set(RunningNode* node) {
        const MutexLock lock(mutex_);
        node_ = node;
        return !is_ending_;
    }
    void stop() {
        const MutexLock lock(mutex_);
        is_ending_ = true;
        if (node_ != nullptr) node_->stop();
    }

  private:
    Mutex mutex_;
    RunningNode* node_ GUARDED_BY(mutex_) = nullptr;
    bool is_ending_ GUARDED_BY(mutex_) = false;
};

/// Applies the recovery before the node starts again.
Status take_turn(const Config& config, const RunningNode::PendingRestart& turn) {
    if (turn.recovery.recoveries.empty()) return {};
    // Peers announce the approvals of a restart, but the blocks that it takes from journals are
    // only in its file.
    node::RecoveryPlan plan = turn.recovery;
    auto file = read_recovery_file(config.path(config.data) / prepared_plan_name);
    if (file && file->decision().name() == plan.newest().name()) {
        plan.tail_from = file->recovery.tail_from;
        plan.tail = std::move(file->recovery.tail);
    }
    return apply_recovery(config, plan, turn.join_mode);
}

/// Opening the store can find damage, and then marks it. The first repair may find the store sound,
/// and the second then replaces it.
Result<std::unique_ptr<RunningNode>> repair_and_start(const Config& config, const Logger& logger,
                                                      const EngineMaker& maker) {
    constexpr int attempts_max = 3;
    for (int attempt = 1;; ++attempt) {
        TRY(repair_store(config, logger));
        auto node = RunningNode::start(config, logger, maker);
        if (node || attempt == attempts_max ||
            !storage::is_marked_damaged(store_folder(config.path(config.data))))
            return node;
    }
}

}  // namespace

ExitCode run_node(const std::string& config_file, const EngineMaker& maker) {
    SignalThread signals;
    auto config = read_config(config_file);
    if (!config) return report(config.error());
    const auto started = start_logging(*config);
    if (!started) return report(started.error());
    const Logger& logger = *started;
    const Config& shown = *config;
    Running running;
    const auto on_signal = [&, in_terminal =
                                   has_terminal() && !signals.outlives_terminal()](int signal) {
        if (is_for_users(signal)) {
            logger.warn("app", "signal {}: ignored; SIGHUP reopens the log file", signal);
            return false;
        }
        // A closed terminal stops the programs that run in it. For a service, the same signal means
        // "reopen your log" or "read your settings again", and a service that ended would not be
        // restarted.
        if (signal == SIGHUP && !in_terminal) {
            on_hangup(shown, logger);
            return false;
        }
        logger.info("app", "signal {}: the node is stopping", signal);
        notify_service_manager("STOPPING=1");
        running.stop();
        return true;
    };
    for (bool is_first = true;; is_first = false) {
        auto node = repair_and_start(shown, logger, maker);
        if (!node) return refuse(shown, config_file, logger, node.error());
        // Members of a private ledger have no connections.
        const bool is_private = !shown.shared.nodes.empty();
        logger.info("app", "node {} serves {}{}", shown.id,
                    shown.listen.api.empty() ? "no API" : shown.listen.api,
                    is_private ? "" : " and listens for peers at " + shown.listen.peers);
        const bool may_run = running.set(node->get());
        if (is_first) signals.start(on_signal);
        notify_service_manager("READY=1");
        if (!may_run) (*node)->stop();
        const auto reason = (*node)->run();
        const auto turn = (*node)->turn();
        const bool ends = !running.set(nullptr) || !turn;
        node->reset();
        if (reason || ends) {
            logger.info("app", "node {} has stopped; everything is on disk", shown.id);
            if (reason) return refuse(shown, config_file, logger, *reason);
            flush_logging();
            return ExitCode::ok;
        }
        if (auto done = take_turn(shown, *turn); !done)
            return refuse(shown, config_file, logger, done.error());
    }
}

void add_node_command(CLI::App& app, Run& chosen) {
    auto file = std::make_shared<std::string>();
    CliCommand(app, "node", "Run a node")
        .config(*file, "the node", opt::required)
        .runs(chosen, [file] { return run_node(*file); });
}

}  // namespace holdfast::app
