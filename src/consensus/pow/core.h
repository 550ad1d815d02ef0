// The whole state machine behind pow.h: one object in five files. core.cpp has inputs, output and
// the timer. The rest is in choosing.cpp, mining.cpp, syncing.cpp and bodies.cpp.
#pragma once

#include <deque>
#include <map>

#include "base/time.h"
#include "consensus/pow/headers/header.h"
#include "consensus/pow/messages.h"
#include "consensus/pow/pow.h"
#include "consensus/pow/records.h"

namespace holdfast::pow {

// What a node knows of the nodes that it can reach, and what it has requested from them.

/// The longest wait for the first answers after a start.
inline constexpr int introduction_timeouts = 5;

struct Peer {
    Hash32 tip;  ///< the newest block that it is known to have; null: none
    bool requested =
        false;  ///< since the start, it answered a request for headers or let it expire
    std::optional<Instant> headers_due;  ///< when a pending HeadersRequest expires
    bool has_more = false;               ///< more headers, after its tip
    /// What its last answer showed of its chain. Far ahead: its headers do not connect to ours.
    enum class ChainStatus : uint8_t {
        unknown,
        known,
        far_ahead
    } chain_status = ChainStatus::unknown;
    std::optional<Instant> muted_until;
    size_t bodies_requested = 0;  ///< and not received yet
    /// It did not send these bodies, so it is not asked again. True: it answered that it has none.
    std::map<Hash32, bool> lacks;
};

/// A requested body.
struct Fetch {
    NodeId from;
    Instant due;
};

/// Events since the start, good and bad.
struct Counters {
    uint64_t orphans = 0;       ///< announced headers that were not kept: a reason to ask
    uint64_t invalid = 0;       ///< headers that broke a rule
    uint64_t wrong_bodies = 0;  ///< bodies that did not match their header
    uint64_t bad_blocks = 0;    ///< as the ledger found, or too large
    uint64_t wrong_nonces = 0;  ///< from this node's own miner
    uint64_t mined = 0;
    uint64_t reorganisations = 0;
    uint64_t deepest = 0;  ///< the most blocks that one of them took back
};

class Core final : public consensus::Engine {
  public:
    Core(const Config& config, RestoredState restored, consensus::JournalHealth health,
         Instant now);
    void begin(consensus::Effects& out);
    void step(Instant now, consensus::Input input, consensus::Effects& out) override;
    [[nodiscard]] consensus::EngineStatus status() const override;
    [[nodiscard]] NodeId leader() const override { return NodeId{}; }
    [[nodiscard]] consensus::Probe probe() const override;
    [[nodiscard]] std::optional<consensus::Proven> prove(ByteView parent,
                                                         ByteView checkpoint) const override;
    [[nodiscard]] std::vector<std::string> broken_invariants() const;  // inspect.cpp
    [[nodiscard]] const Tree& tree() const { return tree_; }
    [[nodiscard]] const Block& delivered() const { return *delivered_; }

  private:
    // core.cpp: inputs, output, timer
    void on_tick();
    void on_received(NodeId from, const Buffer& bytes);
    void on_durable(consensus::Token token);
    void on_synced(const consensus::Synced& synced);
    void send(NodeId to, const Message& message);
    void flush(consensus::Effects& out);
    void flush_records(consensus::Effects& out);
    void flush_timer(consensus::Effects& out);
    [[nodiscard]] std::string note() const;

    // choosing.cpp: which chain, delivered how far
    void choose();
    bool move_towards(Block& goal);
    void request_check(Block& block);
    void on_checked(const consensus::Checked& checked);
    void put_off(Block& block, WallMillis time_ms);
    void cancel_check();
    void revert_to(Block& fork);
    void deliver(Block& block);
    void advance_final();
    void forget();
    [[nodiscard]] Block* goal();
    [[nodiscard]] Block* best_header();
    [[nodiscard]] U256 work_to_exceed() const;
    [[nodiscard]] bool is_reorganizing();
    [[nodiscard]] bool is_put_off(const Block& block) const;
    [[nodiscard]] bool is_passable(const Block& block) const;

    // mining.cpp
    void drive_mining();
    void on_payload(const consensus::PayloadReady& ready);
    void on_sealed(const consensus::Sealed& sealed);
    void on_admin(const consensus::Admin& admin);
    void cancel_mining();
    void seal();
    [[nodiscard]] bool may_mine();
    [[nodiscard]] bool must_wait();
    [[nodiscard]] bool may_be_left_behind(WallMillis time_ms);
    [[nodiscard]] WallMillis time_min() const;

    // syncing.cpp: headers
    void on_neighbours(const consensus::Neighbours& neighbours);
    void on_announce(NodeId from, const Announce& announce);
    void on_headers_request(NodeId from, const HeadersRequest& request);
    void on_headers(NodeId from, const Headers& headers);
    void on_gap(NodeId from, const Gap& gap);
    void request_headers(NodeId id, Peer& peer, const Block& from);
    void request_from_all_peers();
    void catch_up(Height upto, NodeId source);
    Block* take_header(NodeId from, const Header& header);
    [[nodiscard]] Height first_body() const;
    void announce();
    void announce_to(NodeId id, const Peer& peer);
    void mute(NodeId id);
    void expire_requests();
    [[nodiscard]] Peer* note_peer(NodeId from);
    [[nodiscard]] bool introduced();
    [[nodiscard]] bool is_introduced() const;

    // bodies.cpp
    void fetch();
    void fetch_along(Block& tip);
    void on_bodies_request(NodeId from, const BodiesRequest& request);
    void on_body(NodeId from, const Body& body);
    void on_body_not_found(NodeId from, const BodyNotFound& response);
    enum class Failure : uint8_t { late, refused };
    void fail_fetch(const Hash32& hash, Failure failure);
    void fail_fetches_from(NodeId id);
    void begin_fetch(const Hash32& hash, NodeId source);
    void end_fetch(const Hash32& hash);
    void keep_body(Block& block, Buffer payload);
    enum class Source : uint8_t { found, busy, none };
    Source find_source(const Block& block, NodeId& source) const;
    void give_up(Block& block);
    [[nodiscard]] bool may_have(const Peer& peer, const Block& block) const;

    struct PendingRequest {
        consensus::RequestId request_id;
        Hash32 block;  ///< the one to check, or the one to build upon
    };
    struct Work {
        consensus::RequestId request_id;
        Header header;
        Buffer payload;
    };
    /// The output of a step, in this order.
    struct Output {
        std::vector<consensus::Send> sends;
        consensus::Effects orders;  ///< on the ledger: Revert, Deliver
        consensus::Effects requests;
        std::vector<Hash32> blocks;  ///< to be written
        bool final_moved = false;
        std::optional<consensus::Token> forget;
    };
    /// The wall clock was at least this late, less the host's tolerance: a block was not too early.
    struct ClockFloor {
        Instant at;
        WallMillis time_ms = 0;
    };

    Config config_;
    Tree tree_;
    Instant now_;
    std::string journal_note_;
    std::string miner_note_;
    Counters counters_;

    // durability
    consensus::Token next_token_;
    consensus::Token forgotten_;
    std::deque<std::pair<consensus::Token, Hash32>> writing_;

    // choosing
    Block* delivered_ = nullptr;
    Instant delivered_at_;
    bool changed_ = true;    ///< since the last choice of a chain
    Height reported_final_;  ///< since the start
    std::optional<PendingRequest> checking_;
    std::optional<ClockFloor> clock_;
    std::optional<Instant> due_at_;  ///< when the next block that was put off is due

    // mining
    consensus::RequestId last_request_id_;
    bool mines_ = false;
    std::optional<PendingRequest> need_;
    std::optional<Work> work_;
    Hash32 own_;                        ///< the last block sealed here
    Hash32 refused_on_;                 ///< a payload on top of this block was of no use
    std::optional<Instant> old_since_;  ///< since then, the newest block here is old
    Instant refresh_at_;
    std::optional<Instant> mine_at_;  ///< not before: others first need the last blocks

    // peers
    std::map<NodeId, Peer> peers_;
    std::map<Hash32, Fetch> fetches_;
    Instant began_at_;
    bool introduced_ = false;  ///< enough neighbours were asked since the start
    Instant announce_at_;
    Hash32 announced_;
    std::optional<Instant> catch_up_again_at_;

    Output out_;  ///< of this step
    std::optional<Instant> armed_at_;
};

}  // namespace holdfast::pow
