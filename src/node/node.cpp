// The wiring of a node's parts: messages of peers and effects of the engine go to the right one.
#include "node/node.h"

#include "base/check.h"
#include "base/overload.h"
#include "ledger/recovery/recoveries.h"
#include "node/members/observing.h"
#include "node/reader_engine.h"
#include "node/shared/deadlines.h"
#include "node/shared/stopped.h"

namespace holdfast::node {
namespace {

constexpr std::string_view comes_after =
    "the ledger recovered while this node was away: it follows, and takes part as soon as it is "
    "there";
constexpr std::string_view only_observes = "it follows the ledger without a vote";

std::optional<Context::RecoveryPoint> awaited_by(const env::StateView& store,
                                                 const ledger::Ledger& ledger) {
    if (!ledger.awaited()) return std::nullopt;
    for (const chain::Recovery& one : ledger::recoveries(store))
        if (one.height == ledger.awaited())
            return Context::RecoveryPoint{.height = one.height, .block = one.block};
    return std::nullopt;
}

Context make_context(Config config, const Ports& ports, const ledger::Ledger& ledger) {
    const bool observes =
        must_observe(ledger::LedgerView(ports.store.snapshot()), ledger.genesis(), config);
    if (observes) config.engine = reader_engine(only_observes);
    return Context{
        .config = std::move(config),
        .ports = ports,
        .instance = ledger.instance(),
        .awaited = awaited_by(ports.store, ledger),
        .signing = std::make_unique<Signing>(ports.lanes, ports.clock, ports.logger),
        .observes = observes,
        .members = ledger.members(),
        .voting_keys = chain::voting_keys_of(ledger.members()),
        .head = ledger.head_block().header,
        .head_hash = ledger.head_block().hash,
        .rules = ledger.next_rules(),
        .genesis = ledger.genesis(),
        .next_base_fee = chain::next_base_fee(ledger.head_block().header, ledger.genesis().fees)};
}

}  // namespace

Result<std::unique_ptr<Node>> Node::open(Config config, const Ports& ports,
                                         const chain::Genesis& genesis) {
    auto ledger = TRY(
        ledger::Ledger::open(ports.store, genesis, config.newest_rules, config.state_cache_bytes));
    ledger->keep_past(config.old_states);
    ledger->keep_recent_past(config.recent_state_seconds, config.recent_state_bytes);
    auto recovered = TRY(ports.journal.open(
        {.genesis = ledger::newest_instance(ports.store, chain::genesis_hash(genesis)),
         .node = config.self},
        config.fresh_incarnation,
        genesis.traits().members_vote ? journal::Salvage::nothing : journal::Salvage::records,
        known_sync_point(ledger::LedgerView(ports.store.snapshot()))));
    if (!recovered.note.empty()) ports.logger.warn("journal", "{}", recovered.note);

    if (ledger->awaited()) config.engine = reader_engine(comes_after);
    std::unique_ptr<Node> node(new Node(std::move(config), ports, std::move(ledger)));
    node->start(recovered);
    return node;
}

Node::Node(Config config, const Ports& ports, std::unique_ptr<ledger::Ledger> ledger)
    : context_(make_context(std::move(config), ports, *ledger)),
      ledger_(std::move(ledger)),
      payloads_(context_.genesis.traits().payload_names_parent),
      host_(context_.ports.journal, context_.ports.lanes, context_.ports.clock, *this),
      stale_copy_detector_(context_, {.synced = [this] { return host_.durable(); },
                                      .silence = [this] { host_.stop(); }}),
      intake_(context_,
              [this] {
                  if (!is_gathering_) proposer_.poke();
              }),
      short_proposals_(context_, intake_, std::bind_front(&Node::on_engine_message, this)),
      pipeline_(
          context_, *ledger_, payloads_,
          [this](const Hash32& hash) { return intake_.pool().find(hash); },
          [this](PipelineItem& item) {
              finality_->on_executed(item);
              observer_reads_.advance();
              engine_inbox_.release();
          }),
      engine_inbox_(context_, host_, pipeline_),
      proposer_(
          context_, payloads_, host_, intake_, pipeline_,
          {.busy = [this](size_t done_elsewhere) { return finality_->is_busy(done_elsewhere); },
           .hold = [this] { return finality_->hold(); },
           .proposed = [this](auto& it) { short_proposals_.on_proposed(it.bytes, it.hashes); },
           .others_at = [this] { return readiness_.members_at(); }}),
      sync_server_(context_),
      reads_(context_),
      observer_reads_(context_, reads_),
      observer_service_(context_, observer_hooks()),
      payer_(context_,
             {.submit = [this](const TransactionPtr& transaction) { return submit(transaction); },
              .next_nonce =
                  [this](const Address& account) { return intake_.pool().next_nonce(account); },
              .is_waiting =
                  [this](const Hash32& hash) { return intake_.pool().find(hash) != nullptr; }}),
      reporter_(context_, payer_),
      peers_(context_, context_.outsiders, [this] { return host_.counted(); }),
      known_rules_(context_),
      latencies_(context_, context_.connectivity, [this] { finality_->tune_engine(); }),
      leader_watch_(context_, host_, intake_, pipeline_,
                    [this](NodeId id) { return latencies_.round_trip_to(id); }),
      missed_recovery_(context_, {.can_vote =
                                      [this] {
                                          return context_.is_member() &&
                                                 host_.status().role != "abstaining" &&
                                                 host_.status().role != "reader";
                                      },
                                  .never_could_vote = [this] { return is_newborn_; },
                                  .stop = [this](const Error& reason) { stop(reason); }}),
      readiness_(
          context_, context_.connectivity, [this] { return readiness_facts(); },
          [this](const std::vector<NodeId>& silent) {
              host_.step(consensus::SilentMembers{silent});
          }),
      fault_reports_(context_, payer_, [this] { return readiness_.missing(); }),
      arrivals_(context_, payer_, [this] { return state() == NodeState::running; }),
      archive_(
          context_, payer_, [this](Height keep_from) { ledger_->prune(keep_from); },
          [this] { return finality_->is_fetching(); }),
      finality_(make_finality(
          {.context = context_,
           .ledger = *ledger_,
           .host = host_,
           .intake = intake_,
           .proposer = proposer_,
           .pipeline = pipeline_,
           .reads = reads_,
           .peers = peers_,
           .readiness = readiness_,
           .sync_server = sync_server_,
           .archive = archive_,
           .check = [this](const consensus::Check& request) { check(request); },
           .stop = [this](const Error& reason) { stop(reason); },
           .certified = [this](Height upto) { observer_service_.on_certified(upto); }})) {}

ObserverService::Hooks Node::observer_hooks() {
    return {.serve = [this](NodeId from, Message& request) { dispatch(from, request); },
            .is_pending = [this](const Hash32& hash) { return pool().find(hash) != nullptr; },
            .submit =
                [this](const std::vector<TransactionPtr>& transactions) {
                    size_t admitted = 0;
                    together([&] {
                        for (const TransactionPtr& one : transactions)
                            if (submit(one)) ++admitted;
                    });
                    return admitted;
                },
            .read = [this](Reads::Done done) { read(std::move(done)); }};
}

Readiness::Facts Node::readiness_facts() const {
    const NodeState now = state();
    return Readiness::Facts{.leader = host_.leader(),
                            .role = host_.status().role,
                            .note = host_.status().note,
                            .state = now,
                            .target = now == NodeState::syncing ? finality_->target() : Height{},
                            .delivered = host_.delivered(),
                            .last = host_.status().last,
                            .left_behind = finality_->left_behind()};
}

void Node::start(const journal::Recovered& recovered) {
    is_newborn_ = recovered.join_mode == journal::JoinMode::newborn;
    const consensus::Base base = finality_->base();
    context_.has_run = recovered.health == consensus::JournalHealth::damaged ||
                       !recovered.records.empty() || base.applied > context_.genesis.first();
    // An engine without records continues from the ledger's head. No journal has the records that
    // led there, so the head must not be lost again.
    if (recovered.records.empty()) context_.ports.store.flush();
    consensus::Effects effects;
    auto engine = context_.config.engine({.base = base,
                                          .records = recovered.records,
                                          .health = recovered.health,
                                          .incarnation = recovered.incarnation,
                                          .now = context_.now(),
                                          .effects = effects,
                                          .instance = context_.instance,
                                          .genesis = &context_.genesis});
    stale_copy_detector_.start(recovered);
    context_.journal_ending = [this] { return stale_copy_detector_.journal_ending(); };
    context_.log().info("node", "node {} starts at block {} with {} journal records",
                        context_.config.self, base.applied, recovered.records.size());
    host_.start(std::move(engine), std::move(effects), base.applied,
                context_.genesis.traits().may_roll_back ? std::optional(base.final) : std::nullopt);
    finality_->start();
    if (context_.genesis.first_terms != nullptr) finality_->announce_parameters();
    peers_.start();
    archive_.start();
}

void Node::together(const std::function<void()>& calls) {
    is_gathering_ = true;
    calls();
    is_gathering_ = false;
    proposer_.poke();
}

// ------------------------------------------------------------------------------------- messages

void Node::on_message(NodeId from, const Buffer& bytes) {
    ++context_.counters.messages_received;
    auto message = decode_message(*bytes);
    if (!message) {
        ++context_.counters.messages_refused;
        context_.log().debug("node", "refused a message of node {}: {}", from,
                             describe(message.error()));
        return;
    }
    // The node of a private ledger reads its earlier posts again.
    if (from == context_.config.self) {
        if (std::holds_alternative<Attestations>(*message)) dispatch(from, *message);
        return;
    }
    if (context_.is_observer(from)) {
        const bool is_fed = context_.observes && std::holds_alternative<FeedReply>(*message);
        return is_fed ? dispatch(from, *message) : observer_service_.on_message(from, *message);
    }
    // Only an operator can make a node take part in a recovery, by stopping it.
    if (std::holds_alternative<RecoveryMessage>(*message)) return;
    const bool is_shut_out =
        context_.outsiders.has_given_up(from) && !Peers::given_up_may_send(*message);
    if (is_shut_out || !finality_->accepts_from(from, *message)) {
        ++context_.counters.messages_refused;
        return;
    }
    readiness_.on_message(from, *message);
    dispatch(from, *message);
}

void Node::on_engine_message(NodeId from, Buffer bytes) {
    if (stale_copy_detector_.has_forgotten(from) || stale_copy_detector_.awaits_confirmation(from))
        return;
    engine_inbox_.on_message({.from = from, .bytes = std::move(bytes)});
}

void Node::dispatch(NodeId from, Message& message) {
    if (short_proposals_.take(from, message)) return;
    std::visit(Overload{
                   [&](Transactions& it) { intake_.on_gossip(it, from); },
                   [&](BlocksRequest& it) { sync_server_.on_blocks_request(from, it); },
                   [&](SnapshotRequest&) { sync_server_.on_snapshot_request(from); },
                   [&](ChunkRequest& it) { sync_server_.on_chunk_request(from, it); },
                   [&](HistoryRequest& it) { sync_server_.on_history_request(from, it); },
                   [&](RulesKnown& it) { known_rules_.on_announced(from, it); },
                   [&](JournalNotice& it) { stale_copy_detector_.on_message(from, it); },
                   [&](Echo& it) { latencies_.on_echo(from, it); },
                   [&](health::Heartbeat& it) { intake_.on_heartbeat(from, it); },
                   [&](FaultVote& it) { fault_reports_.on_message(from, it); },
                   [&](ArrivalNotice& it) { arrivals_.on_message(from, it); },
                   [&](SealVote& it) { archive_.on_message(from, it); },
                   [&](PieceInventory& it) { archive_.on_kept(from, it); },
                   [&](PieceRequest& it) { archive_.on_request(from, it); },
                   [&](PieceReply& it) { archive_.on_reply(from, it); },
                   [&](PieceChallenge& it) { archive_.on_challenge(from, it); },
                   [&](ChallengeReply& it) { archive_.on_response(from, it); },
                   [&](EarlierRequest& it) { sync_server_.on_earlier_request(from, it); },
                   [&](EarlierReply& it) { archive_.on_earlier(from, it); },
                   [&](FeedRequest&) { observer_service_.on_message(from, message); },
                   [&](ReadRequest&) { observer_service_.on_message(from, message); },
                   [&](ReadReply& it) { observer_reads_.on_reply(from, it); },
                   [&](auto&) { finality_->on_message(from, message); },
               },
               message);
}

// ------------------------------------------------------------------------------------- the engine

void Node::on_effect(const consensus::Effect& effect) {
    std::visit(Overload{
                   [&](const consensus::Send& it) {
                       stale_copy_detector_.before_engine_send();
                       short_proposals_.send(it.to, it.bytes);
                   },
                   [&](const consensus::NeedPayload& it) { proposer_.on_need_payload(it); },
                   [&](const consensus::Check& it) { check(it); },
                   [&](const consensus::Verify& it) { verify(it); },
                   [&](const consensus::Sign& it) {
                       context_.signing->sign(
                           context_.config.key_of(it.key), it,
                           [this, request_id = it.request_id](const auto& signature) {
                               host_.step(consensus::Signed{.request_id = request_id,
                                                            .signature = signature});
                           });
                   },
                   [&](const consensus::Cancel& it) {
                       context_.signing->cancel(it.request_id);
                       proposer_.on_cancel(it.request_id);
                       finality_->on_cancel(it.request_id);
                   },
                   [&](const consensus::Deliver& it) { pipeline_.deliver(it); },
                   [&](const consensus::Final& it) { finality_->on_final(it.upto); },
                   [&](const consensus::Revert& it) { pipeline_.roll_back(it.above); },
                   [&](const consensus::Seal& it) { finality_->on_seal(it); },
                   [&](const consensus::CatchUp& it) { finality_->on_catch_up(it); },
                   [&](const consensus::Forget& it) { finality_->on_forget(it); },
                   [&](const consensus::ReadAt& it) { reads_.on_read_at(it); },
                   [&](const consensus::ReadRefused& it) { reads_.on_refused(it); },
                   [&](const consensus::Accuse& it) { reporter_.on_accuse(it.evidence); },
                   [](const auto&) { CHECK(false, "node: an effect that is for its host"); },
               },
               effect);
}

// The check does not execute the payload. An unsigned transaction is always the proposer's fault,
// since it was unsigned from the start. A transaction that no longer fits the state may not be.
void Node::check(const consensus::Check& request) {
    if (!finality_->may_check(request)) return;
    const bool names_parent = context_.genesis.traits().payload_names_parent;
    const auto find = [this](const Hash32& hash) { return intake_.pool().find(hash); };
    const auto payload = payloads_.know(request.payload, find);
    const auto respond = [this, request_id = request.request_id,
                          time_ms =
                              names_parent ? payload->time_ms : 0](consensus::Verdict verdict) {
        host_.step(
            consensus::Checked{.request_id = request_id, .verdict = verdict, .time_ms = time_ms});
    };
    const WallMillis latest =
        context_.common_time() + context_.genesis.parameters.clock_ahead_max_ms;
    if (!payload->well_formed) return respond(consensus::Verdict::bad);
    if (names_parent && payload->parent != context_.head_hash)
        return respond(consensus::Verdict::bad);
    if (payload->time_ms > latest) return respond(consensus::Verdict::later);
    // The payload keeps this function while it waits, so the function must not own the payload.
    const auto is_signed = [known = payload.get()] {
        return std::ranges::all_of(known->transactions,
                                   [](const TransactionPtr& one) { return one != nullptr; });
    };
    const auto recover = [this, payload, find, respond, is_signed] {
        Payloads::recover(context_, payload, find, env::Lane::verify, [respond, is_signed] {
            respond(is_signed() ? consensus::Verdict::ok : consensus::Verdict::bad);
        });
    };
    // Most unknown transactions arrived just before the payload, and would be recovered twice.
    if (payload->jobs > 0 || is_signed()) return recover();
    intake_.after_gossip(recover);
}

// A few good signatures take less time than two changes of threads, and far less than the wait
// behind a list of transactions on the workers.
void Node::verify(const consensus::Verify& request) {
    constexpr size_t at_once_max = 4;
    const auto valid = std::make_shared<std::vector<bool>>();
    const auto respond = [this, valid, request_id = request.request_id] {
        context_.counters.signatures_verified += valid->size();
        host_.step(consensus::Verified{.request_id = request_id, .valid = *valid});
    };
    const auto is_confirmed = [this](const consensus::VerifyItem& item) {
        return context_.voting_keys->confirms(item.key, item.message, item.signature);
    };
    if (request.items.size() <= at_once_max && std::ranges::all_of(request.items, is_confirmed)) {
        valid->assign(request.items.size(), true);
        return respond();
    }
    context_.ports.lanes.run(
        env::Lane::verify,
        [valid, items = request.items, keys = context_.voting_keys] {
            for (const auto& item : items)
                valid->push_back(keys->verify(item.key, item.message, item.signature));
        },
        respond);
}

// ------------------------------------------------------------------------------------- outside

void Node::read(Reads::Done done) {
    if (is_declared_observer(context_)) {
        if (may_be_outdated() && !context_.stopped())
            return done(fail(errc::no_leader, "this observer may be outdated: ask another node"));
        if (reads_.begin(std::move(done))) observer_reads_.advance();
        return;
    }
    if (context_.genesis.has_stakes() && !context_.is_member())
        return done(fail(errc::no_leader, "this node has no seat: ask a member"));
    if (const auto id = reads_.begin(std::move(done))) host_.step(consensus::Read{*id});
}

bool Node::offers_reads() const {
    if (context_.genesis.traits().is_open) return false;
    if (is_declared_observer(context_)) return true;
    return context_.is_member() && host_.status().role != "reader";
}

Status Node::transfer_leadership(NodeId to) {
    if (context_.stopped()) return fail(errc::stopped, context_.problem);
    host_.step(
        consensus::Admin{.action = consensus::AdminAction::transfer_leadership, .target = to});
    return {};
}

void Node::hand_over() {
    is_stopping_ = true;
    host_.step(consensus::Admin{.action = consensus::AdminAction::hand_over, .target = {}});
}

bool Node::is_handing_over() const {
    return !context_.stopped() && host_.status().is_handing_over;
}

Duration Node::hand_over_timeout() const {
    return finality_->election_timeout();
}

std::vector<Hash32> Node::offer_own_transactions() {
    return context_.stopped() ? std::vector<Hash32>{} : intake_.offer_own();
}

void Node::stop(const Error& reason) {
    if (context_.stopped()) return;
    context_.problem = describe(reason);
    context_.stop_error = reason.code;
    context_.log().error("node", "stopped: {}", context_.problem);
    host_.stop();
    reads_.fail_all(stopped_error());
    context_.ports.events.on_stopped(reason);
}

void Node::on_neighbours(std::vector<NodeId> reachable) {
    std::ranges::sort(reachable);
    context_.neighbours = reachable;
    readiness_.on_neighbours(std::move(reachable));
    engine_inbox_.on_neighbours();
    finality_->on_neighbours();
    short_proposals_.on_neighbours();
}

void Node::on_backed_up(const BackupReach& reach) {
    if (!context_.stopped()) finality_->on_backed_up(reach);
}

Status Node::set_mining(bool on) {
    if (context_.stopped()) return fail(errc::stopped, context_.problem);
    return finality_->set_mining(on);
}

// A leader that has used its turn would only keep transactions from the next one.
void Node::on_idle() {
    leader_watch_.look();
    intake_.flush(context_.genesis.traits().leaders_take_turns
                      ? proposer_.has_request()
                      : host_.leader() == context_.config.self);
}

void Node::on_tick() {
    if (context_.stopped()) return;
    engine_inbox_.release();
    short_proposals_.on_tick();
    host_.on_tick();
    context_.signing->on_tick();
    proposer_.poke();
    leader_watch_.look();
    intake_.on_tick();
    finality_->on_tick();
    peers_.on_tick();
    sync_server_.on_tick();
    reads_.on_tick();
    observer_reads_.advance();
    observer_service_.on_tick();
    reporter_.on_tick();
    known_rules_.on_tick();
    latencies_.on_tick();
    stale_copy_detector_.on_tick();
    readiness_.on_tick();
    fault_reports_.on_tick();
    arrivals_.on_tick();
    archive_.on_tick();
}

std::optional<Instant> Node::deadline() const {
    if (context_.stopped()) return std::nullopt;
    return earliest_of(
        {host_.deadline(), context_.signing->deadline(), proposer_.deadline(), intake_.deadline(),
         finality_->deadline(), sync_server_.deadline(), reads_.deadline(), reporter_.deadline(),
         known_rules_.deadline(), latencies_.deadline(), stale_copy_detector_.deadline(),
         readiness_.deadline(), fault_reports_.deadline(), arrivals_.deadline(),
         archive_.deadline(), observer_reads_.deadline(), observer_service_.deadline(),
         short_proposals_.deadline(), leader_watch_.deadline()});
}

NodeState Node::state() const {
    if (context_.stopped()) return NodeState::stopped;
    return finality_->is_far_behind() ? NodeState::syncing : NodeState::running;
}

NodeStatus Node::status() const {
    NodeStatus status;
    status.self = context_.config.self;
    status.engine = chain::to_string(context_.genesis.engine);
    status.problem = context_.problem.empty() ? proposer_.holding() : context_.problem;
    status.stop_error = context_.stop_error.name;
    status.state = state();
    status.agreement = host_.status();
    if (const std::string problem = context_.signing->problem(); !problem.empty()) {
        status.agreement.note = problem;
        status.agreement.must_rejoin = false;
    }
    status.head = context_.head.number;
    status.head_hash = context_.head_hash;
    status.head_time_ms = chain::block_time_ms(context_.head);
    status.sync_target = finality_->is_fetching() ? finality_->target() : context_.head.number;
    status.pending_transactions = intake_.pool().size();
    status.ready_transactions = intake_.pool().ready();
    status.pending_bytes = intake_.pool().size_bytes();
    status.journal_bytes = host_.journal_bytes();
    status.journal_wait = host_.journal_wait();
    status.sync_times = host_.sync_times();
    status.round_trip = context_.connectivity.round_trip;
    status.members = context_.members;
    status.observers = context_.outsiders.observers;
    status.given_up = context_.outsiders.given_up;
    status.can_sign = context_.signing->problem().empty();
    status.rules = context_.rules;
    status.newest_rules = context_.config.newest_rules;
    status.peers_know = known_rules_.all();
    status.counters = context_.counters;
    if (context_.ports.miner != nullptr)
        status.counters.hashes_tried = context_.ports.miner->hashes();
    status.counters.journal_syncs = host_.journal_syncs();
    status.counters.journal_records = host_.journal_records();
    status.queues = {{"journal", host_.persists_waiting()},
                     {"pipeline", pipeline_.depth()},
                     {"recovering", intake_.recovering()}};
    finality_->describe(status);
    status.queues.emplace_back("reads", reads_.waiting());
    readiness_.describe(status);
    if (is_stopping_ && !context_.stopped()) {
        status.phase = Phase::stopping;
        status.is_ready = false;
        status.problem = "stopping";
        status.problems.push_back({.kind = ProblemKind::stopping});
    }
    if (const auto& conflict = missed_recovery_.conflict()) status.problems.push_back(*conflict);
    for (MissingMember& member : status.missing)
        member.known_rules = known_rules_.last_announced_by(member.id);
    status.archive = archive_.status();
    return status;
}

}  // namespace holdfast::node
