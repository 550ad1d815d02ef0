// How processes start and end, and what remains on the disk.
#include "sim/world/machine.h"

#include "base/check.h"
#include "base/sometimes.h"
#include "ledger/contracts/members/own_member.h"
#include "ledger/recovery/recoveries.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"
#include "sim/world/process.h"
#include "sim/world/twins.h"

namespace holdfast::sim {

Machine::Machine(RunContext& context, NodeId id, Twin twin)
    : context_(context),
      id_(id),
      twin_(twin),
      clock_(context.schedule),
      is_old_(context.plan.is_old(id)) {
    journal_disk_.on_disk_synced([this](consensus::Token token) {
        is_journal_new_ = false;
        context_.watch.notify(&Checker::on_disk_synced, id_, token);
    });
    store_disk_.on_change([this] { context_.watch.notify(&Checker::on_blocks_erased, id_); },
                          [this] { context_.watch.notify(&Checker::on_store_flushed, id_); });
    pieces_disk_.on_change([this](const Hash32& name, const ByteView* written) {
        if (written != nullptr)
            return context_.watch.notify(&Checker::on_piece_written, id_, name, *written);
        context_.watch.notify(&Checker::on_piece_removed, id_, name);
    });
    clock_.leap(std::chrono::milliseconds(context.plan.age_ms));
    if (twin == Twin::none)
        context_.network.plug(id_, *this);
    else
        byzantine_node_.emplace(context.plan, context.genesis_hash, id, number(), store_disk_);
}

Machine::~Machine() = default;

Random Machine::random(std::string_view what) {
    return draw(context_.plan.seed, what, number(), ++draws_);
}

uint64_t Machine::number() const {
    return id_.value + (twin_ == Twin::second ? twin_offset : 0);
}

bool Machine::talks_to(NodeId peer) const {
    if (twin_ == Twin::none || context_.plan.lies(peer)) return true;
    const bool with_first = draw(context_.plan.seed, "side", peer.value).chance(1, 2);
    return with_first == (twin_ == Twin::first);
}

NodeId Machine::address_of(NodeId peer) const {
    const bool is_aside = twin_ == Twin::second && context_.plan.lies(peer);
    return is_aside ? NodeId(peer.value + twin_offset) : peer;
}

NodeId Machine::address_for(NodeId peer) const {
    const bool is_aside = twin_ == Twin::second && context_.plan.lies(peer);
    return is_aside ? NodeId(id_.value + twin_offset) : id_;
}

void Machine::create_journal(const Hash32& instance, journal::JoinMode join_mode,
                             std::string_view draw_name) {
    journal_disk_.clear();
    const auto made = journal::Journal::create(journal_disk_, {.genesis = instance, .node = id_},
                                               join_mode, random(draw_name).next() | 1);
    CHECK(made.has_value(), "sim: an empty folder takes a journal");
}

void Machine::install() {
    CHECK(ledger::Ledger::create(store_disk_, context_.genesis).has_value(),
          "sim: an empty store takes a ledger");
    create_journal(context_.genesis_hash, journal::JoinMode::newborn, "birth");
    store_disk_.flush();
}

// What `holdfast init --rejoin` does.
void Machine::lose_journal(bool with_store) {
    CHECK(!up(), "sim: disks are replaced while the machine is down");
    if (with_store) {
        pieces_disk_.clear();
        store_disk_.clear();
        CHECK(ledger::Ledger::create(store_disk_, context_.genesis).has_value(),
              "sim: an empty store takes a ledger");
        store_disk_.flush();
    }
    create_journal(context_.genesis_hash, journal::JoinMode::rejoin, "rejoin");
    note_journal_lost();
}

// A node of a private ledger has its journal in memory, because the engine writes nothing.
void Machine::renew_journal() {
    const Hash32 instance = ledger::newest_instance(store_disk_, context_.genesis_hash);
    create_journal(instance, journal::JoinMode::newborn, "journal");
}

void Machine::note_journal_lost() {
    incarnation_ = 0;
    harmed_ = false;
    is_journal_new_ = true;
    ++journals_lost_;
    context_.watch.journal_lost(id_);
}

Status Machine::apply_recovery(const node::RecoveryPlan& recovery, journal::JoinMode join_mode) {
    CHECK(!up(), "sim: a node is down while it recovers");
    TRY(node::apply_recovery(store_disk_, context_.genesis, recovery));
    store_disk_.flush();
    create_journal(recovery.newest().name(), join_mode, "turn");
    note_journal_lost();
    return {};
}

void Machine::start() {
    if (!up() && context_.plan.is_private_ledger()) renew_journal();
    for (int attempt = 0; !up() && attempt < 2; ++attempt) {
        process_ = std::make_unique<Process>(*this, ++boots_);
        if (const auto doom = std::exchange(planned_death_, {}))
            process_->kill_switch().end_after(doom->first, doom->second);
        journal_disk_.attach(&process_->kill_switch());
        store_disk_.attach(&process_->kill_switch());
        pieces_disk_.attach(&process_->kill_switch());
        Status opened;
        act([&] {
            HF_SOMETIMES("sim.start");
            opened = process_->open();
        });
        if (process_->kill_switch().ended()) return die(*process_->kill_switch().ended());
        if (opened) break;
        // The operator reads the error message, and does what it says.
        const Errc code = opened.error().code;
        context_.watch.line(id_, describe(opened.error()));
        process_.reset();
        journal_disk_.process_ended();
        store_disk_.process_ended();
        pieces_disk_.attach(nullptr);
        if (code != journal::errc::missing && code != ledger::errc::no_ledger) {
            context_.watch.violation("start", fmt::format("node {} refuses to start: {}", id_,
                                                          describe(opened.error())));
            return;
        }
        lose_journal(code == ledger::errc::no_ledger);
    }
    if (up()) after_event();
}

void Machine::die(CrashCause why) {
    if (!up()) return;
    store_disk_.process_ended();
    pieces_disk_.attach(nullptr);
    context_.dying(*this);
    context_.watch.on_process_end(id_, why);
    context_.network.drop_connections(id_, why == CrashCause::power_lost);
    if (twin_ == Twin::second)
        context_.network.drop_connections(NodeId(number()), why == CrashCause::power_lost);
    process_.reset();
    deferred_.clear();
    paused_ = false;
    journal_disk_.process_ended();
    Random crash_random = random("power");
    // After a failed sync, it is not known which data the kernel still has. [Rebello ATC'20]
    if (why == CrashCause::power_lost ||
        (why == CrashCause::disk_failed && crash_random.chance(1, 2))) {
        journal_disk_.lose_power(crash_random);
        store_disk_.lose_power(crash_random);
    }
}

void Machine::die_within(uint64_t effects, CrashCause why) {
    if (!up()) {
        planned_death_ = {effects, why};
        return;
    }
    process_->kill_switch().end_after(effects, why);
}

void Machine::spare() {
    planned_death_.reset();
    if (up()) process_->kill_switch().cancel_end();
}

void Machine::pause() {
    if (up()) paused_ = true;
}

void Machine::resume() {
    if (!paused_) return;
    paused_ = false;
    std::deque<std::function<void()>> deferred = std::move(deferred_);
    deferred_.clear();
    const uint64_t boot = boots_;
    for (auto& action : deferred)
        if (up() && boot == boots_) handle(std::move(action));
}

void Machine::handle(std::function<void()> action) {
    if (!up()) return;
    if (paused_) {
        deferred_.push_back(std::move(action));
        return;
    }
    act(action);
    after_event();
}

void Machine::handle_at(Duration when, std::function<void()> action) {
    const uint64_t order = random("order").next();
    context_.schedule.at(when, order, [this, boot = boots_, action = std::move(action)] {
        if (up() && boots_ == boot) handle(action);
    });
}

void Machine::after_event() {
    if (up() && !process_->kill_switch().ended()) act([this] { process_->idle(); });
    if (up() && process_->kill_switch().ended()) die(*process_->kill_switch().ended());
    if (up()) process_->rearm();
    context_.watch.event_is_over();
}

void Machine::clock_changed() {
    if (!up()) return;
    process_->disarm();
    handle([] {});
}

node::Node* Machine::node() const {
    return up() ? process_->node() : nullptr;
}

const consensus::Engine* Machine::engine() const {
    return up() ? process_->engine() : nullptr;
}

Duration Machine::lane_time(env::Lane lane) {
    Random rng = random("lane");
    uint64_t us = 0;
    switch (lane) {
        case env::Lane::journal:
            us = exponential(rng, context_.plan.sync_us);
            us += rng.between(0, static_cast<uint64_t>(sync_latency_.count()));
            break;
        case env::Lane::run:
        case env::Lane::execute:
            us = exponential(rng, context_.plan.execute_us);
            break;
        case env::Lane::verify:
            us = exponential(rng, 80);
            break;
        case env::Lane::bulk:
            us = exponential(rng, 500);
            break;
        case env::Lane::sign:
            us = exponential(rng, 5'000);
            break;
    }
    return from_us((1 + us) * slowness_);
}

// -------------------------------------------------------------------------------------- socket

bool Machine::knows(NodeId peer) const {
    return up() && process_->knows(peer);
}

bool Machine::is_in_touch(NodeId peer) const {
    return !up() || process_->is_in_touch(peer);
}

void Machine::on_message(NodeId from, Buffer message) {
    handle(
        [this, from, message = std::move(message)] { process_->receive_message(from, message); });
}

void Machine::on_connected(NodeId peer, ConnectionId connection) {
    if (!up()) return context_.network.close(connection, address_for(peer));
    handle([this, peer, connection] { process_->on_connected(peer, connection); });
}

void Machine::on_dial_failed(NodeId peer) {
    handle([this, peer] { process_->on_dial_failed(peer); });
}

void Machine::on_bytes(NodeId peer, ConnectionId connection, Buffer bytes) {
    handle([this, peer, connection, bytes = std::move(bytes)] {
        process_->on_bytes(peer, connection, *bytes);
    });
}

void Machine::on_writable(NodeId peer, ConnectionId connection) {
    handle([this, peer, connection] { process_->on_writable(peer, connection); });
}

void Machine::on_broken(NodeId peer, ConnectionId connection) {
    handle([this, peer, connection] { process_->on_broken(peer, connection); });
}

Bytes Machine::create_keys() {
    const uint64_t number = keys_++;
    const crypto::NodeKey voting(voting_seed(id_, number)), transport(transport_seed(id_, number));
    return ledger::encode_change_keys({id_, voting.public_key(), transport.public_key()},
                                      chain::prove_keys(id_, voting, transport));
}

}  // namespace holdfast::sim
