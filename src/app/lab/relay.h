// Carries the bytes between two members over loopback ports, late or not at all. It sees only TLS,
// and drops no single byte: like TCP on a broken line, it holds them back.
#pragma once

#include <chrono>
#include <memory>

#include "base/result.h"
#include "sockets/endpoint.h"

namespace holdfast::app {

/// Of one direction.
enum class LineState : uint8_t { open, slow, cut };

inline constexpr std::chrono::milliseconds slow_line_delay{300};

/// Has a thread of its own. Its functions are for one other thread.
class LineRelay {
  public:
    LineRelay();
    ~LineRelay();
    LineRelay(const LineRelay&) = delete;
    LineRelay& operator=(const LineRelay&) = delete;

    /// The port at which `from` dials `to`, which listens at `target`. The same at each call.
    /// Errors: errc::lab_failed.
    Result<uint16_t> port(uint64_t from, uint64_t to, const sockets::Endpoint& target);
    /// For the bytes from `from` to `to`, whichever of them has dialed.
    void set(uint64_t from, uint64_t to, LineState state);
    /// Whether a connection between the two is past its handshake.
    [[nodiscard]] bool is_relaying(uint64_t one, uint64_t other) const;

  private:
    struct Inner;
    std::unique_ptr<Inner> inner_;
};

}  // namespace holdfast::app
