// Restores once, because real sites would do that side by side. The stand-ins share its tables.
#include "app/commands/backup/drill.h"

#include <cstring>
#include <fstream>
#include <thread>

#include <fmt/format.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/client/contract_client.h"
#include "app/client/status_response.h"
#include "app/commands/backup/drill_keys.h"
#include "app/config/data_folder.h"
#include "app/config/first_store.h"
#include "app/config/keys.h"
#include "app/config/print.h"
#include "app/lab/scratch.h"
#include "app/setup/init_refound.h"
#include "app/setup/new_node.h"
#include "ledger/recovery/stand_ins.h"
#include "storage/files.h"
#include "storage/posix.h"
#include "storage/rocks_store.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc no_own_network{"drill.no_network"};
}  // namespace errc

namespace {

namespace fs = std::filesystem;
using DrillClock = std::chrono::steady_clock;

constexpr auto drill_pause = std::chrono::milliseconds(20);
/// More nodes would need more memory, and show nothing more about the backup.
constexpr size_t stand_ins_max = 4;

bool write_kernel_file(const char* file, const std::string& text) {
    return static_cast<bool>(std::ofstream(file) << text << std::flush);
}

/// The user keeps its ids there, so that files keep their owners.
bool unshare_user() {
    const uid_t user = ::geteuid();
    const gid_t group = ::getegid();
    return ::unshare(CLONE_NEWUSER) == 0 &&
           write_kernel_file("/proc/self/uid_map", fmt::format("{0} {0} 1", user)) &&
           write_kernel_file("/proc/self/setgroups", "deny") &&
           write_kernel_file("/proc/self/gid_map", fmt::format("{0} {0} 1", group));
}

bool raise_loopback() {
    const storage::FileHandle socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    ifreq request{};
    std::ranges::copy(std::string_view("lo"), std::begin(request.ifr_name));
    request.ifr_flags = IFF_UP;
    return socket && ::ioctl(socket.fd(), SIOCSIFFLAGS, &request) == 0;
}

bool unshare_network() {
    return ::unshare(CLONE_NEWNET) == 0 && raise_loopback();
}

Status try_network_in_child() {
    const pid_t child = ::fork();
    if (child == 0) ::_exit(unshare_network() ? 0 : errno);
    int status = 0;
    if (child < 0 || ::waitpid(child, &status, 0) != child)
        return fail(errc::no_own_network, storage::errno_text());
    return status == 0 ? Status() : fail(errc::no_own_network, std::strerror(WEXITSTATUS(status)));
}

/// Gets the right to enter a network with nothing but a loopback interface, and tries that in a
/// child. An ordinary user needs a user namespace for it. The process must have only one thread, so
/// call this before a device's library is loaded.
Status prepare_own_network() {
    if (try_network_in_child()) return {};
    if (!unshare_user()) return fail(errc::no_own_network, storage::errno_text());
    return try_network_in_child();
}

/// Moves this thread there permanently, with all later children.
Status enter_own_network() {
    return unshare_network() ? Status() : fail(errc::no_own_network, storage::errno_text());
}

std::string last_line_of(const fs::path& log) {
    std::ifstream in(log);
    std::string last;
    for (std::string line; std::getline(in, line);)
        if (!line.empty()) last = line;
    return last;
}

/// All lines of the log of `restore`, except the one that names the drill's own folder.
void print_warnings_in(const fs::path& log) {
    std::ifstream in(log);
    for (std::string line; std::getline(in, line);)
        if (!line.contains(" contains the ledger up to block ")) print_err("{}\n", line);
}

/// Tables never change, so links are enough for them.
Status share_store(const fs::path& from, const fs::path& to) {
    TRY(make_folder(to));
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(from, error)) {
        const fs::path copy = to / entry.path().filename();
        if (entry.path().extension() == ".sst")
            fs::create_hard_link(entry.path(), copy, error);
        else
            fs::copy_file(entry.path(), copy, error);
        if (error) break;
    }
    return error ? storage::fail_at(storage::errc::cannot_write, to, error) : Status();
}

Result<DrillReport::DataLoss> count_lost(RpcClient& live, const Manifest& backup, uint64_t head) {
    constexpr uint64_t blocks_at_once = 10'000;
    DrillReport::DataLoss lost{.blocks = head - std::min(head, backup.height.value)};
    for (uint64_t block = backup.height.value + 1; block <= head;) {
        std::vector<boost::json::array> params;
        for (; block <= head && params.size() < blocks_at_once; ++block)
            params.push_back({U256(block).to_hex_quantity()});
        constexpr std::string_view method = "eth_getBlockTransactionCountByNumber";
        const auto counts = TRY(live.batch(method, params));
        for (const auto& count : counts)
            lost.transactions +=
                TRY(decode_response<uint64_t>(method, count, NumberForm::quantity));
    }
    return lost;
}

class Drill {
  public:
    Drill(const DrillOptions& options, const DrillKeys& given, std::string place, fs::path folder)
        : options_(options), given_(given), place_(std::move(place)), folder_(std::move(folder)) {}

    Result<DrillReport> run() {
        const auto began = std::chrono::system_clock::now().time_since_epoch();
        RpcClient live(options_.rpc);
        if (!given_.accounts.empty()) live.read_as(given_.accounts.front());
        const uint64_t head = options_.rpc.empty() ? 0 : TRY(live_head(live));
        TRY(timed(report_.restore, [&] { return restore(); }));
        const auto began_s = static_cast<uint64_t>(began / std::chrono::seconds(1));
        report_.age_s = began_s - std::min(began_s, report_.backup.time_ms / 1000);
        if (!options_.rpc.empty()) report_.lost = TRY(count_lost(live, report_.backup, head));
        TRY(check_and_replace_keys());

        TRY(enter_own_network());
        TRY(timed(report_.approve, [&] { return approve(); }));
        RpcClient client(stand_ins_.front().listen.api);
        client.read_as(payer_);
        TRY(timed(report_.start, [&] { return start(client); }));
        TRY(timed(report_.payment, [&] { return pay(client); }));
        return report_;
    }

  private:
    static Status timed(DrillReport::Seconds& took, const std::function<Status()>& step) {
        const auto began = DrillClock::now();
        TRY(step());
        took = DrillClock::now() - began;
        return {};
    }

    [[nodiscard]] fs::path restored_store() const { return store_folder(folder_ / "backup/data"); }

    Status check_ledger(const Hash32& hash, std::string_view where) const {
        if (hash == chain::genesis_hash(given_.genesis)) return {};
        return fail(errc::drill_failed,
                    fmt::format("{} and {} belong to different ledgers",
                                given_.nodes.front().config.folder.string(), where));
    }

    Result<uint64_t> live_head(RpcClient& live) const {
        const auto hash = TRY(live.fetch<Hash32>("holdfast_genesisHash"));
        TRY(check_ledger(hash, live.url()));
        return fetch_number(live, "eth_blockNumber");
    }

    Status restore() {
        const fs::path out = folder_ / "backup", log = folder_ / "restore.log";
        std::vector<std::string> command_line{"restore", place_, "--out", out.string()};
        if (!options_.name.empty())
            command_line.insert(command_line.end(), {"--name", options_.name});
        for (const std::string& file : options_.identities)
            command_line.insert(command_line.end(), {"--identity", file});
        auto child = TRY(Process::start(command_line, log, {.is_disposable = true}));
        while (!child.ended()) std::this_thread::sleep_for(drill_pause);
        print_warnings_in(log);
        if (child.ended() != 0)
            return fail(errc::drill_failed, "the backup was not restored in full");
        report_.backup = TRY(read_manifest(out / "data"));
        return check_ledger(report_.backup.genesis, place_);
    }

    /// Only the settings of the store are the real ones.
    Result<chain::Member> add_stand_in(NodeId id) {
        const NewNode node{
            .id = id,
            .host = "127.0.0.1",
            .port = static_cast<uint16_t>(8545 + ports_per_node * stand_ins_.size())};
        Config config;
        node.fill(config);
        config.folder = folder_ / fmt::format("node{}", id);
        config.store = given_.nodes.front().config.store;
        config.mining.on = given_.genesis.traits().is_mined && stand_ins_.empty();
        TRY(write_keys(config.folder, node));
        TRY(storage::write_file(config.path("config.toml"), view_of(config_to_toml(config)), 0600));
        stand_ins_.push_back(std::move(config));
        return node.member();
    }

    Status check_and_replace_keys() {
        const auto store = TRY(storage::open_rocks_store(restored_store(), {}));
        report_.keys = TRY(check_drill_keys(given_, ledger::LedgerView(store->snapshot())));
        std::vector<chain::Member> members;
        for (const chain::Member& real : report_.keys.members.members)
            if (members.size() < stand_ins_max) members.push_back(TRY(add_stand_in(real.id)));
        if (members.empty()) return fail(errc::drill_failed, "the backup names no member");
        return ledger::seat_stand_ins(*store, given_.genesis, members, account_of(payer_));
    }

    Status approve() {
        TRY(storage::write_file(folder_ / "genesis.json",
                                view_of(chain::genesis_to_json(given_.genesis)), 0600));
        for (const Config& config : stand_ins_) {
            TRY(share_store(restored_store(), store_folder(config.path(config.data))));
            TRY(refound(config,
                        {.key = {},
                         .addresses = {},
                         .observers = {.addresses = {}, .without = {}, .without_all = true}}));
        }
        return {};
    }

    Status start(RpcClient& client) {
        const auto log_of = [this](size_t index) { return stand_ins_[index].path("log"); };
        for (const Config& config : stand_ins_)
            nodes_.push_back(
                TRY(Process::start({"node", "--config", config.path("config.toml").string()},
                                   log_of(nodes_.size()), {.is_disposable = true})));
        const auto deadline = DrillClock::now() + std::chrono::milliseconds(options_.wait_ms);
        for (;; std::this_thread::sleep_for(drill_pause)) {
            for (size_t i = 0; i < nodes_.size(); ++i)
                if (nodes_[i].ended())
                    return fail(errc::drill_failed,
                                fmt::format("node {} has ended: {}", stand_ins_[i].id,
                                            last_line_of(log_of(i))));
            const auto status = client.fetch<StatusResponse>("holdfast_status");
            if (status && status->is_ready.value_or(false)) return {};
            if (DrillClock::now() >= deadline)
                return fail(errc::drill_failed,
                            fmt::format("the ledger is not ready after {} ms: {}", options_.wait_ms,
                                        status ? status->problem : last_line_of(log_of(0))));
        }
    }

    Status pay(RpcClient& client) const {
        TRY(execute(
            client, payer_,
            {.to = account_of(payer_), .value = U256(1), .data = {}, .wait_ms = options_.wait_ms}));
        return {};
    }

    const DrillOptions& options_;
    const DrillKeys& given_;
    std::string place_;  ///< of the backup
    fs::path folder_;
    crypto::AccountKey payer_{new_account_key()};
    std::vector<Config> stand_ins_;
    std::vector<Process> nodes_;
    DrillReport report_;
};

}  // namespace

Result<DrillReport> run_drill(const DrillOptions& options) {
    TRY(prepare_own_network());
    const auto given = TRY(read_drill_keys(options));
    const Config& first = given.nodes.front().config;
    std::string place = options.backup.empty() ? first.backup_place() : options.backup;
    if (place.empty())
        return fail(
            errc::drill_failed,
            fmt::format("node {} has no backup.to in its settings, so name the backup", first.id));
    const auto folder = TRY(TemporaryFolder::create("holdfast-drill"));
    return Drill(options, given, std::move(place), folder->path()).run();
}

}  // namespace holdfast::app
