// The routes. The server's thread answers with files and events, and queues all else for the main
// thread, so that a page keeps its picture while a command takes seconds.
#include "app/lab/lab.h"

#include <charconv>

#include <fmt/format.h>

#include "app/lab/errors.h"
#include "app/lab/lesson.h"
#include "app/lab/server.h"
#include "app/setup/new_node.h"
#include "base/mutex.h"
#include "console/resources.h"

namespace holdfast::app {
namespace {

constexpr std::string_view local_world = "local", recorded_world = "liar";
constexpr size_t lab_jobs_max = 16;
constexpr std::chrono::minutes lesson_unread_max{5};

Result<LabResponse> lab_file(std::string_view name) {
    constexpr std::array<std::pair<std::string_view, std::string_view>, 5> types{
        {{".html", "text/html; charset=utf-8"},
         {".css", "text/css; charset=utf-8"},
         {".js", "text/javascript; charset=utf-8"},
         {".json", "application/json"},
         {".svg", "image/svg+xml"}}};
    for (const console::Resource& file : console::resources())
        for (const auto& [end, type] : types)
            if (file.name == name && name.ends_with(end))
                return LabResponse{.body = std::string(file.text), .content_type = type};
    return fail(errc::lab_no_route, "there is no such file");
}

/// `name`: with its "=". Without a query, it is 0.
Result<uint64_t> number_in(std::string_view query, std::string_view name) {
    if (query.empty()) return 0;
    uint64_t number = 0;
    if (query.starts_with(name)) {
        const auto [end, error] = std::from_chars(query.begin() + name.size(), query.end(), number);
        if (error == std::errc{} && end == query.end()) return number;
    }
    return fail(errc::lab_bad_command, fmt::format("the query is {}NUMBER", name));
}

/// The last of the ports that `init` sets aside for the first node; 0 if the folder has others.
uint16_t lab_port_for(const std::vector<LocalCluster*>& clusters) {
    const auto port_of = [](const std::string& text) -> int {
        return sockets::parse_endpoint(text).value_or(sockets::Endpoint{}).port;
    };
    const int first = port_of(clusters.front()->nodes().front().peers) - 1;
    for (const LocalCluster* cluster : clusters)
        for (const ClusterNode& node : cluster->nodes())
            if ((port_of(node.peers) - 1 - first) % ports_per_node != 0 ||
                !node.api.ends_with(fmt::format(":{}", port_of(node.peers) - 1)))
                return 0;
    const int port = first + ports_per_node - 1;
    return port > UINT16_MAX ? uint16_t{0} : static_cast<uint16_t>(port);
}

class ServedLab final : public Lab {
  public:
    ServedLab(std::unique_ptr<LabServer> server, std::vector<WorldLedger> ledgers,
              std::function<void()> wake)
        : server_(std::move(server)), ledgers_(std::move(ledgers)), wake_(std::move(wake)) {}
    ~ServedLab() override { server_->stop(); }
    ServedLab(const ServedLab&) = delete;
    ServedLab& operator=(const ServedLab&) = delete;

    [[nodiscard]] std::string address() const override {
        return fmt::format("http://127.0.0.1:{}", server_->port());
    }

    void serve() override {
        local_.emplace(ledgers_, true);
        {
            const MutexLock lock(mutex_);
            logs_.emplace(local_world, local_->log());
        }
        server_->serve([this](const LabRequest& request, const LabReply& reply) {
            if (const Status routed = route(request, reply); !routed)
                reply(std::unexpected(routed.error()));
        });
    }

    // One job a call, so that Ctrl-C waits for no more than that.
    void work() override {
        local_->look();
        if (lesson_) lesson_->world().look();
        if (lesson_ && lesson_->world().log()->unread_for() > lesson_unread_max) end_lesson();
        UniqueLock lock(mutex_);
        if (jobs_.empty()) return;
        const auto job = std::move(jobs_.front());
        jobs_.pop_front();
        if (!jobs_.empty()) wake_();
        lock.unlock();
        job();
    }

    [[nodiscard]] bool has_killed() const override { return local_->has_killed(); }

  private:
    Status route(const LabRequest& request, const LabReply& reply) {
        constexpr std::string_view files = "/console/", worlds = "/lab/";
        const std::string_view path = request.path;
        const bool is_get = request.method == "GET";
        if (is_get && (path == "/" || path.starts_with(files))) {
            reply(lab_file(path == "/" ? "stage/index.html" : path.substr(files.size())));
            return {};
        }
        const std::string_view rest = path.starts_with(worlds) ? path.substr(worlds.size()) : "";
        const std::string world(rest.substr(0, rest.find('/')));
        const std::string_view action = rest.substr(world.size());
        if (is_get && action == "/run" && world == recorded_world) {
            // No real node can be told to lie, so this is a recording of the simulator.
            reply(lab_file("stage/liar-run.json"));
            return {};
        }
        if (is_get && action == "/run") {
            const uint64_t after = TRY(number_in(request.query, "after="));
            const auto log = TRY(log_of(world));
            reply(LabResponse{.body = log->read(after)});
            return {};
        }
        if (request.method != "POST" || action != "/commands")
            return fail(errc::lab_no_route, "use GET /lab/WORLD/run, or POST /lab/WORLD/commands");
        const auto command = TRY(parse_lab_command(request.body));
        return queue([this, world, command, reply] {
            const Status done = carry_out(world, command);
            reply(done ? Result<LabResponse>({.body = "{}"}) : std::unexpected(done.error()));
        });
    }

    Result<std::shared_ptr<RunLog>> log_of(const std::string& world) {
        const MutexLock lock(mutex_);
        const auto found = logs_.find(world);
        if (found == logs_.end()) return fail(errc::lab_no_world, "this lesson does not run");
        return found->second;
    }

    Status queue(std::function<void()> job) {
        const MutexLock lock(mutex_);
        if (jobs_.size() == lab_jobs_max)
            return fail(errc::lab_busy, "earlier commands are not done: try again");
        jobs_.push_back(std::move(job));
        wake_();
        return {};
    }

    Status carry_out(const std::string& name, const LabCommand& command) {
        const bool is_local = name == local_world;
        if (!is_local && !Lesson::exists(name))
            return fail(errc::lab_no_world, "there is no such lesson");
        if (!is_local && command.verb == LabVerb::start) return start_lesson(name);
        if (!is_local && command.verb == LabVerb::end) {
            if (name == lesson_name_) end_lesson();
            return {};
        }
        TRY(log_of(name));
        World& world = is_local ? *local_ : lesson_->world();
        if (command.verb == LabVerb::fault) return world.fault(command);
        if (command.verb == LabVerb::heal) return world.heal(command);
        if (is_local) return fail(errc::lab_bad_command, "that command is for a lesson");
        return lesson_->act(command);
    }

    Status start_lesson(const std::string& name) {
        end_lesson();
        lesson_ = TRY(Lesson::start(name));
        lesson_name_ = name;
        const MutexLock lock(mutex_);
        logs_[name] = lesson_->world().log();
        return {};
    }

    void end_lesson() {
        {
            const MutexLock lock(mutex_);
            logs_.erase(std::exchange(lesson_name_, {}));
        }
        lesson_.reset();
    }

    std::unique_ptr<LabServer> server_;  ///< outlives the replies in `jobs_`
    std::vector<WorldLedger> ledgers_;
    std::function<void()> wake_;
    std::optional<World> local_;
    std::unique_ptr<Lesson> lesson_;
    std::string lesson_name_;

    Mutex mutex_;
    std::map<std::string, std::shared_ptr<RunLog>> logs_ GUARDED_BY(mutex_);
    std::deque<std::function<void()>> jobs_ GUARDED_BY(mutex_);
};

}  // namespace

Result<std::unique_ptr<Lab>> Lab::open(const std::vector<LocalCluster*>& clusters,
                                       std::function<void()> wake) {
    std::vector<WorldLedger> ledgers;
    for (LocalCluster* cluster : clusters) {
        std::string engine;
        for (const ClusterNode& node : cluster->nodes()) {
            const auto config = TRY(read_config(node.config_file));
            const auto genesis = TRY(read_genesis(config.path(config.genesis)));
            if (!genesis.dev) return fail(errc::lab_off, "this ledger is not for development");
            engine = chain::to_string(genesis.engine);
        }
        ledgers.push_back({.name = std::string(1, static_cast<char>('A' + ledgers.size())),
                           .clusters = {cluster},
                           .engine = engine});
    }
    auto server = TRY(LabServer::listen(lab_port_for(clusters)));
    auto lab = std::make_unique<ServedLab>(std::move(server), std::move(ledgers), std::move(wake));
    ProcessOptions options = breakable_options();
    options.environment.push_back("HOLDFAST_LAB=" + lab->address());
    for (LocalCluster* cluster : clusters) cluster->set_options(options);
    return lab;
}

}  // namespace holdfast::app
