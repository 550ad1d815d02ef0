// The thread shares only the queue, because it may hang until the process ends.
#include "storage/line_writer.h"

#include <condition_variable>
#include <deque>
#include <system_error>
#include <thread>

#include <poll.h>
#include <pthread.h>

#include "base/mutex.h"
#include "storage/posix.h"

namespace holdfast::storage {

struct LineWriter::Queue {
    Queue(Write write_in, Gap gap_in, size_t limit)
        : write(std::move(write_in)), gap(std::move(gap_in)), bytes_max(limit) {}

    void run() {
        ::pthread_setname_np(::pthread_self(), "log");
        while (const auto line = take()) write(*line);
    }

    /// Waits for the next line. Null: there will be none.
    std::optional<std::string> take() {
        UniqueLock lock(mutex);
        is_writing = false;
        changed.notify_all();
        while (is_idle() && !is_ending) changed.wait(lock.native());
        if (is_idle()) return std::nullopt;
        is_writing = true;
        if (lines.empty()) return gap(std::exchange(dropped, 0));
        std::string line = std::move(lines.front());
        lines.pop_front();
        bytes -= line.size();
        return line;
    }

    [[nodiscard]] bool is_idle() const REQUIRES(mutex) {
        return lines.empty() && dropped == 0 && !is_writing;
    }

    const Write write;
    const Gap gap;
    const size_t bytes_max;
    Mutex mutex;
    std::condition_variable changed;
    std::deque<std::string> lines GUARDED_BY(mutex);
    size_t bytes GUARDED_BY(mutex) = 0;
    uint64_t dropped GUARDED_BY(mutex) = 0;  ///< all after `lines`
    bool is_writing GUARDED_BY(mutex) = false;
    bool is_ending GUARDED_BY(mutex) = false;
};

LineWriter::LineWriter(Write write, Gap gap, size_t waiting_bytes_max)
    : queue_(std::make_shared<Queue>(std::move(write), std::move(gap), waiting_bytes_max)) {
    try {
        std::thread([queue = queue_] { queue->run(); }).detach();
    } catch (const std::system_error&) {
        has_thread_ = false;
    }
}

LineWriter::~LineWriter() {
    const MutexLock lock(queue_->mutex);
    queue_->is_ending = true;
    queue_->changed.notify_all();
}

void LineWriter::add(std::string line) {
    if (!has_thread_) return queue_->write(line);
    const MutexLock lock(queue_->mutex);
    // One gap, not many small ones: lines are accepted again when the queue is empty.
    if (queue_->dropped > 0 || queue_->bytes >= queue_->bytes_max) {
        ++queue_->dropped;
        return;
    }
    queue_->bytes += line.size();
    queue_->lines.push_back(std::move(line));
    queue_->changed.notify_all();
}

bool LineWriter::flush(Duration timeout) {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    UniqueLock lock(queue_->mutex);
    while (!queue_->is_idle())
        if (queue_->changed.wait_until(lock.native(), deadline) == std::cv_status::timeout)
            return false;
    return true;
}

bool write_waiting(int fd, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = retry([&] { return ::write(fd, text.data(), text.size()); });
        pollfd output{.fd = fd, .events = POLLOUT, .revents = 0};
        if (written < 0 && errno == EAGAIN && retry([&] { return ::poll(&output, 1, -1); }) == 1)
            continue;
        if (written <= 0) return false;
        text.remove_prefix(static_cast<size_t>(written));
    }
    return true;
}

}  // namespace holdfast::storage
