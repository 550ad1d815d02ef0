// In some runs the ledgers are parts of one, and accounts move between them.
#include "sim/run/disasters.h"

#include <algorithm>

#include "base/sometimes.h"
#include "crypto/signature_cache.h"
#include "ledger/contracts/links/links.h"
#include "ledger/queries/link_proof.h"
#include "sim/plan/fixture.h"
#include "sim/plan/linked_plans.h"
#include "sim/run/link_traffic.h"
#include "sim/run/part_clients.h"
#include "sim/run/relayers.h"

namespace holdfast::sim {
namespace {

enum class Disaster : uint8_t { none, backup, quorum, lies };
constexpr std::string_view name_of(Disaster disaster) {
    switch (disaster) {
        case Disaster::none:
            return "none";
        case Disaster::backup:
            return "restart_from_backup";
        case Disaster::quorum:
            return "quorum_lost";
        case Disaster::lies:
            return "all_members_lie";
    }
    return "";
}

constexpr Duration strikes_within = 15s, rests_within = 20s;

std::vector<Plan> sound_plans(std::span<const Plan> plans) {
    std::vector<Plan> sound;
    for (const Plan& plan : plans)
        sound.push_back({.engine = plan.engine,
                         .seed = plan.seed,
                         .rules = plan.rules,
                         .nodes = plan.engine == "bft" ? 4U : 3U});
    return sound;
}

class Disasters {
  public:
    explicit Disasters(std::span<const Plan> plans);
    Outcome run();

  private:
    void play(Duration duration, const std::function<bool()>& until = {});
    void every(Duration mean, void (Disasters::*action)());
    void begin_bundle();
    void lie();
    void kill_one();
    void strike();
    void demand_payments();
    [[nodiscard]] chain::Move drawn_move(size_t from, size_t to);
    [[nodiscard]] size_t any() { return random_.below(ledgers_.size()); }
    [[nodiscard]] bool is_broken() const {
        return std::ranges::any_of(ledgers_, &Cluster::is_broken);
    }
    [[nodiscard]] bool is_at_rest();
    [[nodiscard]] std::string picture();
    [[nodiscard]] Outcome outcome();

    const std::vector<Plan> plans_;
    Random random_;
    const bool are_parts_;
    Disaster disaster_ = Disaster::none;
    size_t victim_;
    Duration duration_;
    Schedule schedule_;
    std::vector<std::unique_ptr<Cluster>> ledgers_;
    std::shared_ptr<LinkedBooks> books_;
    std::optional<Relayers> relayers_;
    std::optional<PartClients> clients_;
    bool is_healed_ = false;
    uint64_t trace_ = 0, events_ = 0;
};

Disasters::Disasters(std::span<const Plan> plans)
    : plans_(sound_plans(plans)),
      random_(draw(plans.front().seed, "disasters")),
      are_parts_(random_.chance(1, 3)),
      victim_(random_.below(plans.size())),
      duration_(std::min(plans.front().duration, strikes_within)) {
    crypto::enable_signature_cache();
    CoveragePoint::forget();
    constexpr std::array among_parts{Disaster::none, Disaster::none, Disaster::backup,
                                     Disaster::quorum};
    constexpr std::array among_others{Disaster::backup, Disaster::backup, Disaster::quorum,
                                      Disaster::lies};
    disaster_ = (are_parts_ ? among_parts : among_others).at(random_.below(among_parts.size()));

    std::vector<chain::Genesis> geneses;
    if (are_parts_) geneses = make_parts(plans_);
    for (const Plan& plan : plans_) {
        if (are_parts_) break;
        geneses.push_back(make_genesis(plan));
        geneses.back().fees.base_fee_initial = geneses.back().fees.base_fee_min = {};
    }
    std::vector<const chain::Genesis*> places;
    std::vector<Hash32> money;
    std::vector<Cluster*> all;
    for (size_t i = 0; i < plans_.size(); ++i) {
        all.push_back(
            ledgers_.emplace_back(std::make_unique<Cluster>(plans_[i], geneses[i], schedule_))
                .get());
        places.push_back(&all.back()->genesis());
        money.push_back(all[are_parts_ ? 0 : i]->id());
    }
    books_ = std::make_shared<LinkedBooks>(IssuedMoney(places, money));
    for (size_t i = 0; i < all.size(); ++i)
        for (auto& checker : make_money_checkers(books_, i, *all[i]))
            all[i]->add(std::move(checker));
    std::vector<RelayedLedger> relayed;
    for (Cluster* ledger : all)
        relayed.push_back({.genesis = ledger->genesis(),
                           .connect = [ledger] { return ledger->connect(); },
                           .call = [ledger](Bytes call) { ledger->call_links(std::move(call)); }});
    relayers_.emplace(std::move(relayed), schedule_, plans_.front().seed);
    if (are_parts_) clients_.emplace(all, schedule_, *books_, plans_.front().seed);
}

void Disasters::play(Duration duration, const std::function<bool()>& until) {
    const Duration end = schedule_.now() + duration;
    while (!is_broken() && *schedule_.next() < end && !(until && until())) {
        const auto action = schedule_.take();
        trace_ = mix(trace_, static_cast<uint64_t>(schedule_.now().count()));
        ++events_;
        action();
    }
}

void Disasters::every(Duration mean, void (Disasters::*action)()) {
    const auto middle = static_cast<uint64_t>(mean.count());
    const Duration after = from_us(random_.between(middle / 2, middle * 3 / 2));
    schedule_.at(schedule_.now() + after, random_.next(), [this, mean, action] {
        if (is_healed_) return;
        (this->*action)();
        every(mean, action);
    });
}

chain::Move Disasters::drawn_move(size_t from, size_t to) {
    constexpr uint64_t unit = 1'000, most = 4;
    return {.from_ledger = ledgers_[from]->id(),
            .from = account(mover_number(random_.below(movers))),
            .to_ledger = ledgers_[to]->id(),
            .to = account(mover_number(random_.below(movers))),
            .asset = ledgers_[random_.chance(2, 3) ? from : to]->id(),
            .amount = U256(random_.between(1, most) * unit)};
}

// It begins at the ledger of the first payer, which then coordinates it.
void Disasters::begin_bundle() {
    constexpr uint64_t deadline_max_s = 12, moves_max = 3;
    const size_t decides = any();
    const auto reader = ledgers_[decides]->any_reader();
    const auto head = reader ? reader->header(reader->head()) : std::nullopt;
    if (!head) return;
    chain::Bundle bundle{.deadline = head->timestamp + random_.between(3, deadline_max_s),
                         .salt = random_.next(),
                         .moves = {drawn_move(decides, any())}};
    for (uint64_t more = random_.below(moves_max); more > 0; --more) {
        const size_t to = any();
        bundle.moves.push_back(drawn_move(any(), to));
    }
    const auto ledger = [this](const Hash32& id) -> Cluster& {
        return **std::ranges::find(ledgers_, id, &Cluster::id);
    };
    for (uint64_t who = 0; who < movers; ++who)
        for (const chain::Move& move : bundle.moves)
            if (move.from == account(mover_number(who)))
                ledger(move.from_ledger)
                    .call_links(mover_number(who), ledger::encode_agree(bundle.name()));
    schedule_.at(schedule_.now() + 500ms, random_.next(), [this, decides, bundle] {
        ledgers_[decides]->call_links(ledger::encode_begin(bundle));
    });
}

// The dishonest ledger claims payments to an honest one: from itself, or from an unaware third.
void Disasters::lie() {
    const size_t deceived = any(), other = any();
    const auto reader = ledgers_[deceived]->any_reader();
    const auto head = reader ? reader->header(reader->head()) : std::nullopt;
    if (deceived == victim_ || !head) return;
    constexpr uint64_t within_s = 5, riches = 1'000'000'000;
    chain::Bundle bundle{.deadline = head->timestamp + within_s,
                         .salt = random_.next(),
                         .moves = {drawn_move(victim_, deceived)}};
    if (other != deceived && other != victim_) {
        bundle.moves.front().amount = {};
        chain::Move& payment = bundle.moves.emplace_back(drawn_move(other, deceived));
        payment.asset = ledgers_[other]->id();
        payment.amount = U256(riches);  // more than was ever sent to the dishonest ledger
    }
    const Hash32 name = bundle.name();
    const auto waits = forged_statement(*ledgers_[victim_], name, chain::BundleStatus::preparing);
    const auto done = forged_statement(*ledgers_[victim_], name, chain::BundleStatus::committed);
    if (!waits || !done) return;
    ledgers_[deceived]->call_links(ledger::encode_prepare(bundle, *waits));
    schedule_.at(schedule_.now() + 500ms, random_.next(), [this, deceived, bundle, done] {
        ledgers_[deceived]->call_links(ledger::encode_finish(bundle, *done));
    });
}

void Disasters::kill_one() {
    ledgers_[any()]->kill_one();
}

void Disasters::strike() {
    Cluster& victim = *ledgers_[victim_];
    if (disaster_ == Disaster::none || disaster_ == Disaster::lies) return;
    books_->money.allow_loss(victim_);
    // Its accounts are back where they were, so they may be able to pay there again.
    std::erase_if(books_->refused, [this](const auto& it) { return it.second == victim_; });
    if (disaster_ == Disaster::backup)
        victim.restart_from_backup();
    else
        victim.lose_quorum();
}

bool Disasters::is_at_rest() {
    std::set<size_t> honest;
    for (size_t at = 0; at < ledgers_.size(); ++at)
        if (disaster_ != Disaster::lies || at != victim_) honest.insert(at);
    return relayers_->are_at_rest(honest) && (!clients_ || clients_->is_all_home());
}

// Long before any deadline, and before the clocks jump, which wakes up relayers.
void Disasters::demand_payments() {
    bool is_paid = false;
    Duration look_at{};
    play(2 * rests_within, [&] {
        if (schedule_.now() < look_at) return false;
        look_at = schedule_.now() + 500ms;
        return is_paid = (!clients_ || clients_->is_all_home()) && !relayers_->is_money_in_flight();
    });
    if (!is_paid && !is_broken())
        ledgers_.front()->watch().violation("liveness", "money hangs: " + picture());
}

Outcome Disasters::run() {
    for (const auto& ledger : ledgers_) ledger->start();
    relayers_->start();
    if (clients_) clients_->start();
    play(1s);
    if (!are_parts_) every(150ms, &Disasters::begin_bundle);
    every(2s, &Disasters::kill_one);
    if (disaster_ == Disaster::lies) {
        books_->money.distrust(victim_);
        every(400ms, &Disasters::lie);
    }
    const auto until_backup =
        static_cast<int64_t>(random_.between(1, static_cast<uint64_t>(duration_.count()) / 2));
    const auto until_strike =
        static_cast<int64_t>(random_.between(1, static_cast<uint64_t>(duration_.count()) / 2));
    play(Duration(until_backup));
    ledgers_[victim_]->back_up();
    play(Duration(until_strike));
    // Prefers the worst time to any other.
    constexpr Duration timeout = 5s;
    if (random_.chance(3, 4)) play(timeout, [this] { return books_->money.is_half_paid(victim_); });
    strike();
    play(duration_ - Duration(until_backup + until_strike));

    is_healed_ = true;
    relayers_->stop_faults();
    if (clients_) clients_->stop_faults();
    bool is_over = false;
    const auto rests = [this, &is_over] { return is_over = is_at_rest(); };
    // Under older rules, money for contracts stays behind: `links-stranded` reports that.
    if (disaster_ == Disaster::none && ledgers_.front()->genesis().rules.moves_money_to_code())
        demand_payments();
    play(rests_within, rests);
    // Money that others hold for a ledger that lost its decision is released a day after the
    // deadline. Money that moves only then has a deadline of its own.
    constexpr auto a_day_and_more = std::chrono::hours(25);
    for (int days = 2; days > 0 && !is_over; --days) {
        for (const auto& ledger : ledgers_) ledger->step_clocks(a_day_and_more);
        play(rests_within, rests);
    }
    for (const auto& ledger : ledgers_)
        if (!is_broken()) ledger->watch().end();
    // A part that lost payments may be unable to take that much money back
    // (docs/develop/linked-ledgers.md).
    const bool must_rest =
        disaster_ == Disaster::none || (!are_parts_ && !relayers_->wait_for_operators());
    if (!is_broken() && !is_over && must_rest)
        ledgers_.front()->watch().violation("liveness", "not all comes to rest: " + picture());
    return outcome();
}

std::string Disasters::picture() {
    constexpr size_t most = 5;
    std::string text;
    for (const auto& ledger : ledgers_) {
        const auto reader = ledger->any_reader();
        text +=
            fmt::format("{}, block {}:", ledger->plan().engine, reader ? reader->head() : Height{});
        if (reader)
            for (const ledger::OpenBundle& open : ledger::open_bundles(*reader, 0, most))
                text += fmt::format(" {} is {},", to_hex(open.name.view().first(4)),
                                    to_string(open.record.status));
        text.back() = ';';
        text += ' ';
    }
    return text +
           (clients_ && !clients_->is_all_home() ? "some money is not where it belongs" : "");
}

Outcome Disasters::outcome() {
    Outcome sum{.seed = plans_.front().seed, .trace = trace_, .simulated = schedule_.now()};
    sum.events = events_;
    sum.transfers_acknowledged = books_->money.committed();
    for (const auto& ledger : ledgers_) {
        const ObserverList& watch = ledger->watch();
        for (Violation violation : watch.violations()) {
            violation.what = fmt::format("{}: {}", ledger->plan().engine, violation.what);
            sum.violations.push_back(std::move(violation));
        }
        sum.trace = mix(sum.trace, watch.trace());
        sum.engine_steps += watch.engine_steps;
        sum.elections += watch.views_led();
        if (const auto reader = ledger->any_reader()) sum.blocks += reader->head().value;
    }
    if (!sum.violations.empty())
        sum.verdict =
            sum.violations.front().checker == "liveness" ? Verdict::liveness : Verdict::safety;
    if (disaster_ != Disaster::none) ++sum.faults[std::string(name_of(disaster_))];
    sum.coverage = CoveragePoint::passed();
    return sum;
}

}  // namespace

bool is_disaster_planned(std::span<const Plan> plans) {
    return plans.size() > 1 && plans.front().profile != "none" && has_disaster(plans.front().seed);
}

Outcome run_disasters(std::span<const Plan> plans) {
    return Disasters(plans).run();
}

}  // namespace holdfast::sim
