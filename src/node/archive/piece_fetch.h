// Fetches pieces from peers. Peers need no trust: if a piece does not match its hash, the next peer
// is asked.
#pragma once

#include <deque>
#include <map>

#include "node/shared/reply_watch.h"

namespace holdfast::node {

/// The archive's own work reads and writes at most so much in a second, to leave room for the rest.
inline constexpr uint64_t archive_bytes_a_second = 32 << 20;
inline Duration pause_after(uint64_t bytes) {
    return std::chrono::microseconds(bytes * 1'000'000 / archive_bytes_a_second);
}
/// The same for work that `took` so long. It takes longer when the nodes are busy, and then the
/// next work waits longer. But a small piece is no burden, however slow the connection.
inline Duration rest_after(uint64_t bytes, Duration took) {
    const Duration pause = pause_after(bytes);
    return std::clamp(2 * took, pause, 8 * pause);
}

/// The peers that may have old blocks or pieces, and are likely to answer.
std::vector<NodeId> peers_with_old_blocks(const Context& context);

class PieceFetch {
  public:
    /// Called on the node's thread, never from within `begin`; null: no peer has the piece.
    using Done = std::function<void(const Buffer& piece)>;

    explicit PieceFetch(const Context& context) : context_(context), watch_(context) {}

    /// Asks `from` one after the other. A second call for the same piece waits for the first
    /// request.
    void begin(PieceId id, const Hash32& name, std::vector<NodeId> from, Done done);
    void on_reply(NodeId from, PieceReply& reply);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

  private:
    struct Fetch {
        Hash32 name;
        std::deque<NodeId> sources;  ///< the first one is being asked
        Bytes bytes;
        Instant due;
        ReplyWatch::Request request;
        std::vector<Done> done;
        bool is_checked = false;  ///< the piece is complete, and a lane hashes it
    };
    void send_request(const PieceId& id, Fetch& fetch);
    void request_from_next(const PieceId& id);
    void check(const PieceId& id, Fetch& fetch);
    void finish(const PieceId& id, const Buffer& piece);

    const Context& context_;
    ReplyWatch watch_;
    std::map<PieceId, Fetch> fetches_;
};

}  // namespace holdfast::node
