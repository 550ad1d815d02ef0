// Fetches the blocks below a snapshot from peers, the highest first, down to those in the archive.
// A node without them can neither serve them nor seal the next range. Peers need no trust: the
// block above names the hash of each.
#pragma once

#include <map>

#include "ledger/history/pruning.h"
#include "node/archive/archive_map.h"
#include "node/shared/reply_watch.h"

namespace holdfast::node {

class EarlierBlocks {
  public:
    /// Whether newer blocks are being fetched, which matter more.
    using IsFetching = std::function<bool()>;

    EarlierBlocks(const Context& context, const ArchiveMap& map, IsFetching is_fetching)
        : context_(context), map_(map), is_fetching_(std::move(is_fetching)), watch_(context) {}

    /// Call it again when the ledger's lowest block may have changed.
    void start();
    void on_reply(NodeId from, EarlierReply& reply);
    /// The map is up to date.
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

  private:
    struct Fetched {
        Height from, upto;  ///< the blocks that are needed
        Bytes bytes;
        std::optional<ledger::EarlierBlocks> good;
        bool is_outdated = false;  ///< the ledger's lowest block has changed
        std::string error;
    };
    void look();
    void send_request();
    void pass_over();
    void check();
    void on_checked(const std::shared_ptr<Fetched>& fetched);
    [[nodiscard]] NodeId next_source();
    [[nodiscard]] Height archived() const {
        return map_.ranges().empty() ? context_.genesis.first() : map_.ranges().back().sealed.upto;
    }

    const Context& context_;
    const ArchiveMap& map_;
    IsFetching is_fetching_;
    ReplyWatch watch_;
    ReplyWatch::Request request_;
    bool is_lacking_ = false;          ///< as far as is known
    bool is_logged_ = false;           ///< it was logged
    bool is_busy_ = false;             ///< a lane checks the answer
    std::optional<Height> requested_;  ///< for blocks up to there...
    NodeId source_;                    ///< ...this one, who has sent `bytes_` of them
    Bytes bytes_;
    Instant began_, next_;
    std::map<NodeId, Instant> passed_over_;  ///< until then
};

}  // namespace holdfast::node
