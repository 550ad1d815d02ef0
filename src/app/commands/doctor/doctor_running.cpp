// Asks a running node for its status, and adds the commands that repair its problems.
#include <algorithm>
#include <iterator>
#include <sstream>
#include <thread>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/exit_code.h"
#include "app/client/fetch_status.h"
#include "app/client/json_at.h"
#include "app/client/operators_line.h"
#include "app/client/rpc_client.h"
#include "app/commands/doctor/doctor.h"
#include "app/commands/doctor/doctor_blocks.h"
#include "app/commands/doctor/status_texts.h"
#include "app/commands/governance/rules.h"
#include "app/config/node_address.h"
#include "app/node/restored.h"
#include "app/node/space_trend.h"
#include "base/utc.h"
#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "node/shared/context.h"
#include "session/session.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;
constexpr uint64_t status_ms_max = 3000;

/// The texts of a list, separated by commas.
std::string joined_at(const json::value& status, const char* path) {
    std::string all;
    for (const json::value& one : list_at(status, path))
        if (one.is_string()) all += (all.empty() ? "" : ", ") + std::string(one.get_string());
    return all;
}

/// Stops the node, and waits for its end.
std::string stop(int pid) {
    return fmt::format("kill {0} && tail --pid={0} -f /dev/null", pid);
}

/// `described` has the form of `describe`: the name of an error, and perhaps its detail.
std::string_view error_name_in(std::string_view described) {
    return described.substr(0, described.find(':'));
}

/// The command between backticks, if this node's files are all that it needs. The operator must
/// complete others, such as those for a new seat. And only people know that a ledger has never run,
/// or that too many journals are lost.
/// A status has the command nowhere else. Only names of commands and options are compared: these
/// are the same in all releases, whatever the words around them.
std::string command_in(const std::string& note, const Config& config, const std::string& file) {
    const size_t begin = note.find("`holdfast ");
    const size_t end = begin == std::string::npos ? begin : note.find('`', begin + 1);
    if (end == std::string::npos) return {};
    const std::string command = note.substr(begin + 1, end - begin - 1);
    const auto is_one_of = [&](std::initializer_list<std::string_view> beginnings) {
        return std::ranges::any_of(beginnings, [&](auto one) { return command.starts_with(one); });
    };
    if (!is_one_of({"holdfast init --rejoin", "holdfast recover ", "holdfast mine "})) return {};
    const std::string whole =
        command.contains("--config") ? command : fmt::format("{} --config {}", command, file);
    return whole.starts_with("holdfast init ") ? as_owner(config, whole) : whole;
}

/// The other members discard their journals, so they cannot vote at first. With Raft and Paxos,
/// there would be no majority. So the plan removes these members, and they join again.
std::string treat_unread_as_lost(const std::string& plan, int64_t self) {
    constexpr std::string_view lost = "--lost ", not_consulted = " --without-journal ";
    const size_t at = plan.find(not_consulted), list = plan.find(lost);
    if (at == std::string::npos || list == std::string::npos || at < list) return plan;
    const size_t end = std::min(plan.find(' ', at + not_consulted.size()), plan.size());
    std::string result = plan.substr(0, at);
    std::istringstream ids(plan.substr(at + not_consulted.size(), end - at - not_consulted.size()));
    for (std::string id; std::getline(ids, id, ',');)
        if (id != std::to_string(self)) result += (result.ends_with(' ') ? "" : ",") + id;
    return result + plan.substr(end);
}

/// This node has certified blocks that the other nodes lack: no command may discard them.
Diagnosis diagnose_two_ledgers(const std::string& problem, const Config& config,
                               const std::string& file, int pid, const json::value& status) {
    std::string plan = command_in(problem, config, file);
    if (const std::string engine = text_at(status, "/engine");
        engine == chain::to_string(chain::EngineKind::raft) ||
        engine == chain::to_string(chain::EngineKind::paxos))
        plan = treat_unread_as_lost(plan, signed_number_at(status, "/self"));
    return {.subject = "node",
            .health = Health::bad,
            .found = "the node has stopped working: " + problem,
            .repair =
                "keep its data: it may contain payments that the other nodes discarded. After the "
                "operators have approved a plan for its blocks, and applied it here, the other "
                "nodes restart without their own blocks",
            .command = plan.empty() ? plan : stop(pid) + " && " + plan};
}

/// For a node that has stopped. The name of the error is at the beginning of `problem`.
Diagnosis diagnose_stopped(const std::string& problem, const Config& config,
                           const std::string& file, int pid, const json::value& status) {
    const Errc code{error_name_in(problem)};
    if (code == ledger::errc::histories_conflict)
        return diagnose_two_ledgers(problem, config, file, pid, status);
    const Advice* advice = advice_on(code);
    const bool is_to_fetch =
        advice == nullptr || code == storage::errc::damaged || code == node::errc::diverged;
    return {
        .subject = "node",
        .health = Health::bad,
        .found = "the node has stopped working: " + problem,
        .repair =
            advice == nullptr
                ? "keep a copy of its data folder to find the cause, then fetch the ledger again"
                : with_config_file(config, file, std::string(advice->repair)),
        .command = is_to_fetch
                       ? fmt::format("{} && {}", stop(pid),
                                     command_for(config, "init --rejoin --discard-store", file))
                       : ""};
}

/// Why the node's last connection to this member ended.
std::string last_error(const json::value& peers, int64_t id) {
    for (const json::value& peer : list_at(peers, ""))
        if (signed_number_at(peer, "/id") == id) return text_at(peer, "/lastError");
    return {};
}

/// `has_blocks`: this node's ledger has run, so no founder may begin it again.
Diagnosis diagnose_other_ledger(const std::string& subject, bool has_blocks) {
    return {.subject = subject,
            .health = Health::bad,
            .found = "it has another ledger than this node",
            .repair = fmt::format(
                "compare the output of `holdfast genesis hash genesis.json` on all nodes. Keep the "
                "ledger that has payments. On the other nodes, move the data folder aside, put the "
                "right file in place, and run `holdfast init --rejoin`{}",
                has_blocks ? ""
                           : ". Only if no node has a block yet, run `holdfast init --found` "
                             "instead")};
}

Diagnosis diagnose_missing(const json::value& member, const std::string& why, bool is_bad,
                           bool has_blocks) {
    const std::string subject = fmt::format("member {}", signed_number_at(member, "/id"));
    if (error_name_in(why) == session::errc::wrong_genesis.name)
        return diagnose_other_ledger(subject, has_blocks);
    if (error_name_in(why) == session::errc::other_recovery.name)
        return {.subject = subject,
                .health = Health::bad,
                .found = "it has not followed the same recoveries of the ledger as this node",
                .repair =
                    "keep its data: it may have the only copy of payments that a recovery "
                    "discarded. A member that has only missed a recovery follows by itself. If "
                    "this one does not, run `holdfast doctor` on its own machine"};
    if (const int64_t until = signed_number_at(member, "/awayUntil"); until != 0 && !is_bad)
        return {.subject = subject,
                .health = Health::good,
                .found = fmt::format("away until {} at the latest, as its operator announced",
                                     utc_text(static_cast<WallMillis>(until) * 1000))};
    const bool is_silent = is_true_at(member, "/connected");
    return {
        .subject = subject,
        .health = is_bad ? Health::bad : Health::warning,
        .found = fmt::format(
            "{} since {}, expected at {}{}", is_silent ? "connected but silent" : "away",
            utc_text(static_cast<WallMillis>(signed_number_at(member, "/sinceMs"))),
            text_at(member, "/endpoint"), why.empty() ? "" : ": " + why),
        .repair =
            "start it, or repair the network to it; on its own machine, `holdfast doctor` shows "
            "the cause" +
            std::string(is_bad ? "; if too many members are lost permanently: `holdfast recover`; "
                                 "if all machines have new addresses: docs/operate/recover.md"
                               : "")};
}

Diagnosis diagnose_non_voter(const json::value& member, bool lacks_quorum) {
    return {
        .subject = fmt::format("member {}", number_at(member, "/id")),
        .health = Health::warning,
        .found = non_voter_text(member),
        .repair =
            "stop no other member until it votes; on its own machine, `holdfast doctor` "
            "shows the cause" +
            std::string(lacks_quorum ? "; if too many journals are lost: docs/operate/recover.md"
                                     : "")};
}

Diagnosis diagnose_clock(int64_t ahead_ms) {
    return {.subject = "clock",
            .health = Health::bad,
            .found = fmt::format("{:.1f} s {} the other members'",
                                 std::abs(static_cast<double>(ahead_ms)) / 1000,
                                 ahead_ms > 0 ? "ahead of" : "behind"),
            .repair = "synchronize the clock of this machine",
            .command = "timedatectl set-ntp true"};
}

struct NodeState {
    std::string phase, how;
    bool is_ready = false, misses_some = false;
};

/// `command`: the one that `state.how` names, if any.
Diagnosis diagnose_node(const NodeState& state, const std::string& command,
                        const OtherProcess& process) {
    const auto& [phase, how, is_ready, misses_some] = state;
    // A node that keeps its old states instead of taking a snapshot needs its operator.
    const bool only_waits =
        (phase == "starting" || phase == "syncing") && !how.contains("store.old_states");
    Diagnosis node{.subject = "node",
                   .health = is_ready && how.empty()  ? Health::good
                             : is_ready || only_waits ? Health::warning
                                                      : Health::bad,
                   .found = how.empty()              ? phase
                            : how.starts_with(phase) ? how
                                                     : fmt::format("{}: {}", phase, how)};
    if (only_waits) node.repair = "wait until it has caught up";
    if (!command.empty())  // a miner keeps running
        node.command =
            (command.starts_with("holdfast mine ") ? "" : stop(process.pid) + " && ") + command;
    const bool was_removed = how.contains(ledger::stop_advice);
    if (was_removed) node.command = fmt::format("kill {}", process.pid);
    if (node.health == Health::bad && command.empty() && !was_removed && misses_some)
        node.repair = "repair the problems below";
    return node;
}

std::optional<Diagnosis> examine_rules(RpcClient& client, const std::string& endpoint) {
    const auto rules = client.call("holdfast_rules");
    if (!rules) return std::nullopt;
    const std::string risk =
        risk_under({static_cast<uint64_t>(signed_number_at(*rules, "/rules"))});
    if (risk.empty()) return std::nullopt;
    return Diagnosis{.subject = "rules",
                     .health = Health::warning,
                     .found = risk,
                     .repair = fmt::format("the operators should vote for rules {}; with "
                                           "proof of work, upgrade all nodes",
                                           chain::final_rules.number),
                     .command = "holdfast rules show --rpc " + endpoint};
}

/// The command only shows a proposal: no program may approve one as a repair.
std::vector<Diagnosis> examine_duties(RpcClient& client, const Config& config) {
    // It must not contain a token or a pass.
    const bool has_secret = !node_address(client.address()).pass.empty();
    const std::string endpoint = has_secret ? own_endpoint(config) : client.address();
    std::vector<Diagnosis> all;
    for (const ListedDecision& one :
         listed_decisions(client.call("holdfast_proposals").value_or(json::value{})))
        if (one.is_waiting)
            all.push_back({.subject = "proposal",
                           .health = Health::warning,
                           .found = fmt::format("{} waits for this operator until {}: {}", one.name,
                                                one.until, one.summary),
                           .repair = "read it, and answer it: docs/operate/decide.md",
                           .command = fmt::format("{} --rpc {}", one.command, endpoint)});
    return all;
}

/// All that only a reader can know.
std::vector<Diagnosis> examine_details(RpcClient& client, const Config& config,
                                       const json::value& status, int pid) {
    std::vector<Diagnosis> all;
    const bool is_ready = is_true_at(status, "/ready");
    const json::value peers = client.call("holdfast_peers").value_or(json::value{});
    for (const json::value& member : list_at(status, "/missing"))
        all.push_back(diagnose_missing(member, last_error(peers, signed_number_at(member, "/id")),
                                       !is_ready, number_at(status, "/head/number") > 0));
    for (const json::value& member : list_at(status, "/notVoting"))
        if (number_at(member, "/id") != number_at(status, "/self"))
            all.push_back(diagnose_non_voter(member, !is_true_at(status, "/quorum")));
    if (const uint64_t source = number_at(status, "/follows"); source != 0)
        all.push_back({.subject = "observer",
                       .found = fmt::format("it has no vote, and follows node {}", source)});
    if (std::string observers = observers_text(status); !observers.empty())
        all.push_back({.subject = "observers", .found = std::move(observers)});
    std::ranges::move(examine_duties(client, config), std::back_inserter(all));
    if (const int64_t ahead = signed_number_at(status, "/clockAheadMs");
        std::abs(ahead) > node::Context::clock_apart_max_ms)
        all.push_back(diagnose_clock(ahead));
    if (const std::string refused = joined_at(status, "/overloaded"); !refused.empty())
        all.push_back(
            {.subject = "load",
             .health = Health::warning,
             .found = "overloaded: the node rejects " + refused,
             .repair = "send some clients to other nodes, or give this node more processors"});
    if (auto full = examine_blocks(client, config, status, pid)) all.push_back(std::move(*full));
    if (auto risk = examine_rules(client, own_endpoint(config))) all.push_back(std::move(*risk));
    if (auto change = examine_unsigned_change(config)) all.push_back(std::move(*change));
    if (const auto links = client.call("holdfast_linkedLedgers"))
        std::ranges::move(examine_links(*links), std::back_inserter(all));
    std::ranges::move(examine_parameters(client, status), std::back_inserter(all));
    if (!config.tls.certificate.empty()) all.push_back(examine_certificate(status));
    const auto full_in = static_cast<uint64_t>(signed_number_at(status, "/diskFullInSeconds"));
    if (full_in > 0 && full_in < disk_soon_full_seconds)
        all.push_back({.subject = "room",
                       .health = Health::warning,
                       .found = fmt::format("at this rate, the disk will be full in {:.1f} days",
                                            static_cast<double>(full_in) / day_seconds),
                       .repair = "free some space, or keep fewer blocks: store.blocks_kept"});
    return all;
}

/// Moves `client` to the operator's listener if the API demands a pass.
RpcResponse request_own_status(std::unique_ptr<RpcClient>& client,
                               const std::filesystem::path& config_file) {
    auto status = client->call("holdfast_status");
    if (!status || !lacks_pass(*status)) return status;
    if (auto own = connect_to(OperatorConnection{.config = config_file.string()}))
        if (auto whole = (*own)->call("holdfast_status")) {
            client = std::move(*own);
            return whole;
        }
    if (auto whole = request_status(*client)) return whole;
    return status;
}

/// A node counts each member as missing until it has a connection to it. If no attempt to connect
/// has ended yet, it is not known whether that member runs.
bool is_still_connecting(RpcClient& client, const json::value& status) {
    if (text_at(status, "/phase") == "starting") return true;
    const json::value peers = client.call("holdfast_peers").value_or(json::value{});
    return std::ranges::any_of(list_at(status, "/missing"), [&](const json::value& member) {
        return !is_true_at(member, "/connected") &&
               last_error(peers, signed_number_at(member, "/id")).empty();
    });
}

RpcResponse request_settled_status(std::unique_ptr<RpcClient>& client,
                                   const std::filesystem::path& config_file) {
    const auto deadline = std::chrono::steady_clock::now() + 10s;
    for (;; std::this_thread::sleep_for(100ms)) {
        auto status = request_own_status(client, config_file);
        if (!status || !is_still_connecting(*client, *status)) return status;
        if (std::chrono::steady_clock::now() >= deadline) return status;
    }
}

}  // namespace

std::string own_endpoint(const Config& config) {
    return local_address(config,
                         config.listen.api.empty() ? config.listen.operators : config.listen.api)
        .text();
}

std::vector<Diagnosis> examine_running(const Config& config,
                                       const std::filesystem::path& config_file,
                                       const OtherProcess& process) {
    if (process.is_suspended)
        return {{.subject = "node",
                 .health = Health::bad,
                 .found = fmt::format("process {} is suspended", process.pid),
                 .repair = "resume it",
                 .command = fmt::format("kill -CONT {}", process.pid)}};
    auto client = std::make_unique<RpcClient>(own_endpoint(config), status_ms_max);
    const auto status = request_settled_status(client, config_file);
    if (!status && status.error().code == errc::rpc_tls) {
        // The node may be well: the files here are no longer, or not yet, those that it uses.
        Diagnosis found = examine_certificate(config);
        found.health = Health::bad;
        if (found.repair.empty()) found.repair = "correct the files of [tls]; do not stop the node";
        return {std::move(found)};
    }
    if (!status)
        return {{.subject = "node",
                 .health = Health::bad,
                 .found = fmt::format("process {} is running, but does not answer at {}: {}",
                                      process.pid, client->url(), status.error().detail),
                 .repair = "if it has just started, wait; otherwise stop it and start it again. It "
                           "may still vote, so first check with `holdfast status` at another "
                           "member that no other member is missing"}};
    const std::string problem = text_at(*status, "/trouble");
    const std::string phase = text_at(*status, lacks_pass(*status) ? "/state" : "/phase");
    const std::string note = text_at(*status, "/agreement/note");
    const std::string file = config_file.string();
    if (text_at(*status, "/state") == "stopped")
        return {diagnose_stopped(problem, config, file, process.pid, *status)};

    std::vector<Diagnosis> all;
    const bool is_ready = is_true_at(*status, "/ready");
    const std::string how = problem.empty() ? note : problem;
    if (is_for_looking(config))
        return {{.subject = "node", .health = Health::good, .found = "it shows a backup: " + how}};
    const bool misses_some =
        !list_at(*status, "/missing").empty() || !list_at(*status, "/notVoting").empty();
    all.push_back(diagnose_node(
        {.phase = phase, .how = how, .is_ready = is_ready, .misses_some = misses_some},
        command_in(how, config, file), process));
    if (lacks_pass(*status))
        all.push_back({.subject = "pass",
                       .health = Health::warning,
                       .found = "members, proposals, clock and disk were not checked: the ledger "
                                "demands the role reader, and listen.operator cannot be used",
                       .repair = "add --key with the key of a reader"});
    else
        std::ranges::move(examine_details(*client, config, *status, process.pid),
                          std::back_inserter(all));
    return all;
}

}  // namespace holdfast::app
