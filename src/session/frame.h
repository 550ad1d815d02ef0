// The frames of a session: a 32-bit length, a kind, and the fields of that kind, all little-endian.
// Each length is checked before memory is allocated for it, and each value has only one encoding.
#pragma once

#include <optional>
#include <variant>

#include "base/bytes.h"
#include "base/number.h"
#include "base/result.h"
#include "env/transport.h"

namespace holdfast::session {

namespace errc {
inline constexpr Errc frame_too_large{"session.frame_too_large"};  ///< or its whole message
inline constexpr Errc frame_malformed{"session.frame_malformed"};
inline constexpr Errc wrong_version{"session.wrong_version"};
}  // namespace errc

inline constexpr uint16_t protocol_version = 1;
inline constexpr size_t message_bytes_max = size_t{9} * 1024 * 1024;
/// A longer message is sent in pieces of this size, two TLS records. A consensus message never
/// waits long for such a piece, and the header costs little.
inline constexpr size_t fragment_bytes_max = size_t{32} * 1024;
/// Length, kind, flags, sequence number, acknowledgement.
inline constexpr size_t frame_overhead_bytes = 4 + 1 + 1 + 8 + 8;
/// The most bytes of one frame, with its header.
inline constexpr size_t frame_bytes_max = fragment_bytes_max + frame_overhead_bytes;

/// Sent before the hello by a node whose ledger recovered after a lost quorum: the recoveries
/// (chain/members/recovery.h). A node that was away learns of them here.
struct RecoveryNotice {
    ByteView recoveries;
};
inline constexpr size_t recovery_notice_bytes_max = size_t{1} << 20;

/// Opens a connection, in both directions.
struct Hello {
    Hash32 genesis;  ///< or of the recovery that replaces it
    NodeId self, peer;
    uint64_t incarnation = 0;
    /// What the sender has received, if it knows an incarnation of the receiver.
    struct Resume {
        uint64_t incarnation = 0;
        uint64_t received = 0;
        bool operator==(const Resume&) const = default;
    };
    std::optional<Resume> resume;
    bool operator==(const Hello&) const = default;
};

/// A message, or a piece of one. All pieces except the last have `fragment_bytes_max` bytes. Only
/// an empty message has an empty piece.
struct Fragment {
    env::Priority priority{};
    bool first = false, last = false;
    uint64_t sequence = 0;
    uint64_t ack = 0;  ///< highest sequence number that the sender has received
    ByteView payload;
};

struct Ack {
    uint64_t ack = 0;
};
struct Keepalive {
    uint64_t ack = 0;
};

using Frame = std::variant<RecoveryNotice, Hello, Fragment, Ack, Keepalive>;

void write_frame(Bytes& to, const RecoveryNotice& notice);
void write_frame(Bytes& to, const Hello& hello);
void write_frame(Bytes& to, const Fragment& fragment);
void write_frame(Bytes& to, const Ack& ack);
void write_frame(Bytes& to, const Keepalive& keepalive);

/// `body` is a frame without its length. The result has views into it.
Result<Frame> read_frame(ByteView body);

/// Splits a stream of bytes into frame bodies. It stores at most one incomplete frame.
class FrameSplitter {
  public:
    /// Removes the next complete body from the front of `in`. If more bytes are needed, it returns
    /// null and `in` is empty. The view is valid until the next call.
    Result<std::optional<ByteView>> next(ByteView& in);
    void reset();
    /// Whether the peer may still report recoveries of its ledger.
    void set_greeting(bool greeting) { is_greeting_ = greeting; }

  private:
    [[nodiscard]] Result<size_t> body_bytes(ByteView header) const;

    bool is_greeting_ = false;
    Bytes partial_;
    bool handed_out_ = false;  ///< `partial_` was complete, and the caller has its view
};

}  // namespace holdfast::session
