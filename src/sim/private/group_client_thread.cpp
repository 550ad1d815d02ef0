// The thread waits for one request after another, so each makes its round longer.
#include "sim/private/group_client_thread.h"

#include "node/shared/messages.h"

namespace holdfast::sim {
namespace {

constexpr Duration request_timeout = 5s;
/// The group client asks for a confirmation if the newest block is older than a minute. Then it has
/// one.
constexpr uint64_t may_be_old_s = 50;

}  // namespace

GroupClientThread::GroupClientThread(Schedule& schedule, Machine& machine,
                                     group::GroupClient::Setup client, SharedView::Setup shared)
    : schedule_(schedule),
      machine_(machine),
      boot_(machine.boots()),
      shared_(std::move(shared)),
      client_(std::move(client), shared_) {}

Duration GroupClientThread::now() const {
    return schedule_.now();
}

void GroupClientThread::at(Duration when, std::function<void(GroupClientThread&)> action) {
    machine_.handle_at(when, [self = weak_from_this(), action = std::move(action)] {
        if (const auto it = self.lock()) action(*it);
    });
}

void GroupClientThread::take(NodeId to, const Buffer& message) {
    if (to != private_engine::shared_ledger) {
        if (node::is_worth_a_post(*message)) outgoing_.push_back(message);
        return wake(50ms);
    }
    const auto wrapped = node::decode_message(*message);
    auto outgoing =
        private_engine::decode_to_shared(std::get<node::EngineMessage>(wrapped.value()).bytes);
    from_engine_.push_back(std::move(outgoing.value()));
    wake(10us);
}

void GroupClientThread::wake(Duration after) {
    if (is_waiting_) return;
    const Duration when = std::max(busy_until_, now() + after);
    if (next_ && *next_ <= when) return;
    next_ = when;
    at(when, [when](GroupClientThread& it) {
        if (it.next_ == when) it.begin();
    });
}

void GroupClientThread::begin() {
    next_.reset();
    for (private_engine::ToShared& message : std::exchange(from_engine_, {})) {
        has_reads_ = has_reads_ || std::holds_alternative<private_engine::ReadBarrier>(message);
        client_.on_engine(std::move(message));
    }
    for (Buffer& message : std::exchange(outgoing_, {}))
        client_.queue_message(machine_.clock().now(), std::move(message));
    const uint64_t clock_s = machine_.clock().wall_millis() / 1000;
    if (has_reads_ || clock_s > shared_.newest_s() + may_be_old_s) return confirm();
    work();
}

void GroupClientThread::confirm() {
    is_waiting_ = true;
    const uint64_t query = ++query_;
    const auto proceed = [self = weak_from_this(), query](bool is_confirmed, Duration when) {
        const auto it = self.lock();
        if (!it || it->query_ != query || !it->is_waiting_) return;
        it->at(when, [query, is_confirmed](GroupClientThread& thread) {
            if (thread.query_ != query || !thread.is_waiting_) return;
            thread.is_waiting_ = false;
            thread.shared_.set_confirmed(is_confirmed);
            thread.work();
            thread.shared_.set_confirmed(false);
        });
    };
    proceed(false, now() + request_timeout);
    shared_.confirm(proceed);
}

void GroupClientThread::work() {
    const uint64_t clock_s = machine_.clock().wall_millis() / 1000;
    group::GroupClient::Round round = client_.work(machine_.clock().now(), clock_s);
    const Duration took = shared_.take_duration();
    busy_until_ = now() + took;
    for (const private_engine::FromShared& message : round.to_engine) {
        if (std::holds_alternative<private_engine::Reached>(message)) has_reads_ = false;
        const Buffer bytes = private_engine::encode(message);
        hand_over(busy_until_, private_engine::shared_ledger,
                  node::encode_message(node::EngineMessage{*bytes}));
    }
    for (const auto& [from, message] : round.messages) hand_over(busy_until_, from, message);
    if (round.restarts && on_restart) on_restart(*round.restarts);
    if (round.stop && on_stop)
        on_stop(*round.stop);
    else if (round.stop)
        at(busy_until_,
           [why = *round.stop](GroupClientThread& it) { it.machine_.node()->stop(why); });
    wake(from_engine_.empty() ? took + round.pause : took);
}

void GroupClientThread::hand_over(Duration when, NodeId from, const Buffer& message) {
    schedule_.at(when, 0, [&machine = machine_, boot = boot_, from, message] {
        if (machine.up() && machine.boots() == boot) machine.on_message(from, message);
    });
}

}  // namespace holdfast::sim
