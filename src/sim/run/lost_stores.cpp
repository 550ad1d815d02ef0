// The history of a cluster whose members lose their stores twice, perhaps after a recovery.
#include "sim/run/lost_stores.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/check.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/store_layout.h"
#include "node/shared/journal_sync_point.h"
#include "sim/plan/fixture.h"
#include "sim/run/cluster.h"
#include "sim/run/deliveries.h"

namespace holdfast::sim {
namespace {

constexpr Duration time_to_resume = 90s;

Plan lost_stores_plan(const std::string& engine, uint64_t seed) {
    Random random = draw(seed, "lost stores");
    Plan plan{.engine = engine,
              .seed = seed,
              .rules = chain::final_rules.number,
              .nodes = random.between(engine == "bft" ? 4 : 3, 5)};
    plan.epoch_blocks = random.chance(1, 2) ? random.between(4, 20) : 256;
    plan.blocks_kept = random.chance(1, 4) ? 16 : 0;
    plan.log_bytes_retained = random.chance(1, 2) ? 4096 : 1 << 20;
    return plan;
}

/// An empty store with the records that a real node keeps in its file `store-notes`.
void replace_store(Machine& machine, const chain::Genesis& genesis) {
    const auto old = env::copy_of(machine.store_disk());
    const ledger::LedgerView reader = ledger::reader_at_head(*old);
    StoreDisk& store = machine.store_disk();
    store.clear();
    CHECK(ledger::Ledger::create(store, genesis).has_value(), "sim: an empty store takes a ledger");
    if (const auto all = ledger::recoveries(*old); !all.empty())
        CHECK(node::apply_recovery(store, genesis, {.recoveries = all, .tail_from = {}, .tail = {}})
                  .has_value(),
              "sim: an empty store takes the ledger's recoveries");
    node::record_sync_point(store, node::known_sync_point(reader));
    env::Batch batch;
    const std::string_view prefix = ledger::keys::peer_journals;
    old->scan(env::Column::meta, holdfast::view_of(prefix), [&](ByteView key, ByteView value) {
        if (!text_of(key).starts_with(prefix)) return false;
        batch.push_back({env::Column::meta, to_bytes(key), to_bytes(value)});
        return true;
    });
    store.write(std::move(batch));
    store.flush();
}

class LostStores {
  public:
    explicit LostStores(const Plan& plan)
        : plan_(plan),
          random_(draw(plan.seed, "lost stores", 1)),
          cluster_(plan, make_genesis(plan), schedule_) {
        cluster_.context().executed = [this](NodeId id, const ledger::Executed& it) {
            on_executed(id, it.block);
        };
        auto deliveries = std::make_unique<Deliveries>();
        deliveries_ = deliveries.get();
        cluster_.add(std::move(deliveries));
    }

    LostStoresOutcome run() {
        cluster_.start();
        send_something();
        if (random_.chance(1, 3)) recover();
        for (int round = 0; round < 2 && cluster_.nodes().size() > 1 && holds(); ++round) {
            play(std::chrono::milliseconds(random_.between(1000, 12'000)));
            if (random_.chance(1, 5))
                lose_all_stores();
            else
                lose_some_stores();
            expect_all_to_vote();
        }
        for (const Violation& one : cluster_.watch().violations())
            violated(one.checker + ": " + one.what);
        return outcome_;
    }

  private:
    [[nodiscard]] bool holds() const { return outcome_.violation.empty(); }
    void violated(std::string what) {
        if (holds()) outcome_.violation = std::move(what);
    }
    [[nodiscard]] Machine& machine(NodeId id) { return *cluster_.machines().at(id); }
    [[nodiscard]] Height head(NodeId id) {
        return ledger::reader_at_head(machine(id).store_disk()).head();
    }
    [[nodiscard]] Height newest() const {
        return executed_.empty() ? Height{} : executed_.rbegin()->first;
    }

    void on_executed(NodeId id, const chain::Block& block) {
        if (executed_.try_emplace(block.header.number, block.hash).first->second != block.hash)
            violated(fmt::format("node {} has another block {}", id, block.header.number));
    }

    void play(Duration duration, const std::function<bool()>& until = {}) {
        const Duration end = schedule_.now() + duration;
        while (schedule_.next() && *schedule_.next() < end && holds() && !(until && until())) {
            const auto action = schedule_.take();
            if (schedule_.stands_still())
                return violated("events follow each other and time stands still");
            action();
        }
    }

    void send_something() {
        const std::vector<NodeId> members = cluster_.nodes();
        Machine& to = machine(members[random_.below(members.size())]);
        const uint64_t who = random_.below(plan_.accounts);
        const uint64_t nonce =
            ledger::reader_at_head(to.store_disk()).account_at_head(account(who)).nonce;
        const auto transaction = transfer(who, nonce, random_.below(3));
        to.handle([&to, transaction] { std::ignore = to.node()->submit(transaction); });
        const uint64_t order = random_.next();
        schedule_.at(schedule_.now() + std::chrono::milliseconds(random_.between(20, 200)), order,
                     [this] { send_something(); });
    }

    /// A recovery may discard blocks, so only those after it are compared.
    void recover() {
        play(3s);
        cluster_.lose_quorum();
        executed_.clear();
        has_recovered_ = true;
        outcome_.story += fmt::format("{} members recover; ", cluster_.nodes().size());
        expect_all_to_vote();
    }

    void start_later(NodeId id) {
        const Duration after = from_us(random_.between(1'000, 5'000'000));
        schedule_.at(schedule_.now() + after, random_.next(), [this, id] {
            if (!machine(id).up()) machine(id).start();
        });
    }

    void lose_store(NodeId id) {
        machine(id).die(CrashCause::killed);
        if (has_recovered_)
            ++outcome_.after_recoveries;
        else if (!deliveries_->is_in(machine(id).journal_disk(), Height(1)))
            ++outcome_.beside_pruned_journals;
        outcome_.story += fmt::format("node {} loses its store at block {}; ", id, head(id));
        replace_store(machine(id), cluster_.genesis());
        start_later(id);
    }

    /// The newest store survives. A journal that is damaged or an old copy does not stay.
    void lose_some_stores() {
        std::vector<NodeId> hit = cluster_.nodes();
        size_t journals_to_spare = hit.size() - cluster_.quorum_of(hit.size());
        hit.erase(std::ranges::max_element(hit, {}, [this](NodeId id) { return head(id); }));
        shuffle(hit, random_);
        if (random_.chance(1, 2)) hit.resize(random_.between(1, hit.size()));
        for (const NodeId id : hit) {
            lose_store(id);
            if (journals_to_spare == 0 || !random_.chance(1, 6)) continue;
            --journals_to_spare;
            machine(id).lose_journal(true);
            outcome_.story += "and its journal; ";
        }
    }

    /// If the journals cannot replay the ledger, the operators put the old stores back.
    void lose_all_stores() {
        std::map<NodeId, std::shared_ptr<env::MemoryStore>> old;
        for (const NodeId id : cluster_.nodes()) machine(id).die(CrashCause::killed);
        for (const NodeId id : cluster_.nodes()) {
            old[id] = env::copy_of(machine(id).store_disk());
            lose_store(id);
        }
        const Height before = newest();
        play(30s, [&] { return newest() > before; });
        if (newest() > before) return;
        outcome_.story += "the old stores come back; ";
        for (const auto& [id, store] : old) {
            machine(id).die(CrashCause::killed);
            machine(id).store_disk().restore(store);
            start_later(id);
        }
    }

    void expect_all_to_vote() {
        const Height goal = newest() + 3;
        const auto is_done = [&] {
            return std::ranges::all_of(cluster_.nodes(), [&](NodeId id) {
                const node::Node* node = machine(id).node();
                return node != nullptr && node->head() >= goal &&
                       node::participation_of(node->status()) == node::Participation::votes;
            });
        };
        for (const Duration end = schedule_.now() + time_to_resume;
             holds() && !is_done() && schedule_.now() < end;)
            play(1s);
        if (is_done()) return;
        std::string picture;
        for (const NodeId id : cluster_.nodes())
            if (const node::Node* node = machine(id).node())
                picture += fmt::format(" node {} at {} {} {};", id, head(id),
                                       node->status().agreement.role, node->status().problem);
        violated("the ledger does not resume:" + picture);
    }

    const Plan plan_;
    Random random_;
    Schedule schedule_;
    Cluster cluster_;
    Deliveries* deliveries_ = nullptr;
    std::map<Height, Hash32> executed_;
    bool has_recovered_ = false;
    LostStoresOutcome outcome_;
};

}  // namespace

LostStoresOutcome run_lost_stores(const std::string& engine, uint64_t seed) {
    return LostStores(lost_stores_plan(engine, seed)).run();
}

}  // namespace holdfast::sim
