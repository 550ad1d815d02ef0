// The node's status as JSON. What is not known, or not for this client, is left out.
#include "api/methods/methods.h"
#include "api/methods/overview_methods.h"
#include "api/methods/status_replies.h"
#include "api/service/server_tls.h"
#include "api/wire/json.h"
#include "chain/members/recovery.h"
#include "ledger/recovery/recoveries.h"

namespace holdfast::api {
namespace {

using PublicFacts = node::PublicStatus::Facts;

void write_counters(JsonOut& out, const node::Counters& counters) {
    out.object();
    out.key("transactionsAdmitted").number(counters.transactions_admitted);
    out.key("transactionsRefused").number(counters.transactions_refused);
    out.key("transactionsExecuted").number(counters.transactions_executed);
    out.key("signaturesRecovered").number(counters.signatures_recovered);
    out.key("signaturesVerified").number(counters.signatures_verified);
    out.key("attestationsMade").number(counters.attestations_made);
    out.key("journalSyncs").number(counters.journal_syncs);
    out.key("journalRecords").number(counters.journal_records);
    out.key("payloadsProposed").number(counters.payloads_proposed);
    out.key("messagesReceived").number(counters.messages_received);
    out.key("messagesRefused").number(counters.messages_refused);
    out.key("blocksSynced").number(counters.blocks_synced);
    out.key("snapshotsSynced").number(counters.snapshots_synced);
    out.key("conflictingAttestations").number(counters.conflicting_attestations);
    out.key("blocksTakenBack").number(counters.blocks_rolled_back);
    out.end_object();
}

void write_archive(JsonOut& out, const node::NodeStatus& status) {
    const node::ArchiveStatus& archive = status.archive;
    out.object().key("ranges").number(archive.ranges);
    out.key("upto").number(archive.upto.value);
    out.key("bytes").number(archive.bytes);
    out.key("hereFrom").number(archive.here_from.value);
    out.key("needed").number(archive.needed);
    out.key("pieces").number(archive.pieces);
    out.key("placement").number(archive.placement);
    if (!status.is_observer) {  // it does not count the pieces
        out.key("atRisk").number(archive.at_risk);
        out.key("outOfReach").number(archive.out_of_reach);
    }
    if (archive.may_lose) out.key("mayLose").number(*archive.may_lose);
    out.key("lacking").number(archive.lacking);
    out.key("unread").number(archive.unread);
    out.key("doubted").number(archive.suspected);
    out.key("files").number(archive.files);
    out.key("repaired").number(archive.repaired);
    out.key("damaged").number(archive.damaged);
    if (archive.held_up_by != NodeId{}) out.key("heldUpBy").number(archive.held_up_by.value);
    if (archive.lacks_capacity) out.key("lacksRoom").boolean(true);
    out.end_object();
}

void write_backup(JsonOut& out, const node::BackupStatus& backup) {
    out.object();
    if (backup.lag) {
        out.key("lagMs").number(static_cast<uint64_t>(*backup.lag / std::chrono::milliseconds(1)));
        out.key("upto").number(backup.upto.value);
    }
    out.key("takesBase").boolean(backup.is_taking_base);
    out.key("beforeSigning").boolean(backup.before_signing).end_object();
}

std::string work_json(const node::WorkStatus& work) {
    JsonOut out;
    out.object().key("on").boolean(work.mines);
    out.key("threads").number(work.threads);
    out.key("hashesPerSecond").number(work.hashes_per_second);
    out.key("finalDepth").number(work.final_depth);
    out.key("reversal").array();
    for (const auto& [percent, probability] : work.reversal) {
        out.object().key("attackerPercent").number(percent);
        out.key("probability").number(probability).end_object();
    }
    return out.end_array().end_object().take();
}

/// The node's contact with the members. An observer does not watch them.
void write_contact(JsonOut& out, const node::NodeStatus& status) {
    if (status.follows != NodeId{}) out.key("follows").number(status.follows.value);
    if (status.is_observer) return;
    out.key("clockAheadMs").raw(std::to_string(status.clock_ahead_ms));
    out.key("inTouch").number(status.members_in_touch);
    out.key("missing").array();
    for (const node::MissingMember& one : status.missing) {
        out.object().key("id").number(one.id.value);
        out.key("endpoint").text(one.endpoint);
        out.key("sinceMs").number(one.since_ms);
        if (one.away_until != 0) out.key("awayUntil").number(one.away_until);
        out.key("connected").boolean(one.is_connected).end_object();
    }
    out.end_array().key("notVoting").array();
    for (const node::NonVoter& one : status.not_voting) {
        out.object().key("id").number(one.id.value).key("sinceMs").number(one.since_ms);
        out.key("cause").text(to_string(one.cause)).end_object();
    }
    out.end_array();
}

/// What /health and holdfast_status have in common.
void write_condition(JsonOut& out, const StatusView& view) {
    out.key("ready").boolean(view.open.is_ready());
    if (view.whole == nullptr)
        out.key("passNeeded").boolean(true);
    else
        out.key("phase").text(to_string(view.whole->phase));
    if (!view.open.sheds.empty()) {
        out.key("overloaded").array();
        for (const std::string_view work : view.open.sheds) out.text(work);
        out.end_array();
    }
    if (const auto& facts = view.open.facts) {
        out.key("certified").number(facts->certified.value);
        out.key("headAgeMs").number(facts->head_age_ms);
        out.key("clockMs").number(facts->clock_ms);
        out.key("quorum").boolean(facts->has_quorum);
    }
    const node::NodeStatus* details = view.details();
    if (details == nullptr) return;
    if (const auto& space = details->space) {
        out.key("diskFreeBytes").number(space->free_bytes);
        if (space->full_in_seconds) out.key("diskFullInSeconds").number(*space->full_in_seconds);
    }
    write_contact(out, *details);
}

void write_position(JsonOut& out, const PublicFacts& facts, const node::NodeStatus* details) {
    out.key("self").number(facts.self.value);
    out.key("engine").text(facts.engine);
    out.key("state").text(to_string(facts.state));
    out.key("isMember").boolean(facts.is_member);
    out.key("isObserver").boolean(facts.is_observer);
    out.key("agreement").object().key("role").text(facts.role);
    out.key("view").number(facts.view).key("leader");
    facts.leader ? out.number(facts.leader->value) : out.null();
    out.key("final").number(facts.final.value);
    if (details != nullptr) {
        out.key("last").number(details->agreement.last.value);
        out.key("membersEpoch").number(details->agreement.members_epoch);
        out.key("note").text(details->agreement.note);
    }
    out.end_object().key("head").object().key("number").number(facts.head.value);
    out.key("hash").data(facts.head_hash);
    out.key("timeMs").number(facts.head_time_ms).end_object();
    out.key("syncTarget").number(facts.sync_target.value);
}

void write_problem(JsonOut& out, const node::Problem& problem) {
    out.object().key("name").text(diagnosis::row_of(problem.kind).name);
    for (const auto& [key, text] : {std::pair("details", &problem.details),
                                    {"error", &problem.error},
                                    {"config", &problem.config},
                                    {"data", &problem.data}})
        if (!text->empty()) out.key(key).text(*text);
    for (const auto& [key, number] : {std::pair("member", problem.member.value),
                                      {"sinceMs", problem.since_ms},
                                      {"untilMs", problem.until_ms},
                                      {"bytes", problem.bytes}})
        if (number != 0) out.key(key).number(number);
    for (const auto& [key, ids] :
         {std::pair("lost", &problem.lost), {"withoutJournal", &problem.without_journal}}) {
        if (ids->empty()) continue;
        out.key(key).array();
        for (const NodeId id : *ids) out.number(id.value);
        out.end_array();
    }
    out.end_object();
}

std::string_view kind_of(const chain::Recovery& recovery) {
    return chain::is_restart(recovery) ? "restart" : "recovery";
}

/// What the server knows without the node's own thread.
void write_server_details(JsonOut& out, const Service& service) {
    out.key("recoveries").array();
    for (const chain::Recovery& one : ledger::recoveries(service.backend().reader().view())) {
        out.object().key("name").data(one.name()).key("kind").text(kind_of(one));
        out.key("lastBlockKept").number(one.height.value).end_object();
    }
    out.end_array();
    const auto& tls = service.config().tls;
    if (!tls) return;
    out.key("certificate").object().key("secondsLeft").number(tls->seconds_left());
    out.key("expiresSoon").boolean(tls->expires_soon());
    const auto served = tls->certificate();
    if (const auto issuer = served->issuer_that_ends()) out.key("endsWithIssuer").text(*issuer);
    if (const std::string why = served->refusal(); !why.empty()) out.key("refusal").text(why);
    if (const std::string problem = tls->problem(); !problem.empty())
        out.key("trouble").text(problem);
    out.end_object();
}

void write_given_up(JsonOut& out, std::span<const chain::Member> all) {
    out.array();
    for (const chain::Member& one : all) {
        out.object().key("id").number(one.id.value).key("endpoint").text(one.endpoint);
        out.key("operatorAccount").data(one.operator_account).end_object();
    }
    out.end_array();
}

void write_node_details(JsonOut& out, Service& service, const node::NodeStatus& status) {
    out.key("pool").object().key("transactions").number(status.pending_transactions);
    out.key("ready").number(status.ready_transactions);
    out.key("bytes").number(status.pending_bytes).end_object();
    out.key("journalBytes").number(status.journal_bytes);
    out.key("journalWaitMs").number(static_cast<uint64_t>(status.journal_wait / 1ms));
    out.key("members").number(uint64_t{status.members.members.size()});
    out.key("membersEpoch").number(status.members.epoch);
    write_observers(out.key("observers"), observers_of(service, status));
    if (!status.given_up.empty()) write_given_up(out.key("givenUp"), status.given_up);
    if (status.work) out.key("mining").raw(work_json(*status.work));
    if (status.archive.ranges != 0) write_archive(out.key("archive"), status);
    if (status.backup) write_backup(out.key("backup"), *status.backup);
    write_counters(out.key("counters"), status.counters);
    out.key("queues").object();
    for (const auto& [name, depth] : status.queues) out.key(name).number(depth);
    out.end_object();
}

std::string status_json(Service& service, const StatusView& view) {
    JsonOut out;
    out.object();
    if (view.open.facts) write_position(out, *view.open.facts, view.details());
    out.key("trouble").text(view.reason());
    write_condition(out, view);
    out.key("instance").data(service.backend().instance());
    if (view.whole != nullptr) {
        write_server_details(out, service);
        out.key("problems").array();
        for (const node::Problem& one : problems_of(service, *view.whole)) write_problem(out, one);
        out.end_array();
    }
    if (const node::NodeStatus* details = view.details())
        write_node_details(out, service, *details);
    return out.end_object().take();
}

void reply_from_facts(Service& service, const Call& call,
                      std::function<std::string(const PublicFacts&)> write) {
    service.backend().status([call, write = std::move(write)](const node::NodeStatus& status) {
        const auto facts = node::public_part_of(status).facts;
        call.reply(facts ? RpcResult(write(*facts)) : RpcResult(rpc_fail(no_status())));
    });
}

}  // namespace

std::string_view to_string(node::NodeState state) {
    switch (state) {
        case node::NodeState::running:
            return "running";
        case node::NodeState::syncing:
            return "syncing";
        case node::NodeState::stopped:
            return "stopped";
    }
    return "unknown";
}

std::string health_json(const StatusView& view) {
    JsonOut out;
    out.object();
    if (const auto& facts = view.open.facts) {
        out.key("status").text(to_string(facts->state)).key("head").number(facts->head.value);
        if (facts->state == node::NodeState::syncing)
            out.key("syncTarget").number(facts->sync_target.value);
    }
    if (!view.reason().empty()) out.key("reason").text(view.reason());
    if (view.whole != nullptr && !view.whole->agreement.note.empty())
        out.key("note").text(view.whole->agreement.note);
    write_condition(out, view);
    return out.end_object().take();
}

void switch_mining(Service& service, std::optional<bool> on,
                   const std::function<void(Result<std::string>)>& done) {
    const auto on_switched = [weak = service.weak_from_this(), done](const Status& switched) {
        if (!switched) return done(std::unexpected(switched.error()));
        const auto self = weak.lock();
        if (self == nullptr) return;
        self->backend().status([done](const node::NodeStatus& status) {
            if (is_blank(status)) return done(std::unexpected(no_status()));
            if (!status.work)
                return done(
                    fail(Errc{"node.no_work"},
                         fmt::format("the engine is {}, which has no mining", status.engine)));
            done(work_json(*status.work));
        });
    };
    if (on) return service.backend().set_mining(*on, on_switched);
    on_switched({});
}

namespace method {

void mining(Service& service, const Call& call) {
    reply_from_facts(service, call, [](const PublicFacts& facts) -> std::string {
        return facts.mines ? "true" : "false";
    });
}

void hashrate(Service& service, const Call& call) {
    reply_from_facts(service, call, [](const PublicFacts& facts) {
        return json_quantity(facts.hashes_per_second);
    });
}

void syncing(Service& service, const Call& call) {
    reply_from_facts(service, call, [&backend = service.backend()](const PublicFacts& facts) {
        return sync_progress(facts, backend);
    });
}

void status(Service& service, const Call& call) {
    with_status_for(service, call.caller(), [call](Service& self, const StatusView& view) {
        call.reply(status_json(self, view));
    });
}

// Nodes of private ledgers ask at each block, so the answer is short.
RpcResult recoveries(Service& service, const Call&) {
    JsonOut out;
    out.array();
    for (const chain::Recovery& one : ledger::recoveries(service.backend().reader().view())) {
        out.object().key("name").data(one.name());
        out.key("height").quantity(one.height.value);
        out.key("kind").text(kind_of(one));
        out.end_object();
    }
    return out.end_array().take();
}

}  // namespace method

}  // namespace holdfast::api
