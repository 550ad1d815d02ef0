// The order of a step's effects.
#include "consensus/crash_faults/outbox.h"

namespace holdfast::consensus {
namespace {

/// A smaller record counts as this much, so that the number of unsynced records has a limit too.
constexpr size_t record_cost_bytes_min = 8 << 10;
constexpr Duration hanging_after = 5s;

template <class T>
void move_all(std::vector<T>& from, Effects& out) {
    for (T& effect : from) out.emplace_back(std::move(effect));
    from.clear();
}

}  // namespace

void Outbox::on_durable(Token token) {
    durable = std::max(durable, token);
    auto kept = unsynced.begin();
    for (; kept != unsynced.end() && kept->token <= durable; ++kept) unsynced_bytes -= kept->bytes;
    unsynced.erase(unsynced.begin(), kept);
}

bool Outbox::is_stuck() const {
    return is_backlog_full() && sync_wait() >= hanging_after;
}

void Outbox::request_payload(std::vector<Buffer> ancestors, size_t bytes_max) {
    payload_request = ++last_request_id;
    requests.emplace_back(NeedPayload{
        .request_id = *payload_request, .ancestors = std::move(ancestors), .bytes_max = bytes_max});
}

void Outbox::cancel_payload_request() {
    if (payload_request) requests.emplace_back(Cancel{*payload_request});
    payload_request.reset();
}

void Outbox::deliver(Deliver block) {
    delivered = block.position;
    deliveries.emplace_back(std::move(block));
    deliveries.emplace_back(Final{delivered});
}

void Outbox::catch_up(Height upto, NodeId source) {
    constexpr int timeouts_to_wait = 8;
    if (upto <= delivered || (catch_up_again_at && self->now < *catch_up_again_at)) return;
    catch_up_again_at = self->now + timeouts_to_wait * self->election_timeout;
    deliveries.emplace_back(CatchUp{.from = delivered.next(), .upto = upto, .source = source});
}

void Outbox::on_synced(Height position) {
    delivered = position;
    catch_up_again_at.reset();
}

void Outbox::forget_before(Token oldest) {
    hard_state_repeated = true;
    if (oldest - 1 <= forgotten) return;
    forgotten = oldest - 1;
    forget = forgotten;
}

// If the hard state is not on disk yet, it is written (again) before anything is sent. Messages
// stop waiting once its first copy is there. Otherwise, with a disk slower than the heartbeat, each
// message would wait for the copy that the one before has caused.
void Outbox::begin_flush(Instant deadline, Effects& out) {
    if (!hard_state_durable() && !(sends.empty() && sends_after.empty())) {
        hard_state_repeated = true;
        sends.insert(sends.end(), sends_after.begin(), sends_after.end());
        sends_after = std::move(sends);
        sends.clear();
    }
    // If the deadline only moved back, the old timer expires first and is then set again. So there
    // is one timer for each heartbeat instead of one for each message.
    if (!armed_at || *armed_at > deadline) {
        armed_at = deadline;
        out.emplace_back(SetTimer{deadline});
    }
    move_all(sends, out);
    move_all(deliveries, out);
    // After the deliveries: a payload that was just delivered is no ancestor any more. A host that
    // did not know of it yet would put its transactions into the next payload again.
    move_all(requests, out);
}

void Outbox::persist(Buffer record, Effects& out) {
    if (hard_state_changed) hard_state_token = next_token;
    hard_state_changed = hard_state_repeated = false;
    unsynced.push_back({next_token, self->now, std::max(record->size(), record_cost_bytes_min)});
    unsynced_bytes += unsynced.back().bytes;
    out.emplace_back(Persist{.token = next_token, .record = std::move(record)});
    ++next_token;
}

void Outbox::end_flush(Effects& out) {
    move_all(sends_after, out);
    if (forget) out.emplace_back(Forget{*forget});
    forget.reset();
}

}  // namespace holdfast::consensus
