// One payload is in flight at a time, and meanwhile transactions gather for the next one. A payload
// takes as long as a transaction on the shared ledger, and holds a thousand transfers.
#include "private/engine/private_engine.h"

#include <algorithm>
#include <map>

#include "base/overload.h"
#include "base/sometimes.h"
#include "private/engine/messages.h"

namespace holdfast::private_engine {
namespace {

using consensus::Effects;
using consensus::ReadId;
using consensus::RequestId;

/// A post is repeated after this time, since an overloaded node may drop messages to the group
/// client.
constexpr Duration repeat_after = 5s;
constexpr Duration follow_pause = 1s;
/// A linearizable read is refused after this time.
constexpr Duration read_timeout = 5s;
/// Between the turns of two members to post an empty payload.
constexpr Duration turn = 2s;
/// Clients that wait for confirmations wait for blocks on top of their own. So after one with
/// transactions, empty ones follow: the first after this time, and each after twice as long.
constexpr Duration first_interval = 1s;
/// An encoded payload without transactions has this size, and each begins with its time.
constexpr size_t empty_payload_bytes = 32, time_bytes = 8;

bool is_same_but_for_time(ByteView one, ByteView other) {
    return one.size() == other.size() && one.size() >= time_bytes &&
           equal(one.subspan(time_bytes), other.subspan(time_bytes));
}

class Engine final : public consensus::Engine {
  public:
    Engine(const Config& config, const consensus::Base& base, Instant now)
        : config_(config),
          at_(base.applied),
          checkpoint_(base.checkpoint),
          members_(base.members),
          moved_at_(now),
          used_at_(now - config.empty_interval) {}

    void start(Instant now, Effects& out) {
        follow(now, out);
        request_payload(out);
        arm(out);
    }

    void step(Instant now, consensus::Input input, Effects& out) override {
        std::visit(Overload{
                       [&](consensus::Received& it) { on_received(now, it, out); },
                       [&](consensus::PayloadReady& it) { on_payload(now, it, out); },
                       [&](const consensus::Read& it) { on_read(now, it.id, out); },
                       [&](const consensus::MembersChanged& it) {
                           members_ = it.members;
                           put_off_the_empty_one();
                       },
                       [&](const consensus::TimingChanged& it) {
                           config_.empty_interval = it.empty_interval;
                       },
                       [&](const consensus::Synced& it) {
                           at_ = it.position;
                           checkpoint_ = it.checkpoint;
                           members_ = it.members;
                           follow(now, out);
                       },
                       [&](const auto&) {},
                   },
                   input);
        on_time(now, out);
        arm(out);
    }

    [[nodiscard]] consensus::EngineStatus status() const override {
        using State = Condition::State;
        return {.role = condition_.state == State::current  ? has_vote() ? "member" : "listener"
                        : condition_.state == State::behind ? "catching up"
                                                            : "cut off",
                .leader =
                    condition_.state == State::current ? std::optional(config_.self) : std::nullopt,
                .final = at_,
                .last = at_,
                .members_epoch = members_.epoch,
                .note = condition_.note};
    }

    [[nodiscard]] consensus::Probe probe() const override {
        return {{"final", at_.value}, {"posts", posts_}, {"reads", reads_.size()}};
    }

  private:
    struct Posted {
        uint64_t number = 0;
        Buffer payload;
        Instant last_sent_at;
    };
    struct Empty {
        Buffer payload;
        Instant due;
    };

    void send_to_shared(const ToShared& message, Effects& out) const {
        out.emplace_back(consensus::Send{.to = shared_ledger, .bytes = encode(message)});
    }

    void follow(Instant now, Effects& out) {
        followed_at_ = now;
        send_to_shared(Follow{.height = at_, .checkpoint = checkpoint_}, out);
    }

    void request_payload(Effects& out, size_t bytes_max = payload_bytes_max) {
        payload_request_ = payload_request_.next();
        out.emplace_back(consensus::NeedPayload{.request_id = payload_request_,
                                                .ancestors = {},
                                                .bytes_max = bytes_max,
                                                .time_min_ms = 0});
    }

    // ----------------------------------------------------------------- to the shared ledger

    void on_payload(Instant now, consensus::PayloadReady& it, Effects& out) {
        if (it.request_id != payload_request_) return;
        if (it.payload->size() > empty_payload_bytes) return post(now, std::move(it.payload), out);
        // Not yet: transactions may come, and one empty payload is enough for all members.
        if (const auto due = turn_of_an_empty_one())
            empty_ = Empty{.payload = std::move(it.payload), .due = *due};
        request_payload(out);
    }

    void post(Instant now, Buffer payload, Effects& out) {
        empty_.reset();
        posted_ = Posted{.number = ++posts_, .payload = std::move(payload), .last_sent_at = now};
        send_to_shared(Post{.number = posted_->number, .payload = posted_->payload}, out);
    }

    [[nodiscard]] bool has_vote() const { return turn_of_an_empty_one().has_value(); }

    /// Null: this node is no member, or an auditor.
    [[nodiscard]] std::optional<Instant> turn_of_an_empty_one() const {
        const auto place = std::ranges::find(members_.voters, config_.self, &consensus::Voter::id);
        if (place == members_.voters.end() || place->weight == 0) return std::nullopt;
        const Duration interval =
            std::min(config_.empty_interval, std::max(first_interval, moved_at_ - used_at_));
        return moved_at_ + interval + (place - members_.voters.begin()) * turn;
    }

    void put_off_the_empty_one() {
        if (!empty_) return;
        if (const auto due = turn_of_an_empty_one())
            empty_->due = *due;
        else
            empty_.reset();
    }

    void on_read(Instant now, ReadId id, Effects& out) {
        if (condition_.state == Condition::State::silent) {
            out.emplace_back(consensus::ReadRefused{.id = id, .why = condition_.note});
            return;
        }
        reads_.emplace(id, now);
        send_to_shared(ReadBarrier{id}, out);
    }

    // --------------------------------------------------------------- from the shared ledger

    void on_received(Instant now, const consensus::Received& it, Effects& out) {
        if (it.from != shared_ledger) return;
        auto message = decode_from_shared(*it.bytes);
        if (!message) return;
        std::visit(Overload{
                       [&](Ordered& one) { on_ordered(now, one, out); },
                       [&](const Reached& one) { on_reached(now, one, out); },
                       [&](const TooLarge& one) { on_too_large(one, out); },
                       [&](Condition& one) {
                           condition_ = std::move(one);
                           if (condition_.checkpoint != checkpoint_) return follow_again(now, out);
                           for (const auto& [id, since] : reads_)
                               if (now >= since + follow_pause)
                                   send_to_shared(ReadBarrier{id}, out);
                       },
                   },
                   *message);
    }

    void on_reached(Instant now, const Reached& one, Effects& out) {
        if (!reads_.contains(one.read)) return;
        if (one.checkpoint != checkpoint_)
            return follow_again(now, out);  // a payload before it was lost
        reads_.erase(one.read);
        out.emplace_back(consensus::ReadAt{.id = one.read, .height = at_});
    }

    // The limit applies only to the next payload, since the shared ledger may raise it at any time.
    void on_too_large(const TooLarge& one, Effects& out) {
        if (!posted_ || posted_->number != one.number) return;
        posted_.reset();
        request_payload(
            out, std::clamp<size_t>(one.bytes_max, empty_payload_bytes + 1, payload_bytes_max));
    }

    void on_ordered(Instant now, Ordered& one, Effects& out) {
        if (one.after != checkpoint_) return follow_again(now, out);
        const bool is_posted = posted_ && one.proposer == config_.self &&
                               is_same_but_for_time(*one.payload, *posted_->payload);
        at_ = at_.next();
        checkpoint_ = one.checkpoint;
        moved_at_ = now;
        if (one.payload->size() > empty_payload_bytes) used_at_ = now;
        put_off_the_empty_one();
        out.emplace_back(consensus::Deliver{.position = at_,
                                            .payload = std::move(one.payload),
                                            .origin = {.proposer = one.proposer},
                                            .checkpoint = std::move(one.checkpoint)});
        out.emplace_back(consensus::Final{at_});
        if (!is_posted) return;
        posted_.reset();
        request_payload(out);
    }

    // The messages that are already in flight will not fit either. So the engine sends one Follow,
    // and not one for each of them.
    void follow_again(Instant now, Effects& out) {
        if (now < followed_at_ + follow_pause) return;
        HF_SOMETIMES("hosted.follows_again");
        follow(now, out);
    }

    // --------------------------------------------------------------------------------- time

    void on_time(Instant now, Effects& out) {
        if (posted_ && now >= posted_->last_sent_at + repeat_after) {
            posted_->last_sent_at = now;
            send_to_shared(Post{.number = posted_->number, .payload = posted_->payload}, out);
        }
        if (empty_ && !posted_ && !condition_.wants_no_empty && now >= empty_->due) {
            out.emplace_back(consensus::Cancel{payload_request_});
            post(now, std::move(empty_->payload), out);
        }
        std::erase_if(reads_, [&](const auto& read) {
            if (now < read.second + read_timeout) return false;
            out.emplace_back(consensus::ReadRefused{
                .id = read.first, .why = "the shared ledger has not said yet how far it is"});
            return true;
        });
    }

    void arm(Effects& out) {
        std::optional<Instant> next;
        const auto consider = [&next](Instant at) { next = next ? std::min(*next, at) : at; };
        if (posted_) consider(posted_->last_sent_at + repeat_after);
        if (empty_ && !condition_.wants_no_empty) consider(empty_->due);
        for (const auto& [id, since] : reads_) consider(since + read_timeout);
        if (!next || next == armed_) return;
        armed_ = next;
        out.emplace_back(consensus::SetTimer{*next});
    }

    Config config_;
    Height at_;  ///< delivered up to here
    /// The checkpoint of block `at_`. A payload is delivered only if it names this as the one
    /// before it, so none is skipped or delivered twice.
    Bytes checkpoint_;
    consensus::Members members_;
    Instant moved_at_;     ///< when a payload was last delivered
    Instant used_at_;      ///< when a payload with transactions was last delivered
    Instant followed_at_;  ///< when Follow was last sent
    Condition condition_{.state = Condition::State::behind,
                         .checkpoint = {},
                         .note = "the shared ledger has not said yet how far it is"};
    RequestId payload_request_;  ///< the newest request; replies to older ones are ignored
    uint64_t posts_ = 0;
    /// This node's payload in flight. No other is requested until it comes back in order, or is
    /// refused as too large. It is not stored, so a node that starts again does not repeat it.
    std::optional<Posted> posted_;
    /// An empty payload that waits for this member's turn. Each delivered payload postpones it, so
    /// on an idle ledger only the first running member posts one.
    std::optional<Empty> empty_;
    std::map<ReadId, Instant> reads_;  ///< linearizable reads that wait, with their start
    std::optional<Instant> armed_;     ///< the last timer that was requested
};

}  // namespace

std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           Instant now, consensus::Effects& out) {
    auto engine = std::make_unique<Engine>(config, base, now);
    engine->start(now, out);
    return engine;
}

}  // namespace holdfast::private_engine
