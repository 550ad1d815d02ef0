// One node's part in the archive of old blocks, which is in pieces on many nodes. There is one if
// members sign blocks, and if the rules know it.
#pragma once

#include "node/archive/earlier_blocks.h"
#include "node/archive/index_backfill.h"
#include "node/archive/piece_keeper.h"
#include "node/archive/sealer.h"

namespace holdfast::node {

class Archive {
  public:
    Archive(const Context& context, Payer& payer, PieceKeeper::Forget forget,
            EarlierBlocks::IsFetching is_fetching);

    void start();
    void on_message(NodeId from, const SealVote& vote) { sealer_.on_message(from, vote); }
    void on_kept(NodeId from, PieceInventory& inventory) { keeper_.on_kept(from, inventory); }
    void on_request(NodeId from, const PieceRequest& it) { keeper_.on_request(from, it); }
    void on_reply(NodeId from, PieceReply& reply) { fetch_.on_reply(from, reply); }
    void on_challenge(NodeId from, const PieceChallenge& it) { keeper_.on_challenge(from, it); }
    void on_response(NodeId from, const ChallengeReply& it) { challenges_.on_response(from, it); }
    void on_earlier(NodeId from, EarlierReply& reply) { earlier_.on_reply(from, reply); }
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

    /// The range with this block, as archive::decode_range takes it. Errors: errc::not_archived,
    /// errc::out_of_reach.
    using OnRange = std::function<void(Result<Buffer>)>;
    void fetch_range(Height height, const OnRange& done);
    /// This node keeps no blocks below. `then` gets those that may be deleted now: the archive does
    /// not need them, and this node's pieces of them are written.
    void before_prune(Height below, const std::function<void(Height from)>& then);
    /// Writes this node's pieces of the blocks below, on a lane, before a snapshot replaces these
    /// blocks. False: there is no space. Unreadable blocks do not delay a snapshot.
    [[nodiscard]] std::function<bool()> saving(Height below) {
        keeper_.set_replacing(true);
        return [run = keeper_.saving(below).run] { return run() != PieceKeeper::Saved::no_space; };
    }
    /// After each `saving`, whether the snapshot was installed or not.
    void on_import_ended() { keeper_.set_replacing(false); }
    /// The ledger was replaced by a snapshot.
    void on_jumped();
    [[nodiscard]] ArchiveStatus status() const;

  private:
    void look();
    [[nodiscard]] Instant next_look() const;
    [[nodiscard]] bool is_on() const {
        return context_.rules.accepts_member_reports() && context_.genesis.traits().members_vote;
    }

    const Context& context_;
    ArchiveMap map_;
    PieceFetch fetch_;
    RangeGather gather_;
    PieceChallenges challenges_;
    Sealer sealer_;
    PieceKeeper keeper_;
    IndexBackfill places_;
    EarlierBlocks earlier_;
    Instant looked_at_, keep_at_;
    bool is_followed_ = true;  ///< the map is up to date with the ledger
};

}  // namespace holdfast::node
