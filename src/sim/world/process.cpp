// One boot of a node: its ports on the virtual world, and the restoring of its engine.
#include "sim/world/process.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/portion.h"
#include "base/sometimes.h"
#include "chain/genesis/genesis.h"
#include "consensus/bft/messages.h"
#include "consensus/raft/messages.h"
#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "node/engines/engines.h"
#include "node/shared/messages.h"
#include "node/shared/withheld_keys.h"
#include "sim/plan/contracts.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

// It reads fewer kinds of messages, and no header with more than Ethereum's fields.

/// Kinds count from 0, and new ones come last. No other engine has new ones.
constexpr size_t node_kinds = 15, raft_kinds = 8, bft_kinds = 10;

bool reads(const chain::Header& header) {
    return header.extra_preimage.empty();
}
bool reads(const node::SyncBlock& block) {
    return reads(block.header);
}
bool reads(const chain::MemberChange& change) {
    return reads(change.block.header);
}

/// What a program of the first release can read. If a message has something newer in it, such a
/// program drops the whole message.
/// Whether it can read a node's message, as node/shared/messages.h encodes it today.
bool first_release_reads(ByteView message, chain::EngineKind engine) {
    const auto decoded = node::decode_message(message);
    if (!decoded || decoded->index() >= node_kinds) return false;
    if (const auto* of_engine = std::get_if<node::EngineMessage>(&*decoded)) {
        if (engine == chain::EngineKind::bft) {
            const auto body = bft::decode(of_engine->bytes);
            return body && body->index() < bft_kinds;
        }
        if (engine != chain::EngineKind::raft) return true;
        const auto raft_message = raft::decode(of_engine->bytes);
        return raft_message && raft_message->body.index() < raft_kinds;
    }
    if (const auto* reply = std::get_if<node::BlocksReply>(&*decoded))
        return std::ranges::all_of(reply->blocks, [](const auto& it) { return reads(it); });
    if (const auto* offer = std::get_if<node::SnapshotOffer>(&*decoded))
        return !offer->block || reads(offer->block->header);
    if (const auto* reply = std::get_if<node::HistoryReply>(&*decoded))
        return std::ranges::all_of(reply->changes, [](const auto& it) { return reads(it); });
    return true;
}

/// Of two connections made at about the same time, both ends keep the same one.
constexpr Duration racing = 5s;
constexpr Duration backoff_first = 100ms;
constexpr Duration backoff_cap = 2s;
constexpr size_t write_bytes_max = size_t{64} * 1024;
/// An alarm that is already due fires this much later, so that time moves on.
constexpr Duration alarm_spacing = 20us;
/// It signs on a lane, which takes as long as the machine says.
class SlowSigner final : public crypto::VotingDevice {
  public:
    explicit SlowSigner(const crypto::NodeSeed& seed) : key_(seed) {}
    [[nodiscard]] const crypto::NodePublicKey& public_key() const override {
        return key_.public_key();
    }
    [[nodiscard]] Result<crypto::NodeSignature> sign(ByteView message) const override {
        return key_.sign(message);
    }

  private:
    crypto::NodeKey key_;
};

/// A node that wakes up more often has a deadline that stays in the past. In production, its core
/// would be busy with nothing.
constexpr unsigned alarms_a_second_max = 5'000;

mempool::Limits pool_limits(const Plan& plan) {
    const uint64_t most = plan.pool_transactions;
    if (most == 0) return {};
    return {.transactions_max = most, .per_sender_max = most, .nonce_ahead_max = most};
}

session::Limits session_limits() {
    session::Limits limits;
    limits.in_flight_bytes_max = portion(limits.in_flight_bytes_max, 8'192);
    return limits;
}

}  // namespace

Process::Process(Machine& machine, uint64_t boot)
    : machine_(machine),
      context_(machine.context_),
      boot_(boot),
      journal_(machine.journal_disk_, machine.context_.plan.segment_bytes),
      identity_{
          .genesis = ledger::newest_instance(machine.store_disk_, machine.context_.genesis_hash),
          .self = machine.id_,
          .incarnation = draw(machine.context_.plan.seed, "process", machine.number(), boot).next(),
          .recoveries = ledger::greeting(machine.store_disk_)},
      miner_(machine, machine.context_) {
    if (is_selfish(context_.plan, machine.id_)) selfish_.emplace(machine.id_);
}

// The node is destroyed first, because it holds snapshots of the store.
Process::~Process() {
    node_.reset();
}

// Some name a contract that destroys itself in the transaction that creates it.
Address Process::fee_recipient(uint64_t seed) const {
    constexpr uint64_t children = 12;
    if (machine_.twin() == Machine::Twin::second)
        return account(0);  // so that no two proposals of twins are the same
    Random random = draw(seed, "beneficiary", machine_.id_.value);
    const bool are_made = context_.plan.calls_percent != 0;
    return are_made && random.chance(1, 4) ? book_child(random.between(1, children))
                                           : member(machine_.id_).operator_account;
}

crypto::VotingKey Process::voting_key(uint64_t number) const {
    const crypto::NodeSeed seed = voting_seed(machine_.id_, number);
    const Plan& plan = context_.plan;
    if (!Plan::is_in(plan.devices, machine_.id_) || plan.lies(machine_.id_))
        return crypto::VotingKey(seed);
    return crypto::VotingKey(std::make_shared<SlowSigner>(seed));
}

Status Process::open() {
    const uint64_t seed = context_.plan.seed;
    node::Bootstrap bootstrap{.epoch = machine_.bootstrap_.epoch, .members = {}};
    for (const chain::Member& it : machine_.bootstrap_.members) bootstrap.members.push_back(it.id);
    key_ = named_key();
    std::vector<crypto::VotingKey> others;
    for (uint64_t number = 0; number < machine_.keys_; ++number)
        if (number != key_) others.push_back(voting_key(number));
    node::Config config{
        .self = machine_.id_,
        .voting_key = voting_key(key_),
        .other_voting_keys = std::move(others),
        .private_hash = crypto::PrivateHash(voting_seed(machine_.id_, key_)),
        .fee_recipient = fee_recipient(seed),
        .report_key = context_.plan.reports(machine_.id_)
                          ? std::optional(secret_key(
                                reporter_number(context_.plan.first_of_operator(machine_.id_))))
                          : std::nullopt,
        .fresh_incarnation = draw(seed, "fresh", machine_.number(), boot_).next() | 1,
        .mempool = pool_limits(context_.plan),
        .bootstrap = std::move(bootstrap),
        .blocks_kept = machine_.keeps_all_blocks() ? 0 : context_.plan.blocks_kept,
        .block_bytes_kept =
            machine_.deletes_ == Machine::Deletes::nothing ? 0 : context_.plan.block_bytes_kept,
        .backup_before_signing = context_.backup_before_signing,
        .engine = [this](const node::RestoreArguments& it) { return make_engine(it); },
        .newest_rules = machine_.is_old() ? chain::RuleSet{} : chain::newest_rules};
    if (context_.may_sign && !context_.may_sign(machine_))
        node::withhold_voting_keys(config, voting_seed(NodeId{}));
    if (context_.observers.contains(machine_.id_))
        config.observer = context_.observers.at(machine_.id_);
    if (config.observer.on && machine_.id_.value % 2 == 0) config.catch_up_blocks_max = 16;
    // A node with old states takes no snapshot, so it would wait forever for deleted blocks.
    const bool do_blocks_stay =
        context_.plan.blocks_kept == 0 && context_.plan.block_bytes_kept == 0;
    config.old_states = context_.plan.portions != 0 && machine_.id_.value % 2 == 0 &&
                        (do_blocks_stay || context_.plan.is_pow());
    config.recent_state_bytes = portion(config.recent_state_bytes, 4'096);
    config.state_cache_bytes = portion(config.state_cache_bytes, 4'096);
    look_at_rules();  // the last boot may have executed the vote, and died before it noted that
    // A node that is not a member yet knows the founders from genesis.
    const ledger::LedgerView reader(machine_.store_disk_.snapshot());
    set_peers({.members = reader.members(reader.head()).value_or(context_.genesis.members),
               .followers = {}});
    node_ = TRY(node::Node::open(std::move(config),
                                 {.transport = *this,
                                  .lanes = *this,
                                  .clock = machine_.clock_,
                                  .store = machine_.store_disk_,
                                  .journal = journal_,
                                  .events = *this,
                                  .logger = logger(),
                                  .miner = &miner_,
                                  .pieces = &machine_.pieces_disk_},
                                 context_.genesis));
    return {};
}

Logger Process::logger() {
    if (!context_.watch.recording()) return {};
    return Logger(
        [this](LogLevel, std::string_view component, std::string_view line) {
            context_.watch.line(machine_.id_, fmt::format("{}: {}", component, line));
        },
        LogLevel::info);
}

void Process::idle() {
    if (!node_) return;
    if (!context_.plan.is_private_ledger() || !context_.observers.empty()) report_neighbours();
    node_->on_idle();
    look_at_leader();
}

void Process::tick() {
    const Instant now = machine_.clock_.now();
    node_->on_tick();
    for (auto& [peer, link] : links_) {
        const auto deadline = link.session.deadline();
        if (!deadline || *deadline > now) continue;
        apply(peer, link, link.session.tick(now));
        pump(peer, link);
    }
}

void Process::rearm() {
    if (!node_) return;
    std::optional<Instant> earliest = node_->deadline();
    for (const auto& [peer, link] : links_) {
        const auto deadline = link.session.deadline();
        if (deadline && (!earliest || *deadline < *earliest)) earliest = deadline;
    }
    if (!earliest) return;
    const Duration when =
        std::max(machine_.clock_.when(*earliest), context_.schedule.now() + alarm_spacing);
    if (armed_ && *armed_ <= when) return;
    armed_ = when;
    machine_.handle_at(when, [this, when] {
        if (armed_ != when) return;
        armed_.reset();
        count_alarm();
        tick();
    });
}

void Process::count_alarm() {
    const auto second = std::chrono::floor<std::chrono::seconds>(context_.schedule.now());
    if (std::exchange(alarm_second_, second) != second) alarms_ = 0;
    if (++alarms_ == alarms_a_second_max)
        context_.watch.violation("wake-ups",
                                 fmt::format("node {} is woken {} times in a second, for nothing",
                                             machine_.id_, alarms_));
}

// --------------------------------------------------------------------------------------- ports

void Process::send(NodeId to, env::Priority priority, Buffer message) {
    if (!kill_switch_.allow_effect() || !is_known_to_program(*message)) return;
    if (context_.elsewhere) {
        context_.watch.sent(machine_.id_, to, *message);
        return context_.elsewhere(machine_, to, message);
    }
    if (context_.instead_of) message = context_.instead_of(machine_.id_, message);
    if (!message || (selfish_ && !selfish_->may_send(to, message))) return;
    ByzantineNode* byzantine_node = machine_.byzantine_node();
    if (byzantine_node == nullptr) return dispatch(to, priority, std::move(message));
    if (!machine_.talks_to(to)) return;
    for (Buffer& other : byzantine_node->instead_of(to, message))
        dispatch(to, priority, std::move(other));
}

uint64_t Process::bulk_bytes_from(NodeId peer) const {
    const auto at = links_.find(peer);
    return at == links_.end() ? 0 : at->second.session.counters().bulk_bytes;
}

// An old program neither sends nor reads what is newer than itself.
bool Process::is_known_to_program(ByteView message) const {
    return !machine_.is_old() || first_release_reads(message, context_.genesis.engine);
}

// NOLINTNEXTLINE(misc-no-recursion): sending yields no message to hear
void Process::receive_message(NodeId from, const Buffer& message) {
    if (!is_known_to_program(*message)) return;
    if (selfish_ && selfish_->on_incoming(*message))
        for (auto& [to, held] : selfish_->take_held())
            dispatch(to, env::Priority::consensus, std::move(held));
    ByzantineNode* byzantine_node = machine_.byzantine_node();
    const Buffer incoming =
        byzantine_node == nullptr ? message : byzantine_node->on_incoming(message);
    if (!incoming) return;
    // Only now and then, because decoding takes as long as handling.
    constexpr uint64_t every = 16;
    if (++messages_received_ % every == 0)
        if (const auto read = node::decode_message(*incoming); !read)
            context_.watch.notify_with_peer(&Checker::on_blamed, machine_.id_, from, read.error());
    look_at_message(incoming);
    node_->on_message(from, incoming);
}

// False if the node has a link to the peer, but no connection.
bool Process::is_in_touch(NodeId peer) const {
    const auto at = links_.find(peer);
    return !context_.plan.streams || at == links_.end() || at->second.connection.has_value();
}

// NOLINTNEXTLINE(misc-no-recursion): sending yields no message to hear
void Process::dispatch(NodeId to, env::Priority priority, Buffer message) {
    // Checkers see what a short proposal stands for.
    const Buffer whole = node_ ? node_->short_proposals().original() : nullptr;
    const Buffer meant = whole ? node::encode_message(node::EngineMessage{*whole}) : message;
    context_.watch.sent(machine_.id_, to, *meant);
    if (!context_.plan.streams)
        return context_.network.send(machine_.address_for(to), machine_.address_of(to), message);
    const auto at = links_.find(to);
    if (at == links_.end()) return;
    context_.watch.notify_with_peer(&Checker::on_queued, machine_.id_, to, priority, *message);
    apply(to, at->second,
          at->second.session.send(machine_.clock_.now(), priority, std::move(message)));
    pump(to, at->second);
}

void Process::run(env::Lane lane, std::function<void()> work, std::function<void()> done) {
    if (!kill_switch_.allow_effect()) return;
    const Duration now = context_.schedule.now();
    Duration& free = lane_free_[static_cast<size_t>(lane)];
    const bool in_order = lane != env::Lane::verify;
    const Duration begins = std::max(now, machine_.stalls_[static_cast<size_t>(lane)]);
    const Duration finish = (in_order ? std::max(free, begins) : begins) + machine_.lane_time(lane);
    if (in_order) free = finish;
    const auto job = jobs_.insert(jobs_.end(), {.work = std::move(work), .done = std::move(done)});
    machine_.handle_at(finish, [this, lane, leaders = leaders_, job] {
        job->work();
        if (leaders != leaders_ && lane == env::Lane::journal) HF_SOMETIMES("sim.late_write");
        if (leaders != leaders_ && lane != env::Lane::journal) HF_SOMETIMES("sim.late_job");
        // Work may be done although the node never learns of it.
        Random rng = machine_.random("hand-over");
        const auto us = static_cast<int64_t>(rng.between(1, 40));
        machine_.handle_at(context_.schedule.now() + Duration(us), [this, job] {
            const auto hand_over = std::move(job->done);
            jobs_.erase(job);
            hand_over();
        });
    });
}

void Process::for_each(size_t count, const Part& part) {
    Random rng = draw(context_.plan.seed, "parts", machine_.number(), ++splits_);
    std::vector<size_t> order;
    for (size_t index = 0; index < count; ++index) {
        order.push_back(index);
        std::swap(order.back(), order[rng.below(index + 1)]);
    }
    for (const size_t index : order) part(index);
}

void Process::on_block(const std::shared_ptr<const ledger::Executed>& executed) {
    if (!kill_switch_.allow_effect() || machine_.has_parted()) return;
    context_.watch.block(machine_.id_, *executed);
    context_.executed(machine_.id_, *executed);
    look_at_rules();
}

void Process::look_at_rules() {
    if (!machine_.is_old() || machine_.has_parted()) return;
    const ledger::LedgerView reader(machine_.store_disk_.snapshot());
    if (reader.head() > Height{})
        machine_.has_parted_ =
            ledger::rules_after(reader.head(), reader, context_.genesis) > chain::RuleSet{};
}

void Process::on_rolled_back(const std::shared_ptr<const ledger::RolledBack>& taken) {
    HF_SOMETIMES("sim.rollback");
    for (const chain::Block& block : taken->blocks)
        if (!block.transactions.empty()) HF_SOMETIMES("sim.transaction_rolled_back");
    if (kill_switch_.allow_effect()) context_.watch.rolled_back(machine_.id_, *taken);
}

void Process::on_peers(const node::PeerSet& peers) {
    if (kill_switch_.allow_effect()) set_peers(peers);
}

// As in production: closes the node, and opens it again.
void Process::on_turn(const chain::Recoveries& all, journal::JoinMode join_mode) {
    if (!kill_switch_.allow_effect()) return;
    const node::RecoveryPlan recovery{.recoveries = all, .tail_from = {}, .tail = {}};
    context_.schedule.at(context_.schedule.now(), machine_.random("turn").next(),
                         [&machine = machine_, boot = boot_, recovery, join_mode] {
                             if (!machine.up() || machine.boots() != boot) return;
                             machine.die(CrashCause::killed);
                             Status done;
                             if (!recovery.recoveries.empty())
                                 done = machine.apply_recovery(recovery, join_mode);
                             if (!done)
                                 machine.context_.watch.stopped(machine.id(), done.error());
                             else if (!machine.up())
                                 machine.start();
                         });
}

// A node reads its keys when it is opened.
void Process::on_own_keys(const chain::Member& /*self*/) {
    if (named_key() != key_) on_turn({}, journal::JoinMode::newborn);
}

void Process::on_stopped(const Error& reason) {
    if (!kill_switch_.allow_effect()) return;
    if (machine_.has_parted() && reason.code == node::errc::diverged)
        return context_.outdated(machine_);
    if (context_.expects_stop && context_.expects_stop(machine_.id_, reason)) return;
    context_.watch.stopped(machine_.id_, reason);
}

// ------------------------------------------------------------------------------------- sessions

void Process::set_peers(const node::PeerSet& peers) {
    std::map<NodeId, bool> wanted;  // and whether this node dials it
    const chain::MemberSet& configured = machine_.bootstrap_;
    if (peers.members.epoch < configured.epoch) {
        for (const chain::Member& it : configured.members) wanted[it.id] = true;
    } else {
        for (const chain::Member& it : peers.followers) wanted[it.id] = it.id == peers.upstream;
        for (const chain::Member& it : peers.members.members) wanted[it.id] = true;
    }
    // With proof of work, the transport admits any node: a former member stays connected.
    for (uint64_t id = 1; context_.plan.is_pow() && id <= context_.plan.nodes; ++id)
        wanted[NodeId(id)] = true;
    wanted.erase(machine_.id_);
    std::erase_if(links_, [&](auto& item) {
        auto& [peer, link] = item;
        if (wanted.contains(peer)) return false;
        if (link.connection) context_.network.close(*link.connection, machine_.address_for(peer));
        return true;
    });
    for (const auto& [id, calls] : wanted) {
        const auto [at, fresh] = links_.try_emplace(
            id, Link{.session = session::Session(identity_, id, session_limits()),
                     .backoff = Retry({.first = backoff_first, .cap = backoff_cap},
                                      identity_.incarnation ^ id.value),
                     .connection = {},
                     .calls = calls});
        const bool begins = calls && (fresh || !at->second.calls);
        at->second.calls = calls;
        if (fresh) ++identity_.incarnation;
        if (!context_.plan.streams) continue;
        if (fresh) context_.watch.notify_with_peer(&Checker::on_session, machine_.id_, id);
        if (begins) dial_later(id);
    }
}

/// Without connections, a node cannot tell which peers are there, so all count.
void Process::report_neighbours() {
    std::vector<NodeId> reachable;
    for (const auto& [peer, link] : links_)
        if (link.connection || !context_.plan.streams) reachable.push_back(peer);
    if (reachable == neighbours_) return;
    neighbours_ = reachable;
    node_->on_neighbours(std::move(reachable));
}

void Process::dial_later(NodeId peer) {
    const auto at = links_.find(peer);
    if (at == links_.end() || !at->second.calls || !machine_.talks_to(peer)) return;
    machine_.handle_at(context_.schedule.now() + at->second.backoff.next(), [this, peer] {
        const auto link = links_.find(peer);
        if (link != links_.end() && !link->second.connection)
            context_.network.dial(machine_.address_for(peer), machine_.address_of(peer));
    });
}

void Process::on_dial_failed(NodeId peer) {
    const auto at = links_.find(peer);
    if (at != links_.end() && !at->second.connection) dial_later(peer);
}

void Process::on_connected(NodeId peer, ConnectionId connection) {
    const auto at = links_.find(peer);
    if (at == links_.end()) return context_.network.close(connection, machine_.address_for(peer));
    Link& link = at->second;
    const Duration now = context_.schedule.now();
    if (link.connection) {
        if (now - link.since < racing && *link.connection < connection)
            return context_.network.close(connection, machine_.address_for(peer));
        context_.network.close(*link.connection, machine_.address_for(peer));
    }
    link.connection = connection;
    link.since = now;
    context_.watch.notify_with_peer(&Checker::on_connected, machine_.id_, peer, connection.value);
    apply(peer, link, link.session.connected(machine_.clock_.now()));
}

void Process::on_bytes(NodeId peer, ConnectionId connection, ByteView bytes) {
    const auto at = links_.find(peer);
    if (at == links_.end() || at->second.connection != connection) return;
    apply(peer, at->second, at->second.session.received(machine_.clock_.now(), bytes));
    // A message may have changed the set of peers.
    const auto still = links_.find(peer);
    if (still != links_.end()) pump(peer, still->second);
}

void Process::on_writable(NodeId peer, ConnectionId connection) {
    const auto at = links_.find(peer);
    if (at != links_.end() && at->second.connection == connection) pump(peer, at->second);
}

void Process::on_broken(NodeId peer, ConnectionId connection) {
    const auto at = links_.find(peer);
    if (at != links_.end() && at->second.connection == connection) lost(peer, at->second);
}

// NOLINTNEXTLINE(misc-no-recursion): sending yields no message to hear
void Process::apply(NodeId peer, Link& link, session::Output output) {
    const ConnectionId connection = link.connection.value_or(ConnectionId{});
    if (link.connection)
        for (const Buffer& frames : output.frames)
            context_.network.write(*link.connection, machine_.address_for(peer), frames);
    if (output.recovery_notice) node_->on_recovery_notice(peer, *output.recovery_notice);
    if (output.close && link.connection) {
        context_.watch.line(machine_.id_, fmt::format("closes the connection to node {}: {}", peer,
                                                      describe(*output.close)));
        context_.watch.notify_with_peer(&Checker::on_blamed, machine_.id_, peer, *output.close);
        context_.network.close(*link.connection, machine_.address_for(peer));
        lost(peer, link);
    }
    // Last, because it may change everything, this link included.
    for (const Buffer& message : output.messages) {
        context_.watch.notify_with_peer(&Checker::on_handed, machine_.id_, peer, connection.value,
                                        *message);
        receive_message(peer, message);
    }
}

void Process::pump(NodeId peer, Link& link) {
    while (link.connection) {
        const size_t writable_bytes =
            context_.network.writable_bytes(*link.connection, machine_.address_for(peer));
        if (writable_bytes == 0) return;
        const session::Output output =
            link.session.writable(machine_.clock_.now(), std::min(writable_bytes, write_bytes_max));
        if (output.frames.empty()) return;
        for (const Buffer& frames : output.frames)
            context_.network.write(*link.connection, machine_.address_for(peer), frames);
    }
}

void Process::lost(NodeId peer, Link& link) {
    link.connection.reset();
    link.session.disconnected();
    if (context_.schedule.now() - link.since >= backoff_cap) link.backoff.reset();
    dial_later(peer);
}

// Restores the engine of a boot from what its machine has kept.

uint64_t Process::named_key() const {
    if (machine_.keys_ == 1) return 0;
    const ledger::LedgerView reader(machine_.store_disk_.snapshot());
    const auto self = ledger::named_peer(reader, context_.genesis, machine_.id_);
    for (uint64_t number = 1; self && number < machine_.keys_; ++number)
        if (crypto::NodeKey(voting_seed(machine_.id_, number)).public_key() == self->voting_key)
            return number;
    return 0;
}

std::unique_ptr<consensus::Engine> Process::restore(const node::RestoreArguments& arguments) const {
    node::EngineOptions options{
        .self = machine_.id_,
        .seed = draw(context_.plan.seed, "engine", machine_.number(), boot_).next(),
        .voting_key = voting_key(key_),
        .retained_bytes_max = context_.plan.log_bytes_retained,
        .mines = true};
    for (uint64_t number = 0; number < machine_.keys_; ++number)
        if (number != key_) options.other_voting_keys.push_back(voting_key(number));
    return node::restore_engine(context_.genesis, options, arguments);
}

std::unique_ptr<consensus::Engine> Process::make_engine(const node::RestoreArguments& arguments) {
    ObserverList& watch = context_.watch;
    const NodeId self = machine_.id_;
    // A process that ended while it read its journal counts as no boot: nothing of it is reported.
    const bool alive = !kill_switch_.ended();
    if (alive) {
        // Damage that no fault caused is a bug in the journal, which checkers must see. A boot that
        // ended while it set a damaged journal aside has left a new one to this boot.
        const bool is_new_journal =
            machine_.incarnation_ != 0 && machine_.incarnation_ != arguments.incarnation;
        if ((arguments.health == consensus::JournalHealth::damaged || is_new_journal) &&
            machine_.harmed())
            machine_.note_journal_lost();
        machine_.incarnation_ = arguments.incarnation;
        watch.started(self,
                      {arguments.base, arguments.records, arguments.health, arguments.incarnation});
        if (!machine_.journal_disk_.all_synced()) watch.notify(&Checker::on_unsynced_start, self);
    }
    auto engine = restore(arguments);
    engine_ = engine.get();
    for (const consensus::Effect& effect : arguments.effects)
        if (const auto* persist = std::get_if<consensus::Persist>(&effect))
            machine_.journal_disk_.expect(*persist);
    if (alive) watch.effects(self, *engine_, arguments.effects);
    return watched(std::move(engine), self, watch, machine_.journal_disk_,
                   [this] { return !kill_switch_.ended(); });
}

// Moments of a process that an ambush can wait for (plan/plan_draw_ambushes.cpp).

void Process::look_at_leader() {
    if (engine_ == nullptr) return;  // it catches up to a recovery
    const NodeId leader = engine_->leader();
    if (leader == NodeId{} || std::exchange(leader_, leader) == leader) return;
    ++leaders_;
    if (leader == machine_.id_)
        HF_SOMETIMES("sim.leads");
    else
        HF_SOMETIMES("sim.new_leader");
}

void Process::look_at_message(const Buffer& message) const {
    static const uint8_t blocks = node::encode_message(node::BlocksReply{})->front(),
                         request = node::encode_message(node::ChunkRequest{})->front(),
                         chunk = node::encode_message(node::ChunkReply{})->front();
    if (message->empty()) return;
    if (message->front() == blocks) HF_SOMETIMES("sim.blocks_arrive");
    if (message->front() == request) HF_SOMETIMES("sim.chunk_asked");
    if (message->front() != chunk) return;
    HF_SOMETIMES("sim.chunk_arrives");
    const auto read = node::decode_message(*message);
    if (!read) return;
    const auto& reply = std::get<node::ChunkReply>(*read);
    if (!reply.cursor.empty()) HF_SOMETIMES("sim.second_chunk");
    if (reply.next.empty()) HF_SOMETIMES("sim.last_chunk");
}

}  // namespace holdfast::sim
