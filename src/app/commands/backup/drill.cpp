// Restores once, because real sites would do that side by side. The members share its tables.
#include "app/commands/backup/drill.h"

#include <fstream>
#include <thread>

#include <fmt/format.h>

#include "app/client/contract_client.h"
#include "app/client/json_at.h"
#include "app/commands/backup/own_network.h"
#include "app/config/data_folder.h"
#include "app/config/encrypted_key.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "app/config/keys.h"
#include "app/config/node_keys.h"
#include "app/lab/scratch.h"
#include "app/setup/init_refound.h"
#include "app/setup/new_node.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;
using DrillClock = std::chrono::steady_clock;

constexpr auto drill_pause = std::chrono::milliseconds(20);

std::string last_line_of(const fs::path& log) {
    std::ifstream in(log);
    std::string last;
    for (std::string line; std::getline(in, line);)
        if (!line.empty()) last = line;
    return last;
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
    return error ? fail(storage::errc::cannot_write, to.string() + ": " + error.message())
                 : Status();
}

Result<DrillReport::DataLoss> count_lost(RpcClient& live, const Manifest& backup, uint64_t head) {
    constexpr uint64_t blocks_at_once = 10'000;
    DrillReport::DataLoss lost{.blocks = head - std::min(head, backup.height.value)};
    for (uint64_t block = backup.height.value + 1; block <= head;) {
        std::vector<boost::json::array> params;
        for (; block <= head && params.size() < blocks_at_once; ++block)
            params.push_back({U256(block).to_hex_quantity()});
        const auto counts = TRY(live.batch("eth_getBlockTransactionCountByNumber", params));
        for (const auto& count : counts) {
            if (!count) return std::unexpected(count.error());
            lost.transactions += TRY(quantity_of(*count)).low64();
        }
    }
    return lost;
}

class Drill {
  public:
    Drill(const DrillOptions& options, fs::path folder)
        : options_(options), folder_(std::move(folder)) {}

    Result<DrillReport> run() {
        const auto began = std::chrono::system_clock::now().time_since_epoch();
        TRY(read_members());
        const auto payer = TRY(
            read_account_key(options_.key.empty() ? members_.front().operator_key : options_.key));
        RpcClient live(options_.rpc);
        live.read_as(payer);
        const uint64_t head = options_.rpc.empty() ? 0 : TRY(live_head(live));
        TRY(timed(report_.restore, [&] { return restore(); }));
        const auto began_s = static_cast<uint64_t>(began / std::chrono::seconds(1));
        report_.age_s = began_s - std::min(began_s, report_.backup.time_ms / 1000);
        if (!options_.rpc.empty()) report_.lost = TRY(count_lost(live, report_.backup, head));

        TRY(enter_own_network());
        TRY(timed(report_.approve, [&] { return approve(); }));
        RpcClient client(members_.front().config.listen.api);
        client.read_as(payer);
        TRY(timed(report_.start, [&] { return start(client); }));
        TRY(timed(report_.payment, [&] { return pay(client, payer); }));
        return report_;
    }

  private:
    struct Member {
        Config config;
        std::string operator_key;  ///< empty: its folder has none
    };

    static Status timed(DrillReport::Seconds& took, const std::function<Status()>& step) {
        const auto began = DrillClock::now();
        TRY(step());
        took = DrillClock::now() - began;
        return {};
    }

    /// Only the keys and the settings of the store are the real ones.
    Member stand_in(const Config& real) const {
        const auto absolute = [&real](const std::string& key) {
            return is_in_device(key) ? key : fs::absolute(real.path(key)).string();
        };
        const size_t port = 8545 + 10 * members_.size();
        Member member;
        Config& config = member.config;
        config.id = real.id;
        config.folder = folder_ / fmt::format("node{}", real.id);
        config.voting_key = absolute(real.voting_key);
        config.transport_key = absolute(real.transport_key);
        config.listen.api = fmt::format("127.0.0.1:{}", port);
        config.listen.peers = fmt::format("127.0.0.1:{}", port + 1);
        config.listen.operators.clear();
        config.store = real.store;
        config.mining.on = genesis_.traits().is_mined && members_.empty();
        if (const auto key = absolute(std::string(operator_key_file)); fs::exists(key))
            member.operator_key = key;
        return member;
    }

    Status read_members() {
        for (const std::string& folder : options_.members) {
            const fs::path file = fs::path(folder) / "config.toml";
            if (std::error_code error; !fs::exists(file, error))
                return fail(errc::drill_failed, file.string() + " is missing");
            const auto real = TRY(read_config(file));
            const auto genesis = TRY(read_genesis(real.path(real.genesis)));
            if (members_.empty()) genesis_ = genesis;
            TRY(check_ledger(to_hex0x(chain::genesis_hash(genesis).view()), folder));
            // The nodes have no terminal to ask in.
            if (form_of(real.path(real.voting_key)) == KeyForm::encrypted &&
                std::getenv(passphrase_variable) == nullptr)
                return fail(errc::key_locked, real.path(real.voting_key).string());
            TRY(read_keys(real, genesis));
            if (std::ranges::any_of(members_,
                                    [&](const Member& it) { return it.config.id == real.id; }))
                return fail(errc::drill_failed, fmt::format("member {} is given twice", real.id));
            members_.push_back(stand_in(real));
        }
        if (genesis_.traits().is_private)
            return fail(errc::drill_failed, "a private ledger is restored from its shared one");
        if (options_.key.empty() && members_.front().operator_key.empty())
            return fail(errc::drill_failed,
                        fmt::format("{} has no {}, and --key names no payer",
                                    options_.members.front(), operator_key_file));
        return {};
    }

    Status check_ledger(std::string_view hash, std::string_view where) const {
        if (hash == to_hex0x(chain::genesis_hash(genesis_).view())) return {};
        return fail(errc::drill_failed, fmt::format("{} and {} belong to different ledgers",
                                                    options_.members.front(), where));
    }

    Result<uint64_t> live_head(RpcClient& live) const {
        const auto hash = TRY(live.call("holdfast_genesisHash"));
        TRY(check_ledger(text_at(hash, ""), live.url()));
        return fetch_number(live, "eth_blockNumber");
    }

    // In a child: this process must have only one thread when it changes its network.
    Status restore() {
        const fs::path out = folder_ / "backup", log = folder_ / "restore.log";
        std::vector<std::string> command_line{"restore", options_.backup, "--out", out.string()};
        if (!options_.name.empty())
            command_line.insert(command_line.end(), {"--name", options_.name});
        for (const std::string& file : options_.identities)
            command_line.insert(command_line.end(), {"--identity", file});
        auto child = TRY(Process::start(command_line, log, {.is_disposable = true}));
        while (!child.ended()) std::this_thread::sleep_for(drill_pause);
        if (child.ended() != 0) {
            fmt::print(stderr, "{}\n", last_line_of(log));
            return fail(errc::drill_failed, "the backup was not restored");
        }
        report_.backup = TRY(read_manifest(out / "data"));
        return check_ledger(to_hex0x(report_.backup.genesis.view()), options_.backup);
    }

    Status approve() {
        TRY(storage::write_file(folder_ / "genesis.json", view_of(chain::genesis_to_json(genesis_)),
                                0600));
        std::vector<std::string> addresses;
        addresses.reserve(members_.size());
        for (const Member& one : members_)
            addresses.push_back(fmt::format("{}={}", one.config.id, one.config.listen.peers));
        std::string missing;
        for (const auto& [config, operator_key] : members_) {
            TRY(share_store(store_folder(folder_ / "backup/data"),
                            store_folder(config.path(config.data))));
            TRY(storage::write_file(config.path("config.toml"), view_of(config_to_toml(config)),
                                    0600));
            missing = TRY(refound(config, {.discard = Discard::nothing,
                                           .key = operator_key,
                                           .addresses = addresses}))
                          .missing;
        }
        if (missing.empty()) return {};
        return fail(errc::drill_failed, "too few operators approve the restart: " + missing);
    }

    Status start(RpcClient& client) {
        const auto log_of = [this](size_t member) { return members_[member].config.path("log"); };
        for (const Member& one : members_)
            nodes_.push_back(
                TRY(Process::start({"node", "--config", one.config.path("config.toml").string()},
                                   log_of(nodes_.size()), {.is_disposable = true})));
        const auto deadline = DrillClock::now() + std::chrono::milliseconds(options_.wait_ms);
        for (;; std::this_thread::sleep_for(drill_pause)) {
            for (size_t i = 0; i < nodes_.size(); ++i)
                if (nodes_[i].ended())
                    return fail(errc::drill_failed,
                                fmt::format("node {} has ended: {}", members_[i].config.id,
                                            last_line_of(log_of(i))));
            const auto status = client.call("holdfast_status");
            if (status && is_true_at(*status, "/ready")) return {};
            if (DrillClock::now() >= deadline)
                return fail(
                    errc::drill_failed,
                    fmt::format("the ledger is not ready after {} ms: {}", options_.wait_ms,
                                status ? text_at(*status, "/trouble") : last_line_of(log_of(0))));
        }
    }

    Status pay(RpcClient& client, const crypto::AccountKey& payer) const {
        TRY(execute(
            client, payer,
            {.to = account_of(payer), .value = U256(1), .data = {}, .wait_ms = options_.wait_ms}));
        return {};
    }

    const DrillOptions& options_;
    fs::path folder_;
    chain::Genesis genesis_;
    std::vector<Member> members_;
    std::vector<Process> nodes_;
    DrillReport report_;
};

}  // namespace

Result<DrillReport> run_drill(const DrillOptions& options) {
    TRY(check_own_network());
    const auto folder = TRY(TemporaryFolder::create("holdfast-drill"));
    return Drill(options, folder->path()).run();
}

}  // namespace holdfast::app
