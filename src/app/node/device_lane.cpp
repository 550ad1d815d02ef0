// The thread owns its part of the state, so that it can be left behind in a call that never ends.
#include "app/node/device_lane.h"

#include <condition_variable>
#include <deque>
#include <thread>

#include <pthread.h>

#include "base/mutex.h"

namespace holdfast::app {

struct DeviceLane::Shared {
    struct Job {
        std::function<void()> work, done;
    };
    Post post;
    Mutex mutex;
    std::condition_variable changed;
    std::deque<Job> jobs GUARDED_BY(mutex);
    bool has_thread GUARDED_BY(mutex) = false, is_posting GUARDED_BY(mutex) = false,
                    is_stopping GUARDED_BY(mutex) = false;
};

DeviceLane::DeviceLane(Post post) : shared_(std::make_shared<Shared>()) {
    shared_->post = std::move(post);
}

void DeviceLane::run(std::function<void()> work, std::function<void()> done) {
    const MutexLock lock(shared_->mutex);
    if (shared_->is_stopping) return;
    shared_->jobs.push_back({.work = std::move(work), .done = std::move(done)});
    shared_->changed.notify_all();
    if (std::exchange(shared_->has_thread, true)) return;
    std::thread thread([shared = shared_] { DeviceLane::work(shared); });
    ::pthread_setname_np(thread.native_handle(), "sign");
    thread.detach();
}

void DeviceLane::work(const std::shared_ptr<Shared>& shared) {
    UniqueLock lock(shared->mutex);
    for (;;) {
        shared->changed.wait(lock.native(), [&]() REQUIRES(shared->mutex) {
            return shared->is_stopping || !shared->jobs.empty();
        });
        if (shared->is_stopping) return;
        Shared::Job job = std::move(shared->jobs.front());
        shared->jobs.pop_front();
        lock.unlock();
        job.work();
        job.work = nullptr;
        lock.lock();
        if (shared->is_stopping) return;
        shared->is_posting = true;
        lock.unlock();
        shared->post(std::move(job.done));
        lock.lock();
        shared->is_posting = false;
        shared->changed.notify_all();
    }
}

void DeviceLane::stop() {
    UniqueLock lock(shared_->mutex);
    shared_->is_stopping = true;
    shared_->jobs.clear();
    shared_->changed.notify_all();
    shared_->changed.wait(lock.native(),
                          [this]() REQUIRES(shared_->mutex) { return !shared_->is_posting; });
}

}  // namespace holdfast::app
