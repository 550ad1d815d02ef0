// Restores the engine of a boot from what its machine has kept.
#include "ledger/queries/followers.h"
#include "node/engines/engines.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"
#include "sim/world/process.h"

namespace holdfast::sim {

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

}  // namespace holdfast::sim
