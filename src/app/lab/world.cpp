// Faults need no root: signals, a relay, and one byte of a file. A member comes back only in the
// ways that docs/operate/repair.md gives to operators.
#include "app/lab/world.h"

#include <csignal>
#include <fstream>

#include <fmt/format.h>

#include "app/config/data_folder.h"
#include "app/lab/errors.h"
#include "app/setup/init.h"
#include "net/detours.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

boost::json::object header_of(const std::vector<WorldLedger>& ledgers, bool has_load) {
    boost::json::array all;
    for (const WorldLedger& ledger : ledgers) {
        boost::json::array members;
        for (const LocalCluster* cluster : ledger.clusters)
            for (const ClusterNode& node : cluster->nodes()) members.emplace_back(node.id);
        const std::string& api = ledger.clusters.front()->nodes().front().api;
        boost::json::object one{
            {"name", ledger.name},
            {"engine", ledger.engine},
            {"members", std::move(members)},
            {"console", fmt::format("{}{}/console", api.contains("://") ? "" : "http://", api)}};
        if (ledger.is_private) one["host"] = 0;
        all.emplace_back(std::move(one));
    }
    return {{"clients", has_load ? lab_clients : 0}, {"ledgers", std::move(all)}};
}

boost::json::object event_of(std::string_view type, const LabCommand& command) {
    boost::json::object event{{"type", type}};
    if (command.verb == LabVerb::fault) event["kind"] = fault_name(command.kind);
    if (command.member != 0) event["member"] = command.member;
    if (command.peer != 0) event["peer"] = command.peer;
    return event;
}

/// Flips a bit in the middle of what the newest file of the journal holds.
Status damage_journal(const ClusterNode& node) {
    const auto config = TRY(read_config(node.config_file));
    // The operator may have started the node by hand since the lab last saw it.
    const auto lock = TRY(storage::FolderLock::take(config.path(config.data)));
    std::filesystem::path newest;
    std::error_code error;
    for (const auto& entry :
         std::filesystem::directory_iterator(journal_folder(config.path(config.data)), error))
        if (entry.path().extension() == ".journal") newest = std::max(newest, entry.path());
    std::fstream file(newest, std::ios::in | std::ios::out | std::ios::binary);
    const std::string bytes((std::istreambuf_iterator<char>(file)), {});
    // Zeros fill the end of the file, and the space between records.
    const size_t last = bytes.find_last_not_of('\0');
    if (last == std::string::npos)
        return fail(errc::lab_failed, fmt::format("member {} has no journal", node.id));
    const size_t place = bytes.find_first_not_of('\0', last / 2);
    file.seekp(static_cast<std::streamoff>(place));
    if (file.put(static_cast<char>(bytes[place] ^ 0x40)).flush()) return {};
    return fail(errc::lab_failed, fmt::format("{} cannot be written", newest.string()));
}

}  // namespace

ProcessOptions breakable_options() {
    return {.environment = {fmt::format("{}=1", net::detours_variable)}, .has_input = true};
}

World::World(const std::vector<WorldLedger>& ledgers, bool has_load)
    : log_(std::make_shared<RunLog>(header_of(ledgers, has_load))) {
    for (const WorldLedger& given : ledgers) {
        Ledger& ledger = ledgers_.emplace_back();
        ledger.engine = given.engine;
        std::vector<ClusterNode> nodes;
        std::vector<uint64_t> ids;
        for (LocalCluster* cluster : given.clusters)
            for (const ClusterNode& node : cluster->nodes()) {
                ledger.members[node.id] = {.cluster = cluster, .node = node, .resumer = {}};
                nodes.push_back(node);
                ids.push_back(node.id);
            }
        const bool is_loaded = has_load && ledgers_.size() == 1, is_pow = given.engine == "pow";
        if (is_loaded) {
            audit_ = std::make_unique<Audit>(ids);
            clients_ =
                std::make_unique<Clients>(*log_, *audit_, given.clusters[0]->endpoints(), is_pow);
        }
        if (!given.is_private) ledger.lines = std::make_unique<NetworkFaults>(*given.clusters[0]);
        ledger.watch = std::make_unique<MemberPoller>(*log_, ledgers_.size() - 1, nodes, is_pow,
                                                      is_loaded ? audit_.get() : nullptr);
    }
}

World::~World() {
    log_->close();
    for (Ledger& ledger : ledgers_)
        for (auto& [id, member] : ledger.members)
            if (const Process* process = member.process()) process->send_signal(SIGCONT);
}

Result<World::Ledger*> World::ledger_of(const LabCommand& command) {
    if (command.ledger >= ledgers_.size())
        return fail(errc::lab_bad_command, fmt::format("there is no ledger {}", command.ledger));
    Ledger& ledger = ledgers_[command.ledger];
    for (const uint64_t id : {command.member, command.peer})
        if (id != 0 && !ledger.members.contains(id))
            return fail(errc::lab_bad_command, fmt::format("there is no member {}", id));
    return &ledger;
}

Status World::check(Ledger& ledger, const LabCommand& command) {
    const Member& member = ledger.members.at(command.member);
    const bool is_down = ledger.watch->known(command.member).state == MemberState::down;
    if (member.process() == nullptr && (!is_down || command.kind == FaultKind::pause))
        return fail(errc::lab_not_running,
                    fmt::format("member {} is down, or was not started by `holdfast local`",
                                command.member));
    if (command.kind == FaultKind::kill || command.kind == FaultKind::pause) return {};
    if (!ledger.lines)
        return fail(errc::lab_bad_command, "a private ledger has no lines and no journals");
    if (command.kind != FaultKind::corrupt) return {};
    // It votes again only after a quorum of the others has decided something without it.
    const size_t least = ledger.engine == "bft" ? 4 : ledger.engine == "pow" ? 2 : 3;
    if (ledger.members.size() < least)
        return fail(errc::lab_too_risky,
                    fmt::format("it takes {} members to repair the journal of one", least));
    for (const auto& [id, other] : ledger.members) {
        const MemberPoller::PolledState known = ledger.watch->known(id);
        if (id != command.member && (known.is_damaged || known.state == MemberState::repairing))
            return fail(errc::lab_too_risky,
                        fmt::format("wait until member {} has repaired its journal", id));
    }
    return {};
}

Status World::fault(const LabCommand& command) {
    Ledger& ledger = *TRY(ledger_of(command));
    Member& member = ledger.members.at(command.member);
    TRY(check(ledger, command));
    const bool is_slow = command.kind == FaultKind::slow;
    if (is_slow || command.kind == FaultKind::cut || command.kind == FaultKind::oneway) {
        TRY(set_lines(ledger, command, is_slow ? LineState::slow : LineState::cut));
        ledger.watch->add(event_of("fault", command));
        report_lines(ledger);
        return {};
    }
    ledger.watch->add(event_of("fault", command));
    if (command.kind == FaultKind::corrupt) return corrupt(ledger, member);
    if (command.kind == FaultKind::kill) {
        kill(ledger, member, "killed");
    } else if (const Process* process = member.process()) {
        member.resumer =
            TRY(Process::last_will(R"(kill -CONT "$1")", std::to_string(process->pid())));
        process->send_signal(SIGSTOP);
        ledger.watch->set(command.member, MemberState::paused);
    }
    return {};
}

Status World::set_lines(Ledger& ledger, const LabCommand& command, LineState state) {
    const bool is_one_way = command.verb == LabVerb::fault && command.kind == FaultKind::oneway;
    std::vector<NetworkFaults::MemberPair> ways;
    std::set<uint64_t> awake;
    for (const auto& [id, member] : ledger.members) {
        if (member.process() != nullptr && !member.resumer) awake.insert(id);
        if (id == command.member || (command.peer != 0 && id != command.peer)) continue;
        ways.emplace_back(command.member, id);
        if (!is_one_way) ways.emplace_back(id, command.member);
    }
    return ledger.lines ? ledger.lines->set(ways, state, awake) : Status{};
}

void World::report_lines(Ledger& ledger) {
    if (!ledger.lines) return;
    constexpr std::array<std::string_view, 3> names{"open", "slow", "cut"};
    for (const auto& [way, state] : ledger.lines->take_changes())
        ledger.watch->add({{"type", "line"},
                           {"from", way.first},
                           {"to", way.second},
                           {"state", names.at(static_cast<size_t>(state))}},
                          fmt::format("line {} {}", way.first, way.second));
}

void World::kill(Ledger& ledger, Member& member, std::string_view why) {
    // The watch must neither take the end for the node's own, nor count a last answer.
    ledger.watch->set(member.node.id, MemberState::down, why);
    member.cluster->kill(member.node.id);
    ledger.watch->set(member.node.id, MemberState::down, why);
    member.resumer.reset();
    member.is_killed = true;
}

Status World::start(Ledger& ledger, Member& member) {
    TRY(member.cluster->start(member.node.id));
    member.is_killed = false;
    if (ledger.lines) ledger.lines->send_detours(member.node.id);
    ledger.watch->set(member.node.id, MemberState::starting);
    return {};
}

Status World::corrupt(Ledger& ledger, Member& member) {
    kill(ledger, member, "corrupt");
    TRY(damage_journal(member.node));
    ledger.watch->set_damaged(member.node.id);
    return start(ledger, member);
}

Status World::revive(Ledger& ledger, Member& member, bool may_discard) {
    const MemberPoller::PolledState known = ledger.watch->known(member.node.id);
    const Process* process = member.process();
    if (member.resumer && process != nullptr) {
        process->send_signal(SIGCONT);
        member.resumer.reset();
        if (ledger.lines) ledger.lines->send_detours(member.node.id);
        ledger.watch->set(member.node.id, MemberState::up);
        return {};
    }
    member.resumer.reset();
    if (process != nullptr && known.is_split && may_discard) {
        kill(ledger, member, "killed");
        const auto config = TRY(read_config(member.node.config_file));
        TRY(init_rejoin(config, Discard::everything));
    }
    // An operator may have started it by hand, as the console says.
    if (member.process() != nullptr || member.cluster->head(member.node.id)) return {};
    return start(ledger, member);
}

Status World::heal(const LabCommand& command) {
    Ledger& named = *TRY(ledger_of(command));
    if (command.member != 0) {
        named.watch->add(event_of("heal", command));
        TRY(set_lines(named, command, LineState::open));
        report_lines(named);
        return command.peer == 0 ? revive(named, named.members.at(command.member), true) : Status{};
    }
    log_->add(event_of("heal", command));
    for (Ledger& ledger : ledgers_) {
        // At least one member keeps its blocks.
        const bool may_discard = std::ranges::any_of(ledger.members, [&](const auto& one) {
            const MemberPoller::PolledState known = ledger.watch->known(one.first);
            return known.state == MemberState::up && !known.is_split;
        });
        for (auto& [id, member] : ledger.members)
            TRY(set_lines(ledger, {.member = id}, LineState::open));
        report_lines(ledger);
        for (auto& [id, member] : ledger.members) TRY(revive(ledger, member, may_discard));
    }
    return {};
}

void World::look() {
    for (Ledger& ledger : ledgers_)
        for (auto& [id, member] : ledger.members) {
            const MemberState state = ledger.watch->known(id).state;
            const bool is_unseen = state == MemberState::starting || state == MemberState::paused;
            if (!is_unseen || member.process() != nullptr) continue;
            member.resumer.reset();
            ledger.watch->set(id, MemberState::down, "ended");
        }
}

bool World::has_killed() const {
    return std::ranges::any_of(ledgers_, [](const Ledger& ledger) {
        return std::ranges::any_of(ledger.members,
                                   [](const auto& one) { return one.second.is_killed; });
    });
}

}  // namespace holdfast::app
