// The name, help text and value of each metric.
#include "api/rest/metrics.h"

#include <algorithm>

#include "api/methods/methods.h"
#include "api/methods/overview_methods.h"
#include "api/rest/process_metrics.h"
#include "api/service/server_tls.h"
#include "api/service/telemetry.h"
#include "api/service/token_auth.h"
#include "stages/machine.h"
#include "stages/stages.h"

namespace holdfast::api {

namespace {

/// One metric after another, each with its HELP and TYPE.
class Text {
  public:
    Text& metric(std::string_view name, std::string_view type, std::string_view help) {
        name_ = name;
        fmt::format_to(out(), "# HELP holdfast_{0} {1}\n# TYPE holdfast_{0} {2}\n", name, help,
                       type);
        return *this;
    }
    Text& value(uint64_t value) {
        fmt::format_to(out(), "holdfast_{} {}\n", name_, value);
        return *this;
    }
    Text& value(std::string_view labels, uint64_t value) {
        fmt::format_to(out(), "holdfast_{}{{{}}} {}\n", name_, labels, value);
        return *this;
    }
    Text& value(std::string_view labels, std::chrono::duration<double> seconds) {
        fmt::format_to(out(), "holdfast_{}{{{}}} {:.6f}\n", name_, labels, seconds.count());
        return *this;
    }
    void gauge(std::string_view name, std::string_view help, uint64_t now) {
        metric(name, "gauge", help).value(now);
    }
    /// Infinite if it is not known.
    void gauge(std::string_view name, std::string_view help, std::optional<Duration> time) {
        metric(name, "gauge", help);
        const std::chrono::duration<double> seconds = time.value_or(Duration{});
        line(fmt::format("holdfast_{} {}", name,
                         time ? fmt::format("{:.3f}", seconds.count()) : "+Inf"));
    }
    void counter(std::string_view name, std::string_view help, uint64_t total) {
        metric(name, "counter", help).value(total);
    }
    void line(std::string_view text) { text_.append(text).push_back('\n'); }
    [[nodiscard]] std::string take() { return std::move(text_); }

  private:
    std::back_insert_iterator<std::string> out() { return std::back_inserter(text_); }
    std::string text_;
    std::string_view name_;
};

std::string label(std::string_view name, std::string_view value) {
    std::string escaped;
    for (const char c : value) {
        if (c == '"' || c == '\\') escaped.push_back('\\');
        if (c == '\n') {
            escaped.append("\\n");
        } else {
            escaped.push_back(c);
        }
    }
    return fmt::format("{}=\"{}\"", name, escaped);
}

/// `counts`: of each bucket alone, and last of what is above all.
void render_histogram(Text& text, std::string_view name, std::string_view help,
                      std::span<const uint64_t> bounds_us, const auto& counts, uint64_t sum_us) {
    text.metric(name, "histogram", help);
    uint64_t total = 0;
    for (size_t i = 0; i < counts.size(); ++i) {
        total += counts[i];
        const std::string bound = i < bounds_us.size()
                                      ? fmt::format("{}", static_cast<double>(bounds_us[i]) / 1e6)
                                      : "+Inf";
        text.line(fmt::format("holdfast_{}_bucket{{le=\"{}\"}} {}", name, bound, total));
    }
    text.line(fmt::format("holdfast_{}_sum {}", name, static_cast<double>(sum_us) / 1e6));
    text.line(fmt::format("holdfast_{}_count {}", name, total));
}

/// What even a blank status has.
void render_condition(Text& text, const StatusView& view, std::string_view version) {
    text.metric("build_info", "gauge", "1, with the version of the program")
        .value(label("version", version), 1);
    text.gauge("ready", "1 while what is given to this node is acknowledged: /health is 200",
               view.open.is_ready() ? 1 : 0);
    text.gauge("overloaded", "1 while some work is refused for lack of room",
               view.open.sheds.empty() ? 0 : 1);
    text.gauge("pass_needed", "1 if most metrics are left out, because the client is no reader",
               view.whole == nullptr ? 1 : 0);
    if (view.whole == nullptr) return;
    text.metric("phase", "gauge", "1 for where the node is in its life");
    for (const auto phase : {node::Phase::starting, node::Phase::syncing, node::Phase::serving,
                             node::Phase::degraded, node::Phase::stopping})
        text.value(label("phase", to_string(phase)), view.whole->phase == phase ? 1 : 0);
}

void render_public(Text& text, const node::PublicStatus::Facts& facts) {
    text.metric("node_state", "gauge", "1 for the state that the node is in");
    for (const auto state :
         {node::NodeState::running, node::NodeState::syncing, node::NodeState::stopped})
        text.value(label("state", to_string(state)), facts.state == state ? 1 : 0);
    text.gauge("quorum", "1 while enough members are in touch to decide, as this node sees it",
               facts.has_quorum ? 1 : 0);
    text.metric("engine_role", "gauge", "1, with the engine and this node's role in it")
        .value(label("engine", facts.engine) + "," + label("role", facts.role), 1);
    text.gauge("head_height", "number of the latest executed block", facts.head.value);
    text.gauge("head_time_ms", "time of the latest executed block", facts.head_time_ms);
    text.metric("head_time_seconds", "gauge", "time of the latest executed block, since 1970")
        .value(facts.head_time_ms / 1000);
    text.gauge("final_height", "highest position known to be final", facts.final.value);
    text.gauge("certified_height",
               "highest block with a certificate; with proof of work, the highest final one",
               facts.engine == "pow" ? facts.final.value : facts.certified.value);
    text.gauge("engine_view", "term, ballot or view", facts.view);
    text.gauge("engine_leader", "id of the leader known; 0 if none",
               facts.leader.value_or(NodeId(0)).value);
    text.gauge("is_member", "1 if this node is a member", facts.is_member ? 1 : 0);
    text.gauge("is_observer", "1 if this node is an observer", facts.is_observer ? 1 : 0);
}

/// An observer does not know these.
void render_contact(Text& text, const node::NodeStatus& status) {
    text.gauge("members_missing", "members that this node is not in touch with",
               status.missing.size());
    text.metric("member_not_voting", "gauge",
                "1 while this member is connected, and does not vote");
    for (const chain::Member& member : status.members.members)
        text.value(label("member", std::to_string(member.id.value)),
                   static_cast<uint64_t>(
                       std::ranges::count(status.not_voting, member.id, &node::NonVoter::id)));
    text.metric("member_slow", "gauge", "1 while this part of this member is slow");
    using enum consensus::SlowPart;
    for (const chain::Member& member : status.members.members) {
        const auto slow = std::ranges::find(status.slow, member.id, &node::Straggler::id);
        for (const auto part : {unknown, disk, execution})
            text.value(label("member", std::to_string(member.id.value)) + "," +
                           label("part", node::to_string(part)),
                       slow != status.slow.end() && slow->part == part ? 1 : 0);
    }
    text.gauge("clock_apart_ms", "difference between this clock and the other members'",
               static_cast<uint64_t>(std::abs(status.clock_ahead_ms)));
    text.gauge("round_trip_ms", "to the nearest members that make a quorum; time-outs follow it",
               static_cast<uint64_t>(status.round_trip / 1ms));
}

void render_observers(Text& text, const std::vector<console::ObserverView>& observers) {
    text.gauge("observers", "nodes without a vote that the ledger admits", observers.size());
    text.gauge("observers_connected", "of them: connected to this node",
               static_cast<uint64_t>(
                   std::ranges::count_if(observers, &console::ObserverView::is_connected)));
}

void render_duties(Text& text, const Service& service, const node::NodeStatus& status) {
    const auto& telemetry = service.config().telemetry;
    const auto decisions = telemetry ? telemetry->open_decisions() : nullptr;
    if (decisions == nullptr) return;
    const console::Duties duties = console::duties_of(*decisions, console::OwnOperator::of(status));
    text.gauge("proposals_open", "proposals that operators can answer", duties.open);
    text.gauge("proposals_waiting", "of them: without an answer of this node's operator",
               duties.waiting.size());
    if (duties.seconds_left)
        text.gauge("proposal_seconds_left", "until the first of the waiting proposals expires",
                   *duties.seconds_left);
}

void render_node(Text& text, const node::NodeStatus& status) {
    if (status.space) {
        text.gauge("disk_free_bytes", "on the disk of the data folder", status.space->free_bytes);
        if (status.space->full_in_seconds)
            text.gauge("disk_full_in_seconds", "at the pace of the last day",
                       *status.space->full_in_seconds);
    }
    if (status.backup) {
        text.gauge("backup_lag_seconds",
                   "how long blocks have waited for the continuous backup; +Inf: not known",
                   status.backup->lag);
        text.gauge("backup_upkeep_failed",
                   "1 if the node could not renew or check its backup, or delete an old month",
                   status.backup->upkeep_error.empty() ? 0 : 1);
    }
    if (!status.is_observer) render_contact(text, status);
    const auto has = [&](node::ProblemKind kind) {
        return static_cast<uint64_t>(
            std::ranges::count(status.problems, kind, &node::Problem::kind));
    };
    text.gauge("store_replaced",
               "1 while a damaged store that this node has replaced is on its disk",
               has(node::ProblemKind::store_replaced) + has(node::ProblemKind::store_incomplete));
    text.gauge("store_incomplete", "1 while that store may have blocks that the new one lacks",
               has(node::ProblemKind::store_incomplete));
    text.gauge("last_height", "highest position known", status.agreement.last.value);
    text.gauge("members", "members of the ledger", status.members.members.size());
    text.gauge("members_epoch", "changes of membership so far", status.members.epoch);
    text.gauge("pending_transactions", "transactions in the pool", status.pending_transactions);
    text.gauge("ready_transactions", "of them: no nonce before them is missing",
               status.ready_transactions);
    text.gauge("pending_bytes", "bytes of transactions in the pool", status.pending_bytes);
    text.gauge("journal_bytes", "size of the journal", status.journal_bytes);
    text.gauge("journal_wait_seconds", "age of the oldest record that is not synced; 0 if none",
               std::optional(status.journal_wait));
    render_histogram(text, "journal_sync_seconds", "time to write and sync one group of records",
                     node::SyncTimes::bounds_us, status.sync_times.counts,
                     status.sync_times.sum_us);
    text.metric("queue_depth", "gauge", "entries waiting in each queue of the node");
    for (const auto& [name, depth] : status.queues) text.value(label("queue", name), depth);
    text.metric("core_dropped_total", "counter", "what the node had no room for");
    // Named like the queue depths, so that both can be compared.
    constexpr std::string_view dropped = "_dropped";
    for (const auto& [name, count] : status.queues)
        if (name.ends_with(dropped))
            text.value(label("queue", name.substr(0, name.size() - dropped.size())), count);
}

void render_archive(Text& text, const node::ArchiveStatus& archive) {
    text.gauge("archive_at_risk", "ranges of old blocks that one more lost node could end",
               archive.at_risk);
    text.gauge("archive_out_of_reach", "ranges of which too few pieces can be had now",
               archive.out_of_reach);
    text.gauge("archive_lacking", "ranges of which this node lacks pieces", archive.lacking);
    text.gauge("archive_height", "newest block in the archive", archive.upto.value);
    text.gauge("archive_pieces", "pieces here", archive.files);
    text.counter("archive_repaired_total", "pieces that this node lacked, and has again",
                 archive.repaired);
    text.counter("archive_damaged_total", "pieces found damaged here", archive.damaged);
}

void render_counters(Text& text, const node::Counters& counters) {
    text.counter("transactions_admitted_total", "taken into the pool",
                 counters.transactions_admitted);
    text.counter("transactions_refused_total", "not taken into the pool",
                 counters.transactions_refused);
    text.counter("transactions_executed_total", "executed in blocks",
                 counters.transactions_executed);
    text.counter("signatures_recovered_total", "senders recovered", counters.signatures_recovered);
    text.counter("signatures_verified_total", "node signatures checked",
                 counters.signatures_verified);
    text.counter("attestations_made_total", "block hashes signed", counters.attestations_made);
    text.counter("journal_syncs_total", "group commits of the journal", counters.journal_syncs);
    text.counter("journal_records_total", "records appended to the journal",
                 counters.journal_records);
    text.counter("payloads_proposed_total", "payloads given to the engine",
                 counters.payloads_proposed);
    text.counter("messages_received_total", "messages from peers", counters.messages_received);
    text.counter("messages_refused_total", "malformed or unwanted messages from peers",
                 counters.messages_refused);
    text.counter("blocks_synced_total", "blocks fetched from peers", counters.blocks_synced);
    text.counter("snapshots_synced_total", "snapshots fetched from peers",
                 counters.snapshots_synced);
    text.counter("conflicting_attestations_total", "attestations to another hash than ours",
                 counters.conflicting_attestations);
}

void render_peers(Text& text, const std::vector<PeerStatus>& peers) {
    const auto each = [&](std::string_view name, std::string_view type, std::string_view help,
                          auto member) {
        text.metric(name, type, help);
        for (const PeerStatus& peer : peers)
            text.value(label("peer", std::to_string(peer.id.value)),
                       static_cast<uint64_t>(peer.*member));
    };
    each("peer_connected", "gauge", "1 while connected", &PeerStatus::connected);
    each("peer_messages_sent_total", "counter", "messages sent", &PeerStatus::messages_sent);
    each("peer_messages_received_total", "counter", "messages received",
         &PeerStatus::messages_received);
    each("peer_messages_resent_total", "counter", "messages sent again after a reconnect",
         &PeerStatus::messages_resent);
    each("peer_messages_dropped_total", "counter", "messages dropped from a full queue",
         &PeerStatus::messages_dropped);
    each("peer_queued_bytes", "gauge", "bytes waiting to be sent", &PeerStatus::queued_bytes);
    each("peer_in_flight_bytes", "gauge", "bytes sent and not acknowledged",
         &PeerStatus::in_flight_bytes);
}

void render_stages(Text& text) {
    using stages::Usage;
    const std::vector<Usage> all = stages::usage();
    const auto each = [&](std::string_view name, std::string_view type, std::string_view help,
                          auto member) {
        text.metric(name, type, help);
        for (const Usage& stage : all) text.value(label("stage", stage.name), stage.*member);
    };
    each("stage_seconds_total", "counter", "processor time of each stage of the work",
         &Usage::time);
    each("stage_awaited_seconds_total", "counter",
         "processor time of the longest part of each job that the stage has split",
         &Usage::awaited);
    each("stage_jobs_total", "counter", "jobs done; 0 if the stage counts none", &Usage::jobs);
    each("stage_longest_job_seconds", "gauge", "processor time of the longest job so far",
         &Usage::longest_job);
    each("stage_threads", "gauge", "threads of the stage's own", &Usage::threads);
    text.gauge("cores", "processors that this process may use", stages::usable_cores());
}

// Amounts are left out: they can be those of a private ledger.
void render_link_debts(Text& text, const std::vector<links::Difference>& all, const Hash32& own) {
    const auto is_own = [&](const links::Difference& one) { return one.debtor().ledger == own; };
    const auto count = static_cast<uint64_t>(std::ranges::count_if(all, is_own));
    text.metric("link_debts", "gauge",
                "differences between the totals of this ledger and linked ones")
        .value(label("debtor", "this"), count)
        .value(label("debtor", "other"), all.size() - count);
}

void render_tls(Text& text, const ServerTls& tls) {
    text.gauge("tls_certificate_seconds_left", "until the API's certificate expires",
               tls.seconds_left());
    text.gauge("tls_renewal_failed", "1 while the certificate's files cannot replace the old ones",
               tls.problem().empty() ? 0 : 1);
    text.counter("tls_handshakes_total", "connections of clients with TLS", tls.handshakes);
    text.counter("tls_handshakes_failed_total", "those that failed", tls.handshakes_failed);
}

void render_oidc(Text& text, const TokenAuth::KeyState& keys) {
    text.gauge("oidc_keys", "usable keys of the OIDC issuer; 0: all its tokens are refused",
               keys.usable);
    text.gauge("oidc_fetch_failed", "1 while the issuer's keys cannot be fetched",
               keys.has_failed ? 1 : 0);
}

void render_server(Text& text, Service& service) {
    const Metrics& counts = service.metrics();
    text.counter("http_requests_total", "HTTP requests", counts.http_requests);
    text.counter("websocket_messages_total", "WebSocket messages received",
                 counts.websocket_messages);
    text.counter("connections_accepted_total", "client connections", counts.connections_accepted);
    text.counter("connections_refused_total", "refused: too many", counts.connections_refused);
    text.counter("requests_forbidden_total", "refused by Host, Origin or token",
                 counts.requests_forbidden);
    text.counter("subscribers_dropped_total", "WebSocket clients that did not keep up",
                 counts.subscribers_dropped);
    if (const auto& tls = service.config().tls) render_tls(text, *tls);
    if (const auto& tokens = service.config().tokens) render_oidc(text, tokens->key_state());
    text.gauge("connections_open", "client connections open", counts.connections_open);
    text.gauge("websockets_open", "of these, WebSocket", counts.websockets_open);
    text.gauge("rpc_in_flight", "bodies of requests being answered",
               service.metrics().bodies_in_flight.load());
    text.gauge("rpc_receipt_waiters", "eth_sendRawTransactionSync waiting",
               service.awaited_receipts().used());
    text.gauge("rpc_subscriptions", "subscriptions", service.subscribed().all.load());
    text.gauge("rpc_filters", "filters", service.filters().count());
    text.metric("api_queue_depth", "gauge", "jobs waiting for the API's workers")
        .value(label("queue", "recover"), service.queued(Work::recover))
        .value(label("queue", "read"), service.queued(Work::read))
        .value(label("queue", "long_read"), service.queued(Work::long_read));

    text.metric("rpc_requests_total", "counter", "JSON-RPC requests by method and outcome");
    for (size_t i = 0; i <= methods().size(); ++i) {
        const bool is_known = i < methods().size();
        const std::string_view name = is_known ? methods()[i].name : "unknown";
        for (const auto outcome : {Outcome::ok, Outcome::error}) {
            const uint64_t count = counts.requests(is_known ? i : Metrics::unknown_method, outcome);
            if (count == 0) continue;
            text.value(label("method", name) + "," +
                           label("outcome", outcome == Outcome::ok ? "ok" : "error"),
                       count);
        }
    }

    render_histogram(text, "rpc_duration_seconds", "from the body's arrival to the answer",
                     latency_buckets_us, counts.latency(), counts.latency_sum_us());
    if (const auto& telemetry = service.config().telemetry)
        render_histogram(text, "acknowledged_seconds",
                         "from a transaction's admission at this node to its receipt",
                         latency_buckets_us, telemetry->receipts().buckets(),
                         telemetry->receipts().sum_us());
}

}  // namespace

std::string render_metrics(Service& service, const StatusView& view) {
    Text text;
    render_condition(text, view, service.client_version());
    if (view.open.facts) render_public(text, *view.open.facts);
    if (view.whole == nullptr) return text.take();
    // Prometheus would take a zero for a restart, and count all of a counter again.
    if (const node::NodeStatus* status = view.details()) {
        render_node(text, *status);
        render_observers(text, observers_of(service, *status));
        render_duties(text, service, *status);
        render_counters(text, status->counters);
        if (status->archive.ranges != 0 && !status->is_observer)
            render_archive(text, status->archive);
    }
    render_peers(text, service.backend().peers());
    if (const auto differences = service.backend().link_differences())
        render_link_debts(text, *differences, service.backend().genesis_hash());
    render_server(text, service);
    render_stages(text);
    return text.take() + process_metrics();
}

}  // namespace holdfast::api
