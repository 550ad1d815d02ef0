// The kill switch of a process: every effect on the outside world passes it, so that the process
// can end between any two of them. After the end, nothing has an effect any more. The process is
// destroyed when its current event is over.
#pragma once

#include <optional>

#include "sim/plan/observer.h"

namespace holdfast::sim {

class KillSwitch {
  public:
    /// Whether the next effect still happens.
    bool allow_effect() {
        if (end_) return false;
        if (left_ && (*left_)-- == 0) end(why_then_);
        return !end_;
    }
    void end(CrashCause why) {
        if (!end_) end_ = why;
    }
    /// Allows only `effects` more effects.
    void end_after(uint64_t effects, CrashCause why) {
        left_ = effects;
        why_then_ = why;
    }
    /// Cancels `end_after`.
    void cancel_end() { left_.reset(); }
    [[nodiscard]] const std::optional<CrashCause>& ended() const { return end_; }

  private:
    std::optional<CrashCause> end_;
    std::optional<uint64_t> left_;
    CrashCause why_then_ = CrashCause::killed;
};

}  // namespace holdfast::sim
