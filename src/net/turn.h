// The lock of one loop. A thread holds it while it uses that loop's connections, or anything that
// depends on them. Clang does not check that: they reach the mutex by different pointers, which it
// takes for different mutexes.
#pragma once

#include "base/mutex.h"

namespace holdfast::net {

class Turn {
  public:
    using Lock = std::unique_lock<Mutex>;

    /// `first`: the turn of the first loop; null for that loop itself.
    explicit Turn(Turn* first) : first_(first) {}

    [[nodiscard]] Lock take() { return Lock(mutex_); }
    /// Does not wait: the lock may not be held.
    [[nodiscard]] Lock try_take() { return {mutex_, std::try_to_lock}; }
    /// For a step of a handshake, which uses the known keys and the listener of the first loop.
    /// Call it with this turn. Nothing else holds two turns, so there is no deadlock.
    [[nodiscard]] Lock take_first_too() { return first_ == nullptr ? Lock() : first_->take(); }

  private:
    Turn* first_;
    Mutex mutex_;
};

}  // namespace holdfast::net
