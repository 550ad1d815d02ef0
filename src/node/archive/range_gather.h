// Restores a full range from as many pieces as that takes: those that are here, and the missing
// ones from peers.
#pragma once

#include "node/archive/archive_map.h"
#include "node/archive/piece_fetch.h"

namespace holdfast::node {

class RangeGather {
  public:
    /// Called on the node's thread; null: too few pieces are available now.
    using Done = std::function<void(const Buffer& whole)>;

    RangeGather(const Context& context, const ArchiveMap& map, PieceFetch& fetch)
        : context_(context), map_(map), fetch_(fetch) {}

    void begin(uint64_t range, Done done);
    /// The peers to ask for a piece, of those that this node hears: its keeper first, then the
    /// others, since they may have the blocks.
    [[nodiscard]] std::vector<NodeId> sources(const PieceId& id) const;
    [[nodiscard]] size_t under_way() const { return jobs_.size(); }

  private:
    struct Job {
        archive::Manifest manifest;
        std::vector<std::optional<Bytes>> pieces;
        size_t there = 0, requested = 0, next = 0;
        Buffer whole;
        std::vector<Done> done;
    };
    void request_more(uint64_t range);
    void on_piece(const PieceId& id, const Buffer& piece);
    void join(uint64_t range);
    void finish(uint64_t range, const Buffer& whole);

    const Context& context_;
    const ArchiveMap& map_;
    PieceFetch& fetch_;
    std::map<uint64_t, std::shared_ptr<Job>> jobs_;
};

}  // namespace holdfast::node
