// The shared ledger is healed first, and stays until all private ledgers are done.
#include "sim/private/private_run.h"

#include <algorithm>
#include <deque>

#include <fmt/format.h>

#include "sim/plan/private_plans.h"
#include "sim/private/inbox.h"
#include "sim/private/private_ledger.h"
#include "sim/run/linked.h"

namespace holdfast::sim {
namespace {

/// Any account can post to an inbox: garbage, and copies of what others have posted.
class InboxSpammer {
  public:
    /// Both outlive it.
    InboxSpammer(Run& shared, const InboxHistory& history);

    /// Posts something now and then, as long as `is_on` returns true.
    void start(std::function<bool()> is_on);

  private:
    void post();
    [[nodiscard]] Bytes made_up();

    Run& shared_;
    const InboxHistory& history_;
    Random random_;
    std::function<bool()> is_on_;
};

// Most copies are whole, because others are refused at once.

constexpr uint64_t posts_every_us = 1'500'000;
constexpr size_t calls_at_once_max = 4;

InboxSpammer::InboxSpammer(Run& shared, const InboxHistory& history)
    : shared_(shared), history_(history), random_(draw(shared.plan().seed, "strangers")) {}

void InboxSpammer::start(std::function<bool()> is_on) {
    is_on_ = std::move(is_on);
    post();
}

void InboxSpammer::post() {
    if (!is_on_()) return;
    const uint64_t caller = mover_number(random_.below(movers));
    Bytes data = made_up();
    const uint64_t gas = 40'000 + 40 * data.size(), inbox = random_.between(1, 2);
    if (shared_.takes_calls() && shared_.clients().waiting_of(caller) < calls_at_once_max)
        shared_.clients().call(
            caller, {.to = inbox_address(inbox), .value = {}, .data = std::move(data), .gas = gas});
    const Duration after = from_us(1 + exponential(random_, posts_every_us));
    shared_.schedule().at(shared_.now() + after, random_.next(), [this] { post(); });
}

Bytes InboxSpammer::made_up() {
    if (!history_.all().empty() && random_.chance(3, 4)) {
        const auto& all = history_.all();
        Bytes copy =
            all[random_.chance(1, 2) ? all.size() - 1 : random_.below(all.size())].post.data;
        if (random_.chance(1, 3))
            copy[random_.below(copy.size())] ^= static_cast<uint8_t>(1U << random_.below(8));
        if (random_.chance(1, 6)) copy.resize(random_.between(1, copy.size()));
        return copy;
    }
    Bytes garbage(random_.between(1, 300));
    for (uint8_t& byte : garbage) byte = static_cast<uint8_t>(random_.next());
    if (garbage.size() > 2 && random_.chance(2, 3)) {  // as a post begins
        garbage[0] = 1;
        garbage[1] = static_cast<uint8_t>(random_.below(3));
    }
    return garbage;
}

/// Adds the inboxes, and money for those who post.
class Inboxes final : public ExternalWorld {
  public:
    void complete(chain::Genesis& genesis) override {
        constexpr uint64_t members_max = 8;
        const U256 rich = genesis.alloc.at(account(0)).balance;
        for (uint64_t number = 1; number <= private_ledgers_max; ++number)
            genesis.alloc[inbox_address(number)] = {.nonce = 1, .code = inbox_code()};
        for (uint64_t id = 1; id <= members_max; ++id)
            genesis.alloc[account(reporter_number(NodeId(id)))].balance = rich;
    }
};

/// A shared ledger whose stage is set, and its private ledgers.
struct Hosting {
    Hosting(const Plan& plan, RunOptions options)
        : shared(shared_part(plan), with(options, inboxes)), history(&started(shared)) {
        options.recorder = nullptr;  // the shared ledger is drawn
        for (uint64_t number = 1; number <= plan.private_ledgers; ++number)
            ledgers.emplace_back(PrivateLedger::Setup{.number = number,
                                                      .plan = private_part(plan, number),
                                                      .shared = shared,
                                                      .history = history,
                                                      .secrets = secrets,
                                                      .options = options});
    }
    static RunOptions with(RunOptions options, ExternalWorld& outside) {
        options.outside = &outside;
        return options;
    }
    static Run& started(Run& run) {
        run.step();
        return run;
    }

    Inboxes inboxes;
    Run shared;
    InboxHistory history;
    std::shared_ptr<Secrets> secrets = std::make_shared<Secrets>();
    std::deque<PrivateLedger> ledgers;
};

}  // namespace

// A link shows headers and payments to the other ledgers, so secrecy is not demanded of the first.
Outcome run_linked_with_private_ledgers(std::span<const Plan> plans, const RunOptions& options) {
    if (plans.front().private_ledgers == 0) return run_linked(plans, options);
    Hosting hosting(plans.front(), options);
    std::vector<Run*> all{&hosting.shared};
    std::deque<Run> others;
    for (const Plan& plan : plans.subspan(1)) all.push_back(&others.emplace_back(plan, options));
    for (PrivateLedger& ledger : hosting.ledgers) all.push_back(&ledger.run());
    return link_and_run(std::move(all));
}

Outcome run_with_private_ledgers(const Plan& plan, const RunOptions& options) {
    if (plan.private_ledgers == 0) return run_plan(plan, options);
    Hosting hosting(plan, options);
    auto& [inboxes, shared, history, secrets, ledgers] = hosting;
    shared.add(make_outside_secrecy(secrets, shared));
    std::vector<Run*> under_way;
    for (PrivateLedger& ledger : ledgers) under_way.push_back(&ledger.run());
    bool is_over = false;  // all private ledgers are done
    shared.outlast([&is_over] { return is_over; });
    InboxSpammer spammer(shared, history);
    spammer.start([&is_over, &plan] { return !is_over && plan.profile != "none"; });
    under_way.push_back(&shared);
    while (!under_way.empty()) {
        const auto first = std::ranges::min_element(under_way, {}, &Run::next_event);
        Run* const run = *first;
        if (run->step()) continue;
        if (run->is_broken()) break;
        under_way.erase(first);
        // If the shared ledger cannot go on, nothing more is demanded of private ones.
        if (run == &shared) break;
        is_over = under_way.size() == 1;
    }
    Outcome sum{.seed = plan.seed};
    add_outcome(sum, shared.outcome(), "the shared ledger");
    for (uint64_t number = 1; number <= ledgers.size(); ++number)
        add_outcome(sum, ledgers[number - 1].run().outcome(),
                    fmt::format("private ledger {}", number));
    return sum;
}

}  // namespace holdfast::sim
