// Answers the engine's request for a payload: at once if there are transactions, with an empty one
// after a while if there are none, and not at all while a new block would do harm. It also
// reports to the engine when this node's execution is behind that of the other members.
#pragma once

#include <functional>

#include "node/engine_host.h"
#include "node/intake.h"
#include "node/payloads.h"
#include "node/pipeline.h"
#include "node/shared/context.h"

namespace holdfast::node {

class Proposer {
  public:
    struct Hooks {
        /// Finality::is_busy.
        std::function<bool(size_t done_elsewhere)> busy;
        /// Finality::hold.
        std::function<std::string()> hold;
        /// Before the engine gets a new payload.
        std::function<void(const KnownPayload&)> proposed;
        /// Readiness::members_at.
        std::function<Height()> others_at = [] { return Height{}; };
    };

    Proposer(const Context& context, Payloads& payloads, EngineHost& host, Intake& intake,
             const Pipeline& pipeline, Hooks hooks);

    void on_need_payload(const consensus::NeedPayload& request);
    void on_cancel(consensus::RequestId request_id);
    /// This payload is no longer in flight.
    void on_executed(const KnownPayload& payload);
    /// Something changed: a transaction arrived, a member executed a block, time passed.
    void poke();
    /// None while `busy`: the part that ends it calls `poke`.
    [[nodiscard]] std::optional<Instant> deadline() const;
    [[nodiscard]] bool has_request() const { return payload_request_.has_value(); }
    /// Why a request waits; empty if none does.
    [[nodiscard]] const std::string& holding() const { return holding_; }

  private:
    [[nodiscard]] bool is_far_behind(Height others_at);
    void report_lag(Height others_at);
    /// When the request is answered, even with an empty payload.
    [[nodiscard]] Instant due() const;
    [[nodiscard]] std::vector<std::shared_ptr<KnownPayload>> on_their_way();
    [[nodiscard]] bool is_worth_it(size_t fresh, size_t under_way) const;
    [[nodiscard]] Instant gathering_end(size_t under_way) const;
    [[nodiscard]] Duration notice_delay(const KnownPayload& payload) const;
    [[nodiscard]] size_t transaction_bytes_max() const;
    void respond(std::vector<TransactionPtr> transactions);

    const Context& context_;
    Payloads& payloads_;
    EngineHost& host_;
    Intake& intake_;
    const Pipeline& pipeline_;
    Hooks hooks_;
    std::optional<consensus::NeedPayload> payload_request_;
    std::optional<Instant> requested_at_;
    /// Transactions wait for others until then, unless a block is being executed.
    std::optional<Instant> gathering_until_;
    size_t usual_ = 0;     ///< transactions in the larger ones of the last blocks
    Buffer worked_on_;     ///< with proof of work: the newest payload
    Instant quiet_since_;  ///< neither proposed nor executed anything since
    std::string holding_;
    std::optional<Instant> behind_since_;  ///< busy with blocks that other members have executed
    Instant busy_at_;                      ///< the last time
    /// The first blocks of the pipeline that other members have executed. No payload waits for
    /// those, or the whole ledger would be as slow as its leader.
    size_t done_elsewhere_ = 0;
    bool has_reported_lag_ = false;
};

}  // namespace holdfast::node
