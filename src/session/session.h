// The session with one peer as a state machine: sequence numbers, acknowledgement, resumption after
// a broken connection without loss or repetition, priorities, bounded queues. It moves no bytes:
// `net` does that in production, and the simulator in simulated runs. The comment at class Session
// explains how it works.
#pragma once

#include <array>
#include <deque>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/number.h"
#include "base/result.h"
#include "base/time.h"
#include "env/transport.h"
#include "session/frame.h"

namespace holdfast::session {

namespace errc {
inline constexpr Errc wrong_genesis{"session.wrong_genesis"};  ///< the peer has another ledger
/// The peer or this node has followed a recovery of the ledger that the other one has not.
inline constexpr Errc other_recovery{"session.other_recovery"};
inline constexpr Errc wrong_peer{"session.wrong_peer"};      ///< claims another node's id
inline constexpr Errc own_identity{"session.own_identity"};  ///< this node's id and key, elsewhere
inline constexpr Errc sequence_gap{
    "session.sequence_gap"};                               ///< a skipped number: the peer is faulty
inline constexpr Errc out_of_place{"session.unexpected"};  ///< a frame at the wrong time
/// A hello of an incarnation that a newer one has replaced: a late connection of an ended process,
/// or a second copy of the peer.
inline constexpr Errc stale_incarnation{"session.stale_incarnation"};
inline constexpr Errc silent{"session.silent"};  ///< nothing heard for `silence_max`
}  // namespace errc

/// What a queued message costs in addition to its bytes, so that many tiny ones are bounded too.
inline constexpr size_t message_cost_bytes = 64;
/// After so many received bytes, the acknowledgement is sent at once, so that the peer's window
/// never waits for it.
inline constexpr size_t ack_at_once_bytes = size_t{512} * 1024;
/// The queues of a peer that has been away for `away_after` are smaller by this factor.
inline constexpr size_t away_share = 16;
/// The number of a peer's replaced incarnations that are remembered, to reject their late hellos.
inline constexpr size_t retired_max = 16;

struct Limits {
    /// Unsent and unacknowledged bytes of each priority, with `message_cost_bytes` for each
    /// message. Above it, the oldest unsent message of that priority is dropped, else the new one.
    std::array<size_t, env::priority_count> queue_bytes_max{32 << 20, 8 << 20, 32 << 20};
    /// Sent but unacknowledged: the window. A quarter of it is reserved for consensus messages.
    size_t in_flight_bytes_max = 16 << 20;
    Duration ack_delay{20'000};       ///< how long an acknowledgement waits for a message
    Duration keepalive{1'000'000};    ///< how often an idle link sends a sign of life
    Duration silence_max{5'000'000};  ///< a link silent for longer is broken
    Duration away_after{60'000'000};  ///< a peer away for longer needs only the newest messages
};

struct Identity {
    Hash32 genesis;  ///< or of the recovery that replaces it
    NodeId self;
    /// Random, and different for each process and session: a node that restarts a session with a
    /// peer remembers nothing of the earlier one.
    uint64_t incarnation = 0;
    Buffer recoveries = nullptr;  ///< the ledger's recoveries; null if none
};

/// What the caller must do after a call, in this order.
struct Output {
    std::vector<Buffer> frames;    ///< to write to the connection; each holds one or more frames
    std::vector<Buffer> messages;  ///< received once each, in the sender's order for each priority
    std::optional<Error> close;    ///< the connection must be closed, for this reason
    Buffer recovery_notice;        ///< recoveries of the peer's ledger; or null
    NodeId other_id;               ///< that the peer has given itself, if it was not expected
};

/// Complete messages sent, received and dropped; frames sent again and received again.
struct Counters {
    uint64_t sent = 0, received = 0, resent = 0, dropped = 0, repeated = 0, connections = 0;
    size_t queued_bytes = 0, in_flight_bytes = 0;
    /// Received in the fragments of bulk messages, except the last fragment of each.
    uint64_t bulk_bytes = 0;
    Counters& operator+=(const Counters& other);
};

/// A session outlives its connections. Each side numbers its frames from 1 within an incarnation (a
/// random number, chosen when the process starts). On each new connection, the hello names the
/// sender's incarnation, and the highest number that it received from the peer's incarnation. Later
/// frames are sent again. A peer with a new incarnation has forgotten everything: messages to the
/// old one without an acknowledgement are dropped, since consensus repeats its messages when
/// necessary. A message over `fragment_bytes_max` is sent as several frames, so a consensus message
/// waits for one piece of a large one, not for all of it.
///
/// Only `connected` and `writable` return frames. The caller asks for more when the connection has
/// room, and after each other call.
class Session {
  public:
    Session(const Identity& identity, NodeId peer, const Limits& limits);

    /// A new authenticated connection replaces any older one. Returns this node's hello.
    Output connected(Instant now);
    void disconnected();
    /// The peer has since talked to another process with this node's key. It accepts this one only
    /// with another incarnation.
    [[nodiscard]] bool is_replaced() const { return is_replaced_; }
    /// Forgets the peer, and all unacknowledged messages to it.
    void reinitialize(uint64_t incarnation);
    /// Bytes from the connection, in any pieces. A `close` also disconnects the session.
    Output received(Instant now, ByteView bytes);
    /// Queues a message, also while disconnected. It has at most `message_bytes_max` bytes.
    Output send(Instant now, env::Priority priority, Buffer message);
    /// The connection has room: returns more frames, highest priority first, up to `bytes_max`, but
    /// at least one if any is due.
    Output writable(Instant now, size_t bytes_max);
    Output tick(Instant now);
    /// When to call `tick` next; null if nothing is due.
    [[nodiscard]] std::optional<Instant> deadline() const;

    /// Whether the peer's hello has arrived on the present connection.
    [[nodiscard]] bool is_connected() const { return state_ == State::open; }
    [[nodiscard]] const Counters& counters() const { return counters_; }

  private:
    enum class State : uint8_t { closed, greeting, open };
    struct Queued {
        Buffer message;
        size_t sent_bytes = 0;  ///< some fragments of the first message may be sent already
    };
    struct Sent {
        Buffer message;
        size_t offset = 0;
        env::Priority priority{};
        [[nodiscard]] size_t size() const;
        [[nodiscard]] bool is_last() const { return offset + size() == message->size(); }
    };
    struct Peer {
        uint64_t incarnation = 0;
        uint64_t received = 0;  ///< highest sequence number received from it
    };

    Status on_frame(Instant now, ByteView body, Output& out);
    Status on_hello(const Hello& hello, Output& out);
    Status on_fragment(Instant now, const Fragment& fragment, Output& out);
    Status on_ack(uint64_t upto);
    void restart_numbering(uint64_t after);
    void close(Output& out, Error why);
    [[nodiscard]] size_t queue_bytes_max(Instant now, size_t priority);
    void make_space(size_t priority, size_t cost, size_t bytes_max);
    void release(const Sent& sent);
    bool write_resent(Bytes& batch, size_t bytes_max);
    bool write_new(Bytes& batch, size_t bytes_max, size_t priority);
    void write_sent(Bytes& batch, const Sent& sent, uint64_t sequence) const;

    Identity identity_;
    NodeId peer_id_;
    Limits limits_;
    Counters counters_;
    State state_ = State::closed;

    std::optional<Peer> peer_;      ///< null until its first hello
    std::deque<uint64_t> retired_;  ///< earlier incarnations of the peer
    bool is_replaced_ = false;
    FrameSplitter splitter_;
    Buffer peer_recoveries_;  ///< received before the peer's hello
    std::array<std::optional<Bytes>, env::priority_count> assembly_;

    std::array<std::deque<Queued>, env::priority_count> unsent_;
    std::array<size_t, env::priority_count> queued_bytes_{};
    std::deque<Sent> unacked_;  ///< numbers acked_ + 1 and on
    uint64_t acked_ = 0;
    size_t resend_next_ = 0;  ///< in `unacked_`: those before it were sent on this connection

    Instant last_received_{}, last_sent_{};
    std::optional<Instant> away_since_;  ///< time of the first message that the peer missed
    std::optional<Instant> ack_at_;
    size_t unacknowledged_bytes_ = 0;  ///< received since this node's last acknowledgement
    bool ack_due_ = false, keepalive_due_ = false;
};

}  // namespace holdfast::session
