// Serves blocks and snapshots to peers that are behind. Each reply has a bounded size, and is read
// on the bulk lane, so that serving does not delay this node's own blocks.
#pragma once

#include <functional>

#include "node/shared/context.h"

namespace holdfast::node {

/// Returns as many of these blocks as fit into one reply. It stops at the first block that this
/// store lacks.
std::vector<SyncBlock> read_sync_blocks(const ledger::LedgerView& reader, Height from, Height upto);

class SyncServer {
  public:
    explicit SyncServer(const Context& context) : context_(context) {}

    void on_blocks_request(NodeId from, const BlocksRequest& request);
    void on_snapshot_request(NodeId from);
    void on_history_request(NodeId from, const HistoryRequest& request);
    void on_chunk_request(NodeId from, const ChunkRequest& request);
    void on_earlier_request(NodeId from, const EarlierRequest& request);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;
    /// Requests of followers are refused from here on, which keeps the other half for members.
    [[nodiscard]] bool is_half_busy() const { return jobs_ >= jobs_max / 2; }

  private:
    /// The offer to one peer, and a view of the store at the offered block. All chunks are read
    /// from that view, so they belong to one state although this node executes further blocks.
    struct PinnedSnapshot {
        SnapshotOffer offer;
        std::shared_ptr<const ledger::LedgerView> reader;
        Instant taken_at, expires;
        /// The last chunk was sent. The view stays until it expires, since that chunk may be lost.
        /// But another request for a snapshot gets a new offer.
        bool is_sent = false;
    };
    [[nodiscard]] bool still_of_use(const PinnedSnapshot& held) const;
    /// Sends the result of `read`, which runs on the bulk lane. If too many jobs wait there, the
    /// peer gets no reply.
    void respond(NodeId from, std::function<Buffer()> read);
    /// A snapshot is released after this time without a request from its peer.
    static constexpr Duration held_for = 30s;
    /// An observer loses its snapshot after this time even if it keeps fetching, because a pinned
    /// view keeps the store from freeing space.
    static constexpr Duration held_for_observer_max = 6h;
    static constexpr size_t jobs_max = 64;

    const Context& context_;
    /// At most one snapshot for each peer. Each has a block in its offer, and a reader.
    std::map<NodeId, PinnedSnapshot> held_;
    /// Replies that are being read on the bulk lane. Above `jobs_max`, requests are dropped, and
    /// their peers repeat them.
    size_t jobs_ = 0;
};

}  // namespace holdfast::node
