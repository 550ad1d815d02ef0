// Rounds, with a pause that grows while there is nothing to do.
#include "app/links/link_service.h"

#include <algorithm>

#include <fmt/format.h>
#include <pthread.h>

#include "app/client/exit_code.h"
#include "app/client/refusals.h"
#include "app/config/keys.h"
#include "app/links/difference_text.h"
#include "base/mutex.h"

namespace holdfast::app {

/// What the thread has in common with others, which may outlive the service.
struct LinkService::Shared {
    Mutex mutex;
    std::condition_variable wake;
    bool is_ending GUARDED_BY(mutex) = false;
    std::set<Address> requested GUARDED_BY(mutex);

    /// The answer to `send_request`, which comes on another thread. Null: the service ends.
    template <class T>
    static std::optional<T> wait_for(
        const std::shared_ptr<Shared>& shared,
        const std::function<void(std::function<void(T)>)>& send_request) {
        const auto response = std::make_shared<std::optional<T>>();
        send_request([shared, response](T value) {
            {
                const MutexLock lock(shared->mutex);
                *response = std::move(value);
            }
            shared->wake.notify_all();
        });
        UniqueLock lock(shared->mutex);
        shared->wake.wait(lock.native(), [&]() REQUIRES(shared->mutex) {
            return shared->is_ending || response->has_value();
        });
        return std::move(*response);
    }
};

namespace {

constexpr std::string_view own_place = "this ledger";
constexpr size_t requested_max = 10'000;
/// Each is signed on the core thread.
constexpr size_t calls_at_once = 64;
constexpr Duration compare_interval = 30s;
/// A comparison reads open bundles and assets, and payments wait for it.
constexpr uint64_t compared_open_max = 256, compared_assets_max = 128;
/// Between two nodes of one ledger.
constexpr Duration place_interval = 2s;
/// Where accounts are spread, a payment to an account on another ledger may come at any time, and
/// its owner waits for it.
Duration longest_pause(const links::AccountMover::Round& moves) {
    return moves.is_spread ? 500ms : 5s;
}

}  // namespace

std::vector<links::Ledgers::Connector> rpc_connectors(const std::vector<LedgerEndpoint>& places) {
    std::vector<links::Ledgers::Connector> all;
    for (const LedgerEndpoint& place : places)
        all.push_back({.name = place.name,
                       .connect = [place]() -> Result<std::unique_ptr<links::LinkedLedger>> {
                           return LinkedNode::connect(place);
                       }});
    return all;
}

// A ledger's own reason is explained like one that came by JSON-RPC.
std::string problem_text(const links::Problem& problem) {
    Error error = problem.error;
    if (error.code == links::errc::refused) error = fail_with_reason(error.detail).error();
    return fmt::format("{}: {}", problem.where, explain(error));
}

std::vector<std::string> new_problems(std::set<std::string>& last,
                                      const links::AccountMover::Round& moves,
                                      const links::Relayer::Round& round) {
    std::set<std::string> all;
    for (const auto* some : {&moves.problems, &round.problems})
        for (const links::Problem& one : *some) all.insert(problem_text(one));
    std::vector<std::string> fresh;
    std::ranges::set_difference(all, last, std::back_inserter(fresh));
    last = std::move(all);
    return fresh;
}

std::vector<links::Ledgers::Connector> LinkService::places_of(
    const Setup& setup, const std::shared_ptr<Shared>& shared) {
    links::LocalLedger::Access access{
        .read = [own = setup.own] { return std::optional(own.read()); },
        .whole_genesis = setup.own.whole_genesis,
        .payer = account_of(setup.key),
        .pay = [own = setup.own,
                shared](std::vector<links::PaidCall> calls) -> Result<std::vector<Status>> {
            std::vector<Status> all;
            for (size_t i = 0; i < calls.size(); i += calls_at_once) {
                const size_t end = std::min(i + calls_at_once, calls.size());
                std::vector<links::PaidCall> some(calls.begin() + static_cast<ptrdiff_t>(i),
                                                  calls.begin() + static_cast<ptrdiff_t>(end));
                const auto paid = Shared::wait_for<std::vector<Status>>(
                    shared, [&](const auto& done) { own.pay(std::move(some), done); });
                if (!paid) return fail(links::errc::no_response);
                all.insert(all.end(), paid->begin(), paid->end());
            }
            return all;
        },
        .are_sending = [own = setup.own,
                        shared](const std::vector<Address>& accounts) -> Result<std::vector<bool>> {
            auto found = Shared::wait_for<std::vector<bool>>(
                shared, [&](const auto& done) { own.are_sending(accounts, done); });
            if (!found) return fail(links::errc::no_response);
            return std::move(*found);
        }};
    const auto connect = [genesis = setup.genesis,
                          access]() -> Result<std::unique_ptr<links::LinkedLedger>> {
        auto ledger = std::make_unique<links::LocalLedger>(std::string(own_place), genesis, access);
        const auto rules = TRY(ledger->rules());
        TRY(check_links_rules(own_place, rules));
        return ledger;
    };
    auto places = rpc_connectors(setup.others);
    places.insert(places.begin(), {.name = std::string(own_place), .connect = connect});
    return places;
}

LinkService::LinkService(const Setup& setup, Logger logger)
    : shared_(std::make_shared<Shared>()),
      relayed_(places_of(setup, shared_), std::string(own_place)),
      moved_(places_of(setup, shared_), std::string(own_place)),
      relayer_(relayed_, setup.wait),
      mover_(moved_, random_number(), setup.wait),
      own_(chain::genesis_hash(setup.genesis)),
      show_(setup.own.show),
      logger_(std::move(logger)),
      thread_([this] { work(); }) {
    ::pthread_setname_np(thread_.native_handle(), "links");
}

LinkService::~LinkService() {
    {
        const MutexLock lock(shared_->mutex);
        shared_->is_ending = true;
    }
    shared_->wake.notify_all();
    thread_.join();
}

void LinkService::look_at(const Address& account) {
    const MutexLock lock(shared_->mutex);
    if (shared_->requested.size() < requested_max) shared_->requested.insert(account);
}

// The relayer reports ledgers that do not answer.
void LinkService::compare_totals() {
    links::LinkedLedger* own = relayed_.find(own_);
    if (own == nullptr) return;
    compare_at_ = time_now() + compare_interval;
    const auto ledgers = relayed_.all();
    for (links::LinkedLedger* other : ledgers) {
        if (other == own) continue;
        links::DebtWatch& watch =
            watches_.try_emplace(other->ledger(), compared_assets_max).first->second;
        const auto fresh = watch.update({.one = *own,
                                         .other = *other,
                                         .all = {ledgers.begin(), ledgers.end()},
                                         .open_max = compared_open_max});
        if (!fresh) continue;
        for (const links::Difference& one : *fresh)
            logger_.warn("links", "{}", difference_text(one));
    }
    std::vector<links::Difference> all;
    for (const auto& [ledger, watch] : watches_)
        std::ranges::copy(watch.differences(), std::back_inserter(all));
    show_(std::move(all));
}

void LinkService::work() {
    Duration pause = links::relay_interval;
    std::set<std::string> reported;
    UniqueLock lock(shared_->mutex);
    const auto is_ending = [this]() REQUIRES(shared_->mutex) { return shared_->is_ending; };
    while (!shared_->wake.wait_for(lock.native(), pause, is_ending)) {
        for (const Address& account : std::exchange(shared_->requested, {}))
            mover_.look_at(account);
        lock.unlock();
        const links::AccountMover::Round moves = mover_.move(time_now());
        lock.lock();
        if (shared_->is_ending) return;
        lock.unlock();
        const links::Relayer::Round round = relayer_.relay(time_now());
        for (const std::string& problem : new_problems(reported, moves, round))
            logger_.warn("links", "{}", problem);
        if (time_now() >= compare_at_) compare_totals();
        pause = round.open + moves.misplaced == 0 ? std::min(2 * pause, longest_pause(moves))
                                                  : links::relay_interval;
        lock.lock();
    }
}

Result<std::vector<LedgerEndpoint>> linked_endpoints(const Config& config) {
    std::vector<LedgerEndpoint> places;
    for (const std::string& text : config.links.ledgers) {
        auto place = parse_ledger_place(text);
        if (!place)
            return fail(
                errc::config_invalid,
                fmt::format("links.ledgers: \"{}\" is not name=host:port", without_password(text)));
        places.push_back(std::move(*place));
    }
    return places;
}

Result<std::unique_ptr<LinkService>> start_links(const Config& config,
                                                 const chain::Genesis& genesis, OwnLedger own,
                                                 const Logger& logger) {
    if (config.links.ledgers.empty()) return nullptr;
    if (config.report_key.empty())
        return fail(errc::config_invalid, "links.ledgers needs report_key, which pays");
    const auto key = TRY(read_account_key(config.key_source(config.report_key)));
    auto places = TRY(linked_endpoints(config));
    for (LedgerEndpoint& place : places) {
        place.key = key;
        place.own_ledger = chain::genesis_hash(genesis);
    }
    const auto before = std::ranges::count_if(
        genesis.members.members,
        [&](const chain::Member& member) { return member.id < NodeId(config.id); });
    return std::make_unique<LinkService>(LinkService::Setup{.genesis = genesis,
                                                            .own = std::move(own),
                                                            .others = std::move(places),
                                                            .key = key,
                                                            .wait = before * place_interval},
                                         logger);
}

}  // namespace holdfast::app
