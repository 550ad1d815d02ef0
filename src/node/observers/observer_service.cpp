// However many observers there are, they occupy at most half of the bulk lane, one worker with
// their transactions, and one with new blocks.
#include "node/observers/observer_service.h"

#include "chain/transactions/transaction.h"
#include "crypto/hash.h"
#include "node/members/peers.h"

namespace holdfast::node {
namespace {

/// Of one observer. It may request all pieces of a range at once.
constexpr size_t waiting_requests_max = 256;
constexpr Duration request_rest_min = 1ms, request_rest_max = 200ms;
/// Time on the node's own thread delays votes, so it counts this many times.
constexpr int64_t own_thread_factor = 20;

/// What a transaction costs in addition to its bytes: a job has some 250 small ones.
constexpr size_t forwarded_cost_bytes = 400;
constexpr size_t forwarded_bytes_max = 4 << 20, forwarded_job_bytes = 128 << 10;
/// An admitted transaction pays fees. For any other, its observer waits some twenty times as long
/// as the check took.
constexpr Duration rest_for_refused = 1ms, rest_for_repeated = 20us;

constexpr Duration between_confirmed_reads = 5ms;

}  // namespace

ObserverService::ObserverService(const Context& context, Hooks hooks)
    : context_(context),
      hooks_(std::move(hooks)),
      feed_(context),
      requests_({.peer_max = waiting_requests_max, .job_max = 1}),
      transactions_({.peer_max = forwarded_bytes_max, .job_max = forwarded_job_bytes}) {}

void ObserverService::on_message(NodeId from, Message& message) {
    if (context_.stopped()) return;
    if (!accept(from, message)) ++context_.counters.messages_refused;
    on_tick();
}

bool ObserverService::accept(NodeId from, Message& message) {
    if (const auto* request = std::get_if<FeedRequest>(&message))
        return feed_.hold(from, *request) || requests_.push(from, *request);
    if (context_.is_observer(from) && !context_.outsiders.has_observer(from)) return false;
    if (const auto* transactions = std::get_if<Transactions>(&message))
        return queue_transactions(from, *transactions);
    if (const auto* read = std::get_if<ReadRequest>(&message); read && !context_.observes) {
        read_rounds_[from] = read->round;
        return true;
    }
    return Peers::is_request(message) && requests_.push(from, std::move(message));
}

bool ObserverService::queue_transactions(NodeId from, const Transactions& transactions) {
    return std::ranges::all_of(transactions.raw, [&](ByteView raw) {
        return transactions_.push(from, to_bytes(raw), raw.size() + forwarded_cost_bytes);
    });
}

// The lane keeps its order, so an empty job ends when the request's work has.
void ObserverService::serve_request() {
    const Instant began = context_.now();
    auto job = requests_.take(began);
    if (!job) return;
    Message& request = job->items.front();
    if (const auto* blocks = std::get_if<FeedRequest>(&request))
        feed_.send_old(job->peer, *blocks);
    else if (!context_.outsiders.removed_observers.contains(job->peer))
        hooks_.serve(job->peer, request);
    const Duration own = own_thread_factor * (context_.now() - began);
    context_.ports.lanes.run(
        env::Lane::bulk, [] {},
        [this, began, own] {
            const Instant now = context_.now();
            requests_.finish(
                now, now + std::clamp(now - began + own, request_rest_min, request_rest_max));
        });
}

void ObserverService::submit_transactions() {
    auto job = transactions_.take(context_.now());
    if (!job) return;
    const auto repeated = static_cast<int64_t>(std::erase_if(job->items, [this](const Bytes& raw) {
        return hooks_.is_pending(crypto::keccak256(raw));
    }));
    const size_t count = job->items.size();
    const auto recovered = std::make_shared<std::vector<TransactionPtr>>();
    context_.ports.lanes.run(
        env::Lane::verify,
        [recovered, items = std::move(job->items), rules = context_.genesis.tx_rules()] {
            const std::vector<ByteView> raw(items.begin(), items.end());
            for (auto& one : chain::recover_shared(raw, rules))
                if (one) recovered->push_back(std::move(*one));
        },
        [this, recovered, count, repeated] {
            const auto refused = static_cast<int64_t>(count - hooks_.submit(*recovered));
            const Duration rest = refused * rest_for_refused + repeated * rest_for_repeated;
            transactions_.finish(context_.now() + rest, context_.now());
            submit_transactions();
        });
}

// One read serves all that wait. If it fails, they repeat their requests.
void ObserverService::confirm_reads() {
    if (read_rounds_.empty() || context_.now() < next_read_) return;
    next_read_ = context_.now() + between_confirmed_reads;
    hooks_.read([this, rounds = std::exchange(read_rounds_, {})](const Result<Height>& height) {
        if (!height) return;
        for (const auto& [peer, round] : rounds)
            context_.send(peer, env::Priority::gossip,
                          ReadReply{.round = round, .height = *height});
    });
}

void ObserverService::on_tick() {
    feed_.on_tick();
    serve_request();
    submit_transactions();
    confirm_reads();
}

std::optional<Instant> ObserverService::deadline() const {
    return earliest_of({feed_.deadline(), requests_.deadline(), transactions_.deadline(),
                        read_rounds_.empty() ? std::nullopt : std::optional(next_read_)});
}

}  // namespace holdfast::node
