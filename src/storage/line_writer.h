// Writes lines to a file or pipe on a thread of its own, so that a reader that hangs, or a disk
// that stalls, holds up no other thread. Above a limit, it drops lines and counts them.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/time.h"

namespace holdfast::storage {

class LineWriter {
  public:
    /// Gets one line at a time. It may block.
    using Write = std::function<void(std::string_view line)>;
    /// The line that is written in the place of so many dropped ones.
    using Gap = std::function<std::string(uint64_t dropped)>;

    /// If the system allows no further thread, each caller writes its own line.
    LineWriter(Write write, Gap gap, size_t waiting_bytes_max);
    /// Does not wait: the thread ends once it has written everything.
    ~LineWriter();
    LineWriter(const LineWriter&) = delete;
    LineWriter& operator=(const LineWriter&) = delete;

    /// `line` has its line end.
    void add(std::string line);
    /// Whether all earlier lines were written in that time.
    bool flush(Duration timeout);

  private:
    struct Queue;
    std::shared_ptr<Queue> queue_;
    bool has_thread_ = true;
};

/// Also if another process has made `fd` non-blocking. False: an error.
bool write_waiting(int fd, std::string_view text);

}  // namespace holdfast::storage
