// Carries out effects, and commits records in groups: while one group is synced, the next one
// fills.
#include "node/engine_host.h"

#include "base/check.h"
#include "node/shared/deadlines.h"

namespace holdfast::node {

using consensus::Deliver;
using consensus::Effect;
using consensus::Effects;
using consensus::Final;
using consensus::Persist;
using consensus::Revert;
using consensus::Token;

void EngineHost::start(std::unique_ptr<consensus::Engine> engine, Effects effects, Height applied,
                       std::optional<Height> final) {
    engine_ = std::move(engine);
    delivered_ = applied;
    final_ = final.value_or(applied);
    may_revert_ = final.has_value();
    stepping_ = true;
    carry_out(std::move(effects));
    stepping_ = false;
    drain();
}

void EngineHost::step(consensus::Input input) {
    if (stopped_ || (paused_ && std::holds_alternative<consensus::Received>(input))) return;
    inputs_.push_back(std::move(input));
    drain();
}

// The new position comes before all waiting inputs: the answers among them are to earlier
// questions.
void EngineHost::resume(consensus::Synced synced) {
    CHECK(paused_, "host: resumed twice");
    paused_ = false;
    inputs_.emplace_front(std::move(synced));
    drain();
}

// For the engine, blocks from peers count as delivered.
void EngineHost::note_synced(const consensus::Synced& synced) {
    if (may_revert_) {
        delivered_ = synced.position;
        return;
    }
    delivered_ = std::max(delivered_, synced.position);
    final_ = std::max(final_, synced.position);
}

void EngineHost::drain() {
    if (stepping_ || paused_ || !engine_) return;
    stepping_ = true;
    while (!inputs_.empty() && !stopped_ && !paused_) {
        auto next = std::move(inputs_.front());
        inputs_.pop_front();
        if (const auto* synced = std::get_if<consensus::Synced>(&next)) note_synced(*synced);
        Effects effects;
        engine_->step(clock_.now(), std::move(next), effects);
        carry_out(std::move(effects));
    }
    stepping_ = false;
}

std::optional<Instant> EngineHost::deadline() const {
    return earliest_of({paused_ ? std::nullopt : timer_, delayed_until_});
}

void EngineHost::on_tick() {
    if (delayed_until_ && clock_.now() >= *delayed_until_) send_delayed(std::nullopt);
    if (paused_ || !timer_ || clock_.now() < *timer_) return;
    timer_.reset();
    step(consensus::Tick{});
}

void EngineHost::carry_out(Effects effects) {
    // The disk starts first, so that it works while the other effects are carried out.
    for (const Effect& effect : effects)
        if (const auto* record = std::get_if<Persist>(&effect)) persist(*record);
    write_group();
    Token barrier = durable_;
    for (Effect& effect : effects) {
        if (stopped_) return;
        if (const auto* record = std::get_if<Persist>(&effect)) {
            barrier = record->token;
            continue;
        }
        Token after = barrier;
        const bool ordered = is_ordered(effect);
        if (ordered && held_ordered_ > 0 && last_ordered_after_ > after)
            after = last_ordered_after_;
        if (after <= durable_) {
            carry_out_one(effect);
            continue;
        }
        if (ordered) {
            ++held_ordered_;
            last_ordered_after_ = after;
        }
        // Effects arrive by ascending token, so this nearly always appends.
        auto place = held_.end();
        while (place != held_.begin() && std::prev(place)->after > after) --place;
        held_.insert(place, DeferredEffect{after, std::move(effect)});
    }
}

void EngineHost::persist(Persist effect) {
    CHECK(effect.token > persisted_, "engine: journal tokens must strictly increase");
    CHECK(effect.record && effect.record->size() <= journal::record_bytes_max,
          "engine: a journal record is missing or too large");
    persisted_ = effect.token;
    if (waiting_.empty()) waiting_since_ = clock_.now();
    waiting_.push_back(std::move(effect));
}

Duration EngineHost::journal_wait() const {
    if (in_flight_ > 0) return clock_.now() - in_flight_since_;
    return waiting_.empty() ? Duration{} : clock_.now() - waiting_since_;
}

void EngineHost::write_group() {
    if (in_flight_ > 0 || waiting_.empty() || stopped_) return;
    auto group = std::make_shared<std::vector<Persist>>(std::move(waiting_));
    waiting_.clear();
    in_flight_ = group->size();
    in_flight_since_ = waiting_since_;
    auto journal_bytes = std::make_shared<uint64_t>(0);
    lanes_.run(
        env::Lane::journal,
        [this, group, journal_bytes] {
            journal_.append_group(*group);
            *journal_bytes = journal_.size_bytes();
        },
        [this, group, journal_bytes, began = clock_.now()] {
            sync_times_.add(clock_.now() - began);
            records_ += group->size();
            ++syncs_;
            journal_bytes_ = *journal_bytes;
            in_flight_ = 0;
            on_durable(group->back().token);
        });
}

void EngineHost::on_durable(Token token) {
    if (stopped_) return;
    CHECK(token > durable_, "host: durability went backwards");
    durable_ = token;
    // The next group is written first, since the effects after it wait for the disk.
    write_group();
    stepping_ = true;  // new inputs wait until all released effects are carried out
    while (!held_.empty() && held_.front().after <= durable_ && !stopped_) {
        Effect effect = std::move(held_.front().effect);
        held_.pop_front();
        if (is_ordered(effect)) --held_ordered_;
        carry_out_one(effect);
    }
    stepping_ = false;
    step(consensus::Durable{token});
}

void EngineHost::note_deliver(const Deliver& effect) {
    CHECK(effect.position == delivered_.next(), "engine: delivery skipped or repeated a position");
    CHECK(effect.payload != nullptr, "engine: delivered no payload");
    delivered_ = effect.position;
}

void EngineHost::note_final(const Final& effect) {
    CHECK(effect.upto >= final_, "engine: finality went backwards");
    CHECK(effect.upto <= delivered_, "engine: final beyond what was delivered");
    final_ = effect.upto;
}

void EngineHost::note_revert(const Revert& effect) {
    CHECK(may_revert_, "engine: reverts, but did not say that it may");
    CHECK(effect.above >= final_, "engine: rolls back what is final");
    CHECK(effect.above < delivered_, "engine: rolls back nothing");
    delivered_ = effect.above;
}

void EngineHost::carry_out_one(const Effect& effect) {
    CHECK(!std::holds_alternative<Persist>(effect), "host: a Persist was held");
    if (const auto* timer = std::get_if<consensus::SetTimer>(&effect)) {
        timer_ = timer->at;
        return;
    }
    if (const auto* message = std::get_if<consensus::Send>(&effect)) return send(*message);
    if (const auto* delivered = std::get_if<Deliver>(&effect)) note_deliver(*delivered);
    if (const auto* final = std::get_if<Final>(&effect)) note_final(*final);
    if (const auto* revert = std::get_if<Revert>(&effect)) note_revert(*revert);
    client_.on_effect(effect);
}

// A packet costs both nodes far more than a small message in it. Messages keep their order.
void EngineHost::send(const consensus::Send& message) {
    constexpr size_t delayed_max = 256;
    if (message.delay_max > Duration{} && delayed_.size() < delayed_max) {
        delayed_.push_back(message);
        delayed_until_ = earliest_of({delayed_until_, clock_.now() + message.delay_max});
        return;
    }
    send_delayed(message.to);
    client_.on_effect(message);
}

void EngineHost::send_delayed(std::optional<NodeId> to) {
    const auto is_due = [to](const consensus::Send& one) { return !to || one.to == to; };
    for (const consensus::Send& one : delayed_)
        if (is_due(one) && !stopped_) client_.on_effect(one);
    std::erase_if(delayed_, is_due);
    if (delayed_.empty()) delayed_until_.reset();
}

void EngineHost::forget(Token upto) {
    lanes_.run(env::Lane::journal, [this, upto] { journal_.forget(upto); }, [] {});
}

}  // namespace holdfast::node
