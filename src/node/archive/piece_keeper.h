// This node's pieces of the archive. It writes them before their blocks leave the store, checks
// them now and then, and fetches missing ones. It deletes a piece that belongs to another member by
// now, as soon as that member has it. Blocks are deleted when all keepers have confirmed their
// pieces.
//
// A copy is deleted only if all pieces have a keeper, each keeper has confirmed its pieces, and the
// range can be rebuilt without any one of these members. So no placement, however few members have
// capacity, leaves a range on a single machine.
//
// As long as the blocks are here, all their pieces are too: they are cut on request.
#pragma once

#include <set>

#include "archive/range.h"
#include "node/archive/piece_challenges.h"
#include "node/archive/range_gather.h"

namespace holdfast::node {

class PieceKeeper {
  public:
    /// Runs on the execution lane: deletes the blocks below, but not the index of their
    /// transactions.
    using Forget = std::function<void(Height keep_from)>;

    PieceKeeper(const Context& context, ArchiveMap& map, PieceFetch& fetch, RangeGather& gather,
                PieceChallenges& challenges, Forget forget)
        : context_(context),
          map_(map),
          fetch_(fetch),
          gather_(gather),
          challenges_(challenges),
          forget_(std::move(forget)) {}

    /// Call it again when files or blocks may have been added or deleted.
    void start();
    void on_kept(NodeId from, PieceInventory& inventory) {
        inventories_.insert_or_assign(from, std::move(inventory));
    }
    void on_request(NodeId from, const PieceRequest& request);
    void on_challenge(NodeId from, const PieceChallenge& challenge);
    /// The map is up to date.
    void on_look();

    struct AssignedPiece {
        PieceId id;
        Hash32 name;
    };
    enum class Saved : uint8_t { all, unreadable, no_space };  ///< the worst result of all pieces
    /// The work for a lane before the blocks below are deleted: it writes this node's pieces of
    /// them.
    struct Saving {
        std::vector<AssignedPiece> pieces;
        bool is_needed = false;  ///< there are pieces to write
        std::function<Saved()> run;
    };
    [[nodiscard]] Saving saving(Height below);
    /// For a node that keeps a fixed number of blocks: it deletes those below the result, which is
    /// lower than `below` if other members cannot rebuild what is between.
    [[nodiscard]] Height prunable_below(Height below);
    /// Blocks below are about to be deleted, so this node no longer counts on them. Height 0: they
    /// stay after all.
    void leave(Height below) { leaving_ = below; }
    /// The same for all blocks, while a snapshot may replace them.
    void set_replacing(bool is_replacing) { is_replacing_ = is_replacing; }

    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return next_repair_; }
    [[nodiscard]] ArchiveStatus status() const;

  private:
    enum class PieceState : uint8_t {
        unknown,
        nothing,
        all,
        lacking
    };  ///< which of its own pieces are files
    void see_where_blocks_begin(const ledger::LedgerView& reader);
    void count_losses();
    void examine();
    void examine(uint64_t range);
    void learn_manifests();
    void learned(const std::optional<archive::Manifest>& manifest);
    void work_out_manifest(const ArchiveMap::Range& range);
    void flush_what_is_claimed();
    void announce();
    void repair();
    void write_missing(uint64_t range, const std::vector<AssignedPiece>& lacking,
                       const Buffer& from);
    void let_go();
    void forget_blocks();
    void look_at_files();
    void lost(const Hash32& name);
    /// On the bulk lane; null: the piece is not here.
    [[nodiscard]] const Bytes* piece_at_hand(const PieceId& id);
    /// `fill` gets the piece, on the bulk lane. Without a piece, the reply is sent as it is.
    template <class Reply, class Fill>
    void serve(NodeId to, const Reply& reply, Fill fill);
    [[nodiscard]] std::vector<AssignedPiece> own_pieces(uint64_t range) const;
    [[nodiscard]] bool is_here(const ArchiveMap::Range& range) const {
        return range.sealed.from >= lowest_ && range.sealed.upto <= context_.head.number;
    }
    [[nodiscard]] bool keeps(uint64_t range) const;
    [[nodiscard]] bool is_kept(uint64_t range, NodeId by) const;
    /// A keeper that has not confirmed its pieces; null id: there is none.
    [[nodiscard]] NodeId waits_for(const ArchiveMap::Range& range) const;
    /// Each member once for each piece that it has confirmed.
    [[nodiscard]] std::vector<NodeId> holders_of(const ArchiveMap::Range& range) const;
    /// Whether this node's copy is no longer needed.
    [[nodiscard]] bool may_let_go(const ArchiveMap::Range& range) const;

    const Context& context_;
    ArchiveMap& map_;
    PieceFetch& fetch_;
    RangeGather& gather_;
    PieceChallenges& challenges_;
    Forget forget_;
    Height lowest_;
    Height leaving_;  ///< blocks below are being deleted; 0: none are
    Height flushed_;  ///< blocks up to here are on disk
    bool is_flushing_ = false;
    std::map<Hash32, uint64_t> files_;   ///< with the range of each, if it is known
    std::set<Hash32> unreadable_;        ///< they count again once they are rewritten
    std::vector<PieceState> have_;       ///< by range
    uint64_t placement_ = 0;             ///< the one of `have_`
    size_t reset_ = 0;                   ///< so many ranges since that changed
    bool is_examined_ = false;           ///< all ranges are examined
    std::vector<AssignedPiece> others_;  ///< files that belong to other members by now
    std::map<NodeId, PieceInventory> inventories_;
    Bytes announced_;
    Instant announce_at_;
    Instant repair_began_;
    std::optional<Instant> next_repair_;  ///< a piece is missing
    uint64_t repair_from_ = 0;            ///< the next range
    bool is_listed_ = false, is_learning_ = false, is_repairing_ = false, is_forgetting_ = false,
         is_looking_ = false, is_replacing_ = false;
    Hash32 looked_at_;           ///< the last file
    ArchiveStatus counted_;      ///< for `status`
    size_t counted_ranges_ = 0;  ///< when this was counted
    Instant count_at_;
    std::pair<Hash32, Bytes> served_;  ///< belongs to the bulk lane: the last requested piece
    size_t requests_ = 0;
};

}  // namespace holdfast::node
