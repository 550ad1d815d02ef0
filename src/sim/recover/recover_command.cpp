// Applying a plan is one effect here. Its steps on a real disk have tests of their own.
#include "sim/recover/recover_command.h"

#include <fmt/format.h>

#include "base/overload.h"
#include "crypto/hash.h"
#include "ledger/recovery/recoveries.h"

namespace holdfast::sim {

RecoverCommand::RecoverCommand(LedgerSite& site, Script& script, CommandNetwork& network, NodeId id,
                               RecoveryFiles& files, RecoverOptions options)
    : site_(site),
      script_(script),
      network_(network),
      machine_(site.machine(id)),
      files_(files),
      options_(std::move(options)) {
    take_newest_copy();
    machine_.store_disk().flush();
    if (files_.record && files_.record->is_approved)
        apply(node::approved_plan(*files_.record, ledger::recoveries(machine_.store_disk())));
    else
        open();
}

RecoverCommand::~RecoverCommand() {
    close();
    if (kill_switch_.ended() == CrashCause::power_lost)
        machine_.store_disk().lose_power(script_.random());
}

RecoverCommand::State RecoverCommand::state() const {
    if (kill_switch_.ended()) return State::interrupted;
    if (error_) return State::failed;
    return is_done_ ? State::done : State::runs;
}

// A store that knows more recoveries stays, even if it has fewer blocks.
void RecoverCommand::take_newest_copy() {
    const auto place_of = [](const env::StateView& store) {
        return std::pair(ledger::recoveries(store).size(), ledger::reader_at_head(store).head());
    };
    for (const auto& copy : files_.copies)
        if (place_of(*copy) > place_of(machine_.store_disk()))
            machine_.store_disk().restore(env::copy_of(*copy));
}

journal::Scan RecoverCommand::scan_journal(const Hash32& instance) const {
    return journal::scan(machine_.journal_disk(), {.genesis = instance, .node = machine_.id()});
}

node::ExchangeConfig RecoverCommand::read_disk() {
    Random& random = script_.random();
    if (!files_.record)
        files_.record = {.number = crypto::sha256(U256(random.next()).to_big_endian()),
                         .plan = {},
                         .blocks = {}};
    node::ExchangeConfig config;
    config.self = machine_.id();
    config.run = random.next();
    config.record = *files_.record;
    for (uint64_t number = 0; number < machine_.keys(); ++number)
        config.voting_keys.emplace_back(voting_seed(machine_.id(), number));
    journal::Scan found = scan_journal(site_.instance_of(machine_.id()));
    config.has_unread_journal = found.finding == journal::Finding::wrong_genesis;
    if (found.finding == journal::Finding::intact)
        config.own_journal = {.join_mode = found.newest_header.join_mode,
                              .incarnation = found.newest_header.incarnation,
                              .records = found.records};
    if (!found.records.empty()) config.journals.push_back(std::move(found.records));
    if (!files_.forged_journal.empty()) config.journals.push_back(files_.forged_journal);
    config.bootstrap = options_.bootstrap;
    config.lost = options_.lost;
    config.without = options_.without;
    config.accepts_loss = options_.accepts_loss;
    config.may_take_snapshot = may_take_snapshot_;
    return config;
}

void RecoverCommand::open() {
    const auto save = [this](const node::RecoveryRecord& record) {
        if (kill_switch_.allow_effect())
            files_.record = node::decode_recovery_record(node::encode(record)).value();
        return Status();
    };
    const auto on_peers = [this](const std::vector<chain::Member>& peers) {
        peers_.clear();
        for (const chain::Member& one : peers) peers_.insert(one.id);
    };
    machine_.store_disk().attach(&kill_switch_);
    network_.plug(machine_.id(), this);
    auto opened = node::RecoveryExchange::open(read_disk(),
                                               {.outside = {.transport = *this,
                                                            .clock = machine_.clock(),
                                                            .store = machine_.store_disk(),
                                                            .logger = {}},
                                                .save = save,
                                                .on_peers = on_peers},
                                               site_.genesis());
    if (opened)
        exchange_ = std::move(*opened);
    else
        error_ = opened.error();
}

void RecoverCommand::close() {
    exchange_.reset();
    network_.plug(machine_.id(), nullptr);
    machine_.store_disk().process_ended();
}

void RecoverCommand::on_message(NodeId from, const Buffer& message) {
    if (state() == State::runs) exchange_->on_message(from, message);
}

void RecoverCommand::on_greeting(NodeId from, ByteView recoveries) {
    if (state() == State::runs) exchange_->on_recovery_notice(from, recoveries);
}

void RecoverCommand::send(NodeId to, env::Priority /*priority*/, Buffer message) {
    if (kill_switch_.allow_effect()) network_.send(machine_.id(), to, message);
}

void RecoverCommand::tick() {
    if (state() != State::runs) return;
    exchange_->on_tick();
    const auto outcome = exchange_->outcome();
    if (!outcome || !kill_switch_.allow_effect()) return;
    close();
    carry_out(*outcome);
}

void RecoverCommand::carry_out(const node::RecoveryOutcome& outcome) {
    std::visit(Overload{[&](const node::ResumeLedger& it) {
                            script_.note(fmt::format("{} resumes", machine_.id()));
                            script_.count(it.is_running ? "ledger found running"
                                                        : "ledger resumed without a plan");
                            finish();
                        },
                        [&](const node::ApplyPlan& it) { apply(it); },
                        [&](const node::NeedsSnapshot&) {
                            script_.count("snapshot needed");
                            files_.copies.push_back(env::copy_of(machine_.store_disk()));
                            may_take_snapshot_ = true;
                            open();
                        },
                        [&](const Error& why) { error_ = why; }},
               outcome);
}

// A store from a backup can follow recoveries after which the journal was begun. That journal
// stays.
void RecoverCommand::apply(const node::ApplyPlan& step) {
    using journal::Finding;
    const bool keeps_journal =
        scan_journal(step.plan.newest().name()).finding == Finding::intact ||
        (!step.is_own &&
         scan_journal(site_.instance_of(machine_.id())).finding == Finding::wrong_genesis);
    const Status done =
        keeps_journal ? node::apply_recovery(machine_.store_disk(), site_.genesis(), step.plan)
                      : machine_.apply_recovery(step.plan, step.join_mode);
    if (!done) {
        error_ = done.error();
        return;
    }
    const bool votes = step.join_mode == journal::JoinMode::newborn;
    script_.note(fmt::format("{} {} the plan after block {}{}", machine_.id(),
                             step.is_own ? "applies" : "follows", step.plan.newest().height,
                             votes || keeps_journal ? "" : " without a vote"));
    if (!step.is_own) script_.count("plan followed by a member that came late");
    if (step.is_own && !step.is_final) script_.count("restart needed after a recovery");
    machine_.set_bootstrap({});
    if (!kill_switch_.allow_effect()) return;
    files_.record.reset();
    files_.forged_journal.clear();
    files_.real_store.reset();
    if (step.is_own) options_.bootstrap = {};
    step.is_final ? finish() : open();
}

// A node without a journal starts as one that has lost it.
void RecoverCommand::finish() {
    is_done_ = true;
    files_.forged_journal.clear();
    if (files_.real_store) machine_.store_disk().restore(std::exchange(files_.real_store, {}));
    const Hash32 instance = site_.instance_of(machine_.id());
    if (scan_journal(instance).finding == journal::Finding::intact) return;
    machine_.journal_disk().clear();
    const Status made = journal::Journal::create(
        machine_.journal_disk(), {.genesis = instance, .node = machine_.id()},
        journal::JoinMode::rejoin, script_.random().next() | 1);
    if (!made) error_ = made.error();
}

}  // namespace holdfast::sim
