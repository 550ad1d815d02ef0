// Counts the requests that a server still has to finish, so that it can end without dropping any.
#pragma once

#include <atomic>

#include "base/time.h"
#include "node/shared/config.h"

namespace holdfast::api {

/// Thread-safe.
class Drain {
  public:
    /// A client that has just got a response may already be sending its next request. It would
    /// take a closed connection for a lost response, so the server waits this long for it.
    static constexpr Duration idle_pause = 50ms, busy_pause = 300ms;

    /// From now on, `begin_request` fails.
    void begin() {
        has_begun_ = true;
        if (open_ > 0) is_busy_ = true;
    }
    [[nodiscard]] bool has_begun() const { return has_begun_; }
    [[nodiscard]] bool is_done(Instant now) const {
        return open_ == 0 && now >= active_at_.load() + (is_busy_ ? busy_pause : idle_pause);
    }

    /// False: the request comes too late, and is not counted.
    [[nodiscard]] bool begin_request() {
        ++open_;  // first, so that `is_done` cannot miss a request that is accepted
        if (!has_begun_) return true;
        --open_;
        is_busy_ = true;
        return false;
    }
    void end_request(Instant now) {
        active_at_ = now;
        --open_;
    }
    void on_connected(Instant now) {
        if (!has_begun_) active_at_ = now;
    }

  private:
    std::atomic<bool> has_begun_ = false, is_busy_ = false;
    std::atomic<size_t> open_ = 0;
    std::atomic<Instant> active_at_ = Instant{};
};

/// For a request that has not been started.
inline Error too_late_error() {
    return {node::errc::stopped, "it takes no new requests; ask another node"};
}
/// For a request that has been started.
inline Error unfinished_error() {
    return {node::errc::stopped,
            "it has not finished this request, and a transaction in it may still be executed; ask "
            "another node"};
}

}  // namespace holdfast::api
